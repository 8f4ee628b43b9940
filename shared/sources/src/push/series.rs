//! Pushes a file that is one version of a series (see `versions`).
//!
//! A registry compares a new version with its latest one, or with all. A file is to be compared only within its major
//! version. So the verdict is made here, and the version is forced if the registry would refuse it for an earlier major
//! version alone.

mod alignment;

pub(super) use alignment::SeriesAlignment;

use super::{Action, FileStatus, Push, Step};
use crate::registered::{self, HistoryDepth};
use crate::review::{ConfiguredSubject, History, Review, SchemaReport, SchemaResult};
use crate::settings::Settings;
use crate::text::LinkedSchema;
use crate::versions::{FileVersion, has_own_text_of, report_out_of_order};
use alignment::is_version_of;
use registrar_client::Error;
use registrar_formats::{ProtobufRules, compatibility_with};
use registrar_model::{Level, Policy};
use std::rc::Rc;

/// Returns the bare verdict of a registry on one pair of versions.
pub(crate) fn is_compatible(new: &LinkedSchema, old: &LinkedSchema, level: Level, policy: Policy) -> bool {
    let (Ok(new), Ok(old)) = (new.parsed(), old.parsed()) else { return false };
    let is_same_language = new.schema_type() == old.schema_type();
    let reads = |reader, writer| {
        is_same_language && compatibility_with(policy, ProtobufRules::default(), reader, writer).is_empty()
    };
    (!level.checks_backward() || reads(&new, &old)) && (!level.checks_forward() || reads(&old, &new))
}

