//! Shows a schema and its history to the judge, adds what only a registry knows, and takes the result through the gate.

pub(crate) mod approval;
mod comparing;
mod contract_review;
pub(super) mod exposures;
pub(crate) mod hazards;
pub(crate) mod idle_rules;
pub(crate) mod level_violation;
pub(crate) mod lint;
pub(crate) mod logical_types;
mod offline;
pub(crate) mod opinion;
pub(super) mod references;
pub(crate) mod request;
pub(crate) mod review;
pub(super) mod standing_exposures;
pub(crate) mod subject_check;
pub(crate) mod successive;
mod targets;
pub(crate) mod undelete;
mod violations;
pub(super) mod weakening;
