//! How commands name schemas: files, folders, git revisions and registries. `registrar_sources` finds and reads them.

mod names;

pub(crate) use names::{SubjectName, VersionName, parse_reference, parse_version};

use crate::client::ServerFlags;
use crate::failure::Failure;
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use registrar_client::calls;
use registrar_model::SchemaType;
use registrar_sources::{FileSearch, Glob, LinkedSchema, Project, SchemaSet, registered};
use std::path::{Path, PathBuf};
use std::str::FromStr;

pub(crate) const SOURCE_HELP: &str =
    "A file, a folder, - for stdin, git:REVISION:PATH, SUBJECT@VERSION, subject:NAME or id:NUMBER";

#[derive(Clone, Debug)]
pub(crate) enum SchemaSource {
    Path(PathBuf),
    Git {
        revision: String,
        path: PathBuf,
    },
    Subject(SubjectName, VersionName),
    /// `SUBJECT@VERSION`, unless the registry has a subject of that whole name.
    Versioned(SubjectName),
    Id(u32),
}

#[derive(Debug, Args)]
pub(crate) struct SourceFlags {
    /// Schema type of a file; in a folder, read only schemas of this type [default: by extension and content]
    #[arg(long = "type", value_name = "TYPE", ignore_case = true, value_parser = type_parser())]
    language: Option<SchemaType>,
    /// A further folder with files that the schemas import or refer to; may be repeated
    #[arg(long, short = 'I', value_name = "DIR")]
    include: Vec<PathBuf>,
    /// The project's configuration file [default: the nearest registrar.toml]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Use this environment of registrar.toml
    #[arg(long = "env", value_name = "NAME")]
    environment: Option<String>,
    #[command(flatten)]
    pub(crate) server: ServerFlags,
}

#[derive(Debug, Args)]
pub(crate) struct ExcludeFlag {
    /// Leave out the files and folders that match, such as 'drafts/**'; may be repeated
    #[arg(long, value_name = "GLOB", value_parser = |text: &str| Glob::try_from(text.to_owned()))]
    pub(crate) exclude: Vec<Glob>,
}

pub(crate) fn type_parser() -> impl TypedValueParser<Value = SchemaType> {
    PossibleValuesParser::new(["avro", "protobuf", "json"])
        .try_map(|name| SchemaType::parse(&name.to_uppercase()).ok_or("not a type"))
}

impl FromStr for SchemaSource {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(match text.split_once(':') {
            Some(("git", rest)) => {
                let (revision, path) = rest.split_once(':').ok_or("not git:REVISION:PATH")?;
                Self::Git { revision: revision.to_owned(), path: path.into() }
            }
            Some(("subject", rest)) => {
                let (subject, version) = parse_version(rest)?;
                Self::Subject(subject, version)
            }
            Some(("id", id)) => Self::Id(id.parse().map_err(|_| "not id:NUMBER")?),
            _ if text.contains('@') && parse_version(text).is_ok() && !Path::new(text).exists() => {
                Self::Versioned(text.parse()?)
            }
            _ => Self::Path(text.into()),
        })
    }
}

impl SchemaSource {
    pub(crate) fn path(&self) -> Option<&Path> {
        match self {
            Self::Path(path) | Self::Git { path, .. } => Some(path),
            Self::Subject(..) | Self::Versioned(_) | Self::Id(_) => None,
        }
    }
}

impl SourceFlags {
    /// Returns the search with the configuration that holds for the path `near`.
    pub(crate) fn search(&self, near: Option<&Path>, exclude: &[Glob]) -> Result<FileSearch, Failure> {
        let near = near.unwrap_or(Path::new("."));
        let mut project = Project::find(self.config.as_deref(), near, self.environment.as_deref())?;
        project.exclude(exclude);
        Ok(FileSearch { language: self.language, include: self.include.clone(), project })
    }

    /// Returns at least one schema, so that a mistyped path does not pass a check.
    pub(crate) async fn load(&self, search: &FileSearch, source: &SchemaSource) -> Result<SchemaSet, Failure> {
        let of_version = |subject: &SubjectName, version: VersionName| {
            (calls::version(subject, version).read_as(), format!("subject:{subject}@{version}"))
        };
        let (call, label) = match source {
            SchemaSource::Path(path) => return Ok(search.on_disk(path)?.filled(path)?),
            SchemaSource::Git { revision, path } => return Ok(search.at_revision(revision, path)?.filled(path)?),
            SchemaSource::Subject(subject, version) => of_version(subject, *version),
            SchemaSource::Versioned(name) => {
                let (subject, version) = name.clone().at(&self.server.open().await?, None).await?;
                of_version(&subject, version.unwrap_or_default())
            }
            SchemaSource::Id(id) => (calls::schema_by_id(*id), format!("id:{id}")),
        };
        Ok(registered::fetch(&self.server.open().await?, call, label).await.map(SchemaSet::of)?)
    }

    pub(crate) async fn load_one(&self, source: &SchemaSource) -> Result<LinkedSchema, Failure> {
        Ok(self.load(&self.search(source.path(), &[])?, source).await?.into_one()?)
    }
}
