//! Has a new schema assessed against a subject of a registry, and makes a report of that, for every command that writes
//! a version or predicts a write.

use super::approval::{ImportedFiles, ProjectEntries, with_exposed_fields};
use super::comparing::{Comparer, parse_new};
use super::lint::{Neighbours, add_lints};
use super::open_report::OpenReport;
use super::opinion::{Opinion, confirm_advice};
use super::review::Review;
use super::standing_exposures::StandingExposures;
use super::weakening::weaker_level;
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use crate::review::history::stored_subject::{StoredSubject, predecessor};
use crate::review::history::versions::History;
use crate::review::{Finding, SchemaReport, SchemaResult};
use registrar_client::{DryRun, Failure, Pending, RegistryClient, Reporter};
use registrar_explain::assess::{self, Assessment, Candidate, Obstacle, RegistryAnswer, RegistryRules, assess};
use registrar_explain::exposure::Exposures;
use registrar_explain::judge::{Cleared, Overreach, Problem, Proposal};
use registrar_explain::violations::way_past;
use registrar_explain::{Suggestions, Version};
use registrar_formats::Strictness;
use std::sync::Arc;

/// What the registration of a schema does to its subject.
pub(crate) type Effect = assess::Effect<LinkedSchema>;

/// What a push knows about a subject from the other files of its project.
pub(crate) type Neighbourhood = assess::Neighbourhood<LinkedSchema>;

/// The judgment of a new schema against the versions that one subject has in a registry.
pub struct SubjectCheck<'a> {
    pub(crate) client: &'a RegistryClient,
    pub(crate) state: &'a StoredSubject,
    pub(crate) review: &'a Review,
    /// The file's settings. A level or policy in them is one that the command would set before it registers.
    pub(crate) settings: Settings,
    /// The dry run of the registration, with which force and suggested fixes are tried. If it is `None`, one is built
    /// from the schema and its registered references.
    pub(crate) trial: Option<DryRun>,
    pub(crate) effect: Effect,
    /// The files with `accept` entries that the schema may import.
    pub(crate) imports: Option<&'a ImportedFiles>,
    pub(crate) neighbourhood: Neighbourhood,
}

/// The result of judging a schema against a subject.
#[derive(Default)]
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

/// An assessed schema whose problems the gate has yet to decide.
struct Assessed {
    open: OpenReport,
    history: History,
    assessment: Assessment<LinkedSchema>,
}

impl Outcome {
    /// Warns of each sensitive field that is plain text already, or on purpose.
    pub fn report_standing_exposures(&self, reporter: &dyn Reporter) {
        let mut standing = StandingExposures::default();
        standing.add(&self.report.source, &self.exposures, None);
        standing.report(reporter);
    }

    /// Returns the outcome of a schema that is refused for a reason that nobody can approve, such as a syntax error.
    pub(crate) fn of_refusal(review: &Review, mut report: SchemaReport) -> Self {
        if review.lint.is_some() {
            report.conclude_lint();
        }
        Self { report, ..Self::default() }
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
        let mut open = OpenReport::new(schema, problems);
        open.report.verdict = SchemaResult::Compatible;

        let history = History { settings, ..History::new(schema.clone(), Vec::new()) };
        let (report, cleared) = open.decide(ProjectEntries::of_history(review, &history));
        Self { report, cleared, ..Self::default() }
    }
}

impl<'a> SubjectCheck<'a> {
    /// Returns a check that uses the subject's own level and policy, unless `review` overrides them.
    pub fn new(client: &'a RegistryClient, state: &'a StoredSubject, review: &'a Review) -> Self {
        let (settings, trial, effect, imports, neighbourhood) = Default::default();
        Self { client, state, review, settings, trial, effect, imports, neighbourhood }
    }

    /// Returns this check with the `settings` of the schema's file.
    #[must_use]
    pub fn with_settings(self, settings: Settings) -> Self {
        Self { settings, ..self }
    }

