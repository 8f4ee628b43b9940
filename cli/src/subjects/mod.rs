//! From what a user has typed to a subject, and what to say if that is probably not the one that was meant.

mod names;
pub(crate) mod no_effect;
mod resolver;

pub(crate) use names::{SubjectArgument, SubjectName, VersionName, parse_reference, parse_version};
pub(crate) use resolver::{Intent, ProjectFlags, SubjectResolver, url_context};
