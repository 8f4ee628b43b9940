//! API keys, the policy, and explanations of verdicts.

pub(crate) mod bodies;
pub(crate) mod keys;
pub(crate) mod parameters;
pub(crate) mod policy;