    /// Returns what a dry run for this check is to assume, which includes the level and the policy that it overrides.
    pub(crate) fn pending(&self) -> Pending {
        let Review { level, policy, .. } = self.review;
        Pending {
            level: level.or(self.settings.level),
            policy: policy.or(self.settings.policy),
            owner: self.settings.owner.clone(),
            ..Pending::for_assessment()
        }
    }

    /// Judges `new`, and applies the approvals.
    pub async fn decide(&self, new: &LinkedSchema, opinion: Opinion<'_>) -> Result<Outcome, Failure> {
        let Assessed { open, history, assessment } = match Box::pin(self.assess(new, opinion)).await? {
            Ok(assessed) => assessed,
            Err(refusal) => return Ok(Outcome::of_refusal(self.review, *refusal)),
        };

        let mut old = None;
        if open.problems.iter().any(|problem| problem.refuses() || !problem.is_of_contract()) {
            let settings = with_exposed_fields(&self.settings, &open.problems);
            let is_approved = |old: &LinkedSchema| self.review.approval_of_texts(&settings, Some(old), new).is_some();
            let needs_digest = self.settings.has_entries()
                || self.review.approvals.has_digest()
                || open.problems.iter().any(|problem| problem.refuses() && problem.harms().ids.is_empty());
            old = predecessor(self.client, self.state, |old| !needs_digest || is_approved(old)).await?;
        }

        let mut entries = ProjectEntries::new(self.review, &history, old.as_ref());
        if let Some(imports) = self.imports {
            entries = entries.with_imports(imports);
        }
        let (mut report, cleared) = open.decide(entries);
        report.affected = Box::pin(self.users_of_harmed(&report)).await;
        let cleared = cleared.map(|cleared| assessment.permit(cleared));
        let Assessment { obstacle, newly_encrypted, rules, exposures, .. } = assessment;
        Ok(Outcome { report, cleared, obstacle, newly_encrypted, rules, exposures })
    }

    /// Returns sentences that name who has recently used the versions which a refused schema would harm.
    async fn users_of_harmed(&self, report: &SchemaReport) -> Vec<String> {
        let harmed = report.harmed_versions();
        if harmed.is_empty() {
            return Vec::new();
        }
        let subject = registrar_model::Subject::parse(&self.state.name());
        let users = registrar_explain::affected::users_of_harmed(self.client, &subject, &harmed).await;
        users.unwrap_or_else(|why| vec![format!("It is unknown who uses the harmed versions: {why}")])
    }

    /// Judges `new` for a command that only explains, and so neither applies nor offers an approval.
    pub async fn explain(&self, new: &LinkedSchema, opinion: Opinion<'_>) -> Result<SchemaReport, Failure> {
        let mut open = match Box::pin(self.assess(new, opinion)).await? {
            Ok(assessed) => assessed.open,
            Err(refusal) => return Ok(*refusal),
        };
        // A producer always sends the types of its references inside.
        open.problems
            .retain(|problem| !matches!(problem, Problem::Target(Overreach { kind: Overreach::REFERENCE_LOST, .. })));
        Ok(open.undecided(self.review, new))
    }

    /// Returns the problems of `new` with the advice on them, or the report of a refusal that nobody can approve.
    async fn assess(
        &self,
        new: &LinkedSchema,
        opinion: Opinion<'_>,
    ) -> Result<Result<Assessed, Box<SchemaReport>>, Failure> {
        let Self { client, state, review, .. } = *self;
        let Pending { level, policy, .. } = self.pending();
        let can_ask = level.is_none() && policy.is_none() && !matches!(self.effect, Effect::AddsToSeries(_));
        let answer = match Box::pin(opinion.answer(client, state, new, can_ask, review.reporter)).await? {
            Ok(answer) => answer,
            Err(refusal) => return Ok(Err(refusal)),
        };

        let is_read_by_registry = answer.is_compatible.is_some();
        let is_lenient =
            is_read_by_registry || state.config.as_ref().is_ok_and(|config| !config.validates_new_schemas());
        match parse_new(new, if is_lenient { Strictness::Existing } else { Strictness::New }) {
            Err(invalid) if !is_read_by_registry => Ok(Err(invalid)),
            parsed => Ok(Ok(Box::pin(self.assess_parsed(new, &parsed, &answer)).await?)),
        }
    }

