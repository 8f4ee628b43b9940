//! Judges a new schema against a subject of a registry, for every command that writes a version or predicts a write.
//!
//! The registry has the last word on compatibility, and it may have content rules. It does not explain them, and it
//! accepts most losses, so the judge is asked as well.

use super::approval::{ImportedFiles, ProjectEntries, with_exposed_fields};
use super::comparing::Comparer;
use super::exposures::{Neighbourhood, RegistryRules, may_have_tags};
use super::lint::Neighbours;
use super::opinion::{Opinion, RegistryAnswer, confirm_advice};
use super::review::Review;
use super::standing_exposures::StandingExposures;
use super::violations::explain_violations;
use super::weakening::weaker_level;
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use crate::review::history::registered::is_denied_or_missing;
use crate::review::history::subject_state::SubjectState;
use crate::review::history::versions::History;
use crate::review::report::finding::REFUSED;
use crate::review::{Finding, SchemaReport, SchemaResult};
use registrar_api::Validation;
use registrar_client::{Call, Failure, RegistryClient, Reporter, calls};
use registrar_explain::Suggestions;
use registrar_explain::exposure::Exposures;
use registrar_explain::hazards::{Hazard, HazardKind};
use registrar_explain::judge::{Cleared, Problem};
use registrar_explain::violations::way_past;
use registrar_formats::Strictness;
use registrar_model::{Level, Policy};
use serde_json::{Value, json};

/// The judgment of a new schema against the versions that one subject has in a registry.
pub struct SubjectCheck<'a> {
    pub(crate) client: &'a RegistryClient,
    pub(crate) state: &'a SubjectState,
    pub(crate) review: &'a Review,
    /// The file's settings. A level or policy in them is one that the command would set before it registers.
    pub(crate) settings: Settings,
    /// The request for a dry run of the registration, with which force and suggested fixes are tried. If it is `None`,
    /// one is built from the schema and its registered references.
    pub(crate) trial: Option<Call<Validation>>,
    pub(crate) effect: Effect,
    /// The files with `accept` entries that the schema may import.
    pub(crate) imports: Option<&'a ImportedFiles>,
    pub(crate) neighbourhood: Neighbourhood,
}

/// What the registration of a judged schema does to its subject.
#[derive(Clone, Default)]
pub(crate) enum Effect {
    /// It adds a version.
    #[default]
    Adds,
    /// It adds a version, and names its number in the request.
    AddsNumbered,
    /// It adds a numbered version file, which is compared only with this history of its major version.
    AddsToSeries(Box<History>),
    /// It makes an older version the latest again. The text says which.
    Reverts(String),
    /// It returns an existing version, and so loses nothing.
    ReturnsExisting,
}

/// The result of judging a schema against a subject.
pub struct Outcome {
    /// The findings, with the approvals applied.
    pub report: SchemaReport,
    /// The permission to write, unless a finding refuses the schema. It is forced if `obstacle` can be forced.
    pub cleared: Option<Cleared>,
    /// Why the registry itself would refuse the schema, if it would.
    pub obstacle: Option<Obstacle>,
    /// The full names of the fields whose encryption begins.
    pub newly_encrypted: Vec<String>,
    /// The rules of the subject's configuration and of the new version, if they could be read.
    pub(crate) rules: Option<RegistryRules>,
    /// The exposed fields that do not refuse the schema. The others are findings of the report.
    pub(crate) exposures: Exposures,
}

/// Why a registry would refuse a schema that is not forced.
#[derive(Clone, Copy, PartialEq, Eq, strum::Display)]
pub enum Obstacle {
    /// The schema is incompatible, and `force` overrides that.
    #[strum(serialize = "incompatible")]
    Level,
    /// The schema breaks a content rule, and `force` overrides that.
    #[strum(serialize = "against a content rule")]
    ContentRule,
    /// The schema is incompatible, and no dry run shows that it can be forced, as in another product's registry.
    #[strum(serialize = "incompatible")]
    Unforceable,
}

impl Outcome {
    fn of(report: SchemaReport) -> Self {
        Self {
            report,
            cleared: None,
            obstacle: None,
            newly_encrypted: Vec::new(),
            rules: None,
            exposures: Exposures::default(),
        }
    }

