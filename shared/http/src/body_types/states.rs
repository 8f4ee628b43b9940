//! The states of versions and the summary of a subject (`docs/guides/version-states.md`).

use super::schema::schema_types;
use super::settings::{levels, modes};
use super::shape::Shape::{Choice, Integer, List, Text, Time};
use super::shape::{Type, always, names, sometimes};
use registrar_model::VersionState;

pub(super) fn states() -> Vec<&'static str> {
    names(VersionState::ALL, VersionState::name)
}

/// The meaning of the member `state` of a version.
pub(super) const UNLESS_ENABLED: &str = "The state of the version; left out if it is enabled. Only in registrar.";
const SUBJECT: &str = "The subject, with its context unless that is the default one.";

pub(crate) static STATE_REQUEST: Type = Type {
    name: "VersionStateRequest",
    meaning: "The state to give to a version.",
    members: &[always("state", Choice(states), "The state.")],
};

pub(crate) static STATE: Type = Type {
    name: "VersionState",
    meaning: "A version with its state.",
    members: &[
        always("subject", Text, SUBJECT),
        always("version", Integer(1), "The number of the version."),
        always("id", Integer(0), "The id of its schema."),
        always("state", Choice(states), "The state."),
        sometimes(
            "since",
            Time,
            "When it stopped being enabled, in milliseconds since 1970; left out if it is enabled.",
        ),
    ],
};

pub(crate) static SUMMARY: Type = Type {
    name: "SubjectSummary",
    meaning: "The versions of a subject, and the settings in force for it.",
    members: &[
        always("subject", Text, SUBJECT),
        sometimes("latestVersion", Integer(1), "The highest live version that is not disabled, if there is one."),
        sometimes("latestId", Integer(0), "The id of that version."),
        sometimes("schemaType", Choice(schema_types), "The schema language of that version."),
        always("versions", List(&Integer(1)), "The live versions, in any state."),
        always("deprecatedVersions", List(&Integer(1)), "The live versions that are deprecated."),
        always("disabledVersions", List(&Integer(1)), "The live versions that are disabled."),
        always("deletedVersions", List(&Integer(1)), "The soft-deleted versions."),
        sometimes("compatibilityLevel", Choice(levels), "The level in force, if the caller may read it."),
        sometimes("mode", Choice(modes), "The mode in force, if the caller may read it."),
    ],
};
