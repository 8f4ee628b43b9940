//! Reads, sets and deletes the configuration of a subject, a context or the registry (rest-api.md §4.5, §6.10). A
//! target of `None` means the registry's top level.

use super::{SettingStamp, SettingTarget, effects};
use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::{DeniedOperation, Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{Config, ConfigUpdate, Inheritance, Mode, Subject, Update};
use registrar_store::{Effect, SubjectSettings, set_subject_settings, stored_size};

/// The size limit of a stored configuration in bytes, including its default and override metadata and rules.
const MAX_CONFIG_BYTES: usize = 65_536;

/// A configuration before and after a change; `None` if none is set.
struct ConfigChange {
    old: Option<Config>,
    new: Option<Config>,
}

impl Registry {
    /// The configuration set at `target`, or, with `default_to_global`, the one in force there. The level is always
    /// filled in.
    pub async fn config(&self, target: Option<&Subject>, default_to_global: bool) -> Result<Config, RegistryError> {
        Ok(self.stamped_config(target, default_to_global).await?.0)
    }

    /// Reads a configuration like [`Registry::config`]. It also returns a hash of the configuration that is stored at
    /// `target`, which a conditional write can name.
    pub async fn stamped_config(
        &self,
        target: Option<&Subject>,
        default_to_global: bool,
    ) -> Result<(Config, SettingStamp), RegistryError> {
        let target = SettingTarget::of(target);
        let (own, in_force) = if let SettingTarget::Subject(subject) = &target {
            let state = self.subject_state(subject).await?;
            (state.own_config(), state.config(&self.settings))
        } else {
            let settings = self.scope_settings(&target).await?;
            (settings.own_config(), settings.config_in_force())
        };

        let stamp = SettingStamp::of_config(own.as_ref());
        let config = match (own, target) {
            _ if default_to_global => in_force,
            (Some(own), _) => own,
            (None, SettingTarget::Subject(scope) | SettingTarget::Context(scope)) if !scope.context().is_global() => {
                return Err(RegistryError::ConfigNotSet(scope));
            }
            (None, _) => Config::default(),
        };
        Ok((self.as_shown(config), stamp))
    }

    /// Returns a configuration as Confluent's server shows it. A missing level is the server's default, even if another
    /// one is inherited.
    fn as_shown(&self, config: Config) -> Config {
        let level = config.level.or(Some(self.settings.default_level));
        Config { level, inheritance: Inheritance::default(), ..config }
    }

    /// Applies `update` to the configuration of `target`, and returns the stored result, without defaults or inherited
    /// members. The subject need not exist. An update that sets nothing creates no configuration.
    pub async fn set_config(
        &self,
        target: Option<&Subject>,
        mut update: ConfigUpdate,
    ) -> Result<Config, RegistryError> {
        self.settings.restrict_config(&mut update);
        for rules in [&update.default_rule_set, &update.override_rule_set] {
            if let Update::Set(rules) = rules {
                rules.validate().map_err(RegistryError::InvalidRuleSet)?;
            }
        }
        check_target(target)?;
        for alias in [&update.alias, &update.alias_for_deks] {
            if let (Some(subject), Update::Set(alias)) = (target, alias)
                && !alias.is_empty()
            {
                // The requests of others follow the alias, with their own permissions.
                self.require_permission(Action::UpdateConfig, Resource::Subject(&subject.alias_target(alias)))?;
            }
        }
        let target = SettingTarget::of(target);
        let _lock = self.lock_target(&target).await?;
        let change = |old: Option<Config>| Some(update.clone().apply(old.unwrap_or_default()));
        let changed = self.retry("change a configuration", || self.change_config(&target, change)).await?;
        Ok(changed.new.unwrap_or_default())
    }

    /// Removes the configuration of `target`, and returns it with its level filled in. It fails if a subject or context
    /// has none, whereas the top level and `.__GLOBAL` then return the default level.
    pub async fn delete_config(&self, target: Option<&Subject>) -> Result<Config, RegistryError> {
        let subject = target.cloned();
        let target = SettingTarget::of(target);
        let _lock = self.lock_target(&target).await?;
        let changed = self.retry("delete a configuration", || self.change_config(&target, |_| None)).await?;
        match (changed.old, target) {
            (Some(old), _) => Ok(self.as_shown(old)),
            (None, SettingTarget::Top | SettingTarget::Global) => Ok(self.as_shown(Config::default())),
            (None, _) => Err(RegistryError::SubjectNotFound(subject.unwrap_or_else(|| Subject::parse("")))),
        }
    }

    /// Makes one attempt to replace the target's own configuration with the result of `change`. `None` stands for no
    /// configuration. Nothing is written if the target has none before, and none or an empty one after.
    async fn change_config(
        &self,
        target: &SettingTarget,
        change: impl Fn(Option<Config>) -> Option<Config>,
    ) -> Result<ConfigChange, Abort> {
        match target {
            SettingTarget::Subject(subject) => self.change_subject_config(subject, change).await,
            _ => self.change_scope_config(target, change).await,
        }
    }

    /// Applies `change` to the configuration of the registry or of a context, which is stored in settings items.
    async fn change_scope_config(
        &self,
        target: &SettingTarget,
        change: impl Fn(Option<Config>) -> Option<Config>,
    ) -> Result<ConfigChange, Abort> {
        let settings = self.scope_settings(target).await?;
        let old = settings.own_config();
        self.check_config_precondition(old.as_ref())?;
        let new = change(old.clone());
        check_size(new.as_ref())?;

        // The top level always has a configuration that can be removed: the server's defaults.
        if (new.is_some() || old.is_some() || *target == SettingTarget::Top) && settings.mode().is_read_only() {
            self.confirm_scope_unchanged(&settings).await?;
            return Err(DeniedOperation::ReadOnly(target.subject()).into());
        }
        self.check_config_response_size(old.as_ref(), new.as_ref())?;

        if needs_write(old.as_ref(), new.as_ref()) {
            self.refuse_plain_scope(&settings, new.as_ref()).await?;
            self.require_layout_for(new.as_ref(), settings.layout()).await?;
            let stored = new.clone();
            let effects = effects::of_config(target.subject(), old.as_ref(), new.as_ref());
            self.change_scope(settings, effects, |part| part.config = stored.map(Box::new)).await?;
        }
        Ok(ConfigChange { old, new })
    }

    /// Applies `change` to a subject's configuration, which is stored with its state.
    async fn change_subject_config(
        &self,
        subject: &Subject,
        change: impl Fn(Option<Config>) -> Option<Config>,
    ) -> Result<ConfigChange, Abort> {
        let state = self.subject_state(subject).await?;
        let old = state.own_config();
        self.check_config_precondition(old.as_ref())?;
        let new = change(old.clone());
        check_size(new.as_ref())?;

        if new.is_none() && old.is_none() {
            return Ok(ConfigChange { old, new });
        }
        if state.mode().is_read_only() {
            self.confirm_unchanged(&state).await?;
            return Err(DeniedOperation::ReadOnly(Some(subject.clone())).into());
        }
        self.check_config_response_size(old.as_ref(), new.as_ref())?;

        if needs_write(old.as_ref(), new.as_ref()) {
            Box::pin(self.refuse_plain_subject(&state, new.as_ref())).await?;
            self.require_layout_for(new.as_ref(), state.layout()).await?;
            let effects = effects::of_config(Some(subject.clone()), old.as_ref(), new.as_ref());
            self.write_settings(&state, new.as_ref(), state.head.mode, effects).await?;
        }
        Ok(ConfigChange { old, new })
    }

    /// Commits `config` and `mode` as the subject's own settings, with audit events for `effects`.
    pub(crate) async fn write_settings(
        &self,
        state: &SubjectState,
        config: Option<&Config>,
        mode: Option<Mode>,
        effects: Vec<Effect>,
    ) -> Result<(), Abort> {
        let plan =
            set_subject_settings(&SubjectSettings { seen: state.seen(), config, mode, data_keys: self.store.keys() })?;
        self.commit_subject_change(state, plan, effects).await
    }
}

fn needs_write(old: Option<&Config>, new: Option<&Config>) -> bool {
    old.is_some() || new.is_some_and(|new| *new != Config::default())
}

/// Refuses a configuration above `MAX_CONFIG_BYTES`, since every registration has to decode it.
fn check_size(config: Option<&Config>) -> Result<(), RegistryError> {
    match config {
        Some(config) if stored_size(config) > MAX_CONFIG_BYTES => Err(RegistryError::ConfigTooLarge(MAX_CONFIG_BYTES)),
        _ => Ok(()),
    }
}

/// Refuses settings for a subject whose name is reserved, is too long or has a control character (rest-api.md §7.1).
pub(crate) fn check_target(target: Option<&Subject>) -> Result<(), RegistryError> {
    match target {
        Some(subject) if subject.check_for_settings().is_err() => Err(RegistryError::InvalidSubject(subject.clone())),
        _ => Ok(()),
    }
}
