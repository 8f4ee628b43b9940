//! The first stage of a push, which compares each file and its settings with its subject in the registry.

use super::levels::refusal_of_alias_settings;
use super::plan::ComparedStep;
use super::step::LatestBefore;
use super::warnings::find_embedded_documents;
use super::{Action, Compared, FileStatus, PlanError, Push, Step, encryption};
use crate::project::graph::{SUBJECT_TAKEN, SchemaNode};
use crate::review::{Finding, ReferringText, SchemaReport, StoredSubject};
use registrar_api::Schema;
use registrar_client::{Failure, Whole};
use registrar_model::{Level, Subject};
use std::collections::HashMap;

impl Push<'_> {
    /// Compares the files with the registry, and returns what to do for each schema and subject, imports first.
    pub async fn compare(&mut self) -> Result<Compared, PlanError> {
        self.keep_earlier_names().await?;
        self.graph.refuse_shared_subjects();
        Box::pin(self.restore_pulled_references()).await?;

        let mut steps = self.first_steps();
        steps.sort_by_cached_key(|step| (self.graph.nodes[step.node].depth, step.subject.clone()));
        let mut steps: Vec<_> = steps.into_iter().map(|step| ComparedStep { step, stored: None }).collect();

        let open = steps.iter_mut().filter(|compared| compared.step.action != Action::Refused).collect();
        let compare = async |compared: &mut ComparedStep| {
            let stored = StoredSubject::read(self.client, &compared.step.subject).await;
            Box::pin(self.compare_step(&mut compared.step, &stored)).await?;
            compared.stored = compared.step.is_change().then_some(stored);
            Ok(())
        };
        self.by_depth("comparing", open, |compared| &compared.step, compare).await?;

        refuse_shared_aliases(&mut steps, &self.graph.nodes);
        Ok(Compared(steps))
    }

    /// Returns a step for each schema and subject. A schema that no registry would take gets one step, which is refused.
    fn first_steps(&self) -> Vec<Step> {
        let imported = self.graph.imported_nodes();
        let mut steps = Vec::new();
        for (place, node) in
            self.graph.nodes.iter().enumerate().filter(|(place, _)| !self.unused_copies.contains(place))
        {
            for subject in &node.subjects {
                let subject_use = self.use_of(&node.settings, subject, imported.contains(&place));
                let mut step =
                    Step::new(place, subject, &node.schema.own.label, node.settings.for_subject(subject), subject_use);
                step.referring = self.earlier_imports.get(&place).cloned();
                if let Some(report) = report_of_fault(node) {
                    step.refuse(report);
                    steps.push(step);
                    break;
                }
                steps.push(step);
            }
        }
        steps
    }

    /// Records in a step which level and policy must be set, and whether its file needs a new version.
    async fn compare_step(&self, step: &mut Step, stored: &StoredSubject) -> Result<(), Failure> {
        let node = &self.graph.nodes[step.node];
        step.alias_of.clone_from(&stored.alias_of);
        step.is_transitive = [stored.level(), node.settings.level].into_iter().flatten().any(Level::is_transitive);

        // The first file of a series creates and configures the subject.
        if node.previous.is_some_and(|previous| self.graph.nodes[previous].subjects.contains(&step.subject)) {
            step.action = Action::Update;
        } else if node.settings.is_own() {
            self.compare_settings(step, stored)?;
        }
        if let Some(finding) = refusal_of_alias_settings(stored, &step.settings) {
            step.refuse_for(finding);
            return Ok(());
        }

        let latest = stored.latest_response.as_ref().map_err(Failure::clone)?.as_ref();
        if let Some(latest) = latest {
            step.settings.adapt_to_latest(&latest.json);
        }
        step.registry_rules = encryption::registry_rules(step, stored);

        let Some(latest) = latest else {
            self.warn_of_weaker_first_level(step, stored.level());
            self.refuse_unclear_name(step);
            return Ok(());
        };
        Box::pin(self.compare_file(step, stored, latest)).await?;
        Box::pin(self.warn_of_violated_level(step, stored)).await;
        if step.adds_version() && step.referring.is_none() {
            step.referring = Box::pin(ReferringText::find(self.client, stored, &node.schema, &step.settings)).await?;
        }
        Ok(())
    }

    /// Records in a step whether its file keeps one of the versions up to `latest`, needs a new one, or is refused.
    async fn compare_file(
        &self,
        step: &mut Step,
        stored: &StoredSubject,
        latest: &Whole<Schema<'static>>,
    ) -> Result<(), Failure> {
        let node = &self.graph.nodes[step.node];
        step.before = Some(LatestBefore {
            number: latest.typed.version,
            references: latest.typed.references.clone(),
            embedded_documents: find_embedded_documents(node, &latest.typed),
        });
        step.action = Action::Update;

        let mut status = Box::pin(self.status_of(step, &latest.typed)).await?;
        if status == FileStatus::Changed {
            status = Box::pin(self.status_apart_from_opt_out(step, &latest.typed)).await?;
        }
        if status == FileStatus::Changed {
            status = Box::pin(self.lookup(step).status_before_tags(latest)).await?;
        }
        if matches!(status, FileStatus::Latest(_)) && self.starts_inherited_encryption(step) {
            status = FileStatus::Changed;
        }
        if node.settings.version.is_some() && node.settings.is_own() {
            Box::pin(self.apply_status_in_series(step, stored, status)).await?;
        } else {
            Box::pin(self.apply_status(step, stored, status)).await?;
        }

        let is_up_to_date = matches!(status, FileStatus::Latest(_) | FileStatus::FollowedByEquivalent { .. });
        if is_up_to_date && step.action == Action::Unchanged {
            self.check_unchanged(step, &latest.json)?;
        }
        if step.version().is_some()
            && let Some(fault) = node.missing_imports()
        {
            self.warnings.add(
                &step.file,
                format!("{}: {fault}", step.file),
                "files",
                format!("are incomplete: {fault}"),
            );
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
/// error in IDL or a cycle of references.
fn report_of_fault(node: &SchemaNode) -> Option<SchemaReport> {
    let own = &node.schema.own;
    match (&own.fault, &node.fault) {
        (Some(why), _) => Some(SchemaReport::invalid(own, why)),
        (None, fault) => fault.as_ref().map(|fault| SchemaReport::of_fault(fault, own)),
    }
}

/// Refuses each step whose subject is an alias of a subject that another file of the push writes to.
fn refuse_shared_aliases(steps: &mut [ComparedStep], nodes: &[SchemaNode]) {
    let (aliased, direct): (Vec<_>, Vec<_>) =
        steps.iter_mut().map(|compared| &mut compared.step).partition(|step| step.alias_of.is_some());
    let mut owners: HashMap<_, _> = direct.iter().map(|step| (Subject::parse(&step.subject), step.node)).collect();
    for step in aliased {
        let Some(target) = step.alias_of.clone() else { continue };
        let owner = &nodes[*owners.entry(target.clone()).or_insert(step.node)];
        if !owner.may_share_subject(&nodes[step.node]) {
            let first = &owner.schema.own.label;
            let why = format!(
                "{} is an alias of {target}, which is also the subject of {first}; exclude one of the files",
                step.subject
            );
            step.refuse_for(Finding::new(SUBJECT_TAKEN, why));
        }
    }
}
