//! Changes of many subjects by `config`, `mode`, `state` and `delete`. Each first makes a plan, which is carried out only
//! with its id (`docs/guides/many-subjects.md`).

pub(crate) mod deletes;
mod flags;
mod plan;
pub(crate) mod settings;
pub(crate) mod states;
mod step;

pub(crate) use flags::{BatchFlags, SELECTING_FLAGS};
pub(crate) use plan::Plan;
