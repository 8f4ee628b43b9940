//! `FileSearch`, which finds the schemas in a file or folder, on the disk or in a Git revision.

mod skipped;

pub(crate) use skipped::SkippedFiles;

use crate::files::git::{self, Blobs, Repository};
use crate::files::input::{self, EXTENSIONS, MAX_FILE_BYTES, ReadReason, Syntax};
use crate::files::text::{SchemaText, SourceFile};
use crate::files::tree::{self, Content, FileTree, real_path, unreadable, with_slashes};
use crate::project::config::{Names, Project, is_name_of};
use crate::project::imports::{Reader, Schemas};
use crate::project::layout::{Layout, MANIFEST, number_of};
use registrar_client::{ErrorKind, Failure};
use registrar_model::SchemaType;
use skipped::UnreadableFile;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// The options for finding and reading schema files: their language, the folders with imports, and the project's
/// configuration.
#[derive(Default)]
pub struct FileSearch {
    /// The schema language that the user gives. A single file is read as this language, and in a folder the schemas of
    /// other languages are skipped.
    pub language: Option<SchemaType>,
    /// Further folders in which imports are looked for.
    pub include: Vec<PathBuf>,
    /// The `registrar.toml` that applies to the files.
    pub project: Project,
}

/// The schemas that were read from a file or folder, before their imports are resolved.
pub(crate) struct Listing<'a> {
    pub(crate) reader: Reader<'a>,
    pub(crate) layout: Layout,
    pub(crate) schemas: Schemas,
    pub(crate) is_folder: bool,
    /// The files that gave no schema, by their paths below the folder.
    pub(crate) skipped: SkippedFiles,
}

impl Listing<'_> {
    fn add_unread(&mut self, root: &Path, file: &Path, why: String) {
        let unread = UnreadableFile { label: self.reader.label(file), why, digest: self.reader.tree.digest(file) };
        self.skipped.unread.insert(file.strip_prefix(root).unwrap_or(file).to_owned(), unread);
    }
}

/// Returns the index of the outermost schema among `all`, which is the only one that no other contains as a nested Avro
/// type. Fails if there are several such schemas, or none.
pub(crate) fn outermost(all: &Schemas) -> Result<usize, Failure> {
    let is_inner = |one: &SchemaText| {
        all.iter().any(|other| {
            one.member.as_ref().is_some_and(|name| other.links.defined.iter().skip(1).any(|inner| inner == name))
        })
    };
    match (0..all.len()).filter(|&place| !is_inner(&all[place])).collect::<Vec<_>>()[..] {
        [only] => Ok(only),
        _ if all.is_empty() => Err("the file defines no type".into()),
        _ => {
            let labels: Vec<_> = all.iter().map(|one| one.label.as_str()).collect();
            Err(ErrorKind::Usage.because(format!("the file has several types; name one of {}", labels.join(", "))))
        }
    }
}

/// Reads the schema in a file without looking for its references, and returns the name of its language and its text. Of
/// a file with several types, it takes the one that no other contains.
pub fn read_alone(file: &Path) -> Result<(&'static str, String), String> {
    let at = |why: &dyn std::fmt::Display| format!("{}: {why}", file.display());
    Syntax::of(file).ok_or_else(|| at(&format!("a version ends in {EXTENSIONS}")))?;
    let project = Project::default();
    let mut reader = Reader::new(&FileTree::Disk, &project, "", Path::new(""), Vec::new());
    let schemas = reader.read(file, ReadReason::Named(None)).map_err(|error| at(&error))?;
    let own = &schemas[outermost(&schemas).map_err(|failure| at(&failure))?];
    own.fault.as_ref().map_or_else(|| Ok((own.schema_type.name(), own.text.clone())), |why| Err(at(why)))
}

/// Returns whether a file without a known extension looks like a schema.
fn is_of_other_syntax(tree: &FileTree<'_>, file: &Path) -> bool {
    input::is_named_like_a_schema(file)
        || (input::is_json_dialect(file) && tree.may_hold_schema(file))
        || tree::begins_like_a_schema(file)
}

/// Splits a path of the form `FILE#TYPE` into the file and the type's name. There is no type name if `FILE` lacks a
/// schema extension, or if a file exists with the whole name.
fn split_member(path: &Path) -> (&Path, Option<&str>) {
    let parts = path.to_str().and_then(|text| text.rsplit_once('#'));
    let parts = parts.filter(|(file, _)| Syntax::of(Path::new(file)).is_some() && !path.exists());
    parts.map_or((path, None), |(file, member)| (Path::new(file), Some(member)))
}

/// Returns the schemas of a file whose outermost type is called `name`, after splitting a list of Avro types. A schema
/// whose file could not be converted is returned too, so that its error is reported.
fn select_type(schemas: Schemas, name: &str) -> Schemas {
    let mut types = schemas.first().and_then(|whole| whole.listed_types()).unwrap_or(schemas);
    let is_named = |full_name: &String| is_name_of(name, full_name);
    types.retain(|schema| schema.fault.is_some() || schema.links.defined.first().is_some_and(is_named));
    types
}

