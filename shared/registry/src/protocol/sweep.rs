//! Finishes the permanent delete of a subject, by removing its remaining rows with the ids and references that they
//! hold. This clean-up is called a sweep.
//!
//! Any number of processes may sweep one subject at a time. A writer of the subject finishes the sweep before it
//! writes.

use crate::retry::Abort;
use crate::{Registry, RegistryError};
use registrar_model::Subject;
use registrar_store::{DeletedRow, Head, ProtocolStep, StoreError, VersionRow, end_purge, sweep_rows};

/// How many of the 100 actions of a DynamoDB transaction may remove the versions of a permanently deleted subject. The
/// rest is left for the transaction's bookkeeping, such as the table's counts.
const ROOM: usize = 90;
/// The most writes that removing one version takes, apart from the chunks of a large schema and the records of its
/// references. There is one for each of these table items (see `docs/internals/storage.md`): version row, usage, lookup
/// row, search hint, fingerprint or further id, share, schema and guid.
const ACTIONS_PER_ROW: usize = 8;
/// How many versions of a deleted subject are read at a time, so that a request with little time still removes some.
const ROWS: usize = 240;
/// The most chunks into which a schema that is too large for one item is split.
const CHUNKS: usize = 9;

impl Registry {
    /// Whether the subject still has rows from a permanent delete, which a writer must remove before it writes.
    pub(crate) fn must_sweep(&self, head: &Head) -> bool {
        head.purge_revision.is_some() && self.store.enabled(ProtocolStep::SweepFirst)
    }

    /// If a permanent delete of the subject is unfinished, removes its remaining rows and restarts the attempt.
    pub(crate) async fn sweep_first(&self, subject: &Subject, head: &Head) -> Result<(), Abort> {
        if !self.must_sweep(head) {
            return Ok(());
        }
        self.sweep(subject).await?;
        Err(Abort::Conflict)
    }

    /// Removes a subject's version rows after its permanent delete has committed. If this is interrupted, the delete
    /// has taken effect nevertheless, and the next writer of the subject removes the remaining rows.
    pub(crate) async fn sweep_after_commit(&self, subject: &Subject) -> Result<(), RegistryError> {
        self.sweep(subject).await.map_err(|error| match error {
            RegistryError::Store(StoreError::Unavailable { table, cause, .. }) => {
                StoreError::Unavailable { table, is_outcome_unknown: true, cause }.into()
            }
            RegistryError::Store(StoreError::Exhausted(why)) => StoreError::OutcomeUnknown(why).into(),
            error => error,
        })
    }

    /// Finishes the permanent deletes of subjects that were interrupted, for example by a crash. It scans the table
    /// only if the table's counters show such a delete.
    pub async fn finish_sweeps(&self) -> Result<(), RegistryError> {
        if self.store.for_step().table_counts().await?.has_unswept() {
            for subject in self.store.unswept_subjects().await? {
                self.clone().with_store(|store| store.for_step()).sweep(&subject).await?;
            }
        }
        Ok(())
    }

    /// Removes the rows of a subject that was deleted permanently, and then the mark that the delete is unfinished.
    pub(crate) async fn sweep(&self, subject: &Subject) -> Result<(), RegistryError> {
        self.retry("sweep a deleted subject", || self.try_sweep(subject)).await
    }

    /// Makes one attempt to remove the rows of a permanently deleted subject, page by page, and then the mark that
    /// the delete is unfinished. Returns `Abort::Conflict` if another writer removes the same rows first.
    async fn try_sweep(&self, subject: &Subject) -> Result<(), Abort> {
        let Some(purge_revision) = self.store.head(subject).await?.purge_revision else { return Ok(()) };
        if !self.store.enabled(ProtocolStep::RowsBeforePurgeEnd) {
            // Only the race tests get here, to show that the mark must be removed last.
            self.store.commit(end_purge(subject, purge_revision)).await?;
        }

        let mut cursor = None;
        loop {
            let mut rows = self.store.versions_after(subject, cursor, ROWS).await?;
            cursor = if rows.len() >= ROWS { rows.last().map(|last| last.version) } else { None };
            rows.retain(|row| row.created_at_revision < purge_revision);

            for group in groups(rows) {
                self.sweep_group(subject, group).await?;
            }

            if cursor.is_none() {
                return self.commit(end_purge(subject, purge_revision)).await;
            }
        }
    }

    /// Removes some versions of a permanently deleted subject from the table, and releases their schema ids and
    /// references.
    async fn sweep_group(&self, subject: &Subject, rows: Vec<VersionRow>) -> Result<(), Abort> {
        let fetched = self.store.fetch(rows.iter().flat_map(|row| DeletedRow::keys(subject, row))).await?;
        let deleted_rows =
            rows.into_iter().map(|row| DeletedRow::read(&fetched, subject, row)).collect::<Result<Vec<_>, _>>()?;

        // A row with chunks gets a transaction of its own, because they may take nearly all its bytes.
        for batch in deleted_rows.chunk_by(|row, next_row| !row.ids.has_chunks() && !next_row.ids.has_chunks()) {
            self.commit(sweep_rows(subject, batch, self.store.pins_per_commit())?).await?;
        }
        Ok(())
    }
}

/// Splits version rows into groups that one transaction each can remove. A row with many references goes alone.
fn groups(rows: Vec<VersionRow>) -> Vec<Vec<VersionRow>> {
    let mut groups: Vec<Vec<VersionRow>> = Vec::new();
    let mut used = ROOM;
    for row in rows {
        let body = if row.is_whole() { 0 } else { CHUNKS };
        let cost = ACTIONS_PER_ROW + body + row.targets.len();
        if used + cost > ROOM {
            groups.push(Vec::new());
            used = 0;
        }
        used += cost;
        if let Some(group) = groups.last_mut() {
            group.push(row);
        }
    }
    groups
}
