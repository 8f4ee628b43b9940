//! Lets a pulled Avro file, which has its shared types inside, refer to them again where it is pushed. A promotion to
//! another context or registry would otherwise drop the references.

use super::{PlanError, Push, reference};
use crate::files::text::{Import, LinkedSchema, SchemaText};
use crate::project::graph::SchemaNode;
use crate::review::registered;
use crate::review::{ReferringText, StoredSubject};
use registrar_client::{Failure, Workers, calls};
use registrar_model::SchemaType;
use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

/// How many versions of a shared type are searched for the one that a file has inside.
const MAX_SEARCHED: usize = 50;

/// The numbered versions of the subjects of shared types.
type Histories = HashMap<String, Vec<(u32, LinkedSchema)>>;

/// Returns the text of a file that refers to `imports`, unless one of its shared types would stay inside.
fn text_without_shared_types(node: &SchemaNode, imports: &[Import]) -> Option<Rc<SchemaText>> {
    let text = ReferringText::text_for(&node.schema, imports)?;
    node.settings.pulled_references.iter().all(|name| !text.links.defined.contains(name)).then_some(text)
}

fn error_at(node: &SchemaNode, subject: &str, cause: Failure) -> PlanError {
    PlanError { file: node.schema.own.label.clone(), subject: subject.to_owned(), cause }
}

