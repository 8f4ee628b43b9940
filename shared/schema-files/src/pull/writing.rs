//! Writes the files of a pull, after checking that each of them may be written.

use super::destination::Destination;
use super::existing_files::is_schema_file;
use super::{Pull, PulledFile, names};
use crate::files::input::Syntax;
use crate::files::tree::{real_path, relative};
use registrar_client::Failure;
use registrar_text::{FileBatch, WriteError, ignores_case};
use std::fs;
use std::path::{Path, PathBuf};

/// Returns a path as a message shows it, without a leading `./`.
pub(super) fn shown(path: &Path) -> std::path::Display<'_> {
    path.strip_prefix(".").unwrap_or(path).display()
}

fn error_at(path: &Path, why: &dyn std::fmt::Display) -> Failure {
    Failure::from(format!("{}: {why}", path.display()))
}

impl Pull<'_> {
    /// Writes the files that are not kept, and the text of `registrar.toml` if there are new `rules`. It warns of each
    /// new file whose name is not that of a schema.
    fn write_files(&self, folder: &Path, rules: Option<&(PathBuf, String)>) -> Result<(), WriteError> {
        let mut batch = FileBatch::begin(folder)?;
        let mut odd_files = Vec::new();
        // The rules come first. Without them, a repeated pull would take a new file for that of another subject.
        if let Some((path, text)) = rules {
            batch.add(path, text.as_bytes())?;
        }
        for (path, pulled) in self.files.iter().filter(|(_, pulled)| !pulled.is_kept) {
            let target = folder.join(path);
            batch.add(&target, pulled.text.as_bytes())?;
            if !target.exists() && Syntax::of(&target).is_none() {
                odd_files.push(format!("{} ({})", shown(&target), pulled.source));
            }
        }
        batch.commit()?;

        // Each is named, because such a file may be run by another program.
        for name in odd_files {
            self.reporter.warn(&format!(
                "created {name}, although that is no name of a schema file; a pulled schema imports it, so check that no other program reads it"
            ));
        }
        Ok(())
    }

    /// Fails if writing to `path` in `folder` would follow a link, or overwrite something that must stay.
    fn check_target(&self, folder: &Path, path: &Path, pulled: &PulledFile, replaces: bool) -> Result<(), Failure> {
        for ancestor in path.ancestors().filter(|ancestor| ancestor.file_name().is_some()) {
            let on_disk = folder.join(ancestor);
            if on_disk.is_symlink() {
                return Err(error_at(&on_disk, &"it is a link, which may lead out of the folder; nothing is written"));
            }
            if ancestor != path && (self.files.contains_key(ancestor) || on_disk.is_file()) {
                return Err(error_at(&on_disk, &"it would be a file and a folder; nothing is written"));
            }
        }

        let target = folder.join(path);
        if !target.exists() || fs::read(&target).map_err(|error| error_at(&target, &error))? == pulled.text.as_bytes() {
            return Ok(());
        }
        if !pulled.is_of_project && !is_schema_file(&target) {
            let why = format!(
                "it is no schema, so not even --replace overwrites it with {}; nothing is written, so pull into another folder",
                pulled.source
            );
            return Err(error_at(&target, &why));
        }
        if !replaces {
            let why = "it exists with different content; --replace overwrites the files of the subjects that you name";
            return Err(error_at(&target, &why));
        }
        Ok(())
    }

    /// Writes the pulled files into `folder`, adds rules to `registrar.toml` where needed, and returns the files. An
    /// existing schema file with different content is overwritten only with `replaces`, and only if it is selected.
    pub async fn write(
        mut self,
        folder: &Path,
        environment: Option<&str>,
        replaces: bool,
    ) -> Result<Vec<PulledFile>, Failure> {
        let mut destination = Destination::find(folder, environment)?;
        self.place_files(&mut destination, replaces).await?;
        self.keep_equal_files(&destination).await?;
        if self.is_tree {
            self.read_checks(&destination).await;
        } else {
            self.read_overriding_owners().await;
        }

        // Every target is checked first, so that a refusal leaves the folder as it was.
        names::refuse_case_collisions(self.files.values(), || ignores_case(folder))?;
        for (path, pulled) in self.files.iter().filter(|(_, pulled)| !pulled.is_kept) {
            self.check_target(folder, path, pulled, replaces)?;
        }
        let differing_imports = self.keep_differing_imports(folder)?;

        let files: Vec<_> = self.files.values().collect();
        // Without rules, two files with one record would have one subject, and could not even be checked.
        // A shared type would get a second subject, and a promotion would lose the owner, tags and encryption.
        let has_shared_types = self.keeps_references && files.iter().any(|file| !file.imported_sources.is_empty());
        let needs_rules = self.is_tree || self.repeats_a_record() || has_shared_types || self.has_contracts();
        let rules = destination.plan_rules(&files, &self.contracts, needs_rules)?;
        let unrecorded = Box::pin(self.find_unrecorded_encryption(&destination)).await?;
        if let Some(first) = unrecorded.iter().find(|one| replaces || !one.file.is_kept) {
            return Err(first.refusal());
        }
        self.write_files(folder, rules.as_ref()).map_err(|error| error.to_string())?;

        self.warn_of_differing_imports(folder, &differing_imports);
        names::warn_of_case_collisions(&files, self.reporter);
        destination.warn_of_lost_subjects(&files, self.reporter);
        if self.is_tree {
            destination.warn_of_other_owners(&files, &self.contracts, self.reporter);
        }
        self.warn_of_whole_files();
        self.warn_of_unrecorded_contracts(&destination);
        for one in unrecorded {
            self.reporter.warn(&one.warning());
        }
        self.note_unrecorded_references(&destination);
        self.warn_of_other_levels(&destination);
        self.report_configured_owners(&destination);

        if let Some((path, text)) = rules {
            self.add_own_text(relative(&path, &real_path(folder)?), "rules", &text);
        }
        self.files.retain(|path, _| !differing_imports.contains(path));
        Ok(self.files.into_values().filter(|file| !file.source.is_empty()).collect())
    }
}
