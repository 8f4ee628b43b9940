//! Writes a new version to the table. Supporting items are written first where they are needed, such as the search
//! index entry, the id counter, the records of references and the chunks of a large schema. One transaction then
//! creates the version (`docs/internals/storage.md`).

use super::approve::Approval;
use super::reads::RegistrationReads;
use super::registration::Registration;
use crate::access::audited_owner;
use crate::checking::count_verdict;
use crate::retry::{Abort, restart_unless};
use crate::{DeniedOperation, MAX_REFERENCES, Registry};
use futures_util::TryFutureExt;
use futures_util::future::try_join;
use registrar_access::{Action, Resource};
use registrar_metrics::{Label, Metric};
use registrar_model::{ChangeKind, SchemaId};
use registrar_store::table::limits::MAX_ACTIONS;
use registrar_store::{
    Body, DeletedRow, Effect, Intent, IntentId, Key, NewVersion, Overwritten, ProtocolStep, StoreError, Target,
    new_version,
};

/// How many of a transaction's 100 actions a registration sets aside for its own writes. Those for replaced versions,
/// for references with version −1, for a draft and for the feed are counted apart. It needs at most 16, so 7 are spare:
///
/// ```text
///  5  the subject: its head, two checks of settings, its directory entry, and its namesake item
///  4  the version: its row, its usage, its lookup row, and the removal of its intent
///  4  the id: the content's fingerprint, the subject's share, the schema, and its guid
///  3  the commit: the table's counts, and the two items of the audit event
/// ```
const OTHER_ACTIONS: usize = 23;
/// How many of a transaction's 100 actions an import sets aside for its own writes, in place of `OTHER_ACTIONS`. An
/// import may give a content another id, and overwrite a version. It needs at most 51, so 4 are spare:
///
/// ```text
/// 16  the writes of any registration
/// 15  closing the other shares of the content's former id
///  2  the items that count the uses of the former id and of the imported one
///  6  the overwritten version: its usage, lookup row, search hint, intent, share, and the count of its id's uses
/// 11  removing the overwritten schema, its guid, and up to 9 chunks
///  1  the epoch that outdates cached responses
/// ```
const OTHER_ACTIONS_OF_IMPORT: usize = 55;

impl Registry {
    /// Writes a version that has passed all checks, and returns its id.
    ///
    /// What does not belong in the transaction is written first, such as the schema's summary for searches, the id
    /// counter, the records of its references and the chunks of a large schema.
    /// One transaction then creates the version.
    pub(super) async fn commit_registration(
        &self,
        registration: &Registration<'_>,
        mut reads: RegistrationReads,
    ) -> Result<SchemaId, Abort> {
        let Registration { state, candidate, targets, version, retry_state, .. } = registration;
        if !state.has_layout() || !self.store.has_seen_layout() {
            Box::pin(self.store.check_layout(true)).await?;
        }
        self.choose_first_id().await?;
        let body = Body::encode(&candidate.content, candidate.keys().hash, self.store.keys())?;

        let has_written_hint = self.read_share_and_write_hint(registration, &mut reads).await?;
        let overwritten = self.read_overwritten(registration, &mut reads).await?;
        let replaced = self.find_replaced_versions(registration, &mut reads).await?;

        // To save a round trip, the search hint is written in parallel with another call.
        let hint_write = self.write_hint_if(!has_written_hint, registration).err_into();
        let (id, ()) = try_join(self.take_id(registration, &reads), hint_write).await?;
        let new_chunks = if reads.ids.has(id) { 0 } else { body.chunk_count() };
        let intent = self.write_intent(registration, id, new_chunks, &body).await?;

        let mut plan = new_version(&NewVersion {
            seen: state.seen(),
            version: *version,
            id,
            body: &body,
            schema_type: candidate.content.schema_type,
            keys: candidate.keys(),
            written: self.written(),
            first_written: self.first_written(overwritten.as_ref().map(|old| &old.row.row)),
            created_by: self.author(),
            ids: &reads.ids,
            lookup: reads.lookup.as_ref(),
            replaced: &replaced,
            overwritten: overwritten.as_ref(),
            targets,
            intent: intent.as_ref(),
            pins_per_commit: self.store.pins_per_commit(),
        })?;

        let detail = registration.audit_detail(&replaced, overwritten.as_ref());
        let mut effects = vec![Effect { before: reads.before, detail, ..registration.effect(id) }];
        if let Some(approval) = retry_state.approval() {
            effects.push(approval.join(&mut plan, *version, id));
        }
        for effect in &mut effects {
            effect.owner = audited_owner(state, &candidate.content);
        }

        self.commit_change(plan, effects).await?;
        retry_state.committed();
        registration.record_metrics();
        Ok(id)
    }

