//! `FileSearch`, which finds the schemas in a file or folder, on the disk or in a Git revision.

mod linking;

use crate::files::git::Repository;
use crate::files::input::{self, EXTENSIONS, MAX_FILE_BYTES, ReadReason, Syntax};
use crate::files::text::{LinkedSchema, SchemaText, SourceFile};
use crate::files::tree::{self, Content, FileTree, real_path, unreadable, with_slashes};
use crate::project::config::settings::Settings;
use crate::project::config::{Names, Project, is_name_of};
use crate::project::imports::{Reader, Schemas};
use crate::project::layout::{Layout, MANIFEST, Version, number_of};
use registrar_client::{ErrorKind, Failure, Reporter};
use registrar_model::SchemaType;
use registrar_text::name_some;
use std::collections::{BTreeMap, BTreeSet};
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

/// Identifies a schema in a set: the path of its file, and the name of its type if the file is split into one
/// schema for each type. The path may be empty if the set was read from a single file.
pub type SchemaKey = (PathBuf, Option<String>);

/// The schemas found in a file or folder, with the files that were skipped or could not be read.
#[derive(Default)]
pub struct SchemaSet {
    pub(crate) is_folder: bool,
    pub(crate) entries: BTreeMap<SchemaKey, Entry>,
    /// The paths that may hold schemas but were not read, such as hidden files and links to folders, with the reasons.
    pub(crate) unread: BTreeMap<PathBuf, UnreadableFile>,
    /// The files that were read but hold no schema. It maps each path to the file's name in messages.
    pub(crate) others: BTreeMap<PathBuf, String>,
    /// The files that the schemas of this set import.
    pub(crate) imported: BTreeSet<PathBuf>,
}

#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) schema: LinkedSchema,
    /// The subjects that a rule of `registrar.toml` gives the schema. It is empty for a numbered version file.
    pub(crate) subjects: Vec<String>,
    pub(crate) settings: Settings,
    pub(crate) version: Option<Version>,
    /// The earlier numbered files of the same major version, the oldest first. It is `None` unless the file's rule has
    /// `versions`.
    pub(crate) earlier_files: Option<Vec<LinkedSchema>>,
    /// Whether this is a numbered version file, and another file of the same subject has a higher number.
    pub(crate) has_later_file: bool,
    /// Whether the schema is not among those that the command checks, and was read only as an earlier version of one of
    /// them.
    pub(crate) is_history_only: bool,
}

pub(crate) struct UnreadableFile {
    pub(crate) label: String,
    pub(crate) why: String,
    pub(crate) digest: Option<String>,
}

/// The schemas that were read from a file or folder, before their imports are resolved.
pub(crate) struct Listing<'a> {
    pub(crate) reader: Reader<'a>,
    pub(crate) layout: Layout,
    pub(crate) schemas: Schemas,
    /// The set that the schemas will be added to. So far it records only the files that were unreadable or held no
    /// schema.
    pub(crate) rest: SchemaSet,
}

impl Listing<'_> {
    fn add_unread(&mut self, root: &Path, file: &Path, why: String) {
        let unread = UnreadableFile { label: self.reader.label(file), why, digest: self.reader.tree.digest(file) };
        self.rest.unread.insert(file.strip_prefix(root).unwrap_or(file).to_owned(), unread);
    }
}

impl SchemaSet {
    /// Returns a set of one schema.
    pub fn of(schema: LinkedSchema) -> Self {
        Self { entries: [(SchemaKey::default(), Entry::of(schema))].into(), ..Self::default() }
    }

    /// Returns the key that `schema` has, or would have, in this set. The set must have been built by [`Self::absorb`],
    /// so that its keys have absolute paths.
    pub(crate) fn key_of(&self, schema: &LinkedSchema) -> SchemaKey {
        let identity = schema.own.identity();
        let alone = (schema.own.path().to_owned(), None);
        if self.entries.get(&alone).is_some_and(|entry| entry.schema.own.identity() == identity) {
            alone
        } else {
            identity
        }
    }

