//! Says which files `registrar.toml` keeps out of a command, so that none drops out of CI unseen.

mod changes;

use crate::imports::Reader;
use crate::input::ReadReason;
use crate::input::Syntax;
use crate::project::PROJECT_FILE;
use crate::search::FileSearch;
use crate::tree::{FileTree, relative};
use crate::versions::{has_version_number, is_version_alias};
use registrar_client::{Error, Reporter};
use registrar_model::SchemaType;
use std::collections::{BTreeMap, HashSet};
use std::path::{Path, PathBuf};

/// Joins the first few names, and counts the rest.
pub(crate) fn name_some(names: &[impl AsRef<str>]) -> String {
    const NAMED: usize = 5;
    let named = names.iter().take(NAMED).map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    if names.len() > NAMED { format!("{named} and {} more", names.len() - NAMED) } else { named }
}

impl FileSearch {
    /// Returns the key of `registrar.toml` that leaves a file out, if one does.
    fn find_omitting_key(&self, file: &Path, top: &Path) -> Option<&'static str> {
        let project = &self.project;
        if project.configured_exclusion(file, top).is_some() {
            return Some("exclude");
        }
        let mut folders = project.roots().iter().chain(project.include());
        if project.roots().is_empty() || folders.any(|folder| file.starts_with(folder)) { None } else { Some("roots") }
    }

    fn find_series_folders<'a>(&self, files: &'a [PathBuf], top: &Path) -> HashSet<&'a Path> {
        files
            .iter()
            .filter(|file| self.project.version_of(file, top).is_some())
            .filter_map(|file| file.parent())
            .collect()
    }

    /// Warns of files such as `1.1.0-rc1.json` and `current.json` beside numbered versions.
    fn warn_of_unnumbered_versions(&self, files: &[PathBuf], top: &Path, reporter: &dyn Reporter) {
        let folders = self.find_series_folders(files, top);
        let is_unnumbered = |file: &&PathBuf| {
            file.parent().is_some_and(|folder| folders.contains(folder))
                && Syntax::of(file).is_some()
                && (is_version_alias(file)
                    || has_version_number(&file.file_name().unwrap_or_default().to_string_lossy()))
                && self.project.rule(file, top).is_none_or(|rule| !rule.versions && !rule.gives_subjects())
                && self.find_omitting_key(file, top).is_none()
        };
        let names: Vec<_> = files.iter().filter(is_unnumbered).map(|file| relative(file, top)).collect();
        if !names.is_empty() {
            reporter.warn(&format!(
                "not compared with the numbered versions in the same folder: {}; name such a file like those, or add it to `exclude` in {PROJECT_FILE}",
                name_some(&names)
            ));
        }
    }

    /// Names the Avro and Protobuf files that lie outside the `roots`, as those of a new module do.
    pub fn note_files_outside_roots(&self, reporter: &dyn Reporter) -> Result<(), Error> {
        let Some(top) = self.project.folder().filter(|_| !self.project.roots().is_empty()) else { return Ok(()) };
        let is_outside = |file: &PathBuf| {
            Syntax::of(file).is_some_and(|syntax| syntax.language() != SchemaType::Json)
                && self.find_omitting_key(file, top) == Some("roots")
                && file
                    .ancestors()
                    .find(|folder| folder.join(PROJECT_FILE).is_file())
                    .is_none_or(|folder| folder == top)
        };

        let files = FileTree::Disk.files_below(top)?.into_iter().filter(is_outside);
        let names: Vec<_> = files.map(|file| relative(&file, top)).collect();
        if !names.is_empty() {
            reporter
                .note(&format!("not pushed, because `roots` in {PROJECT_FILE} leaves them out: {}", name_some(&names)));
        }
        Ok(())
    }

    /// Counts the excluded files, and warns of each rule that has no effect because its files are not read.
    pub fn report_exclusions(&self, reporter: &dyn Reporter) -> Result<(), Error> {
        let project = &self.project;
        let Some(top) = project.folder() else { return Ok(()) };
        if !project.has_rules_or_exclusions() {
            return Ok(());
        }
        let mut reader = Reader::new(&FileTree::Disk, project, "", Path::new(""), vec![top.to_owned()]);
        let mut excluded = 0_usize;
        let mut used_rules = HashSet::new();
        let mut unread_by_rule = BTreeMap::<_, Vec<_>>::new();
        let mut singled_out = Vec::new();
        let files = FileTree::Disk.files_below(top)?;
        self.warn_of_unnumbered_versions(&files, top, reporter);
        for file in files {
            if Syntax::of(&file).is_none() && project.language_of(&file, top).is_none() {
                continue;
            }
            let exclusion = project.configured_exclusion(&file, top);
            let is_schema_by_name = Syntax::of(&file).is_none_or(|syntax| syntax.language() != SchemaType::Json);
            if exclusion.is_some() {
                // A file that cannot be read may be a schema.
                let mut is_other = || reader.read(&file, ReadReason::Found).is_ok_and(|schemas| schemas.is_empty());
                excluded += usize::from(is_schema_by_name || !is_other());
            }

            let Some(rule) = project.rule(&file, top) else { continue };
            let pattern = rule.files.to_string();
            let Some(key) = self.find_omitting_key(&file, top) else {
                used_rules.insert(pattern);
                continue;
            };
            if rule.gives_subjects() && !rule.versions && exclusion.is_some_and(|glob| glob.spells_out(&file)) {
                singled_out.push((pattern.clone(), relative(&file, top)));
            }
            unread_by_rule.entry((pattern, key)).or_default().push(relative(&file, top));
        }
        for ((_, key), files) in unread_by_rule.iter().filter(|((pattern, _), _)| !used_rules.contains(pattern)) {
            reporter.warn(&format!(
                "`{key}` in {PROJECT_FILE} leaves out {}, although a rule names it; change `{key}`, or remove the rule",
                name_some(files)
            ));
        }
        // A pulled file that is renamed would get a new subject, in which any change passes.
        let is_unused = |pattern: &String| {
            !used_rules.contains(pattern) && unread_by_rule.keys().all(|(other, _)| other != pattern)
        };
        let unused: Vec<_> = project.patterns_with_listed_subjects().filter(is_unused).collect();
        if !unused.is_empty() {
            reporter.warn(&format!("the rules for {} in {PROJECT_FILE} apply to no file; if a file has moved, change `files` to keep its subjects", name_some(&unused)));
        }
        singled_out.retain(|(pattern, _)| used_rules.contains(pattern));
        let names: Vec<_> = singled_out.into_iter().map(|(_, file)| file).collect();
        if !names.is_empty() {
            reporter.note(&format!("excluded, although a rule would give them subjects: {}", name_some(&names)));
        }
        if excluded > 0 {
            reporter.note(&format!("files that `exclude` in {PROJECT_FILE} leaves out: {excluded}"));
        }
        Ok(())
    }
}
