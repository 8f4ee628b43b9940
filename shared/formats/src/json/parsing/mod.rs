//! Reads a JSON Schema and the documents that it refers to into its model, by the rules of its draft.

mod anchors;
mod canonical_form;
pub(crate) mod documents;
mod draft_04_to_07;
mod draft_2019_on;
mod ids;
mod keyword_merge;
mod loader;
pub(super) mod location;
pub(super) mod parse;
mod post_process;
mod read;
pub(super) mod references;
pub(super) mod tolerance;
pub(crate) mod uri;
