//! The storage code that all kinds of items share: keys, reads, building and committing transactions, retries and
//! deadlines (`docs/internals/storage.md`).

mod commit;
pub(crate) mod deadline;
pub(crate) mod guards;
pub(crate) mod joined;
pub(crate) mod key;
pub(crate) mod names;
pub(crate) mod parse_key;
pub(crate) mod plan;
mod query;
pub(crate) mod read;
pub(crate) mod retry_budget;
pub(crate) mod runtime;
pub(crate) mod scan;
mod update;
