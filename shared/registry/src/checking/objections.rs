//! Makes the compatibility endpoints run the checks that a registration runs before it compares schemas, in the same
//! order: whether the subject already has the schema, the content rules, and whether a referenced version is disabled.
//! A subject that uses neither rules nor version states needs no extra read.

use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::schema::{Candidate, ContentRead, IncomingSchema, Numbering, VersionFilter, VersionScope};
use crate::{CheckOptions, DisabledUse, Registry, RegistryError, SchemaRequest};
use registrar_model::{SchemaContent, Subject};

/// The schema that a client has posted to a compatibility endpoint, with the request and its options.
pub(super) struct SchemaToCheck<'a> {
    pub(super) request: &'a SchemaRequest,
    pub(super) options: CheckOptions,
    pub(super) incoming: IncomingSchema,
    /// The parsed schema that is compared. As in Confluent, the request's changes of tags are not in it.
    pub(super) candidate: Candidate,
}

impl Registry {
    /// Returns the messages of the content rules that would refuse to register the schema. It fails if the schema
    /// equals a disabled version or refers to one. A schema that a live version already has passes, and so does any
    /// schema in IMPORT mode.
    pub(super) async fn rule_violations(
        &self,
        state: &SubjectState,
        posted: &SchemaToCheck<'_>,
    ) -> Result<Vec<String>, RegistryError> {
        let meets_states = state.head.has_disabled || posted.incoming.resolved.disabled().is_some();
        if state.mode().takes_ids() || (!meets_states && state.rules_for(posted.incoming.schema_type)?.is_empty()) {
            return Ok(Vec::new());
        }
        let mut first = Some(state.clone());
        let objections = self.retry("check rules and states", || {
            let read = first.take();
            if read.is_none() {
                posted.candidate.references.clear();
            }
            async move {
                let state = match read {
                    Some(state) => state,
                    None => self.subject_state(&state.subject).await?,
                };
                self.try_objections(&state, posted).await
            }
        });
        Box::pin(objections).await
    }

    async fn try_objections(&self, state: &SubjectState, posted: &SchemaToCheck<'_>) -> Result<Vec<String>, Abort> {
        let before = if state.head.live > 0 { self.predecessor(&state.subject, &state.head).await? } else { None };
        let before = before.and_then(|row| row.content);
        let tagged = Box::pin(self.with_changed_tags(state, posted, before.as_ref())).await?;
        let own = tagged.as_ref().unwrap_or(&posted.candidate);
        let populated = own.with_inherited_contract(state.contract(), before.as_ref(), Numbering::Off)?;
        let complete = populated.as_ref().unwrap_or(own);
        let violations = self.violations(state, complete, false).await?;
        let broken: Vec<_> = violations.iter().filter(|one| one.is_error()).map(ToString::to_string).collect();
        let targets = posted.incoming.check_target_states(state);
        if !broken.is_empty() || targets.is_err() || state.head.has_disabled {
            let is_looked_up = populated.is_some() && state.contract().is_empty() && !posted.request.tags.is_any();
            for candidate in is_looked_up.then_some(own).into_iter().chain([complete]) {
                if self.has_content(state, candidate).await? {
                    return Ok(Vec::new());
                }
            }
        }
        if broken.is_empty() {
            targets?;
        }
        Ok(broken)
    }

    /// Returns the schema with the request's changes of tags applied, as a registration would store it, or `None` if
    /// the request has none. It also returns `None` if they cannot be applied, because Confluent's compatibility
    /// endpoints ignore changes of tags.
    async fn with_changed_tags(
        &self,
        state: &SubjectState,
        posted: &SchemaToCheck<'_>,
        before: Option<&SchemaContent>,
    ) -> Result<Option<Candidate>, RegistryError> {
        let tags = &posted.request.tags;
        if !tags.is_any() {
            return Ok(None);
        }

        let changed = async {
            let mut incoming = posted.incoming.clone();
            if tags.has_edits() {
                incoming = incoming.tagged(&tags.edits())?;
            }
            if let Some(before) = before
                && tags.propagate
                && self.sees(&state.subject)
            {
                incoming = self.with_tags_of(&state.subject, incoming, before).await?;
            }
            self.stored_form(&incoming, state, posted.options).await
        };

        match changed.await {
            Err(RegistryError::InvalidSchema(_)) => Ok(None),
            changed => changed.map(Some),
        }
    }

    /// Returns whether a registration of the candidate would return a version that the subject has.
    pub(super) async fn is_existing_version(
        &self,
        subject: &Subject,
        candidate: &Candidate,
    ) -> Result<bool, RegistryError> {
        let attempt = || async {
            let state = self.subject_state(subject).await?;
            let before = if state.head.live > 0 { self.predecessor(subject, &state.head).await? } else { None };
            let before = before.and_then(|row| row.content);
            let complete = candidate.with_inherited_contract(state.contract(), before.as_ref(), Numbering::Off)?;

            for form in std::iter::once(candidate).chain(&complete) {
                if self.has_content(&state, form).await? {
                    return Ok(true);
                }
            }
            Ok(false)
        };
        self.retry("look a checked schema up", attempt).await
    }

    /// Returns whether a live version of the subject has the candidate's schema. Fails if a disabled version has it.
    async fn has_content(&self, state: &SubjectState, candidate: &Candidate) -> Result<bool, Abort> {
        let lookup = self.store.lookup(&state.subject, candidate.keys().equality).await?;
        let read = ContentRead { state: state.clone(), candidate: candidate.clone(), lookup };
        let found = self.find(&read, VersionFilter::any(VersionScope::Live)).await?;
        match read.disabled_equal(found.as_ref()) {
            Some(version) => Err(DisabledUse::Content(state.subject.clone(), version).into()),
            None => Ok(found.is_some()),
        }
    }
}
