//! Keeps the existing files that a pull needs only as imports, since they may have edits that were not pushed.

use super::writing::shown;
use super::{Pull, RequestedSchema};
use crate::review::GroupedWarnings;
use registrar_client::Failure;
use registrar_formats::{NamedText, Strictness, parse};
use registrar_model::SchemaType;
use registrar_text::{MAX_BYTES, shell_word};
use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};

impl Pull<'_> {
    /// Marks each file as kept that exists with other content, and has no selected subject. Returns their paths. Fails
    /// if a selected schema would be invalid with such a file.
    pub(super) fn keep_differing_imports(&mut self, folder: &Path) -> Result<BTreeSet<PathBuf>, Failure> {
        let mut paths = BTreeSet::new();
        let mut by_subject = HashMap::new();
        for (path, pulled) in self.files.iter_mut().filter(|(_, pulled)| !pulled.is_kept) {
            let target = folder.join(path);
            if !target.exists() || pulled.subjects.iter().any(|subject| self.selection.contains(subject)) {
                continue;
            }
            let text =
                registrar_text::read(&target, MAX_BYTES).map_err(|error| format!("{}: {error}", shown(&target)))?;
            pulled.is_kept = true;
            if text != pulled.text {
                pulled.embedded_types = None;
                paths.insert(path.clone());
                by_subject.extend(pulled.subjects.iter().map(|subject| (subject.clone(), text.clone())));
            }
        }

        self.asked.iter().try_for_each(|schema| check_with_own_files(schema, &by_subject))?;
        Ok(paths)
    }

    pub(super) fn warn_of_differing_imports(&self, folder: &Path, paths: &BTreeSet<PathBuf>) {
        let warnings = GroupedWarnings::default();
        for path in paths {
            let target = folder.join(path);
            let name = shown(&target).to_string();
            let remedy = match self.files[path].subjects.first() {
                Some(subject) => format!("; to overwrite it, name {} too", shell_word(subject)),
                None => String::new(),
            };
            let alone = format!("{name} stays as it is, although a pulled schema imports other content{remedy}");
            let together = "stay as they are, although pulled schemas import other content; to overwrite one, name its subject too";
            warnings.add(&name, alone, "files", together);
        }
        warnings.print(self.reporter);
    }
}

/// Fails if a Protobuf schema is valid with its registered imports, but not with the texts of the existing files, which
/// `own_texts` has by subject.
fn check_with_own_files(schema: &RequestedSchema, own_texts: &HashMap<String, String>) -> Result<(), Failure> {
    let imports = || schema.imports.iter().map(|import| &import.pulled);
    let kept: Vec<_> = imports().filter(|file| own_texts.contains_key(&file.subject)).collect();
    if schema.language != SchemaType::Protobuf || kept.is_empty() {
        return Ok(());
    }

    let validate = |texts: &HashMap<String, String>| {
        let text_of = |file: &super::PulledFile| texts.get(&file.subject).unwrap_or(&file.text).clone();
        let references: Vec<_> =
            imports().map(|file| NamedText { name: file.file.clone(), text: text_of(file) }).collect();
        parse(schema.language, &schema.own.text, &references, Strictness::Existing)?.validate(false)
    };
    match validate(own_texts) {
        Err(error) if validate(&HashMap::new()).is_ok() => {
            let files: Vec<_> = kept.iter().map(|file| file.file.as_str()).collect();
            let subjects: Vec<_> = kept.iter().map(|file| shell_word(&file.subject)).collect();
            Err(format!(
                "{} is not valid with the existing {}: {error}; nothing is written; to overwrite that too, also name {}",
                schema.own.source,
                files.join(", "),
                subjects.join(" ")
            )
            .into())
        }
        _ => Ok(()),
    }
}
