//! Works out the parts of a subject's name: the full name of a schema's record, and the folder at which its path
//! begins.

use super::config::{Names, NamingError, Project};
use super::imports::Reader;
use crate::files::text::{Import, LinkedSchema, SchemaText};
use crate::files::tree::with_slashes;
use registrar_model::SchemaType;
use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};

/// The folders at which Protobuf import paths begin, as inferred from the imports that have been resolved.
#[derive(Default)]
pub(crate) struct ImportRoots {
    by_file: HashMap<PathBuf, PathBuf>,
    all: BTreeSet<PathBuf>,
}

/// Returns the name that Kafka's record name strategies use for a schema: the full name of the Avro type or of the
/// first Protobuf message, or the `title` of a JSON Schema.
pub(crate) fn record_of(schema: &LinkedSchema) -> Option<String> {
    if schema.own.schema_type == SchemaType::Avro {
        return schema.own.record_name().map(str::to_owned);
    }
    let outline = schema.outline().ok()?;
    let package = if outline.schema_type == SchemaType::Protobuf { outline.namespace } else { None };
    outline.name.map(|name| package.map_or_else(|| name.clone(), |package| format!("{package}.{name}")))
}

/// Returns `path` without its trailing components `rest`, or `None` if it does not end with them.
fn before<'a>(path: &'a Path, rest: &Path) -> Option<&'a Path> {
    if path.ends_with(rest) { path.ancestors().nth(rest.components().count()) } else { None }
}

fn deepest<'a>(folders: impl IntoIterator<Item = &'a PathBuf>, file: &Path) -> Option<&'a Path> {
    folders.into_iter().filter(|folder| file.starts_with(folder)).max().map(PathBuf::as_path)
}

impl ImportRoots {
    pub(crate) fn learn(&mut self, user: &SchemaText, imports: &[Import]) {
        if user.schema_type != SchemaType::Protobuf {
            return;
        }

        for Import { name, schema } in imports {
            let Some(root) = before(schema.path(), Path::new(name)) else { continue };
            self.all.insert(root.to_owned());
            self.by_file.insert(schema.path().to_owned(), root.to_owned());
            if user.path().starts_with(root) {
                self.by_file.entry(user.path().to_owned()).or_insert_with(|| root.to_owned());
            }
        }
    }

    /// Returns the root folder of a schema's file, to which the path in its subject name is relative. For a Protobuf
    /// file outside the configured roots, it is inferred from the imports or else from the package. In a project, it
    /// does not depend on the paths of the command.
    pub(crate) fn root_of(&self, schema: &LinkedSchema, project: &Project, reader: &Reader<'_>) -> PathBuf {
        let file = schema.own.path();
        let root = self.known_root(schema, project).or_else(|| project.implied_root(file));
        root.map_or_else(|| root_in_command(file, reader), Path::to_owned)
    }

    /// Returns the root that `registrar.toml` or the Protobuf files themselves show.
    pub(crate) fn known_root<'a>(&'a self, schema: &'a LinkedSchema, project: &'a Project) -> Option<&'a Path> {
        let file = schema.own.path();
        let by_package = || before(file.parent()?, Path::new(&schema.outline().ok()?.namespace?.replace('.', "/")));
        let shown =
            || self.by_file.get(file).map(PathBuf::as_path).or_else(|| deepest(&self.all, file)).or_else(by_package);
        deepest(project.roots().iter().chain(project.include()), file)
            .or_else(|| (schema.own.schema_type == SchemaType::Protobuf).then(shown).flatten())
    }
}

/// Returns the folder of the command that holds `file`. An import from outside all of them is named from the folder
/// that it shares with the first.
pub(crate) fn root_in_command(file: &Path, reader: &Reader<'_>) -> PathBuf {
    let root = reader.roots.iter().map(PathBuf::as_path).find(|root| file.starts_with(root));
    let shared = || reader.roots[0].ancestors().find(|above| file.starts_with(above));
    root.or_else(shared).unwrap_or(file).to_owned()
}

/// Returns the subjects that the entry of a schema gives it, if its path begins at `root`.
pub(crate) fn subjects_by_entry(
    schema: &LinkedSchema,
    root: &Path,
    reader: &Reader<'_>,
) -> Result<Vec<String>, NamingError> {
    let names = Names { path: &path_below(schema.own.path(), root), record: &|| record_of(schema) };
    reader.project.subjects(&*schema.own, &reader.roots[0], &names)
}

pub(crate) fn path_below(file: &Path, root: &Path) -> String {
    with_slashes(file.strip_prefix(root).unwrap_or(file))
}
