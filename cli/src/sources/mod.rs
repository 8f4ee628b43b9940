//! Where `check`, `lint`, `diff` and `inspect` find schemas: files, folders, git revisions and registries.

mod git;
mod imports;
mod names;
pub(crate) mod registered;
mod text;
mod tree;

pub(crate) use names::{SubjectName, VersionName, parse_reference};
pub(crate) use text::{LinkedSchema, SchemaText, TypeFlag};

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use clap::Args;
use git::Repository;
use imports::ImportFinder;
use registrar_api::SchemaString;
use registrar_client::{Call, calls};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use text::type_by_extension;
use tree::{FileTree, real_path, without_dots};

pub(crate) const SOURCE_HELP: &str =
    "A file, a folder, - for stdin, git:REVISION:PATH, subject:NAME[@VERSION] or id:NUMBER";

#[derive(Clone, Debug)]
pub(crate) enum SchemaSource {
    Path(PathBuf),
    Git { revision: String, path: PathBuf },
    Subject(SubjectName, VersionName),
    Id(u32),
}

/// The schemas of a folder by their paths in it. A single schema has the empty path.
pub(crate) type SchemaSet = BTreeMap<PathBuf, LinkedSchema>;

#[derive(Debug, Args)]
pub(crate) struct SourceFlags {
    #[command(flatten)]
    language: TypeFlag,
    /// A further folder with files that the schemas import or refer to; may be repeated
    #[arg(long, short = 'I', value_name = "DIR")]
    include: Vec<PathBuf>,
    #[command(flatten)]
    pub(crate) server: ServerFlags,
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
                let (subject, version) = rest.rsplit_once('@').unwrap_or((rest, "latest"));
                Self::Subject(subject.parse()?, version.parse()?)
            }
            Some(("id", id)) => Self::Id(id.parse().map_err(|_| "not id:NUMBER")?),
            _ => Self::Path(text.into()),
        })
    }
}

impl SourceFlags {
    /// Returns at least one schema, so that a mistyped path does not pass a check.
    pub(crate) async fn load(&self, source: &SchemaSource) -> Result<SchemaSet, Failure> {
        let (found, path) = match source {
            SchemaSource::Subject(subject, version) => {
                return self
                    .fetch(calls::version(subject, version).read_as(), format!("subject:{subject}@{version}"))
                    .await;
            }
            SchemaSource::Id(id) => return self.fetch(calls::schema_by_id(*id), format!("id:{id}")).await,
            SchemaSource::Path(path) if path.is_dir() => (self.folder(&FileTree::Disk, path, "")?, path),
            SchemaSource::Path(path) => {
                return self.file(&FileTree::Disk, path, SchemaText::read(path, self.language)?);
            }
            SchemaSource::Git { revision, path } => (self.at_revision(revision, path)?, path),
        };
        if found.is_empty() {
            return Err(format!("there is no .avsc, .proto or .json file at {}", path.display()).into());
        }
        Ok(found)
    }

    pub(crate) async fn load_one(&self, source: &SchemaSource) -> Result<LinkedSchema, Failure> {
        self.load(source)
            .await?
            .remove(Path::new(""))
            .ok_or_else(|| Exit::Usage.because("give one schema, not a folder"))
    }

    /// Returns no schemas if the revision lacks the path.
    pub(crate) fn at_revision(&self, revision: &str, path: &Path) -> Result<SchemaSet, Failure> {
        self.in_repository(&Repository::around(&real_path(path)?)?, revision, path)
    }

    /// Returns the schemas at `path` in each commit up to `revision`, the newest first.
    pub(crate) fn git_history(
        &self,
        revision: &str,
        path: &Path,
    ) -> Result<impl Iterator<Item = Result<SchemaSet, Failure>>, Failure> {
        let real = real_path(path)?;
        let repository = Repository::around(&real)?;
        Ok(repository
            .history(revision, &real)?
            .into_iter()
            .map(move |commit| self.in_repository(&repository, &commit, path)))
    }

    async fn fetch(&self, call: Call<SchemaString<'static>>, label: String) -> Result<SchemaSet, Failure> {
        Ok([(PathBuf::new(), registered::fetch(&self.server.open().await?, call, label).await?)].into())
    }

    fn in_repository(&self, repository: &Repository, revision: &str, path: &Path) -> Result<SchemaSet, Failure> {
        let (tree, origin) =
            (FileTree::Git { repository, objects: repository.files(revision)? }, format!("git:{revision}:"));
        let Some(text) = tree.read(&real_path(path)?)? else { return self.folder(&tree, path, &origin) };
        let label = format!("{origin}{}", path.display());
        self.file(&tree, path, SchemaText { label, schema_type: self.language.of(path)?, text })
    }

    fn file(&self, tree: &FileTree<'_>, path: &Path, text: SchemaText) -> Result<SchemaSet, Failure> {
        let real = real_path(path)?;
        Ok([(PathBuf::new(), self.finder(tree, real.parent().unwrap_or(&real))?.link(&real, text)?)].into())
    }

    fn folder(&self, tree: &FileTree<'_>, path: &Path, origin: &str) -> Result<SchemaSet, Failure> {
        let root = real_path(path)?;
        let (mut finder, mut found) = (self.finder(tree, &root)?, SchemaSet::new());
        let is_wanted =
            |file: &PathBuf| self.language.schema_type.is_none_or(|only| type_by_extension(file) == Some(only));
        for file in tree.schemas_below(&root)?.into_iter().filter(is_wanted) {
            let (real, label) = (root.join(&file), format!("{origin}{}", without_dots(&path.join(&file)).display()));
            let text = tree.read(&real)?.ok_or_else(|| format!("{label} is no file"))?;
            let own = SchemaText { label, schema_type: self.language.of(&file)?, text };
            found.insert(file, finder.link(&real, own)?);
        }
        Ok(found)
    }

    fn finder<'a>(&self, tree: &'a FileTree<'a>, root: &Path) -> Result<ImportFinder<'a>, Failure> {
        let roots = std::iter::once(root).chain(self.include.iter().map(PathBuf::as_path));
        Ok(ImportFinder::new(tree, roots.map(real_path).collect::<Result<_, _>>()?))
    }
}

/// Refuses to compare a folder with one schema, since no path of one would match the other.
pub(crate) fn check_comparable(one: &SchemaSet, other: &SchemaSet) -> Result<(), Failure> {
    if one.contains_key(Path::new("")) == other.contains_key(Path::new("")) {
        return Ok(());
    }
    Err(Exit::Usage.because("a folder can only be compared with a folder"))
}
