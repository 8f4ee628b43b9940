//! `Submission`: one file for a given subject, as `register`, `lookup` and `check --subject` send it with its imports.

mod preparing;

use super::Push;
use super::forcing::DryRunKind;
use super::status::{FileLookup, FileStatus, FoundVersion};
use super::step::{Action, Step};
use super::warnings::first_references_warning;
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use crate::review::registered::{self, cause_first};
use crate::review::{
    Approval, Finding, Review, SchemaReport, SchemaResult, Style, SubjectCheck, breaks_rules, review_contract,
};
use registrar_api::{ErrorCode, RegisterSchemaResponse, SchemaReference, Validation};
use registrar_client::{Call, ErrorKind, Failure, Reporter, Silent, Transport, calls, is_unknown_route};
use registrar_explain::hazards::encryption_note;
use registrar_explain::missing::FailedLookup;
use registrar_formats::review::DATA_LOSS_RULE;
use registrar_formats::succession::Reach;
use registrar_model::{SchemaType, Subject};
use serde_json::{Value, json};
use std::rc::Rc;

/// One schema that a command such as `register` or `lookup` sends to a subject. Its references are those that the user
/// gives, and local files for all other imports.
pub struct Submission<'a> {
    subject: String,
    schema: LinkedSchema,
    given: Vec<SchemaReference<'static>>,
    /// The names of the local imports, each with the index of its file in the import graph.
    local: Vec<(String, usize)>,
    imports: Push<'a>,
    settings: Settings,
    /// The push that is planned, but never written, to check a numbered version file together with the earlier files
    /// of its series. It is `None` for other files.
    series: Option<Push<'a>>,
    /// Whether [`Self::warnings`] has reported the data losses, so that the registry's warnings of them are skipped.
    has_found_losses: bool,
    /// The fields whose encryption a registration begins, as [`Self::warnings`] has found them.
    newly_encrypted: Vec<String>,
}

fn can_normalize_protobuf(schema: &LinkedSchema) -> bool {
    schema.own.schema_type == SchemaType::Protobuf && schema.parsed().is_ok_and(|one| one.normalized().is_ok())
}

/// Returns the existing version that a dry run has found for the schema, or `None` if the dry run names none.
fn existing_version_in(dry_run: &Validation) -> Option<FoundVersion> {
    if dry_run.is_new != Some(false) {
        return None;
    }
    Some(FoundVersion::new(dry_run.version?, dry_run.id?))
}

