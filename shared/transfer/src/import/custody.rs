//! Records which subjects on the target `import --watch` may change. This is stored, because the target's modes cannot
//! tell a subject that a trial run has copied from one that its team has taken over.

use crate::inventory::{IMPORT, Inventory};
use registrar_model::Subject;
use registrar_text::name_some;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Whether `import --watch` may change a subject on the target registry, or has left it to other writers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Custody {
    /// The target has the subject already, and `import --watch` is about to switch it to IMPORT. After an interruption,
    /// the lack of that mode is therefore no sign of a takeover.
    Adopting,
    /// `import --watch` copies the subject's changes from the source.
    Followed,
    /// `import --watch` has finished, or has restored the subject's mode, so its clients may now use the target.
    Released,
    /// Another writer has taken the subject out of IMPORT mode on the target, or has given it a mode of its own. So
    /// `import --watch` leaves the subject alone.
    TakenOver,
}

impl Custody {
    pub(super) fn belongs_to_watch(self) -> bool {
        matches!(self, Self::Adopting | Self::Followed)
    }
}

/// The part of an import's state file that records which subjects `import --watch` may change on the target. It
/// outlasts the watch's end, and any change of its flags.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct WatchRecord {
    /// Whether `import --watch` has run to its end. A later watch then forces no existing subject into IMPORT mode.
    pub(super) has_finished: bool,
    subjects: BTreeMap<String, Custody>,
}

impl WatchRecord {
    pub(super) fn is_empty(&self) -> bool {
        self.subjects.is_empty()
    }

    pub(super) fn custody(&self, subject: &Subject) -> Option<Custody> {
        self.subjects.get(&subject.to_string()).copied()
    }

    pub(super) fn set(&mut self, subject: &Subject, custody: Custody) {
        self.subjects.insert(subject.to_string(), custody);
    }

    /// Returns a text that names the first few subjects whose recorded state is `custody`, and counts the others.
    /// Returns `None` if no subject has that state.
    pub(super) fn names_in(&self, custody: Custody) -> Option<String> {
        let names: Vec<_> = self.subjects.keys().filter(|name| self.subjects[*name] == custody).collect();
        if names.is_empty() { None } else { Some(name_some(&names)) }
    }

    /// Records that `import --watch` has finished, and marks the subjects that it was following or adopting as
    /// `Released`. This includes those that still inherit IMPORT mode, since no watch will be running when that ends.
    pub(super) fn finish(&mut self) {
        self.has_finished = true;
        for custody in self.subjects.values_mut().filter(|custody| custody.belongs_to_watch()) {
            *custody = Custody::Released;
        }
    }

    /// Clears the subjects recorded for an unfinished `import --watch`. They all stay if another writer has taken one
    /// of them over, since that shows that some clients have switched to the target.
    pub(super) fn abandon(&mut self) {
        if !self.has_finished && self.names_in(Custody::TakenOver).is_none() {
            self.subjects.clear();
        }
    }

    /// Updates, from the target's modes, whether `import --watch` still controls each subject that the source has or
    /// once had. For example, a followed subject that has left IMPORT mode counts as taken over by another writer.
    pub(super) fn observe(&mut self, source: &Inventory, target: &Inventory) {
        let mut subjects = source.scopes();
        subjects.retain(|scope| !scope.is_context());
        subjects.extend(self.subjects.keys().map(|name| Subject::parse(name)));

        for subject in subjects {
            if let Some(custody) = self.new_custody(&subject, source, target) {
                self.set(&subject, custody);
            }
        }
    }

    fn new_custody(&self, subject: &Subject, source: &Inventory, target: &Inventory) -> Option<Custody> {
        // Only the subject's own IMPORT hands it back. A wider one may be meant for other subjects.
        if target.own_mode(subject) == Some(IMPORT) {
            return Some(Custody::Followed);
        }
        if has_mode_of_another_writer(subject, source, target) {
            return Some(Custody::TakenOver);
        }
        // The watch's own delete of the last version removes the mode too.
        if !target.has_versions(subject) {
            return None;
        }

        let is_importing = target.mode(subject) == IMPORT;
        match self.custody(subject) {
            None | Some(Custody::Adopting) if is_importing => Some(Custody::Followed),
            None if self.has_finished => Some(Custody::Released),
            Some(Custody::Followed) if !is_importing => Some(Custody::TakenOver),
            _ => None,
        }
    }
}

/// Returns whether a subject has its own mode on the target that is neither IMPORT nor its mode on the source. Another
/// writer must have set such a mode.
pub(super) fn has_mode_of_another_writer(subject: &Subject, source: &Inventory, target: &Inventory) -> bool {
    target.own_mode(subject).is_some_and(|mode| mode != IMPORT && source.own_mode(subject) != Some(mode))
}
