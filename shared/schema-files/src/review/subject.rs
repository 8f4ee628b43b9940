//! Checks a new schema against a subject. The registry gives the verdict, since it may have rules of its own. It stops
//! at the first incompatible version, so the explanation is made here.

use super::finding::REFUSED;
use super::registered::{self, cause_first};
use super::subject_history::ConfiguredSubject;
use super::verdict::{CheckRules, Review};
use super::violations::{as_violation, explain_violations};
use super::{Approval, Finding, Linter, SchemaReport, SchemaResult};
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use http::StatusCode;
use registrar_api::{ErrorCode, SchemaString, Validation, Violation};
use registrar_client::{Call, Failure, RegistryClient, Transport, calls, is_unknown_route};
use registrar_explain::missing::FailedLookup;
use registrar_explain::violations::{other_errors, refusing, way_past};
use registrar_explain::{REGISTRY_FLAGS, Suggestions, for_caller};
use registrar_formats::succession::Reach;
use registrar_model::{Level, Policy, Subject};
use serde_json::{Value, json};

/// The start of Confluent's error messages about reserved fields (`validateFields`). The local comparison does not
/// check those fields, so such messages of the registry are copied into the report.
const OF_RESERVED_FIELD: &str = "The new schema has ";

/// A compatibility check of a new schema against the versions that one subject has in a registry.
pub struct SubjectCheck<'a> {
    pub(crate) client: &'a RegistryClient,
    pub(crate) subject: &'a str,
    pub(crate) review: &'a Review,
    /// The file's settings, such as its level, which a push would apply and which override the subject's own.
    pub(crate) settings: Settings,
    /// The request for a dry run of the registration, with which suggested fixes are tried. If it is `None`, one is
    /// built from the schema and its registered references.
    pub(crate) dry_run: Option<Call<Validation>>,
}

pub(crate) fn breaks_rules(verdict: &Validation) -> bool {
    refusing(verdict).next().is_some()
}

impl<'a> SubjectCheck<'a> {
    /// Returns a check against `subject` that uses the subject's own level and policy, unless `review` overrides them.
    pub fn new(client: &'a RegistryClient, subject: &'a str, review: &'a Review) -> Self {
        Self { client, subject, review, settings: Settings::default(), dry_run: None }
    }

    pub(crate) fn level(&self) -> Option<Level> {
        self.review.level.or(self.settings.level)
    }

    pub(crate) fn policy(&self) -> Option<Policy> {
        self.review.policy.or(self.settings.policy)
    }

    /// Returns the member `pending` of a dry run's request, which has the level and policy that the registry is to
    /// assume. It also asks the registry to assume that the caller may write.
    pub(crate) fn pending(&self) -> Value {
        json!({"compatibility": self.level().map(Level::name), "compatibilityPolicy": self.policy().map(Policy::name), "permittedWriter": true})
    }

    /// Turns the result of a registry's dry run of `new` into a report. It explains why the schema would be refused,
    /// if it would, and warns of data losses.
    pub async fn explain_dry_run(&self, new: &LinkedSchema, verdict: &Validation) -> SchemaReport {
        let violations: Vec<_> = refusing(verdict).collect();
        let errors = other_errors(verdict);
        let is_incompatible = verdict.is_compatible == Some(false);
        let is_refused_for_other_reason = !verdict.is_valid && !is_incompatible && violations.is_empty();
        if is_refused_for_other_reason {
            if verdict.error_code == Some(ErrorCode::InvalidSchema.number())
                && let Err(why) = new.validated()
            {
                return SchemaReport::invalid_with_imports(new, &why);
            }
            let why = cause_first(verdict.message.clone().unwrap_or_else(|| errors.join(", "))).message;
            return SchemaReport::failed(&new.own.label, SchemaResult::Refused, Finding::new(REFUSED, why))
                .located_in(new);
        }

        let mut report = self.explain(new, !is_incompatible, errors, &violations).await;
        if verdict.is_compatible.is_none() {
            report.add_unreported(
                errors.iter().map(|error| Finding::new(REFUSED, cause_first(error.clone()).message)),
                new,
            );
        }

        report.advice.way_past_rules = way_past(&violations).map(|way| format!("If all of this is intended, {way}."));
        for violation in violations {
            report.verdict = SchemaResult::Refused;
            report.level = None;
            report.violations.push(violation.message.clone());
        }
        report
    }

