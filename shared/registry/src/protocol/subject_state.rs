//! Reads the current state of a subject: its head, the table item that summarizes its versions, and the settings that
//! apply to it (rest-api.md §6.10).

use crate::retry::{Abort, restart_unless};
use crate::schema::Contract;
use crate::{Registry, RegistryError, Settings};
use registrar_model::{Config, ConfigChain, EarlierRule, Level, Mode, Policy, Subject, Version};
use registrar_store::{
    FetchedItems, Head, Key, Layout, PackedRules, ProtocolStep, Scope, SettingsItem, SettingsPart, SettingsSeen,
    SubjectSnapshot, VersionRow,
};

/// A subject's head and the settings that apply to the subject, as one read found them. The head is the table item with
/// the subject's revision, latest version, counts and own settings.
#[derive(Clone, Debug)]
pub(crate) struct SubjectState {
    pub(crate) subject: Subject,
    pub(crate) head: Head,
    /// The registry-wide settings: those of the top level and of the context `.__GLOBAL`.
    shared: SettingsItem,
    /// The settings of the subject's context, unless that is the default one.
    context: Option<SettingsItem>,
    pub(crate) seen: Vec<SettingsSeen>,
    earlier_rule: EarlierRule,
    /// The options in force for the subject, without the server's defaults.
    in_force: Box<Config>,
}

/// The options in force for a subject that decide how its schemas are validated, normalized and compared.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent options")]
pub(crate) struct EffectiveConfig {
    pub(crate) normalize: bool,
    pub(crate) validate_fields: bool,
    pub(crate) validate_new_schemas: bool,
    pub(crate) level: Level,
    pub(crate) policy: Policy,
    pub(crate) compatibility_group: Option<String>,
    pub(crate) allow_misread_values: bool,
}

impl EffectiveConfig {
    /// Whether a compatibility check needs all versions and not only the newest: because the level is transitive, or
    /// because a compatibility group selects among the versions.
    pub(crate) fn compares_all(&self) -> bool {
        self.level.is_transitive() || (self.compatibility_group.is_some() && self.level != Level::None)
    }
}

/// Returns the scopes whose settings apply to a subject: the registry, and its context unless that has no separate
/// settings. Settings are stored in several equal copies, so each scope comes with the number of the copy to read.
pub(crate) fn scopes_of(subject: &Subject) -> Vec<(Scope, u8)> {
    let copy = Scope::copy_for(subject);
    let own = Scope::of(subject.context());
    if own == Scope::Shared { vec![(Scope::Shared, copy)] } else { vec![(Scope::Shared, copy), (own, copy)] }
}

impl SubjectState {
    /// Returns the table keys of a subject's state and settings. Fetch them with `Store::fetch_with_configs`, and pass
    /// the result to [`SubjectState::read`].
    pub(crate) fn keys(subject: &Subject) -> Vec<Key> {
        let settings = scopes_of(subject).into_iter().map(|(scope, copy)| Key::Settings(scope, copy));
        settings.chain([Key::Head(subject.clone())]).collect()
    }

    /// Builds a subject's state from the items that were fetched for `SubjectState::keys`.
    pub(crate) fn read(subject: &Subject, fetched: &FetchedItems, settings: &Settings) -> Result<Self, RegistryError> {
        let mut seen = Vec::new();
        let mut shared = SettingsItem::default();
        let mut context = None;
        for (scope, copy) in scopes_of(subject) {
            let item = fetched.settings(&scope, copy)?;
            seen.push(SettingsSeen::new(scope.clone(), copy, &item));
            match scope {
                Scope::Shared => shared = item,
                Scope::Context(_) => context = Some(item),
            }
        }
        let earlier_rule = shared.earlier_rule.max(settings.earlier_rule);
        let head = fetched.head(subject)?;
        let mut state =
            Self { subject: subject.clone(), head, shared, context, seen, earlier_rule, in_force: Box::default() };
        *state.in_force = state.chain().in_force();
        Ok(state)
    }

