//! `registrar decode`: turns Kafka messages into JSON.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::messages::buffers::OutputBuffer;
use crate::messages::decoder::{Decoder, RecordFlags};
use crate::messages::diagnosis::Origin;
use crate::messages::glue::read_id_table;
use crate::messages::progress::{MessageFlags, in_one_loop};
use crate::messages::records::{self, WrittenAs};
use crate::messages::schema_cache::SchemaCache;
use crate::messages::schemas::SchemaFlags;
use crate::output::{Output, note};
use clap::Args;
use std::io::IsTerminal;
use std::path::PathBuf;
use tokio::runtime::Handle;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar decode message.bin", "registrar decode messages.txt --format base64", "registrar decode records.json --keys --keep-going"]))]
pub(crate) struct Decode {
    /// Files with messages; - is stdin
    #[arg(value_name = "FILE", default_value = "-")]
    files: Vec<PathBuf>,
    /// How the bytes are written [default: detected from the first bytes; length is never detected]
    #[arg(long)]
    format: Option<WrittenAs>,
    #[command(flatten)]
    record: RecordFlags,
    #[command(flatten)]
    messages: MessageFlags,
    /// The CSV file that import --from-glue wrote, for messages in the wire format of AWS Glue
    #[arg(long, value_name = "FILE")]
    id_table: Option<PathBuf>,
    #[command(flatten)]
    schema: SchemaFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Decode {
    pub(crate) fn run(&self) -> Result<(), Failure> {
        if self.record.reframe && matches!(self.server.output, Output::Json) {
            return Err(Exit::Usage.because("--reframe prints hex, so --output json does not apply"));
        }
        in_one_loop(|runtime| self.decode(runtime))
    }

    fn decode(&self, runtime: &Handle) -> Result<(), Failure> {
        let id_table = self.id_table.as_deref().map(read_id_table).transpose()?;
        let output = self.server.output;
        let mut decoder = Decoder {
            flags: &self.record,
            catalog: SchemaCache::open(self.schema.clone(), &self.server, runtime, id_table)?,
            options: self.record.applied_to(self.messages.options()),
            output,
            is_indented: matches!(output, Output::Table) && std::io::stdout().is_terminal(),
            progress: self.messages.progress(),
            out: OutputBuffer::default(),
            origin: Origin { file: String::new(), format: WrittenAs::Raw },
            unknown_fields: 0,
            warned: std::collections::BTreeSet::new(),
        };
        let done = self.files.iter().try_for_each(|file| records::read(file, self.format, &mut decoder));
        let verdict = decoder.progress.finish(done, "decoded", &mut decoder.out);
        if decoder.unknown_fields > 0 {
            note(&format!(
                "warning: Protobuf fields that their schema does not have are left out: {}",
                decoder.unknown_fields
            ));
        }
        verdict
    }
}
