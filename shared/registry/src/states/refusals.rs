//! Refuses requests that use a disabled version, such as a schema that refers to one. Imports are exempt, because they
//! restore what another registry had.

use crate::protocol::SubjectState;
use crate::retry::{Abort, restart_unless};
use crate::schema::IncomingSchema;
use crate::{Registry, RegistryError};
use registrar_model::{Subject, Version};
use registrar_store::{Key, ProtocolStep, Target};

/// The way in which a refused request has tried to use a disabled version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DisabledUse {
    /// The request names a disabled version, or looks up its schema.
    Version(Subject, Version),
    /// The request registers the schema of a disabled version, or checks that schema's compatibility.
    Content(Subject, Version),
    /// The request asks for the latest version, and all live versions are disabled.
    All(Subject),
}

impl From<DisabledUse> for RegistryError {
    fn from(disabled: DisabledUse) -> Self {
        Self::Disabled(disabled)
    }
}

impl From<DisabledUse> for Abort {
    fn from(disabled: DisabledUse) -> Self {
        Self::Failed(disabled.into())
    }
}

impl IncomingSchema {
    /// Refuses a schema that refers directly to a disabled version, unless it is imported. An indirect reference to a
    /// disabled version is allowed.
    pub(crate) fn check_target_states(&self, state: &SubjectState) -> Result<(), RegistryError> {
        if state.mode().takes_ids() {
            return Ok(());
        }
        match self.resolved.disabled() {
            Some((target, _)) => Err(RegistryError::TargetDisabled(target.subject.clone(), target.version)),
            None => Ok(()),
        }
    }
}

impl Registry {
    /// Refuses to register a schema that refers to a disabled version. Before it refuses, it reads the subject and that
    /// version again, and restarts the attempt if either has changed, since an existing schema must not be refused.
    pub(crate) async fn refuse_disabled_target(
        &self,
        incoming: &IncomingSchema,
        state: &SubjectState,
    ) -> Result<(), Abort> {
        let Err(refusal) = incoming.check_target_states(state) else { return Ok(()) };
        Box::pin(self.confirm_disabled_target(incoming, state)).await?;
        Err(refusal.into())
    }

    async fn confirm_disabled_target(&self, incoming: &IncomingSchema, state: &SubjectState) -> Result<(), Abort> {
        self.confirm_unchanged(state).await?;
        let Some((Target { subject, version }, revision)) = incoming.resolved.disabled() else { return Ok(()) };
        let fetched = self.store.fetch([Key::Head(subject.clone()), Key::Version(subject.clone(), *version)]).await?;
        let head = fetched.head(subject)?;
        let is_same = fetched.version(subject, *version)?.is_some_and(|row| {
            row.created_at_revision == revision && row.is_live(&head) == incoming.resolved.is_live(subject, *version)
        });
        restart_unless(self.store.confirms(ProtocolStep::TargetAgain, is_same))
    }
}
