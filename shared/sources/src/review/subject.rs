//! A new schema against a subject. The registry gives the verdict, since it may have rules of its own. It stops at the first
//! incompatible version, so the explanation is made here.

use super::history::History;
use super::verdict::{CheckRules, Review};
use super::{Finding, SchemaReport, SchemaResult};
use crate::registered::{self, HistoryDepth, cause_first};
use crate::settings::Settings;
use crate::text::LinkedSchema;
use http::StatusCode;
use registrar_api::{ErrorCode, SchemaString, Validation};
use registrar_client::{Call, Error, RegistryClient, Transport, calls, is_unknown_route};
use registrar_explain::missing::FailedLookup;
use registrar_explain::{REGISTRY_FLAGS, Suggestions, for_caller};
use registrar_model::{Level, Policy, Subject};
use serde_json::{Value, json};

const REFUSED: &str = "REFUSED_BY_REGISTRY";

/// A check against the versions of one subject.
pub struct SubjectCheck<'a> {
    pub(crate) client: &'a RegistryClient,
    pub(crate) subject: &'a str,
    pub(crate) review: &'a Review,
    /// What a push would set before it registers.
    pub(crate) settings: Settings,
    /// The call that validates the schema, if that needs more than its registered references.
    pub(crate) dry_run: Option<Call<Validation>>,
}

pub(crate) fn level_in(config: &Value) -> Option<Level> {
    config["compatibilityLevel"].as_str().or(config["compatibility"].as_str()).and_then(Level::parse)
}

pub(crate) fn is_incompatible(verdict: &Validation) -> bool {
    verdict.is_compatible == Some(false) && verdict.violations.iter().all(|one| one.level != "ERROR")
}

impl<'a> SubjectCheck<'a> {
    /// Returns a check by the subject's own settings, unless `review` overrules them.
    pub fn new(client: &'a RegistryClient, subject: &'a str, review: &'a Review) -> Self {
        Self { client, subject, review, settings: Settings::default(), dry_run: None }
    }

    pub(crate) fn level(&self) -> Option<Level> {
        self.review.level.or(self.settings.level)
    }

    pub(crate) fn policy(&self) -> Option<Policy> {
        self.review.policy.or(self.settings.policy)
    }

    /// Returns the settings that a dry run is to assume.
    pub(crate) fn pending(&self) -> Value {
        json!({"compatibility": self.level().map(Level::name), "compatibilityPolicy": self.policy().map(Policy::name), "permittedWriter": true})
    }

    pub(crate) async fn explain_dry_run(&self, new: &LinkedSchema, verdict: Validation) -> SchemaReport {
        if verdict.is_valid || is_incompatible(&verdict) {
            return self.explain(new, verdict.is_valid, &verdict.errors).await;
        }
        if verdict.error_code == Some(ErrorCode::InvalidSchema.number())
            && let Err(why) = new.validated()
        {
            return SchemaReport::invalid_with_imports(new, &why);
        }
        let broken = verdict.violations.into_iter().filter(|one| one.level == "ERROR");
        let mut findings: Vec<_> = broken
            .map(|one| Finding {
                path: one.path,
                ..Finding::new(REFUSED, format!("content rule {}: {}", one.rule, one.message))
            })
            .collect();
        if findings.is_empty() {
            findings.push(Finding::new(
                REFUSED,
                cause_first(verdict.message.unwrap_or_else(|| verdict.errors.join(", "))).message,
            ));
        }
        SchemaReport {
            source: new.own.label.clone(),
            verdict: SchemaResult::Refused,
            findings,
            ..SchemaReport::default()
        }
        .located_in(new)
    }

