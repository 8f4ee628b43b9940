//! Handles the permanent delete of a subject with an empty name, such as `:.ctx:`, which removes the mode and
//! configuration of its context (rest-api.md §6.7).

use super::{SettingTarget, effects};
use crate::retry::Abort;
use crate::{DeniedOperation, Registry};
use registrar_access::{Action, Resource};
use registrar_model::Subject;
use registrar_store::SettingsPart;

impl Registry {
    /// Removes the mode and configuration of the context that `subject`, such as `:.ctx:`, stands for. The caller needs
    /// the permission to change each one that is set. For the top level and `.__GLOBAL`, this does nothing.
    pub(crate) async fn delete_context_settings(&self, subject: &Subject) -> Result<(), Abort> {
        let target @ SettingTarget::Context(_) = SettingTarget::of(Some(subject)) else { return Ok(()) };
        let settings = self.scope_settings(&target).await?;
        if settings.mode().is_read_only() {
            self.confirm_scope_unchanged(&settings).await?;
            return Err(DeniedOperation::ReadOnly(target.subject()).into());
        }
        let SettingsPart { config, mode, .. } = settings.own();
        let mut removed = Vec::new();
        if config.is_some() {
            self.require_permission(Action::UpdateConfig, Resource::of_scope(subject))?;
            removed.extend(effects::of_config(target.subject(), config.as_deref(), None));
        }
        if mode.is_some() {
            self.require_permission(Action::UpdateMode, Resource::of_scope(subject))?;
            self.check_mutable()?;
            removed.extend(effects::of_mode(target.subject(), *mode, None));
        }
        if removed.is_empty() {
            return Ok(());
        }
        self.change_scope(settings, removed, |part| (part.config, part.mode) = (None, None)).await
    }
}
