//! Finds out before the first write whether the registry would accept each step of a push. A registrar answers dry
//! runs; for other registries, the checks run here.

use super::judged::Checks;
use super::judging::Evidence;
use super::plan::ComparedStep;
use super::step::Purpose;
use super::{Action, FoundVersion, JudgedStep, Plan, PlanError, Push, Step, Surveyed};
use crate::review::{Finding, Opinion, StoredSubject, SubjectCheck};
use http::StatusCode;
use registrar_api::Validation;
use registrar_client::calls::Setting;
use registrar_client::view;
use registrar_client::{Call, DryRun, Failure, Pending, Transport, is_unknown_route};
use registrar_model::Level;
use serde::de::DeserializeOwned;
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
    /// Checks each step that changes something, and marks it as refused if the registry or the gate would not accept it.
    /// Nothing is written to the registry.
    pub async fn dry_run(&self, surveyed: Surveyed) -> Result<Plan, PlanError> {
        let mut steps = Vec::new();
        let mut evidence = Vec::new();
        for (ComparedStep { step, stored }, neighbourhood) in surveyed.0 {
            steps.push(JudgedStep { step, imported_rules: neighbourhood.imports.clone(), checks: Checks::default() });
            evidence.push(stored.map(|stored| Evidence { stored, neighbourhood }));
        }

        let requests = Requests::default();
        let changes = steps.iter_mut().zip(evidence).filter(|(judged, _)| judged.is_change());
        let changes = changes.filter_map(|(judged, evidence)| Some((judged, evidence?))).collect();
        let try_out = async |(judged, evidence): (&mut JudgedStep, Evidence)| {
            judged.checks = Box::pin(self.try_out(&mut judged.step, &evidence, &requests)).await?;
            Ok(())
        };
        self.by_depth("checking", changes, |(judged, _)| &judged.step, try_out).await?;

        self.warn_of_plan(&steps);
        Box::pin(self.warn_of_deprecated_imports(&steps)).await;
        if let count @ 1.. = requests.untried.get() {
            self.options.reporter.note(&format!("the registry made no dry run for {count} of the schemas, so its own rules, limits and accepted formats are not checked"));
        }
        Ok(Plan(steps))
    }

    fn warn_of_plan(&self, plan: &[JudgedStep]) {
        self.warn_of_first_references(plan);
        self.warn_of_embedded_documents(plan);
        self.explain_pulled_copies(plan);
        self.warn_of_namesake_files(plan);
        self.warn_of_logical_types(plan);
        self.warn_of_unnormalized(plan);
        self.warn_of_type_lists(plan);
        self.warnings.print(self.options.reporter);
        if self.options.is_dry_run {
            self.report_dropped(plan.iter().map(|step| (&step.subject, &step.dropped)));
            self.note_planned_encryption(plan);
        }
    }

    async fn try_out(&self, step: &mut Step, evidence: &Evidence, requests: &Requests) -> Result<Checks, Failure> {
        let mut checks = Box::pin(self.check_step(step, evidence, requests)).await?;
        if step.adds_version() && checks.is_forced() {
            checks.expected_warnings = Box::pin(self.try_forced(step, evidence)).await?;
        }
        if step.action == Action::Refused {
            (checks.clearance, checks.newly_encrypted) = (None, Vec::new());
        }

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
            step.pass_on(checks.expected_warnings.iter().map(String::as_str), &self.warnings);
        }
        Ok(checks)
    }

    /// Finds out whether the registry would take the version or settings that `step` plans to write, by a dry run if it
    /// offers one, and judges that version.
    async fn check_step(&self, step: &mut Step, evidence: &Evidence, requests: &Requests) -> Result<Checks, Failure> {
        let node = &self.graph.nodes[step.node];
        let mut dry_run = None;
        if step.adds_version() {
            if let Some(fault) = node.missing_imports() {
                step.refuse_for(Finding::of_fault(&fault, &node.schema.own));
                return Ok(Checks::default());
            }
            dry_run = self.dry_run_unless_registered(step, &evidence.stored, requests).await?;
        }

        // The dry run may have shown that the registry has the file already.
        if step.adds_version()
            && let Some(finding) = self.check_defaults(step)
        {
            step.refuse_for(finding);
            return Ok(Checks::default());
        }

        // The dry run of a numbered file may be that of a subject which its earlier files have yet to create.
        let passed = dry_run.as_ref().filter(|dry_run| dry_run.is_valid && node.settings.version.is_none());
        if let Some(passed) = passed {
            self.check_version_property(step, passed.version);
        } else if let Some(finding) = self.find_mode_refusal(step, requests).await? {
            step.refuse_for(finding);
        }

        let mut checks = Checks::default();
        if step.adds_version() {
            checks = self.judge(step, evidence, dry_run.as_ref()).await?;
        } else if step.is_change() {
            self.judge_settings(step, &evidence.stored);
        }
        Ok(Checks { expected_warnings: passed.map(|passed| passed.warnings.clone()).unwrap_or_default(), ..checks })
    }

    /// Asks for a dry run of a step. If that shows that the registry has the schema already, the step is planned anew.
    async fn dry_run_unless_registered(
        &self,
        step: &mut Step,
        stored: &StoredSubject,
        requests: &Requests,
    ) -> Result<Option<Validation>, Failure> {
        let dry_run = self.request_dry_run(step, requests).await?;
        let Some(Validation { is_new: Some(false), version: Some(version), id: Some(id), .. }) = dry_run else {
            return Ok(dry_run);
        };
        if self.graph.nodes[step.node].settings.version.is_some() {
            return Ok(dry_run);
        }

        let existing_version = FoundVersion::new(version, id);
        let status = self.lookup(step).status_of_found(existing_version, step.latest().unwrap_or(version)).await?;
        Box::pin(self.apply_status(step, stored, status)).await?;
        if step.found.is_none() { self.request_dry_run(step, requests).await } else { Ok(None) }
    }

    /// Makes a dry run of a step that is to be registered with `force`, and returns the registry's warnings. It refuses the
    /// step if that dry run does not pass.
    async fn try_forced(&self, step: &mut Step, evidence: &Evidence) -> Result<Vec<String>, Failure> {
        let node = &self.graph.nodes[step.node];
        let mut trial = self.trial(step);
        trial.pending.force = true;
        // Without the permission to force, the push must end before its first write.
        let forced = self.client.call(trial.call()).await?;
        self.is_known_registrar.set(true);

        if !forced.is_valid {
            let check = self.check_of(step, &evidence.stored, &evidence.neighbourhood, &self.review);
            step.refuse(
                SubjectCheck { trial: Some(trial), ..check }.explain(&node.schema, Opinion::DryRun(&forced)).await?,
            );
        } else if node.settings.version.is_none() {
            self.check_version_property(step, forced.version);
            return Ok(forced.warnings);
        }
        Ok(Vec::new())
    }

    /// Returns the dry run of a step. A numbered file gets the level NONE, because the registry may still lack the
    /// earlier files.
    pub(super) fn trial(&self, step: &Step) -> DryRun {
        let node = &self.graph.nodes[step.node];
        let pending = Pending {
            schemas: self.pending_schemas(&step.subject, &node.imports),
            level: if node.settings.version.is_some() { Some(Level::None) } else { step.level },
            policy: step.policy,
            owner: step.owner.clone(),
            permitted_writer: self.options.is_dry_run,
            ..Pending::for_assessment()
        };
        DryRun::new(&step.subject, self.body(step), pending).normalizing(node.is_normalized())
    }

    /// Asks the registry for a dry run of a step's registration. Returns `None` if the registry makes none.
    async fn request_dry_run(&self, step: &Step, requests: &Requests) -> Result<Option<Validation>, Failure> {
        let verdict = requests.dry_runs.send(self, "content rules", self.trial(step).call()).await?;
        if verdict.is_some() {
            self.is_known_registrar.set(true);
        } else {
            requests.untried.update(|count| count + 1);
        }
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
