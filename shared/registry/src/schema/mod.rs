//! Processes the schema of a request: resolves its references, parses and hashes it, adds inherited metadata and rules,
//! and finds the version that already has it.

mod cache;
mod candidate;
mod content_read;
mod describe;
mod find;
mod incoming_schema;
mod lazy_schema;
mod reference_cache;
mod references;
mod respelled;
mod stored;
mod tree_cache;
mod validation;
mod without_features;

pub(crate) use cache::{Essentials, SchemaCache};
pub(crate) use candidate::{Candidate, Contract, Numbering};
pub(crate) use content_read::{ContentRead, Normalize};
pub(crate) use find::{FoundVersion, VersionFilter, VersionScope};
pub(crate) use incoming_schema::IncomingSchema;
pub(crate) use lazy_schema::LazySchema;
pub(crate) use reference_cache::{Pointer, ReferenceCache};
pub(crate) use references::ResolvedReferences;
pub(crate) use references::pointers;
pub(crate) use stored::{UnparsedSchema, broken};
