//! Reads the schemas at some paths of the disk or of a Git revision into a `SchemaSet`.

use super::SchemaSet;
use crate::files::git::Repository;
use crate::files::input::{ReadReason, Syntax};
use crate::files::text::{LinkedSchema, SchemaKey, SchemaText};
use crate::files::tree::{self, FileTree, real_path, unreadable};
use crate::project::graph::{ImportGraph, SchemaNode};
use crate::project::search::{FileSearch, Listing};
use registrar_client::Failure;
use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// Where the paths in the keys of a set begin.
#[derive(Clone, Copy, PartialEq, Eq)]
enum KeyPaths {
    /// They begin at the set's only folder. That of a single file is empty, so that it is paired with a file of any name.
    BelowRoot,
    Absolute,
}

impl FileSearch {
    /// Returns the schemas of a file, of a folder, or of stdin for `-`. Fails if there are none.
    pub fn on_disk(&self, path: &Path) -> Result<SchemaSet, Failure> {
        self.link(vec![self.list_filled(&FileTree::Disk, "", path)?], Vec::new(), KeyPaths::BelowRoot)
    }

    /// Returns the schemas that a Git revision has at `path`. Fails if there are none.
    pub fn at_revision(&self, revision: &str, path: &Path) -> Result<SchemaSet, Failure> {
        let repository = Repository::around(&real_path(path)?)?;
        let tree = self.tree_at(&repository, revision, &[path.to_owned()])?;
        self.link(vec![self.list_filled(&tree, &format!("git:{revision}:"), path)?], Vec::new(), KeyPaths::BelowRoot)
    }

    /// Returns the schemas of several files and folders in one set. Fails if one of them has none.
    pub fn all_on_disk(&self, paths: &[PathBuf]) -> Result<SchemaSet, Failure> {
        let listings = paths.iter().map(|path| self.list_filled(&FileTree::Disk, "", path));
        self.link(listings.collect::<Result<_, _>>()?, Vec::new(), KeyPaths::Absolute)
    }

