//! Decodes the bytes of one Kafka record into a line of output, for `registrar decode`.

use super::buffers::OutputBuffer;
use super::diagnosis::{Origin, REPLACED, WIDENED, because, undo_latin1_conversion};
use super::glue;
use super::progress::Progress;
use super::schema_cache::{SchemaCache, SchemaSelector};
use super::schemas::FetchedSchema;
use super::unfit;
use crate::failure::{Exit, Failure};
use crate::output::Output;
use clap::{Args, ValueEnum};
use registrar_codecs::{Extent, Frame, JsonOptions, SchemaId, SchemaKey, has_replaced_bytes, hex};
use registrar_formats::json_text::indented;
use serde_json::Value;
use std::fmt::Display;
use std::rc::Rc;

/// The advice in errors on how to make a Kafka tool print records without damaging their bytes.
pub(crate) const SAFE_FLAGS: &str =
    "print the records with kcat -f '%R%s' or rpk -f '%V{big32}%v', and decode them with --format length";
const REPLACEMENT: &str = "\u{fffd}";

/// The flags of `decode` that say how a record is framed, and how it is printed.
#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct RecordFlags {
    /// The value of the Kafka header that identifies the schema; the message then has no prefix
    #[arg(long, value_name = "HEX", requires = "format", value_parser = |text: &str| hex::parse(text).map(Vec::into_boxed_slice))]
    header: Option<Box<[u8]>>,
    /// The message has neither prefix nor header
    #[arg(long, requires = "format", conflicts_with = "header")]
    bare: bool,
    /// The type of a bare Protobuf message [default: the first of the schema]
    #[arg(long, value_name = "NAME", requires = "bare", conflicts_with = "header")]
    message_type: Option<String>,
    /// Print each key with its value. The input must have both: as JSON from kcat or rpk, each after its length, or as two words on a line
    #[arg(long)]
    pub(crate) keys: bool,
    /// How to print the keys
    #[arg(long, value_name = "FORMAT", requires = "keys", default_value = "auto")]
    key_format: KeyFormat,
    /// Print values as a consumer with this schema reads them: FILE, subject:NAME[@VERSION] or id:NUMBER
    #[allow(rustdoc::broken_intra_doc_links, reason = "this is help text, and its brackets are no link")]
    #[arg(long, value_name = "SCHEMA")]
    reader: Option<String>,
    /// Print Avro's dates, times and timestamps as ISO 8601
    #[arg(long)]
    iso_times: bool,
    /// Print Protobuf fields also when they are zero or empty
    #[arg(long)]
    zero_values: bool,
    /// Print Protobuf fields under their canonical JSON names, such as orderId
    #[arg(long, conflicts_with = "reframe")]
    json_names: bool,
    /// Whether the producer counts the entries of maps in the index of a nested Protobuf message
    #[arg(long, value_name = "WAY", conflicts_with = "reframe")]
    map_entries: Option<MapEntryCounting>,
    /// Print a JSON message although it violates its schema
    #[arg(long)]
    skip_validation: bool,
    /// Print each message in hex with Confluent's prefix, instead of its content
    #[arg(long, conflicts_with_all = ["keys", "reader", "iso_times", "zero_values", "avro_json"])]
    pub(crate) reframe: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum KeyFormat {
    /// Decode the key if it names a schema, else print it as text
    Auto,
    /// Text in UTF-8
    Text,
    /// Any bytes, which are printed in hex
    Hex,
    /// A number of 8 bytes, as Kafka's LongSerializer writes it
    #[expect(clippy::doc_markdown, reason = "this is the text of the help")]
    Long,
    /// A number of 4 bytes, as Kafka's IntegerSerializer writes it
    #[expect(clippy::doc_markdown, reason = "this is the text of the help")]
    Integer,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum MapEntryCounting {
    /// The message index counts the entry types of maps, as a compiled descriptor and Confluent's Python client do
    Counted,
    /// The message index skips the entry types of maps, as Confluent's JavaScript client does
    Skipped,
}

impl RecordFlags {
    pub(crate) fn applied_to(&self, mut options: JsonOptions) -> JsonOptions {
        (options.iso_times, options.zero_values) = (self.iso_times, self.zero_values);
        options.json_names = self.json_names;
        options.skips_validation = self.skip_validation;
        options.map_entries = self.map_entries.map(|way| match way {
            MapEntryCounting::Counted => registrar_codecs::MapEntries::Counted,
            MapEntryCounting::Skipped => registrar_codecs::MapEntries::Skipped,
        });
        options
    }

    /// Whether `--bare` or `--header` says that messages have no prefix, so that any bytes may be a message.
    pub(crate) fn lack_prefix(&self) -> bool {
        self.bare || self.header.is_some()
    }
}

/// The key or the value of a record.
#[derive(Clone, Copy, Default)]
pub(crate) struct RecordPart<'a> {
    /// The bytes of the key or value, or `None` for a tombstone or a record without a key.
    pub(crate) bytes: Option<&'a [u8]>,
    /// The value of the Kafka header that identifies the schema of this key or value, such as `__value_schema_id`, if
    /// the record has one.
    pub(crate) header: Option<&'a [u8]>,
    pub(crate) loss: ReplacementCharacter,
}

