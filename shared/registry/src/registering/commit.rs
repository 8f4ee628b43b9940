//! Writes a new version to the table. Supporting items are written first where they are needed, such as the search
//! index entry, the id counter, the records of references and the chunks of a large schema. One transaction then
//! creates the version (`docs/internals/storage.md`). In a data folder, that transaction can write the supporting items
//! too (`docs/internals/embedded.md`).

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
use registrar_formats::search::hint_of;
use registrar_metrics::{Label, Metric};
use registrar_model::{ChangeKind, SchemaId};
use registrar_store::table::limits::MAX_ACTIONS;
use registrar_store::{
    Body, DeletedRow, Effect, Intent, IntentId, JoinedWrites, Key, NewVersion, Overwritten, ProtocolStep, StoreError,
    Target, new_version,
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

/// What the transaction of a registration is built from, apart from its id and its supporting items.
struct CommitParts {
    reads: RegistrationReads,
    body: Body,
    overwritten: Option<Overwritten>,
    replaced: Vec<DeletedRow>,
}

/// Where the schema id of a new version comes from.
enum IdSource {
    /// An import names the id.
    Import(SchemaId),
    /// The content has the id already, or an earlier attempt has drawn it.
    Known(SchemaId),
    /// The id is the next one of the counter.
    Counter,
}

impl Registry {
    /// Writes a version that has passed all checks, and returns its id.
    pub(super) async fn commit_registration(
        &self,
        registration: &Registration<'_>,
        mut reads: RegistrationReads,
    ) -> Result<SchemaId, Abort> {
        let Registration { state, candidate, .. } = registration;
        if !state.has_layout() || !self.store.has_seen_layout() {
            Box::pin(self.store.check_layout(true)).await?;
        }
        self.choose_first_id().await?;
        let body = Body::encode(&candidate.content, candidate.keys().hash, self.store.keys())?;

        let writing = self.store.begin_writing_registration();
        let joins_writes = writing.joins_writes();

        // To save a round trip, a separate search hint is written in parallel with another call: the read of the share
        // if the schema has an id, and otherwise the write of the counter.
        let is_hint_early = !joins_writes && reads.ids.is_known() && registration.import.is_none();
        try_join(self.read_share(registration, &mut reads), self.write_hint_if(is_hint_early, registration)).await?;

        let overwritten = self.read_overwritten(registration, &mut reads).await?;
        let replaced = self.find_replaced_versions(registration, &mut reads).await?;
        let parts = CommitParts { reads, body, overwritten, replaced };
        if joins_writes && let Some(id) = Box::pin(self.commit_joined(registration, &parts)).await? {
            return Ok(id);
        }

        let hint_write = self.write_hint_if(!is_hint_early, registration).err_into();
        let (id, ()) = try_join(self.take_id(registration, &parts.reads), hint_write).await?;
        let intent = self.write_intent(registration, &parts, id).await?;
        self.commit_version(registration, &parts, id, intent.as_ref(), JoinedWrites::default()).await?;
        Ok(id)
    }

    /// Writes the version and its supporting items in one transaction, and returns its id. Returns `None` if they have
    /// to be written separately, as after another registration has taken the id. That costs less than a new attempt.
    async fn commit_joined(
        &self,
        registration: &Registration<'_>,
        parts: &CommitParts,
    ) -> Result<Option<SchemaId>, Abort> {
        let Registration { state, candidate, targets, version, retry_state, .. } = registration;
        self.give_up_intent(retry_state).await?;

        let mut joined = JoinedWrites::default();
        if let Some(hint) = self.hint_or_note_missing(registration).await? {
            joined.put_search_hint(&state.subject, candidate.keys().equality, hint);
        }
        let Some(id) = self.join_id(&mut joined, registration, &parts.reads).await? else { return Ok(None) };
        let intent = self.needed_intent(registration, parts, id);
        if let Some(intent) = &intent {
            self.store.join_intent(&mut joined, intent, *version, targets, &parts.body).await;
        }

        match self.commit_version(registration, parts, id, intent.as_ref(), joined).await {
            Ok(()) => Ok(Some(id)),
            Err(Abort::Conflict) => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// Commits the transaction that creates the version. Its supporting items must be in the table, or in `joined`.
    async fn commit_version(
        &self,
        registration: &Registration<'_>,
        parts: &CommitParts,
        id: SchemaId,
        intent: Option<&Intent>,
        joined: JoinedWrites,
    ) -> Result<(), Abort> {
        let Registration { state, candidate, targets, version, retry_state, .. } = registration;
        let CommitParts { reads, body, overwritten, replaced } = parts;
        let mut plan = new_version(&NewVersion {
            seen: state.seen(),
            version: *version,
            id,
            body,
            schema_type: candidate.content.schema_type,
            keys: candidate.keys(),
            written: self.written(),
            first_written: self.first_written(overwritten.as_ref().map(|old| &old.row.row)),
            created_by: self.author(),
            ids: &reads.ids,
            lookup: reads.lookup.as_ref(),
            replaced,
            overwritten: overwritten.as_ref(),
            targets,
            intent,
            pins_per_commit: self.store.pins_per_commit(),
        })?;
        plan.join(joined);

        let detail = registration.audit_detail(replaced, overwritten.as_ref());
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
        Ok(())
    }

    /// Stores a first id from the clock, if this registry needs one and has no ids yet.
    pub(crate) async fn choose_first_id(&self) -> Result<(), StoreError> {
        if self.settings.may_replace_another && !self.settings.exact_confluent {
            Box::pin(self.store.choose_first_id()).await?;
        }
        Ok(())
    }

    /// Reads the *share*, the item that counts this subject's uses of the schema's id, into `reads` if the transaction
    /// needs it.
    async fn read_share(
        &self,
        registration: &Registration<'_>,
        reads: &mut RegistrationReads,
    ) -> Result<(), StoreError> {
        if reads.ids.is_known() || reads.overwritten.as_ref().is_some_and(|row| row.in_share) {
            let subject = &registration.state.subject;
            let hash = registration.candidate.keys().hash;
            reads.ids.share = self.store.fetch([Key::share(subject, hash)]).await?.share(subject, hash)?;
        }
        Ok(())
    }

    /// If `is_due`, writes the schema's search hint. Each attempt writes anew, since a permanent delete may have removed
    /// the hint.
    async fn write_hint_if(&self, is_due: bool, registration: &Registration<'_>) -> Result<(), StoreError> {
        if is_due && let Some(hint) = self.hint_or_note_missing(registration).await? {
            let Registration { state, candidate, .. } = registration;
            Box::pin(self.store.put_search_hint(&state.subject, candidate.keys().equality, hint)).await?;
        }
        Ok(())
    }

    /// Returns the schema's search hint, a summary that searches read first. With the search off, it records that a
    /// hint is missing, and returns `None`.
    async fn hint_or_note_missing(&self, registration: &Registration<'_>) -> Result<Option<Vec<u8>>, StoreError> {
        if !self.settings.search {
            Box::pin(self.store.note_missing_hint()).await?;
            return Ok(None);
        }
        // An import is not validated, so its stored text may be read back as another schema.
        let Registration { candidate, import, .. } = registration;
        Ok(Some(if import.is_some() { hint_of(&candidate.content) } else { candidate.search_hint() }))
    }

    /// Writes a record (pin) for each of the schema's references, and the chunks of a large schema, ahead of the
    /// transaction. Returns the *intent*, the item that lists them, or `None` if the schema needs neither.
    async fn write_intent(
        &self,
        registration: &Registration<'_>,
        parts: &CommitParts,
        id: SchemaId,
    ) -> Result<Option<Intent>, Abort> {
        let Registration { targets, version, retry_state, .. } = registration;
        let Some(wanted) = self.needed_intent(registration, parts, id) else {
            self.give_up_intent(retry_state).await?;
            return Ok(None);
        };
        Box::pin(self.claim_intent(retry_state, wanted, *version, targets, Some(&parts.body))).await.map(Some)
    }

    /// Returns a new list of the pins and chunks that the version needs with this `id`, or `None` if it needs neither.
    fn needed_intent(&self, registration: &Registration<'_>, parts: &CommitParts, id: SchemaId) -> Option<Intent> {
        let Registration { state, candidate, targets, .. } = registration;
        let chunks = if parts.reads.ids.has(id) { 0 } else { parts.body.chunk_count() };
        (!targets.is_empty() || chunks > 0).then(|| Intent {
            id: IntentId::new(self.store.runtime()),
            subject: state.subject.clone(),
            schema: id,
            hash: candidate.keys().hash,
            targets: targets.iter().map(|target| target.target.clone()).collect(),
            chunks,
        })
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

    /// Decides where the new version's schema id comes from. Later attempts reuse a new id while it is free.
    fn id_source(&self, registration: &Registration<'_>, reads: &RegistrationReads) -> IdSource {
        if let Some(id) = registration.import {
            return IdSource::Import(id);
        }

        // A restore may have raised the floor since an earlier attempt.
        let is_free = self.store.confirms(ProtocolStep::IdAgain, reads.taken_by.is_none());
        let drawn = registration.retry_state.drawn().filter(|&id| is_free && self.store.id_range().contains(id));
        reads.ids.current().or(drawn).map_or(IdSource::Counter, IdSource::Known)
    }

    /// Returns the new version's schema id, after writing it to the counter and recording its context.
    async fn take_id(&self, registration: &Registration<'_>, reads: &RegistrationReads) -> Result<SchemaId, Abort> {
        let subject = &registration.state.subject;
        let note = self.note_context(registration);
        match self.id_source(registration, reads) {
            IdSource::Import(id) => {
                try_join(self.store.raise_counter(subject.context(), id), note).await?;
                Ok(id)
            }
            IdSource::Known(id) => {
                // A known fingerprint does not prove that the context record exists: it may be of a subject that is
                // being swept.
                note.await?;
                Ok(id)
            }
            IdSource::Counter => {
                let (fresh, ()) = try_join(self.store.next_id(subject.context()), note).await?;
                let fresh = fresh.ok_or_else(|| DeniedOperation::IdsUsedUp(subject.clone(), self.store.id_range()))?;
                registration.retry_state.keep(fresh);
                Ok(fresh)
            }
        }
    }

    /// Returns the new version's schema id, and adds the writes of [`Registry::take_id`] to `joined`. Returns `None` if
    /// the counter has no id ready.
    async fn join_id(
        &self,
        joined: &mut JoinedWrites,
        registration: &Registration<'_>,
        reads: &RegistrationReads,
    ) -> Result<Option<SchemaId>, StoreError> {
        let context = registration.state.subject.context();
        if let Some(revision) = registration.context_revision_to_note() {
            self.store.join_context_note(joined, context, revision).await?;
        }
        match self.id_source(registration, reads) {
            IdSource::Import(id) => self.store.join_counter_raise(joined, context, id).await.map(|()| Some(id)),
            IdSource::Known(id) => Ok(Some(id)),
            IdSource::Counter => self.store.join_next_id(joined, context).await,
        }
    }

    /// Records that a named context exists, before the first version of a subject, which may be the context's first.
    async fn note_context(&self, registration: &Registration<'_>) -> Result<(), StoreError> {
        let Some(revision) = registration.context_revision_to_note() else { return Ok(()) };
        self.store.note_context(registration.state.subject.context(), revision).await
    }
}

/// Describes for the audit event which versions a registration removes permanently, or returns `None` if it removes
/// none.
fn replacements<'a>(rows: impl Iterator<Item = &'a DeletedRow>) -> Option<String> {
    let each: Vec<_> = rows.map(|old| format!("version {} with id {}", old.row.version, old.row.id)).collect();
    (!each.is_empty()).then(|| format!("replaces {}", each.join(", ")))
}

impl Registration<'_> {
    /// Returns the revision of the context's settings, if this is the first version of a subject in a named context.
    fn context_revision_to_note(&self) -> Option<u64> {
        self.state.context_revision().filter(|_| self.state.head.total == 0)
    }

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
