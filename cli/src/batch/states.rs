//! Plans to enable, deprecate or disable the versions of many subjects.

use super::Plan;
use super::step::{Fetches, Outcome, Step, steps_for};
use crate::failure::{Exit, Failure};
use crate::subjects::VersionName;
use registrar_access::Action;
use registrar_api::SubjectSummary;
use registrar_browse::{Details, ListedState, VersionRanges};
use registrar_client::{Call, RegistryClient, Transport, calls};
use registrar_explain::affected;
use registrar_explain::exposure::LatestChange;
use registrar_model::{Subject, VersionState};
use std::fmt::Display;

/// The state that versions are to get.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NewState<'a> {
    pub(crate) state: VersionState,
    /// The note that replaces the present one, or `None` if that stays.
    pub(crate) note: Option<&'a str>,
}

impl NewState<'_> {
    /// Returns the request that gives a version this state.
    pub(crate) fn call(self, subject: impl Display, version: u32) -> Call<registrar_api::VersionState<'static>> {
        match self.note {
            Some(note) => calls::set_noted_state(subject, version, self.state.name(), note),
            None => calls::set_state(subject, version, self.state.name()),
        }
    }

    /// Whether a version with this `note` keeps it.
    pub(crate) fn keeps(self, note: Option<&str>) -> bool {
        self.note.is_none_or(|new| new == note.unwrap_or_default())
    }
}

/// Plans to give a state to one `version` of each subject, or with `None` to all its live versions.
pub(crate) async fn plan<'a>(
    client: &'a RegistryClient,
    subjects: &[Details],
    version: Option<VersionName>,
    new: NewState<'_>,
) -> Result<Plan<'a>, Failure> {
    if version == Some(VersionName::Latest) && new.state == VersionState::Disabled {
        return Err(Exit::Usage.because(
            "a repeated run would disable the next older versions too; give --version a number, or leave it out for all versions",
        ));
    }
    let fetches = Fetches::default();
    let step_of = async |details: &Details| Box::pin(step(client, &fetches, details, version, new)).await;
    let steps = steps_for(client, subjects, &[Action::ChangeVersionState], step_of).await?;
    Ok(Plan::new(client, format!("state {version:?} {new:?}"), steps))
}

async fn step(
    client: &RegistryClient,
    fetches: &Fetches,
    details: &Details,
    version: Option<VersionName>,
    new: NewState<'_>,
) -> Result<Step, Failure> {
    if details.state.parse() == Ok(ListedState::Deleted) {
        return Ok(Step::new(details, Outcome::Stays("it is soft-deleted".to_owned())));
    }
    let subject = Subject::parse(&details.subject);
    let summary = client.call(calls::summary(&subject)).await?;
    let meant = versions_meant(&summary, version, new.state);
    if let Some(version) = version.filter(|_| meant.is_empty()) {
        return Ok(Step::new(details, Outcome::Stays(format!("it has no live version {version}"))));
    }

    let mut changed = Vec::new();
    let mut replaced = Vec::new();
    for &number in &meant {
        let state = state_of(&summary, number);
        let note = if new.note.is_some() && state != VersionState::Enabled {
            client.call(calls::state(&subject, number)).await?.note.as_deref().map(str::to_owned)
        } else {
            None
        };
        if state != new.state || !new.keeps(note.as_deref()) {
            changed.push(number);
            replaced.push((number, state, note));
        }
    }
    let Some(&highest) = changed.last() else { return Ok(Step::new(details, Outcome::Done)) };
    // The id must not approve the loss of a state or a note that was set after the plan.
    let binding = format!("{replaced:?}");

    let ranges: VersionRanges = changed.iter().copied().collect();
    let what = format!("{} {ranges} to {}", ranges.noun(), new.state.name());
    let disables = new.state == VersionState::Disabled;
    let change = if disables {
        LatestChange::by_removal(client, &subject, version.map(|_| highest)).await?
    } else if summary.disabled_versions.contains(&highest) {
        LatestChange::by_state(client, &subject, highest, new.state.name()).await?
    } else {
        LatestChange::default()
    };

    let mut users = Vec::new();
    if new.state != VersionState::Enabled {
        users = affected::referrers(client, &subject, version.map(|one| one.to_string()), false).await?;
        if disables && !users.is_empty() {
            users.push(affected::DISABLED_IMPORT.to_owned());
        }
        users.extend(fetches.of(client, &details.subject, &changed).await?);
    }

    // In this order, no older version is the latest in between.
    if !disables {
        changed.reverse();
    }
    let calls = changed.iter().map(|&number| change.permit(new.call(&subject, number)).read_as()).collect();
    let warnings = change.warning.into_iter().chain(change.note).chain(users).collect();
    let step = Step { binding, warnings, ..Step::new(details, Outcome::write(what, calls)) };
    Ok(step.exposing(change.exposures.into_iter().map(|exposure| exposure.message)))
}

/// Returns the live versions that are to get `state`, ascending. Deprecating all versions leaves the disabled ones
/// alone, since it would make them usable again.
fn versions_meant(summary: &SubjectSummary<'_>, version: Option<VersionName>, state: VersionState) -> Vec<u32> {
    let is_meant = |number: &u32| match version {
        Some(VersionName::Latest) => summary.latest_version == Some(*number),
        Some(VersionName::Number(wanted)) => wanted.get() == *number,
        None => state != VersionState::Deprecated || !summary.disabled_versions.contains(number),
    };
    summary.versions.iter().copied().filter(is_meant).collect()
}

fn state_of(summary: &SubjectSummary<'_>, number: u32) -> VersionState {
    if summary.disabled_versions.contains(&number) {
        VersionState::Disabled
    } else if summary.deprecated_versions.contains(&number) {
        VersionState::Deprecated
    } else {
        VersionState::Enabled
    }
}
