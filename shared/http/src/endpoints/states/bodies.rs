//! The JSON bodies for a version's state (enabled, deprecated or disabled), and for the summary of a subject.

use crate::protocol::read::{Members, string};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{Choice, Text};
use crate::protocol::shape::{Type, always, names, nullable};
use registrar_api as api;
use registrar_formats::json_text::Value;
use registrar_model::{Update, VersionState};
use registrar_registry::{StatedVersion, SubjectSummary};

pub(crate) fn states() -> Vec<&'static str> {
    names(VersionState::ALL, VersionState::name)
}

const NOTE: &str = "What the users of a deprecated or disabled version are told, in up to 500 bytes. Without this member \
                    the note stays, and null or an empty text removes it.";

pub(crate) static STATE_REQUEST: Type = Type {
    name: "VersionStateRequest",
    meaning: "The state to give to a version.",
    members: &[always("state", Choice(states), "The state."), nullable("note", Text, NOTE)],
};

pub(crate) static NOTE_REQUEST: Type = Type {
    name: "VersionNoteRequest",
    meaning: "The note to give to a version.",
    members: &[nullable("note", Text, NOTE)],
};

/// Reads the version's new state and note from the body of `PUT /subjects/{subject}/versions/{version}/state`.
pub(crate) fn read(value: Value<'_>) -> Result<(VersionState, Update<String>), RequestError> {
    let name = Members::of(value, &STATE_REQUEST)?.get("state", string)?;
    let state = name.as_deref().and_then(VersionState::parse).ok_or(RequestError::InvalidState)?;
    let note = read_note(value, &STATE_REQUEST)?;
    if state == VersionState::Enabled && matches!(note, Update::Set(_)) {
        return Err(RequestError::BadRequest("Only a deprecated or disabled version can have a note".to_owned()));
    }
    Ok((state, note))
}

/// Reads the member `note` of a body of the type `request`.
pub(crate) fn read_note(value: Value<'_>, request: &'static Type) -> Result<Update<String>, RequestError> {
    // A date or a successor in a member of its own would be dropped unseen.
    if let Some((name, _)) = value.members().find(|(name, _)| request.members.iter().all(|known| known.name != *name)) {
        return Err(RequestError::BadRequest(format!("The member '{name:.100}' is unknown; write it into 'note'")));
    }
    let limit = VersionState::MAX_NOTE_BYTES;
    match Members::of(value, request)?.update("note", string)? {
        Update::Set(note) if note.trim().is_empty() => Ok(Update::Clear),
        Update::Set(note) if note.len() > limit || note.contains(char::is_control) => {
            Err(RequestError::BadRequest(format!("A note has at most {limit} bytes, and no control character")))
        }
        note => Ok(note),
    }
}

pub(crate) fn show_state(stated: &StatedVersion) -> api::VersionState<'_> {
    api::VersionState {
        subject: stated.subject.to_string().into(),
        version: stated.version.get(),
        id: stated.id.get(),
        state: stated.state.undated().name().into(),
        since: stated.state.since(),
        note: stated.note.as_deref().map(Into::into),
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
        last_latest_version: None,
        compatibility_level: summary.level.map(|level| level.name().into()),
        mode: summary.mode.map(|mode| mode.name().into()),
        own_level: summary.level.is_some() && summary.own.level,
        own_mode: summary.mode.is_some() && summary.own.mode,
        owners: summary.owners.clone(),
    }
}
