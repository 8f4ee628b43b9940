//! `registrar encode`.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::messages::schemas::{FetchedSchema, SchemaFlags};
use crate::messages::streams::{Input, located, print, print_line, unfit};
use crate::output::{Output, note};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::{Args, ValueEnum};
use registrar_codecs::{SchemaId, SchemaKey, hex};
use serde_json::{Value, json};
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar encode order.json --subject orders-value"]))]
pub(crate) struct Encode {
    /// Files with one JSON value after another; - is stdin
    #[arg(value_name = "FILE", default_value = "-")]
    files: Vec<PathBuf>,
    #[command(flatten)]
    schema: SchemaFlags,
    /// The Protobuf message [default: the first of the schema]
    #[arg(long, value_name = "NAME")]
    message_type: Option<String>,
    /// Where the record names its schema
    #[arg(long, default_value = "prefix")]
    framing: Framing,
    /// How the bytes are written
    #[arg(long, default_value = "hex")]
    format: WrittenAs,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Framing {
    /// The id, in front of the message
    Prefix,
    /// The guid, in a header, which is printed in hex
    Header,
    /// Nowhere
    Bare,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum WrittenAs {
    /// One message on each line
    Hex,
    /// One message on each line
    Base64,
    /// The bytes of a single message
    Raw,
}

impl Encode {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        if matches!((self.format, self.server.output), (WrittenAs::Raw, Output::Json)) {
            return Err(Exit::Usage.because("--output json needs --format hex or base64"));
        }
        let schema = self.schema.fetch(&self.server.open().await?, self.schema.key(None)).await?;
        let mut is_first = true;
        for file in &self.files {
            let input = Input::open(file)?;
            let name = input.name.clone();
            for (number, value) in (1_u64..).zip(input.values()) {
                let done = self.encode(&schema, &value?, std::mem::take(&mut is_first));
                done.map_err(|failure| located(format_args!("{name}, value {number}"), &failure))?;
            }
        }
        Ok(())
    }

    fn encode(&self, schema: &FetchedSchema, value: &Value, is_first: bool) -> Result<(), Failure> {
        let (message, header) = self.framed(schema, value)?;
        // All messages have the same header.
        if let (Some(header), Output::Table, true) = (&header, self.server.output, is_first) {
            note(&format!("the header __key_schema_id or __value_schema_id is {header}"));
        }
        let text = match self.format {
            WrittenAs::Hex => hex::print(&message),
            WrittenAs::Base64 => STANDARD.encode(message),
            WrittenAs::Raw if is_first => return print(&message),
            WrittenAs::Raw => {
                return Err(Exit::Usage.because("--format raw takes one value, since nothing separates messages"));
            }
        };
        match self.server.output {
            Output::Table => print_line(text),
            Output::Json => print_line(json!({"id": schema.id.map(SchemaId::get), "message": text, "header": header})),
        }
    }

    /// Returns the message, and its header in hex.
    fn framed(&self, schema: &FetchedSchema, value: &Value) -> Result<(Vec<u8>, Option<String>), Failure> {
        let encoded = schema.codec.encode(value, self.message_type.as_deref()).map_err(unfit)?;
        Ok(match self.framing {
            Framing::Prefix => (encoded.with_prefix(SchemaKey::Id(schema.id.ok_or("the registry tells no id")?)), None),
            Framing::Header => {
                let header = encoded
                    .header(SchemaKey::Guid(schema.guid.ok_or("the registry has no guids; use --framing prefix")?));
                (encoded.payload, Some(hex::print(&header)))
            }
            Framing::Bare => (encoded.payload, None),
        })
    }
}