    fn chain(&self) -> ConfigChain<'_> {
        ConfigChain {
            global: self.shared.global.config.as_deref(),
            context: self.middle().config.as_deref(),
            subject: self.head.config.as_deref(),
            top_level: self.shared.own.config.as_deref(),
            earlier_rule: self.earlier_rule,
        }
    }

    /// Returns the subject's own configuration, translated if an earlier release has stored it.
    pub(crate) fn own_config(&self) -> Option<Config> {
        self.head.config.as_ref().and_then(|_| self.chain().nearest())
    }

    /// Returns the options that would be in force if the subject's own configuration were `own`, without the server's
    /// defaults.
    pub(crate) fn in_force_with(&self, own: Option<&Config>) -> Config {
        ConfigChain { subject: own, ..self.chain() }.in_force()
    }

    /// Returns the revision number of the settings of the subject's context. It is `None` if the context has no
    /// settings item of its own, as for the default context.
    pub(crate) fn context_revision(&self) -> Option<u64> {
        self.context.as_ref().map(|context| context.revision)
    }

    /// Whether the table has its layout number, which names its storage format. It is false until a process writes it.
    pub(crate) fn has_layout(&self) -> bool {
        self.shared.layout.is_some()
    }

    /// Returns the table's layout, or `None` if no process has written it yet.
    pub(crate) fn layout(&self) -> Option<Layout> {
        self.shared.layout
    }

    /// The content rules of the registry.
    pub(crate) fn content_rules(&self) -> &PackedRules {
        &self.shared.content_rules
    }

    /// Returns the subject's state and settings as they were read, for a transaction that needs them to be unchanged.
    pub(crate) fn seen(&self) -> SubjectSnapshot<'_> {
        SubjectSnapshot { subject: &self.subject, head: &self.head, settings: &self.seen }
    }

    /// Returns the settings of the subject's context. For the default context, these are the top-level settings.
    fn middle(&self) -> &SettingsPart {
        if self.subject.context().is_global() {
            return &self.shared.global;
        }
        self.context.as_ref().map_or(&self.shared.own, |context| &context.own)
    }

    /// Returns the mode in force for the subject: its own, or else its context's, or else that of `.__GLOBAL`. The
    /// default is READWRITE.
    pub(crate) fn mode(&self) -> Mode {
        self.head.mode.or(self.middle().mode).or(self.shared.global.mode).unwrap_or(Mode::ReadWrite)
    }

    /// Returns the configuration in force for the subject. A missing level is the server's default.
    pub(crate) fn config(&self, settings: &Settings) -> Config {
        Config { level: self.in_force.level.or(Some(settings.default_level)), ..Config::clone(&self.in_force) }
    }

    /// Returns the option `owner` that is in force for the subject.
    pub(crate) fn owner(&self) -> Option<&str> {
        self.in_force.owner.as_deref()
    }

    /// Returns the default and override metadata and rules that the configuration in force adds to every schema.
    pub(crate) fn contract(&self) -> Contract<'_> {
        Contract::of(&self.in_force)
    }

    /// Returns the options in force that decide how the subject's schemas are validated, normalized and compared, with
    /// defaults for those that are not set.
    pub(crate) fn effective(&self, settings: &Settings) -> EffectiveConfig {
        let config = &self.in_force;
        EffectiveConfig {
            normalize: config.normalize.unwrap_or(false),
            validate_fields: config.validate_fields.unwrap_or(settings.validate_fields),
            validate_new_schemas: config.validate_new_schemas.unwrap_or(settings.validate_new_schemas),
            level: config.level.unwrap_or(settings.default_level),
            policy: config.policy.unwrap_or(Policy::Strict),
            compatibility_group: config.compatibility_group.clone(),
            allow_misread_values: config.allow_misread_values.unwrap_or(false),
        }
    }
}

impl Registry {
    pub(crate) async fn subject_state(&self, subject: &Subject) -> Result<SubjectState, RegistryError> {
        SubjectState::read(subject, &self.store.fetch_with_configs(SubjectState::keys(subject)).await?, &self.settings)
    }

    /// Reads the versions that the subject had when `state` was read: the live ones, or with `all` the soft-deleted
    /// ones too. It restarts the attempt if it finds that another writer has changed them since.
    pub(crate) async fn rows_at(&self, state: &SubjectState, all: bool) -> Result<Vec<VersionRow>, Abort> {
        let rows = self.store.versions(&state.subject).await?;
        self.snapshot(&state.head, rows, all)
    }

    /// Keeps the version rows that existed when `head`, the subject's state, was read; soft-deleted ones only with
    /// `deleted`. If their number differs from the count in `head`, another writer has changed the subject, and the
    /// attempt restarts.
    pub(crate) fn snapshot(&self, head: &Head, rows: Vec<VersionRow>, deleted: bool) -> Result<Vec<VersionRow>, Abort> {
        let counts = |row: &VersionRow| self.is_known(row, head) && (deleted || row.is_live(head));
        let rows: Vec<VersionRow> = rows.into_iter().filter(counts).collect();
        let expected = if deleted { head.total } else { head.live };
        restart_unless(self.store.confirms(ProtocolStep::RowCount, rows.len() as u64 == expected))?;
        Ok(rows)
    }

    /// Whether the version `row` already existed when `head`, the state of its subject, was read.
    pub(crate) fn is_known(&self, row: &VersionRow, head: &Head) -> bool {
        self.store.confirms(ProtocolStep::RowRevision, row.created_at_revision <= head.revision)
    }

    /// Reads the subject's state and settings again, and restarts the attempt if either has changed. Call it before
    /// refusing a request because of both, since one read of several items is not a consistent snapshot.
    pub(crate) async fn confirm_unchanged(&self, before: &SubjectState) -> Result<(), Abort> {
        let now = self.subject_state(&before.subject).await?;
        restart_unless(self.store.confirms(ProtocolStep::RefusalHead, now.head.revision == before.head.revision))?;
        restart_unless(self.store.confirms(ProtocolStep::RefusalSettings, now.seen == before.seen))
    }
}

/// Returns the number of a subject's latest version, or `None` if all its versions are deleted or disabled.
pub(crate) fn latest_live_version(head: &Head) -> Option<Version> {
    if head.live > 0 { head.latest } else { None }
}
