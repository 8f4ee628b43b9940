//! The dry run of a registration. It is the registration itself, without the commit, so the two cannot disagree.
//!
//! Check a new reason to refuse a registration before the commit. If it can be checked only during the commit, add the
//! same check to `dry_run_commit`.

use super::PendingWrites;
use super::reads::RegistrationReads;
use super::registration::Registration;
use crate::retry::Abort;
use crate::{
    ContentRuleError, DeniedOperation, RegisterOptions, RegisterPurpose, Registered, Registry, RegistryError,
    SchemaRequest,
};
use registrar_access::{Action, Resource};
use registrar_content_rules::Violation;
use registrar_model::Subject;
use registrar_store::{Body, StoreError};
use std::sync::{Arc, Mutex, PoisonError};

/// The result of a dry run: what a registration would do if it were made now.
#[derive(Debug)]
pub struct Validation {
    /// The response or error that the registration would get. A schema that has no id yet gets a placeholder.
    pub outcome: Result<Registered, RegistryError>,
    /// The result of the remaining checks if content rules refuse the schema, and otherwise `None`.
    pub without_rules: Option<Result<(), RegistryError>>,
    /// The places where the schema breaks content rules, both errors and warnings.
    pub violations: Vec<Violation>,
    /// Whether the caller may read the versions of the subject.
    pub is_readable: bool,
}

/// Collects the violations of content rules in a dry run, so that the run can go on to the other checks.
#[derive(Clone, Debug, Default)]
pub struct ViolationLog(Arc<Mutex<Vec<Violation>>>);

impl ViolationLog {
    /// Stores the violations, and returns the previous ones. Attempts follow each other, so the mutex never waits.
    pub(super) fn replace(&self, violations: Vec<Violation>) -> Vec<Violation> {
        std::mem::replace(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner), violations)
    }
}

impl Registry {
    /// Returns what [`Registry::register`] would respond now, and writes nothing. A refusal of the schema is part of
    /// the result. The call itself fails only for an error of the store, or if the subject is an alias.
    pub async fn validate(
        &self,
        subject: &Subject,
        request: SchemaRequest,
        options: RegisterOptions,
    ) -> Result<Validation, RegistryError> {
        let log = ViolationLog::default();
        let options = RegisterOptions { purpose: RegisterPurpose::Validate(log.clone()), ..options };
        let outcome = match Box::pin(self.register(subject, request, &options)).await {
            Err(RegistryError::Store(error)) if !matches!(error, StoreError::TooLarge(_)) => return Err(error.into()),
            Err(error @ RegistryError::Aliased(_)) => return Err(error),
            outcome => outcome,
        };
        let violations = log.replace(Vec::new());
        let (outcome, without_rules) = match ContentRuleError::of(subject, &violations) {
            Some(refusal) => (Err(refusal), Some(outcome.map(drop))),
            None => (outcome, None),
        };
        Ok(Validation { outcome, without_rules, violations, is_readable: self.sees(subject) })
    }

    /// Tries a registration without writing, like [`Registry::validate`], as if the `pending` writes had come first.
    pub async fn validate_after(
        &self,
        pending: PendingWrites,
        subject: &Subject,
        request: SchemaRequest,
        options: RegisterOptions,
    ) -> Result<Validation, RegistryError> {
        if pending.force && !pending.by_permitted_writer {
            self.require_permission(Action::RegisterUnchecked, Resource::Subject(subject))?;
        }
        let options = RegisterOptions {
            force: options.force || pending.force,
            allow_plain: options.allow_plain || pending.allow_plain,
            ..options
        };
        Self { pending: Some(pending.into()), ..self.clone() }.validate(subject, request, options).await
    }

    /// Refuses a schema that breaks a content rule of severity ERROR, and returns the warnings. For a validation, it
    /// records the violations instead of refusing, so that the later checks run too.
    pub(super) async fn check_content_rules(&self, registration: &mut Registration<'_>) -> Result<Vec<String>, Abort> {
        let Registration { state, candidate, incoming, options, forced_past, .. } = registration;
        let violations = self.violations(state, candidate, options.force).await?;
        forced_past.extend(super::forced::describe_overridden(&violations));

        let refusal = ContentRuleError::of(&state.subject, &violations);
        if refusal.is_some() {
            self.confirm_unchanged(state).await?;
            self.confirm_latest(&incoming.resolved).await?;
        }
        let warnings = violations.iter().filter(|one| !one.is_error()).map(ToString::to_string).collect();
        match (&options.purpose, refusal) {
            (RegisterPurpose::Validate(log), _) => drop(log.replace(violations)),
            (_, Some(refusal)) => return Err(refusal.into()),
            (_, None) => {}
        }
        Ok(warnings)
    }

    /// Makes the checks of a registration's commit without writing, such as that a schema id is left. It reads the
    /// subject again in place of the transaction's conditions.
    pub(super) async fn dry_run_commit(
        &self,
        registration: &Registration<'_>,
        reads: &RegistrationReads,
    ) -> Result<(), Abort> {
        let Registration { state, candidate, incoming, import, .. } = registration;
        Body::encode(&candidate.content, candidate.keys().hash, self.store.keys())?;
        self.check_import(registration, reads)?;
        let needs_id = import.is_none() && reads.ids.current().is_none();
        if needs_id && !self.store.has_ids_left(state.subject.context()).await? {
            return Err(DeniedOperation::IdsUsedUp(state.subject.clone(), self.store.id_range()).into());
        }
        self.confirm_latest(&incoming.resolved).await?;
        self.confirm_unchanged(state).await
    }
}
