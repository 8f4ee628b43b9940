//! The command `pull`, which writes registered schemas and all that they refer to as files.
//!
//! After `pull` and `init`, a first `push` changes only the subjects that `pull` has named in a warning, and it never
//! writes a level or policy that `pull` has recorded. `tests/integration/push/test_adoption.py` checks both.

mod avro_references;
mod contracts;
mod destination;
mod differing_imports;
mod existing_files;
mod fetching;
mod levels;
mod names;
mod owners;
mod refresh;
mod rules;
mod shared_versions;
mod writing;

use crate::files::bundle::bundle_documents;
use crate::files::input::Syntax;
use crate::files::text::SchemaText;
use crate::files::tree::with_slashes;
use crate::project::config::PulledChecks;
use crate::project::config::contract::ContractTables;
use crate::review::count_and_name;
use destination::Destination;
use registrar_client::Workers;
use registrar_client::{Failure, RegistryClient, Reporter};
use registrar_formats::NamedText;
use registrar_formats::advice::document_paths;
use registrar_formats::json_text::indented;
use registrar_formats::protobuf::built_in_text;
use registrar_model::{SchemaType, Subject};
use serde::Serialize;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Component, Path, PathBuf};

/// A file that `pull` writes, with the registered version that it comes from.
#[derive(Clone, Default, Serialize)]
pub struct PulledFile {
    /// The path of the file, relative to the output folder.
    pub file: String,
    /// Where the file comes from: a version such as `orders-value@3`, `built in`, or `rules` for `registrar.toml`.
    pub source: String,
    /// The versions of further subjects that this file stands for as well, each written as `subject@version`.
    #[serde(rename = "furtherSources", skip_serializing_if = "Vec::is_empty")]
    pub further_sources: Vec<String>,
    /// Whether this is an existing file of the project, to which the project already gives the pulled subjects.
    #[serde(skip)]
    is_of_project: bool,
    /// Whether the existing file on the disk is left unchanged.
    #[serde(skip)]
    is_kept: bool,
    #[serde(skip)]
    text: String,
    #[serde(skip)]
    subject: String,
    #[serde(skip)]
    version: u32,
    /// All subjects that the file stands for. The one that references point to comes first. The file of a built-in
    /// Protobuf import has none.
    #[serde(skip)]
    subjects: Vec<String>,
    /// The versions that this one refers to directly, each written as `subject@version`.
    #[serde(skip)]
    imported_sources: Vec<String>,
    /// The registered text of an Avro schema with references, as long as `text` has their types inside instead.
    #[serde(skip)]
    referring_text: Option<String>,
    /// The Avro types that the registered version refers to directly.
    #[serde(skip)]
    referenced_types: Vec<String>,
    /// Those of the referenced types that the file has inside after the pull. It is `None` if the file is not known to
    /// have the pulled version, so that its entry keeps its `pulled_references`.
    #[serde(skip)]
    embedded_types: Option<Vec<String>>,
    /// The level and policy of the file's subjects, or `None` if they have not been read.
    #[serde(skip)]
    checks: Option<PulledChecks>,
}

impl PulledFile {
    fn add_subjects(&mut self, subjects: &[String]) {
        for subject in subjects {
            if !self.subjects.contains(subject) {
                self.subjects.push(subject.clone());
            }
        }
    }

    /// Returns the referenced types that `local` has inside, which is an existing file with the same meaning.
    fn types_inside(&self, local: &SchemaText) -> Vec<String> {
        if local.links.needed.is_empty() { self.referenced_types.clone() } else { Vec::new() }
    }

    fn take_text_of(&mut self, other: &Self) {
        *self = Self { file: std::mem::take(&mut self.file), ..other.clone() };
    }
}

/// The options of a pull.
#[derive(Clone, Copy)]
pub struct PullOptions {
    /// Whether the files are meant to be pushed again, so that each subject gets one file, and a rule in
    /// `registrar.toml` where it needs one.
    pub is_tree: bool,
    /// Whether an Avro file refers to the files of its shared types, in place of having those types inside.
    pub keeps_references: bool,
}

