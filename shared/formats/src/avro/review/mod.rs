//! Our own advice on a change of an Avro schema: causes, losses, lint, and the ids of findings. No verdict depends on it.

pub(crate) mod causes;
pub(crate) mod harms;
pub(crate) mod ineffective;
mod lost_items;
mod meaning;
mod schema;
pub(crate) mod step;
mod unreadable_default;