    /// Stores a first id from the clock, if this registry needs one and has no ids yet.
    pub(crate) async fn choose_first_id(&self) -> Result<(), StoreError> {
        if self.settings.may_replace_another && !self.settings.exact_confluent {
            Box::pin(self.store.choose_first_id()).await?;
        }
        Ok(())
    }

    /// Reads the *share*, the item that counts this subject's uses of the schema's id, into `reads` if the transaction
    /// needs it. If the schema already has an id and is not imported, this also writes its entry in the search index,
    /// in parallel. Returns whether it has written that entry.
    async fn read_share_and_write_hint(
        &self,
        registration: &Registration<'_>,
        reads: &mut RegistrationReads,
    ) -> Result<bool, Abort> {
        let needs_share = reads.ids.is_known() || reads.overwritten.as_ref().is_some_and(|row| row.in_share);
        if !needs_share {
            return Ok(false);
        }

        let subject = &registration.state.subject;
        let hash = registration.candidate.keys().hash;
        let writes_hint = reads.ids.is_known() && registration.import.is_none();
        let share_read = self.store.fetch([Key::share(subject, hash)]);
        let (fetched, ()) = try_join(share_read, self.write_hint_if(writes_hint, registration)).await?;
        reads.ids.share = fetched.share(subject, hash)?;
        Ok(writes_hint)
    }

    /// If `is_due`, writes the schema's search hint, a summary that searches read first. With the search off, it only
    /// records that a hint is missing. Each attempt writes anew, since a permanent delete may have removed the hint.
    async fn write_hint_if(&self, is_due: bool, registration: &Registration<'_>) -> Result<(), StoreError> {
        if !is_due {
            return Ok(());
        }
        if !self.settings.search {
            return Box::pin(self.store.note_missing_hint()).await;
        }

        let Registration { state, candidate, .. } = registration;
        let hint = registrar_formats::search::hint_of(&candidate.content);
        Box::pin(self.store.put_search_hint(&state.subject, candidate.keys().equality, hint)).await
    }

    /// Writes a record (pin) for each of the schema's references, and the chunks of a large schema, ahead of the
    /// transaction. Returns the *intent*, the item that lists them, or `None` if the schema needs neither.
    async fn write_intent(
        &self,
        registration: &Registration<'_>,
        schema: SchemaId,
        chunks: u16,
        body: &Body,
    ) -> Result<Option<Intent>, Abort> {
        let Registration { state, candidate, targets, version, retry_state, .. } = registration;
        if targets.is_empty() && chunks == 0 {
            self.give_up_intent(retry_state).await?;
            return Ok(None);
        }

        let wanted = Intent {
            id: IntentId::new(self.store.runtime()),
            subject: state.subject.clone(),
            schema,
            hash: candidate.keys().hash,
            targets: targets.iter().map(|target| target.target.clone()).collect(),
            chunks,
        };
        Box::pin(self.claim_intent(retry_state, wanted, *version, targets, Some(body))).await.map(Some)
    }

