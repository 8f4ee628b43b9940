//! Finds out before the first write whether the registry would accept each step of a push. A registrar answers dry
//! runs; for other registries, the checks run here.

use super::defaults::changed_defaults;
use super::step::Purpose;
use super::{FoundVersion, Plan, PlanError, Push, Step};
use crate::review::{Finding, Opinion};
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
        self.warn_of_embedded_documents(plan);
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
        Box::pin(self.check_step(step, requests)).await?;
        if step.adds_version() && step.is_forced() {
            Box::pin(self.try_forced(step, requests)).await?;
        }
        step.state = None;

        if let Purpose::OwnSpelling(found) = step.purpose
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

    /// Finds out whether the registry would take the version or settings that `step` plans to write, by a dry run if it
    /// offers one, and judges that version.
    async fn check_step(&self, step: &mut Step, requests: &Requests) -> Result<(), Failure> {
        let unit = &self.graph.units[step.unit];
        let mut dry_run = None;
        if step.adds_version() {
            if let Some(fault) = unit.missing_imports() {
                step.refuse_for(Finding::of_fault(&fault, &unit.schema.own));
                return Ok(());
            }
            for warning in changed_defaults(unit) {
                self.options.reporter.warn(&format!("{}: {warning}", step.file));
            }
            dry_run = self.dry_run_unless_registered(step, requests).await?;
        }

        // The dry run of a numbered file may be that of a subject which its earlier files have yet to create.
        let passed = dry_run.as_ref().filter(|dry_run| dry_run.is_valid && unit.settings.version.is_none());
        if passed.is_none()
            && let Some(finding) = self.find_mode_refusal(step, requests).await?
        {
            step.refuse_for(finding);
        }
        if let Some(passed) = passed {
            step.expected_warnings.clone_from(&passed.warnings);
            self.check_version_property(step, passed.version);
        }

        if step.adds_version() {
            return self.judge(step, dry_run.as_ref()).await;
        }
        if step.is_change() {
            self.judge_settings(step).await;
        }
        Ok(())
    }

    /// Asks for a dry run of a step. If that shows that the registry has the schema already, the step is planned anew.
    async fn dry_run_unless_registered(
        &self,
        step: &mut Step,
        requests: &Requests,
    ) -> Result<Option<Validation>, Failure> {
        let dry_run = self.request_dry_run(step, requests).await?;
        let Some(Validation { is_new: Some(false), version: Some(version), id: Some(id), .. }) = dry_run else {
            return Ok(dry_run);
        };
        if self.graph.units[step.unit].settings.version.is_some() {
            return Ok(dry_run);
        }

        let existing_version = FoundVersion::new(version, id);
        let status = self.lookup(step).status_of_found(existing_version, step.latest().unwrap_or(version)).await?;
        Box::pin(self.apply_status(step, status)).await?;
        if step.found.is_none() { self.request_dry_run(step, requests).await } else { Ok(None) }
    }

    /// Makes a dry run of a step that is to be registered with `force`, and refuses the step if that fails, as when
    /// the caller lacks the permission to force.
    async fn try_forced(&self, step: &mut Step, requests: &Requests) -> Result<(), Failure> {
        let unit = &self.graph.units[step.unit];
        match self.request_dry_run(step, requests).await? {
            Some(forced) if !forced.is_valid => {
                let state = self.state_of(step).await;
                let check = self.check_of(step, &state, &self.review);
                step.refuse(check.explain(&unit.schema, Opinion::DryRun(&forced)).await?);
            }
            Some(forced) if unit.settings.version.is_none() => {
                self.check_version_property(step, forced.version);
                step.expected_warnings = forced.warnings;
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the request for a dry run of a step. A numbered file gets the level NONE, because the registry may
    /// still lack the earlier files.
    pub(super) fn validation(&self, step: &Step) -> Call<Validation> {
        let unit = &self.graph.units[step.unit];
        let mut body = self.body(step);
        let mut pending = Value::from(step.config());
        pending["schemas"] = self.pending_schemas(&step.subject, &unit.imports);
        if unit.settings.version.is_some() {
            pending["compatibility"] = Level::None.name().into();
        }
        pending["allowPlain"] = true.into();
        pending["force"] = step.is_forced().into();
        pending["permittedWriter"] = self.options.is_dry_run.into();
        body["pending"] = pending;
        rules::validate(&step.subject, body).flag("normalize", unit.is_normalized())
    }

    /// Asks the registry for a dry run of a step's registration. Returns `None` if the registry makes none.
    async fn request_dry_run(&self, step: &Step, requests: &Requests) -> Result<Option<Validation>, Failure> {
        let call = self.validation(step);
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
        let refusing = mode.filter(|mode| mode.is_read_only() || (step.version().is_none() && mode.takes_ids()));
        Ok(refusing.map(|mode| {
            Finding::new("SUBJECT_MODE", format!("the subject is in {} mode, and push needs READWRITE", mode.name()))
        }))
    }
}
