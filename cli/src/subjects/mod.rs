//! From what a user has typed to a subject, and what to say if that is probably not the one that was meant.

pub(crate) mod absent;
pub(crate) mod encryption;
pub(crate) mod freeze;
pub(crate) mod import_switch;
mod names;
pub(crate) mod no_effect;
pub(crate) mod patterns;
pub(crate) mod producers;
pub(crate) mod reach;
mod resolver;

pub(crate) use names::{SubjectArgument, SubjectName, VersionName, parse_reference, parse_version};
pub(crate) use resolver::{Intent, ProjectFlags, SubjectResolver};
