//! Judges one file against a subject as a push would, for `check --subject` and `lint --subject`.

use super::Submission;
use crate::files::text::LinkedSchema;
use crate::push::Step;
use crate::push::defaults::NewFile;
use crate::push::levels::refusal_of_alias_settings;
use crate::push::status::{FileStatus, FoundVersion};
use crate::review::{
    Effect, Finding, Opinion, Outcome, Review, SchemaReport, SchemaResult, StoredSubject, SubjectCheck, try_dry_run,
};
use registrar_api::Validation;
use registrar_client::Failure;
use registrar_model::SchemaType;

/// Returns the existing version that a dry run has found for the schema, or `None` if the dry run names none.
fn existing_version_in(dry_run: &Validation) -> Option<FoundVersion> {
    if dry_run.is_new != Some(false) {
        return None;
    }
    Some(FoundVersion::new(dry_run.version?, dry_run.id?))
}

impl Submission<'_> {
    /// Judges the schema as a push would, and writes nothing. If `review` overrides the level or policy, the registry
    /// makes no dry run, and its content rules are not applied.
    pub async fn check(mut self, review: &Review) -> Result<SchemaReport, Failure> {
        if let Some(mut series) = self.series.take() {
            return Box::pin(series.check_one_version(&self.subject, review)).await;
        }

        let client = self.imports.client;
        let state = StoredSubject::read(client, &self.subject).await;
        if let Some(finding) = refusal_of_alias_settings(&state, &self.settings) {
            let report = SchemaReport::failed(&self.schema.own.label, SchemaResult::Refused, finding);
            return Ok(Outcome::of_refusal(review, report).report);
        }

        self.adapt_to(&state).await?;
        let mut check = SubjectCheck::new(client, &state, review).with_settings(self.settings.clone());
        check.neighbourhood.may_embed = self.referring.is_some();

        let mut dry_run = None;
        if self.schema.own.fault.is_none() && self.imports.graph.nodes.iter().all(|node| node.fault.is_none()) {
            for step in self.imports.compare().await?.into_steps().filter(Step::adds_version) {
                let import = &self.imports.graph.nodes[step.node];
                if let Some(fault) = import.missing_imports() {
                    let report = SchemaReport::of_fault(&fault, &import.schema.own);
                    return Ok(Outcome::of_refusal(review, report).report);
                }
            }
            let trial = self.trial(&check, self.is_normalized_by_push());
            if review.level.is_none() && review.policy.is_none() {
                dry_run = try_dry_run(client, &trial, review.reporter).await?;
            }
            check.trial = Some(trial);
        }

        // The dry run of a known version compares nothing.
        let schema = self.linked().await?;
        let existing = dry_run.as_ref().and_then(existing_version_in);
        if let Some(report) = self.refusal_of_missing_imports(existing.is_some()) {
            return Ok(Outcome::of_refusal(review, report).report);
        }
        if let Some(existing) = existing {
            dry_run = None;
            check.effect = self.effect_of_existing(&schema, &state, existing).await?;
        } else if let Some(finding) = self.refusal_of_defaults(&schema).await? {
            let report = SchemaReport::failed(&schema.own.label, SchemaResult::Refused, finding);
            return Ok(Outcome::of_refusal(review, report).report);
        } else {
            check.neighbourhood.problems = self.unseen_fields(&state).await?;
        }

        let body = if dry_run.is_none() { self.body_of_planned() } else { None };
        check.imports = Some(self.imports.files_with_entries());
        let outcome = Box::pin(check.decide(&schema, Opinion::of(dry_run.as_ref(), body))).await?;
        outcome.report_standing_exposures(review.reporter);
        Ok(outcome.report)
    }

    /// Returns the refusal that a push has for a project's Protobuf file whose defaults the registry would change.
    async fn refusal_of_defaults(&self, schema: &LinkedSchema) -> Result<Option<Finding>, Failure> {
        let settings = &self.settings;
        if schema.own.schema_type != SchemaType::Protobuf || settings.name.is_none() {
            return Ok(None);
        }

        let parsed = schema.parsed().ok().filter(|_| settings.normalize != Some(false));
        let normalized = parsed.and_then(|parsed| Some(parsed.normalized().ok()?.text().to_owned()));
        let file = NewFile { schema, normalized: normalized.as_deref(), settings, others: &[] };
        let Some(finding) = file.check_defaults(&schema.own.label, self.imports.options.reporter) else {
            return Ok(None);
        };

        // Without a dry run, it is still unknown whether the subject has the file.
        let is_registered = self.lookup(schema, settings).find().await?.is_some();
        Ok((!is_registered).then_some(finding))
    }

    /// Returns what a push does with a file that equals the version `existing`. In a project, it is a revert unless
    /// that version is the latest.
    async fn effect_of_existing(
        &self,
        schema: &LinkedSchema,
        state: &StoredSubject,
        existing: FoundVersion,
    ) -> Result<Effect, Failure> {
        let settings = &self.settings;
        let is_of_project = settings.name.is_some() && settings.version.is_none();
        let Some(latest) = state.latest_number().filter(|_| is_of_project) else { return Ok(Effect::ReturnsExisting) };
        if !matches!(self.lookup(schema, settings).status_of_found(existing, latest).await?, FileStatus::Older(_)) {
            return Ok(Effect::ReturnsExisting);
        }

        let version = existing.version;
        let origin = self.imports.origin_of_latest(&self.subject).await?;
        Ok(Effect::Reverts(format!(
            "This is a revert: the file equals version {version}, and the latest is {latest} ({origin}). To revert, approve it."
        )))
    }
}