/// Whether a U+FFFD in a record shows that a tool, such as `rpk` or `jq`, has replaced bytes that were not UTF-8.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum ReplacementCharacter {
    #[default]
    None,
    /// A U+FFFD may stand for lost bytes, or be a real character of a string in the message.
    Possible,
    Certain,
}

#[derive(Clone, Copy, Default)]
pub(crate) struct Record<'a> {
    pub(crate) key: RecordPart<'a>,
    pub(crate) value: RecordPart<'a>,
    /// The record's topic, partition and offset as JSON members, each followed by a comma. Empty if they are unknown.
    pub(crate) origin: &'a str,
    /// The schema of the Avro container file from which the record comes, or `None` for any other input.
    pub(crate) schema: Option<&'a Rc<FetchedSchema>>,
}

impl<'a> Record<'a> {
    pub(crate) fn of(key: Option<&'a [u8]>, value: Option<&'a [u8]>) -> Self {
        Self {
            key: RecordPart { bytes: key, ..RecordPart::default() },
            value: RecordPart { bytes: value, ..RecordPart::default() },
            ..Self::default()
        }
    }
}

pub(crate) struct Decoder<'a> {
    pub(crate) flags: &'a RecordFlags,
    pub(crate) catalog: SchemaCache<'a>,
    pub(crate) options: JsonOptions,
    pub(crate) output: Output,
    pub(crate) is_indented: bool,
    pub(crate) progress: Progress,
    pub(crate) out: OutputBuffer,
    pub(crate) origin: Origin,
    pub(crate) unknown_fields: usize,
    /// The keys of the warnings that are printed already, so that each appears once. A key is a warning's text, or the
    /// Protobuf message type that it is about.
    pub(crate) warned: std::collections::BTreeSet<String>,
}

/// The payload of a record's key or value, with the schema that decodes it.
struct ResolvedMessage<'m> {
    schema: Rc<FetchedSchema>,
    content: FramedPayload<'m>,
}

enum FramedPayload<'m> {
    Frame(Frame<'m>),
    Glue(glue::GluePayload<'m>),
}

impl ResolvedMessage<'_> {
    fn frame(&self) -> Frame<'_> {
        match &self.content {
            FramedPayload::Frame(frame) => *frame,
            FramedPayload::Glue(opened) => Frame::glue(&opened.data),
        }
    }
}

impl<'a> Decoder<'a> {
    /// Decodes and prints one record, which `place` names in an error. A failure ends the command. With `--keep-going`
    /// it is only reported, unless later records would fail too, as when the registry is down.
    pub(crate) fn take(&mut self, record: Record<'_>, place: impl Display) -> Result<(), Failure> {
        let start = self.out.0.len();
        let done = self.print(record, start).inspect_err(|_| self.out.0.truncate(start));
        self.progress.count(done, place, &mut self.out)
    }

    /// Reports a record that could not be read from the input, and counts it as failed. Without `--keep-going`, that
    /// ends the command.
    pub(crate) fn refuse(&mut self, failure: Failure, place: impl Display) -> Result<(), Failure> {
        self.progress.count(Err(failure), place, &mut self.out)
    }

