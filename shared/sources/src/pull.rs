//! Registered schemas with their references as files that other tools can use.

mod levels;
mod names;
mod refresh;
pub(crate) mod rules;

use crate::bundle::bundle_documents;
use crate::input::Syntax;
use crate::push::{VERSION_PROPERTY, compare_spelling};
use crate::registered;
use crate::text::{LinkedSchema, SchemaText};
use crate::tree::{real_path, relative, with_slashes};
use registrar_api::{SchemaReference, SchemaString};
use registrar_client::{Error, RegistryClient, Reporter, Whole, calls};
use registrar_formats::json_text::indented;
use registrar_formats::protobuf::built_in_text;
use registrar_formats::review::{Likeness, document_paths};
use registrar_formats::{NamedText, Schema, Strictness, parse};
use registrar_model::{Reference, SchemaType, Subject};
use rules::Destination;
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::fs;
use std::io::Write;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

/// Most files of one schema. A faulty server could name new references for ever.
const MAX_FILES: usize = 10_000;

/// A file of a pull.
#[derive(Clone, Default, Serialize)]
pub struct PulledFile {
    /// Its path in the folder.
    pub file: String,
    /// Its subject and version, `built in`, or `rules` for `registrar.toml`.
    pub source: String,
    /// The versions of further subjects that have the same file.
    #[serde(rename = "furtherSources", skip_serializing_if = "Vec::is_empty")]
    pub further_sources: Vec<String>,
    /// Whether the project has it already, with these subjects.
    #[serde(skip)]
    is_of_project: bool,
    /// Whether it stays as it is on the disk.
    #[serde(skip)]
    is_kept: bool,
    #[serde(skip)]
    text: String,
    #[serde(skip)]
    subject: String,
    #[serde(skip)]
    version: u32,
    /// All subjects that the file stands for, first the one that references point to. A built-in file has none.
    #[serde(skip)]
    subjects: Vec<String>,
}

impl PulledFile {
    fn add_subjects(&mut self, subjects: &[String]) {
        for subject in subjects {
            if !self.subjects.contains(subject) {
                self.subjects.push(subject.clone());
            }
        }
    }

    fn take_text_of(&mut self, other: &Self) {
        *self = Self { file: std::mem::take(&mut self.file), ..other.clone() };
    }
}

/// The files of a pull. Nothing is written before all are known.
pub struct Pull<'a> {
    client: &'a RegistryClient,
    reporter: &'a dyn Reporter,
    files: BTreeMap<PathBuf, PulledFile>,
    asked: Vec<RequestedSchema>,
    is_tree: bool,
    /// Whether the user has named a version, which is then no update of the project.
    has_numbered_version: bool,
}

/// A schema that the user has named, with all that it refers to.
struct RequestedSchema {
    language: SchemaType,
    own: PulledFile,
    imports: Vec<RequiredFile>,
}

struct RequiredFile {
    pulled: PulledFile,
    /// The URL that a `$ref` to it resolves to, if any.
    url: Option<String>,
    is_found_by_id: bool,
}

impl RequestedSchema {
    /// Gives each file its path. So far an import has the name of its reference.
    fn placed(language: SchemaType, mut own: PulledFile, imports: Vec<PulledFile>) -> Result<Self, Error> {
        own.file = with_extension(&names::make_safe_path(Subject::parse(&own.subject).name()), language);
        check_inside(Path::new(&own.file), &own.source)?;

        let mut needed = Vec::new();
        if language == SchemaType::Json {
            let texts: Vec<_> =
                imports.iter().map(|one| NamedText { name: one.file.clone(), text: one.text.clone() }).collect();
            for one in document_paths(&own.file, &own.text, &texts).map_err(|why| format!("{}: {why}", own.source))? {
                match one.reference {
                    Some(at) => needed.push(RequiredFile {
                        pulled: PulledFile { file: one.path, ..imports[at].clone() },
                        url: one.url,
                        is_found_by_id: one.is_found_by_id,
                    }),
                    None => own.file = one.path,
                }
            }
        } else {
            for mut pulled in imports {
                if language == SchemaType::Avro {
                    pulled.file = with_extension(&pulled.file, language);
                }
                needed.push(RequiredFile { pulled, url: None, is_found_by_id: false });
            }
        }

        Ok(Self { language, own, imports: needed })
    }

