//! Advice on a change of an Avro schema, beyond Confluent's check: the causes of incompatibilities, data losses, lints,
//! and the ids that approve them. No compatibility verdict depends on it.

pub(crate) mod causes;
pub(crate) mod harms;
pub(crate) mod ineffective;
mod lost_items;
mod meaning;
pub(crate) mod measures;
mod schema;
pub(crate) mod step;
mod unreadable_default;