impl Push<'_> {
    /// Makes the files with `pulled_references` import the project's files of those types, unless their subjects keep
    /// references by themselves. If a type differs from its file, they refer to an equal version in the registry. It warns of
    /// each file that stays whole.
    pub(super) async fn restore_pulled_references(&mut self) -> Result<(), PlanError> {
        let mut places = self.files_that_lose_references().await?;
        if places.is_empty() {
            return Ok(());
        }
        // A file defines more types than each of its imports, so those come first.
        places.sort_by_key(|&place| (self.graph.nodes[place].schema.own.links.defined.len(), place));

        let mut definers = HashMap::<_, Vec<_>>::new();
        for (place, node) in self.graph.nodes.iter().enumerate() {
            let own = &node.schema.own;
            if let Some(name) = own.links.defined.first().filter(|_| own.schema_type == SchemaType::Avro) {
                definers.entry(name.clone()).or_default().push(place);
            }
        }

        let whole: Vec<_> = places.into_iter().filter(|&place| !self.refer_to_files(place, &definers)).collect();
        self.graph.reorder();
        self.unused_copies = self.graph.unused_copies();

        let mut histories = Histories::new();
        for place in whole {
            if self.unused_copies.contains(&place) {
                continue;
            }
            let node = &self.graph.nodes[place];
            let located = |cause| error_at(node, node.subjects.first().map_or("", String::as_str), cause);
            match Box::pin(self.refer_to_versions(node, &definers, &mut histories)).await.map_err(located)? {
                Some(referring) => _ = self.earlier_imports.insert(place, referring),
                None => self.warn_of_lost_references(node),
            }
        }
        Ok(())
    }

    fn warn_of_lost_references(&self, node: &SchemaNode) {
        let file = &node.schema.own.label;
        let types = node.settings.pulled_references.join(", ");
        let why = "neither the project nor the registry has the same version of that; register that version first, or set `inline = true`";
        let alone = format!("{file} is registered without its reference to {types}, because {why}");
        self.warnings.add(
            file,
            alone,
            "files",
            format!("are registered without their references to {types}, because {why}"),
        );
    }

    /// Returns the form of a file that refers to registered versions of its shared types, if each has an equal one. A
    /// pull writes only the newest version of a type, so the importers of older ones need this.
    async fn refer_to_versions(
        &self,
        node: &SchemaNode,
        definers: &HashMap<String, Vec<usize>>,
        histories: &mut Histories,
    ) -> Result<Option<ReferringText>, Failure> {
        let Some(user) = node.subjects.first() else { return Ok(None) };
        let mut imports = Vec::new();
        let mut references = Vec::new();
        for name in node.settings.pulled_references.iter().filter(|name| node.schema.own.links.defined.contains(name)) {
            let Some(&definer) = definers.get(name).and_then(|all| all.first()) else { continue };
            let subject = self.graph.subject_of(name, definer);
            if !histories.contains_key(subject) {
                histories.insert(subject.to_owned(), self.newest_versions(subject).await?);
            }

            for (number, version) in &histories[subject] {
                let mut texts = version.imports.to_vec();
                texts.push(Import { name: name.clone(), schema: Rc::clone(&version.own) });
                if ReferringText::text_for(&node.schema, &texts).is_some() {
                    texts.retain(|text| !imports.contains(text));
                    imports.extend(texts);
                    references.push(reference(user, name, subject, *number));
                    break;
                }
            }
        }
        Ok(text_without_shared_types(node, &imports).map(|text| ReferringText { text, references }))
    }

    /// Reads the newest live versions of a subject, the newest first. A missing or hidden subject has none.
    async fn newest_versions(&self, subject: &str) -> Result<Vec<(u32, LinkedSchema)>, Failure> {
        let numbers = match self.client.list(calls::versions(subject)).await {
            Err(why) if registered::is_denied_or_missing(&why) => Vec::new(),
            numbers => numbers?,
        };
        let mut versions = Vec::new();
        for &number in numbers.iter().rev().take(MAX_SEARCHED) {
            versions.push((number, registered::numbered(self.client, subject, number).await?));
        }
        Ok(versions)
    }

    /// Makes the file at `place` import the files of its shared types. Returns false if one is missing or differs.
    fn refer_to_files(&mut self, place: usize, definers: &HashMap<String, Vec<usize>>) -> bool {
        let node = &self.graph.nodes[place];
        let mut imports = Vec::new();
        for name in node.settings.pulled_references.iter().filter(|name| node.schema.own.links.defined.contains(name)) {
            let is_equal = |other: &&usize| {
                let texts = self.graph.texts_behind(&[(name.clone(), **other)]);
                **other != place && ReferringText::text_for(&node.schema, &texts).is_some()
            };
            imports.extend(
                definers.get(name).and_then(|all| all.iter().find(is_equal)).map(|other| (name.clone(), *other)),
            );
        }

        let Some(text) = text_without_shared_types(node, &self.graph.texts_behind(&imports)) else { return false };
        self.graph.refer(place, &text, imports);
        true
    }

    /// Returns the places of the whole files with `pulled_references` that would become a version without references.
    async fn files_that_lose_references(&self) -> Result<Vec<usize>, PlanError> {
        let mut candidates = Vec::new();
        for (place, node) in self.graph.nodes.iter().enumerate() {
            let links = &node.schema.own.links;
            let embeds = node.settings.pulled_references.iter().any(|name| links.defined.contains(name));
            if embeds && links.needed.is_empty() && !node.is_inline && node.settings.version.is_none() {
                candidates.extend(node.subjects.iter().map(|subject| (place, subject)));
            }
        }

        let judge = async |(place, subject): (usize, &String)| {
            let located = |cause| error_at(&self.graph.nodes[place], subject, cause);
            Ok(Box::pin(self.loses_references(place, subject))
                .await
                .map(|loses| loses.then_some(place))
                .map_err(located))
        };
        let workers = Workers { count: self.options.parallel, reporter: self.options.reporter };
        // Each failure is in its result, with its file.
        let judged = workers.each("references", candidates, judge).await.unwrap_or_default();
        let places: BTreeSet<_> = judged.into_iter().filter_map(Result::transpose).collect::<Result<_, _>>()?;
        Ok(places.into_iter().collect())
    }

    /// Whether the whole file at `place` is new to `subject`, and cannot take the references of its latest version.
    async fn loses_references(&self, place: usize, subject: &str) -> Result<bool, Failure> {
        let node = &self.graph.nodes[place];
        let body = node.settings.for_subject(subject).complete(node.schema.own.request(&[]));
        if registered::find_whole(self.client, subject, calls::look_up(subject, body)).await?.is_some() {
            return Ok(false);
        }
        let stored = StoredSubject::read(self.client, subject).await;
        Ok(ReferringText::find(self.client, &stored, &node.schema, &node.settings).await?.is_none())
    }
}
