//! Whether an `accept` entry covers a version that the registry refuses, so that `push` forces it.

use super::step::ForcedPast;
use super::{Push, Step};
use crate::registered;
use crate::review::{Approval, SchemaReport, SchemaResult, breaks_rules};
use crate::text::LinkedSchema;
use registrar_api::Validation;
use registrar_client::{Error, ErrorKind, Transport};
use std::rc::Rc;

/// Which registration a dry run tries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Trial {
    AsPlanned,
    /// A forced one, by someone who may force.
    Forced,
    /// A forced one, with the caller's own permissions.
    ForcedByCaller,
}

impl Push<'_> {
    /// Returns whether `force` would overcome a refusal. Only the registry knows which of its content rules allow that.
    pub(super) async fn can_force(&self, step: &Step, verdict: Option<&Validation>) -> Result<bool, Error> {
        match verdict {
            Some(verdict) if breaks_rules(verdict) => {
                Ok(self.client.typed().call(self.validation(step, Trial::Forced)).await?.is_valid)
            }
            _ => Ok(verdict.is_some_and(|verdict| verdict.is_compatible == Some(false))),
        }
    }

    /// Applies the project's entries to a refusal, and marks the step as forced if they approve all of it.
    pub(super) async fn approve(
        &self,
        step: &mut Step,
        report: &mut SchemaReport,
        is_compatible: bool,
    ) -> Result<(), Error> {
        let node = &self.graph.units[step.unit];
        let old = self.predecessor(&step.subject, &node.settings, &node.schema).await?;
        if let Some(old) = &old
            && is_compatible
        {
            for finding in &mut report.findings {
                let import = finding.site().and_then(|site| site.reference.as_ref());
                finding.reason =
                    import.and_then(|name| self.acceptance_of_import(name, &node.schema, old)).map(str::to_owned);
            }
        }

        Approval::new(&node.settings, old.as_ref(), &node.schema).apply(report, SchemaResult::Accepted);
        step.accepted = report.reason().map(str::to_owned);
        step.forced_past = if is_compatible { ForcedPast::ContentRule } else { ForcedPast::Level };
        Ok(())
    }

    /// Returns the version on top of which a step may be forced, or 0 for none. It is an earlier file's if this push has
    /// written that. Servers before 0.8.0 ignore the condition, so it is tested here too.
    pub(super) async fn compared_version(&self, step: &Step) -> Result<Option<u32>, Error> {
        if !step.is_forced() {
            return Ok(None);
        }
        let earlier_files = self.graph.earlier_versions(&self.graph.units[step.unit]);
        let compared =
            earlier_files.filter_map(|place| self.registered_version(place, &step.subject)).max().max(step.latest);

        if registered::latest(self.client, &step.subject).await?.map(|latest| latest.version) != compared {
            return Err(ErrorKind::Conflict
                .because("another writer has changed the subject since it was compared, so it is not forced"));
        }
        Ok(Some(compared.unwrap_or_default()))
    }

    /// An entry that is bound to the texts of an import covers the losses that its importers have in it.
    fn acceptance_of_import(&self, name: &str, new: &LinkedSchema, old: &LinkedSchema) -> Option<&str> {
        let file = new.file_of(name)?.identity();
        let node = self.graph.units.iter().find(|node| node.schema.own.identity() == file)?;

        // Each import comes after its own imports.
        let position = old.imports.iter().position(|import| import.name == name)?;
        let before = LinkedSchema::new(Rc::clone(&old.imports[position].schema), old.imports[..position].to_vec());
        node.settings.acceptance(Some(&before), &node.schema)
    }
}
