//! Reads the text of a `.proto` file into its model, and resolves the names of its types.

pub(super) mod editions;
pub(super) mod lex;
pub(super) mod link;
pub(super) mod names;
mod options;
pub(super) mod parse;
mod path;
pub(super) mod scope;
pub(super) mod size;
