//! A file that equals a registered version, which after a revert is not the latest.

use super::{Action, Push, Step};
use crate::registered;
use crate::review::{Finding, SchemaReport, Verdict};
use crate::settings::Settings;
use crate::text::LinkedSchema;
use registrar_client::{Error, Transport, calls};
use serde_json::{Value, json};

/// As the `version` of a registration, it makes a new version of a known text. That differs by `VERSION_PROPERTY`.
pub(super) const NEXT_VERSION: i32 = -1;
const VERSION_PROPERTY: &str = "confluent:version";

fn content(version: &Value) -> Value {
    let metadata = &version["metadata"];
    let mut properties = metadata["properties"].as_object().cloned().unwrap_or_default();
    properties.remove(VERSION_PROPERTY);
    json!([version["schema"], version["references"], version["ruleSet"], metadata["tags"], properties])
}

impl Push<'_> {
    /// Returns the version that an accepted change must follow. Without a `registrar.toml`, nothing is accepted.
    pub(super) async fn predecessor(&self, subject: &str, settings: &Settings) -> Result<Option<LinkedSchema>, Error> {
        if settings.name.is_none() {
            return Ok(None);
        }
        Ok(registered::versions(self.client, subject, registered::Depth::Latest).await?.pop())
    }

    pub(super) async fn found(&self, step: &mut Step, mut version: u32, mut id: u32) -> Result<(), Error> {
        let unit = &self.graph.units[step.unit];
        step.action = Action::Unchanged;
        if let Some(latest) = step.latest.filter(|&latest| latest > version) {
            let read =
                async |number: u32| self.client.typed().call(calls::version(&step.subject, number).whole()).await;
            let (old, new) = (read(version).await?.json, read(latest).await?.json);
            let before = self.predecessor(&step.subject, &unit.settings).await?;
            if content(&old) == content(&new) {
                (version, id) = self.restored(step).await?;
            } else if unit.settings.acceptance(before.as_ref(), &unit.schema).is_some() {
                (step.action, step.restores) = (Action::Update, Some(version));
                return Ok(());
            } else if self.options.allows_older {
                step.action = Action::Older;
            } else {
                let why = format!(
                    "the file equals version {version}, but the latest stays {latest}, because a registry does not register a schema twice; change the file, delete the later versions, or give --allow-older"
                );
                let finding = Finding {
                    remedy: unit.settings.how_to_accept(before.as_ref(), &unit.schema),
                    ..Finding::new("OLDER_VERSION", why)
                };
                step.refuse(SchemaReport::failed(&step.file, Verdict::Older, finding));
            }
        }
        self.versions.borrow_mut().insert(step.subject.clone(), version);
        (step.version, step.id) = (Some(version), Some(id));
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
