//! Computes the plan of a push, by comparing each file and its settings with its subject in the registry.

use super::step::LatestBefore;
use super::warnings::find_embedded_documents;
use super::{Action, FileStatus, Plan, PlanError, Push, Step, encryption};
use crate::project::graph::{SUBJECT_TAKEN, SchemaNode};
use crate::review::{Finding, ReferringText, SchemaReport, SchemaResult, SubjectState};
use registrar_api::Schema;
use registrar_client::{Failure, Whole};
use registrar_model::{Level, Subject};
use std::collections::HashMap;
use std::rc::Rc;

impl Push<'_> {
    /// Compares the files with the registry, and returns what to do for each schema and subject, imports first. It
    /// writes nothing, and leaves the compatibility checks to [`Self::dry_run`].
    pub async fn plan(&mut self) -> Result<Plan, PlanError> {
        self.keep_earlier_names().await?;
        self.graph.refuse_shared_subjects();

        let mut steps = Vec::new();
        for (place, unit) in self.graph.units.iter_mut().enumerate() {
            if self.unused_copies.contains(&place) {
                continue;
            }
            let mut fault = take_fault(unit);
            for subject in unit.subjects.iter().take(if fault.is_some() { 1 } else { usize::MAX }) {
                let mut step = Step::new(place, subject, &unit.schema.own.label, unit.settings.for_subject(subject));
                if let Some(report) = fault.take() {
                    step.refuse(report);
                }
                steps.push(step);
            }
        }
        let imported = self.graph.imported_units();
        for step in &mut steps {
            step.neighbourhood.role = Some(self.role_of(step, &imported));
        }

        steps.sort_by_cached_key(|step| (self.graph.units[step.unit].depth, step.subject.clone()));
        let open = steps.iter_mut().filter(|step| step.action != Action::Refused).collect();
        self.by_depth("comparing", open, async |step| self.compare(step).await).await?;
        refuse_shared_aliases(&mut steps, &self.graph.units);
        Ok(Plan { steps })
    }

    /// Compares a step's file and settings with its subject in the registry. It records in the step which level and
    /// policy must be set, and whether the file needs a new version. Nothing is written.
    async fn compare(&self, step: &mut Step) -> Result<(), Failure> {
        let unit = &self.graph.units[step.unit];
        let subject = step.subject.clone();
        let state = Rc::new(SubjectState::read(self.client, &subject).await);
        step.state = Some(Rc::clone(&state));
        step.alias_of.clone_from(&state.alias_of);

        let continues_series =
            unit.previous.is_some_and(|previous| self.graph.units[previous].subjects.contains(&subject));
        if continues_series {
            // The first file of a series creates and configures the subject.
            step.action = Action::Update;
        } else if !unit.settings.is_copy {
            step.level = self.level_to_set(unit, &subject, state.own_config())?.map(Level::name);
            if let Some(project_policy) = unit.settings.policy {
                step.policy = (state.own_config()?.policy() != Some(project_policy)).then_some(project_policy.name());
            }
        }

        let old_level = state.own_config().ok().and_then(|config| config.checks().level);
        let latest_response = state.latest_response.as_ref().map_err(Failure::clone)?.as_ref();
        let latest_json = latest_response.map(|response| &response.json);
        if let Some(latest) = latest_json {
            step.settings.adapt_to_latest(latest);
        }
        step.registry_rules = encryption::registry_rules(step, latest_json, &state.config.clone().unwrap_or_default());

        let Some(whole @ Whole { typed: latest, json: latest_json }) = latest_response else {
            self.warn_of_weaker_first_level(step, old_level);
            self.refuse_unclear_name(step);
            return Ok(());
        };
        step.before = Some(LatestBefore {
            number: latest.version,
            has_references: !latest.references.is_empty(),
            embedded_documents: find_embedded_documents(unit, latest),
        });
        step.action = Action::Update;

        let mut status = Box::pin(self.status_of(step, latest)).await?;
        if status == FileStatus::Changed {
            status = Box::pin(self.status_apart_from_opt_out(step, latest)).await?;
        }
        if status == FileStatus::Changed {
            status = Box::pin(self.lookup(step).status_before_tags(whole)).await?;
        }
        if unit.settings.version.is_some() && !unit.settings.is_copy {
            Box::pin(self.apply_status_in_series(step, status)).await?;
        } else {
            Box::pin(self.apply_status(step, status)).await?;
        }
        let is_up_to_date = matches!(status, FileStatus::Latest(_) | FileStatus::FollowedByEquivalent { .. });
        if is_up_to_date && step.action == Action::Unchanged {
            self.check_unchanged(step, latest_json)?;
        }

        if step.version().is_some()
            && let Some(fault) = unit.missing_imports()
        {
            self.warnings.add(
                &step.file,
                format!("{}: {fault}", step.file),
                "files",
                format!("are incomplete: {fault}"),
            );
        }
        Box::pin(self.warn_of_violated_level(step, &state, old_level)).await;
        if step.adds_version() {
            step.referring = Box::pin(ReferringText::find(self.client, &state, &unit.schema, &step.settings)).await?;
        } else if !step.is_change() {
            step.state = None;
        }
        Ok(())
    }

    /// Returns the status of a changed file whose only change may be that it opts out of an encryption which its subject
    /// does not have. That needs no new version, and the step then goes on without the opt-out.
    async fn status_apart_from_opt_out(&self, step: &mut Step, latest: &Schema<'_>) -> Result<FileStatus, Failure> {
        let stored = step.registry_rules.as_ref().and_then(|rules| rules.latest.as_ref());
        let (Some(stored), Some(plain)) = (stored, step.settings.without_opt_outs()) else {
            return Ok(FileStatus::Changed);
        };
        // Without any rule in the request, it would inherit those that the opt-out removes.
        if plain.rules.is_none() && stored.all().any(|rule| !rule.disabled) {
            return Ok(FileStatus::Changed);
        }

        let with_opt_out = std::mem::replace(&mut step.settings, plain);
        let status = self.status_of(step, latest).await?;
        if matches!(status, FileStatus::Latest(_) | FileStatus::FollowedByEquivalent { .. }) {
            return Ok(status);
        }
        step.settings = with_opt_out;
        Ok(FileStatus::Changed)
    }
}

