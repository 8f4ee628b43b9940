//! Stores associations, which link a resource, such as a Kafka topic, to the subjects that hold its schemas.

pub(crate) mod codec;
mod invariants;
pub(crate) mod item;
pub(crate) mod key;
mod namespaces;
pub(crate) mod plans;
mod reads;
