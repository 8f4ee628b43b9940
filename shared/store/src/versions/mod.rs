//! Stores the versions of subjects: their items, the index that finds a version by its schema, and the transactions
//! that register, change or delete one.

pub(crate) mod change_state;
pub(crate) mod delete;
mod invariants;
pub(crate) mod key;
pub(crate) mod lookup;
mod reads;
pub(crate) mod register;
pub(crate) mod row;
pub(crate) mod state;
pub(crate) mod undelete;
