//! The warnings of a push about files and references, such as references that some consumers cannot follow.

use super::status::FileLookup;
use super::{Action, JudgedStep, Push, Step};
use crate::files::input::json::quoted;
use crate::files::input::type_list;
use crate::project::config::settings::Ownership;
use crate::project::graph::SchemaNode;
use crate::review::registered;
use crate::review::{count_and_name, warn_of_misspelt_logical_types};
use registrar_api::{Schema, SchemaReference};
use registrar_client::{Failure, Reporter, calls};
use registrar_explain::deprecations::ImportStates;
use registrar_formats::advice::ProducerAdvice;
use registrar_formats::advice::links;
use registrar_model::SchemaType;
use serde_json::Value;
use std::collections::BTreeSet;

pub(super) fn first_references_warning(subjects: &[&str], reporter: &dyn Reporter) -> String {
    format!(
        "{} will have Avro references, which ClickHouse, Telegraf and some other consumers cannot follow; set `inline = true` at the top of registrar.toml to store whole schemas, or `inline = false` to keep references",
        count_and_name(subjects, "subjects", reporter)
    )
}

/// Returns the JSON documents that a subject's `latest` version takes from its references, and that the file embeds.
pub(super) fn find_embedded_documents(node: &SchemaNode, latest: &Schema<'_>) -> Vec<String> {
    let own = &node.schema.own;
    if latest.references.is_empty() || own.schema_type != SchemaType::Json {
        return Vec::new();
    }

    // A latest version in another language uses no such names. An embedded document has its URL as its id.
    let mut names = links(own.schema_type, &latest.schema).unwrap_or_default().needed;
    names.retain(|name| !own.links.needed.contains(name) && own.text.contains(&quoted(&own.resolved(name))));
    names
}

