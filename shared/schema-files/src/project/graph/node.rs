//! `SchemaNode`: one schema of a project's graph, with its imports, subjects and settings.

use super::fault::GraphFault;
use crate::files::text::{Import, LinkedSchema, SchemaText};
use crate::project::config::settings::{Ownership, Settings};
use crate::project::imports::Reader;
use crate::project::layout;
use crate::project::subjects::{path_below, subjects_by_entry};
use registrar_explain::assess::Linked;
use registrar_model::SchemaType;
use std::cell::OnceCell;
use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// One schema in the graph of a project, with its imports, subjects and settings.
#[derive(Clone)]
pub struct SchemaNode {
    pub(crate) schema: LinkedSchema,
    /// The schema with its imports as the files name them, before they are arranged as a registry resolves them.
    pub(super) as_written: LinkedSchema,
    /// The name of each of the schema's references, with the index of the imported schema in the graph.
    pub(crate) imports: Vec<(String, usize)>,
    /// The index in the graph of the previous numbered version file, such as `1.0.0.yaml` for `1.1.0.yaml`.
    pub(crate) previous: Option<usize>,
    /// The later numbered version files of the same subject, which need not be part of the push.
    pub(crate) later_files: Vec<LinkedSchema>,
    /// Whether the schema is registered with its imported Avro types inlined, and so has no references.
    pub(crate) is_inline: bool,
    /// Whether the schema's rule in `registrar.toml` lists all its subjects under `subjects`.
    pub(crate) has_listed_subjects: bool,
    /// The folder from which the file's path is taken for import paths and subject names.
    pub(crate) root: PathBuf,
    pub(crate) subjects: Vec<String>,
    /// The subjects that an entry of `registrar.toml` gives the schema, as it writes them.
    pub(crate) entry_subjects: Vec<String>,
    /// The subject and number of a file such as `v2.avsc` in a folder that is laid out for `apply`.
    pub(crate) layout_version: Option<layout::Version>,
    /// The first subject that the schema would have if its path began at the folder of the command, if that differs.
    /// This happens when only a part of a project without `roots` is read.
    pub(crate) subject_in_part: Option<String>,
    pub(crate) settings: Settings,
    /// The length of the longest chain of imports and earlier versions that must be registered before this schema. It
    /// is `None` if the schema is part of a cycle of references, or depends on one.
    pub(crate) depth: Option<usize>,
    pub(crate) fault: Option<GraphFault>,
    /// A cache of the schema's normalized text. It holds `None` if normalizing is not wanted or fails.
    normalized: OnceCell<Option<String>>,
    /// The index of the `Reader` that has found this schema, among those that the graph was built from.
    pub(super) reader: usize,
}

impl SchemaNode {
    /// Drops the cached normalized text, after the schema has been replaced.
    pub(super) fn forget_normalized(&mut self) {
        self.normalized.take();
    }

    /// Returns the indices of the schemas that must be registered first: the imports, and the previous version file.
    pub(super) fn prerequisites(&self) -> impl Iterator<Item = usize> {
        self.imports.iter().map(|(_, to)| *to).chain(self.previous)
    }

    /// Returns whether this schema and `other` may have the same subject. Different numbered versions of one schema
    /// may. So may files with equal texts and imports, if each either has a rule that lists its subjects, as after
    /// `pull`, or has a topic's subject and the same file name as the other.
    pub(crate) fn may_share_subject(&self, other: &Self) -> bool {
        if self.schema.own.label == other.schema.own.label {
            return true;
        }
        // Each copy keeps the version that it equals, so a project may have several versions of another team's file.
        if self.settings.ownership == Ownership::PulledCopy && !other.settings.is_own() {
            return true;
        }
        if let (Some(own), Some(theirs)) = (&self.settings.version, &other.settings.version) {
            return own.series == theirs.series && own.number != theirs.number;
        }
        self.may_share_subject_if_equal(other) && self.schema.has_texts_of(&other.schema)
    }

    /// Returns whether equal texts and imports would let this schema and `other` have the same subject.
    pub(super) fn may_share_subject_if_equal(&self, other: &Self) -> bool {
        let are_numbered = self.settings.version.is_some() && other.settings.version.is_some();
        // Two modules can have copies of a topic's file.
        let has_same_name = self.schema.own.path().file_name() == other.schema.own.path().file_name();
        !are_numbered
            && [self, other].iter().all(|node| node.has_listed_subjects || (has_same_name && node.has_topic()))
    }

