//! Registered schemas with their references as files that other tools can use.

use crate::bundle::bundled;
use crate::imports::{own_url, relative_to};
use crate::input::Syntax;
use crate::registered;
use crate::text::{LinkedSchema, SchemaText};
use crate::tree::{with_slashes, without_dots};
use percent_encoding::percent_decode_str;
use registrar_api::{SchemaReference, SchemaString};
use registrar_client::{Error, RegistryClient, Reporter, Whole, calls};
use registrar_formats::json_text::indented;
use registrar_formats::protobuf::built_in_text;
use registrar_formats::{Schema, Strictness, parse};
use registrar_model::{Reference, SchemaType, Subject};
use serde::Serialize;
use std::collections::{BTreeMap, HashSet};
use std::fs;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

/// Most files of one schema. A faulty server could name new references for ever.
const MAX_FILES: usize = 10_000;

/// How far a `$ref` may lead upwards from a schema, which is put into as many folders.
const MAX_LEVELS_UP: usize = 8;

/// A file of a pull.
#[derive(Serialize)]
pub struct Pulled {
    /// Its path in the folder.
    pub file: String,
    /// Its subject and version, or `built in`.
    pub source: String,
    #[serde(skip)]
    text: String,
}

/// The files of a pull. Nothing is written before all are known.
pub struct Pull<'a> {
    client: &'a RegistryClient,
    reporter: &'a dyn Reporter,
    files: BTreeMap<PathBuf, Pulled>,
    /// The Protobuf files that were asked for. One that is also imported is written once, since protoc refuses a second definition.
    tops: Vec<(PathBuf, Pulled)>,
}

/// A schema with the path that its user needs it at.
struct Wanted {
    path: PathBuf,
    /// The URL that a `$ref` to it resolves to, if any.
    url: Option<String>,
    subject: Subject,
    version: String,
}

