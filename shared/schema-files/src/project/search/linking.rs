//! Gives the schemas that a search has read their imports, subjects and settings.

use super::{Entry, FileSearch, Listing, SchemaSet};
use crate::files::input::ReadReason;
use crate::files::text::SchemaText;
use crate::files::tree::unreadable;
use crate::project::imports::{Reader, Schemas};
use crate::project::layout::Layout;
use crate::project::subjects::{ImportRoots, subjects_by_entry};
use registrar_client::Failure;
use registrar_explain::SettingPlace;
use std::path::{Path, PathBuf};
use std::rc::Rc;

impl FileSearch {
    /// Turns the schemas that were read (`listing`) into a set, in which each schema has its imports, subjects and
    /// settings.
    ///
    /// If the listing is one version file, such as `v3.avsc`, the versions before it are added too. They are not
    /// checked themselves, and serve only as its earlier versions.
    pub(super) fn linked(&self, listing: Listing<'_>) -> Result<SchemaSet, Failure> {
        let Listing { mut reader, layout, mut schemas, rest: mut set } = listing;
        let root = reader.roots[0].clone();

        let named_file = if set.is_folder { None } else { schemas.first().map(|schema| schema.path().to_owned()) };
        let is_single_schema = !set.is_folder && schemas.len() == 1;
        if let Some(file) = &named_file {
            schemas.extend(read_versions_before(file, &layout, &mut reader)?);
        }

        for text in schemas {
            let (file, type_name) = text.identity();
            let is_named_file = named_file.as_ref() == Some(&file);
            let mut entry = self.link_entry(text, &root, &layout, &mut reader)?;
            entry.is_history_only = !set.is_folder && !is_named_file;

            // The key of the named file has no path, so that it can be paired with a file of any name.
            let key_path = if is_named_file { PathBuf::new() } else { without_root(&file, &root).to_owned() };
            let key_type = if is_single_schema { None } else { type_name };
            set.entries.insert((key_path, key_type), entry);
        }

        set.imported = reader.imported.take();
        Ok(set)
    }

    /// Returns the entry of one schema, with its imports, subjects, settings and earlier version files.
    fn link_entry(
        &self,
        text: Rc<SchemaText>,
        root: &Path,
        layout: &Layout,
        reader: &mut Reader<'_>,
    ) -> Result<Entry, Failure> {
        let version = layout.version(text.path());
        let schema = layout.link(reader, text)?;

        // `push` reports a schema that lacks a name which its entry needs.
        let own_root = ImportRoots::default().root_of(&schema, &self.project, reader);
        let mut subjects = subjects_by_entry(&schema, &own_root, reader).unwrap_or_default();
        let earlier_files = reader.link_earlier_files(&schema.own)?;
        if earlier_files.is_some() {
            // The whole series has these subjects, so they do not tell which old file this one was.
            subjects.clear();
        }

        let mut settings = self.project.settings(&*schema.own, root);
        if let Some(level) = version.as_ref().and_then(|version| version.level) {
            settings.level = Some(level);
            settings.level_place = Some(SettingPlace::Manifest);
        }

        let has_later_file = !reader.link_later_files(&schema, 1)?.is_empty();
        Ok(Entry { schema, subjects, settings, version, earlier_files, has_later_file, is_history_only: false })
    }
}

/// Reads the version files that come before `file` in its subject's folder.
fn read_versions_before(file: &Path, layout: &Layout, reader: &mut Reader<'_>) -> Result<Schemas, Failure> {
    let mut versions = Vec::new();
    for path in layout.versions_before(file) {
        let schemas = reader.read(path, ReadReason::Named(None)).map_err(|error| unreadable(path, error))?;
        versions.extend(schemas);
    }
    Ok(versions)
}

fn without_root<'a>(file: &'a Path, root: &Path) -> &'a Path {
    file.strip_prefix(root).unwrap_or(file)
}
