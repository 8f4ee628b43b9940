//! Approves a draft, a schema that waits for approval. That is an ordinary registration whose transaction also removes
//! the draft (`docs/guides/versions.md`).

use super::prepared_schema::stored_references;
use super::retry_state::RetryState;
use crate::drafts::{DraftsRead, removal};
use crate::retry::{Abort, restart_unless};
use crate::{DraftError, PendingResponse, RegisterOptions, Registered, Registry, RegistryError, SchemaRequest};
use registrar_access::{Action, Resource};
use registrar_model::{ChangeKind, SchemaContent, SchemaId, Subject, Version};
use registrar_store::{
    Draft, DraftEntry, DraftList, DraftNumber, Effect, Plan, ProtocolStep, remove_draft, take_draft,
};

/// A draft that is being approved, with the subject's list of drafts as it was read.
#[derive(Clone)]
pub(super) struct Approval {
    subject: Subject,
    list: DraftList,
    entry: DraftEntry,
}

impl Approval {
    /// The number of writes that an approval adds to a transaction: the subject's list of drafts, its entry in the
    /// index, the draft's content, and the two items of an audit event.
    pub(super) const ACTIONS: usize = 5;

    /// Adds the removal of the approved draft to `plan`, the transaction that registers it. Returns the approval's
    /// audit event.
    pub(super) fn join(&self, plan: &mut Plan, version: Version, id: SchemaId) -> Effect {
        take_draft(plan, &self.subject, &self.list, self.entry.number);
        self.effect(version, id)
    }

    fn effect(&self, version: Version, id: SchemaId) -> Effect {
        Effect { version: Some((version, id)), ..removal(&self.subject, &self.entry, ChangeKind::DraftApproved) }
    }
}

impl Registry {
    /// Registers a draft with every check of [`Registry::register`], and removes it in the same transaction. If a
    /// version already has the draft's content, that version is returned and only the draft is removed. A refusal
    /// leaves the draft as it is.
    pub async fn approve_draft(
        &self,
        subject: &Subject,
        number: DraftNumber,
        options: &RegisterOptions,
    ) -> Result<Registered, RegistryError> {
        self.require_permission(Action::RegisterSchema, Resource::Subject(subject))?;
        let retry_state = RetryState::new(self.lock(subject).await?);
        let response =
            self.retry("approve a draft", || Box::pin(self.try_approve(subject, number, options, &retry_state)));
        self.release_retry_state(&retry_state, response.await).await
    }

    async fn try_approve(
        &self,
        subject: &Subject,
        number: DraftNumber,
        options: &RegisterOptions,
        retry_state: &RetryState,
    ) -> Result<Registered, Abort> {
        let read = self.read_drafts(subject, Some(number)).await?;
        self.check_drafts_mode(&read.state).await?;
        let draft = self.listed_draft(subject, &read.list, &read.fetched, number)?;
        let is_author = self.principal().is_some_and(|caller| draft.entry.author.as_deref() == Some(caller));
        if is_author && !self.settings.self_approval {
            return Err(DraftError::OwnDraft(subject.clone(), number).into());
        }
        self.check_name(subject)?;
        match Box::pin(self.register_draft(read, draft, options, retry_state)).await {
            Err(Abort::Failed(refusal)) if !matches!(refusal, RegistryError::Store(_)) => {
                // A number is never given again, so a draft that is still there was there at the moment of the refusal.
                let is_there = self.store.drafts(subject).await?.entry(number).is_some();
                restart_unless(self.store.confirms(ProtocolStep::DraftAgain, is_there))?;
                Err(refusal.into())
            }
            outcome => outcome,
        }
    }

    async fn register_draft(
        &self,
        DraftsRead { state, list, .. }: DraftsRead,
        Draft { entry, content }: Draft,
        options: &RegisterOptions,
        retry_state: &RetryState,
    ) -> Result<Registered, Abort> {
        let mut request = request_of(content);
        self.settings.restrict(&mut request);
        let approval = Approval { subject: state.subject.clone(), list, entry };
        retry_state.approve(approval.clone());
        let registered = Box::pin(self.try_register(&state.subject, &request, options, retry_state)).await?;
        if registered.is_new || !options.purpose.commits() {
            return Ok(registered);
        }
        // The head was read before the version was found. If it is unchanged at the commit, the version is still live.
        self.check_response_size(|| Ok(PendingResponse::Registered(registered.clone().into())))?;
        let plan = remove_draft(state.seen(), &approval.list, approval.entry.number);
        self.commit_subject_change(&state, plan, vec![approval.effect(registered.version, registered.id)]).await?;
        Ok(registered)
    }
}

fn request_of(content: SchemaContent) -> SchemaRequest {
    SchemaRequest {
        schema_type: Some(content.schema_type.name().to_owned()),
        references: stored_references(&content),
        schema: Some(content.text),
        metadata: content.metadata,
        rule_set: content.rule_set,
        ..SchemaRequest::default()
    }
}