    /// Warns of each sensitive field that is plain text already, or on purpose.
    pub fn report_standing_exposures(&self, reporter: &dyn Reporter) {
        let mut standing = StandingExposures::default();
        standing.add(&self.report.source, &self.exposures, None);
        standing.report(reporter);
    }

    /// Returns the outcome of a registration that returns an existing version, which is not judged.
    pub(crate) fn of_existing_version(review: &Review, schema: &LinkedSchema) -> Self {
        Self::without_version(review, schema, Settings::default(), Vec::new())
    }

    /// Returns the outcome of a write that adds no version of `schema`, and has these `problems`.
    pub(crate) fn without_version(
        review: &Review,
        schema: &LinkedSchema,
        settings: Settings,
        problems: Vec<Problem>,
    ) -> Self {
        let verdict = if problems.is_empty() { SchemaResult::Compatible } else { SchemaResult::Refused };
        let mut report = SchemaReport { source: schema.own.label.clone(), verdict, ..SchemaReport::default() };
        report.add_problems(problems, schema);

        let history = History { settings, ..History::new(schema.clone(), Vec::new()) };
        let cleared = ProjectEntries::of_history(review, &history).decide(&mut report);
        Self { cleared, ..Self::of(report) }
    }
}

impl<'a> SubjectCheck<'a> {
    /// Returns a check that uses the subject's own level and policy, unless `review` overrides them.
    pub fn new(client: &'a RegistryClient, state: &'a SubjectState, review: &'a Review) -> Self {
        Self {
            client,
            state,
            review,
            settings: Settings::default(),
            trial: None,
            effect: Effect::Adds,
            imports: None,
            neighbourhood: Neighbourhood::default(),
        }
    }

    /// Returns this check with the `settings` of the schema's file.
    #[must_use]
    pub fn with_settings(self, settings: Settings) -> Self {
        Self { settings, ..self }
    }

    fn level(&self) -> Option<Level> {
        self.review.level.or(self.settings.level)
    }

    fn policy(&self) -> Option<Policy> {
        self.review.policy.or(self.settings.policy)
    }

    /// Returns the member `pending` of a dry run's request, which has the level and policy that the registry is to
    /// assume. It also asks the registry to assume that the caller may write, and leaves exposures to the judge.
    pub(crate) fn pending(&self) -> Value {
        json!({"compatibility": self.level().map(Level::name), "compatibilityPolicy": self.policy().map(Policy::name), "permittedWriter": true, "allowPlain": true})
    }

    /// Judges `new`, and applies the approvals.
    pub async fn decide(&self, new: &LinkedSchema, opinion: Opinion<'_>) -> Result<Outcome, Failure> {
        let (mut outcome, history) = Box::pin(self.assess(new, opinion)).await?;
        let Some(history) = history else {
            if self.review.lint.is_some() {
                outcome.report.conclude_lint();
            }
            return Ok(outcome);
        };

        let mut old = None;
        if outcome.report.all_findings().any(|finding| finding.hazard.is_none() || !finding.is_warning()) {
            let settings = with_exposed_fields(&self.settings, &outcome.report);
            let is_approved = |old: &LinkedSchema| self.review.approval_of_texts(&settings, Some(old), new).is_some();
            let needs_digest = self.settings.has_entries()
                || self.review.approvals.has_digest()
                || outcome.report.findings.iter().any(|finding| finding.harms.ids.is_empty());
            old = self.state.predecessor(self.client, |old| !needs_digest || is_approved(old)).await?;
        }

        let mut entries = ProjectEntries::new(self.review, &history, old.as_ref());
        if let Some(imports) = self.imports {
            entries = entries.with_imports(imports);
        }
        outcome.cleared = entries.decide(&mut outcome.report);
        if matches!(outcome.obstacle, Some(Obstacle::Level | Obstacle::ContentRule)) {
            outcome.cleared = outcome.cleared.map(Cleared::forced);
        }
        Ok(outcome)
    }

    /// Judges `new` for a command that only explains, and so neither applies nor offers an approval.
    pub async fn explain(&self, new: &LinkedSchema, opinion: Opinion<'_>) -> Result<SchemaReport, Failure> {
        let mut report = Box::pin(self.assess(new, opinion)).await?.0.report;
        // A producer always sends the types of its references inside.
        report.findings.retain(|finding| finding.kind != "REFERENCE_LOST");
        Ok(report)
    }

