//! `Plan`: what a push will write, as a value that is computed first and carried out later.

use super::step::{Action, Step};
use crate::review::SchemaReport;
use registrar_client::Failure;
use std::collections::HashMap;

/// What a push does with each schema and subject, imports first. Computing it writes nothing, and carrying it out needs
/// nothing else from that computation.
pub struct Plan {
    pub(super) steps: Vec<Step>,
}

/// How many steps of a plan change the registry, leave it unchanged, or are refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StepCounts {
    /// The number of steps that write a version or a setting.
    pub changes: usize,
    /// The number of steps that write nothing, and are not refused.
    pub unchanged: usize,
    /// The number of refused steps. A plan with such a step is not carried out.
    pub refused: usize,
}

/// Why the plan of a push cannot be computed or carried out. A schema that the registry would refuse is no such error,
/// but a refused step.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{file} as {subject}: {cause}")]
pub struct PlanError {
    /// The name of the failed step's file in messages.
    pub file: String,
    /// The subject of that step.
    pub subject: String,
    /// The error of the request.
    pub cause: Failure,
}

impl Plan {
    /// Returns the steps, in an order in which a registry takes them.
    pub fn steps(&self) -> &[Step] {
        &self.steps
    }

    /// Counts the steps by what they do.
    pub fn counts(&self) -> StepCounts {
        let changes = self.steps.iter().filter(|step| step.is_change()).count();
        let refused = self.steps.iter().filter(|step| step.action == Action::Refused).count();
        StepCounts { changes, unchanged: self.steps.len() - changes - refused, refused }
    }

    /// Merges findings with the same cause across the steps, so that the printed plan has each cause once.
    pub fn merge_causes(&mut self) {
        for step in &mut self.steps {
            step.report.source.clone_from(&step.file);
        }
        SchemaReport::merge_causes(self.steps.iter_mut().map(|step| &mut step.report));
    }

    pub(super) fn changes(&mut self) -> Vec<&mut Step> {
        self.steps.iter_mut().filter(|step| step.is_change()).collect()
    }

    /// Returns the versions that files keep, by the file's index in the graph and the subject. References point to
    /// them.
    pub(super) fn kept_versions(&self) -> HashMap<(usize, String), u32> {
        let accepted = self.steps.iter().filter(|step| step.action != Action::Refused);
        accepted.filter_map(|step| Some(((step.unit, step.subject.clone()), step.version()?))).collect()
    }
}

impl From<PlanError> for Failure {
    fn from(error: PlanError) -> Self {
        error.cause.kind.because(error.to_string())
    }
}
