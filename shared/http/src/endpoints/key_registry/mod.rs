//! KEKs and DEKs for field encryption.

pub(crate) mod bodies;
pub(crate) mod deks;
pub(crate) mod errors;
pub(crate) mod keks;
pub(crate) mod parameters;
