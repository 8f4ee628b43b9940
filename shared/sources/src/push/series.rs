//! The compatibility of a file that is one version of a series (see `versions`).
//!
//! A registry compares a new version with its latest one, or with all. A file is to be compared with the earlier files of its
//! major version. So the verdict is made here, and the version is forced if only the registry's comparison fails.

use super::status::compare_spelling;
use super::warnings::effective_rules;
use super::{Push, Step};
use crate::registered::{self, HistoryDepth};
use crate::review::{History, Review, SchemaReport, SchemaResult};
use crate::settings::Settings;
use crate::text::LinkedSchema;
use crate::versions::FileVersion;
use registrar_client::Error;
use registrar_formats::review::Likeness;
use registrar_formats::{ProtobufRules, compatibility_with};
use registrar_model::{Level, Policy};

/// Returns the bare verdict of a registry on one pair of versions.
pub(crate) fn is_compatible(new: &LinkedSchema, old: &LinkedSchema, level: Level, policy: Policy) -> bool {
    let (Ok(new), Ok(old)) = (new.parsed(), old.parsed()) else { return false };
    let is_same_language = new.schema_type() == old.schema_type();
    let reads = |reader, writer| {
        is_same_language && compatibility_with(policy, ProtobufRules::default(), reader, writer).is_empty()
    };
    (!level.checks_backward() || reads(&new, &old)) && (!level.checks_forward() || reads(&old, &new))
}

fn is_version_of(version: &LinkedSchema, file: &LinkedSchema) -> bool {
    matches!(compare_spelling(version, file), Ok(Likeness::Same | Likeness::Stripped))
}

impl Push<'_> {
    /// Judges the first unit as a push would, for `check --subject`.
    pub(super) async fn check_one_version(&mut self, subject: &str, review: &Review) -> Result<SchemaReport, Error> {
        self.plan().await?;
        let mut step = Step::new(0, subject, &self.graph.units[0].schema.own.label);
        if self.registered_version(0, subject).is_some() {
            return Ok(SchemaReport {
                source: step.file,
                verdict: SchemaResult::Compatible,
                ..SchemaReport::default()
            });
        }
        self.check_in_series(&mut step, review).await
    }

    pub(super) async fn compare_in_series(&self, step: &mut Step) -> Result<(), Error> {
        let report = self.check_in_series(step, &self.review).await?;
        step.refuse(report);
        let later_files = &self.graph.units[step.unit].later_files;
        if !step.adds_version() || step.latest.is_none() || later_files.is_empty() {
            return Ok(());
        }
        for latest in registered::versions(self.client, &step.subject, HistoryDepth::Latest).await? {
            if let Some(newer) = later_files.iter().find(|file| is_version_of(&latest, file)) {
                self.options.reporter.warn(&format!(
                    "{} comes after the newer {} in {}, because a registry only appends versions",
                    step.file, newer.own.label, step.subject
                ));
            }
        }
        Ok(())
    }

    /// Also marks the step if it must be forced.
    async fn check_in_series(&self, step: &mut Step, review: &Review) -> Result<SchemaReport, Error> {
        let unit = &self.graph.units[step.unit];
        let (level, policy) = effective_rules(self.client, &step.subject, &unit.settings).await?;
        let level = review.level.unwrap_or(level);
        let mut pending = self.pending_files_before(step);
        let mut stored = Vec::new();
        if level.is_transitive() {
            stored = registered::versions(self.client, &step.subject, HistoryDepth::Live).await?;
        } else if pending.is_empty() {
            stored = registered::versions(self.client, &step.subject, HistoryDepth::Latest).await?;
        } else {
            pending.truncate(1);
        }
        let mut earlier = self.graph.earlier_of_major(unit, level.is_transitive());
        earlier.extend(self.versions_without_file(step, &stored));
        let settings = Settings { level: Some(level), policy: Some(policy), ..unit.settings.clone() };
        let report = review.check_compatibility(&History { settings, ..History::new(unit.schema.clone(), earlier) })?;
        if report.verdict == SchemaResult::Accepted {
            step.accepted = unit.settings.acceptance(None, &unit.schema).map(str::to_owned);
        } else if report.findings.is_empty() {
            step.permitted_break =
                !stored.iter().chain(pending).all(|old| is_compatible(&unit.schema, old, level, policy));
        }
        Ok(report)
    }

    /// Returns the earlier files that this push registers, the newest first.
    fn pending_files_before(&self, step: &Step) -> Vec<&LinkedSchema> {
        let units = &self.graph.units;
        let is_pending = |place: &usize| {
            units[*place].subjects.contains(&step.subject) && self.registered_version(*place, &step.subject).is_none()
        };
        self.graph.earlier_versions(&units[step.unit]).filter(is_pending).map(|place| &units[place].schema).collect()
    }

    /// Returns the versions of producers, and the former texts of edited files. No version number permits a break with these.
    /// Their major version is unknown, so in a series with several, only the latest version counts.
    fn versions_without_file(&self, step: &Step, stored: &[LinkedSchema]) -> Vec<LinkedSchema> {
        let unit = &self.graph.units[step.unit];
        let earlier = self.graph.earlier_versions(unit).map(|place| &self.graph.units[place].schema);
        let files: Vec<_> = earlier.chain(&unit.later_files).collect();
        let major = |file: &LinkedSchema| FileVersion::parse(file.own.path())?.major();
        let has_one_major = files.iter().all(|file| major(file) == major(&unit.schema));
        let skipped = if has_one_major { 0 } else { stored.len().saturating_sub(1) };
        let has_file = |version: &LinkedSchema| files.iter().any(|file| is_version_of(version, file));
        stored.iter().skip(skipped).filter(|version| !has_file(version)).cloned().collect()
    }
}