    /// Returns whether one of the schema's subjects ends with `-value` or `-key`, as the subject of a topic does.
    pub(crate) fn has_topic(&self) -> bool {
        self.subjects.iter().any(|subject| subject.ends_with("-value") || subject.ends_with("-key"))
    }

    /// Returns the schema text that a push sends to the registry. It has the imported Avro types inlined if `is_inline`
    /// is set.
    pub(crate) fn sent_text(&self) -> Rc<SchemaText> {
        let inlined = if self.is_inline { self.schema.inlined() } else { None };
        Rc::clone(&inlined.as_ref().unwrap_or(&self.schema).own)
    }

    /// Returns the subjects that tell this schema from other files. A numbered file has none, since its whole series
    /// shares them.
    pub(crate) fn own_subjects(&self) -> &[String] {
        if self.settings.version.is_some() { &[] } else { &self.entry_subjects }
    }

    pub(super) fn new(reader: usize, own: Rc<SchemaText>) -> Self {
        Self { reader, ..Self::alone(LinkedSchema::new(own, Vec::new())) }
    }

    /// Returns the node of a schema that belongs to no project.
    pub(crate) fn alone(schema: LinkedSchema) -> Self {
        Self {
            as_written: schema.clone(),
            schema,
            entry_subjects: Vec::new(),
            layout_version: None,
            imports: Vec::new(),
            previous: None,
            later_files: Vec::new(),
            is_inline: false,
            has_listed_subjects: false,
            root: PathBuf::new(),
            subjects: Vec::new(),
            settings: Settings::default(),
            subject_in_part: None,
            depth: None,
            fault: None,
            normalized: OnceCell::new(),
            reader: 0,
        }
    }

    pub(super) fn shadowed_among(&self, met: &[Import]) -> Option<String> {
        let met: HashMap<_, _> = met.iter().map(|one| (&one.name, one)).collect();
        let differs = |wanted: &&Import| met.get(&wanted.name).is_some_and(|one| one != wanted);
        self.schema.imports.iter().find(differs).map(|wanted| wanted.name.clone())
    }

    /// Returns the schema's normalized text, if the push registers it normalized. That is the default for Protobuf,
    /// because its serializer sends a descriptor, whose text equals that of the file only if both are normalized.
    pub(crate) fn normalized_text(&self) -> Option<&str> {
        let is_wanted = self.settings.normalize.unwrap_or(self.schema.own.schema_type == SchemaType::Protobuf);
        let text = || Some(self.schema.parsed().ok()?.normalized().ok()?.text().to_owned());
        self.normalized.get_or_init(|| is_wanted.then(text).flatten()).as_deref()
    }

    pub(crate) fn is_normalized(&self) -> bool {
        self.settings.normalize.unwrap_or_else(|| self.normalized_text().is_some())
    }

    /// Returns a fault that lists the Protobuf imports for which no file was found, if there are any.
    pub(crate) fn missing_imports(&self) -> Option<GraphFault> {
        GraphFault::of_missing_imports(&self.schema.own, self.imports.iter().map(|(name, _)| name.as_str()))
    }

    /// Returns the subjects that the schema's entry gives it, if its path begins at `root`. If a placeholder of the entry
    /// has no value, an error is recorded, unless the schema cannot be parsed.
    pub(super) fn names_by_entry(&mut self, reader: &Reader<'_>, root: &Path) -> Vec<String> {
        subjects_by_entry(&self.schema, root, reader).unwrap_or_else(|why| {
            // An invalid schema has no name either. Its syntax error helps the user more than this fault.
            if self.schema.parsed().is_ok() && self.fault.is_none() {
                self.fault = Some(GraphFault::NoSubject(why));
            }
            Vec::new()
        })
    }

    /// Returns all subjects of the schema: the `names` of its entry, and the `import_paths` by which Protobuf files import
    /// it. A schema that has neither is named after its Avro record, or else after its path below `root`.
    pub(super) fn names(&self, mut names: Vec<String>, root: &Path, import_paths: &[String]) -> Vec<String> {
        if !self.has_listed_subjects {
            names.extend_from_slice(import_paths);
        }

        if names.is_empty() {
            let own = &self.schema.own;
            names.push(own.record_name().map_or_else(|| path_below(own.path(), root), str::to_owned));
        }
        names
    }
}
