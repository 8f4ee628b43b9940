//! Judges a step of a push that adds a version, and records whether it is refused, forced or registered as usual.

use super::step::{Clearance, Purpose};
use super::{Push, Step};
use crate::project::config::settings::Settings;
use crate::review::{
    Effect, Finding, ImportedFiles, Neighbourhood, Obstacle, Opinion, Outcome, Review, SubjectCheck, SubjectState,
    registered, weaker_level,
};
use registrar_access::Action::{RegisterSchema, UpdateConfig};
use registrar_api::Validation;
use registrar_client::{ErrorKind, Failure};
use registrar_explain::{Advice, REGISTRY_FLAGS, SOURCE_FLAGS};
use registrar_model::Level;
use registrar_text::Command;
use std::rc::Rc;

impl Push<'_> {
    /// Returns what the registry has for the subject of `step`. It is read again only after the step has been judged.
    pub(super) async fn state_of(&self, step: &Step) -> Rc<SubjectState> {
        match &step.state {
            Some(state) => Rc::clone(state),
            None => Rc::new(SubjectState::read(self.client, &step.subject).await),
        }
    }

    pub(super) fn files_with_entries(&self) -> &ImportedFiles {
        let files = || self.graph.units.iter().map(|unit| (&unit.settings, &unit.schema));
        self.files_with_entries.get_or_init(|| ImportedFiles::new(files()))
    }

    /// Returns the check of a step's file against its subject. Its settings have a level or a policy only if the step
    /// changes it; with neither, the registry can judge by its own configuration.
    pub(super) fn check_of<'c>(&'c self, step: &Step, state: &'c SubjectState, review: &'c Review) -> SubjectCheck<'c> {
        let own = &step.settings;
        let settings =
            Settings { level: step.level.and(own.level), policy: step.policy.and(own.policy), ..own.clone() };
        SubjectCheck {
            trial: Some(self.validation(step)),
            effect: match step.purpose {
                Purpose::Restore(version) => Effect::Reverts(format!("The file returns to version {version}.")),
                Purpose::Inline(_) => Effect::AddsNumbered,
                Purpose::Edit | Purpose::OwnSpelling(_) => Effect::Adds,
            },
            imports: Some(self.files_with_entries()),
            neighbourhood: Neighbourhood {
                problems: [step.neighbourhood.problems.clone(), step.overreach()].concat(),
                keeps_references: step.referring.is_some(),
                ..step.neighbourhood.clone()
            },
            ..SubjectCheck::new(self.client, state, review).with_settings(settings)
        }
    }

    /// Judges a step that adds a version, given the registry's `dry_run` of it, if it has made one.
    pub(super) async fn judge(&self, step: &mut Step, dry_run: Option<&Validation>) -> Result<(), Failure> {
        let unit = &self.graph.units[step.unit];
        let state = self.state_of(step).await;
        if unit.settings.version.is_some() {
            return Box::pin(self.judge_in_series(step, &state, dry_run)).await;
        }

        let body = self.are_registered(&unit.imports).then(|| self.body(step));
        let check = self.check_of(step, &state, &self.review);
        let mut outcome = check.decide(&unit.schema, Opinion::of(dry_run, body)).await?;
        self.refuse_unforceable(&mut outcome, &step.subject, &step.file, unit.is_normalized());
        step.record(outcome);
        Ok(())
    }

    /// Judges a step that sets a level or a policy, and adds no version.
    pub(super) async fn judge_settings(&self, step: &mut Step) {
        let mut problems = step.overreach();
        if step.level.is_some() {
            problems.extend(weaker_level(&*self.state_of(step).await, &step.settings));
        }
        if problems.is_empty() {
            return;
        }

        let schema = &self.graph.units[step.unit].schema;
        let Outcome { report, cleared, .. } =
            Outcome::without_version(&self.review, schema, step.settings.clone(), problems);
        if cleared.is_some() { step.report = report } else { step.refuse(report) }
    }

    /// Refuses an approved break that the registry cannot force, and advises the commands that register it anyway.
    pub(super) fn refuse_unforceable(&self, outcome: &mut Outcome, subject: &str, file: &str, is_normalized: bool) {
        if outcome.obstacle != Some(Obstacle::Unforceable) || outcome.cleared.take().is_none() {
            return;
        }
        let report = &mut outcome.report;
        report.withdraw_approvals();

        let given = |names: &[&str]| self.options.reporter.given_flags(names);
        let config = |level| Command::new("config", &[subject]).flag("--level", level).flags(given(&REGISTRY_FLAGS));
        let register = Command::new("register", &[subject, file])
            .flags(is_normalized.then_some("--normalize"))
            .flags(given(&SOURCE_FLAGS))
            .flags(given(&REGISTRY_FLAGS));
        let level = report.level.map_or("LEVEL", Level::name);
        let turn_off = "This registry cannot force the accepted change, so turn its check off";
        report.advice.ways_out = vec![
            Advice::run(turn_off, config("NONE"), UpdateConfig, subject),
            Advice::run("Then register the file", register, RegisterSchema, subject),
            Advice::run("Then turn the check on again", config(level), UpdateConfig, subject),
        ];
    }

    /// Returns the value of the query parameter `ifLatest`: the version that the file was compared with, or 0 if the
    /// subject has none. This push itself may have written that version.
    pub(super) fn compared_version(&self, step: &Step) -> u32 {
        let earlier_files = self.graph.earlier_versions(&self.graph.units[step.unit]);
        let of_copy = self.registrations.borrow().get(&step.target()).map(|(_, found)| found.version);
        let written = earlier_files.filter_map(|place| self.registered_version(place, &step.subject)).chain(of_copy);
        written.chain(step.latest()).max().unwrap_or_default()
    }

    /// Fails if another version than the `compared` one is the latest by now. A forced registration needs that, because
    /// nothing shows whether a server honours `ifLatest`.
    pub(super) async fn confirm_latest(&self, step: &Step, compared: u32) -> Result<(), Failure> {
        let latest = registered::latest(self.client, &step.target().to_string()).await?;
        if latest.map_or(0, |latest| latest.version) == compared {
            return Ok(());
        }
        Err(ErrorKind::Conflict
            .because("another writer has changed the subject since it was compared, so it is not forced"))
    }
}

impl Step {
    /// Takes over the `outcome` of this step's judgment.
    pub(super) fn record(&mut self, outcome: Outcome) {
        let Outcome { report, cleared, obstacle, newly_encrypted, exposures, .. } = outcome;
        self.exposures = Some(exposures);
        let Some(cleared) = cleared else { return self.refuse(report) };

        self.clearance = match obstacle {
            Some(obstacle) => {
                Clearance::Approved { cleared, obstacle, reason: report.reason().unwrap_or_default().to_owned() }
            }
            None => Clearance::Plain(cleared),
        };
        self.newly_encrypted = newly_encrypted;
        self.report = report;
    }

    /// Refuses this step for a further `finding`, beside those that its report has.
    pub(super) fn refuse_also_for(&mut self, finding: Finding) {
        self.report.findings.push(finding);
        self.mark_refused();
    }
}
