//! A schema that a request brings: its references, its parsed form and hashes, the metadata and rules that are added to
//! it, and the version of a subject that has it already.

mod cache;
mod candidate;
mod content_read;
mod describe;
mod find;
mod incoming_schema;
mod reference_cache;
mod references;
mod respelled;
mod stored;
mod validation;
mod without_features;

pub(crate) use cache::{LazySchema, SchemaCache};
pub(crate) use candidate::{Candidate, Contract, Numbering};
pub(crate) use content_read::{ContentRead, Normalize};
pub(crate) use find::{FoundVersion, VersionFilter, VersionScope};
pub(crate) use incoming_schema::IncomingSchema;
pub(crate) use reference_cache::{Pointer, ReferenceCache};
pub(crate) use references::ResolvedReferences;
pub(crate) use references::pointers;
pub(crate) use stored::{UnparsedSchema, broken};
