//! Writes the files of a pull, after checking that each of them may be written.

use super::rules::Destination;
use super::{Pull, PulledFile, names};
use crate::files::input::Syntax;
use crate::files::tree::{real_path, relative};
use registrar_client::Error;
use registrar_text::{FilePermissions, replace_file};
use std::collections::HashSet;
use std::fs;
use std::path::Path;

fn error_at(path: &Path, why: &dyn std::fmt::Display) -> Error {
    Error::from(format!("{}: {why}", path.display()))
}

impl Pull<'_> {
    /// Writes one pulled file. It warns if that changes an existing file whose subject the user has not selected, since
    /// the file may have had edits that were not pushed.
    fn write_file(&self, target: &Path, pulled: &PulledFile, selection: &HashSet<String>) -> std::io::Result<()> {
        let is_selected = pulled.subjects.iter().any(|subject| selection.contains(subject));
        let changes_import = !is_selected && target.exists() && fs::read(target)? != pulled.text.as_bytes();

        fs::write(target, &pulled.text)?;
        if changes_import {
            let name = target.strip_prefix(".").unwrap_or(target).display();
            self.reporter.warn(&format!("overwrote {name} ({}), which a pulled schema imports", pulled.source));
        }
        Ok(())
    }

    /// Fails if writing to `path` in `folder` would follow a link, or overwrite something that must stay.
    fn check_target(&self, folder: &Path, path: &Path, pulled: &PulledFile, replaces: bool) -> Result<(), Error> {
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
        let may_overwrite = replaces && target.is_file() && (pulled.is_of_project || Syntax::of(path).is_some());
        if target.exists()
            && !may_overwrite
            && fs::read(&target).map_err(|error| error_at(&target, &error))? != pulled.text.as_bytes()
        {
            return Err(error_at(&target, &"it exists with different content; --replace overwrites schema files"));
        }
        Ok(())
    }

    /// Writes the pulled files into `folder`, adds rules to `registrar.toml` where needed, and returns the files. An
    /// existing schema file with different content is overwritten only with `replaces`.
    pub async fn write(
        mut self,
        folder: &Path,
        environment: Option<&str>,
        replaces: bool,
    ) -> Result<Vec<PulledFile>, Error> {
        let mut destination = Destination::find(folder, environment)?;
        let selection: HashSet<_> = self.asked.iter().map(|schema| schema.own.subject.clone()).collect();
        self.place_files(&mut destination, replaces).await?;
        let files: Vec<_> = self.files.values().collect();
        // Without rules, two files with one record would have one subject, and could not even be checked.
        let rules = destination.plan_rules(&files, self.is_tree || self.repeats_a_record())?;

        // Every target is checked first, so that a refusal leaves the folder as it was.
        for (path, pulled) in self.files.iter().filter(|(_, pulled)| !pulled.is_kept) {
            self.check_target(folder, path, pulled, replaces)?;
        }
        for (path, pulled) in self.files.iter().filter(|(_, pulled)| !pulled.is_kept) {
            let target = folder.join(path);
            fs::create_dir_all(target.parent().unwrap_or(folder)).map_err(|error| error_at(&target, &error))?;
            self.write_file(&target, pulled, &selection).map_err(|error| error_at(&target, &error))?;
        }

        names::warn_of_case_collisions(&files, self.reporter);
        destination.warn_of_lost_subjects(&files, self.reporter);

        if let Some((path, text)) = rules {
            replace_file(&path, text.as_bytes(), FilePermissions::Kept).map_err(|error| error_at(&path, &error))?;
            self.add_own_text(relative(&path, &real_path(folder)?), "rules", &text);
        }

        if self.is_tree {
            self.warn_of_other_levels(&destination).await;
        }
        Ok(self.files.into_values().filter(|file| !file.source.is_empty()).collect())
    }
}
