//! The routes for the keys of field encryption: key encryption keys (KEKs) and data encryption keys (DEKs).

pub(crate) mod bodies;
pub(crate) mod deks;
pub(crate) mod errors;
pub(crate) mod keks;
pub(crate) mod parameters;