impl Push<'_> {
    /// Warns if an imported Protobuf file gets a new version that only adds metadata or rules to an existing one.
    ///
    /// A Protobuf serializer looks up each import without metadata or rules. It therefore gets the existing version
    /// that has none, and then fails to find the importing schemas that refer to the new version.
    pub(super) async fn warn_of_plain_import(&self, step: &Step) -> Result<(), Failure> {
        let (schema, settings) = (&self.graph.nodes[step.node].schema, &step.settings);
        let has_contract = settings.metadata.is_some() || settings.rules.is_some();
        let is_imported =
            || self.graph.nodes.iter().any(|node| node.imports.iter().any(|(_, import)| *import == step.node));
        if schema.own.schema_type != SchemaType::Protobuf || !has_contract || step.latest().is_none() || !is_imported()
        {
            return Ok(());
        }

        let FileLookup { body: Some(Value::Object(mut body)), normalize, .. } = self.lookup(step) else {
            return Ok(());
        };
        body.retain(|name, _| name != "metadata" && name != "ruleSet");
        let call = calls::look_up(&step.subject, body.into()).flag("normalize", normalize);
        if let Some(found) = registered::find_whole(self.client, &step.subject, call).await?
            && found.json["metadata"].is_null()
            && found.json["ruleSet"].is_null()
        {
            self.options.reporter.warn(&format!(
                "{} changes only in its metadata or rules, so producers will go on referring to version {}, and will not find later versions of the files that import it; {}",
                step.file, found.typed.version, ProducerAdvice::DistinguishImport
            ));
        }
        Ok(())
    }

    pub(super) fn warn_of_first_references(&self, plan: &[JudgedStep]) {
        let mut subjects = BTreeSet::new();
        for step in plan.iter().filter(|step| {
            step.adds_version() && step.before.as_ref().is_none_or(|before| before.references.is_empty())
        }) {
            let node = &self.graph.nodes[step.node];
            if node.schema.own.schema_type == SchemaType::Avro
                && !node.imports.is_empty()
                && node.settings.inline.is_none()
                && node.settings.pulled_references.is_empty()
            {
                // A subject with versions may have consumers already, so such subjects are named first.
                subjects.insert((step.latest().is_none(), step.subject.as_str()));
            }
        }

        let names: Vec<_> = subjects.into_iter().map(|(_, subject)| subject).collect();
        if !names.is_empty() {
            self.options.reporter.warn(&first_references_warning(&names, self.options.reporter));
        }
    }

    /// Warns of the project's own subjects that import a deprecated or disabled version, now or after the push.
    pub(super) async fn warn_of_deprecated_imports(&self, plan: &[JudgedStep]) {
        let mut states = ImportStates::default();
        for step in plan.iter().filter(|step| self.is_push_command && step.settings.is_own()) {
            let references = self.references_after(step);
            let references: Vec<_> = references.iter().map(|one| (&*one.subject, one.version)).collect();
            match states.deprecated_behind(self.client, &step.target(), &references).await {
                Ok(imports) => {
                    for import in imports {
                        let alone = format!("{} imports {import}", step.subject);
                        self.warnings.add(&step.subject, alone, "subjects", format!("import {import}"));
                    }
                }
                Err(why) => {
                    self.options.reporter.warn(&format!("the imports are not checked for deprecations: {why}"));
                    break;
                }
            }
        }
        self.warnings.print(self.options.reporter);
    }

    /// Returns the references to existing versions that the subject's latest version has after the push.
    fn references_after(&self, step: &Step) -> Vec<SchemaReference<'static>> {
        if !step.adds_version() {
            return step.before.as_ref().map(|before| before.references.clone()).unwrap_or_default();
        }
        if let Some(referring) = &step.referring {
            return referring.references.clone();
        }
        let mut imports = self.graph.nodes[step.node].imports.clone();
        imports.retain(|import| self.are_registered(std::slice::from_ref(import)));
        self.references(&step.subject, &imports)
    }

    /// Warns of each subject whose new version embeds a JSON document that its latest version refers to.
    pub(super) fn warn_of_embedded_documents(&self, plan: &[JudgedStep]) {
        for step in plan.iter().filter(|step| step.adds_version()) {
            let Some(before) = step.before.as_ref().filter(|before| !before.embedded_documents.is_empty()) else {
                continue;
            };
            let types = before.embedded_documents.join(", ");
            let remedy = "to keep the reference, remove the embedded document";
            let alone = format!(
                "{} loses its reference to {types}, because {} has that inside; {remedy}",
                step.subject, step.file
            );
            let of_many = format!("lose their references to {types}, because their files have that inside; {remedy}");
            self.warnings.add(&step.subject, alone, "subjects", of_many);
        }
    }

    /// Says what to do about the pulled copies that equal an older version of their subjects.
    pub(super) fn explain_pulled_copies(&self, plan: &[JudgedStep]) {
        let reporter = self.options.reporter;
        let files_with = |action: Action| {
            let is_meant = |step: &&JudgedStep| {
                let node = &self.graph.nodes[step.node];
                step.action == action && step.latest().is_some() && node.settings.ownership == Ownership::PulledCopy
            };
            let files: BTreeSet<_> = plan.iter().filter(is_meant).map(|step| step.file.as_str()).collect();
            (!files.is_empty()).then(|| count_and_name(&Vec::from_iter(files), "files", reporter))
        };

        if let Some(files) = files_with(Action::Older) {
            reporter.note(&format!(
                "the owner has a newer version of {files}, and your schemas keep importing the older one; to move them, run `registrar pull SUBJECT --replace` beside registrar.toml"
            ));
        }
    }

    /// Warns of each JSON Schema in which one `$ref` text leads to different files. Confluent's clients and registry
    /// keep one schema for each such name.
    pub(super) fn warn_of_namesake_files(&self, plan: &[JudgedStep]) {
        for step in plan.iter().filter(|step| step.adds_version()) {
            for name in self.graph.names_of_several_files(step.node) {
                let risk = format!(
                    "two different files as {name}, which Confluent's clients may confuse; rename one, or refer to both by their full `$id`"
                );
                self.warnings.add(
                    &step.subject,
                    format!("{} imports {risk}", step.subject),
                    "subjects",
                    format!("import {risk}"),
                );
            }
        }
    }

    pub(super) fn warn_of_logical_types(&self, plan: &[JudgedStep]) {
        let new_schemas =
            plan.iter().filter(|step| step.adds_version()).map(|step| &self.graph.nodes[step.node].schema);
        warn_of_misspelt_logical_types(new_schemas, self.options.reporter);
    }

    pub(super) fn warn_of_type_lists(&self, plan: &[JudgedStep]) {
        for step in plan.iter().filter(|step| step.adds_version()) {
            let node = &self.graph.nodes[step.node];
            let own = &node.schema.own;
            if own.schema_type != SchemaType::Avro || !node.has_topic() || type_list::split(&own.text).is_none() {
                continue;
            }
            let remedy = match type_list::only_record(&own.text) {
                Some(_) => "set `unwrap_type_lists = true` at the top of registrar.toml",
                None if step.latest().is_none() => "end `files` of its entry with #TYPE",
                // A union of several events that has been in use is meant.
                None => continue,
            };
            self.options.reporter.warn(&format!(
                "{} is a list of types, so {} is a union; for a producer of one record, {remedy}. For several events, {}",
                step.file, step.subject, ProducerAdvice::Union(SchemaType::Avro)
            ));
        }
    }

    pub(super) fn warn_of_unnormalized(&self, plan: &[JudgedStep]) {
        let is_affected = |step: &&JudgedStep| {
            let node = &self.graph.nodes[step.node];
            step.found.is_some_and(|found| found.is_unnormalized)
                && node.settings.is_own()
                && node.settings.normalize.is_none()
        };
        let mut files: Vec<_> = plan.iter().filter(is_affected).map(|step| &step.file).collect();
        files.sort();
        files.dedup();
        // A push that changes nothing would repeat this in every run of a pipeline.
        let is_wanted = self.options.reporter.is_verbose() || plan.iter().any(|step| step.is_change());
        if self.is_push_command && is_wanted && !files.is_empty() {
            self.options.reporter.warn(&format!(
                "producers with normalize.schemas=true do not find {}; set `normalize = true` in the entries of these files in registrar.toml to register the normalized form too",
                count_and_name(&files, "files", self.options.reporter)
            ));
        }
    }
}
