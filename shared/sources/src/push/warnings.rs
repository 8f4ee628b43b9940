//! What an accepted version would harm: old values, the encryption of a field, or consumers that cannot follow references.

use super::{Push, Step};
use crate::exclusions::name_some;
use crate::registered::{self, Depth};
use crate::review::level_in;
use crate::settings::Settings;
use crate::text::LinkedSchema;
use registrar_client::{Error, RegistryClient};
use registrar_model::{Level, Policy, SchemaType};
use std::collections::BTreeSet;

/// Returns the level and the policy that a subject has after a push with these settings.
pub(super) async fn effective_rules(
    client: &RegistryClient,
    subject: &str,
    settings: &Settings,
) -> Result<(Level, Policy), Error> {
    let mut config = registered::config(client, subject).await?;
    if let Some(target) = registered::alias_in(&config, subject) {
        config = registered::config(client, &target.to_string()).await?;
    }
    let level = settings.level.or(level_in(&config)).unwrap_or(Level::Backward);
    let policy = settings.policy.or(config["compatibilityPolicy"].as_str().and_then(Policy::parse));
    Ok((level, policy.unwrap_or(Policy::Strict)))
}

pub(super) fn first_references_warning(subjects: &[&str]) -> String {
    format!(
        "{} will have Avro references, which ClickHouse, Telegraf and some other consumers cannot follow; set `inline = true` in registrar.toml to store whole schemas, or `inline = false` to keep references",
        name_some(subjects)
    )
}

impl Push<'_> {
    pub(super) fn warn_of_first_references(&self, plan: &[Step]) {
        let mut new_subjects = BTreeSet::new();
        for step in plan.iter().filter(|step| step.adds_version() && !step.had_references) {
            let unit = &self.graph.units[step.unit];
            if unit.schema.own.schema_type != SchemaType::Avro
                || unit.imports.is_empty()
                || unit.settings.inline.is_some()
            {
                continue;
            }
            // A subject with versions may have consumers already, so each is named.
            if step.latest.is_some() {
                self.options.reporter.warn(&first_references_warning(&[&step.subject]));
            } else {
                new_subjects.insert(step.subject.as_str());
            }
        }
        if !new_subjects.is_empty() {
            self.options.reporter.warn(&first_references_warning(&Vec::from_iter(new_subjects)));
        }
    }

    pub(super) fn note_unnormalized(&self, plan: &[Step]) {
        let is_affected = |step: &&Step| {
            let unit = &self.graph.units[step.unit];
            step.is_unnormalized && !unit.is_copy && unit.settings.normalize.is_none()
        };
        let files: Vec<_> = plan.iter().filter(is_affected).map(|step| &step.file).collect();
        if self.is_push && !files.is_empty() {
            self.options.reporter.note(&format!(
                "producers with normalize.schemas=true do not find {}; set `normalize = true` in registrar.toml to register the normalized form too",
                name_some(&files)
            ));
        }
    }
}
