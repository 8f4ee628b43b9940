//! The error messages for timeouts, in Confluent's wording (rest-api.md §5, 50002).

pub(crate) const REGISTER: &str = "Register operation timed out";
pub(crate) const UPDATE_MODE: &str = "Update mode operation timed out";
pub(crate) const DELETE_SUBJECT: &str = "Delete subject operation timed out";
pub(crate) const DELETE_VERSION: &str = "Delete Schema Version operation timed out";
