//! Readers for the formats in which tools print Kafka records. Each passes its records to the decoder.

mod container;
mod lengths;
mod lines;
mod raw;
mod tool_json;

use super::buffers::InputBuffer;
use super::decoder::{Decoder, Record};
use super::diagnosis::{Origin, is_protobuf_after_line_feed};
use crate::failure::{Exit, Failure};
use clap::ValueEnum;
use registrar_codecs::{after_tombstone, hex};
use std::path::Path;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum WrittenAs {
    /// One message on each line, or wrapped as by xxd -p
    Hex,
    /// One message on each line, or wrapped as by base64
    Base64,
    /// One message, or several with a line feed after each, as kcat prints them
    Raw,
    /// One message in each file, as xxd or hexdump -C print it, or as hex over several lines
    Dump,
    /// Each message after its length: kcat -f '%R%s', or with keys -f '%K %S\n%k%s'
    Length,
    /// Records as kcat -J or rpk topic consume print them
    Json,
    /// An Avro container file, which has its own schema
    Container,
}

impl WrittenAs {
    fn detect(start: &[u8]) -> Self {
        let after_tombstones = std::iter::successors(Some(start), |bytes| after_tombstone(bytes)).last();
        match after_tombstones.unwrap_or(start).trim_ascii_start() {
            [b'O', b'b', b'j', 1, ..] => Self::Container,
            [0xff, 0xff, 0xff, 0xff, ..] => Self::Length,
            [first, ..] if !first.is_ascii_graphic() => Self::Raw,
            [b'{', ..] => Self::Json,
            [b'A', b'A' | b'Q' | b'w', ..] => Self::Base64,
            text if text.starts_with(b"00000000: ") || text.starts_with(b"00000000  ") => Self::Dump,
            _ => Self::Hex,
        }
    }
}

/// Decodes all records of a file. Without a `format`, it detects one from the first bytes.
pub(crate) fn read(path: &Path, format: Option<WrittenAs>, decoder: &mut Decoder<'_>) -> Result<(), Failure> {
    let is_binary = matches!(format, Some(WrittenAs::Raw | WrittenAs::Length | WrittenAs::Container));
    let input = &mut InputBuffer::open(path, !is_binary)?;
    let bytes_to_buffer = if format.is_none() { 4 } else { 1 };
    input.has(bytes_to_buffer, &mut decoder.out)?;

    let may_be_raw = format.is_none_or(|format| format == WrittenAs::Raw);
    let format = format.unwrap_or_else(|| WrittenAs::detect(input.bytes()));
    decoder.origin = Origin { file: path.display().to_string(), format };

    // Protobuf without a prefix can begin with a line feed, which must not be taken for an empty record.
    if may_be_raw && !decoder.flags.lack_prefix() && is_protobuf_after_line_feed(input.bytes()) {
        let failure =
            decoder.origin.read_as(WrittenAs::Raw).guessed(super::unfit("the message names no schema"), input.bytes());
        return decoder.refuse(failure, &input.name);
    }

    match format {
        WrittenAs::Raw | WrittenAs::Dump | WrittenAs::Container if decoder.flags.keys => Err(Exit::Usage.because(format!(
            r"{}: this input has no keys that can be told apart; print them with kcat -J, or with kcat -f '%K %S\n%k%s' for --format length",
            input.name
        ))),
        WrittenAs::Container if decoder.flags.lack_prefix() || decoder.catalog.flags.is_chosen() => {
            Err(Exit::Usage.because(format!(
                "{}: a container file has its own schema, so --id, --guid, --version, --header and --bare do not apply; \
                 --reader decodes into another schema",
                input.name
            )))
        }
        format @ (WrittenAs::Hex | WrittenAs::Base64) => lines::read(input, format, decoder),
        WrittenAs::Raw => raw::read(input, decoder),
        WrittenAs::Length => lengths::read(input, decoder),
        WrittenAs::Json => tool_json::read(input, decoder),
        WrittenAs::Container => container::read(input, decoder),
        WrittenAs::Dump => {
            // A dump is one message, so buffer the whole input.
            input.until(&mut decoder.out, |_| None)?;
            match hex::parse_dump(&String::from_utf8_lossy(input.bytes())) {
                Ok(message) => decoder.take(Record::of(None, Some(&message)), &input.name),
                Err(error) => decoder.refuse(format!("{error}; see --format").into(), &input.name),
            }
        }
    }
}
