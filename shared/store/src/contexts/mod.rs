//! Stores the list of schema contexts (namespaces of subjects and ids), with one record for each.
//!
//! The list of contexts has one item for each context, its *record*. A subject's first registration writes that record
//! before it commits, so a context with versions is never missing from the list. If the registration then fails, the
//! list may show a context that is empty.
//!
//! Only an empty context may be deleted, but no transaction can have that as a condition. The delete therefore takes
//! three steps:
//!
//! 1. It raises the revision of the context's settings, so that all running registrations in the context must restart.
//! 2. It checks that the context has no subjects.
//! 3. It removes the context's record, unless a registration has begun since step 1. Such a registration writes the new
//!    revision into the record before it commits.

pub(crate) mod item;
pub(crate) mod key;
pub(crate) mod plans;
pub(crate) mod reads;
mod records;