    /// Assesses a schema that is valid here, or that at least the registry can read.
    async fn assess_parsed(
        &self,
        new: &LinkedSchema,
        parsed: &Result<Arc<Version>, Box<SchemaReport>>,
        answer: &RegistryAnswer,
    ) -> Result<Assessed, Failure> {
        let Self { client, state, review, .. } = *self;
        let new = &parsed.as_ref().map_or_else(|_| new.clone(), |version| new.with_parsed(version));
        let settings = self.settings.in_force(state.level(), state.policy());
        let proposal = match parsed {
            Ok(version) => Ok(Proposal {
                allows_misread_values: state.allows_misread_values(),
                ..review.proposal(&settings, version)
            }),
            Err(invalid) => {
                Err(Problem::Unjudged(why_unreadable(invalid), review.level.unwrap_or(settings.assumed_level())))
            }
        };

        let trial = self.trial.clone().unwrap_or_else(|| {
            DryRun::new(&state.asked, self.settings.complete(new.own.request(&new.registered)), self.pending())
        });
        let (declared, neighbourhood) = (self.settings.declared()?, &self.whole_neighbourhood());
        let candidate = Candidate {
            schema: new,
            proposal,
            declared,
            effect: &self.effect,
            neighbourhood,
            older: review.older_versions(),
        };
        let assessment = assess(client, state, &candidate, answer, &trial).await?;

        let problems = assessment.problems.clone();
        let history = History::of_selection(new, &assessment.selection, settings);
        let comparer = Comparer { review, history: &history, subject: Some(&state.name()) };
        let mut open = if let Ok(proposal) = candidate.proposal {
            comparer.report(proposal, &assessment.judgment, problems)
        } else {
            let mut open = OpenReport::new(new, problems);
            open.report.verdict = SchemaResult::NotChecked;
            open
        };

        if assessment.is_overruled {
            review.reporter.note("the registry's verdict counts; by the level alone the schema is incompatible");
            open.report.advice = Suggestions { is_verbose: open.report.advice.is_verbose, ..Suggestions::default() };
        }
        // An edit would treat the field as renamed or removed, which its author never meant.
        if open
            .problems
            .iter()
            .any(|one| matches!(one, Problem::Target(Overreach { kind: Overreach::UNSEEN_FIELD, .. })))
        {
            open.report.advice.edits.clear();
        }
        if !open.report.advice.edits.is_empty() || open.problems.iter().any(Problem::is_break) {
            Box::pin(confirm_advice(client, &trial, new, &mut open, review.reporter)).await;
        }
        open.report.advice.way_past_rules =
            way_past(&answer.violations).map(|way| format!("If all of this is intended, {way}."));
        open.report.violations.extend(answer.violations.iter().map(|violation| violation.message.clone()));

        if parsed.is_ok() {
            add_lints(&mut open.problems, &history, review, &Neighbours::default())?;
        }
        Ok(Assessed { open, history, assessment })
    }

    /// Returns what the other files show, together with what the file's own settings add to that.
    fn whole_neighbourhood(&self) -> Neighbourhood {
        let mut whole = self.neighbourhood.clone();
        whole.subject_use.get_or_insert_with(|| self.settings.use_of(&self.state.asked));
        whole.may_embed |= self.settings.inline == Some(true);
        whole.problems.splice(..0, weaker_level(self.state, &self.settings));
        whole
    }
}

/// Says that a schema is not judged, which the registry reads although it is `invalid` here.
fn why_unreadable(invalid: &SchemaReport) -> String {
    let causes: Vec<_> = invalid.findings.iter().map(Finding::summary).collect();
    format!("The change is not judged, because the schema cannot be read here: {}", causes.join(", "))
}
