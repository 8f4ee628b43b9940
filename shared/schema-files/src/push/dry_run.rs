//! Finds out before the first write whether the registry would accept each step of a push. A registrar answers dry
//! runs; for other registries, the checks run here.

use super::defaults::changed_defaults;
use super::forcing::{DryRunKind, RegistryVerdict};
use super::step::ForcedPast;
use super::{FoundVersion, Plan, PlanError, Push, Step};
use crate::project::config::settings::Settings;
use crate::review::registered;
use crate::review::{Finding, SchemaReport, SchemaResult, SubjectCheck};
use http::StatusCode;
use registrar_api::Validation;
use registrar_client::calls::{Setting, rules};
use registrar_client::view;
use registrar_client::{Call, Failure, Transport, is_unknown_route};
use registrar_model::Level;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::cell::Cell;

/// A kind of request that a push uses for its checks, but can do without. It remembers whether the registry lacks or
/// denies the route, so that the request is not sent again.
#[derive(Default)]
struct OptionalRequest {
    is_given_up: Cell<bool>,
}

impl OptionalRequest {
    /// Sends `call`, and returns `None` if the registry lacks the route, denies it, finds nothing, or finds the body
    /// too large. After a missing route or a denial, no further call is sent. `what` names the check in the warning.
    async fn send<T: DeserializeOwned>(
        &self,
        push: &Push<'_>,
        what: &str,
        call: Call<T>,
    ) -> Result<Option<T>, Failure> {
        if self.is_given_up.get() {
            return Ok(None);
        }
        let response = push.client.respond(&call).await?;
        match push.client.read(&call, &response) {
            Ok(found) => return Ok(Some(found)),
            Err(_) if is_unknown_route(&response) => self.is_given_up.set(true),
            Err(_) if response.status() == StatusCode::PAYLOAD_TOO_LARGE => {}
            // Some registries have no mode for a subject that has none of its own.
            Err(failure) if failure.is_not_found() => {}
            Err(failure) if !failure.is_forbidden() => return Err(failure),
            Err(failure) => {
                if !self.is_given_up.replace(true) {
                    push.options.reporter.warn(&format!("{what} cannot be checked before writing: {failure}"));
                }
            }
        }
        Ok(None)
    }
}

#[derive(Default)]
struct Requests {
    modes: OptionalRequest,
    dry_runs: OptionalRequest,
    /// How often the push has asked the registry for a dry run of a schema, and has got no usable one.
    untried: Cell<usize>,
}

