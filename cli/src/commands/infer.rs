//! `registrar infer`.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::messages::streams::{Input, located, print_line, unfit};
use clap::{Args, ValueEnum};
use registrar_client::{Transport, calls};
use registrar_codecs::{SchemaType, infer};
use serde_json::{Value, json};
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar infer samples.json --name com.example.Order"]))]
pub(crate) struct Infer {
    /// Files with one JSON sample after another; - is stdin
    #[arg(value_name = "FILE", default_value = "-")]
    files: Vec<PathBuf>,
    /// The language of the schema
    #[arg(long = "type", default_value = "avro", ignore_case = true)]
    language: Language,
    /// The full name of the record, or the title of the JSON Schema
    #[arg(long, default_value = infer::DEFAULT_NAME)]
    name: String,
    /// Make an Avro schema from a table: CSV with name, type and nullable of each column
    #[arg(long, value_name = "FILE", conflicts_with_all = ["files", "language"])]
    columns: Option<PathBuf>,
    /// Register the schema, unless the subject has an equal one
    #[arg(long, value_name = "SUBJECT")]
    register: Option<String>,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Language {
    Avro,
    Json,
}

impl Infer {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let schema_type = match self.language {
            Language::Avro => SchemaType::Avro,
            Language::Json => SchemaType::Json,
        };
        let schema = self.schema(schema_type)?;
        let Some(subject) = &self.register else { return print_line(format_args!("{schema:#}")) };
        self.register(subject, json!({"schemaType": schema_type.name(), "schema": schema.to_string()})).await
    }

    fn schema(&self, schema_type: SchemaType) -> Result<Value, Failure> {
        if let Some(file) = &self.columns {
            let mut input = Input::open(file)?;
            let schema = infer::from_table(&self.name, &String::from_utf8_lossy(&input.all()?));
            return schema.map_err(|error| located(input.name, &unfit(error)));
        }
        let mut samples = Vec::new();
        for file in &self.files {
            samples.extend(Input::open(file)?.values().collect::<Result<Vec<_>, _>>()?);
        }
        infer::from_samples(schema_type, &self.name, &samples).map_err(unfit)
    }

    async fn register(&self, subject: &str, body: Value) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let look_up = async || {
            client
                .call(calls::look_up(subject, body.clone()).whole())
                .await
                .map(|found| (found.typed.version, found.typed.id))
        };
        let ((version, id), is_new) = match look_up().await {
            Err(Failure { exit: Exit::NotFound, .. }) => {
                let registered = client.call(calls::register(subject, body.clone()).whole()).await?.typed;
                // Older registries answer only the id.
                (if let Some(version) = registered.version { (version, registered.id) } else { look_up().await? }, true)
            }
            found => (found?, false),
        };
        let text = format!("{subject}: version {version}, id {id}, {}", if is_new { "new" } else { "unchanged" });
        self.server.output.print(&json!({"subject": subject, "version": version, "id": id, "new": is_new}), &text)
    }
}
