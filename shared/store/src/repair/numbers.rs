//! Keeps the numbers of versions that a damaged table has lost from being given to other schemas, since a reference or
//! a client may still name them.

use super::table_repair::TableRepair;
use crate::subjects::head::{LOST_THROUGH, REVISION};
use crate::{Key, StoreError};
use registrar_model::{Subject, Version};
use std::collections::BTreeSet;

type Numbers = BTreeSet<(Subject, Version)>;

impl TableRepair {
    /// Returns the versions that exist or that other items still mention, except those of subjects whose permanent
    /// delete is unfinished.
    pub(super) fn traces_of_versions(&self) -> Result<Numbers, StoreError> {
        let mut traces: Numbers = self.version_clues()?.into_iter().map(|one| (one.subject, one.version)).collect();
        for (key, _) in self.known_items() {
            if let Key::Pin(pin) = key {
                traces.insert((pin.target, pin.version));
            }
        }
        for (subject, row) in self.rows()? {
            traces.extend(row.targets.into_iter().map(|target| (target.subject, target.version)));
            traces.insert((subject, row.version));
        }
        for subject in self.subjects() {
            let head = self.head(&subject)?;
            if head.purge_revision.is_some() {
                traces.retain(|(other, _)| *other != subject);
            } else {
                traces.extend(head.highest.map(|version| (subject, version)));
            }
        }
        Ok(traces)
    }

    /// Keeps the numbers of lost versions from being reused. `traces` are the versions that any item mentions. Each of
    /// them that no longer exists is recorded as lost in the state of its subject.
    pub(super) fn retire_lost(&mut self, traces: Numbers) {
        for (subject, version) in traces {
            let head = Key::Head(subject.clone());
            let is_retired = self.count(&head, LOST_THROUGH) >= version.get().into();
            if !is_retired && self.get(&Key::Version(subject.clone(), version)).is_none() {
                self.raise(&head, LOST_THROUGH, version.get().into());
                self.raise(&head, REVISION, 1);
                self.note(format!("{subject} version {version} is lost; only an import can use that number again"));
            }
        }
    }
}
