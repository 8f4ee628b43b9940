//! Reads and changes the stored settings of a context or of the whole registry, as one unit.

use super::SettingTarget;
use crate::retry::{Abort, restart_unless};
use crate::{Registry, RegistryError};
use registrar_model::{Config, ConfigChain, EarlierRule, Mode, Subject};
use registrar_store::{
    Effect, Key, Layout, PackedRules, ProtocolStep, Scope, SettingsChange, SettingsItem, SettingsPart, SettingsSeen,
    set_scope,
};

/// The stored settings of a context or of the whole registry, together with the settings that they inherit from.
#[derive(Clone, Debug)]
pub(crate) struct ScopeSettings {
    target: SettingTarget,
    scope: Scope,
    item: SettingsItem,
    /// The registry-wide settings above a context. It is `None` if `item` itself holds the registry-wide settings.
    shared: Option<SettingsItem>,
    earlier_rule: EarlierRule,
}

/// Which of the 16 copies of a scope's settings is read. All are equal, and such reads are too rare to spread.
const COPY: u8 = 0;

impl ScopeSettings {
    /// Returns the configuration and mode that are set at this context or at the top level itself, without inherited
    /// ones.
    pub(crate) fn own(&self) -> &SettingsPart {
        if self.target == SettingTarget::Global { &self.item.global } else { &self.item.own }
    }

    fn own_mut(&mut self) -> &mut SettingsPart {
        if self.target == SettingTarget::Global { &mut self.item.global } else { &mut self.item.own }
    }

    /// Returns the settings of the context `.__GLOBAL`, from which every other scope inherits.
    pub(crate) fn global(&self) -> &SettingsPart {
        &self.shared.as_ref().unwrap_or(&self.item).global
    }

    fn chain(&self) -> ConfigChain<'_> {
        ConfigChain {
            global: self.global().config.as_deref(),
            context: self.own().config.as_deref(),
            subject: None,
            top_level: None,
            earlier_rule: self.earlier_rule,
        }
    }

    /// Returns the configuration that is set at this scope, translated if an earlier release has stored it.
    pub(crate) fn own_config(&self) -> Option<Config> {
        self.own().config.as_ref().and_then(|_| self.chain().nearest())
    }

    /// Returns the options in force at this scope, without the server's defaults.
    pub(crate) fn config_in_force(&self) -> Config {
        self.chain().in_force()
    }

    /// Returns the options that would be in force at this scope if its own configuration were `own`.
    pub(crate) fn in_force_with(&self, own: Option<&Config>) -> Config {
        let chain = self.chain();
        let global = if self.target == SettingTarget::Global { None } else { chain.global };
        ConfigChain { global, context: own, ..chain }.in_force()
    }

    /// Returns this scope as a subject with an empty name. The top level is the default context.
    pub(crate) fn subject(&self) -> Subject {
        self.target.subject().unwrap_or_else(|| Subject::parse(""))
    }

    /// Returns the table's layout, or `None` if no process has written it yet.
    pub(crate) fn layout(&self) -> Option<Layout> {
        self.shared.as_ref().unwrap_or(&self.item).layout
    }

    /// Returns the registry's content rules if these are the registry-wide settings. An ordinary context has none.
    pub(crate) fn content_rules(&self) -> &PackedRules {
        &self.item.content_rules
    }

    pub(crate) fn set_content_rules(&mut self, rules: PackedRules) {
        self.item.content_rules = rules;
    }

    /// Returns the revision number that the stored settings will have after their next change.
    pub(crate) fn next_revision(&self) -> u64 {
        self.item.revision + 1
    }

    fn revisions(&self) -> (u64, Option<u64>) {
        (self.item.revision, self.shared.as_ref().map(|shared| shared.revision))
    }

    /// Returns the mode in force here: the one that is set, or else that of `.__GLOBAL`, or else READWRITE.
    pub(crate) fn mode(&self) -> Mode {
        self.own().mode.or(self.global().mode).unwrap_or(Mode::ReadWrite)
    }
}

impl Registry {
    pub(crate) async fn scope_settings(&self, target: &SettingTarget) -> Result<ScopeSettings, RegistryError> {
        let scope = target.scope();
        let keys = [Key::Settings(scope.clone(), COPY), Key::Settings(Scope::Shared, COPY)];
        let fetched = self.store.fetch_with_configs(keys).await?;
        let item = fetched.settings(&scope, COPY)?;
        let shared = (scope != Scope::Shared).then(|| fetched.settings(&Scope::Shared, COPY)).transpose()?;
        let earlier_rule = shared.as_ref().unwrap_or(&item).earlier_rule.max(self.settings.earlier_rule);
        Ok(ScopeSettings { target: target.clone(), scope, item, shared, earlier_rule })
    }

    /// Reads the settings again, and restarts the attempt if they have changed. Call it before refusing a request,
    /// since the settings may come from two items that were not read at the same moment.
    pub(crate) async fn confirm_scope_unchanged(&self, before: &ScopeSettings) -> Result<(), Abort> {
        let now = self.scope_settings(&before.target).await?;
        restart_unless(self.store.confirms(ProtocolStep::RefusalSettings, now.revisions() == before.revisions()))
    }

    /// Applies `change` to the settings that were read, and writes all their stored copies in one transaction.
    pub(crate) async fn change_scope(
        &self,
        mut settings: ScopeSettings,
        effects: Vec<Effect>,
        change: impl FnOnce(&mut SettingsPart),
    ) -> Result<(), Abort> {
        change(settings.own_mut());
        let shared = settings.shared.as_ref();
        let consulted: Vec<SettingsSeen> =
            shared.map(|shared| SettingsSeen::new(Scope::Shared, COPY, shared)).into_iter().collect();
        let plan = set_scope(&SettingsChange {
            scope: &settings.scope,
            revision: settings.item.revision,
            after: &settings.item,
            consulted: &consulted,
            data_keys: self.store.keys(),
        })?;
        self.commit_change(plan, effects).await
    }
}