impl Push<'_> {
    /// Judges the first unit as a push would, for `check --subject`.
    pub(super) async fn check_one_version(&mut self, subject: &str, review: &Review) -> Result<SchemaReport, Error> {
        self.options.allows_older = false;
        let plan = self.plan().await?;
        let mut step = plan
            .into_iter()
            .find(|step| step.unit == 0 && (step.subject == subject || step.action == Action::Refused))
            .ok_or("the file has no such subject")?;
        if step.adds_version() {
            return self.check_in_series(&mut step, review).await;
        }
        let verdict = if step.action == Action::Refused { SchemaResult::Refused } else { SchemaResult::Compatible };
        Ok(SchemaReport { source: step.file, verdict, findings: step.report.findings, ..SchemaReport::default() })
    }

    /// Returns the places of the earlier files in the subject of a step, the oldest first.
    fn earlier_in_subject(&self, step: &Step) -> Vec<usize> {
        let units = &self.graph.units;
        let mut places: Vec<_> = self.graph.earlier_versions(&units[step.unit]).collect();
        places.retain(|place| units[*place].subjects.contains(&step.subject));
        places.reverse();
        places
    }

    /// Reads each subject once.
    async fn align(&self, step: &Step) -> Result<Rc<SeriesAlignment>, Error> {
        let known = self.alignments.borrow().get(&step.subject).cloned();
        if known.is_some() || step.latest.is_none() {
            return Ok(known.unwrap_or_default());
        }
        let units = &self.graph.units;
        let places = self.earlier_in_subject(step).into_iter().chain([step.unit]);
        let files: Vec<_> = places.map(|place| &units[place].schema).chain(&units[step.unit].later_files).collect();
        let alignment = Rc::new(SeriesAlignment::read(self.client, &step.subject, &files).await?);
        self.alignments.borrow_mut().insert(step.subject.clone(), Rc::clone(&alignment));
        Ok(alignment)
    }

    /// Decides whether a file of a series, such as `click/1.1.0.yaml`, needs a new version.
    ///
    /// It weighs three facts: what a lookup of the file has found (`status`), which version the file has when the whole
    /// series is aligned with the subject, and whether a newer file is registered already. The step adds a version
    /// unless an arm changes it.
    pub(super) async fn apply_status_in_series(&self, step: &mut Step, status: FileStatus) -> Result<(), Error> {
        let unit = &self.graph.units[step.unit];
        if unit.schema.parsed().is_err() {
            return Ok(());
        }

        let alignment = self.align(step).await?;
        let aligned_version = alignment.position_of(&unit.schema).map(|position| alignment.stored[position].found);
        let newer_registered_file = unit.later_files.iter().rfind(|file| alignment.position_of(file).is_some());

        match (status, aligned_version, newer_registered_file) {
            (FileStatus::Older(version), None, Some(_)) => self.keep_version(step, version),
            (_, None, Some(newer_registered_file)) => self.skip_or_refuse(step, newer_registered_file).await?,
            // A rollback: a new file with the text of an older one.
            (FileStatus::Older(older), None, None) => step.restores = Some(older.version),
            // The file before it is still to be registered, so the version that a lookup finds will not stay the
            // latest.
            (_, None, None) if !self.pending_files_before(step, &alignment).is_empty() => {}
            // References lead to the file's own spelling, which may come after a producer's.
            (FileStatus::Older(older), Some(aligned), _)
                if !unit.later_files.is_empty() && older.version > aligned.version =>
            {
                self.keep_version(step, older);
            }
            (FileStatus::Older(_) | FileStatus::Changed | FileStatus::NotInline, Some(version), _)
                if !unit.later_files.is_empty() =>
            {
                self.keep_version(step, version);
            }
            _ => self.apply_status(step, status).await?,
        }
        Ok(())
    }

    /// Handles a file that has no version, although the `newer` one has.
    async fn skip_or_refuse(&self, step: &mut Step, newer: &LinkedSchema) -> Result<(), Error> {
        let unit = &self.graph.units[step.unit];
        let mut report = report_out_of_order(&unit.schema, &unit.settings, newer);
        if self.graph.units.iter().any(|user| user.imports.iter().any(|(_, to)| *to == step.unit))
            || !self.is_push_command
        {
            // A reference needs a version.
            report.findings[0].remedy = None;
            step.refuse(report);
        } else if self.options.allows_older
            || unit.settings.acceptance(None, &unit.schema).is_some()
            || self.was_deleted(step).await?
        {
            self.options
                .reporter
                .note(&format!("{} is not registered, because the newer {} is", step.file, newer.own.label));
            step.action = Action::Unchanged;
        } else {
            step.refuse(report);
        }
        Ok(())
    }

    async fn was_deleted(&self, step: &Step) -> Result<bool, Error> {
        let versions = registered::versions(self.client, &step.subject, HistoryDepth::WithDeleted).await?;
        Ok(versions.iter().any(|version| has_own_text_of(version, &self.graph.units[step.unit].schema)))
    }

    /// Marks a file that repeats a text from before its previous file. This very push may have registered both.
    pub(super) async fn mark_rollback(&self, step: &mut Step) -> Result<(), Error> {
        let previous =
            self.earlier_in_subject(step).pop().and_then(|place| self.registered_version(place, &step.subject));
        if let Some(previous) = previous
            && step.restores.is_none()
            && let Some(found) = self.lookup(step).find().await?
            && found.version < previous
        {
            step.restores = Some(found.version);
        }
        Ok(())
    }

    /// Checks a file of a series, such as `click/2.1.0.yaml`, against the earlier versions of its own major version.
    ///
    /// The registry knows no major versions. If the file passes here, but the registry would refuse it because of an
    /// earlier major version, the step is marked to be forced.
    pub(super) async fn check_in_series(&self, step: &mut Step, review: &Review) -> Result<SchemaReport, Error> {
        let unit = &self.graph.units[step.unit];
        let subject = ConfiguredSubject::read(self.client, &step.subject, &unit.settings).await?;
        let level = review.level.unwrap_or(subject.level());
        let policy = subject.policy();
        let alignment = self.align(step).await?;

        // The registry will compare it with the stored versions, and with the files that this push registers first.
        let mut pending_files = self.pending_files_before(step, &alignment);
        let start_of_major = self.find_start_of_major(step, &alignment, &pending_files);
        let mut stored_versions: Vec<_> = alignment.stored.iter().enumerate().collect();
        if !level.is_transitive() {
            pending_files.truncate(1);
            stored_versions
                .retain(|(_, version)| pending_files.is_empty() && Some(version.found.version) == step.latest);
        }

        // It must be compatible only with the files and stored versions of its own major version.
        let mut earlier_of_major = self.graph.earlier_of_major(unit, level.is_transitive());
        for (position, version) in &stored_versions {
            if *position >= start_of_major && !earlier_of_major.iter().any(|file| is_version_of(&version.schema, file))
            {
                earlier_of_major.push(version.schema.clone());
            }
        }
        let is_first_of_major = earlier_of_major.is_empty();
        let settings = Settings { level: Some(level), policy: Some(policy), ..unit.settings.clone() };
        let report =
            review.check_compatibility(&History { settings, ..History::new(unit.schema.clone(), earlier_of_major) })?;

        let mut compared_by_registry = stored_versions.iter().map(|(_, version)| &version.schema).chain(pending_files);
        let passes = report.findings.is_empty() && report.verdict != SchemaResult::Accepted;
        if passes && !compared_by_registry.all(|old| is_compatible(&unit.schema, old, level, policy)) {
            step.permitted_break = is_first_of_major;
            step.skips_earlier_majors = !is_first_of_major;
        }
        Ok(report)
    }

    /// Returns the earlier files that this push registers, the newest first.
    fn pending_files_before(&self, step: &Step, alignment: &SeriesAlignment) -> Vec<&LinkedSchema> {
        let units = &self.graph.units;
        if alignment.position_of(&units[step.unit].schema).is_some() {
            return Vec::new();
        }
        let places = self.earlier_in_subject(step).into_iter().rev();
        places
            .take_while(|place| self.registered_version(*place, &step.subject).is_none())
            .map(|place| &units[place].schema)
            .collect()
    }

    /// Returns how many stored versions are known to be of earlier major versions. A later one without a file may be a
    /// producer's, or the former text of this file, so no version number permits a break with it.
    fn find_start_of_major(&self, step: &Step, alignment: &SeriesAlignment, pending: &[&LinkedSchema]) -> usize {
        let units = &self.graph.units;
        let major = FileVersion::major_of(&units[step.unit].schema);
        if pending.iter().any(|file| FileVersion::major_of(file) != major) {
            return alignment.stored.len();
        }
        let mut start = 0;
        for place in self.earlier_in_subject(step).into_iter().chain([step.unit]) {
            let file = &units[place].schema;
            let Some(position) = alignment.position_of(file) else { continue };
            if FileVersion::major_of(file) == major {
                return start.min(position);
            }
            // Producers may have registered the file again in their spelling.
            let versions = &alignment.stored[position..];
            start = position
                + 1
                + versions[1..].iter().take_while(|later| is_version_of(&later.schema, &versions[0].schema)).count();
        }
        start
    }
}
