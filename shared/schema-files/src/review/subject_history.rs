//! Reads what a new version of a subject is compared with, for every command that asks a registry.

use super::compatible::is_compatible;
use super::hazards::{effective_rules, rules_of};
use super::history::History;
use super::registered;
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use registrar_client::view::ScopeConfig;
use registrar_client::{Failure, RegistryClient, Whole, calls};
use registrar_formats::succession::{Availability, Reach, Role, VersionSelector};
use registrar_model::{Level, Metadata, Policy, VersionState};
use serde_json::json;

/// A subject with the settings under which a registry would judge a new version.
pub(crate) struct ConfiguredSubject<'a> {
    client: &'a RegistryClient,
    /// The name of the subject that holds the versions: the given subject, or its target if it is an alias.
    pub(super) name: String,
    pub(super) config: ScopeConfig,
    settings: Settings,
}

impl<'a> ConfiguredSubject<'a> {
    /// Reads the configuration of a subject, or of its target if it is an alias. The level and policy in `settings`
    /// override it, because a push would set them before it registers.
    pub(crate) async fn read(client: &'a RegistryClient, subject: &str, settings: &Settings) -> Result<Self, Failure> {
        let mut name = subject.to_owned();
        let mut config = registered::config(client, subject).await?;

        // The configuration of an alias decides nothing.
        if let Some(target) = config.alias_target(subject) {
            name = target.to_string();
            config = registered::config(client, &name).await?;
        }
        Ok(Self { client, name, config, settings: settings.clone() })
    }

    pub(super) fn known_level(&self) -> Option<Level> {
        self.settings.level.or(self.config.checks().level)
    }

    pub(crate) fn level(&self) -> Level {
        self.known_level().unwrap_or(Level::Backward)
    }

    pub(crate) fn policy(&self) -> Policy {
        self.settings.policy.unwrap_or(self.config.checks().policy)
    }

    /// Reads the versions with which a new schema is compared, from the newest backwards, as far as `reach` asks.
    ///
    /// In the result, `earlier` has the versions that decide the verdict, and `older` those that matter only because
    /// topics may still hold their records. Its settings have the effective level and policy.
    pub(crate) async fn history(&self, new: &LinkedSchema, reach: Reach) -> Result<History, Failure> {
        let config = self.config.checks();
        let has_compatibility_groups = config.group_property.is_some();
        let new_metadata = if has_compatibility_groups { self.new_metadata().await? } else { None };
        let mut selector = VersionSelector::new(self.level(), config.group_of(new_metadata.as_ref()), reach);

        let settings = Settings { level: Some(self.level()), policy: Some(self.policy()), ..self.settings.clone() };
        let mut history = History { settings, ..History::new(new.clone(), Vec::new()) };
        let mut withdrawn_versions = Vec::new();
        for (number, mut availability) in self.list_versions(reach).await? {
            // A disabled version is read only with this parameter.
            let call = calls::version(&self.name, number).flag("deleted", true);
            let Whole { typed, json } = self.client.schema(call.read_as()).await?;
            let label = format!("subject:{}@{number}", self.name);
            if availability == Availability::Live && json["state"] == VersionState::Disabled.name() {
                availability = Availability::Disabled;
            }

            let metadata = if has_compatibility_groups { rules_of(&json, &label)?.metadata } else { None };
            let role = selector.select(availability, metadata.as_ref());
            let read_version = registered::linked(self.client, typed, label);
            match role {
                Role::Skipped(_) => {}
                Role::Decides => history.earlier.push_front(read_version.await?),
                Role::HasRecords if availability == Availability::Live => history.older.push_front(read_version.await?),
                Role::HasRecords => withdrawn_versions.push(read_version.await?),
            }

            let has_verdict = role == Role::Decides && !self.level().is_transitive();
            if selector.is_done() || (has_verdict && !needs_older(&history)) {
                break;
            }
        }

        // Deleted and disabled versions are searched last, so that the budget goes to the versions that are in use.
        for version in withdrawn_versions {
            history.older.push_front(version);
        }
        Ok(history)
    }

    /// Returns whether the subject's level would refuse its latest version, if that were registered now.
    pub(crate) async fn is_violated_by_latest(&self) -> Result<bool, Failure> {
        if self.level() == Level::None {
            return Ok(false);
        }

        let mut numbers = registered::numbers(self.client, &self.name, false).await?;
        let Some((latest, latest_metadata)) = self.pop_enabled(&mut numbers).await? else { return Ok(false) };
        let group = self.config.checks().group_of(latest_metadata.as_ref());
        let mut selector = VersionSelector::new(self.level(), group, Reach::Verdict);
        while !selector.is_done()
            && let Some((earlier, metadata)) = self.pop_enabled(&mut numbers).await?
        {
            let decides = selector.select(Availability::Live, metadata.as_ref()) == Role::Decides;
            if decides && !is_compatible(&latest, &earlier, self.level(), self.policy()) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Takes numbers from the end of `numbers` until one is not disabled, and returns that version with its metadata.
    async fn pop_enabled(&self, numbers: &mut Vec<u32>) -> Result<Option<(LinkedSchema, Option<Metadata>)>, Failure> {
        while let Some(number) = numbers.pop() {
            let call = calls::version(&self.name, number).flag("deleted", true).read_as();
            let Whole { typed, json } = self.client.schema(call).await?;
            if json["state"] != VersionState::Disabled.name() {
                let label = format!("subject:{}@{number}", self.name);
                let has_groups = self.config.checks().group_property.is_some();
                let metadata = if has_groups { rules_of(&json, &label)?.metadata } else { None };
                return Ok(Some((registered::linked(self.client, typed, label).await?, metadata)));
            }
        }
        Ok(None)
    }

    /// Returns the subject's version numbers, the newest first, each marked as live or soft-deleted. A disabled version
    /// is not marked as such, because the registry's list does not show that.
    async fn list_versions(&self, reach: Reach) -> Result<Vec<(u32, Availability)>, Failure> {
        let live = registered::numbers(self.client, &self.name, false).await?;
        let all = match reach {
            Reach::WithdrawnRecords => registered::numbers(self.client, &self.name, true).await?,
            Reach::Verdict | Reach::Records => live.clone(),
        };
        let availability =
            |number| if live.binary_search(&number).is_ok() { Availability::Live } else { Availability::Deleted };
        Ok(all.into_iter().rev().map(|number| (number, availability(number))).collect())
    }

    /// Returns the metadata that a new version of the subject would have, including what it inherits from the latest
    /// version and from the configuration.
    async fn new_metadata(&self) -> Result<Option<Metadata>, Failure> {
        let latest = registered::find_whole(self.client, &self.name, calls::version(&self.name, "latest")).await?;
        let inherited = latest.map(|latest| rules_of(&latest.json, &self.name)).transpose()?;
        Ok(effective_rules(&self.settings.complete(json!({})), inherited.as_ref(), &self.config)?.metadata)
    }
}

fn needs_older(history: &History) -> bool {
    let is_own_change =
        |latest: &LinkedSchema| latest.imports == history.new.imports && !latest.has_texts_of(&history.new);
    !history.earlier.back().is_some_and(is_own_change) || history.can_affect_older()
}