    /// Returns the soft-deleted versions that the new one replaces: those with the same id that nothing refers to, as
    /// far as the transaction has room for them (rest-api.md §6.1 C15). The newest stays, as a trace of that id's use.
    async fn find_replaced_versions(
        &self,
        registration: &Registration<'_>,
        reads: &mut RegistrationReads,
    ) -> Result<Vec<DeletedRow>, Abort> {
        let mut candidates = std::mem::take(&mut reads.replaced);
        candidates.sort_by_key(|row| row.version);
        candidates.pop();

        let mut replaced = Vec::new();
        for row in candidates {
            if replaced.len() == registration.most_replaced() {
                break;
            }
            let referred =
                self.version_referred(&registration.state.subject, &row, |referrer| referrer.counts(true)).await?;
            if referred.blocked.is_none() {
                self.settle(&referred).await?;
                replaced.push(DeletedRow { row, ids: reads.ids.clone() });
            }
        }
        Ok(replaced)
    }

    /// Refuses an import whose id belongs to another schema. If the import overwrites a version that has another id,
    /// the caller also needs the permission to delete permanently, and must name that id if the version is soft-deleted.
    pub(super) fn check_import(&self, registration: &Registration<'_>, reads: &RegistrationReads) -> Result<(), Abort> {
        let Registration { state, candidate, .. } = registration;
        let Some(id) = registration.import else { return Ok(()) };
        if reads.taken_by.is_some_and(|hash| hash != candidate.keys().hash) {
            return Err(DeniedOperation::OverwriteId(state.subject.clone(), id).into());
        }
        let Some(row) = reads.overwritten.as_ref().filter(|row| row.id != id) else { return Ok(()) };
        self.require_permission(Action::DeletePermanently, Resource::Subject(&state.subject))?;

        // A request that names the old id replaces it on purpose.
        if !row.is_live(&state.head) && self.expectation.id.is_none() && !self.settings.exact_confluent {
            restart_unless(row.created_at_revision <= state.head.revision)?;
            return Err(DeniedOperation::OverwriteDeleted(state.subject.clone(), row.version, row.id).into());
        }
        Ok(())
    }

    /// Reads the items that belong to the version that an import writes over, if there is one.
    async fn read_overwritten(
        &self,
        registration: &Registration<'_>,
        reads: &mut RegistrationReads,
    ) -> Result<Option<Overwritten>, Abort> {
        self.check_import(registration, reads)?;
        let Some(row) = reads.overwritten.take() else { return Ok(None) };
        let subject = &registration.state.subject;
        let head = &registration.state.head;

        let mut keys = DeletedRow::keys(subject, &row);
        keys.push(Key::Lookup(subject.clone(), row.equality));
        let fetched = self.store.fetch(keys).await?;
        let lookup = fetched.lookup(subject, row.equality)?;
        restart_unless(row.created_at_revision <= head.revision)?;
        restart_unless(lookup.as_ref().is_none_or(|lookup| lookup.created_at_revision <= head.revision))?;

        let lookup = self.lookup_without(head, subject, &row, lookup.as_ref()).await?;
        reads.replaced.retain(|gone| gone.version != row.version);

        if row.refs_revision > 0 && self.store.enabled(ProtocolStep::SettleOverwritten) {
            // Committed referrers stay. A referrer that is not committed yet was checked against the old text, so it
            // must not commit.
            Box::pin(self.store.close_intents_on(&Target { subject: subject.clone(), version: row.version })).await?;
        }

        let was_live = row.is_live(head);
        Ok(Some(Overwritten { row: DeletedRow::read(&fetched, subject, row)?, was_live, lookup }))
    }

