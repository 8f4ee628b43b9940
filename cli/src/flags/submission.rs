//! The flags of `register` and `lookup`: a schema for a subject.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::output::facts;
use crate::sources::{SchemaText, SubjectName, TypeFlag, parse_reference};
use clap::Args;
use registrar_api::{RegisterSchemaResponse, SchemaReference};
use registrar_client::{Call, Transport};
use serde_json::Value;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct Submission {
    /// Name of the subject
    subject: SubjectName,
    /// File of the schema, or - for stdin
    file: PathBuf,
    #[command(flatten)]
    language: TypeFlag,
    /// A registered schema that this one uses; may be repeated
    #[arg(long = "reference", value_name = "NAME=SUBJECT@VERSION", value_parser = parse_reference)]
    references: Vec<SchemaReference<'static>>,
    /// Use the normalized form of the schema
    #[arg(long)]
    normalize: bool,
    #[command(flatten)]
    server: ServerFlags,
}

impl Submission {
    /// Sends the schema in the call that `call` makes, and prints its id.
    pub(crate) async fn send<T>(self, call: fn(SubjectName, Value) -> Call<T>) -> Result<(), Failure> {
        let body = SchemaText::read(&self.file, self.language)?.request(&self.references);
        let call = call(self.subject, body).flag("normalize", self.normalize).read_as::<RegisterSchemaResponse<'_>>();
        let answer = self.server.open().await?.call(call.whole()).await?.json;
        self.server.output.show(&answer, &facts(&answer, ["id", "version", "guid"]))
    }
}