impl Push<'_> {
    /// Checks each step of `plan` that changes something, and marks the step as refused if the registry would not
    /// accept it. Nothing is written to the registry.
    pub async fn dry_run(&self, plan: &mut Plan) -> Result<(), PlanError> {
        let requests = Requests::default();
        self.by_depth("checking", plan.changes(), async |step| Box::pin(self.try_out(step, &requests)).await).await?;
        let plan = plan.steps();
        self.warn_of_first_references(plan);
        self.warn_of_lost_references(plan);
        self.warn_of_published_copies(plan);
        self.explain_pulled_copies(plan);
        self.warn_of_namesake_files(plan);
        self.warn_of_logical_types(plan);
        self.warn_of_unnormalized(plan);
        self.warn_of_type_lists(plan);
        self.warnings.print(self.options.reporter);
        if self.options.is_dry_run {
            self.report_dropped(plan);
            self.note_planned_encryption(plan);
        }
        if let count @ 1.. = requests.untried.get() {
            self.options.reporter.note(&format!("the registry made no dry run for {count} of the schemas, so its own rules, limits and accepted formats are not checked"));
        }
        Ok(())
    }

    async fn try_out(&self, step: &mut Step, requests: &Requests) -> Result<(), Failure> {
        let verdict = self.check_step(step, requests).await?;
        if step.adds_version() && verdict != RegistryVerdict::Refuses {
            Box::pin(self.add_losses_and_hazards(step, verdict)).await?;
        }
        Box::pin(self.decide(step, verdict)).await?;
        if step.adds_version() && step.is_forced() {
            Box::pin(self.try_forced(step, requests)).await?;
        }

        if let Some(found) = step.equivalent
            && step.config().is_empty()
            && let Some(cause) = step.take_refusal()
        {
            self.keep_equivalent(step, found, &cause);
        }
        if step.adds_version() {
            Box::pin(self.warn_of_plain_import(step)).await?;
        }
        if self.options.is_dry_run {
            step.pass_on(step.expected_warnings.iter().map(String::as_str), &self.warnings);
        }
        Ok(())
    }

    /// Checks a file that is one version of a series, such as `click/1.1.0.yaml`, and fills the step's report.
    ///
    /// The registry may still lack the earlier files, so compatibility is checked locally, and the registry's dry run
    /// judges everything else. A break that an `accept` entry allows must be forced, which needs a registry with dry
    /// runs.
    async fn check_version_file(&self, step: &mut Step, requests: &Requests) -> Result<RegistryVerdict, Failure> {
        let dry_run = self.request_dry_run(step, requests).await?;
        if let Some(finding) = self.find_mode_refusal(step, requests).await? {
            return Ok(RegistryVerdict::of_finding(step, finding));
        }

        step.report = self.check_in_series(step, &self.review).await?;
        let is_break_accepted = step.report.verdict == SchemaResult::Accepted;

        let is_refused_by_registry = dry_run.as_ref().is_some_and(|dry_run| !dry_run.is_valid);
        if is_refused_by_registry {
            let registry_report = self.check_compatibility(step, dry_run.as_ref()).await?;
            step.report.add_refusal(registry_report, &self.graph.units[step.unit].schema);
            if self.can_force(step, dry_run.as_ref()).await? {
                let obstacle = if is_break_accepted { ForcedPast::Level } else { ForcedPast::ContentRule };
                return Ok(RegistryVerdict::NeedsForce(obstacle));
            }
        }

        let needs_force = is_break_accepted || step.is_forced();
        let supports_force = dry_run.is_some();
        if needs_force && !supports_force {
            let why = "this registry cannot force a break; give each major version its own subject with `subject = \"{path}-v{major}\"` in the rule";
            return Ok(RegistryVerdict::of_finding(step, Finding::new("CANNOT_FORCE", why)));
        }
        Ok(match RegistryVerdict::of_report(&step.report) {
            RegistryVerdict::Passes if is_break_accepted => RegistryVerdict::NeedsForce(ForcedPast::Level),
            verdict => verdict,
        })
    }

    /// Finds out whether the registry would accept the version or settings that `step` plans to write, by a dry run if
    /// it offers one. Any objections are put into the step's report.
    async fn check_step(&self, step: &mut Step, requests: &Requests) -> Result<RegistryVerdict, Failure> {
        if !step.adds_version() {
            return self.check_refusal(step, None, requests).await;
        }
        let unit = &self.graph.units[step.unit];
        if let Some(fault) = unit.missing_imports() {
            return Ok(RegistryVerdict::of_finding(step, Finding::of_fault(&fault, &unit.schema.own)));
        }
        for warning in changed_defaults(unit) {
            self.options.reporter.warn(&format!("{}: {warning}", step.file));
        }
        if unit.settings.version.is_some() {
            return Box::pin(self.check_version_file(step, requests)).await;
        }

        let mut dry_run = self.request_dry_run(step, requests).await?;
        // The registry has this schema already. If the step still needs a new version, its request is tried again.
        if let Some(Validation { is_new: Some(false), version: Some(version), id: Some(id), .. }) = dry_run {
            let existing_version = FoundVersion::new(version, id);
            let status = self.lookup(step).status_of_found(existing_version, step.latest.unwrap_or(version)).await?;
            self.apply_status(step, status).await?;
            dry_run = if step.version.is_none() { self.request_dry_run(step, requests).await? } else { None };
        }

        // A pass is final only if the registry has considered the settings and imports that are still to be written.
        if let Some(Validation { is_valid: true, used_pending: Some(_), version, warnings, .. }) = dry_run {
            step.expected_warnings = warnings;
            self.check_version_property(step, version);
            return Ok(RegistryVerdict::of_report(&step.report));
        }
        self.check_refusal(step, dry_run.as_ref(), requests).await
    }

    /// Examines a planned write that has failed the registry's dry run, or has had no conclusive one. Fills the report
    /// of `step`, and returns whether the write would pass, must be forced, or is refused.
    async fn check_refusal(
        &self,
        step: &mut Step,
        verdict: Option<&Validation>,
        requests: &Requests,
    ) -> Result<RegistryVerdict, Failure> {
        if let Some(finding) = self.find_mode_refusal(step, requests).await? {
            return Ok(RegistryVerdict::of_finding(step, finding));
        }
        if !step.adds_version() {
            return Ok(RegistryVerdict::of_report(&step.report));
        }

        step.report = Box::pin(self.check_compatibility(step, verdict)).await?;
        if self.can_force(step, verdict).await? {
            let is_compatible = verdict.is_some_and(|verdict| verdict.is_compatible == Some(true));
            return Ok(RegistryVerdict::NeedsForce(if is_compatible {
                ForcedPast::ContentRule
            } else {
                ForcedPast::Level
            }));
        }
        let is_incompatible = step.report.verdict == SchemaResult::Incompatible;
        Ok(if is_incompatible { RegistryVerdict::CannotForce } else { RegistryVerdict::of_report(&step.report) })
    }

    /// Makes a dry run of a step that is to be registered with `force`, and refuses the step if that fails, as when
    /// the caller lacks the permission to force.
    async fn try_forced(&self, step: &mut Step, requests: &Requests) -> Result<(), Failure> {
        let is_in_series = self.graph.units[step.unit].settings.version.is_some();
        match self.request_dry_run(step, requests).await? {
            Some(forced) if !forced.is_valid => step.refuse(self.check_compatibility(step, Some(&forced)).await?),
            Some(forced) if !is_in_series => {
                self.check_version_property(step, forced.version);
                step.expected_warnings = forced.warnings;
            }
            _ => {}
        }
        Ok(())
    }

    pub(super) fn validation(&self, step: &Step, trial: DryRunKind) -> Call<Validation> {
        let unit = &self.graph.units[step.unit];
        let mut body = self.body(step);
        let mut pending = Value::from(step.config());
        pending["schemas"] = self.pending_schemas(&step.subject, &unit.imports);
        if unit.settings.version.is_some() {
            pending["compatibility"] = Level::None.name().into();
        }
        pending["force"] = (step.is_forced() || trial != DryRunKind::AsPlanned).into();
        pending["permittedWriter"] = (self.options.is_dry_run || trial == DryRunKind::Forced).into();
        body["pending"] = pending;
        rules::validate(&step.subject, body).flag("normalize", unit.is_normalized())
    }

    /// Asks the registry for a dry run of a step's registration. Returns `None` if the registry makes none.
    async fn request_dry_run(&self, step: &Step, requests: &Requests) -> Result<Option<Validation>, Failure> {
        let call = self.validation(step, DryRunKind::AsPlanned);
        let verdict = if step.is_forced() {
            // Without the permission to force, the push must end before its first write.
            Some(self.client.call(call).await?)
        } else {
            requests.dry_runs.send(self, "content rules", call).await?
        };
        if verdict.is_some() {
            self.is_known_registrar.set(true);
        }

        requests.untried.update(|count| count + usize::from(verdict.is_none()));
        Ok(verdict)
    }

    async fn find_mode_refusal(&self, step: &Step, requests: &Requests) -> Result<Option<Finding>, Failure> {
        if !step.is_change() {
            return Ok(None);
        }
        let call = view::in_force(Setting::Mode, &step.subject);
        let mode = requests.modes.send(self, "modes", call).await?.and_then(|found| view::mode_in(&found));
        let refusing = mode.filter(|mode| mode.is_read_only() || (step.version.is_none() && mode.takes_ids()));
        Ok(refusing.map(|mode| {
            Finding::new("SUBJECT_MODE", format!("the subject is in {} mode, and push needs READWRITE", mode.name()))
        }))
    }

    /// Returns the settings for the compatibility check of a step's file. They have a level or a policy only if the
    /// step changes it; with neither, the registry can judge by its own configuration. A numbered version file gets
    /// the level NONE, because it is compared separately.
    fn settings_for_check(&self, step: &Step) -> Settings {
        let mut settings = self.graph.units[step.unit].settings.clone();
        if step.level.is_none() {
            settings.level = None;
        }
        if step.policy.is_none() {
            settings.policy = None;
        }

        // A file of a version series is compared in `check_in_series` instead.
        if settings.version.is_some() {
            settings.level = Some(Level::None);
        }
        settings
    }

    /// Returns the report on a step's schema. If the registry's `dry_run` has refused it, the report explains why.
    /// Otherwise the schema is validated here, and compared with the subject's versions.
    async fn check_compatibility(&self, step: &Step, dry_run: Option<&Validation>) -> Result<SchemaReport, Failure> {
        let unit = &self.graph.units[step.unit];
        let check = SubjectCheck {
            settings: self.settings_for_check(step),
            dry_run: Some(self.validation(step, DryRunKind::AsPlanned)),
            ..SubjectCheck::new(self.client, &step.subject, &self.review)
        };

        if let Some(refusal) = dry_run.filter(|dry_run| !dry_run.is_valid) {
            return Ok(check.explain_dry_run(&unit.schema, refusal).await);
        }

        if let Err(why) = unit.schema.validated() {
            // The configuration can turn the strict rules off.
            let is_readable = unit.schema.parsed().is_ok_and(|schema| schema.validate(false).is_ok());
            if !is_readable || registered::config(self.client, &step.subject).await?.validates_new_schemas() {
                return Ok(SchemaReport::invalid_with_imports(&unit.schema, &why));
            }
        }

        if step.latest.is_none() {
            return Ok(SchemaReport::default());
        }
        check.check_compatibility(&unit.schema, self.are_registered(&unit.imports).then(|| self.body(step))).await
    }
}
