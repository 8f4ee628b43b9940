//! Whether an `accept` entry covers a version that the registry refuses, so that `push` forces it.

use super::{Push, Step};
use crate::review::{breaks_rules, is_incompatible};
use crate::text::LinkedSchema;
use registrar_api::Validation;
use registrar_client::{Error, Transport};
use registrar_formats::succession::Reach;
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
            _ => Ok(verdict.is_some_and(is_incompatible)),
        }
    }

    /// Returns the reason of the entry that covers a refused version.
    pub(super) async fn find_acceptance(&self, step: &Step, verdict: &Validation) -> Result<Option<String>, Error> {
        let node = &self.graph.units[step.unit];
        let old = self.predecessor(&step.subject, &node.settings, &node.schema).await?;
        if let Some(reason) = node.settings.acceptance(old.as_ref(), &node.schema) {
            return Ok(Some(reason.to_owned()));
        }
        match old {
            Some(old) if verdict.is_compatible == Some(true) && old.imports != node.schema.imports => {
                self.find_acceptance_of_imports(step, verdict, &old).await
            }
            _ => Ok(None),
        }
    }

    /// `lint` asks for one entry in the file that has a loss. It covers the importers that are refused for nothing else.
    async fn find_acceptance_of_imports(
        &self,
        step: &Step,
        verdict: &Validation,
        old: &LinkedSchema,
    ) -> Result<Option<String>, Error> {
        let node = &self.graph.units[step.unit];
        let losses = self.find_subject_losses(&step.subject, &node.schema, &node.settings, Reach::Records).await?;
        let mut refusals = verdict.violations.iter().filter(|violation| violation.level == "ERROR");
        if !refusals.all(|refusal| refusal.path.is_some() && losses.iter().any(|loss| loss.path == refusal.path)) {
            return Ok(None);
        }

        let sites = losses.iter().filter(|loss| loss.explanation.is_some()).map(|loss| loss.site());
        let reasons: Option<Vec<_>> =
            sites.map(|site| self.acceptance_of_import(site?.reference.as_ref()?, &node.schema, old)).collect();
        Ok(reasons.and_then(|mut reasons| reasons.pop()).map(str::to_owned))
    }

    fn acceptance_of_import(&self, name: &str, new: &LinkedSchema, old: &LinkedSchema) -> Option<&str> {
        let file = new.file_of(name)?.identity();
        let node = self.graph.units.iter().find(|node| node.schema.own.identity() == file)?;

        // Each import comes after its own imports.
        let position = old.imports.iter().position(|import| import.name == name)?;
        let before = LinkedSchema::new(Rc::clone(&old.imports[position].schema), old.imports[..position].to_vec());
        node.settings.acceptance(Some(&before), &node.schema)
    }
}