impl FileSearch {
    /// Returns whether there is a `registrar.toml`, the `paths` cover all its roots (or else its folder), and the
    /// search is not limited to one schema language. Patterns from `--exclude` are not considered.
    pub fn reads_whole_project(&self, paths: &[PathBuf]) -> bool {
        // A source such as stdin has no real path, and contains no root.
        let given: Vec<_> = paths.iter().filter_map(|path| real_path(path).ok()).collect();
        let is_given =
            |root: &PathBuf| real_path(root).is_ok_and(|root| given.iter().any(|path| root.starts_with(path)));
        self.language.is_none() && self.project.exists() && self.project.default_paths().iter().all(is_given)
    }

    /// Returns the file tree of a Git revision, for a command with the paths `asked`.
    pub(crate) fn tree_at<'a>(
        &self,
        repository: &'a Repository,
        revision: &str,
        asked: &[PathBuf],
    ) -> Result<FileTree<'a>, Failure> {
        self.tree_of(repository, repository.files(revision)?, asked)
    }

    /// Returns the file tree of the Git revision that has `blobs`. An `include` folder that the revision lacks is read
    /// from the disk, unless it contains one of the command's paths (`asked`), since a file would then be its own
    /// earlier version.
    pub(crate) fn tree_of<'a>(
        &self,
        repository: &'a Repository,
        blobs: Rc<Blobs>,
        asked: &[PathBuf],
    ) -> Result<FileTree<'a>, Failure> {
        let mut untracked = Vec::new();
        let asked = asked.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        for folder in self.include.iter().chain(self.project.include()) {
            let folder = real_path(folder)?;
            if !git::below(&blobs, &folder).chain(&asked).any(|file| file.starts_with(&folder)) {
                untracked.push(folder);
            }
        }
        Ok(FileTree::Git { repository, blobs, only: None, untracked })
    }

    pub(crate) fn reader<'a>(
        &'a self,
        tree: &'a FileTree<'a>,
        origin: &str,
        shown: &Path,
        root: &Path,
    ) -> Result<Reader<'a>, Failure> {
        let mut roots = vec![root.to_owned()];
        for folder in &self.include {
            roots.push(real_path(folder)?);
        }
        roots.extend(self.project.roots().iter().chain(self.project.include()).cloned());
        Ok(Reader::new(tree, &self.project, origin, shown, roots))
    }

    /// Reads the schemas at `path`, without linking their imports. The path is a folder, a file, or `FILE#TYPE` for one
    /// type of a file. `origin` begins each label, such as `git:main:`, and is empty for the disk.
    pub(crate) fn list<'a>(
        &'a self,
        tree: &'a FileTree<'a>,
        origin: &str,
        path: &Path,
    ) -> Result<Listing<'a>, Failure> {
        let (path, type_name) = split_member(path);
        let resolved_path = tree.real_path(path)?;
        let is_folder = if matches!(tree, FileTree::Disk) { path.is_dir() } else { !tree.has(&resolved_path) };
        if is_folder {
            return self.list_folder(self.reader(tree, origin, path, &resolved_path)?, &resolved_path);
        }

        let folder = resolved_path.parent().unwrap_or(&resolved_path);
        let reader = self.reader(tree, origin, path.parent().unwrap_or(path), folder)?;
        let label = format!("{origin}{}", path.display());
        let text =
            Self::text_of(tree, path, &resolved_path).map_err(|error| format!("cannot read {label}: {error}"))?;

        // A link may lead to a file of another name, and the name that the user gave decides the syntax.
        let file = if Syntax::of(&resolved_path) == Syntax::of(path) {
            resolved_path.clone()
        } else {
            folder.join(path.file_name().unwrap_or_default())
        };
        let mut schemas = reader
            .schemas_of(SourceFile { path: file, label: label.clone(), text }, ReadReason::Named(self.language))?;

        if let Some(name) = type_name {
            schemas = select_type(schemas, name);
            if schemas.is_empty() && origin.is_empty() {
                return Err(format!("{label} has no type {name}").into());
            }
        }

        let is_version_file = number_of(&resolved_path).is_some();
        let layout = if is_version_file { self.find_layout_around(&reader, folder)? } else { Layout::default() };
        Ok(Listing { reader, layout, schemas, is_folder: false, skipped: SkippedFiles::default() })
    }

    /// Finds the subject folders, as the command `apply` lays them out, for a file such as `v2.avsc` in `folder`. If
    /// the folder has a `subject.json`, the folders beside it are included, because that file can refer to them.
    fn find_layout_around(&self, reader: &Reader<'_>, folder: &Path) -> Result<Layout, Failure> {
        let layout_root = match folder.parent() {
            Some(parent) if reader.tree.has(&folder.join(MANIFEST)) => parent,
            _ => folder,
        };
        Layout::find(reader, &reader.tree.files_below(layout_root)?, self.project.exists())
    }

    fn text_of(tree: &FileTree<'_>, path: &Path, real: &Path) -> io::Result<String> {
        match tree {
            FileTree::Disk if path.as_os_str() == "-" => registrar_text::read_from(io::stdin(), MAX_FILE_BYTES),
            FileTree::Disk if Syntax::of(path).is_none() => tree::read_any(path).map(Content::into_text),
            _ => tree.read(real).map(Content::into_text),
        }
    }

    /// Reads the schemas below `root`, except for excluded files, and for links and copies that repeat another file.
    /// The listing also records the files that hold no schema or were not read.
    fn list_folder<'a>(&self, reader: Reader<'a>, root: &Path) -> Result<Listing<'a>, Failure> {
        let tree = reader.tree;
        let mut files = tree.files_below(root)?;
        files.retain(|file| !file.ends_with(MANIFEST) || !self.project.excludes(file, root));
        // A subject's manifest can refer to the folders beside its own.
        let files_of_parent = match root.parent() {
            Some(parent) if tree.has(&root.join(MANIFEST)) => Some(tree.files_below(parent)?),
            _ => None,
        };
        let layout = Layout::find(&reader, files_of_parent.as_ref().unwrap_or(&files), self.project.exists())?;
        files.retain(|file| tree.wants(file) && !self.project.excludes(file, root) && !layout.passes_over(file));

        let mut listing =
            Listing { reader, layout, schemas: Vec::new(), is_folder: true, skipped: SkippedFiles::default() };
        for file in files {
            self.list_file(&mut listing, root, &file)?;
        }

        self.drop_links(tree, root, &mut listing.schemas);
        for schema in std::mem::take(&mut listing.schemas) {
            let is_original = listing.reader.resolve_copy(Rc::clone(&schema))?.path() == schema.path();
            if is_original {
                listing.schemas.push(schema);
            }
        }

        for file in tree.hidden_below(root).into_iter().filter(|file| tree.wants(file)) {
            if !self.project.excludes(&file, root) && self.is_hidden_schema(&mut listing.reader, &file) {
                listing.add_unread(root, &file, "it is hidden and was not given as a path".to_owned());
            }
        }
        Ok(listing)
    }

    /// Adds the schemas of one file below `root` to the listing, or records why a likely schema file gives none.
    fn list_file(&self, listing: &mut Listing<'_>, root: &Path, file: &Path) -> Result<(), Failure> {
        let reader = &mut listing.reader;
        let tree = reader.tree;
        if reader.syntax_of(file).is_none() {
            if is_of_other_syntax(tree, file) {
                let why = format!("it is not an {EXTENSIONS} file, and no entry of registrar.toml gives it a `type`");
                listing.add_unread(root, file, why);
            } else if file.is_symlink() && file.is_dir() {
                listing.add_unread(root, file, "it is a link to a folder; give that folder as a path".to_owned());
            }
            return Ok(());
        }

        let is_link_to_same_version = reader.version_of(file).is_some()
            && tree.link_target(file).is_some_and(|target| reader.version_of(&target) == reader.version_of(file));
        if is_link_to_same_version {
            return Ok(());
        }

        let must_be_schema = self.project.lists_subjects_of(file, root)
            || reader.is_broken_version(file)
            || listing.layout.version(file).is_some();
        let reason = if must_be_schema { ReadReason::Named(None) } else { ReadReason::Found };
        match reader.read(file, reason) {
            Ok(schemas) if schemas.is_empty() => {
                listing.skipped.others.insert(file.strip_prefix(root).unwrap_or(file).to_owned(), reader.label(file));
            }
            Ok(mut schemas) => {
                schemas.retain(|schema| self.language.is_none_or(|language| language == schema.schema_type));
                listing.schemas.extend(schemas);
            }
            Err(error) if tree::is_no_text(&error) => listing.add_unread(root, file, error.to_string()),
            Err(error) => return Err(unreadable(file, error).into()),
        }
        Ok(())
    }

    /// Removes from `schemas` each symbolic link whose target is among them too. A link stays if rules give it other
    /// subjects than its target, or if the subjects come from the paths.
    fn drop_links(&self, tree: &FileTree<'_>, root: &Path, schemas: &mut Schemas) {
        let listed = schemas.clone();
        schemas.retain(|own| {
            let Some(target) = tree.link_target(own.path()) else { return true };
            let subjects = |file: &Path| {
                let names = Names { path: &with_slashes(file), record: &|| Some(String::new()) };
                self.project.subjects(file, root, &names).unwrap_or_default()
            };
            let is_named_by_path = subjects(&target).is_empty() && own.record_name().is_none();
            is_named_by_path
                || subjects(&target) != subjects(own.path())
                || listed.iter().all(|one| one.path() != target)
        });
    }

    /// Returns whether a hidden file seems to be a schema. Hidden folders are full of settings, often with comments, so
    /// JSON and YAML count only if they have the keywords of a schema.
    fn is_hidden_schema(&self, reader: &mut Reader<'_>, file: &Path) -> bool {
        let Some(syntax) = Syntax::of(file) else { return is_of_other_syntax(reader.tree, file) };
        let is_data_format = matches!(syntax, Syntax::Json | Syntax::Yaml);
        let Ok(found) = reader.read(file, ReadReason::Found) else { return !is_data_format };
        found.iter().any(|one| self.language.is_none_or(|only| only == one.schema_type))
            && (!is_data_format || reader.tree.may_hold_schema(file))
    }
}
