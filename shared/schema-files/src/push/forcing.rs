//! Decides whether a step of a push is refused, or is registered with `force` because `accept` entries approve its
//! findings.

use super::step::ForcedPast;
use super::{Push, Step};
use crate::files::text::LinkedSchema;
use crate::review::registered;
use crate::review::{Approval, Finding, SchemaReport, SchemaResult, breaks_rules, with_exposed_fields};
use registrar_access::Action::{RegisterSchema, UpdateConfig};
use registrar_api::Validation;
use registrar_client::{ErrorKind, Failure, Transport};
use registrar_explain::{Advice, REGISTRY_FLAGS, SOURCE_FLAGS};
use registrar_model::Level;
use registrar_text::Command;
use std::rc::Rc;

/// Whether a dry run tries a registration as planned or with `force`, and with whose permissions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum DryRunKind {
    AsPlanned,
    /// The dry run tries a forced registration, as if the caller had the permission to force.
    Forced,
    /// The dry run tries a forced registration, with the caller's own permissions.
    ForcedByCaller,
}

/// How the registry would answer one registration of a push, before the project's `accept` entries are considered.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RegistryVerdict {
    Passes,
    NeedsForce(ForcedPast),
    /// The schema is incompatible, and no dry run shows that it can be forced, as in another product's registry.
    CannotForce,
    /// The registry refuses the step for a reason that no `accept` entry can override.
    Refuses,
}

impl RegistryVerdict {
    pub(super) fn of_report(report: &SchemaReport) -> Self {
        if report.findings.is_empty() { Self::Passes } else { Self::Refuses }
    }

    /// Adds a finding that no `accept` entry can approve to the report of a step, and returns `Refuses`.
    pub(super) fn of_finding(step: &mut Step, finding: Finding) -> Self {
        step.report.findings.push(finding);
        Self::Refuses
    }
}

impl Push<'_> {
    /// Returns whether registering with `force` would overcome the refusal in `verdict`, the result of a dry run. If a
    /// content rule refuses, a second dry run finds out, because only the registry knows which rules allow forcing.
    pub(super) async fn can_force(&self, step: &Step, verdict: Option<&Validation>) -> Result<bool, Failure> {
        match verdict {
            Some(verdict) if breaks_rules(verdict) => {
                Ok(self.client.call(self.validation(step, DryRunKind::Forced)).await?.is_valid)
            }
            _ => Ok(verdict.is_some_and(|verdict| verdict.is_compatible == Some(false))),
        }
    }

    /// Applies the project's `accept` entries to the findings of a planned registration. It then records in `step`
    /// whether that registration is refused, forced, or made as usual.
    pub(super) async fn decide(&self, step: &mut Step, verdict: RegistryVerdict) -> Result<(), Failure> {
        if verdict != RegistryVerdict::Refuses && step.report.all_findings().next().is_some() {
            self.apply_entries(step, verdict).await?;
        }

        match verdict {
            _ if !step.report.findings.is_empty() => step.mark_refused(),
            RegistryVerdict::Passes => {}
            RegistryVerdict::Refuses => step.mark_refused(),
            RegistryVerdict::NeedsForce(refuser) => {
                step.accepted = step.report.reason().map(str::to_owned);
                step.forced_past = refuser;
            }
            RegistryVerdict::CannotForce => {
                let breaks = step.report.accepted.extract_if(.., |finding| !finding.is_warning);
                step.report.findings.extend(breaks.map(|finding| Finding { reason: None, ..finding }));
                step.report.advice.ways_out =
                    self.forcing_commands(step, step.report.level.map_or("LEVEL", Level::name));
                step.mark_refused();
            }
        }
        Ok(())
    }

    async fn apply_entries(&self, step: &mut Step, verdict: RegistryVerdict) -> Result<(), Failure> {
        let node = &self.graph.units[step.unit];
        let settings = with_exposed_fields(&node.settings, &step.report);
        let old = self.predecessor(&step.subject, &settings, &node.schema).await?;
        if let Some(old) = &old
            && verdict == RegistryVerdict::NeedsForce(ForcedPast::ContentRule)
        {
            for finding in step.report.findings.iter_mut().filter(|finding| finding.hazard.is_none()) {
                let import = finding.site().and_then(|site| site.reference.as_ref());
                finding.reason =
                    import.and_then(|name| self.acceptance_of_import(name, &node.schema, old)).map(str::to_owned);
            }
        }

        Approval::new(&node.settings, old.as_ref(), &node.schema).apply(&mut step.report, SchemaResult::Accepted);
        Ok(())
    }

    fn forcing_commands(&self, Step { unit, subject, file, .. }: &Step, level: &str) -> Vec<Advice> {
        let given = |names: &[&str]| self.options.reporter.given_flags(names);
        let config = |level| Command::new("config", &[subject]).flag("--level", level).flags(given(&REGISTRY_FLAGS));
        let register = Command::new("register", &[subject, file])
            .flags(self.graph.units[*unit].is_normalized().then_some("--normalize"))
            .flags(given(&SOURCE_FLAGS))
            .flags(given(&REGISTRY_FLAGS));
        vec![
            Advice::run(
                "This registry cannot force the accepted change, so turn its check off",
                config("NONE"),
                UpdateConfig,
                subject,
            ),
            Advice::run("Then register the file", register, RegisterSchema, subject),
            Advice::run("Then turn the check on again", config(level), UpdateConfig, subject),
        ]
    }

    /// Returns the value of the query parameter `ifLatest` for a forced registration: the version that the file was
    /// compared with, or 0 if the subject has none. This push itself may have written that version. A step that is not
    /// forced gives `None`.
    ///
    /// It fails if another version is the latest by now, because nothing shows whether a server honours the parameter.
    pub(super) async fn compared_version(&self, step: &Step) -> Result<Option<u32>, Failure> {
        if !step.is_forced() {
            return Ok(None);
        }
        let earlier_files = self.graph.earlier_versions(&self.graph.units[step.unit]);
        let of_copy = self.registrations.borrow().get(&step.target()).map(|(_, found)| found.version);
        let compared = earlier_files
            .filter_map(|place| self.registered_version(place, &step.subject))
            .chain(of_copy)
            .max()
            .max(step.latest);

        if registered::latest(self.client, &step.subject).await?.map(|latest| latest.version) != compared {
            return Err(ErrorKind::Conflict
                .because("another writer has changed the subject since it was compared, so it is not forced"));
        }
        Ok(Some(compared.unwrap_or_default()))
    }

    /// Returns the reason of the `accept` entry whose digest approves the change of the import `name` from `old` to
    /// `new`. Such an entry also covers the losses that this change causes in the importing schemas.
    fn acceptance_of_import(&self, name: &str, new: &LinkedSchema, old: &LinkedSchema) -> Option<&str> {
        let file = new.file_of(name)?.identity();
        let node = self.graph.units.iter().find(|node| node.schema.own.identity() == file)?;

        // Each import comes after its own imports.
        let position = old.imports.iter().position(|import| import.name == name)?;
        let before = LinkedSchema::new(Rc::clone(&old.imports[position].schema), old.imports[..position].to_vec());
        node.settings.acceptance(Some(&before), &node.schema)
    }
}
