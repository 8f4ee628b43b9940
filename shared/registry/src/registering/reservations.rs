//! What the attempts of one registration share. A lost race does not draw another id, nor write pins and chunks again.

use super::approve::Approval;
use crate::protocol::SubjectLock;
use crate::retry::{Abort, restart_unless};
use crate::{Registry, RegistryError};
use registrar_model::{SchemaId, Version};
use registrar_store::{Body, Intent, ProtocolStep, ReferenceTarget, StoreError};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// What a registration has claimed so far.
pub(super) struct Reservations {
    pub(super) lock: SubjectLock,
    taken: Mutex<ReservedItems>,
}

#[derive(Default)]
struct ReservedItems {
    id: Option<SchemaId>,
    intent: Option<Intent>,
    /// The targets of the intent, once all of them have their pins and notices.
    pinned: Option<Vec<ReferenceTarget>>,
    approval: Option<Box<Approval>>,
}

impl Reservations {
    pub(super) fn new(lock: SubjectLock) -> Self {
        Self { lock, taken: Mutex::default() }
    }

    /// The id that an earlier attempt has drawn.
    pub(super) fn drawn(&self) -> Option<SchemaId> {
        self.taken().id
    }

    pub(super) fn keep(&self, drawn: SchemaId) {
        self.taken().id = Some(drawn);
    }

    /// Makes the commit of this attempt remove a draft.
    pub(super) fn approve(&self, approval: Approval) {
        self.taken().approval = Some(Box::new(approval));
    }

    /// The draft that this attempt registers.
    pub(super) fn approval(&self) -> Option<Box<Approval>> {
        self.taken().approval.clone()
    }

    /// Everything belongs to the new version now.
    pub(super) fn committed(&self) {
        *self.taken() = ReservedItems::default();
    }

    /// The intent of an earlier attempt, if it has written all that `wanted` would.
    fn same_as(&self, wanted: &Intent, targets: &[ReferenceTarget]) -> Option<Intent> {
        let taken = self.taken();
        let earlier = taken.intent.clone()?;
        let has_same_pins = taken.pinned.as_deref() == Some(targets);
        let has_same_schema =
            (earlier.schema, earlier.hash, earlier.chunks) == (wanted.schema, wanted.hash, wanted.chunks);
        (has_same_pins && has_same_schema).then_some(earlier)
    }

    /// Attempts follow each other, so the mutex never waits.
    fn taken(&self) -> MutexGuard<'_, ReservedItems> {
        self.taken.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Registry {
    /// An open intent with all its pins and chunks: that of an earlier attempt, or `wanted`.
    pub(super) async fn claim_intent(
        &self,
        reservations: &Reservations,
        wanted: Intent,
        version: Version,
        targets: &[ReferenceTarget],
        body: Option<&Body>,
    ) -> Result<Intent, Abort> {
        if let Some(earlier) = reservations.same_as(&wanted, targets)
            && self.store.confirms(ProtocolStep::IntentAgain, self.store.is_open(&earlier).await?)
        {
            return Ok(earlier);
        }
        self.give_up_intent(reservations).await?;
        reservations.taken().intent = Some(wanted.clone());
        restart_unless(self.store.open_intent(&wanted, version, targets, body).await?)?;
        reservations.taken().pinned = Some(targets.to_vec());
        Ok(wanted)
    }

    /// Removes the pins and chunks of an earlier attempt.
    pub(super) async fn give_up_intent(&self, reservations: &Reservations) -> Result<(), StoreError> {
        reservations.taken().pinned = None;
        let intent = reservations.taken().intent.take();
        let Some(intent) = intent else { return Ok(()) };
        if !self.store.enabled(ProtocolStep::ClearOwn) {
            return Ok(());
        }
        Box::pin(self.store.clear_intent(&intent)).await
    }

    /// Ends a registration. If the table has failed, its intent stays, and a later registration clears it.
    pub(super) async fn release_reservations<T>(
        &self,
        reservations: &Reservations,
        response: Result<T, RegistryError>,
    ) -> Result<T, RegistryError> {
        if !matches!(response, Err(RegistryError::Store(_)))
            && let Err(error) = self.give_up_intent(reservations).await
        {
            tracing::warn!(%error, "an intent is left for a later registration to clear");
        }
        response
    }
}
