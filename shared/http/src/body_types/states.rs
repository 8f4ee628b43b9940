//! The state of a version (`docs/guides/version-states.md`).

use super::shape::Shape::Choice;
use super::shape::{Type, always, names};
use registrar_model::VersionState;

pub(super) fn states() -> Vec<&'static str> {
    names(VersionState::ALL, VersionState::name)
}

pub(crate) static STATE_REQUEST: Type = Type {
    name: "VersionStateRequest",
    meaning: "The state to give to a version.",
    members: &[always("state", Choice(states), "The state.")],
};
