//! The flags of a schema that a command sends without registering it or its imports.

use crate::failure::Failure;
use crate::sources::type_parser;
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectResolver, no_effect, parse_reference};
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::RegistryClient;
use registrar_model::SchemaType;
use registrar_schema_files::push::{GivenReference, Submission};
use registrar_schema_files::{FileSearch, Project};
use serde_json::Value;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct SchemaFile {
    /// File of the schema, or - for stdin
    file: PathBuf,
    /// Schema type of the file [default: by extension and content]
    #[arg(long = "type", value_name = "TYPE", ignore_case = true, value_parser = type_parser())]
    language: Option<SchemaType>,
    /// A further folder with files that the schema imports or refers to; may be repeated
    #[arg(long, short = 'I', value_name = "DIR")]
    include: Vec<PathBuf>,
    /// A registered schema that this one uses, in place of a local file; may be repeated
    #[arg(long = "reference", value_name = "NAME=SUBJECT[@VERSION]", value_parser = parse_reference)]
    references: Vec<GivenReference>,
}

impl SchemaFile {
    /// Loads the schema file for a request about `subject`. Returns three things: the subject's full name, which may
    /// get its context from `registrar.toml`; the request body that would register the schema; and the loaded schema.
    pub(crate) async fn request<'a>(
        self,
        client: &'a RegistryClient,
        project: &ProjectFlags,
        subject: &SubjectArgument,
    ) -> Result<(String, Value, Submission<'a>), Failure> {
        let project = Project::find(None, &self.file, project.environment.as_deref())?;
        let subject = SubjectResolver::new(client, &project).writing().literal(subject)?.to_string();
        no_effect::note_if_mistaken(client, &subject, "the schema is compared with nothing").await;

        let search = FileSearch { language: self.language, include: self.include, project };
        let mut schema =
            Submission::new(client, &search, &subject, &self.file, &self.references, &Terminal::Normal).await?;
        let body = schema.request().await?;
        if body["schemaType"] == "JSON" && body["schema"].as_str().is_some_and(registrar_schema_files::is_message) {
            let file = self.file.to_string_lossy();
            let encode = no_effect::command("encode", &[&file]).flag("--subject", &subject).flag("--format", "hex");
            crate::output::alert(&format!(
                "{file} looks like a message, but is read as a JSON Schema; to validate a message, run: {encode}"
            ));
        }
        Ok((subject, body, schema))
    }
}
