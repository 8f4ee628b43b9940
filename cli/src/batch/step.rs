//! What a change of many subjects does to one of them.

use crate::failure::{Exit, Failure};
use crate::subjects::recent::recent_use;
use crate::subjects::rights;
use crate::terminal::Terminal;
use registrar_access::Action;
use registrar_browse::Details;
use registrar_client::{Call, RegistryClient, Workers};
use registrar_model::Mode;
use serde::de::IgnoredAny;
use std::cell::Cell;

pub(super) const WORKERS: Workers = Workers { count: Workers::USUAL, reporter: &Terminal::Normal };

/// The part of a plan that is about one subject.
pub(super) struct Step {
    pub(super) subject: String,
    /// What the plan's id covers besides the subject's name and the words of its change, such as the versions that are meant.
    pub(super) binding: String,
    pub(super) outcome: Outcome,
    /// What the user should know before approving the step.
    pub(super) warnings: Vec<String>,
}

/// What happens to a subject.
pub(super) enum Outcome {
    /// The subject is as it should be.
    Done,
    /// The subject cannot be changed, for this reason.
    Stays(String),
    /// The subject is changed.
    Write(Write),
}

/// The change of one subject.
pub(super) struct Write {
    /// The words for the plan, such as `soft-delete 3 versions`.
    pub(super) what: String,
    /// The requests, in their order.
    pub(super) calls: Vec<Call<IgnoredAny>>,
    /// The writes of lower waves must come first.
    pub(super) wave: usize,
}

impl Step {
    pub(super) fn new(details: &Details, outcome: Outcome) -> Self {
        Self { subject: details.subject.to_string(), binding: String::new(), outcome, warnings: Vec::new() }
    }

    pub(super) fn write(&self) -> Option<&Write> {
        if let Outcome::Write(write) = &self.outcome { Some(write) } else { None }
    }

    /// Adds the sentences on what the step exposes. The plan's id approves exactly those.
    pub(super) fn exposing(mut self, exposures: impl IntoIterator<Item = String>) -> Self {
        for exposure in exposures {
            self.binding.push_str(&exposure);
            self.warnings.push(exposure);
        }
        self
    }
}

impl Outcome {
    pub(super) fn write(what: String, calls: Vec<Call<IgnoredAny>>) -> Self {
        Self::Write(Write { what, calls, wave: 0 })
    }
}

/// Finds the recent fetches for the steps of one plan.
#[derive(Default)]
pub(super) struct Fetches {
    /// Whether a request has shown that the registry records no usage.
    are_unrecorded: Cell<bool>,
}

impl Fetches {
    /// Returns the sentences of [`recent_use`], or none if the registry records no usage.
    pub(super) async fn of(
        &self,
        client: &RegistryClient,
        subject: &str,
        versions: &[u32],
    ) -> Result<Vec<String>, Failure> {
        if self.are_unrecorded.get() {
            return Ok(Vec::new());
        }
        match recent_use(client, subject, versions).await {
            Err(failure) if failure.exit() == Exit::NeedsRegistrar => {
                self.are_unrecorded.set(true);
                Ok(Vec::new())
            }
            sentences => sentences,
        }
    }
}

/// Returns why a subject takes no change that needs `actions`, as far as its details tell.
fn obstacle(details: &Details, actions: &[Action]) -> Option<String> {
    let mode = Mode::ALL.iter().find(|mode| details.mode.as_deref() == Some(mode.name()));
    let frozen = mode.filter(|mode| mode.is_read_only() && !actions.contains(&Action::UpdateMode));
    frozen.map(|mode| format!("its mode is {}", mode.name()))
}

/// Makes a step for each subject with `step_of`, and returns them by name. A subject stays if it is an alias, if it is
/// read-only, or if the caller lacks one of the `actions` there.
pub(super) async fn steps_for(
    client: &RegistryClient,
    subjects: &[Details],
    actions: &[Action],
    step_of: impl AsyncFn(&Details) -> Result<Step, Failure>,
) -> Result<Vec<Step>, Failure> {
    let mut limited = Vec::new();
    for &action in actions {
        limited.extend(rights::is_limited(client, action).await?.then_some(action));
    }

    let checked_step = async |details: &Details| {
        // A request for an alias would reach a subject that is not selected.
        if details.aliased {
            return Ok(Step::new(details, Outcome::Stays("it is an alias".to_owned())));
        }
        let step = match step_of(details).await {
            Err(why) if why.is_forbidden() => return Ok(Step::new(details, Outcome::Stays(why.message))),
            step => step?,
        };
        if step.write().is_none() {
            return Ok(step);
        }

        let mut obstacle = obstacle(details, actions);
        for &action in &limited {
            if !rights::allows(client, action, &details.subject).await? {
                obstacle = Some(format!("you lack the permission {}", action.name()));
            }
        }
        Ok(obstacle.map_or(step, |why| Step::new(details, Outcome::Stays(why))))
    };
    let mut steps = WORKERS.each("planning", subjects, checked_step).await?;
    steps.sort_by(|one, other| one.subject.cmp(&other.subject));
    Ok(steps)
}
