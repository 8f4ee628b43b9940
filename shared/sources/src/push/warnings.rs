//! What an accepted version would harm: old values, the encryption of a field, or consumers that cannot follow references.

use super::{Push, Step};
use crate::exclusions::name_some;
use crate::registered::{self, HistoryDepth};
use crate::review::{
    Finding, SchemaReport, SchemaResult, find_losses, find_subject_hazards, level_in, with_exposed_fields,
};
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
    /// Compares a schema with the versions that the subject's level regards.
    pub(super) async fn find_subject_losses(
        &self,
        subject: &str,
        schema: &LinkedSchema,
        settings: &Settings,
    ) -> Result<Vec<Finding>, Error> {
        let (level, policy) = effective_rules(self.client, subject, settings).await?;
        let depth = if level.is_transitive() { HistoryDepth::Live } else { HistoryDepth::Latest };
        let earlier = registered::versions(self.client, subject, depth).await?;
        find_losses(schema, &earlier, level, policy, &self.review)
    }

    /// Adds the losses and hazards of a new version, and refuses one that ends the encryption of a field.
    pub(super) async fn add_warnings(&self, step: &mut Step) -> Result<(), Error> {
        let unit = &self.graph.units[step.unit];
        let unchecked = |what: &str, why: &Error| {
            self.options.reporter.warn(&format!("{} is not checked for {what}: {why}", step.file));
        };
        // A version of a series has been compared with the files before it.
        if step.latest.is_some() && unit.settings.version.is_none() {
            match self.find_subject_losses(&step.subject, &unit.schema, &unit.settings).await {
                Ok(losses) => step.warnings = losses,
                Err(why) => unchecked("lost values", &why),
            }
        }
        let hazards = match find_subject_hazards(self.client, &step.subject, &unit.schema, &unit.settings).await {
            Err(why) if !step.had_rules => {
                unchecked("its tags and rules", &why);
                return Ok(());
            }
            hazards => hazards?,
        };
        let (mut ended, others): (Vec<_>, Vec<_>) = hazards.into_iter().partition(Finding::is_refused_hazard);
        step.warnings.extend(others);
        if ended.is_empty() {
            return Ok(());
        }
        let settings = with_exposed_fields(&unit.settings, &ended);
        let old = self.predecessor(&step.subject, &settings, &unit.schema).await?;
        if !self.is_push_command || settings.acceptance(old.as_ref(), &unit.schema).is_some() {
            step.warnings.extend(ended);
            return Ok(());
        }
        for finding in &mut ended {
            finding.is_warning = false;
        }
        let mut report = SchemaReport {
            source: step.file.clone(),
            verdict: SchemaResult::Refused,
            findings: ended,
            warnings: std::mem::take(&mut step.warnings),
            ..SchemaReport::default()
        };
        report.offer_acceptance(&settings, old.as_ref(), &unit.schema);
        step.refuse(report);
        Ok(())
    }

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

    pub(super) fn warn_of_unnormalized(&self, plan: &[Step]) {
        let is_affected = |step: &&Step| {
            let unit = &self.graph.units[step.unit];
            step.is_unnormalized && !unit.is_copy && unit.settings.normalize.is_none()
        };
        let mut files: Vec<_> = plan.iter().filter(is_affected).map(|step| &step.file).collect();
        files.sort();
        files.dedup();
        if self.is_push_command && !files.is_empty() {
            self.options.reporter.warn(&format!(
                "producers with normalize.schemas=true do not find {}; set `normalize = true` for these files in registrar.toml to register the normalized form too",
                name_some(&files)
            ));
        }
    }
}
