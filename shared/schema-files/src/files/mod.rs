//! The lowest layer: reads files from the disk or from Git, and converts them to the texts that a registry takes.

pub(crate) mod annotation;
pub(crate) mod build_files;
pub(crate) mod bundle;
pub(crate) mod git;
pub(crate) mod input;
pub(crate) mod invalid;
mod ref_names;
pub(crate) mod text;
pub(crate) mod tree;