    /// Returns the outcome before any approval, and the history that was compared. That is `None` if the schema is
    /// refused for a reason that nobody can approve, such as a syntax error.
    async fn assess(&self, new: &LinkedSchema, opinion: Opinion<'_>) -> Result<(Outcome, Option<History>), Failure> {
        let can_ask =
            self.level().is_none() && self.policy().is_none() && !matches!(self.effect, Effect::AddsToSeries(_));
        let answer = match Box::pin(opinion.answer(self.client, self.state, new, can_ask, self.review.reporter)).await?
        {
            Ok(answer) => answer,
            Err(refusal) => return Ok((Outcome::of(*refusal), None)),
        };

        let history = self.history(new).await?;
        let subject = self.state.name();
        let is_lenient = answer.is_compatible.is_some()
            || self.state.config.as_ref().is_ok_and(|config| !config.validates_new_schemas());
        let strictness = if is_lenient { Strictness::Existing } else { Strictness::New };
        let comparer = Comparer { review: self.review, history: &history, subject: Some(&subject), strictness };

        let mut outcome = Outcome::of(comparer.report()?);
        if outcome.report.verdict == SchemaResult::Invalid {
            if answer.is_compatible.is_none() {
                return Ok((outcome, None));
            }
            outcome.report = unjudged_for_syntax(&outcome.report, new, history.settings.assumed_level());
        } else {
            self.add_contract_problems(&mut outcome, new).await?;
        }

        self.reconcile(&mut outcome, &answer, &history).await?;
        if !matches!(self.effect, Effect::ReturnsExisting) {
            let overreach = Box::pin(self.find_overreach(new, outcome.rules.as_ref())).await?;
            outcome.report.add_problems(overreach, new);
        }
        let of_project =
            weaker_level(self.state, &self.settings).into_iter().chain(self.neighbourhood.problems.clone());
        outcome.report.add_problems(of_project, new);

        if new.parsed().is_ok() {
            comparer.conclude(&mut outcome.report, &Neighbours::default())?;
        }
        Ok((outcome, Some(history)))
    }

    async fn history(&self, new: &LinkedSchema) -> Result<History, Failure> {
        if let Effect::AddsToSeries(history) = &self.effect {
            return Ok(History::clone(history));
        }
        if let Err(why) = &self.state.config
            && !is_denied_or_missing(why)
        {
            return Err(why.clone());
        }
        let settings = Settings { level: self.level(), policy: self.policy(), ..self.settings.clone() };
        self.state.history(self.client, new, &settings).await
    }

    /// Adds what the new version does to the tags and rules of the subject.
    async fn add_contract_problems(&self, outcome: &mut Outcome, new: &LinkedSchema) -> Result<(), Failure> {
        let latest = match self.state.latest(self.client).await {
            Ok(Some(latest)) if latest.schema.as_earlier().is_err() => return Ok(()),
            Ok(latest) => latest,
            // The report says already that the change is not judged.
            Err(_) => return Ok(()),
        };

        let hazards = match Box::pin(self.review_contract(new)).await {
            Ok(contract) => {
                outcome.newly_encrypted = contract.newly_encrypted;
                outcome.rules = Some(contract.in_registry);
                outcome.exposures = contract.exposures;
                contract.hazards
            }
            Err(why) if is_denied_or_missing(&why) => {
                let own = self.settings.own_rules()?;
                let has_sensitive_tags = !self.settings.project_rules.of_entries.is_empty() && may_have_tags(new, &own);
                let encrypts = latest.is_some_and(|latest| latest.rules.has_encryption())
                    || (has_sensitive_tags && !own.has_encryption());
                let kind = if encrypts { HazardKind::EncryptionUnchecked } else { HazardKind::RulesUnchecked };
                vec![Hazard::of_schema(kind, format!("The tags and rules are not checked: {why}"))]
            }
            Err(why) => return Err(why),
        };
        outcome.report.add_problems(hazards.into_iter().map(Problem::from), new);
        Ok(())
    }

