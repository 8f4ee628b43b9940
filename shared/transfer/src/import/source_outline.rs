//! A summary of an import's source before any subject was renamed or skipped, for the final comparison.

use super::preflight::scopes_around;
use crate::inventory::{Inventory, SettingKind};
use crate::origins::catalog::Catalog;
use registrar_model::Subject;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

#[derive(PartialEq)]
struct VersionOutline {
    number: u32,
    id: u32,
    is_deleted: bool,
    is_disabled: bool,
}

pub(super) struct SourceOutline {
    versions: BTreeMap<Subject, Vec<VersionOutline>>,
    configs: BTreeMap<Subject, Value>,
    pub(super) aliases: BTreeSet<Subject>,
    /// The source's response to `GET /x/inventory`, a summary of all that it stores. `None` unless the source is a
    /// registrar.
    pub(super) catalog: Option<Catalog>,
}

impl SourceOutline {
    pub(super) fn of(source: &Inventory) -> Self {
        let mut versions = BTreeMap::<_, Vec<_>>::new();
        for (key, version) in &source.versions {
            versions.entry(key.subject.clone()).or_default().push(VersionOutline {
                number: key.number,
                id: version.id,
                is_deleted: version.deleted,
                is_disabled: version.state.is_disabled(),
            });
        }

        let configs: BTreeMap<_, _> =
            source.settings_of(SettingKind::Config).map(|(scope, config)| (scope.clone(), config.clone())).collect();
        let aliases = configs.keys().filter(|scope| source.is_alias(scope)).cloned().collect();
        Self { versions, configs, aliases, catalog: source.catalog.clone() }
    }

    /// Returns the subjects that have a version, live or soft-deleted.
    pub(super) fn subjects(&self) -> impl Iterator<Item = &Subject> {
        self.versions.keys()
    }

    /// Returns whether a subject's versions differ in a `later` read of the source. It also counts if the subject has
    /// become an alias, which hides its versions, or has stopped being one.
    pub(super) fn differs_in_versions(&self, later: &Self, subject: &Subject) -> bool {
        self.versions.get(subject) != later.versions.get(subject)
            || self.aliases.contains(subject) != later.aliases.contains(subject)
    }

    /// Returns the configuration that is set on exactly this scope.
    pub(super) fn config(&self, scope: &Subject) -> Option<&Value> {
        self.configs.get(scope)
    }

    /// Returns whether any configuration that can apply to a subject differs in a `later` read of the source.
    pub(super) fn differs_in_config(&self, later: &Self, subject: &Subject) -> bool {
        config_scopes(subject).iter().any(|scope| self.configs.get(scope) != later.configs.get(scope))
    }
}

/// Returns the scopes whose configurations can apply to a subject. The top level passes options on in every context.
pub(super) fn config_scopes(subject: &Subject) -> BTreeSet<Subject> {
    let mut scopes = scopes_around([subject].into());
    scopes.insert(Subject::parse(""));
    scopes
}