/// Returns a report of the error that stops a schema from being pushed, whatever the registry has, such as a syntax
/// error in IDL or a cycle of references. It clears the schema's `fault`.
fn take_fault(unit: &mut SchemaNode) -> Option<SchemaReport> {
    let own = &unit.schema.own;
    match (&own.fault, unit.fault.take()) {
        (Some(why), _) => Some(SchemaReport::invalid(own, why)),
        (None, Some(fault)) => {
            Some(SchemaReport::failed(&own.label, SchemaResult::Refused, Finding::of_fault(&fault, own)))
        }
        (None, None) => None,
    }
}

/// Refuses each step whose subject is an alias of a subject that another file of the push writes to.
fn refuse_shared_aliases(steps: &mut [Step], units: &[SchemaNode]) {
    let (aliased, direct): (Vec<_>, Vec<_>) = steps.iter_mut().partition(|step| step.alias_of.is_some());
    let mut owners: HashMap<_, _> = direct.iter().map(|step| (Subject::parse(&step.subject), step.unit)).collect();
    for step in aliased {
        let Some(target) = step.alias_of.clone() else { continue };
        let owner = &units[*owners.entry(target.clone()).or_insert(step.unit)];
        if !owner.may_share_subject(&units[step.unit]) {
            let first = &owner.schema.own.label;
            let why = format!(
                "{} is an alias of {target}, which is also the subject of {first}; exclude one of the files",
                step.subject
            );
            step.refuse_for(Finding::new(SUBJECT_TAKEN, why));
        }
    }
}
