//! Finds the `[[subjects]]` rules of `registrar.toml` that match a file. The first of them applies.

use super::Project;
use super::globs::GlobIndex;
use super::rule::{RuleTarget, SubjectRule};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::PoisonError;

impl Project {
    pub(super) fn rules_for_path(&self, file: &Path, root: &Path) -> BTreeSet<usize> {
        if self.section.subjects.is_empty() {
            return BTreeSet::new();
        }
        let globs = self.section.subjects.iter().map(|rule| &rule.files().glob);
        let index = self.rule_index.get_or_init(|| GlobIndex::new(globs));

        let mut known = self.matched_rules.lock().unwrap_or_else(PoisonError::into_inner);
        let find = || index.find_matches(|| self.relative_paths(file, root));
        known.entry([file.into(), root.into()]).or_insert_with(find).clone()
    }

    /// Returns the positions of the `[[subjects]]` rules that match a file or Avro type, in ascending order. Only the
    /// first of them applies. Every match goes through this function, so that `init` and the warnings about unused
    /// entries agree with what a file really gets.
    pub(super) fn matching_rules(&self, target: RuleTarget<'_>, root: &Path) -> Vec<usize> {
        let positions = self.rules_for_path(target.file, root).into_iter();
        positions.filter(|&position| self.section.subjects[position].covers(target)).collect()
    }

    /// Returns the `[[subjects]]` rule that applies to a file or Avro type, which is the first one that matches.
    pub(crate) fn rule<'a>(&self, target: impl Into<RuleTarget<'a>>, root: &Path) -> Option<&SubjectRule> {
        self.matching_rules(target.into(), root).first().map(|&position| &self.section.subjects[position])
    }

    /// Returns whether the first `[[subjects]]` rule whose pattern matches `file` selects one of its Avro types, as in
    /// `FILE#TYPE`.
    pub(crate) fn selects_types_of(&self, file: &Path, root: &Path) -> bool {
        let positions = self.rules_for_path(file, root);
        positions.first().is_some_and(|&position| self.section.subjects[position].files().type_name.is_some())
    }
}
