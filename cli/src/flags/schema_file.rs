//! The flags of a schema that a command sends as it is, and for which it registers nothing.

use crate::failure::Failure;
use crate::sources::{SchemaText, TypeFlag, parse_reference};
use clap::Args;
use registrar_api::SchemaReference;
use serde_json::Value;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct SchemaFile {
    /// File of the schema, or - for stdin
    file: PathBuf,
    #[command(flatten)]
    language: TypeFlag,
    /// A registered schema that this one uses; may be repeated
    #[arg(long = "reference", value_name = "NAME=SUBJECT@VERSION", value_parser = parse_reference)]
    references: Vec<SchemaReference<'static>>,
}

impl SchemaFile {
    /// Returns the body of a registration.
    pub(crate) fn request(self) -> Result<Value, Failure> {
        Ok(SchemaText::read(&self.file, self.language)?.request(&self.references))
    }
}
