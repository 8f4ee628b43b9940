//! Compares what a push has sent with what the registry has stored.
//!
//! Other products accept a policy, rules or metadata with 200 and then drop them. Some also ignore them in a lookup, so
//! only the configuration and the version itself show the truth.

use super::status::FoundVersion;
use super::written::{ReadBack, Writes};
use super::{Push, Step, WrittenStep};
use crate::review::VERSION_PROPERTY;
use crate::review::registered;
use crate::review::{Finding, rules_of};
use http::StatusCode;
use registrar_client::calls::{self, Setting};
use registrar_client::{ErrorKind, Failure, Transport};
use registrar_explain::assess::{Ruled, newly_encrypted};
use registrar_explain::hazards::{Rules, is_encryption, rule_name};
use registrar_model::Metadata;
use registrar_text::name_some;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// Returns whether the `stored` metadata has every property name, tagged path and sensitive name that was `sent`.
/// Values are not compared, because `overrideMetadata` may replace them.
fn has_all_names(stored: &Metadata, sent: &Metadata) -> bool {
    let mut properties = sent.properties.keys().filter(|name| name.as_str() != VERSION_PROPERTY);
    properties.all(|name| stored.properties.contains_key(name))
        && sent.tags.iter().all(|(path, tags)| tags.is_empty() || stored.tags.contains_key(path))
        && sent.sensitive.is_subset(&stored.sensitive)
}

/// Returns whether a registry may have refused a configuration only because it lacks a compatibility level.
/// Karapace and Confluent 6 answer a configuration without a level with 422, and Apicurio with 500.
fn may_need_level(error: &Failure) -> bool {
    matches!(
        error.kind,
        ErrorKind::Refused { status: StatusCode::UNPROCESSABLE_ENTITY | StatusCode::INTERNAL_SERVER_ERROR, .. }
    )
}

fn unread_error(step: &WrittenStep) -> Option<(&String, &Failure)> {
    if let ReadBack::Failed(why) = &step.writes.read_back { Some((&step.judged.subject, why)) } else { None }
}

/// The project's rules and metadata that a stored version lacks.
#[derive(Default)]
struct Lacking {
    /// The name of an encryption rule.
    encryption: Option<String>,
    /// Phrases for the other parts, such as "the metadata".
    others: Vec<String>,
}

impl Lacking {
    /// Compares what a step sends with the `stored` version. Rules are compared by name, because `overrideRuleSet` may
    /// replace their contents.
    fn find(step: &Step, stored: &Rules) -> Result<Self, Failure> {
        let sent = step.settings.own_rules()?;
        let mut lacking = Self::default();
        for rule in sent.all().filter(|rule| stored.all().all(|kept| kept.name != rule.name)) {
            if is_encryption(rule) && !rule.disabled {
                lacking.encryption = Some(rule_name(rule).to_owned());
            } else {
                lacking.others.push(format!("the rule {}", rule_name(rule)));
            }
        }

        if let Some(metadata) = &sent.metadata
            && !has_all_names(stored.metadata.as_ref().unwrap_or(&Metadata::default()), metadata)
        {
            lacking.others.push("the metadata".to_owned());
        }
        Ok(lacking)
    }
}

fn dropped_encryption(rule: &str) -> String {
    format!(
        "the registry has not stored the encryption rule {rule}, so producers write plain text; use a registry that keeps rules"
    )
}

