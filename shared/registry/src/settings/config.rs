//! Reads, sets and deletes the configuration of a subject, a context or the registry (rest-api.md §4.5, §6.10). A
//! target of `None` means the registry's top level.

use super::scope_settings::ScopeSettings;
use super::{SettingStamp, SettingTarget, effects};
use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::{DeniedOperation, Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{Config, ConfigUpdate, Level, Mode, Subject, Update};
use registrar_store::{Effect, SubjectSettings, set_subject_settings, stored_size};

/// The size limit of a stored configuration in bytes, including its default and override metadata and rules.
const MAX_CONFIG_BYTES: usize = 65_536;

/// A configuration before and after a change; `None` if none is set.
struct ConfigChange {
    old: Option<Config>,
    new: Option<Config>,
    /// The names of the configuration members that were inherited before the change, and are no longer in force.
    lost: Vec<&'static str>,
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
        let SettingTarget::Subject(subject) = &target else {
            let settings = self.scope_settings(&target).await?;
            let stamp = SettingStamp::of_config(settings.own().config.as_deref());
            return Ok((self.scope_config(&target, &settings, default_to_global)?, stamp));
        };

        let state = self.subject_state(subject).await?;
        if state.head.config.is_none() && !default_to_global && !subject.context().is_global() {
            return Err(RegistryError::ConfigNotSet(subject.clone()));
        }

        let config = if default_to_global {
            state.config(&self.settings)
        } else if let Some(own) = state.head.config.as_deref() {
            self.with_inherited_level(own.clone(), || state.config(&self.settings).level)
        } else {
            Config::default()
        };
        Ok((self.with_level(config), SettingStamp::of_config(state.head.config.as_deref())))
    }

    fn scope_config(
        &self,
        target: &SettingTarget,
        settings: &ScopeSettings,
        default_to_global: bool,
    ) -> Result<Config, RegistryError> {
        let own = if default_to_global { settings.own_in_force() } else { settings.own().config.as_deref().cloned() };
        if let (None, SettingTarget::Context(subject), false) = (&own, target, default_to_global) {
            return Err(RegistryError::ConfigNotSet(subject.clone()));
        }

        let own = own.map(|own| self.with_inherited_level(own, || settings.global().config.as_deref()?.level));
        let inherited = || if default_to_global { settings.global().config.as_deref().cloned() } else { None };
        if self.settings.inherits_config
            && let Some(global) = inherited()
        {
            return Ok(self.with_level(own.unwrap_or_default().inheriting(&global)));
        }
        Ok(self.with_level(own.or_else(inherited).unwrap_or_default()))
    }

    /// Returns the names of the inherited members that stop applying when a scope gets its `first` own configuration. A
    /// level that equals the server's default stays in force.
    fn lost_members(&self, inherited: &Config, mut first: Config) -> Vec<&'static str> {
        if self.settings.inherits_config {
            return Vec::new();
        }
        first.level = first.level.or(inherited.level.filter(|&level| level == self.settings.default_level));
        inherited.members_missing_in(&first)
    }

    /// Fills a missing compatibility level with the inherited one, if members are inherited one by one. A response
    /// always has a level. If it showed the server's default, a client that copies it could get a weaker level.
    fn with_inherited_level(&self, mut own: Config, above: impl FnOnce() -> Option<Level>) -> Config {
        if self.settings.inherits_config {
            own.level = own.level.or_else(above);
        }
        own
    }

    fn with_level(&self, config: Config) -> Config {
        Config { level: config.level.or(Some(self.settings.default_level)), ..config }
    }

    /// Applies `update` to the configuration of `target`, and returns the stored result, without defaults or inherited
    /// members. The subject need not exist.
    pub async fn set_config(&self, target: Option<&Subject>, update: ConfigUpdate) -> Result<Config, RegistryError> {
        Ok(self.update_config(target, update).await?.0)
    }

    /// Changes a configuration like [`Registry::set_config`]. It also returns the names of the members that were
    /// inherited before, and that the new configuration hides.
    pub async fn update_config(
        &self,
        target: Option<&Subject>,
        mut update: ConfigUpdate,
    ) -> Result<(Config, Vec<&'static str>), RegistryError> {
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
        let change = |old, inherited| Some(self.updated(update.clone(), old, inherited));
        let changed = self.retry("change a configuration", || self.change_config(&target, change)).await?;
        Ok((changed.new.unwrap_or_default(), changed.lost))
    }

    /// Applies `update` to a scope's `old` configuration. A configuration hides the `inherited` members, so a first one
    /// begins as a copy of them, and one that loses its level gets the inherited level.
    fn updated(&self, update: ConfigUpdate, old: Option<Config>, inherited: Config) -> Config {
        if self.settings.exact_confluent || self.settings.inherits_config || update.is_whole() {
            return update.apply(old.unwrap_or_default());
        }

        let inherited_level = inherited.level;
        let clears_level = update.level == Update::Clear;
        let mut new = update.apply(old.unwrap_or(inherited));
        if clears_level {
            new.level = inherited_level;
        }
        new
    }

    /// Removes the configuration of `target`, and returns it with its level filled in. It fails if a subject or context
    /// has none, whereas the top level and `.__GLOBAL` then return the default level.
    pub async fn delete_config(&self, target: Option<&Subject>) -> Result<Config, RegistryError> {
        let subject = target.cloned();
        let target = SettingTarget::of(target);
        let _lock = self.lock_target(&target).await?;
        let changed = self.retry("delete a configuration", || self.change_config(&target, |_, _| None)).await?;
        match (changed.old, target) {
            (Some(old), _) => Ok(self.with_level(old)),
            (None, SettingTarget::Top | SettingTarget::Global) => Ok(self.with_level(Config::default())),
            (None, _) => Err(RegistryError::SubjectNotFound(subject.unwrap_or_else(|| Subject::parse("")))),
        }
    }

    /// Makes one attempt to replace the target's own configuration with the result of `change`. `None` stands for no
    /// configuration. `change` also gets the inherited members that a configuration of the target hides. Nothing is
    /// written if the target has none before and none after.
    async fn change_config(
        &self,
        target: &SettingTarget,
        change: impl Fn(Option<Config>, Config) -> Option<Config>,
    ) -> Result<ConfigChange, Abort> {
        match target {
            SettingTarget::Subject(subject) => self.change_subject_config(subject, change).await,
            _ => self.change_scope_config(target, change).await,
        }
    }

    /// Applies `change` to the configuration of the registry or of a context, which is stored in settings items. A
    /// first configuration hides the inherited one, so the result lists the members that are `lost` by that.
    async fn change_scope_config(
        &self,
        target: &SettingTarget,
        change: impl Fn(Option<Config>, Config) -> Option<Config>,
    ) -> Result<ConfigChange, Abort> {
        let settings = self.scope_settings(target).await?;
        let old = settings.own().config.as_deref().cloned();
        self.check_config_precondition(old.as_ref())?;
        let above = if *target == SettingTarget::Global { None } else { settings.global().config.as_deref() };
        let new = change(old.clone(), above.map(|above| Config::default().inheriting(above)).unwrap_or_default());
        check_size(new.as_ref())?;

        let needs_write = new.is_some() || old.is_some();
        // The top level always has a configuration that can be removed: the server's defaults.
        if (needs_write || *target == SettingTarget::Top) && settings.mode().is_read_only() {
            self.confirm_scope_unchanged(&settings).await?;
            return Err(DeniedOperation::ReadOnly(target.subject()).into());
        }
        self.check_config_response_size(old.as_ref(), new.as_ref())?;

        let lost = match (&old, &new, &settings.global().config) {
            (None, Some(first), Some(global)) => self.lost_members(global, first.clone()),
            _ => Vec::new(),
        };
        if needs_write {
            let stored = new.clone();
            let effects = effects::of_config(target.subject(), old.as_ref(), new.as_ref());
            self.change_scope(settings, effects, |part| part.config = stored.map(Box::new)).await?;
        }
        Ok(ConfigChange { old, new, lost })
    }

    /// Applies `change` to a subject's configuration, which is stored with its state. A first configuration can hide
    /// the inherited one, so the result lists as `lost` the inherited members that no longer apply.
    async fn change_subject_config(
        &self,
        subject: &Subject,
        change: impl Fn(Option<Config>, Config) -> Option<Config>,
    ) -> Result<ConfigChange, Abort> {
        let state = self.subject_state(subject).await?;
        let old = state.head.config.as_deref().cloned();
        self.check_config_precondition(old.as_ref())?;
        let new = change(old.clone(), state.hidden_by_own_config());
        check_size(new.as_ref())?;

        if new.is_none() && old.is_none() {
            return Ok(ConfigChange { old, new, lost: Vec::new() });
        }
        if state.mode().is_read_only() {
            self.confirm_unchanged(&state).await?;
            return Err(DeniedOperation::ReadOnly(Some(subject.clone())).into());
        }
        self.check_config_response_size(old.as_ref(), new.as_ref())?;

        let effects = effects::of_config(Some(subject.clone()), old.as_ref(), new.as_ref());
        self.write_settings(&state, new.as_ref(), state.head.mode, effects).await?;

        let lost = match (&old, &new) {
            (None, Some(first)) => self.lost_members(&state.inherited_config(), state.with_global_defaults(first)),
            _ => Vec::new(),
        };
        Ok(ConfigChange { old, new, lost })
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
        self.commit_change(plan, effects).await
    }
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
