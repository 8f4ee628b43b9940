//! Resolves the subject names that a user types, and warns if a command has probably not had the intended effect.

pub(crate) mod absent;
pub(crate) mod criteria;
pub(crate) mod encryption;
pub(crate) mod freeze;
pub(crate) mod import_switch;
pub(crate) mod level_impact;
pub(crate) mod levels;
mod names;
pub(crate) mod no_effect;
pub(crate) mod patterns;
pub(crate) mod producers;
pub(crate) mod reach;
pub(crate) mod recent;
mod resolver;
pub(crate) mod rights;
pub(crate) mod rule_trial;
mod selection;

pub(crate) use names::{SubjectArgument, SubjectName, VersionName, parse_reference, parse_version};
pub(crate) use resolver::{ProjectFlags, SubjectResolver};
pub(crate) use selection::{WhereFlag, joined_terms};
