//! The JSON bodies for a version's state (enabled, deprecated or disabled), and for the summary of a subject.

use crate::protocol::read::{Members, string};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Choice;
use crate::protocol::shape::{Type, always, names};
use registrar_api as api;
use registrar_formats::json_text::Value;
use registrar_model::VersionState;
use registrar_registry::{StatedVersion, SubjectSummary};

pub(crate) fn states() -> Vec<&'static str> {
    names(VersionState::ALL, VersionState::name)
}

pub(crate) static STATE_REQUEST: Type = Type {
    name: "VersionStateRequest",
    meaning: "The state to give to a version.",
    members: &[always("state", Choice(states), "The state.")],
};

/// Reads the version's new state from the body of `PUT /subjects/{subject}/versions/{version}/state`.
pub(crate) fn read(value: Value<'_>) -> Result<VersionState, RequestError> {
    let name = Members::of(value, &STATE_REQUEST)?.get("state", string)?;
    name.as_deref().and_then(VersionState::parse).ok_or(RequestError::InvalidState)
}

pub(crate) fn show_state(stated: &StatedVersion) -> api::VersionState<'_> {
    api::VersionState {
        subject: stated.subject.to_string().into(),
        version: stated.version.get(),
        id: stated.id.get(),
        state: stated.state.undated().name().into(),
        since: stated.state.since(),
    }
}

pub(crate) fn show_summary(summary: &SubjectSummary) -> api::SubjectSummary<'_> {
    let with = |wanted: VersionState| {
        summary.live.iter().filter(|(_, state)| *state == wanted).map(|(version, _)| version.get()).collect()
    };
    let latest = summary.latest.as_ref();
    api::SubjectSummary {
        subject: summary.subject.to_string().into(),
        latest_version: latest.map(|(latest, _)| latest.version.get()),
        latest_id: latest.map(|(latest, _)| latest.id.get()),
        schema_type: latest.map(|(_, schema_type)| schema_type.name().into()),
        versions: summary.live.iter().map(|(version, _)| version.get()).collect(),
        deprecated_versions: with(VersionState::Deprecated),
        disabled_versions: with(VersionState::Disabled),
        deleted_versions: summary.deleted.iter().map(|version| version.get()).collect(),
        deleted_with_subject: None,
        compatibility_level: summary.level.map(|level| level.name().into()),
        mode: summary.mode.map(|mode| mode.name().into()),
        own_level: summary.level.is_some() && summary.own.level,
        own_mode: summary.mode.is_some() && summary.own.mode,
        owners: summary.owners.clone(),
    }
}