/// One run of `pull`, which fetches registered schemas and writes them as files. Nothing is written before all files
/// are known.
pub struct Pull<'a> {
    client: &'a RegistryClient,
    reporter: &'static dyn Reporter,
    files: BTreeMap<PathBuf, PulledFile>,
    asked: Vec<RequestedSchema>,
    /// The subjects that the user has selected. All other files are there only as imports.
    selection: HashSet<String>,
    /// The metadata and rules of each selected subject, which are empty for most.
    contracts: BTreeMap<String, ContractTables>,
    /// The option `owner` of the pulled subjects that have one, if their configurations have been read.
    owners: BTreeMap<String, String>,
    is_tree: bool,
    keeps_references: bool,
    /// Whether the user has asked for a version other than `latest`. Such a pull is not an update of the project.
    has_numbered_version: bool,
}

/// A schema that the user has asked to pull, with all schemas that it refers to.
struct RequestedSchema {
    language: SchemaType,
    own: PulledFile,
    imports: Vec<RequiredFile>,
}

struct RequiredFile {
    pulled: PulledFile,
    /// The URL to which a `$ref` to this imported JSON Schema resolves, if it resolves to one.
    url: Option<String>,
    is_found_by_id: bool,
}

impl RequestedSchema {
    /// Returns the file of the schema itself, and then those of its imports.
    fn files(&self) -> impl Iterator<Item = &PulledFile> {
        std::iter::once(&self.own).chain(self.imports.iter().map(|import| &import.pulled))
    }

    /// Gives the requested schema and each of its imports a path in the folder. On entry, an import's `file` is the
    /// name of its reference. JSON Schemas, including the requested one, are placed where their `$ref`s lead.
    fn placed(language: SchemaType, mut requested_file: PulledFile, imports: Vec<PulledFile>) -> Result<Self, Failure> {
        requested_file.file =
            with_extension(&names::make_safe_path(Subject::parse(&requested_file.subject).name()), language);
        check_inside(Path::new(&requested_file.file), &requested_file.source)?;

        let mut required_files = Vec::new();
        if language == SchemaType::Json {
            let texts: Vec<_> = imports
                .iter()
                .map(|document| NamedText { name: document.file.clone(), text: document.text.clone() })
                .collect();
            for document in document_paths(&requested_file.file, &requested_file.text, &texts)
                .map_err(|why| format!("{}: {why}", requested_file.source))?
            {
                match document.reference {
                    Some(import_index) => required_files.push(RequiredFile {
                        pulled: PulledFile { file: document.path, ..imports[import_index].clone() },
                        url: document.url,
                        is_found_by_id: document.is_found_by_id,
                    }),
                    None => requested_file.file = document.path,
                }
            }
        } else {
            for mut pulled in imports {
                if language == SchemaType::Avro {
                    pulled.file = with_extension(&pulled.file, language);
                }
                required_files.push(RequiredFile { pulled, url: None, is_found_by_id: false });
            }
        }

        Ok(Self { language, own: requested_file, imports: required_files })
    }

    /// Returns the text of this JSON Schema, with the documents that it refers to by URL embedded, so that a validator
    /// need not fetch them. Returns `None` if there are none, or if the subjects of all those documents are in `asked`,
    /// which has the subjects that the user has named.
    fn bundle(&self, asked: &HashSet<&String>) -> Result<Option<String>, Failure> {
        if self.imports.iter().all(|one| one.url.is_none() || asked.contains(&one.pulled.subject)) {
            return Ok(None);
        }
        let by_url = self.imports.iter().filter_map(|one| Some((one.url.clone()?, one.pulled.text.clone()))).collect();
        let whole = bundle_documents(&self.own.text, &by_url).map_err(|why| format!("{}: {why}", self.own.source))?;
        Ok(Some(format!("{}\n", indented(&whole).trim_end())))
    }
}

fn with_extension(name: &str, language: SchemaType) -> String {
    let (extension, syntax) = match language {
        SchemaType::Avro => ("avsc", Syntax::Avro),
        SchemaType::Protobuf => ("proto", Syntax::Protobuf),
        SchemaType::Json => ("json", Syntax::Json),
    };
    if Syntax::of(Path::new(name)) == Some(syntax) { name.into() } else { format!("{name}.{extension}") }
}

/// Fails if `path` could lead out of the output folder on any operating system, or has a hidden name such as `.git`.
fn check_inside(path: &Path, source: &str) -> Result<(), Failure> {
    let is_plain = |part: Component<'_>| {
        let name = part.as_os_str().to_string_lossy();
        matches!(part, Component::Normal(_))
            && !name.starts_with('.')
            && !name.contains(|one: char| one.is_control() || "\\:".contains(one))
    };
    if path.file_name().is_some() && path.components().all(is_plain) {
        return Ok(());
    }
    Err(format!(
        "{source} would be written to {}, which is not a plain path inside the folder; nothing is written",
        path.display()
    )
    .into())
}

