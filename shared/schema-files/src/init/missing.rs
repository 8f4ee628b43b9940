//! Finds the imports that no known folder supplies, and the folders of the repository that have them.

use crate::files::input::Syntax;
use crate::files::invalid::InvalidText;
use crate::files::text::SchemaText;
use crate::files::tree::{Content, FileTree};
use crate::project::config::PROJECT_FILE;
use crate::project::imports::Reader;
use crate::project::search::Listing;
use registrar_client::Reporter;
use registrar_model::SchemaType;
use registrar_text::name_some;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const VENDOR_FOLDERS: [&str; 10] = [
    "third_party",
    "third-party",
    "thirdparty",
    "3rdparty",
    "vendor",
    "vendored",
    "vendor.protogen",
    "deps",
    "external",
    "include",
];

/// Returns whether a relative path is in a folder for third-party files, such as `vendor`.
pub(super) fn is_vendored(path: &Path) -> bool {
    path.iter().any(|part| VENDOR_FOLDERS.iter().any(|name| part.eq_ignore_ascii_case(name)))
}

#[derive(Default)]
pub(super) struct MissingImports {
    names: BTreeSet<String>,
    /// The files that need a missing import, directly or through another import. It maps each path to the file's name
    /// in messages.
    pub(super) users: BTreeMap<PathBuf, String>,
}

fn unread_idl_import(fault: &InvalidText) -> Option<&String> {
    let InvalidText::Import { path, cause, .. } = fault else { return None };
    if matches!(**cause, InvalidText::Whole(_)) { Some(path) } else { unread_idl_import(cause) }
}

/// Returns the names that the schema `own` imports directly and that no file supplies. Returns none if an import is
/// ambiguous or unreadable, since the module `left_out` reports that. For Avro IDL, it returns the first import, direct
/// or not, whose file is absent or unreadable.
fn missing_names(reader: &mut Reader<'_>, own: &SchemaText) -> Vec<String> {
    if let Some(fault) = &own.fault {
        return Vec::from_iter(unread_idl_import(fault).cloned());
    }
    let Ok(found) = reader.direct_imports(own) else { return Vec::new() };
    let is_found =
        |name: &String| found.iter().any(|import| import.name == *name || import.schema.links.defined.contains(name));
    own.links.needed.iter().filter(|name| !is_found(name) && !name.contains("://json-schema.org/")).cloned().collect()
}

impl MissingImports {
    pub(super) fn find(Listing { mut reader, schemas, .. }: Listing<'_>) -> Self {
        let mut missing = Self::default();
        for own in schemas {
            let Ok(schema) = reader.link(own) else { continue };
            let texts = schema.imports.iter().map(|import| &import.schema).chain([&schema.own]);
            let names: Vec<_> = texts.flat_map(|text| missing_names(&mut reader, text)).collect();
            // Only `protoc` misses an import that the schema is valid without.
            if !names.is_empty() && (schema.own.schema_type == SchemaType::Protobuf || schema.validated().is_err()) {
                missing.names.extend(names);
                missing.users.insert(schema.own.path().to_owned(), schema.own.label.clone());
            }
        }
        missing
    }

    /// Returns the folder that supplies the most missing imports, apart from the `known` folders. An import does not
    /// count if the repository has several files for it with different texts.
    pub(super) fn find_supplier(&self, files: &[PathBuf], known: &BTreeSet<PathBuf>) -> Option<PathBuf> {
        let mut counts = BTreeMap::<&Path, usize>::new();
        for name in self.names.iter().map(Path::new).filter(|name| name.is_relative() && name.extension().is_some()) {
            let candidates: Vec<_> = files.iter().filter(|file| file.ends_with(name)).collect();
            let texts: BTreeSet<_> =
                candidates.iter().map(|file| FileTree::Disk.read(file).ok().map(Content::into_text)).collect();
            if texts.len() > 1 || texts.contains(&None) {
                continue;
            }
            for folder in candidates.into_iter().filter_map(|file| file.ancestors().nth(name.components().count())) {
                *counts.entry(folder).or_default() += 1;
            }
        }
        counts.retain(|folder, _| !known.contains(*folder));
        let (folder, _) =
            counts.into_iter().min_by_key(|(folder, count)| (Reverse(*count), folder.components().count()))?;
        Some(folder.to_owned())
    }

    pub(super) fn warn(&self, reporter: &dyn Reporter) {
        if self.names.is_empty() {
            return;
        }
        reporter.warn(&format!(
            "{} cannot be pushed yet, because no single file supplies {}",
            name_some(&self.users.values().collect::<Vec<_>>()),
            name_some(&Vec::from_iter(&self.names))
        ));
        let is_protobuf = self.names.iter().any(|name| Syntax::of(Path::new(name)) == Some(Syntax::Protobuf));
        let more = if is_protobuf {
            "; `buf export . --output DIR` fetches the dependencies of a buf.yaml"
        } else {
            ", or correct their spelling"
        };
        reporter.note(&format!("add the folder with these imports to `include` in {PROJECT_FILE}{more}"));
    }
}
