//! Our own advice on a change of a JSON Schema: causes, losses, and the ids of findings. No verdict depends on it.

pub(crate) mod advice;
mod branch_pairs;
mod break_likelihood;
mod causes;
mod changes;
mod counterparts;
mod enum_names;
pub(crate) mod harms;
mod hidden_losses;
mod losses;
mod lost_items;
mod lost_values;
mod pair_losses;
mod schema;
mod undeclared;
mod value_claims;
mod value_index;
mod value_set;