impl Push<'_> {
    /// Writes a step's compatibility level and policy to the subject's configuration. Another product may accept the
    /// policy without storing it; the step then records the policy as dropped.
    pub(super) async fn configure(&self, step: &mut Step, writes: &mut Writes) -> Result<(), Failure> {
        let change = step.config();
        let write = self.write_config(&step.subject, change.clone());
        let ((), copied) =
            Box::pin(registrar_client::keeping_other_options(self.client, &step.subject, &change, write)).await?;
        if let Some(copied) = copied {
            self.options.reporter.note(&copied);
        }

        if let Some(policy) = self.graph.nodes[step.node].settings.policy
            && !self.is_known_registrar.get()
        {
            match registered::config(self.client, &step.subject).await {
                Ok(stored) if stored.policy() == Some(policy) => {}
                Ok(_) => {
                    writes.dropped.push(format!("the policy {}", policy.name()));
                    step.policy = None;
                }
                Err(why) => writes.read_back = ReadBack::Failed(why),
            }
        }
        if let Some(owner) = step.owner.clone()
            && !self.is_known_registrar.get()
        {
            match registered::config(self.client, &step.subject).await {
                Ok(stored) if stored.owner() == Some(&owner) => {}
                Ok(_) => {
                    writes.dropped.push(format!("the owner {owner}"));
                    step.owner = None;
                }
                Err(why) => writes.read_back = ReadBack::Failed(why),
            }
        }
        writes.has_settings = !step.config().is_empty();
        Ok(())
    }

    async fn write_config(&self, subject: &str, mut change: Map<String, Value>) -> Result<(), Failure> {
        let client = self.client;
        let Err(refusal) = client.call(calls::set(Setting::Config, subject, change.clone().into())).await else {
            return Ok(());
        };
        if change.contains_key("compatibility") || !may_need_level(&refusal) {
            return Err(refusal);
        }

        let level = registered::config(self.client, subject).await?.checks().level.ok_or(refusal)?;
        change.insert("compatibility".to_owned(), level.name().into());
        client.call(calls::set(Setting::Config, subject, change.into())).await.map(drop)
    }

    /// Finds the version that a step's registration has created, when the registry's response had only the schema `id`.
    pub(super) async fn find_registered(&self, step: &Step, id: Option<u32>) -> Result<FoundVersion, Failure> {
        if let Some(found) = self.lookup(step).find().await? {
            return Ok(found);
        }
        // Confluent's community edition drops the rules of a registration, but not those of a lookup.
        match registered::latest(self.client, &step.subject).await? {
            Some(latest) if Some(latest.id) == id => Ok(FoundVersion::of(&latest)),
            _ => Err("it is not found after its registration".into()),
        }
    }

    /// Checks that the registry has stored the rules and metadata of a registration, since some products accept them
    /// and then drop them. What was dropped is recorded in the step, and a dropped encryption rule is an error.
    /// `response` is the response to the registration.
    pub(super) async fn read_back(
        &self,
        WrittenStep { judged: step, writes }: &mut WrittenStep,
        new_version: FoundVersion,
        response: &Value,
    ) -> Result<(), Failure> {
        let planned = &step.checks.newly_encrypted;
        if step.settings.rules.is_none() && step.settings.metadata.is_none() && planned.is_empty() {
            return Ok(());
        }
        let stored = match self.stored_rules(&step.subject, new_version.version, response).await {
            Ok(stored) => stored,
            Err(why) => {
                writes.read_back = ReadBack::Failed(why);
                return Ok(());
            }
        };

        let Lacking { encryption, others } = Lacking::find(step, &stored)?;
        writes.dropped.extend(others);
        // Without the dropped parts, the schema may equal an existing version, and then nothing was written.
        if (encryption.is_some() || !writes.dropped.is_empty()) && Some(new_version.version) <= step.latest() {
            writes.has_version = false;
        }
        if let Some(rule) = encryption {
            writes.read_back = ReadBack::LacksEncryption;
            return Err(ErrorKind::Conflict.because(dropped_encryption(&rule)));
        }

        let encrypted = newly_encrypted(None, Ruled { schema: &self.graph.nodes[step.node].schema, rules: &stored })?;
        let (confirmed, plain): (Vec<_>, Vec<_>) = planned.iter().cloned().partition(|field| encrypted.contains(field));
        if !plain.is_empty() {
            writes.dropped.push(format!("the encryption of {}", name_some(&plain)));
        }
        if matches!(writes.read_back, ReadBack::NotMade) {
            writes.read_back = ReadBack::Confirmed(confirmed);
        }
        Ok(())
    }

    async fn stored_rules(&self, subject: &str, version: u32, response: &Value) -> Result<Rules, Failure> {
        // A registrar answers a registration with the stored version.
        if self.is_known_registrar.get() && response["schema"].is_string() {
            return rules_of(response, subject);
        }
        let stored = self.client.call_uncounted(calls::version(subject, version).whole()).await?;
        rules_of(&stored.json, subject)
    }

    /// Checks that the latest version of an unchanged file has the project's rules and metadata, so that a second push
    /// reports dropped ones as the first did. A missing encryption rule refuses the step.
    pub(super) fn check_unchanged(&self, step: &mut Step, latest: &Value) -> Result<(), Failure> {
        let settings = &step.settings;
        if !self.is_push_command || (settings.rules.is_none() && settings.metadata.is_none()) {
            return Ok(());
        }

        let Lacking { encryption, others } = Lacking::find(step, &rules_of(latest, &step.subject)?)?;
        step.dropped = others;
        if let Some(rule) = encryption {
            step.refuse_for(Finding::new("RULE_NOT_STORED", dropped_encryption(&rule)));
        }
        Ok(())
    }

    /// Warns of each policy, rule or metadata that the registry has accepted but not stored. `dropped` has those parts for
    /// each subject. Each part gets one line, however many subjects lack it.
    pub(super) fn report_dropped<'s>(&self, dropped: impl Iterator<Item = (&'s String, &'s Vec<String>)>) {
        let reporter = self.options.reporter;
        let mut subjects_by_part = BTreeMap::<_, Vec<_>>::new();
        for (subject, parts) in dropped {
            for part in parts {
                subjects_by_part.entry(part).or_default().push(subject);
            }
        }
        for (part, mut subjects) in subjects_by_part {
            subjects.dedup();
            let names = name_some(&subjects);
            reporter.warn(&format!("the registry has not stored {part} for {names}, so it has no effect there"));
        }
    }

    /// Names the subjects of which it could not be read back what the registry has stored.
    pub(super) fn report_unread(&self, steps: &[WrittenStep]) {
        let reporter = self.options.reporter;
        let (unread, errors): (Vec<_>, Vec<_>) = steps.iter().filter_map(unread_error).unzip();
        let Some(why) = errors.first() else { return };
        let names = name_some(&unread);
        let line = format!("it is not known whether the policy, rules and metadata of {names} are stored: {why}");
        if errors.iter().all(|error| error.is_forbidden()) {
            reporter.note(&line);
        } else {
            reporter.warn(&line);
        }
    }
}