    /// Returns the schemas by their keys, without those that were read only as earlier versions of others.
    pub fn schemas(&self) -> BTreeMap<&SchemaKey, &LinkedSchema> {
        self.asked().map(|(key, entry)| (key, &entry.schema)).collect()
    }

    pub(crate) fn asked(&self) -> impl Iterator<Item = (&SchemaKey, &Entry)> {
        self.entries.iter().filter(|(_, entry)| !entry.is_history_only)
    }

    /// Returns the only schema of a set that was read from one file. If the file has several types, it is the one that
    /// no other contains. Fails for a folder, or if there is no single such schema.
    pub fn into_one(self) -> Result<LinkedSchema, Failure> {
        if self.is_folder {
            return Err(ErrorKind::Usage.because("give one schema, not a folder"));
        }
        let all: Vec<_> = self.asked().map(|(_, entry)| &entry.schema).collect();
        Ok(all[outermost(&all.iter().map(|one| Rc::clone(&one.own)).collect())?].clone())
    }

    /// Fails if one of the two sets was read from a folder and the other from a single file, since no path of one would
    /// match the other.
    pub fn check_comparable(&self, other: &Self) -> Result<(), Failure> {
        if self.is_folder == other.is_folder {
            return Ok(());
        }
        Err(ErrorKind::Usage.because("a folder can only be compared with a folder"))
    }

    /// Returns this set, or fails if it has no schema, so that a mistyped `path` does not pass a check.
    pub fn filled(self, path: &Path) -> Result<Self, Failure> {
        match self.unread.values().next() {
            _ if self.asked().next().is_some() => Ok(self),
            Some(unread) => Err(unread.sentence().into()),
            None => Err(format!("there is no schema in a {EXTENSIONS} file at {}", path.display()).into()),
        }
    }

    /// Merges `other`, the schemas that were read at `path`, into this set. Their keys become absolute paths, so that
    /// the schemas of several files and folders fit into one set.
    pub fn absorb(&mut self, path: &Path, other: Self) -> Result<(), Failure> {
        let root = real_path(path)?;
        for ((_, member), entry) in other.entries {
            let key = (entry.schema.own.path().to_owned(), member);
            if !entry.is_history_only || !self.entries.contains_key(&key) {
                self.entries.insert(key, entry);
            }
        }
        self.unread.extend(other.unread.into_iter().map(|(file, one)| (root.join(file), one)));
        // A hidden folder may be a path of its own.
        self.unread.retain(|file, _| !self.entries.keys().any(|(read, _)| read == file));
        self.imported.extend(other.imported);
        self.others.extend(other.others.into_iter().map(|(file, one)| (root.join(file), one)));
        Ok(())
    }

    pub(crate) fn warn_of_unread(&self, reporter: &dyn Reporter) {
        for file in self.unread.values() {
            reporter.warn(&file.sentence());
        }
    }

    /// Warns of each file that was not read, and prints a note on the files that hold no schema.
    pub fn report_omissions(&self, reporter: &dyn Reporter) {
        self.warn_of_unread(reporter);
        if !self.others.is_empty() {
            let labels: Vec<_> = self.others.values().collect();
            reporter.note(&format!("skipped files that contain no schema: {}", name_some(&labels)));
        }
    }
}

impl Entry {
    pub(crate) fn of(schema: LinkedSchema) -> Self {
        Self {
            schema,
            subjects: Vec::new(),
            settings: Settings::default(),
            version: None,
            earlier_files: None,
            has_later_file: false,
            is_history_only: false,
        }
    }
}