    /// Returns the new version's schema id: the one that an import names, the one that the content already has in the
    /// context, or a new one from the counter. Later attempts reuse a new id while it is free.
    async fn take_id(&self, registration: &Registration<'_>, reads: &RegistrationReads) -> Result<SchemaId, Abort> {
        let subject = &registration.state.subject;
        let note = self.note_context(registration);
        if let Some(id) = registration.import {
            try_join(self.store.raise_counter(subject.context(), id), note).await?;
            return Ok(id);
        }

        // A restore may have raised the floor since an earlier attempt.
        let is_free = self.store.confirms(ProtocolStep::IdAgain, reads.taken_by.is_none());
        let drawn = registration.retry_state.drawn().filter(|&id| is_free && self.store.id_range().contains(id));
        if let Some(known) = reads.ids.current().or(drawn) {
            // A known fingerprint does not prove that the context record exists: it may be of a subject that is being
            // swept.
            note.await?;
            return Ok(known);
        }

        let (fresh, ()) = try_join(self.store.next_id(subject.context()), note).await?;
        let fresh = fresh.ok_or_else(|| DeniedOperation::IdsUsedUp(subject.clone(), self.store.id_range()))?;
        registration.retry_state.keep(fresh);
        Ok(fresh)
    }

    /// Records that a named context exists, before the first version of a subject, which may be the context's first.
    async fn note_context(&self, registration: &Registration<'_>) -> Result<(), StoreError> {
        let state = &registration.state;
        match state.context_revision() {
            Some(revision) if state.head.total == 0 => self.store.note_context(state.subject.context(), revision).await,
            _ => Ok(()),
        }
    }
}

/// Describes for the audit event which versions a registration removes permanently, or returns `None` if it removes
/// none.
fn replacements<'a>(rows: impl Iterator<Item = &'a DeletedRow>) -> Option<String> {
    let each: Vec<_> = rows.map(|old| format!("version {} with id {}", old.row.version, old.row.id)).collect();
    (!each.is_empty()).then(|| format!("replaces {}", each.join(", ")))
}

impl Registration<'_> {
    /// Records the metrics of a registration. Call it after the commit, so that a restarted attempt does not count.
    fn record_metrics(&self) {
        let content = &self.candidate.content;
        let labels = [Label::Name(content.schema_type.name())];
        Metric::Registrations.count(&labels);
        Metric::SchemaSize.record_whole(&labels, content.text.len() as u64);
        if self.compares {
            count_verdict(self.config.level, true);
        }
    }

    /// Describes for the audit event which versions the new one removes, and which checks `force` has overridden.
    fn audit_detail(&self, replaced: &[DeletedRow], overwritten: Option<&Overwritten>) -> Option<String> {
        let removed_rows = replaced.iter().chain(overwritten.map(|old| &old.row));
        let details = replacements(removed_rows).into_iter().chain(self.forced_past.iter().cloned());
        details.reduce(|first, second| format!("{first}; {second}"))
    }

    fn effect(&self, id: SchemaId) -> Effect {
        let outcome = match self.import {
            Some(_) => ChangeKind::Imported,
            None if self.options.force => ChangeKind::RegisteredUnchecked,
            None => ChangeKind::Registered,
        };
        Effect {
            version: Some((self.version, id)),
            after: Some(self.candidate.keys().hash),
            schema: Some((self.candidate.keys().guid, self.candidate.content.schema_type)),
            ..Effect::new(&self.state.subject, outcome)
        }
    }

    /// Returns how many soft-deleted versions with the same id the transaction has room to remove. Each takes two
    /// actions, for its row and for the item that links the id to it. With references it takes a third, for an item
    /// that lists them, whose size is limited too. More than one such version exists only after explicit version
    /// numbers or an import. The next registration replaces the rest.
    fn most_replaced(&self) -> usize {
        let mut others = if self.import.is_some() { OTHER_ACTIONS_OF_IMPORT } else { OTHER_ACTIONS };
        if self.retry_state.approval().is_some() {
            others += Approval::ACTIONS;
        }

        let latest = self.targets.iter().filter(|target| target.must_be_latest).count();
        let room = MAX_ACTIONS.saturating_sub(others + latest + self.state.seen().feed_actions());
        if self.targets.is_empty() { room / 2 } else { (room / 3).min((MAX_REFERENCES / self.targets.len()).max(1)) }
    }
}