impl<'a> Pull<'a> {
    /// Starts an empty pull, without sending a request.
    pub fn new(client: &'a RegistryClient, reporter: &'static dyn Reporter, options: PullOptions) -> Self {
        Self {
            client,
            reporter,
            files: BTreeMap::new(),
            asked: Vec::new(),
            selection: HashSet::new(),
            contracts: BTreeMap::new(),
            owners: BTreeMap::new(),
            is_tree: options.is_tree,
            keeps_references: options.keeps_references,
            has_numbered_version: false,
        }
    }

    fn workers(&self) -> Workers {
        Workers { count: Workers::USUAL, reporter: self.reporter }
    }

    /// Collects the requested schemas and their imports in `self.files`, so that a shared file is written only once.
    async fn merge(&mut self, requested: &[RequestedSchema]) -> Result<(), Failure> {
        let requested_texts: HashSet<_> = requested.iter().map(|schema| &schema.own.text).collect();
        for schema in requested {
            for RequiredFile { pulled, is_found_by_id, .. } in &schema.imports {
                // A document that is found by its `$id` can have any path, so the requested file serves as the import.
                if *is_found_by_id && requested_texts.contains(&pulled.text) {
                    continue;
                }

                let mut pulled = pulled.clone();
                if schema.language == SchemaType::Avro {
                    // Two subjects may have types of one name, and nothing refers to an Avro file by its path.
                    let is_taken =
                        |name: &str| self.files.get(Path::new(name)).is_some_and(|file| file.text != pulled.text);
                    pulled.file = names::find_free_name(&pulled.file, is_taken);
                }
                self.add_file(pulled).await?;
            }
        }

        for RequestedSchema { language, own: requested_file, .. } in requested {
            match self.find_same_file(requested_file, *language) {
                Some(known_file) => known_file.add_subjects(&requested_file.subjects),
                None => self.add_file(requested_file.clone()).await?,
            }
        }

        // A JSON Schema gets the documents inside it that a validator would otherwise fetch by URL.
        let requested_subjects = requested.iter().map(|schema| &schema.own.subject).collect();
        let mut bundled_subjects = Vec::new();
        for schema in requested {
            if let Some(text) = schema.bundle(&requested_subjects)?
                && let Some(file) = self.files.get_mut(Path::new(&schema.own.file))
            {
                file.text = text;
                bundled_subjects.push(&schema.own.subject);
            }
        }
        if !bundled_subjects.is_empty() {
            self.reporter.warn(&format!(
                "the documents that {} referred to by URL are embedded, so an edit of such a file ends its references; to keep them, select the documents' subjects too",
                count_and_name(&bundled_subjects, "subjects", self.reporter)
            ));
        }
        Ok(())
    }

    /// Returns an already collected file that has the text of `requested_file`, and can be written in its place. A
    /// Protobuf file that defines something may come from another subject. Any other file must have the same subject,
    /// and counts only in a pull that is meant to be pushed again.
    fn find_same_file(&mut self, requested_file: &PulledFile, language: SchemaType) -> Option<&mut PulledFile> {
        // Such a file is written once, whatever its subjects are, since protoc refuses a second definition.
        let has_definitions = language == SchemaType::Protobuf
            && ["message ", "enum ", "service ", "extend "].iter().any(|word| requested_file.text.contains(word));

        let mut equal_files = self.files.values_mut().filter(|file| file.text == requested_file.text);
        if has_definitions {
            equal_files.min_by_key(|file| file.subject != requested_file.subject)
        } else if self.is_tree {
            equal_files.find(|file| file.subject == requested_file.subject)
        } else {
            None
        }
    }

    async fn add_file(&mut self, mut pulled: PulledFile) -> Result<(), Failure> {
        let path = PathBuf::from(&pulled.file);
        check_inside(&path, &pulled.source)?;
        pulled.file = with_slashes(&path);
        if let Some(other) = self.files.remove(&path) {
            let subjects = [other.subjects.clone(), pulled.subjects.clone()].concat();
            pulled = if other.text == pulled.text { other } else { self.authored([other, pulled]).await? };
            pulled.add_subjects(&subjects);
        }
        self.files.insert(path, pulled);
        Ok(())
    }