    /// Returns where the message at the start of `bytes` ends, as far as its format tells. Returns `None` if more bytes
    /// are needed.
    pub(crate) fn extent(&mut self, bytes: &[u8], is_at_end: bool) -> Result<Option<Extent>, Failure> {
        let Some(opened) = self.open(bytes, None, false)? else {
            return if is_at_end { Err(self.too_short(bytes)) } else { Ok(None) };
        };
        if let FramedPayload::Glue(glue::GluePayload { rest: Some(rest), .. }) = opened.content {
            return Ok(Some(Extent::Ends { rest }));
        }
        match opened.schema.codec.extent(opened.frame(), is_at_end) {
            Err(error) if error.is_cut_off() && !is_at_end => Ok(None),
            extent => extent.map(Some).map_err(unfit),
        }
    }

    /// Splits the payload of a record's key or value from its prefix, and fetches its schema. Returns `None` if `bytes`
    /// end too early for that, as within the prefix.
    fn open<'m>(
        &mut self,
        bytes: &'m [u8],
        header: Option<&'m [u8]>,
        is_key: bool,
    ) -> Result<Option<ResolvedMessage<'m>>, Failure>
    where
        'a: 'm,
    {
        let flags = self.flags;
        let header = if is_key { header } else { header.or(flags.header.as_deref()) };
        let Some((selector, content)) = self.read_framing(bytes, header, is_key)? else { return Ok(None) };

        // An unknown id may mean that the first bytes are no prefix at all, so the error guesses what they are.
        let is_id_from_prefix = header.is_none() && bytes.first() == Some(&0) && !self.catalog.flags.is_chosen();
        let schema = match self.catalog.get(selector) {
            Err(failure) if is_id_from_prefix && failure.exit() == Exit::NotFound => {
                return Err(self.origin.guessed(failure, bytes));
            }
            result => result?,
        };
        Ok(Some(ResolvedMessage { schema, content }))
    }

    /// Returns which schema to fetch for a message, and the message's payload. Returns `None` if its prefix is cut off.
    ///
    /// A message is bare, or has the prefix of AWS Glue, or names its schema in Confluent's prefix or in a Kafka
    /// header. Flags that override the framing or the schema apply only to values.
    fn read_framing<'m>(
        &self,
        bytes: &'m [u8],
        header: Option<&'m [u8]>,
        is_key: bool,
    ) -> Result<Option<(SchemaSelector, FramedPayload<'m>)>, Failure>
    where
        'a: 'm,
    {
        let flags = self.flags;
        let schema_flags = &self.catalog.flags;
        if flags.bare && !is_key {
            let frame = Frame::bare(bytes, flags.message_type.as_deref());
            return Ok(Some((SchemaSelector::Value(schema_flags.key(None)), FramedPayload::Frame(frame))));
        }

        let has_glue_prefix = header.is_none() && bytes.first() == Some(&glue::MAGIC);
        if has_glue_prefix {
            let Some(payload) = glue::open(bytes)? else { return Ok(None) };
            let selector = if schema_flags.is_chosen() && !is_key {
                SchemaSelector::Value(schema_flags.key(None))
            } else {
                SchemaSelector::Glue(payload.uuid)
            };
            return Ok(Some((selector, FramedPayload::Glue(payload))));
        }

        let (id_or_guid, frame) = match Frame::read(bytes, header) {
            Ok(framed) => framed,
            Err(error) if header.is_some() => return Err(self.origin.guessed(unfit(error), &[])),
            Err(error) if error.is_cut_off() => return Ok(None),
            Err(error) => return Err(self.origin.guessed(unfit(error), bytes)),
        };
        let selector = if is_key {
            SchemaSelector::Key(id_or_guid)
        } else {
            SchemaSelector::Value(schema_flags.key(Some(id_or_guid)))
        };
        Ok(Some((selector, FramedPayload::Frame(frame))))
    }

    fn print(&mut self, record: Record<'_>, start: usize) -> Result<(), Failure> {
        let is_json = matches!(self.output, Output::Json);
        if is_json || self.flags.keys {
            self.put("{");
            self.put(if is_json { record.origin } else { "" });
        }
        if self.flags.keys {
            self.put("\"key\":");
            self.key(record.key).map_err(|failure| failure.kind.because(format!("the key: {failure}")))?;
            self.put(if is_json { "," } else { ",\"value\":" });
        }
        self.checked(record.value, |decoder| decoder.value(record, is_json))?;
        if is_json || self.flags.keys {
            self.put("}");
        }
        if self.is_indented && !self.flags.reframe {
            let line = self.out.0.split_off(start);
            self.put(&indented(&String::from_utf8_lossy(&line)));
        }
        self.put("\n");
        Ok(())
    }

    fn too_short(&self, bytes: &[u8]) -> Failure {
        if bytes.first() == Some(&glue::MAGIC) {
            return unfit("the frame of AWS Glue is cut off");
        }
        self.origin.guessed(unfit("the message is too short to name a schema"), bytes)
    }

    /// Adds a hint to a decoding failure if the message looks damaged by a conversion to UTF-8 text.
    pub(crate) fn damaged(&mut self, failure: Failure, bytes: &[u8]) -> Failure {
        let has_its_schema = self.flags.lack_prefix() || matches!(bytes, [0 | 1, ..]);
        if !has_its_schema || !matches!(failure.exit(), Exit::Finding | Exit::NotFound) {
            return failure;
        }
        if has_replaced_bytes(bytes) {
            return because(&failure, REPLACED);
        }
        let is_whole =
            |bytes: Vec<u8>| matches!(self.extent(&bytes, true), Ok(Some(Extent::Open | Extent::Ends { rest: 0 | 1 })));
        if undo_latin1_conversion(bytes).is_some_and(is_whole) { because(&failure, WIDENED) } else { failure }
    }

    fn put(&mut self, text: &str) {
        self.out.0.extend_from_slice(text.as_bytes());
    }

    /// Prints a record's key or value with `print`, but fails or warns if a tool has replaced some of its bytes with
    /// U+FFFD. A U+FFFD counts as a real character only if it appears in the decoded output too.
    fn checked(
        &mut self,
        part: RecordPart<'_>,
        print: impl FnOnce(&mut Self) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let bytes = part.bytes.unwrap_or_default();
        if part.loss == ReplacementCharacter::None && !has_replaced_bytes(bytes) {
            return print(self).map_err(|failure| self.damaged(failure, bytes));
        }
        let count = |bytes: &[u8]| bytes.windows(3).filter(|three| *three == REPLACEMENT.as_bytes()).count();
        let start = self.out.0.len();
        let given = [part.bytes, part.header].into_iter().flatten().map(count).sum::<usize>();
        if given == 0 {
            return print(self);
        }
        if part.loss == ReplacementCharacter::None {
            print(self).map_err(|failure| self.damaged(failure, bytes))?;
            // A field of bytes may hold that character too, so this is no proof.
            if count(&self.out.0[start..]) < given && self.warned.insert(REPLACED.to_owned()) {
                crate::output::note(&format!("warning: a value may be wrong: {REPLACED}"));
            }
            return Ok(());
        }
        if part.loss == ReplacementCharacter::Possible && print(self).is_ok() && count(&self.out.0[start..]) == given {
            return Ok(());
        }
        Err(unfit(format_args!(
            "bytes are lost: a tool has replaced those that are not UTF-8 with U+FFFD; {SAFE_FLAGS}"
        )))
    }

    fn key(&mut self, key: RecordPart<'_>) -> Result<(), Failure> {
        let Some(bytes) = key.bytes else {
            self.put("null");
            return Ok(());
        };
        let names_schema = key.header.is_some() || matches!(bytes, [0, _, _, _, _, ..] | [glue::MAGIC, 0 | 5, ..]);
        let as_number = match bytes.len() {
            8 => ", and --key-format long the number of a LongSerializer",
            4 => ", and --key-format integer the number of an IntegerSerializer",
            _ => "",
        };
        let hint =
            |failure: Failure| failure.kind.because(format!("{failure}; --key-format hex prints any key{as_number}"));
        let wrong_length =
            |wanted| hint(unfit(format!("it has {} bytes, and such a number has {wanted}", bytes.len())));

        self.checked(key, |decoder| {
            let json = match decoder.flags.key_format {
                KeyFormat::Auto if names_schema => {
                    let opened =
                        decoder.open(bytes, key.header, true).map_err(hint)?.ok_or_else(|| decoder.too_short(bytes))?;
                    return decoder.content(&opened, None).map(drop).map_err(hint);
                }
                KeyFormat::Hex => Value::from(hex::print(bytes)),
                KeyFormat::Long => i64::from_be_bytes(bytes.try_into().map_err(|_| wrong_length(8))?).into(),
                KeyFormat::Integer => i32::from_be_bytes(bytes.try_into().map_err(|_| wrong_length(4))?).into(),
                _ => str::from_utf8(bytes).map_err(|_| hint(unfit("it is neither a message nor UTF-8")))?.into(),
            };
            decoder.put(&registrar_text::printable_line(&json.to_string()));
            Ok(())
        })
    }

    fn value(&mut self, record: Record<'_>, is_json: bool) -> Result<(), Failure> {
        let Some(bytes) = record.value.bytes else {
            self.put(&if is_json { head(None, None) } else { String::new() });
            self.put("null");
            return Ok(());
        };
        let opened = match record.schema {
            Some(schema) => {
                ResolvedMessage { schema: Rc::clone(schema), content: FramedPayload::Frame(Frame::datum(bytes)) }
            }
            None => self.open(bytes, record.value.header, false)?.ok_or_else(|| self.too_short(bytes))?,
        };
        let reader = self.flags.reader.as_ref().map(|source| self.catalog.reader(source, opened.schema.schema_type));
        let reader = reader.transpose()?;
        let start = self.out.0.len();
        let message_type = self.content(&opened, reader.as_deref())?;
        if self.flags.reframe {
            let id = opened.schema.id.ok_or_else(|| Exit::Usage.because("--reframe needs a schema with an id"))?;
            let message = opened.schema.codec.reframed(opened.frame()).map_err(unfit)?.with_prefix(SchemaKey::Id(id));
            self.out.0.truncate(start);
            hex::append(&mut self.out.0, &message);
        } else if is_json {
            self.out.0.splice(start..start, head(Some(&opened.schema), message_type).into_bytes());
        }
        Ok(())
    }

    /// Decodes a message into the output buffer as JSON. For Protobuf, it returns the name of the message's type.
    fn content<'s>(
        &mut self,
        opened: &'s ResolvedMessage<'_>,
        reader: Option<&'s FetchedSchema>,
    ) -> Result<Option<&'s str>, Failure> {
        if let FramedPayload::Glue(glue::GluePayload { rest: Some(rest @ 1..), .. }) = opened.content {
            return Err(unfit(format_args!("{rest} bytes follow the compressed data")));
        }
        let printed = opened.schema.codec.decode_text(
            opened.frame(),
            reader.map(|reader| &reader.codec),
            self.options,
            &mut self.out.0,
        );
        let printed = printed.map_err(|error| super::progress::refused(&error))?;
        if let Some((read, other)) = printed.message_type.zip(printed.other_type)
            && self.warned.insert(read.to_owned())
        {
            crate::output::note(&format!(
                "warning: a message index has two meanings, because clients disagree on whether the entries of maps count; it is read as {read} and may be {other}; choose --map-entries counted or --map-entries skipped"
            ));
        }
        // A reader's schema leaves fields out on purpose.
        self.unknown_fields += if reader.is_none() { printed.unknown_fields } else { 0 };
        Ok(printed.message_type)
    }
}

/// Returns the JSON members that `--output json` prints before a decoded value: the schema's id, guid and type, and the
/// Protobuf message type. The text ends with `"value":`.
fn head(schema: Option<&FetchedSchema>, message_type: Option<&str>) -> String {
    let id = Value::from(schema.and_then(|schema| schema.id).map(SchemaId::get));
    let guid = Value::from(schema.and_then(|schema| schema.guid).map(|guid| guid.to_string()));
    let language = Value::from(schema.map(|schema| schema.schema_type.name()));
    let name = Value::from(message_type);
    format!(r#""id":{id},"guid":{guid},"schemaType":{language},"messageType":{name},"value":"#)
}
