//! `ImportGraph`: the schemas of a project with their subjects and references, in an order in which a registry takes
//! them.

mod by_url;
mod copies;
mod fault;
mod node;
mod reading;

pub(crate) use by_url::resolve_names;
pub(crate) use fault::{GraphFault, SUBJECT_TAKEN};
pub(crate) use node::SchemaNode;
pub(crate) use reading::{read_files, read_tree};

use crate::files::text::{Import, LinkedSchema, SchemaKey, SchemaText};
use crate::project::config::{Project, shared_subject_remedy};
use crate::project::imports::LinkError;
use crate::project::imports::Reader;
use crate::project::subjects::{ImportRoots, root_in_command};
use crate::project::versions::FileVersion;
use registrar_model::{ContextName, SchemaType, Subject};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::rc::Rc;

/// The schemas of a project or of a command's paths, with all that they import. `push`, `pull`, `init` and `check` all
/// take a file's subjects and references from here.
pub(crate) struct ImportGraph {
    pub(crate) nodes: Vec<SchemaNode>,
    pub(crate) context: ContextName,
}

impl Default for ImportGraph {
    fn default() -> Self {
        Self { nodes: Vec::new(), context: ContextName::default_context() }
    }
}

fn qualified(context: &ContextName, name: &str) -> String {
    if name.starts_with(":.") { name.to_owned() } else { Subject::new(context.clone(), name).to_string() }
}

/// Collects the schemas of an [`ImportGraph`], each once.
#[derive(Default)]
struct GraphBuilder {
    nodes: Vec<SchemaNode>,
    index_by_identity: HashMap<SchemaKey, usize>,
    roots: ImportRoots,
}

impl GraphBuilder {
    /// Returns the index of a schema, which is appended if it is new.
    fn find_or_add(&mut self, reader_index: usize, text: Rc<SchemaText>) -> usize {
        *self.index_by_identity.entry(text.identity()).or_insert_with(|| {
            self.nodes.push(SchemaNode::new(reader_index, text));
            self.nodes.len() - 1
        })
    }

