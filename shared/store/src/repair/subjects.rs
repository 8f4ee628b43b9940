//! Rebuilds a subject's other items in a damaged table from its versions: its state, the records of its references, its
//! indexes by schema and by id, and its entries in lists.

use super::table_repair::TableRepair;
use crate::protocol::parse_key::Partition;
use crate::references::codec::encode_targets;
use crate::references::intent::INTENT;
use crate::subjects::directory::{self, ALIAS, HAS_MODE, STATE};
use crate::subjects::head::{
    HAS_DISABLED, HAS_REFERENCES, HIGHEST, INCOMING_REFERENCES_REVISION, LATEST, LIVE, REVISION, TOTAL,
};
use crate::table::attributes::{binary, text};
use crate::versions::delete::lookup_item;
use crate::versions::lookup::SEVERAL;
use crate::versions::row::{REFS_REVISION, TARGETS, WRITTEN};
use crate::{Head, Intent, IntentId, Key, Lookup, Pin, StoreError, Target, VersionRow};
use registrar_model::{Subject, Version};
use std::collections::BTreeMap;

impl TableRepair {
    /// Rebuilds the pins, which record beside a version that another version refers to it, from the rows of the
    /// referrers.
    pub(super) fn derive_references(&mut self) -> Result<(), StoreError> {
        // No writer runs, so no intent can still commit.
        self.items.retain(|(pk, _), _| !matches!(Partition::parse(pk), Some(Partition::Intents(_))));

        for (subject, mut row) in self.rows()?.into_iter().filter(|(_, row)| !row.targets.is_empty()) {
            let key = Key::Version(subject.clone(), row.version);
            self.drop_lost_targets(&subject, &mut row);

            // The keys of the pins contain an intent id, so a row has one exactly if it has targets.
            let intent = row.intent.unwrap_or_else(|| IntentId::new(self.store.runtime()));
            row.intent = (!row.targets.is_empty()).then_some(intent);
            self.set(&key, INTENT, row.intent.map(IntentId::value));

            // A revision above 0 tells writers that the target may have pins.
            for target in &row.targets {
                self.raise(&Key::Version(target.subject.clone(), target.version), REFS_REVISION, 1);
                self.raise(&Key::Head(target.subject.clone()), INCOMING_REFERENCES_REVISION, 1);
            }
            for pin in Intent::of_row(&subject, &row).iter().flat_map(Intent::pins) {
                let is_missing = self.need(&pin).packed().is_empty();
                if is_missing {
                    self.apply(&pin, Pin::put(&subject, row.version))?;
                }
            }
        }
        Ok(())
    }

    /// Removes the versions that no longer exist from the list of those that `row` refers to, and reports each. It
    /// changes both `row` and its stored item.
    fn drop_lost_targets(&mut self, subject: &Subject, row: &mut VersionRow) {
        let key = Key::Version(subject.clone(), row.version);
        let is_lost = |target: &mut Target| self.get(&Key::Version(target.subject.clone(), target.version)).is_none();
        let lost_targets: Vec<_> = row.targets.extract_if(.., is_lost).collect();
        for target in lost_targets {
            self.note(format!(
                "{subject} version {} refers to {} version {}, which is lost; it cannot be read until that version is imported",
                row.version, target.subject, target.version
            ));
            self.set(&key, TARGETS, (!row.targets.is_empty()).then(|| binary(encode_targets(&row.targets))));
        }
    }

    pub(super) fn derive_subjects(&mut self) -> Result<(), StoreError> {
        let mut subjects: BTreeMap<_, _> = self.subjects().into_iter().map(|subject| (subject, Vec::new())).collect();
        for (subject, row) in self.rows()? {
            let usage = Key::Usage(subject.clone(), row.id, row.version);
            if self.need(&usage).packed().is_empty() {
                self.set_count(&usage, WRITTEN, row.written);
            }
            subjects.entry(subject).or_default().push(row);
        }
        for (subject, rows) in &subjects {
            let head = self.derive_head(subject, rows)?;
            self.derive_lookups(subject, &head, rows)?;
            self.derive_entries(subject, &head);
        }
        Ok(())
    }

    fn derive_head(&mut self, subject: &Subject, rows: &[VersionRow]) -> Result<Head, StoreError> {
        let key = Key::Head(subject.clone());
        let head = self.head(subject)?;
        let highest = rows.iter().map(|row| row.version).max();
        let latest = rows.iter().filter(|row| row.may_be_latest(&head)).map(|row| row.version).max();
        let live = rows.iter().filter(|row| row.is_live(&head)).count() as u64;
        let count = |version: Option<Version>| version.map_or(0, |version| version.get().into());
        let total = rows.len() as u64;

        if (head.live, head.total) != (live, total) {
            self.note(format!(
                "{subject} has {total} versions, {live} of them live; it counted {} and {}",
                head.total, head.live
            ));
        }

        for (name, count) in [(TOTAL, total), (LIVE, live), (HIGHEST, count(highest)), (LATEST, count(latest))] {
            self.set_count(&key, name, count);
        }
        self.raise(&key, REVISION, rows.iter().map(|row| row.created_at_revision).max().unwrap_or(0));
        self.set_flag(&key, HAS_DISABLED, head.has_disabled || rows.iter().any(|row| row.state.is_disabled()));
        self.set_flag(&key, HAS_REFERENCES, head.has_references || rows.iter().any(|row| !row.targets.is_empty()));
        self.head(subject)
    }

    fn derive_lookups(&mut self, subject: &Subject, head: &Head, rows: &[VersionRow]) -> Result<(), StoreError> {
        let mut contents: BTreeMap<_, Vec<&VersionRow>> = BTreeMap::new();
        for row in rows {
            contents.entry(row.equality).or_default().push(row);
        }
        for (equality, rows) in contents {
            let key = Key::Lookup(subject.clone(), equality);
            let Some(best) = rows.iter().max_by_key(|row| (row.is_live(head), row.version)) else { continue };
            let is_right = |lookup: Lookup| {
                let says = (lookup.version, lookup.created_at_revision, lookup.id, lookup.state, lookup.is_live(head));
                lookup.is_live(head) == best.is_live(head)
                    && rows
                        .iter()
                        .any(|row| says == (row.version, row.created_at_revision, row.id, row.state, row.is_live(head)))
            };
            if !self.get(&key).as_ref().map(Lookup::decode).transpose()?.is_some_and(is_right) {
                self.put(&key, lookup_item(best, false));
            }
            self.need(&key);
            if rows.len() > 1 {
                self.set_flag(&key, SEVERAL, true);
            }
        }
        Ok(())
    }

    fn derive_entries(&mut self, subject: &Subject, head: &Head) {
        if head.total > 0 || head.mode.is_some() || head.alias().is_some() {
            let key = Key::Directory(subject.clone());
            self.set(&key, STATE, (head.total > 0).then(|| text(directory::state_of(head.live, head.latest))));
            self.set(&key, ALIAS, head.alias().map(|alias| text(alias.to_owned())));
            self.set_flag(&key, HAS_MODE, head.mode.is_some());
        }
        self.tolerate(&Key::Namesake(subject.clone()));
        if head.total > 0 && !subject.context().is_default() {
            self.need(&Key::Context(subject.context().clone()));
            self.need(&Key::Namesake(subject.clone()));
        }
    }
}
