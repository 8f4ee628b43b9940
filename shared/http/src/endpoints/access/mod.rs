//! The routes for API keys, the access policy, and explanations of access decisions.

pub(crate) mod bodies;
pub(crate) mod keys;
pub(crate) mod parameters;
pub(crate) mod policy;
