//! Our own advice on a change of a Protobuf file: causes, losses, lint, and the ids of findings. No verdict depends on
//! it.

mod causes;
pub(crate) mod change_scope;
pub(crate) mod harms;
mod loss_search;
mod losses;
pub(crate) mod renamed_types;
mod reservations;
mod schema;
mod spelling;
mod type_uses;
pub(crate) mod wire_lint;
