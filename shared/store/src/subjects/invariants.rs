//! The consistency check of subjects. Each subject's stored state must agree with its versions, and the list of
//! subjects must agree with those states.

use crate::verify::report::{Invariants, Report, SubjectItems};
use crate::{Key, ListedState, StoreError, VersionRow};
use registrar_model::ContextName;
use std::collections::BTreeMap;

impl Invariants<'_> {
    /// Checks that each entry in a context's list of subjects agrees with that subject's stored state, mode and alias.
    pub(crate) async fn check_directory(
        &self,
        context: &ContextName,
        all: &[SubjectItems],
        report: &mut Report,
    ) -> Result<(), StoreError> {
        let within = all.iter().filter(|items| items.subject.context() == context);
        let heads: BTreeMap<_, _> = within.map(|items| (&items.subject, &items.head)).collect();
        for entry in self.store.directory(context, "").await? {
            let Some((subject, head)) = heads.get_key_value(&entry.subject) else {
                continue;
            };
            let state = match (head.live, head.total) {
                (0, 0) => None,
                (0, _) => Some(ListedState::OnlyDeleted),
                _ => Some(ListedState::Live),
            };
            let says = (entry.state, entry.has_mode, entry.alias.as_deref());
            let is = (state, head.mode.is_some(), head.alias());
            report.require(says == is, || format!("{subject}: directory {says:?}, head {is:?} (state, mode, alias)"));
            report.require(entry.is_disabled == (head.live > 0 && head.latest.is_none()), || {
                format!("{subject}: directory and head disagree on whether all live versions are disabled")
            });
        }
        Ok(())
    }
}

impl SubjectItems {
    /// Checks that the counts and version numbers in a subject's stored state agree with its versions, and tells the
    /// report which other items must exist for this subject.
    pub(crate) fn check_head(&self, report: &mut Report) {
        let Self { subject, head, rows, .. } = self;
        let live_rows: Vec<&VersionRow> = rows.iter().filter(|row| row.is_live(head)).collect();
        let in_head = (head.total, head.live, head.highest, head.latest, head.purge_revision);
        let highest = rows.iter().map(|row| row.version).max();
        let latest = live_rows.iter().filter(|row| row.may_be_latest(head)).map(|row| row.version).max();
        let in_rows = (rows.len() as u64, live_rows.len() as u64, highest, latest, None);
        report.require(in_head == in_rows, || {
            format!("{subject}: head {in_head:?}, rows {in_rows:?} (total, live, highest, latest)")
        });

        let is_flag_correct = head.has_disabled || !rows.iter().any(|row| row.state.is_disabled());
        report.require(is_flag_correct, || format!("{subject}: the head does not say that a version is disabled"));

        for row in rows {
            report.require(row.created_at_revision <= head.revision, || {
                format!("{subject} {}: created after the head's revision", row.version)
            });
            report.need(&Key::Version(subject.clone(), row.version));
            report.need(&Key::Usage(subject.clone(), row.id, row.version));
        }

        if !rows.is_empty() || head.mode.is_some() || head.alias().is_some() {
            report.need(&Key::Directory(subject.clone()));
        }
        if !rows.is_empty() && !subject.context().is_default() {
            report.need(&Key::Context(subject.context().clone()));
            report.need(&Key::Namesake(subject.clone()));
        }
        if head.associations > 0 {
            report.need(&Key::Associated(subject.clone()));
        }
    }
}
