//! Reads, sets and deletes the mode, such as READONLY, of a subject, a context or the registry
//! (rest-api.md §4.6, §6.5). A target of `None` means the registry's top level.

use super::config::check_target;
use super::{Precondition, SettingStamp, SettingTarget, effects};
use crate::retry::Abort;
use crate::{DeniedOperation, InvalidMode, Registry, RegistryError};
use registrar_access::Action;
use registrar_model::{ContextName, Mode, Subject, Update};

impl Registry {
    /// The mode set at `target`, or, with `default_to_global`, the one in force there.
    pub async fn mode(&self, target: Option<&Subject>, default_to_global: bool) -> Result<Mode, RegistryError> {
        Ok(self.stamped_mode(target, default_to_global).await?.0)
    }

    /// Reads a mode like [`Registry::mode`]. It also returns a hash of the mode that is stored at `target`, which a
    /// conditional write can name.
    pub async fn stamped_mode(
        &self,
        target: Option<&Subject>,
        default_to_global: bool,
    ) -> Result<(Mode, SettingStamp), RegistryError> {
        let target = SettingTarget::of(target);
        let (own, otherwise) = if let SettingTarget::Subject(subject) = &target {
            let state = self.subject_state(subject).await?;
            let global = subject.context().is_global();
            let in_force = if default_to_global { state.mode() } else { Mode::ReadWrite };
            (state.head.mode, (default_to_global || global).then_some(in_force))
        } else {
            let settings = self.scope_settings(&target).await?;
            let always = !matches!(target, SettingTarget::Context(_));
            let inherited = if default_to_global { settings.mode() } else { Mode::ReadWrite };
            (settings.own().mode, (default_to_global || always).then_some(inherited))
        };
        let not_set = || RegistryError::ModeNotSet(target.subject().unwrap_or_else(|| Subject::parse("")));
        Ok((own.or(otherwise).ok_or_else(not_set)?, SettingStamp::of_mode(own)))
    }

    /// Sets the mode of `target`, or removes it with `Update::Clear`. `Update::Keep` means that the request names no
    /// mode, which is error 42204. Without `force`, a switch to IMPORT is refused if there are live versions. With
    /// `REGISTRAR_EXACT_CONFLUENT`, it then also deletes the soft-deleted ones permanently.
    pub async fn set_mode(
        &self,
        target: Option<&Subject>,
        update: Update<String>,
        force: bool,
    ) -> Result<(), RegistryError> {
        check_target(target)?;
        let target = SettingTarget::of(target);
        let mode = match update {
            Update::Keep => return Err(RegistryError::InvalidMode(InvalidMode::Unknown)),
            Update::Clear => None,
            Update::Set(name) => Some(Mode::parse(&name).ok_or(RegistryError::InvalidMode(InvalidMode::Unknown))?),
        };
        if mode == Some(Mode::Forward) && target != SettingTarget::Global {
            return Err(RegistryError::InvalidMode(InvalidMode::ForwardNotGlobal));
        }
        self.check_mutable()?;
        let _lock = self.lock_target(&target).await?;
        self.retry("change a mode", || Box::pin(self.try_set_mode(&target, mode, force))).await
    }

    pub(super) fn check_mutable(&self) -> Result<(), RegistryError> {
        if self.settings.mode_mutability { Ok(()) } else { Err(DeniedOperation::ModeImmutable.into()) }
    }

