//! The flags of a schema that a command sends as it is, and for which it registers nothing.

use crate::failure::Failure;
use crate::sources::{parse_reference, type_parser};
use clap::Args;
use registrar_model::SchemaType;
use registrar_sources::Search;
use registrar_sources::push::GivenReference;
use serde_json::Value;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct SchemaFile {
    /// File of the schema, or - for stdin
    file: PathBuf,
    /// Language of the file [default: by extension and content]
    #[arg(long = "type", value_name = "TYPE", ignore_case = true, value_parser = type_parser())]
    language: Option<SchemaType>,
    /// A registered schema that this one uses; may be repeated
    #[arg(long = "reference", value_name = "NAME=SUBJECT[@VERSION]", value_parser = parse_reference)]
    references: Vec<GivenReference>,
}

impl SchemaFile {
    /// Returns the body of a registration.
    pub(crate) fn request(self) -> Result<Value, Failure> {
        GivenReference::request(&Search { language: self.language, ..Search::default() }, &self.file, &self.references)
    }
}