    /// Returns the report of a file that equals an older version, with `refusal` as its finding. An `accept` entry for
    /// the revert also lets its incompatibilities pass. So in a project with a `registrar.toml`, the report warns of
    /// those, and of the data losses and lint findings.
    pub(crate) async fn report_revert(&self, new: &LinkedSchema, refusal: Finding) -> Result<SchemaReport, Failure> {
        let mut report = SchemaReport::failed(&new.own.label, SchemaResult::Older, refusal);
        if self.settings.name.is_some() {
            let history = ConfiguredSubject::read(self.client, self.subject, &self.settings)
                .await?
                .history(new, Reach::Records)
                .await?;
            report.add_breaks_and_hidden_losses(&history, &Linter::of_change(self.review))?;
            report.add_lints_and_hidden_losses(&history, self.review)?;
            Approval::new(&self.settings, history.earlier.back(), new).move_approved(&mut report, &self.settings);
        }
        Ok(report)
    }

    /// Asks the registry whether a schema is compatible with the subject, and explains its verdict. The schema is
    /// compared locally instead if there is no request `body`, if the level or policy is overridden, if the subject has
    /// a `compatibilityGroup`, or if the registry cannot judge it.
    pub async fn check_compatibility(&self, new: &LinkedSchema, body: Option<Value>) -> Result<SchemaReport, Failure> {
        let (Some(body), None, None) = (body, self.level(), self.policy()) else {
            return self.check_locally(new).await;
        };

        let call = calls::check_compatibility(self.subject, body);
        let response = self.client.respond(&call).await?;
        let answer = match self.client.read(&call, &response) {
            Err(_) if is_unknown_route(&response) => {
                self.review
                    .reporter
                    .note("the registry cannot check against a whole subject, so the verdict is made here");
                return self.check_locally(new).await;
            }
            Err(failure) if failure.is_not_found() => return self.check_locally(new).await,
            Err(failure) if response.status() == StatusCode::UNPROCESSABLE_ENTITY => {
                let why = new.validated().err().unwrap_or_else(|| cause_first(failure).message.into());
                return Ok(SchemaReport::invalid_with_imports(new, &why));
            }
            answer => answer?,
        };

        // With a `compatibilityGroup`, the response may be wrong: unlike a registration, the compatibility route does
        // not let the schema inherit the group of the latest version.
        if registered::config(self.client, self.subject)
            .await
            .is_ok_and(|config| config.checks().group_property.is_some())
        {
            return self.check_locally(new).await;
        }

        let messages: Vec<_> = answer.messages.iter().flatten().map(ToString::to_string).collect();
        Ok(self.explain(new, answer.is_compatible, &messages, &[]).await)
    }