    /// Judges a schema. Without the `body` of a request, or with a level or policy, the verdict is made here.
    pub async fn check_compatibility(&self, new: &LinkedSchema, body: Option<Value>) -> Result<SchemaReport, Error> {
        let (Some(body), None, None) = (body, self.level(), self.policy()) else {
            return self.check_locally(new).await;
        };
        let call = calls::check_compatibility(self.subject, body);
        let response = self.client.typed().respond(&call).await?;
        let answer = match self.client.typed().read(&call, &response) {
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
        // Unlike a registration, that route does not inherit the group of the latest version.
        if registered::config(self.client, self.subject)
            .await
            .is_ok_and(|config| config["compatibilityGroup"].is_string())
        {
            return self.check_locally(new).await;
        }
        let messages: Vec<_> = answer.messages.iter().flatten().map(ToString::to_string).collect();
        Ok(self.explain(new, answer.is_compatible, &messages).await)
    }

    async fn explain(&self, new: &LinkedSchema, is_compatible: bool, messages: &[String]) -> SchemaReport {
        match self.check_locally(new).await {
            Ok(own) if own.findings.is_empty() == is_compatible => return own,
            Ok(own) => {
                self.review
                    .reporter
                    .note(&format!("the registry's verdict counts; by the level alone the schema is {}", own.verdict));
            }
            Err(failure) => self.review.reporter.note(&format!("the verdict cannot be explained: {failure}")),
        }
        if is_compatible {
            return SchemaReport {
                source: new.own.label.clone(),
                verdict: SchemaResult::Compatible,
                ..SchemaReport::default()
            };
        }
        let causes = messages.iter().filter(|message| !message.starts_with("{oldSchema:"));
        let causes: Vec<_> = causes.map(|message| cause_first(message.clone()).message).collect();
        let finding = Finding::new(REFUSED, causes.join(", "));
        SchemaReport::failed(&new.own.label, SchemaResult::Incompatible, finding).located_in(new)
    }

    async fn check_locally(&self, new: &LinkedSchema) -> Result<SchemaReport, Error> {
        let mut config = registered::config(self.client, self.subject).await?;
        // The configuration of an alias decides nothing.
        let target = registered::alias_in(&config, self.subject).map(|target| target.to_string());
        if let Some(target) = &target {
            config = registered::config(self.client, target).await?;
        }
        let level = self.level().or(level_in(&config)).ok_or("the registry names no known level; give --level")?;
        let policy =
            self.policy().or(config["compatibilityPolicy"].as_str().and_then(Policy::parse)).unwrap_or(Policy::Strict);
        let rules =
            CheckRules { level, policy, subject: target.as_deref().or(Some(self.subject)), review: self.review };
        let depth = if level.is_transitive() { HistoryDepth::Live } else { HistoryDepth::Latest };
        let group = self.group(&config).await?;
        let is_in_group = |version: &Value| {
            group.as_ref().is_none_or(|(name, value)| version["metadata"]["properties"][name] == *value)
        };
        let earlier = registered::versions_where(self.client, self.subject, depth, is_in_group).await?;
        let mut history = History { settings: self.settings.clone(), ..History::new(new.clone(), earlier) };
        if self.review.reads_all_versions
            && depth == HistoryDepth::Latest
            && let Some(latest) = history.earlier.back()
        {
            let live = registered::versions_where(self.client, self.subject, HistoryDepth::Live, is_in_group).await?;
            history.older = live.into_iter().take_while(|old| old.own.label != latest.own.label).collect();
        }
        let mut report = rules.check_compatibility(&history)?;
        if let Err(failure) = self.confirm_advice(new, &mut report).await {
            self.review.reporter.note(&format!("no advice is given, since it could not be confirmed: {failure}"));
            report.advice = Suggestions::default();
            report.name_remedies();
        }
        Ok(report)
    }

    /// Only the registry knows its content rules, and what the caller may do.
    async fn confirm_advice(&self, new: &LinkedSchema, report: &mut SchemaReport) -> Result<(), Error> {
        let dry_run = self.dry_run.clone().unwrap_or_else(|| {
            let mut body = new.own.request(&new.registered);
            body["pending"] = self.pending();
            calls::rules::validate(self.subject, body)
        });
        report.advice.confirm(&self.client.typed(), &dry_run).await?;
        report.name_remedies();
        if report.verdict == SchemaResult::Incompatible {
            let schema = SchemaString {
                schema_type: new.own.schema_type.name().into(),
                schema: new.own.text.clone().into(),
                ..SchemaString::default()
            };
            let sent =
                FailedLookup { subject: Subject::parse(self.subject), schema, normalize: false, had_contract: false };
            if let Some(mistake) = sent.usual_mistake(&self.client.typed()).await? {
                report.advice.ways_out.insert(0, mistake);
            }
        }
        for_caller(
            &self.client.typed(),
            &self.review.reporter.given_flags(&REGISTRY_FLAGS),
            &mut report.advice.ways_out,
        )
        .await
    }

    /// Returns the property that parts the versions into groups, with the value that the new version would have.
    async fn group<'c>(&self, config: &'c Value) -> Result<Option<(&'c str, Value)>, Error> {
        let Some(name) = config["compatibilityGroup"].as_str() else { return Ok(None) };
        let own = match &self.settings.metadata {
            Some(metadata) => metadata.clone().into(),
            None => match self.client.typed().call(calls::version(self.subject, "latest").whole()).await {
                Err(failure) if failure.is_not_found() => Value::Null,
                latest => latest?.json["metadata"].take(),
            },
        };
        let value = [&config["overrideMetadata"], &own, &config["defaultMetadata"]]
            .into_iter()
            .find_map(|one| one["properties"].get(name));
        Ok(Some((name, value.cloned().unwrap_or_default())))
    }
}