    /// Brings the report into line with the registry's `answer`, and records what must be forced.
    async fn reconcile(
        &self,
        outcome: &mut Outcome,
        answer: &RegistryAnswer,
        history: &History,
    ) -> Result<(), Failure> {
        let new = &history.new;
        let report = &mut outcome.report;
        self.apply_effect(report);

        let has_break = report.findings.iter().any(Finding::is_break);
        let is_overruled = has_break && answer.is_compatible == Some(true);
        if is_overruled && !matches!(self.effect, Effect::AddsToSeries(_)) {
            self.review.reporter.note("the registry's verdict counts; by the level alone the schema is incompatible");
            report.findings.retain(|finding| !finding.is_break());
            report.advice = Suggestions { is_verbose: report.advice.is_verbose, ..Suggestions::default() };
        }

        // A registrar also refuses some losses and exposures, which the report explains better than its message.
        let is_explained =
            has_break || report.findings.iter().any(|finding| finding.is_loss() || finding.is_exposure());
        let unexplained = answer.unexplained_refusals(is_explained);
        if !unexplained.is_empty() {
            report.verdict = SchemaResult::Incompatible;
            report.add_problems(unexplained.into_iter().map(Problem::RefusedByRegistry), new);
        }

        let has_advice = !report.advice.edits.is_empty() || report.findings.iter().any(Finding::is_break);
        if has_advice {
            Box::pin(confirm_advice(
                self.client,
                &self.state.asked,
                &self.trial(new),
                new,
                report,
                self.review.reporter,
            ))
            .await;
        }

        let is_incompatible = answer.is_compatible.map_or(has_break, |is_compatible| !is_compatible);
        outcome.obstacle =
            is_incompatible.then_some(if answer.is_dry_run { Obstacle::Level } else { Obstacle::Unforceable });
        if !answer.violations.is_empty() {
            outcome.obstacle.get_or_insert(Obstacle::ContentRule);
            Box::pin(self.add_violations(&mut outcome.report, answer, history)).await?;
        }
        Ok(())
    }

    fn apply_effect(&self, report: &mut SchemaReport) {
        match &self.effect {
            Effect::Reverts(message) => {
                report.verdict = SchemaResult::Older;
                report.findings.insert(0, Problem::Revert(message.clone()).into());
            }
            Effect::ReturnsExisting if self.review.lint.is_none() => report.findings.retain(Finding::is_break),
            _ => {}
        }
    }

    async fn add_violations(
        &self,
        report: &mut SchemaReport,
        answer: &RegistryAnswer,
        history: &History,
    ) -> Result<(), Failure> {
        // Only the registry knows which of its rules allow forcing.
        let mut forced = self.trial(&history.new);
        let body = forced.body.get_or_insert_default();
        body["pending"]["force"] = true.into();
        body["pending"]["permittedWriter"] = true.into();
        let is_forceable = self.client.extension(forced).await?.is_valid;

        let violations: Vec<_> = answer.violations.iter().collect();
        let problems = explain_violations(&violations, is_forceable, history, self.review)?;
        let further = answer.other_errors.iter().map(|message| Finding::new(REFUSED, message));
        report.add_unreported(problems.into_iter().map(Finding::from).chain(further), &history.new);

        report.verdict = SchemaResult::Refused;
        report.level = None;
        report.advice.way_past_rules = way_past(&violations).map(|way| format!("If all of this is intended, {way}."));
        report.violations.extend(violations.iter().map(|violation| violation.message.clone()));
        Ok(())
    }

    fn trial(&self, new: &LinkedSchema) -> Call<Validation> {
        self.trial.clone().unwrap_or_else(|| {
            let mut body = self.settings.complete(new.own.request(&new.registered));
            body["pending"] = self.pending();
            calls::rules::validate(&self.state.asked, body)
        })
    }
}

/// Returns the report of a schema that the registry reads, although it is `invalid` here.
fn unjudged_for_syntax(invalid: &SchemaReport, new: &LinkedSchema, level: Level) -> SchemaReport {
    let causes: Vec<_> = invalid.findings.iter().map(Finding::summary).collect();
    let mut report =
        SchemaReport { source: invalid.source.clone(), verdict: SchemaResult::NotChecked, ..SchemaReport::default() };
    let why = format!("The change is not judged, because the schema cannot be read here: {}", causes.join(", "));
    report.add_problems([Problem::Unjudged(why, level)], new);
    report
}
