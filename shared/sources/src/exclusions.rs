//! Says which files `registrar.toml` keeps out of a command, so that none drops out of CI unseen.

use crate::input::Syntax;
use crate::project::PROJECT_FILE;
use crate::search::FileSearch;
use crate::tree::{FileTree, relative};
use registrar_client::{Error, Reporter};
use std::collections::{BTreeMap, HashSet};

/// Joins the first few names, and counts the rest.
pub(crate) fn name_some(names: &[impl AsRef<str>]) -> String {
    const NAMED: usize = 5;
    let named = names.iter().take(NAMED).map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    if names.len() > NAMED { format!("{named} and {} more", names.len() - NAMED) } else { named }
}

impl FileSearch {
    /// Counts the excluded files, and warns of each rule that has no effect because its files are not read.
    pub fn report_exclusions(&self, reporter: &dyn Reporter) -> Result<(), Error> {
        let project = &self.project;
        let Some(top) = project.folder() else { return Ok(()) };
        if !project.has_rules_or_exclusions() {
            return Ok(());
        }
        let mut excluded = 0_usize;
        let mut used_rules = HashSet::new();
        let mut unread_by_rule = BTreeMap::<_, Vec<_>>::new();
        let mut singled_out = Vec::new();
        for file in FileTree::Disk.files_below(top)? {
            if Syntax::of(&file).is_none() && project.language_of(&file, top).is_none() {
                continue;
            }
            let exclusion = project.configured_exclusion(&file, top);
            excluded += usize::from(exclusion.is_some());
            let Some(rule) = project.rule(&file, top) else { continue };
            let mut folders = project.roots().iter().chain(project.include());
            let is_in_roots = project.roots().is_empty() || folders.any(|folder| file.starts_with(folder));
            let pattern = rule.files.to_string();
            if exclusion.is_none() && is_in_roots {
                used_rules.insert(pattern);
                continue;
            }
            if rule.gives_subjects() && !rule.versions && exclusion.is_some_and(|glob| glob.spells_out(&file)) {
                singled_out.push((pattern.clone(), relative(&file, top)));
            }
            let key = if exclusion.is_some() { "exclude" } else { "roots" };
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
