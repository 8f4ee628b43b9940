//! A file that equals a registered version, which after a revert is not the latest.

use super::{Action, Push, Step};
use crate::registered;
use crate::review::{Finding, SchemaReport, Verdict};
use crate::settings::Settings;
use registrar_client::{Error, Transport, calls};
use registrar_text::date_time;
use serde_json::{Value, json};

/// As the `version` of a registration, it makes a new version of a known text. That differs by `VERSION_PROPERTY`.
pub(super) const NEXT_VERSION: i32 = -1;
const VERSION_PROPERTY: &str = "confluent:version";

/// The metadata and rules of a version, as far as the project sets them. A new version inherits the others, so no push can remove them.
fn contract(version: &Value, settings: &Settings) -> Value {
    let metadata = if settings.metadata.is_some() { &version["metadata"] } else { &Value::Null };
    let rules = if settings.rules.is_some() { &version["ruleSet"] } else { &Value::Null };
    let mut properties = metadata["properties"].as_object().cloned().unwrap_or_default();
    properties.remove(VERSION_PROPERTY);
    json!([rules, metadata["tags"], properties])
}

impl Push<'_> {
    /// Says who has registered the latest version and when, as far as the registry tells.
    pub(super) async fn origin_of_latest(&self, subject: &str) -> Result<String, Error> {
        let latest =
            self.client.typed().call(calls::version(subject, "latest").flag("createdBy", true).whole()).await?.json;
        let who = latest["createdBy"].as_str().unwrap_or("a caller that the registry does not name");
        let when = latest["ts"].as_u64().and_then(date_time).map(|time| format!(" at {time}")).unwrap_or_default();
        Ok(format!("version {} was registered{when} by {who}", latest["version"]))
    }

    pub(super) async fn found(&self, step: &mut Step, mut version: u32, mut id: u32) -> Result<(), Error> {
        step.action = Action::Unchanged;
        if let Some(latest) = step.latest.filter(|&latest| latest > version) {
            let read =
                async |number: u32| self.client.typed().call(calls::version(&step.subject, number).whole()).await;
            let (old, new) = (read(version).await?.json, read(latest).await?.json);
            let settings = &self.graph.units[step.unit].settings;
            let has_same_contract = contract(&old, settings) == contract(&new, settings);
            if has_same_contract && old["schema"] == new["schema"] && old["references"] == new["references"] {
                (version, id) = self.restored(step).await?;
            } else if !has_same_contract || !self.stands_for_file(step, latest).await? {
                self.overtaken(step, version, latest).await?;
                if step.action == Action::Update {
                    return Ok(());
                }
            }
        }
        self.versions.borrow_mut().insert(step.subject.clone(), version);
        (step.version, step.id) = (Some(version), Some(id));
        Ok(())
    }

    async fn overtaken(&self, step: &mut Step, version: u32, latest: u32) -> Result<(), Error> {
        let unit = &self.graph.units[step.unit];
        let before = self.predecessor(&step.subject, &unit.settings, &unit.schema).await?;
        if unit.settings.acceptance(before.as_ref(), &unit.schema).is_some() {
            (step.action, step.restores) = (Action::Update, Some(version));
        } else if self.options.allows_older || unit.is_copy {
            step.action = Action::Older;
        } else {
            let origin = self.origin_of_latest(&step.subject).await?;
            let why = format!(
                "the file equals version {version}, but the latest stays {latest}, because a registry does not register a schema twice; {origin}; change the file, delete the later versions, or give --allow-older"
            );
            let finding = Finding {
                remedy: unit.settings.how_to_accept(before.as_ref(), &unit.schema),
                ..Finding::new("OLDER_VERSION", why)
            };
            step.refuse(SchemaReport::failed(&step.file, Verdict::Older, finding));
        }
        Ok(())
    }

    /// A registry corrects the property, so no later push would find the file, and each would add a version.
    pub(super) fn check_version_property(&self, step: &mut Step, version: Option<u32>) {
        let properties = self.graph.units[step.unit].settings.metadata.as_ref().and_then(|all| all.get("properties"));
        if let Some((given, version)) = properties.and_then(|all| all[VERSION_PROPERTY].as_str()).zip(version)
            && step.restores.is_none()
            && given.parse::<u32>().is_ok_and(|given| given != 0 && given != version)
        {
            let why = format!(
                "{VERSION_PROPERTY} is {given} in registrar.toml, but this would be version {version}; correct or remove it"
            );
            step.refuse(SchemaReport::failed(&step.file, Verdict::Refused, Finding::new("VERSION_PROPERTY", why)));
        }
    }

    /// Returns the version and id of a restored text, for which a lookup still gives the old ones.
    pub(super) async fn restored(&self, step: &Step) -> Result<(u32, u32), Error> {
        let latest = registered::latest(self.client, &step.subject).await?;
        let latest = latest.filter(|found| step.restores.is_none() || Some(found.version) > step.latest);
        Ok(latest.map(|found| (found.version, found.id)).ok_or("the registry does not register a text again")?)
    }
}
