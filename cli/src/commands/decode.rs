//! `registrar decode`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::messages::schemas::{FetchedSchema, SchemaFlags};
use crate::messages::streams::{Input, located, print_line, unfit};
use crate::output::Output;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::{Args, ValueEnum};
use registrar_client::RegistryClient;
use registrar_codecs::{Decoded, Frame, SchemaId, SchemaKey, hex};
use serde_json::json;
use std::collections::hash_map::{Entry, HashMap};
use std::io::IsTerminal;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar decode message.bin", "registrar decode messages.txt --format base64"]))]
pub(crate) struct Decode {
    /// Files with messages; - is stdin
    #[arg(value_name = "FILE", default_value = "-")]
    files: Vec<PathBuf>,
    /// How the bytes are written [default: raw, dump or hex, by the first bytes]
    #[arg(long)]
    format: Option<WrittenAs>,
    /// The header of the record that names the schema; the message then has no prefix
    #[arg(long, value_name = "HEX", requires = "format", value_parser = |text: &str| hex::parse(text).map(Vec::into_boxed_slice))]
    header: Option<Box<[u8]>>,
    /// The message has neither prefix nor header
    #[arg(long, requires = "format", conflicts_with = "header")]
    bare: bool,
    /// The type of a bare Protobuf message [default: the first of the schema]
    #[arg(long, value_name = "NAME", requires = "bare", conflicts_with = "header")]
    message_type: Option<String>,
    #[command(flatten)]
    schema: SchemaFlags,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum WrittenAs {
    /// One message on each line
    Hex,
    /// One message on each line
    Base64,
    /// One message in each file
    Raw,
    /// One message in each file, as xxd or hexdump -C print it, or as hex over several lines
    Dump,
}

impl WrittenAs {
    fn detect(start: &[u8]) -> Self {
        if start.first().is_some_and(|byte| !byte.is_ascii_graphic() && !byte.is_ascii_whitespace()) {
            return Self::Raw;
        }
        let start = start.trim_ascii_start();
        if start.starts_with(b"00000000: ") || start.starts_with(b"00000000  ") { Self::Dump } else { Self::Hex }
    }

    fn read(self, written: Vec<u8>) -> Result<Vec<u8>, Failure> {
        let bytes = match self {
            Self::Raw => Ok(written),
            Self::Base64 => STANDARD.decode(written.trim_ascii()).map_err(|error| format!("not base64: {error}")),
            Self::Hex | Self::Dump => {
                hex::parse_dump(&String::from_utf8_lossy(&written)).map_err(|error| error.to_string())
            }
        };
        Ok(bytes.map_err(|why| format!("{why}; see --format"))?)
    }
}

impl Decode {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let mut decoder = Decoder { flags: &self, client: self.server.open().await?, schemas: HashMap::new() };
        for file in &self.files {
            decoder.file(Input::open(file)?).await?;
        }
        Ok(())
    }
}

struct Decoder<'a> {
    flags: &'a Decode,
    client: RegistryClient,
    schemas: HashMap<Option<SchemaKey>, FetchedSchema>,
}

impl Decoder<'_> {
    async fn file(&mut self, mut input: Input) -> Result<(), Failure> {
        let format = self.flags.format.unwrap_or(WrittenAs::detect(input.start()?));
        if matches!(format, WrittenAs::Raw | WrittenAs::Dump) {
            return self.message(format, input.all()?).await.map_err(|failure| located(&input.name, &failure));
        }
        let may_be_empty = self.flags.bare || self.flags.header.is_some();
        let mut number = 0_u64;
        while let Some(line) = input.line()? {
            number += 1;
            if may_be_empty || !line.trim_ascii().is_empty() {
                let done = self.message(format, line).await;
                done.map_err(|failure| located(format_args!("{}, line {number}", input.name), &failure))?;
            }
        }
        Ok(())
    }

    async fn message(&mut self, format: WrittenAs, written: Vec<u8>) -> Result<(), Failure> {
        let (flags, message) = (self.flags, format.read(written)?);
        let (key, frame) = if flags.bare {
            (None, Frame::bare(&message, flags.message_type.as_deref()))
        } else {
            Frame::read(&message, flags.header.as_deref()).map(|(key, frame)| (Some(key), frame)).map_err(unfit)?
        };
        let key = flags.schema.key(key);
        let schema = match self.schemas.entry(key) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(flags.schema.fetch(&self.client, key).await?),
        };
        show(flags.server.output, schema, schema.codec.decode(frame).map_err(unfit)?)
    }
}

fn show(output: Output, schema: &FetchedSchema, Decoded { value, message_type }: Decoded) -> Result<(), Failure> {
    match output {
        Output::Table if std::io::stdout().is_terminal() => print_line(format_args!("{value:#}")),
        Output::Table => print_line(value),
        Output::Json => print_line(json!({
            "id": schema.id.map(SchemaId::get),
            "guid": schema.guid.map(|guid| guid.to_string()),
            "schemaType": schema.schema_type.name(),
            "messageType": message_type,
            "value": value,
        })),
    }
}