fn with_extension(name: &str, language: SchemaType) -> PathBuf {
    let (extension, syntax) = match language {
        SchemaType::Avro => ("avsc", Syntax::Avro),
        SchemaType::Protobuf => ("proto", Syntax::Protobuf),
        SchemaType::Json => ("json", Syntax::Json),
    };
    if Syntax::of(Path::new(name)) == Some(syntax) { name.into() } else { format!("{name}.{extension}").into() }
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

/// Returns where a schema at `user` needs a reference, if the paths begin at the folder of the schema at the top.
fn path_of(user: &Path, text: &SchemaText, name: &str) -> PathBuf {
    match text.schema_type {
        SchemaType::Avro => with_extension(name, SchemaType::Avro),
        SchemaType::Protobuf => name.into(),
        SchemaType::Json => {
            let name_in_files = percent_decode_str(name.split('#').next().unwrap_or(name)).decode_utf8_lossy();
            match name_in_files.split_once("://") {
                Some((_, address)) => address.replace(':', "_").into(),
                None if text.links.needed.iter().any(|one| one == name) => {
                    without_dots(&user.with_file_name(&*name_in_files))
                }
                None => without_dots(Path::new(&*name_in_files)),
            }
        }
    }
}

impl<'a> Pull<'a> {
    /// Nothing is called yet.
    pub fn new(client: &'a RegistryClient, reporter: &'a dyn Reporter) -> Self {
        Self { client, reporter, files: BTreeMap::new(), tops: Vec::new() }
    }

    /// Reads a version, or `latest`, with all that it refers to.
    pub async fn add(&mut self, subject: &str, version: &str) -> Result<(), Error> {
        let top =
            Wanted { path: PathBuf::new(), url: None, subject: Subject::parse(subject), version: version.to_owned() };
        let (mut waiting, mut found, mut seen) = (vec![top], Vec::new(), HashSet::new());
        let (mut language, mut folder, mut by_url) = (SchemaType::Avro, PathBuf::new(), BTreeMap::new());
        while let Some(Wanted { mut path, url, subject, version }) = waiting.pop() {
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
            if !json["metadata"].is_null() || !json["ruleSet"].is_null() {
                self.reporter.warn(&format!("the metadata and rules of {source} are not pulled; `registrar export --folder DIR --only SUBJECT` keeps them"));
            }
            let (own, references) = (Rc::new(registered::text_of(&answer, source.clone())?), answer.references);
            if found.is_empty() {
                language = own.schema_type;
                path = with_extension(&subject.name().replace(':', "_"), language);
                check_inside(&path, &source)?;
                if language == SchemaType::Json {
                    folder = path.parent().unwrap_or(&folder).to_owned();
                    path = path.file_name().unwrap_or_default().into();
                }
            }
            by_url.extend(url.clone().map(|url| (url, own.text.clone())));
            let base = url.as_deref().or(own_url(&own));
            for one in references.iter().cloned().map(Reference::from) {
                let url = base.map_or_else(|| one.name.clone(), |base| relative_to(base, &one.name));
                let wanted = Wanted {
                    path: path_of(&path, &own, &one.name),
                    url: Some(url).filter(|url| language == SchemaType::Json && url.contains("://")),
                    subject: one.target(subject.context()),
                    version: one.version.to_string(),
                };
                // The first use of a name decides in the registry, but a `$ref` of one name may mean two files.
                if seen.insert((wanted.path.clone(), wanted.url.clone())) {
                    waiting.push(wanted);
                }
            }
            let text = self.file_text(own, &subject, references).await?;
            found.push((path, Pulled { file: String::new(), source, text }));
        }
        if let Some((_, top)) = found.first_mut().filter(|_| !by_url.is_empty()) {
            top.text = format!(
                "{}\n",
                indented(&bundled(&top.text, &by_url).map_err(|why| format!("{}: {why}", top.source))?).trim_end()
            );
        }
        self.place(found, language, folder)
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
                indented(&LinkedSchema::new(own, references).parsed()?.formatted("resolved"))
            }
            SchemaType::Avro | SchemaType::Json => indented(&own.text),
        };
        Ok(format!("{}\n", text.trim_end()))
    }

    fn place(&mut self, found: Vec<(PathBuf, Pulled)>, language: SchemaType, mut folder: PathBuf) -> Result<(), Error> {
        if language == SchemaType::Json {
            let levels_up = |path: &PathBuf| path.components().take_while(|part| *part == Component::ParentDir).count();
            let needed = found.iter().map(|(path, _)| levels_up(path)).max().unwrap_or(0).min(MAX_LEVELS_UP);
            let stem = found.first().and_then(|(path, _)| path.file_stem()).unwrap_or_default();
            (folder.components().count()..needed).for_each(|_| folder.push(stem));
        }
        for (place, (path, pulled)) in found.into_iter().enumerate() {
            let path = if language == SchemaType::Json { without_dots(&folder.join(path)) } else { path };
            if place == 0 && language == SchemaType::Protobuf {
                self.tops.push((path, pulled));
            } else {
                self.keep(path, pulled)?;
            }
        }
        Ok(())
    }

    fn keep(&mut self, path: PathBuf, mut pulled: Pulled) -> Result<(), Error> {
        check_inside(&path, &pulled.source)?;
        pulled.file = with_slashes(&path);
        match self.files.get(&path) {
            Some(other) if other.text != pulled.text => {
                let (file, one, other) = (&pulled.file, &other.source, &pulled.source);
                Err(format!("{one} and {other} differ, and both belong at {file}; pull them into different folders")
                    .into())
            }
            _ => {
                self.files.entry(path).or_insert(pulled);
                Ok(())
            }
        }
    }

    /// Adds the files that a registry knows without a reference. protoc brings only those of `google/protobuf`.
    fn add_built_in(&mut self) {
        let imports = |text: &str| -> Vec<String> {
            let lines = text.lines().filter(|line| line.starts_with("import "));
            lines.filter_map(|line| line.split('"').nth(1)).map(str::to_owned).collect()
        };
        let mut waiting: Vec<_> = self.files.values().flat_map(|one| imports(&one.text)).collect();
        while let Some(file) = waiting.pop() {
            if let Some(text) = built_in_text(&file).filter(|_| !file.starts_with("google/protobuf/"))
                && !self.files.contains_key(Path::new(&file))
            {
                waiting.extend(imports(text));
                self.files
                    .insert(file.clone().into(), Pulled { file, source: "built in".to_owned(), text: text.to_owned() });
            }
        }
    }

    /// Writes the files, and returns them. A file with another content is replaced only with `replaces`.
    pub fn write(mut self, folder: &Path, replaces: bool) -> Result<Vec<Pulled>, Error> {
        for (path, pulled) in std::mem::take(&mut self.tops) {
            let defines = ["message ", "enum ", "service ", "extend "].iter().any(|word| pulled.text.contains(word));
            if !(defines && self.files.values().any(|other| other.text == pulled.text)) {
                self.keep(path, pulled)?;
            }
        }
        self.add_built_in();
        let at = |path: &Path, why: &dyn std::fmt::Display| Error::from(format!("{}: {why}", path.display()));
        for (path, pulled) in &self.files {
            let target = folder.join(path);
            for above in path.ancestors().filter(|above| above.file_name().is_some()) {
                if folder.join(above).is_symlink() {
                    return Err(at(
                        &folder.join(above),
                        &"it is a link, which may lead out of the folder; nothing is written",
                    ));
                }
                if above != path && (self.files.contains_key(above) || folder.join(above).is_file()) {
                    return Err(at(&folder.join(above), &"it would be a file and a folder; nothing is written"));
                }
            }
            let may_go = replaces && target.is_file() && Syntax::of(path).is_some();
            if target.exists()
                && !may_go
                && fs::read(&target).map_err(|error| at(&target, &error))? != pulled.text.as_bytes()
            {
                return Err(at(&target, &"it exists with different content; --replace overwrites schema files"));
            }
        }
        for (path, pulled) in &self.files {
            let target = folder.join(path);
            fs::create_dir_all(target.parent().unwrap_or(folder)).map_err(|error| at(&target, &error))?;
            fs::write(&target, &pulled.text).map_err(|error| at(&target, &error))?;
        }
        Ok(self.files.into_values().collect())
    }
}