impl UnreadableFile {
    fn sentence(&self) -> String {
        format!("{} is not read: {}", self.label, self.why)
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
    /// Returns the schemas of a file, of a folder, or of stdin for `-`.
    pub fn on_disk(&self, path: &Path) -> Result<SchemaSet, Failure> {
        self.linked(self.list(&FileTree::Disk, "", path)?)
    }

    /// Returns the schemas that a Git revision has at `path`. The set is empty if the revision lacks that path.
    pub fn at_revision(&self, revision: &str, path: &Path) -> Result<SchemaSet, Failure> {
        let repository = Repository::around(&real_path(path)?)?;
        let tree = self.tree_at(&repository, revision, &[path.to_owned()])?;
        self.linked(self.list(&tree, &format!("git:{revision}:"), path)?)
    }

    /// Returns the schemas that a Git revision has at all `paths`, joined into one set by [`SchemaSet::absorb`]. With
    /// `wanted`, only those files are taken from a folder.
    pub(crate) fn all_at(
        &self,
        repository: &Repository,
        revision: &str,
        paths: &[PathBuf],
        wanted: Option<&BTreeSet<PathBuf>>,
    ) -> Result<SchemaSet, Failure> {
        let mut tree = self.tree_at(repository, revision, paths)?;
        if let FileTree::Git { only, .. } = &mut tree {
            *only = wanted;
        }
        let mut all = SchemaSet::default();
        for path in paths {
            all.absorb(path, self.linked(self.list(&tree, &format!("git:{revision}:"), path)?)?)?;
        }
        Ok(all)
    }

    /// Adds to `set` the schemas of a Git revision whose files no longer exist, from anywhere in the repository. Such a
    /// file may have moved, and is then the earlier version of a file that looks new.
    pub(crate) fn add_vanished(
        &self,
        repository: &Repository,
        revision: &str,
        set: &mut SchemaSet,
    ) -> Result<(), Failure> {
        let tree = self.tree_at(repository, revision, &[])?;
        let top = &repository.top;
        let mut reader = self.reader(&tree, &format!("git:{revision}:"), Path::new(""), top)?;
        let has_vanished =
            |file: &PathBuf| Syntax::of(file).is_some() && !file.exists() && !self.project.excludes(file, top);
        for file in tree.files_below(top)?.into_iter().filter(has_vanished) {
            // These files are not asked for, so one that is no text or cannot be linked must not fail the command by
            // itself.
            let schemas = match reader.read(&file, ReadReason::Found) {
                Err(error) if tree::is_no_text(&error) => continue,
                schemas => schemas.map_err(|error| unreadable(&file, error))?,
            };
            for own in schemas {
                let schema = reader.link(Rc::clone(&own)).unwrap_or(LinkedSchema::new(own, Vec::new()));
                let entry = Entry { is_history_only: true, ..Entry::of(schema) };
                set.entries.entry(entry.schema.own.identity()).or_insert(entry);
            }
        }
        Ok(())
    }

    /// Returns the file tree of a Git revision. An `include` folder that the revision lacks is read from the disk,
    /// unless it contains one of the command's paths (`asked`), since a file would then be its own earlier version.
    pub(crate) fn tree_at<'a>(
        &self,
        repository: &'a Repository,
        revision: &str,
        asked: &[PathBuf],
    ) -> Result<FileTree<'a>, Failure> {
        let blobs = repository.files(revision)?;
        let mut untracked = Vec::new();
        let asked = asked.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        for folder in self.include.iter().chain(self.project.include()) {
            let folder = real_path(folder)?;
            if !blobs.keys().chain(&asked).any(|file| file.starts_with(&folder)) {
                untracked.push(folder);
            }
        }
        Ok(FileTree::Git { repository, blobs, only: None, untracked })
    }

    fn reader<'a>(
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
        Ok(Listing { reader, layout, schemas, rest: SchemaSet::default() })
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
    /// The listing's `rest` records the files that hold no schema or were not read.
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

        let rest = SchemaSet { is_folder: true, ..SchemaSet::default() };
        let mut listing = Listing { reader, layout, schemas: Vec::new(), rest };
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
                let why = format!("it is not an {EXTENSIONS} file, and no rule of registrar.toml gives it a `type`");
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
                listing.rest.others.insert(file.strip_prefix(root).unwrap_or(file).to_owned(), reader.label(file));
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
