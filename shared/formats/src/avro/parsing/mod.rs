//! Reads the text of an Avro schema into its model, and refuses what Avro for Java refuses.

pub(super) mod defaults;
mod errors;
pub(super) mod parse;
mod resolve;
mod stored_number;