    async fn explain(
        &self,
        new: &LinkedSchema,
        is_compatible: bool,
        messages: &[String],
        violations: &[&Violation],
    ) -> SchemaReport {
        match self.compare(new, violations).await {
            Ok(mut own) if matches!(own.verdict, SchemaResult::Compatible | SchemaResult::New) == is_compatible => {
                let reserved = messages.iter().filter(|message| message.starts_with(OF_RESERVED_FIELD));
                own.add_unreported(reserved.map(|message| Finding::new(REFUSED, message)), new);
                return own;
            }
            Ok(own) => {
                self.review
                    .reporter
                    .note(&format!("the registry's verdict counts; by the level alone the schema is {}", own.verdict));
            }
            Err(failure) => self.review.reporter.note(&format!("the verdict cannot be explained: {failure}")),
        }

        let mut findings: Vec<_> =
            violations.iter().map(|violation| as_violation(violation, Finding::default())).collect();
        if !is_compatible {
            let causes = messages.iter().filter(|message| !registrar_client::quotes_old_schema(message));
            let causes: Vec<_> = causes.map(|message| cause_first(message.clone()).message).collect();
            findings.push(Finding::new(REFUSED, causes.join(", ")));
        }
        let verdict = if is_compatible { SchemaResult::Compatible } else { SchemaResult::Incompatible };
        SchemaReport { source: new.own.label.clone(), verdict, findings, ..SchemaReport::default() }.located_in(new)
    }

    async fn check_locally(&self, new: &LinkedSchema) -> Result<SchemaReport, Failure> {
        self.compare(new, &[]).await
    }

    /// Reads the subject's versions, and compares the schema with them locally. The report also explains the
    /// `violations` of content rules that the registry has found, but its verdict depends on the level alone.
    async fn compare(&self, new: &LinkedSchema, violations: &[&Violation]) -> Result<SchemaReport, Failure> {
        let settings = Settings { level: self.level(), policy: self.policy(), ..self.settings.clone() };
        let subject = ConfiguredSubject::read(self.client, self.subject, &settings).await?;
        let level = subject.known_level().ok_or("the registry names no known level; give --level")?;
        let rules = CheckRules { level, policy: subject.policy(), subject: Some(&subject.name), review: self.review };

        let reach = if self.review.reads_all_versions { Reach::Records } else { Reach::Verdict };
        let mut history = subject.history(new, reach).await?;
        let mut report = rules.check_compatibility(&history)?;
        if report.verdict == SchemaResult::Invalid {
            return Ok(report);
        }

        if let Err(failure) = self.confirm_advice(new, &mut report).await {
            self.review.reporter.note(&format!("no advice is given, since it could not be confirmed: {failure}"));
            report.advice = Suggestions::default();
            report.name_remedies();
        }

        // A content rule may refer to an older version than the level needs, and then those are read too.
        let (mut rule_findings, needs_older_versions) = explain_violations(violations, &history, self.review)?;
        if needs_older_versions && reach == Reach::Verdict {
            history = subject.history(new, Reach::Records).await?;
            rule_findings = explain_violations(violations, &history, self.review)?.0;
        }
        report.add_unreported(rule_findings, new);
        report.add_lints_and_hidden_losses(&history, self.review)?;
        Ok(report)
    }

    /// Adapts the report's advice to the registry, which alone knows its content rules and the caller's permissions.
    /// The suggested fixes are tried in a dry run. If an incompatible schema looks like a common mistake, the advice
    /// begins with that.
    async fn confirm_advice(&self, new: &LinkedSchema, report: &mut SchemaReport) -> Result<(), Failure> {
        let dry_run = self.dry_run.clone().unwrap_or_else(|| {
            let mut body = new.own.request(&new.registered);
            body["pending"] = self.pending();
            calls::rules::validate(self.subject, body)
        });
        report.advice.confirm(self.client, &dry_run).await?;
        report.name_remedies();

        if report.verdict == SchemaResult::Incompatible {
            let schema = SchemaString {
                schema_type: new.own.schema_type.name().into(),
                schema: new.own.text.clone().into(),
                ..SchemaString::default()
            };
            let lookup =
                FailedLookup { subject: Subject::parse(self.subject), schema, normalize: false, had_contract: false };
            if let Some(mistake) = lookup.usual_mistake_of_text(self.client, !new.imports.is_empty()).await? {
                report.advice.ways_out.insert(0, mistake);
            }
        }

        for_caller(self.client, &self.review.reporter.given_flags(&REGISTRY_FLAGS), &mut report.advice.ways_out).await
    }
}