impl Submission<'_> {
    /// Returns the schema with the texts of all its references.
    pub async fn linked(&self) -> Result<LinkedSchema, Failure> {
        if self.schema.imports.is_empty() {
            let texts = self.imports.client.referenced_texts(Some(&self.subject), self.given.clone()).await?;
            return Ok(LinkedSchema::with_registered(Rc::clone(&self.schema.own), self.references(), texts));
        }
        let mut schema = self.schema.clone();
        schema.registered = self.references();
        Ok(schema)
    }

    /// Returns the request body that registers the schema, or `None` while the registry lacks one of its imports.
    fn body(&self) -> Option<Value> {
        self.imports.are_registered(&self.local).then(|| self.pending_body())
    }

    fn references(&self) -> Vec<SchemaReference<'static>> {
        [self.given.clone(), self.imports.references(&self.subject, &self.local)].concat()
    }

    fn pending_body(&self) -> Value {
        let inlined = if self.is_inline() { self.schema.inlined() } else { None };
        inlined.as_ref().unwrap_or(&self.schema).own.request(&self.references())
    }

    /// Returns whether the schema is sent with its imported types inlined. It never is if the user gives references on
    /// the command line.
    fn is_inline(&self) -> bool {
        self.settings.inline == Some(true) && self.given.is_empty()
    }

    fn is_normalized_by_push(&self) -> bool {
        self.settings.normalize.unwrap_or_else(|| can_normalize_protobuf(&self.schema))
    }

    fn lookup<'s>(&'s self, file: &'s LinkedSchema, settings: &'s Settings) -> FileLookup<'s> {
        FileLookup {
            client: self.imports.client,
            subject: &self.subject,
            file,
            settings,
            body: self.body().map(|body| settings.complete(body)),
            normalize: self.is_normalized_by_push(),
        }
    }

    async fn status_with(&self, settings: &Settings) -> Result<FileStatus, Failure> {
        let Some(latest) = registered::latest(self.imports.client, &self.subject).await? else {
            return Ok(FileStatus::Changed);
        };
        Box::pin(self.lookup(&self.linked().await?, settings).status(&latest)).await
    }

    /// Returns how this file relates to the subject's versions, as a push would see it. It also returns the imported
    /// files that would add a version to an existing subject.
    pub async fn status(mut self) -> Result<(FileStatus, Vec<String>), Failure> {
        self.imports.is_push_command = true;
        let steps = self.imports.plan().await?.steps;
        let edited_imports = steps.into_iter().filter(|step| step.action == Action::Update).map(|step| step.file);
        let edited_imports = edited_imports.collect();
        Ok((self.status_with(&self.settings).await?, edited_imports))
    }

    /// Returns whether the project gives the file a level, a policy, metadata or rules. `push` sends those settings,
    /// but `register` does not.
    pub fn has_unsent_settings(&self) -> bool {
        !matches!(self.settings, Settings { level: None, policy: None, metadata: None, rules: None, .. })
    }

    /// Returns the file's settings without the level, policy, metadata and rules, which `register` does not send.
    fn settings_of_registration(&self) -> Settings {
        Settings { level: None, policy: None, metadata: None, rules: None, ..self.settings.clone() }
    }

    /// Returns warnings of the data losses and other risks of registering the schema, such as the end of a field's
    /// encryption. There are none if the schema is a version already, or cannot be parsed.
    pub async fn warnings(&mut self) -> Result<Vec<Finding>, Failure> {
        let mut schema = self.linked().await?;
        if schema.parsed().is_err() {
            return Ok(Vec::new());
        }
        self.plan_silently().await?;
        let settings = self.settings_of_registration();
        if self.lookup(&schema, &settings).find().await?.is_some() {
            return Ok(Vec::new());
        }
        schema.registered = if self.body().is_some() { self.references() } else { self.given.clone() };
        let mut warnings = self.imports.find_subject_losses(&self.subject, &schema, &settings, Reach::Verdict).await?;
        let contract = review_contract(self.imports.client, &self.subject, &schema, &settings, false).await?;
        warnings.extend(contract.warnings);
        self.newly_encrypted = contract.newly_encrypted;
        self.has_found_losses = true;
        Ok(warnings)
    }

    /// Looks up the imports in the registry without printing anything. The registration plans them again, and reports
    /// on them then.
    async fn plan_silently(&mut self) -> Result<(), Failure> {
        let reporter = std::mem::replace(&mut self.imports.options.reporter, &Silent);
        let planned = self.imports.plan().await;
        self.imports.options.reporter = reporter;
        planned?;
        Ok(())
    }

    /// Returns a report if the compatibility level or a content rule would refuse this schema without `force`.
    pub async fn refusal(&mut self, normalize: bool) -> Result<Option<SchemaReport>, Failure> {
        self.plan_silently().await?;
        let schema = self.linked().await?;
        let mut check = SubjectCheck::new(self.imports.client, &self.subject, &self.imports.review);
        let call = calls::rules::validate(&self.subject, self.trial_body(&check, DryRunKind::AsPlanned))
            .flag("normalize", normalize);
        let verdict = self.dry_run(&call, &Silent).await?;
        check.dry_run = Some(call);

        let report = match verdict {
            Some(verdict) if verdict.is_compatible != Some(false) && !breaks_rules(&verdict) => return Ok(None),
            Some(verdict) => check.explain_dry_run(&schema, &verdict).await,
            None => check.check_compatibility(&schema, None).await?,
        };
        Ok(matches!(report.verdict, SchemaResult::Incompatible | SchemaResult::Refused).then_some(report))
    }

    async fn warn_of_first_references(&self) {
        if self.schema.own.schema_type != SchemaType::Avro
            || self.settings.inline.is_some()
            || self.references().is_empty()
        {
            return;
        }
        let is_first = match registered::latest(self.imports.client, &self.subject).await {
            Ok(Some(latest)) => latest.references.is_empty(),
            // The user has asked for the given references, and no earlier version is known to be whole.
            Ok(None) | Err(_) => !self.local.is_empty(),
        };
        if is_first {
            self.imports
                .options
                .reporter
                .warn(&first_references_warning(&[&self.subject], self.imports.options.reporter));
        }
    }

    /// Judges the schema as a push would, and writes nothing. If `review` overrides the level or policy, the registry
    /// makes no dry run, and only compatibility is judged.
    pub async fn check(mut self, review: &Review) -> Result<SchemaReport, Failure> {
        let schema = self.linked().await?;
        let settings = self.settings.clone();
        let subject = self.subject.clone();
        if let Some(mut series) = self.series.take() {
            return Box::pin(series.check_one_version(&subject, review)).await;
        }

        let mut check =
            SubjectCheck { settings: settings.clone(), ..SubjectCheck::new(self.imports.client, &subject, review) };
        let dry_run = self.plan_and_dry_run(&mut check, review).await?;

        // A file that equals a registered version may be a revert, which a push would refuse.
        let predecessor = self.imports.predecessor(&self.subject, &settings, &schema).await?;
        let existing_version = dry_run.as_ref().and_then(existing_version_in);
        if let Some(version) = existing_version
            && let Some(finding) = self.find_refused_revert(&schema, predecessor.as_ref(), version).await?
        {
            return check.report_revert(&schema, finding).await;
        }

        let can_force = dry_run.as_ref().is_some_and(breaks_rules) && self.passes_if_forced(&check).await?;

        // The dry run of a known version compares nothing.
        let mut report = match dry_run {
            Some(dry_run) if existing_version.is_none() => check.explain_dry_run(&schema, &dry_run).await,
            _ => check.check_compatibility(&schema, self.body_for_reading().await?).await?,
        };

        // An `accept` entry can override the level, and those content rules that forcing gets past.
        let verdict_before_approval = report.verdict;
        if can_force || matches!(verdict_before_approval, SchemaResult::Incompatible | SchemaResult::Compatible) {
            Approval::new(&settings, predecessor.as_ref(), &schema).apply(&mut report, SchemaResult::Accepted);
            SchemaReport::note_acceptances([&report], verdict_before_approval, review.reporter);
        }
        Ok(report)
    }

    /// Looks up the imports in the registry, stores the request for a dry run in `check`, and sends it. Returns `None`
    /// if the schema or an import already has an error, if `review` overrides the level or policy, or if the registry
    /// gives no verdict.
    async fn plan_and_dry_run(
        &mut self,
        check: &mut SubjectCheck<'_>,
        review: &Review,
    ) -> Result<Option<Validation>, Failure> {
        if self.schema.own.fault.is_none() && self.imports.graph.units.iter().all(|unit| unit.fault.is_none()) {
            self.imports.plan().await?;
            check.dry_run = Some(self.validation(check, DryRunKind::AsPlanned));
        }

        match &check.dry_run {
            Some(call) if review.level.is_none() && review.policy.is_none() => {
                self.dry_run(call, review.reporter).await
            }
            _ => Ok(None),
        }
    }

    /// Returns whether the registry would accept the schema with `force`.
    async fn passes_if_forced(&self, check: &SubjectCheck<'_>) -> Result<bool, Failure> {
        let dry_run = self.dry_run(&self.validation(check, DryRunKind::Forced), &Silent).await?;
        Ok(dry_run.is_some_and(|dry_run| dry_run.is_valid))
    }

    /// Returns a finding if `push` would refuse the file, because the version that it equals is not the latest, and no
    /// `accept` entry allows the revert.
    async fn find_refused_revert(
        &self,
        schema: &LinkedSchema,
        predecessor: Option<&LinkedSchema>,
        equal_version: FoundVersion,
    ) -> Result<Option<Finding>, Failure> {
        let settings = &self.settings;
        if settings.name.is_none() || settings.version.is_some() {
            return Ok(None);
        }
        let Some(latest) = registered::latest(self.imports.client, &self.subject).await? else { return Ok(None) };
        let status = self.lookup(schema, settings).status_of_found(equal_version, latest.version).await?;
        if !matches!(status, FileStatus::Older(_)) || settings.acceptance(predecessor, schema).is_some() {
            return Ok(None);
        }

        let version = equal_version.version;
        let origin = self.imports.origin_of_latest(&self.subject).await?;
        let why =
            format!("the file equals version {version}, which is not the latest, so push would refuse it; {origin}");
        Ok(Some(Finding { remedy: settings.how_to_accept(predecessor, schema), ..Finding::new("OLDER_VERSION", why) }))
    }

    fn validation(&self, check: &SubjectCheck<'_>, trial: DryRunKind) -> Call<Validation> {
        calls::rules::validate(&self.subject, self.trial_body(check, trial))
            .flag("normalize", self.is_normalized_by_push())
    }

    fn trial_body(&self, check: &SubjectCheck<'_>, trial: DryRunKind) -> Value {
        let mut body = check.settings.complete(self.pending_body());
        body["pending"] = check.pending();
        body["pending"]["force"] = (trial != DryRunKind::AsPlanned).into();
        body["pending"]["permittedWriter"] = (trial != DryRunKind::ForcedByCaller).into();
        body["pending"]["schemas"] = self.imports.pending_schemas(&self.subject, &self.local);
        body
    }

    /// Sends a dry run, and returns its result. Returns `None` if the registry answers with an error, has no dry runs,
    /// or is too old to consider pending settings. It also does if the result says nothing about compatibility, as in a
    /// read-only registry. `reporter` gets a warning if the registry may have dry runs, but has not made this one.
    async fn dry_run(&self, call: &Call<Validation>, reporter: &dyn Reporter) -> Result<Option<Validation>, Failure> {
        let client = self.imports.client;
        let response = client.respond(call).await?;
        let verdict = match client.read(call, &response) {
            Ok(verdict) => verdict,
            Err(failure) => {
                let is_withheld = matches!(response.status().as_u16(), 403 | 413 | 429 | 500..);
                if is_withheld && !is_unknown_route(&response) {
                    let subject = &self.subject;
                    reporter.warn(&format!(
                        "the dry run for {subject} has failed, so a registration may be refused even if this check passes: {failure}"
                    ));
                }
                return Ok(None);
            }
        };

        let is_refused_by_mode = verdict.error_code == Some(ErrorCode::Denied.number());
        Ok((verdict.used_pending.is_some() && !is_refused_by_mode).then_some(verdict))
    }

    /// Returns whether the subject has this Protobuf file only in its normalized form, as after `push`.
    async fn exists_only_normalized(&self, body: &Value) -> bool {
        let find = async |normalize| {
            let call = calls::look_up(&self.subject, body.clone()).flag("normalize", normalize);
            registered::find(self.imports.client, &self.subject, call).await
        };
        self.schema.own.schema_type == SchemaType::Protobuf
            && matches!(find(true).await, Ok(Some(_)))
            && matches!(find(false).await, Ok(None))
    }

    /// Returns the request body for a lookup or a compatibility check, or `None` if the registry lacks an import or the
    /// file gives no usable schema. The local imports of Avro need not be registered, since they are sent inline.
    async fn body_for_reading(&mut self) -> Result<Option<Value>, Failure> {
        if !self.local.is_empty() && self.schema.own.schema_type == SchemaType::Avro {
            return Ok(self.schema.parsed().ok().map(|whole| json!({"schema": whole.formatted("resolved")})));
        }
        self.imports.plan().await?;
        Ok(if self.schema.own.fault.is_none() { self.body() } else { None })
    }

    /// Returns the body of a request that registers this schema, for a command that does not register imports itself.
    /// Fails if the registry lacks an imported file.
    pub async fn request(&mut self) -> Result<Value, Failure> {
        self.check_converted()?;
        let plan = self.imports.plan().await?.steps;
        self.body().ok_or_else(|| {
            let name = |step: &Step| match step.action {
                Action::Update => format!("the edited {}", step.file),
                _ => step.file.clone(),
            };
            let missing: Vec<_> = plan.iter().filter(|step| step.version.is_none()).map(name).collect();
            ErrorKind::NotFound.because(format!(
                "{} uses files that the registry does not have: {}; push them first, or give --reference",
                self.schema.own.label,
                missing.join(", ")
            ))
        })
    }

    /// Looks this schema up in the subject, and returns the registry's response. Fails if no version has it.
    pub async fn look_up(&mut self, normalize: bool) -> Result<Value, Failure> {
        self.check_converted()?;
        let Some(body) = self.body_for_reading().await? else {
            self.schema.parsed()?;
            return Err(
                ErrorKind::NotFound.because(format!("a file that {} uses is not registered", self.schema.own.label))
            );
        };
        let normalize = normalize || self.exists_only_normalized(&body).await;
        let call = calls::look_up(&self.subject, body).flag("normalize", normalize);
        Ok(self
            .imports
            .client
            .call(call.read_as::<RegisterSchemaResponse<'_>>().whole())
            .await
            .map_err(cause_first)?
            .json)
    }

    /// Describes this schema as a failed lookup, so that the failure can be explained. Returns `None` if no lookup can
    /// be sent, as when the registry lacks an import.
    pub async fn as_lookup(&mut self, normalize: bool) -> Result<Option<FailedLookup>, Failure> {
        let schema = self
            .body_for_reading()
            .await?
            .map(serde_json::from_value)
            .transpose()
            .map_err(|error| error.to_string())?;
        Ok(schema.map(|schema| FailedLookup {
            subject: Subject::parse(&self.subject),
            schema,
            normalize,
            had_contract: false,
        }))
    }

    /// Registers the imports that are missing and then the schema, and returns the registry's response.
    pub async fn register(&mut self, normalize: bool, force: bool) -> Result<Value, Failure> {
        self.check_converted()?;
        let client = self.imports.client;
        let reporter = self.imports.options.reporter;
        self.warn_of_first_references().await;

        let mut plan = self.imports.plan().await?;
        self.imports.dry_run(&mut plan).await?;
        let counts = plan.counts();
        if counts.changes + counts.refused > 0 {
            self.check_before_imports(plan.steps(), normalize, force).await?;
            let written = self.imports.write(&mut plan).await;
            plan.steps().iter().filter_map(Step::written).for_each(|line| reporter.note(&line));
            written?;
        }

        let mut body = self.body().ok_or("an import is not found after its registration")?;
        // To a registry, an inline schema equals the one with references, unless the request names a new version.
        if self.is_inline() && self.status_with(&self.settings_of_registration()).await? == FileStatus::NotInline {
            body["version"] = self.imports.next_version(&self.subject).await?.into();
        }
        let normalize = normalize || self.exists_only_normalized(&body).await;
        let call = calls::register(&self.subject, body).flag("normalize", normalize).flag("force", force);
        let response = client.respond(&call).await?;

        let headers = response.headers().get_all(http::header::WARNING).iter().filter_map(|value| value.to_str().ok());
        // Each warning has its text in quotes.
        for text in headers.flat_map(|header| header.split('"').skip(1).step_by(2)) {
            let is_already_reported = self.has_found_losses && text.starts_with(DATA_LOSS_RULE);
            if !is_already_reported {
                reporter.warn(text);
            }
        }

        let registered = client.read(&call.whole(), &response).map_err(cause_first)?.json;
        if let Some(note) = encryption_note(&self.newly_encrypted) {
            reporter.note(&note);
        }
        Ok(registered)
    }

    fn check_converted(&self) -> Result<(), Failure> {
        self.schema.own.fault.as_ref().map_or(Ok(()), |why| Err(self.schema.invalid(why)))
    }

    /// Fails if the registry would refuse the schema or one of its imports, so that no import is registered in vain.
    async fn check_before_imports(&mut self, plan: &[Step], normalize: bool, force: bool) -> Result<(), Failure> {
        let reporter = self.imports.options.reporter;
        let style = Style::of(reporter);
        let mut lines: Vec<_> =
            plan.iter().filter(|step| step.action == Action::Refused).flat_map(|step| step.planned(style)).collect();
        if lines.is_empty() {
            self.schema.validated().map_err(|why| self.schema.invalid(&why))?;
            if force {
                return self
                    .check_forced(&SubjectCheck::new(self.imports.client, &self.subject, &self.imports.review))
                    .await;
            }
            let Some(report) = Box::pin(self.refusal(normalize)).await? else { return Ok(()) };
            lines = report.lines(style);
        }
        reporter.report(&lines);
        let of_force = if force { "; --force covers no import, so force or accept each refused one first" } else { "" };
        Err(ErrorKind::Conflict.because(format!("nothing is written{of_force}")))
    }

    /// Fails if a dry run shows that the registry would refuse even a forced registration by this caller. Forcing needs
    /// a permission of its own, and does not pass every content rule.
    async fn check_forced(&self, check: &SubjectCheck<'_>) -> Result<(), Failure> {
        let client = self.imports.client;
        let call = self.validation(check, DryRunKind::ForcedByCaller);
        let response = client.respond(&call).await?;
        if is_unknown_route(&response) {
            return Ok(());
        }

        let verdict = client.read(&call, &response)?;
        if verdict.is_valid || verdict.used_pending.is_none() {
            return Ok(());
        }
        Err(ErrorKind::Conflict.because(format!("{}; nothing is written", verdict.message.unwrap_or_default())))
    }
}