    /// Returns its text with the documents inside that a validator would fetch, unless the user has asked for those
    /// too.
    fn bundle(&self, asked: &HashSet<&String>) -> Result<Option<String>, Error> {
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

/// A registry adds a property of its own to a text that is registered a second time.
fn has_authored_metadata(metadata: &Value) -> bool {
    !metadata.is_null()
        && *metadata != json!({"properties": {VERSION_PROPERTY: metadata["properties"][VERSION_PROPERTY]}})
}

/// Refuses what could lead out of the folder on any system, and hidden names such as `.git`.
fn check_inside(path: &Path, source: &str) -> Result<(), Error> {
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
    /// Nothing is called yet. With `is_tree`, the files are meant to be pushed again, so each subject gets one file and
    /// a rule.
    pub fn new(client: &'a RegistryClient, reporter: &'a dyn Reporter, is_tree: bool) -> Self {
        Self { client, reporter, files: BTreeMap::new(), asked: Vec::new(), is_tree, has_numbered_version: false }
    }

    /// Reads a version, or `latest`, with all that it refers to.
    pub async fn add(&mut self, subject: &str, version: &str) -> Result<(), Error> {
        self.has_numbered_version |= version != "latest";
        let mut waiting = vec![(None, Subject::parse(subject), version.to_owned())];
        let mut found = Vec::new();
        let mut seen = HashSet::new();
        let mut language = SchemaType::Avro;

        while let Some((name, subject, version)) = waiting.pop() {
            // As in the registry, the first use of a name decides.
            if !seen.insert(name.clone()) {
                continue;
            }
            if found.len() == MAX_FILES {
                return Err(format!("the schema refers to more than {MAX_FILES} others").into());
            }

            let call =
                calls::version(&subject, &version).flag("deleted", !found.is_empty()).read_as::<SchemaString<'_>>();
            let Whole { typed: answer, json } = self
                .client
                .schema(call)
                .await
                .map_err(Error::from)
                .map_err(|why| why.kind.because(format!("{subject}@{version}: {why}")))?;
            let source = format!("{subject}@{}", answer.version.map_or(version, |number| number.to_string()));
            if has_authored_metadata(&json["metadata"]) || !json["ruleSet"].is_null() {
                self.reporter.warn(&format!("the metadata and rules of {source} are not pulled; `registrar export --folder DIR --only SUBJECT` keeps them"));
            }

            let own = Rc::new(registered::text_of(&answer, source.clone())?);
            let references = answer.references;
            if found.is_empty() {
                language = own.schema_type;
            }
            for one in references.iter().rev().cloned().map(Reference::from) {
                waiting.push((Some(one.name.clone()), one.target(subject.context()), one.version.to_string()));
            }

            let text = self.file_text(own, &subject, references).await?;
            found.push(PulledFile {
                file: name.unwrap_or_default(),
                source,
                text,
                subject: subject.to_string(),
                subjects: vec![subject.to_string()],
                version: answer.version.unwrap_or_default(),
                ..PulledFile::default()
            });
        }

        self.asked.push(RequestedSchema::placed(language, found.remove(0), found)?);
        Ok(())
    }

    /// Avro has no imports, so each of its files stands alone.
    async fn file_text(
        &self,
        own: Rc<SchemaText>,
        subject: &Subject,
        references: Vec<SchemaReference<'_>>,
    ) -> Result<String, Error> {
        let text = match own.schema_type {
            SchemaType::Protobuf => match parse(SchemaType::Protobuf, &own.text, &[], Strictness::Existing) {
                Ok(Schema::Protobuf(file)) if own.text.contains("= -") => {
                    file.text_with_zeros_first().map_err(|error| error.to_string())?
                }
                _ => own.text.clone(),
            },
            SchemaType::Avro if !references.is_empty() => {
                let references = self.client.referenced_texts(Some(&subject.to_string()), references).await?;
                indented(&LinkedSchema::with_registered(own, Vec::new(), references).parsed()?.formatted("resolved"))
            }
            SchemaType::Avro | SchemaType::Json => indented(&own.text),
        };
        Ok(format!("{}\n", text.trim_end()))
    }

    /// Over the years, schemas come to refer to old versions of each other. A tree has one text for each subject.
    async fn align_imports(&self, asked: &mut [RequestedSchema]) -> Result<(), Error> {
        let mut chosen: HashMap<_, _> = asked.iter().map(|one| (one.own.subject.clone(), one.own.clone())).collect();
        let mut outdated = HashSet::new();
        for user in asked.iter_mut() {
            if user.language == SchemaType::Avro {
                // An Avro file has its own copy of each type.
                user.imports.retain(|import| !chosen.contains_key(&import.pulled.subject));
            }
            for RequiredFile { pulled, .. } in &user.imports {
                let Some(latest) = chosen.get_mut(&pulled.subject) else { continue };
                if pulled.version >= latest.version || pulled.text == latest.text {
                    continue;
                }

                if !outdated.contains(&pulled.source) && self.is_spelling_of(latest, pulled).await? {
                    latest.take_text_of(pulled);
                    continue;
                }
                outdated.insert(pulled.source.clone());
                self.reporter.warn(&format!(
                    "{} refers to {}, and the folder gets {}; `push` will give {} a new version",
                    user.own.source, pulled.source, latest.source, user.own.subject
                ));
            }
        }

        for RequestedSchema { own, imports, .. } in asked {
            for pulled in imports.iter_mut().map(|import| &mut import.pulled).chain([own]) {
                if let Some(text) = chosen.get(&pulled.subject) {
                    pulled.take_text_of(text);
                }
            }
        }
        Ok(())
    }

    async fn is_spelling_of(&self, later: &PulledFile, earlier: &PulledFile) -> Result<bool, Error> {
        let read = async |one: &PulledFile| registered::numbered(self.client, &one.subject, one.version).await;
        Ok(compare_spelling(&read(later).await?, &read(earlier).await?)? != Likeness::Different)
    }

    async fn merge(&mut self, asked: &[RequestedSchema]) -> Result<(), Error> {
        let texts: HashSet<_> = asked.iter().map(|one| &one.own.text).collect();
        for RequiredFile { pulled, is_found_by_id, .. } in asked.iter().flat_map(|one| &one.imports) {
            if !(*is_found_by_id && texts.contains(&pulled.text)) {
                self.keep(pulled.clone()).await?;
            }
        }

        for RequestedSchema { language, own, .. } in asked {
            // A file that is also imported is written once, since protoc refuses a second definition.
            let has_definitions = *language == SchemaType::Protobuf
                && ["message ", "enum ", "service ", "extend "].iter().any(|word| own.text.contains(word));
            let is_tree = self.is_tree;
            let is_same_file = |other: &&mut PulledFile| {
                (has_definitions || (is_tree && other.subject == own.subject)) && other.text == own.text
            };
            match self.files.values_mut().filter(is_same_file).min_by_key(|other| other.subject != own.subject) {
                Some(other) => other.add_subjects(&own.subjects),
                None => self.keep(own.clone()).await?,
            }
        }

        let subjects = asked.iter().map(|one| &one.own.subject).collect();
        for one in asked {
            if let Some((text, file)) = one.bundle(&subjects)?.zip(self.files.get_mut(Path::new(&one.own.file))) {
                file.text = text;
            }
        }
        Ok(())
    }

    async fn keep(&mut self, mut pulled: PulledFile) -> Result<(), Error> {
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

    /// Two versions fit one file only if the later is the earlier in the spelling of a producer.
    async fn authored(&self, mut both: [PulledFile; 2]) -> Result<PulledFile, Error> {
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

    /// Adds the files that a registry knows without a reference. protoc brings only those of `google/protobuf`.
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

    /// Decides the path and the text of each file.
    async fn place_files(&mut self, destination: &mut Destination, replaces: bool) -> Result<(), Error> {
        let mut asked = std::mem::take(&mut self.asked);
        let mut owners = Vec::new();
        if self.is_tree || (replaces && !self.has_numbered_version) {
            match destination.read_owners() {
                Ok(units) => owners = units,
                Err(why) => {
                    self.reporter.warn(&format!("the subjects are not matched with the project's files: {why}"));
                }
            }
            self.is_tree = self.is_tree
                || asked.iter().any(|schema| owners.iter().any(|unit| unit.subjects.contains(&schema.own.subject)));
        }

        if self.is_tree {
            self.align_imports(&mut asked).await?;
            names::separate_names(&mut asked);
        }
        self.merge(&asked).await?;
        self.add_built_in();
        if self.is_tree && destination.search.project.exists() {
            Box::pin(self.place_in_project(&asked, &owners, destination)).await?;
        }

        let imports = asked.iter().flat_map(|schema| &schema.imports).map(|import| &import.pulled);
        let sources: HashMap<_, _> = imports
            .chain(asked.iter().map(|schema| &schema.own))
            .map(|pulled| (&pulled.subject, &pulled.source))
            .collect();
        for file in self.files.values_mut() {
            let others = file.subjects.iter().filter(|subject| **subject != file.subject);
            file.further_sources = others.filter_map(|subject| sources.get(subject).copied().cloned()).collect();
            if !file.subjects.contains(&file.subject) && !file.further_sources.is_empty() {
                file.source = file.further_sources.remove(0);
            }
        }
        Ok(())
    }

    /// Names a changed file whose subject the user has not selected, since it may have had edits that were not pushed.
    fn write_file(&self, target: &Path, pulled: &PulledFile, selection: &HashSet<String>) -> std::io::Result<()> {
        let is_selected = pulled.subjects.iter().any(|subject| selection.contains(subject));
        let changes_import = !is_selected && target.exists() && fs::read(target)? != pulled.text.as_bytes();

        fs::write(target, &pulled.text)?;
        if changes_import {
            let name = target.strip_prefix(".").unwrap_or(target).display();
            self.reporter.warn(&format!("overwrote {name} ({}), which a pulled schema imports", pulled.source));
        }
        Ok(())
    }

    /// Writes the files, and returns them. A file with another content is replaced only with `replaces`.
    pub async fn write(
        mut self,
        folder: &Path,
        environment: Option<&str>,
        replaces: bool,
    ) -> Result<Vec<PulledFile>, Error> {
        let mut destination = Destination::find(folder, environment)?;
        let selection: HashSet<_> = self.asked.iter().map(|schema| schema.own.subject.clone()).collect();
        self.place_files(&mut destination, replaces).await?;
        let files: Vec<_> = self.files.values().collect();
        // Without rules, two files with one record would have one subject, and could not even be checked.
        let rules = destination.plan_rules(&files, self.is_tree || self.repeats_a_record())?;

        // Every target is checked first, so that a refusal leaves the folder as it was.
        let error_at = |path: &Path, why: &dyn std::fmt::Display| Error::from(format!("{}: {why}", path.display()));
        for (path, pulled) in self.files.iter().filter(|(_, pulled)| !pulled.is_kept) {
            let target = folder.join(path);
            for ancestor in path.ancestors().filter(|ancestor| ancestor.file_name().is_some()) {
                if folder.join(ancestor).is_symlink() {
                    return Err(error_at(
                        &folder.join(ancestor),
                        &"it is a link, which may lead out of the folder; nothing is written",
                    ));
                }
                if ancestor != path && (self.files.contains_key(ancestor) || folder.join(ancestor).is_file()) {
                    return Err(error_at(
                        &folder.join(ancestor),
                        &"it would be a file and a folder; nothing is written",
                    ));
                }
            }

            let may_overwrite = replaces && target.is_file() && (pulled.is_of_project || Syntax::of(path).is_some());
            if target.exists()
                && !may_overwrite
                && fs::read(&target).map_err(|error| error_at(&target, &error))? != pulled.text.as_bytes()
            {
                return Err(error_at(&target, &"it exists with different content; --replace overwrites schema files"));
            }
        }

        for (path, pulled) in self.files.iter().filter(|(_, pulled)| !pulled.is_kept) {
            let target = folder.join(path);
            fs::create_dir_all(target.parent().unwrap_or(folder)).map_err(|error| error_at(&target, &error))?;
            self.write_file(&target, pulled, &selection).map_err(|error| error_at(&target, &error))?;
        }

        names::warn_of_case_collisions(&files, self.reporter);
        destination.warn_of_lost_subjects(&files, self.reporter);

        if let Some((path, text)) = rules {
            let partial = path.with_added_extension("part");
            let written = fs::File::create_new(&partial).and_then(|mut file| file.write_all(text.as_bytes()));
            written.and_then(|()| fs::rename(&partial, &path)).map_err(|error| error_at(&partial, &error))?;
            self.add_own_text(relative(&path, &real_path(folder)?), "rules", &text);
        }

        if self.is_tree {
            self.warn_of_other_levels(&destination).await;
        }
        Ok(self.files.into_values().filter(|file| !file.source.is_empty()).collect())
    }
}
