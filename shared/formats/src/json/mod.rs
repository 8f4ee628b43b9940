//! JSON Schema: text, validity and compatibility as in Confluent's registry, draft-04 to 2020-12.
//!
//! The crate `jsonschema` is not used: it checks schemas against meta-schemas, which the reference does not, and has no
//! model to compare (json-validity.md).

pub(crate) mod advice;
mod anchors;
mod arrays;
mod branch_pairs;
mod break_likelihood;
mod canonical_form;
mod causes;
mod changes;
mod checker;
mod combined;
mod compat;
mod counterparts;
pub(crate) mod difference_kind;
pub(crate) mod documents;
mod draft;
mod draft_04_to_07;
mod draft_2019_on;
mod enum_names;
mod field_graph;
mod findings;
pub(crate) mod harms;
mod hidden_losses;
mod ids;
mod keyword_merge;
mod loader;
mod location;
mod losses;
mod lost_items;
mod lost_values;
mod matching;
mod model;
mod multiple_of;
pub(crate) mod name_tree;
mod normalize;
mod number;
mod objects;
mod order;
pub(crate) mod outline;
mod pair_losses;
mod parse;
mod post_process;
mod read;
mod references;
mod scalars;
mod schema;
mod subschemas;
mod tags;
mod text;
mod tolerance;
mod undeclared;
pub(crate) mod uri;
mod value_claims;
mod value_index;
mod value_set;
mod wide_matching;
mod written;

pub use checker::MAX_PAIRS;
pub use schema::JsonSchema;
