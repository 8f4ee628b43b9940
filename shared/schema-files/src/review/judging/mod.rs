//! Shows a schema and its history to the judge, adds what only a registry knows, and takes the result through the gate.

pub(crate) mod approval;
mod comparing;
pub(crate) mod hazards;
pub(crate) mod idle_rules;
pub(crate) mod level_violation;
pub(crate) mod lint;
pub(crate) mod logical_types;
mod offline;
pub(crate) mod opinion;
pub(crate) mod request;
pub(crate) mod review;
pub(crate) mod subject_check;
pub(crate) mod successive;
pub(crate) mod unapplied_rules;
pub(crate) mod undelete;
mod violations;