    /// Gives the schema at `index` its settings, its imports and its neighbours in a series of versions. The imports
    /// and the previous version file are added to the graph.
    fn link(&mut self, index: usize, readers: &mut [Reader<'_>], project: &Project) -> Result<(), LinkError> {
        let text = Rc::clone(&self.nodes[index].schema.own);
        let reader_index = self.nodes[index].reader;
        let reader = &mut readers[reader_index];

        let settings = project.settings(&*text, &reader.roots[0]);
        let is_inline = text.schema_type == SchemaType::Avro && settings.inline == Some(true);
        let imported_files = if is_inline { Vec::new() } else { references_of(reader, &text)? };
        let previous_file = reader.read_earlier_versions(&text)?.pop();
        self.roots.learn(&text, &imported_files);

        let previous = previous_file.map(|file| self.find_or_add(reader_index, file));
        let mut imports = Vec::new();
        for import in imported_files {
            imports.push((import.name, self.find_or_add(reader_index, import.schema)));
        }

        let node = &mut self.nodes[index];
        node.settings = settings;
        node.is_inline = is_inline;
        node.previous = previous;
        node.imports = imports;
        node.schema = reader.link(text)?;
        node.later_files = reader.link_later_files(&node.schema)?;
        node.as_written = node.schema.clone();
        Ok(())
    }
}

impl ImportGraph {
    /// Builds the graph of `schemas`, of all that they import, and of their earlier version files. It then orders the
    /// schemas and gives them their subjects. Each schema comes with the index of the reader that has found it.
    pub(crate) fn new(
        readers: &mut [Reader<'_>],
        schemas: Vec<(usize, Rc<SchemaText>)>,
        project: &Project,
        context: ContextName,
    ) -> Result<Self, LinkError> {
        Reader::share_definitions(readers);

        let mut builder = GraphBuilder::default();
        for (reader, text) in schemas {
            builder.find_or_add(reader, readers[reader].resolve_copy(text)?);
        }

        // The list grows during the loop, because linking a schema appends the files that it needs.
        let mut index = 0;
        while index < builder.nodes.len() {
            builder.link(index, readers, project)?;
            index += 1;
        }

        let GraphBuilder { nodes, roots, .. } = builder;
        let mut graph = Self { nodes, context };
        graph.assign_depths();
        graph.refuse_circular_references();
        graph.assign_subjects(readers, project, &roots);
        graph.settle_references();
        graph.name_references_by_url(Vec::new());
        Ok(graph)
    }

    /// Builds the graph for a command that asks no registry, with every fault for which a push would refuse a schema.
    /// The imports keep the names and the order that the files give them, because reports show those.
    pub(crate) fn for_check(
        readers: &mut [Reader<'_>],
        schemas: Vec<(usize, Rc<SchemaText>)>,
        project: &Project,
    ) -> Result<Self, LinkError> {
        let mut graph = Self::new(readers, schemas, project, project.context())?;
        graph.refuse_shared_subjects();
        graph.refuse_unreachable_imports();
        for node in &mut graph.nodes {
            node.schema = node.as_written.clone();
        }
        Ok(graph)
    }

    /// Sets the `depth` of each schema to a number above those of its imports and its previous version file, so that a
    /// push can register the schemas depth by depth. A schema in or behind a cycle gets none.
    fn assign_depths(&mut self) {
        for depth in 0.. {
            let is_ready = |node: &SchemaNode| {
                node.depth.is_none() && node.prerequisites().all(|to| self.nodes[to].depth.is_some())
            };
            let ready: Vec<_> = (0..self.nodes.len()).filter(|&place| is_ready(&self.nodes[place])).collect();
            if ready.is_empty() {
                break;
            }
            for place in ready {
                self.nodes[place].depth = Some(depth);
            }
        }
    }

    /// Records an error in each schema that is part of a cycle of references, or depends on one. These are the schemas
    /// whose `depth` is `None`.
    fn refuse_circular_references(&mut self) {
        for index in 0..self.nodes.len() {
            if self.nodes[index].depth.is_none() {
                self.nodes[index].fault = Some(self.describe_circle(index));
            }
        }
    }

    /// Returns the indices of the schemas on a path from `start` into a cycle of dependencies. The path ends with the
    /// first schema that repeats, as in `a, b, c, b`.
    fn chain_into_circle(&self, start: usize) -> Vec<usize> {
        let mut chain = vec![start];
        let mut current = start;
        while let Some(next) = self.nodes[current].prerequisites().find(|&index| self.nodes[index].depth.is_none()) {
            let closes_circle = chain.contains(&next);
            chain.push(next);
            if closes_circle {
                break;
            }
            current = next;
        }
        chain
    }

    /// Returns the fault of the schema at index `start`, which is part of a cycle of references or depends on one.
    fn describe_circle(&self, start: usize) -> GraphFault {
        let node = &self.nodes[start];
        let chain = self.chain_into_circle(start);
        let is_self_reference = matches!(chain[..], [.., importer, imported] if importer == imported);
        let first_import = node.imports.iter().find(|(_, target)| Some(target) == chain.get(1));

        GraphFault::Circle {
            files: chain.iter().map(|&index| self.nodes[index].schema.own.label.clone()).collect(),
            import: first_import.map(|(name, _)| name.clone()),
            is_own_file_in_ref: is_self_reference && node.schema.own.schema_type == SchemaType::Json,
        }
    }

    /// Returns the paths by which each Protobuf file is imported, by the index of that file.
    fn protobuf_import_paths(&self) -> BTreeMap<usize, Vec<String>> {
        let mut import_paths = BTreeMap::<usize, Vec<String>>::new();
        for node in self.nodes.iter().filter(|node| node.schema.own.schema_type == SchemaType::Protobuf) {
            for (name, to) in &node.imports {
                import_paths.entry(*to).or_default().push(name.clone());
            }
        }
        import_paths
    }

    /// Gives each schema its subjects. They depend only on the project and on the files.
    fn assign_subjects(&mut self, readers: &[Reader<'_>], project: &Project, roots: &ImportRoots) {
        // A serializer looks for an imported Protobuf file under its import path, whatever other subjects it has.
        let mut import_paths = self.protobuf_import_paths();

        for (index, node) in self.nodes.iter_mut().enumerate() {
            let reader = &readers[node.reader];
            node.root = roots.root_of(&node.schema, project, reader);
            node.has_listed_subjects = project.lists_subjects_of(&*node.schema.own, &reader.roots[0]);

            let import_paths = import_paths.remove(&index).unwrap_or_default();
            let root = node.root.clone();
            node.entry_subjects = node.names_by_entry(reader, &root);
            let names = node.names(node.entry_subjects.clone(), &root, &import_paths);

            let of_command = root_in_command(node.schema.own.path(), reader);
            if of_command != node.root && roots.known_root(&node.schema, project).is_none() {
                let by_entry = node.names_by_entry(reader, &of_command);
                let in_part = node.names(by_entry, &of_command, &import_paths).swap_remove(0);
                node.subject_in_part = (in_part != names[0]).then(|| qualified(&self.context, &in_part));
            }

            let mut seen_subjects = HashSet::new();
            node.subjects = names
                .iter()
                .map(|name| qualified(&self.context, name))
                .filter(|subject| seen_subjects.insert(subject.clone()))
                .collect();
        }
    }

    /// Links each schema to the texts that a registry will find behind its references. It reorders the references if a
    /// name would lead to the wrong file, and records an error in the schema if that does not help.
    ///
    /// A registry keeps one text for each name, the first that it meets. Two folders may each have a `common.json`, so
    /// the order of the references decides whether every name leads to the right file.
    pub(crate) fn settle_references(&mut self) {
        let mut order: Vec<_> = (0..self.nodes.len()).filter(|&place| self.nodes[place].depth.is_some()).collect();
        order.retain(|&place| !self.nodes[place].is_inline);
        order.sort_by_key(|&place| self.nodes[place].depth);
        for place in order {
            let mut met = self.texts_behind(&self.nodes[place].imports);
            let mut shadowed = self.nodes[place].shadowed_among(&met);
            if shadowed.is_some() {
                let mut imports = std::mem::take(&mut self.nodes[place].imports);
                imports.sort_by_key(|(name, to)| (self.nodes[*to].depth, name.matches('/').count()));
                met = self.texts_behind(&imports);
                shadowed = self.nodes[place].shadowed_among(&met);
                self.nodes[place].imports = imports;
            }
            if let Some(name) = shadowed {
                self.nodes[place].fault = Some(GraphFault::AmbiguousReference { name });
            }
            self.nodes[place].schema = LinkedSchema::new(Rc::clone(&self.nodes[place].schema.own), met);
        }
    }

    /// Gives the whole Avro file at `place` the `text` that refers to the files `imports`, in place of having their types
    /// inside. Call [`Self::reorder`] after the last such change.
    pub(crate) fn refer(&mut self, place: usize, text: &SchemaText, imports: Vec<(String, usize)>) {
        let own = &self.nodes[place].schema.own;
        let text = SchemaText {
            file: own.file.clone(),
            member: own.member.clone(),
            ..SchemaText::new(own.label.clone(), text.schema_type, text.text.clone())
        };
        self.nodes[place].schema = LinkedSchema::new(text.into(), self.texts_behind(&imports));
        self.nodes[place].imports = imports;
        self.nodes[place].forget_normalized();
    }

    /// Assigns the depths again, after schemas have got further imports.
    pub(crate) fn reorder(&mut self) {
        for node in &mut self.nodes {
            node.depth = None;
        }
        self.assign_depths();
    }

    /// Returns the indices of the schemas that another one imports, also if that has their types inlined.
    pub(crate) fn imported_nodes(&self) -> HashSet<usize> {
        let inlined = self.nodes.iter().filter(|node| node.is_inline).flat_map(|node| node.schema.imports.iter());
        let inlined: HashSet<_> = inlined.map(|import| import.schema.identity()).collect();
        let is_inlined =
            |place: &usize| !inlined.is_empty() && inlined.contains(&self.nodes[*place].schema.own.identity());

        let referenced = self.nodes.iter().flat_map(|node| &node.imports).map(|(_, place)| *place);
        referenced.chain((0..self.nodes.len()).filter(is_inlined)).collect()
    }

    /// Returns the direct and indirect imports that a registry resolves from these references, one for each name.
    pub(crate) fn texts_behind(&self, imports: &[(String, usize)]) -> Vec<Import> {
        let mut all = Vec::new();
        let mut seen = HashSet::new();
        for (name, to) in imports {
            let schema = &self.nodes[*to].schema;
            if seen.insert(name) {
                all.extend(schema.imports.iter().filter(|one| seen.insert(&one.name)).cloned());
                all.push(Import { name: name.clone(), schema: Rc::clone(&schema.own) });
            }
        }
        all
    }

    /// Returns the subject for a reference called `name` to the schema at index `place`. Among that schema's subjects,
    /// it is the one called `name`, or else the first.
    pub(crate) fn subject_of(&self, name: &str, place: usize) -> &str {
        let node = &self.nodes[place];
        let by_name = qualified(&self.context, name);
        node.subjects.iter().find(|subject| **subject == by_name).unwrap_or(&node.subjects[0])
    }

    /// Sets the subject of the schema at index `place`, which a file outside the graph imports as `name`. `before` is
    /// the subject that the importer's latest version refers to, and is used if given. Otherwise a Protobuf file gets
    /// `name` as its subject, unless its rule lists its subjects.
    pub(crate) fn use_as_import(&mut self, place: usize, name: &str, before: Option<String>) {
        let node = &mut self.nodes[place];
        let is_named_by_path = node.schema.own.schema_type == SchemaType::Protobuf && !node.has_listed_subjects;
        let by_path = is_named_by_path.then(|| qualified(&self.context, name));
        if let Some(subject) = before.or(by_path) {
            (node.subjects, node.subject_in_part) = (vec![subject], None);
        }
    }

    /// Records an error in each schema in a named context that imports one in the default context. No reference can
    /// express that, because a reference without a context is resolved in the context of the importer.
    pub(crate) fn refuse_unreachable_imports(&mut self) {
        for place in 0..self.nodes.len() {
            let node = &self.nodes[place];
            if let Some((user, target)) =
                node.subjects.iter().find_map(|user| Some((user, self.unreachable_import(node, user)?)))
            {
                let fault = GraphFault::UnreachableImport { subject: user.clone(), target: target.to_owned() };
                self.nodes[place].fault = Some(fault);
            }
        }
    }

    fn unreachable_import(&self, node: &SchemaNode, user: &str) -> Option<&str> {
        let user = Subject::parse(user);
        node.imports.iter().find_map(|(name, to)| {
            let target = self.subject_of(name, *to);
            (!self.nodes[*to].subjects.contains(&qualified(user.context(), target))).then_some(target)
        })
    }

    /// Records an error in each schema that has the same subject as an earlier schema of the graph. The numbered
    /// versions of one schema may share a subject, and so may some equal files (see `may_share_subject`).
    pub(crate) fn refuse_shared_subjects(&mut self) {
        let mut owners = HashMap::<_, Vec<usize>>::new();
        for place in 0..self.nodes.len() {
            for subject in self.nodes[place].subjects.clone() {
                let node = &self.nodes[place];
                let earlier = owners.entry(Subject::parse(&subject)).or_default();
                if let Some(rival) =
                    earlier.iter().map(|&other| &self.nodes[other]).find(|other| !node.may_share_subject(other))
                {
                    let files = [rival, node].map(|node| node.schema.own.label.clone());
                    let is_numbered = node.settings.version.is_some();
                    let mut remedy = shared_subject_remedy(&rival.schema.own, &node.schema.own, &subject, is_numbered);
                    if node.may_share_subject_if_equal(rival) && node.schema.own.path() != rival.schema.own.path() {
                        remedy = format!("if they are copies of one schema, make them equal; otherwise, {remedy}");
                    }
                    self.nodes[place].fault = Some(GraphFault::SubjectTaken { subject, files, remedy });
                }
                earlier.push(place);
            }
        }
    }

    /// Returns the indices of the numbered version files that precede `node`, the newest first.
    pub(crate) fn earlier_versions(&self, node: &SchemaNode) -> impl Iterator<Item = usize> {
        std::iter::successors(node.previous, |&place| self.nodes[place].previous)
    }

    /// Returns the version files before `node` that have its major version, the newest first.
    pub(crate) fn earlier_of_major(&self, node: &SchemaNode) -> impl Iterator<Item = &LinkedSchema> {
        let major = |node: &SchemaNode| node.settings.version.as_ref().and_then(FileVersion::major);
        let own_major = major(node);
        let earlier = std::iter::successors(node.previous, |&place| self.nodes[place].previous);
        earlier.map(|place| &self.nodes[place]).filter(move |old| major(old) == own_major).map(|old| &old.schema)
    }

    /// Returns the newest `count` valid version files before `node` that have its major version, the oldest first.
    pub(crate) fn valid_of_major(&self, node: &SchemaNode, count: usize) -> Vec<LinkedSchema> {
        let valid = self.earlier_of_major(node).filter(|old| old.parsed().is_ok());
        let mut schemas: Vec<_> = valid.take(count).cloned().collect();
        schemas.reverse();
        schemas
    }
}

/// Returns the imports that the registration of `own` must list as references. These are its direct imports. A JSON
/// Schema also lists each indirect import whose `$ref` gives another name when it is resolved from the root schema, and
/// any further names that drafts 4 to 7 need.
pub(crate) fn references_of(reader: &mut Reader<'_>, own: &Rc<SchemaText>) -> Result<Vec<Import>, LinkError> {
    let mut direct = reader.direct_imports(own)?.to_vec();
    if own.schema_type != SchemaType::Json {
        return Ok(direct);
    }
    let all = reader.all_imports(own)?;
    let mut known: HashSet<_> = direct.iter().map(|one| one.name.clone()).collect();
    for user in &all {
        for Import { name: written, schema } in reader.direct_imports(&user.schema)?.iter().cloned() {
            let name = user.name_of(&written);
            if name != written && known.insert(name.clone()) {
                direct.push(Import { name, schema });
            }
        }
    }
    direct.extend(reader.missing_references(own, &all)?);
    Ok(direct)
}

#[cfg(test)]
pub(crate) mod tests;