    async fn try_set_mode(&self, target: &SettingTarget, mode: Option<Mode>, force: bool) -> Result<(), Abort> {
        let SettingTarget::Subject(subject) = target else {
            let settings = self.scope_settings(target).await?;
            self.check_mode_precondition(settings.own().mode)?;
            if mode == Some(Mode::Import) && settings.mode() != Mode::Import && !force {
                self.clear_for_import(target).await?;
            }
            let effects = effects::of_mode(target.subject(), settings.own().mode, mode);
            return self.change_scope(settings, effects, |part| part.mode = mode).await;
        };
        let state = self.subject_state(subject).await?;
        self.check_mode_precondition(state.head.mode)?;
        self.sweep_first(subject, &state.head).await?;
        if mode == Some(Mode::Import) && state.mode() != Mode::Import && !force && state.head.total > 0 {
            if self.settings.exact_confluent {
                return self.clear_subject(&state, Mode::Import).await;
            }
            self.check_no_live_version(&state).await?;
        }
        if state.head.mode == mode {
            return Ok(());
        }
        let effects = effects::of_mode(target.subject(), state.head.mode, mode);
        self.write_settings(&state, state.head.config.as_deref(), mode, effects).await
    }

    /// Removes the mode of `target`, and returns it. With `recursive`, the subjects of a context lose their modes too.
    ///
    /// If no mode was set, the top level and `.__GLOBAL` return READWRITE. Any other target then returns `None` with
    /// `recursive`, and fails with `SubjectNotFound` without it.
    pub async fn delete_mode(&self, target: Option<&Subject>, recursive: bool) -> Result<Option<Mode>, RegistryError> {
        self.check_mutable()?;
        let named = target.cloned();
        let target = SettingTarget::of(target);
        if recursive {
            match &target {
                SettingTarget::Top => self.delete_modes_within(&target, &ContextName::default_context()).await?,
                SettingTarget::Context(subject) => self.delete_modes_within(&target, subject.context()).await?,
                SettingTarget::Global | SettingTarget::Subject(_) => {}
            }
        }
        let old = self.delete_own_mode(&target).await?;
        match (old, target) {
            (Some(mode), _) => Ok(Some(mode)),
            (None, SettingTarget::Top | SettingTarget::Global) => Ok(Some(Mode::ReadWrite)),
            (None, _) if recursive => Ok(None),
            (None, _) => Err(RegistryError::SubjectNotFound(named.unwrap_or_else(|| Subject::parse("")))),
        }
    }

    async fn delete_own_mode(&self, target: &SettingTarget) -> Result<Option<Mode>, RegistryError> {
        let _lock = self.lock_target(target).await?;
        self.retry("delete a mode", || self.try_delete_mode(target)).await
    }

    async fn try_delete_mode(&self, target: &SettingTarget) -> Result<Option<Mode>, Abort> {
        let SettingTarget::Subject(subject) = target else {
            let settings = self.scope_settings(target).await?;
            let old = settings.own().mode;
            self.check_mode_precondition(old)?;
            if old.is_some() {
                self.change_scope(settings, effects::of_mode(target.subject(), old, None), |part| part.mode = None)
                    .await?;
            }
            return Ok(old);
        };
        let state = self.subject_state(subject).await?;
        let old = state.head.mode;
        self.check_mode_precondition(old)?;
        if old.is_some() {
            self.write_settings(
                &state,
                state.head.config.as_deref(),
                None,
                effects::of_mode(target.subject(), old, None),
            )
            .await?;
        }
        Ok(old)
    }

    /// Removes the modes of all subjects in a context, one by one. A repeated request finishes an interrupted one.
    async fn delete_modes_within(&self, target: &SettingTarget, context: &ContextName) -> Result<(), RegistryError> {
        // A precondition is about the mode of the target. One that fails already must leave the other modes alone.
        if self.precondition.is_some() {
            self.check_mode_precondition(self.scope_settings(target).await?.own().mode)?;
        }
        let unconditional = self.clone().with_precondition(Precondition::default());
        let mut entries = self.store.directory(context, "").await?;
        entries.retain(|entry| entry.has_mode);
        entries.iter().try_for_each(|entry| self.demand_found(Action::UpdateMode, &entry.subject))?;
        for entry in entries {
            unconditional.delete_own_mode(&SettingTarget::Subject(entry.subject)).await?;
        }
        Ok(())
    }
}