    /// Returns the schemas that the `tree` of a Git revision has at all `paths`. With `wanted`, only those files are
    /// taken from a folder.
    pub(crate) fn all_at<'a>(
        &self,
        mut tree: FileTree<'a>,
        revision: &str,
        paths: &[PathBuf],
        wanted: Option<&'a BTreeSet<PathBuf>>,
    ) -> Result<SchemaSet, Failure> {
        if let FileTree::Git { only, .. } = &mut tree {
            *only = wanted;
        }
        self.link_all(self.list_all(&tree, revision, paths)?, Vec::new())
    }

    /// Reads the schemas that the `tree` of a Git revision has at each of the `paths`, without linking their imports.
    pub(crate) fn list_all<'a>(
        &'a self,
        tree: &'a FileTree<'a>,
        revision: &str,
        paths: &[PathBuf],
    ) -> Result<Vec<Listing<'a>>, Failure> {
        paths.iter().map(|path| self.list(tree, &format!("git:{revision}:"), path)).collect()
    }

    /// Returns the set of the `asked` schemas, with absolute keys. Its graph also has the `further` ones.
    pub(crate) fn link_all<'a>(
        &self,
        asked: Vec<Listing<'a>>,
        further: Vec<Listing<'a>>,
    ) -> Result<SchemaSet, Failure> {
        self.link(asked, further, KeyPaths::Absolute)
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
                set.add_for_history(schema.own.identity(), schema);
            }
        }
        Ok(())
    }

    fn list_filled<'a>(&'a self, tree: &'a FileTree<'a>, origin: &str, path: &Path) -> Result<Listing<'a>, Failure> {
        let listing = self.list(tree, origin, path)?;
        if listing.schemas.is_empty() { Err(listing.skipped.no_schema_at(path)) } else { Ok(listing) }
    }

    /// Builds one graph of all listed schemas, and gives the `asked` ones their keys.
    fn link<'a>(
        &self,
        asked: Vec<Listing<'a>>,
        further: Vec<Listing<'a>>,
        keys: KeyPaths,
    ) -> Result<SchemaSet, Failure> {
        let mut set = SchemaSet::default();
        let mut members = Vec::new();
        let mut layout_files = Vec::new();
        let (mut readers, mut schemas) = (Vec::new(), Vec::new());

        let asked_count = asked.len();
        for mut listing in asked.into_iter().chain(further) {
            let is_asked = readers.len() < asked_count;
            for (key, own) in keyed(&listing, keys) {
                if listing.layout.version(own.path()).is_none() {
                    members.extend(is_asked.then_some((key, listing.reader.resolve_copy(Rc::clone(&own))?.identity())));
                    schemas.push((readers.len(), own));
                } else if is_asked {
                    layout_files.push((key, self.layout_node(&mut listing, own)?, true));
                }
            }
            if is_asked {
                for (key, own) in versions_before(&mut listing, keys)? {
                    layout_files.push((key, self.layout_node(&mut listing, own)?, false));
                }
                set.is_folder = listing.is_folder && keys == KeyPaths::BelowRoot;
                let root = if keys == KeyPaths::Absolute { &listing.reader.roots[0] } else { Path::new("") };
                set.skipped.append(root, listing.skipped);
            }
            readers.push(listing.reader);
        }

        set.graph = ImportGraph::for_check(&mut readers, schemas, &self.project)?;
        set.imported = readers.iter().flat_map(|reader| reader.imported.take()).collect();
        let places: HashMap<_, _> = set.graph.nodes.iter().map(|node| node.schema.own.identity()).zip(0..).collect();
        set.places = members.into_iter().map(|(key, identity)| (key, places[&identity])).collect();

        for (key, node, is_asked) in layout_files {
            if is_asked {
                set.history_only.remove(&key);
                set.add(key, node);
            } else if !set.contains(&key) {
                set.history_only.insert(key.clone());
                set.add(key, node);
            }
        }

        // A hidden folder may be a path of its own.
        let read: BTreeSet<_> = set.places.keys().map(|(file, _)| file).collect();
        set.skipped.unread.retain(|file, _| !read.contains(file));
        Ok(set)
    }

    /// Returns the node of a file such as `v2.avsc` in a folder that is laid out for `apply`. Its folder gives it its
    /// subject and its references, so it takes no part in the rest of the graph.
    fn layout_node(&self, listing: &mut Listing<'_>, own: Rc<SchemaText>) -> Result<SchemaNode, Failure> {
        let layout_version = listing.layout.version(own.path());
        let mut settings = self.project.settings(&*own, &listing.reader.roots[0]);
        if let Some(level) = layout_version.as_ref().and_then(|version| version.level) {
            settings.level = Some(level);
            settings.level_place = Some(registrar_explain::SettingPlace::Manifest);
        }

        let mut node = SchemaNode::alone(listing.layout.link(&mut listing.reader, own)?);
        (node.settings, node.layout_version) = (settings, layout_version);
        Ok(node)
    }
}

/// Returns the schemas of a listing with their keys. The only schema of a named file has no type in its key.
fn keyed(listing: &Listing<'_>, keys: KeyPaths) -> Vec<(SchemaKey, Rc<SchemaText>)> {
    let is_single_schema = !listing.is_folder && listing.schemas.len() == 1;
    let key_of = |own: &SchemaText| {
        let path =
            if listing.is_folder || keys == KeyPaths::Absolute { key_path(listing, own, keys) } else { PathBuf::new() };
        (path, if is_single_schema { None } else { own.member.clone() })
    };
    listing.schemas.iter().map(|own| (key_of(own), Rc::clone(own))).collect()
}

fn key_path(listing: &Listing<'_>, own: &SchemaText, keys: KeyPaths) -> PathBuf {
    match own.path().strip_prefix(&listing.reader.roots[0]) {
        Ok(below) if keys == KeyPaths::BelowRoot => below.to_owned(),
        _ => own.path().to_owned(),
    }
}

/// Reads the files that come before a named one, such as `v3.avsc`, in its subject's folder.
fn versions_before(listing: &mut Listing<'_>, keys: KeyPaths) -> Result<Vec<(SchemaKey, Rc<SchemaText>)>, Failure> {
    let Some(named) = listing.schemas.first().filter(|_| !listing.is_folder) else { return Ok(Vec::new()) };
    let mut versions = Vec::new();
    for path in listing.layout.versions_before(named.path()) {
        let schemas = listing.reader.read(path, ReadReason::Named(None)).map_err(|error| unreadable(path, error))?;
        for own in schemas {
            let member = if listing.schemas.len() == 1 { None } else { own.member.clone() };
            versions.push(((key_path(listing, &own, keys), member), own));
        }
    }
    Ok(versions)
}