    /// Chooses the earlier of two versions that belong at the same path. Fails unless the later one differs only in
    /// the way in which a producer's serializer rewrites a schema.
    async fn authored(&self, mut both: [PulledFile; 2]) -> Result<PulledFile, Failure> {
        both.sort_by_key(|one| one.version);
        let [earlier, later] = both;
        if !self.is_spelling_of(&later, &earlier).await? {
            let file = &later.file;
            let one = &earlier.source;
            let other = &later.source;
            return Err(format!(
                "{one} and {other} differ, and both belong at {file}; pull them into different folders"
            )
            .into());
        }
        Ok(earlier)
    }

    fn repeats_a_record(&self) -> bool {
        let avro = self.files.iter().filter(|(path, _)| Syntax::of(path) == Some(Syntax::Avro));
        let mut schemas = avro.map(|(_, one)| SchemaText::new(String::new(), SchemaType::Avro, one.text.clone()));
        let mut seen = HashSet::new();
        schemas.any(|one| one.record_name().is_some_and(|name| !seen.insert(name.to_owned())))
    }

    fn add_own_text(&mut self, file: String, source: &str, text: &str) {
        self.files.insert(
            file.clone().into(),
            PulledFile { file, source: source.to_owned(), text: text.to_owned(), ..PulledFile::default() },
        );
    }

    /// Adds a file for each Protobuf import that a registry has built in, and so resolves without a reference. Those
    /// below `google/protobuf` are left out, because protoc supplies them.
    fn add_built_in(&mut self) {
        let imports = |text: &str| -> Vec<String> {
            let lines = text.lines().filter(|line| line.starts_with("import "));
            lines.filter_map(|line| line.split('"').nth(1)).map(str::to_owned).collect()
        };
        let mut waiting: Vec<_> = self.files.values().flat_map(|one| imports(&one.text)).collect();
        while let Some(file) = waiting.pop() {
            if let Some(text) = built_in_text(&file)
                && !file.starts_with("google/protobuf/")
                && !self.files.contains_key(Path::new(&file))
            {
                waiting.extend(imports(text));
                self.add_own_text(file, "built in", text);
            }
        }
    }

    /// Fills `self.files` with the path and text of each file to write.
    ///
    /// A tree (`is_tree`) is a pull that is meant to be pushed again, so each subject gets exactly one file, and the
    /// files of an existing project are reused. With `replaces`, pulling the latest version of a subject that the
    /// project has makes the pull a tree too.
    async fn place_files(&mut self, destination: &mut Destination, replaces: bool) -> Result<(), Failure> {
        let mut requested = std::mem::take(&mut self.asked);

        let mut project_nodes = Vec::new();
        let may_update_project = self.is_tree || (replaces && !self.has_numbered_version);
        if may_update_project {
            match destination.read_owners() {
                Ok(nodes) => project_nodes = nodes,
                Err(why) => {
                    self.reporter.warn(&format!("the subjects are not matched with the project's files: {why}"));
                }
            }
            let has_project_file =
                |schema: &RequestedSchema| project_nodes.iter().any(|node| node.subjects.contains(&schema.own.subject));
            if requested.iter().any(has_project_file) {
                self.is_tree = true;
            }
        }

        self.align_imports(&mut requested).await?;
        if self.is_tree {
            names::separate_names(&mut requested);
        }
        self.merge(&requested).await?;
        self.add_built_in();
        if self.keeps_references {
            self.keep_avro_references();
        }
        if self.is_tree && destination.search.project.exists() {
            Box::pin(self.place_in_project(&requested, &project_nodes, destination)).await?;
        }

        self.record_sources(&requested);
        self.asked = requested;
        Ok(())
    }

    /// Records, for the report, the `subject@version` of each further subject that a file stands for.
    fn record_sources(&mut self, requested: &[RequestedSchema]) {
        let imports = requested.iter().flat_map(|schema| &schema.imports).map(|import| &import.pulled);
        let sources: HashMap<_, _> = imports
            .chain(requested.iter().map(|schema| &schema.own))
            .map(|pulled| (&pulled.subject, &pulled.source))
            .collect();
        for file in self.files.values_mut() {
            let others = file.subjects.iter().filter(|subject| **subject != file.subject);
            file.further_sources = others.filter_map(|subject| sources.get(subject).copied().cloned()).collect();
            if !file.subjects.contains(&file.subject) && !file.further_sources.is_empty() {
                file.source = file.further_sources.remove(0);
            }
        }
    }
}
