//! `Samples`, which reads sample JSON messages one after another and infers a schema from their structure.

use super::observed::{InferenceState, JsonKind, ObservedType, Observer};
use super::{Inferred, avro, json};
use crate::error::{CodecError, Result};
use registrar_model::SchemaType;
use serde::de::{DeserializeSeed, Deserializer, SeqAccess, Visitor};
use serde_json::Value;
use std::cell::{Cell, RefCell};
use std::fmt;
use std::io::{self, BufRead, Read};

/// Whether a top-level JSON array in the input is one sample or a list of samples.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TopArray {
    /// A top-level JSON array is one sample.
    Sample,
    /// Each item of a top-level JSON array is a sample.
    Items,
}

/// Collects the structure of sample JSON values, from which a schema is then inferred. It does not keep the samples,
/// so its memory does not grow with their number.
pub struct Samples {
    top: ObservedType,
    reading: InferenceState,
}

impl Samples {
    /// Starts an empty set of samples for an Avro or JSON schema. It fails for Protobuf.
    pub fn new(schema_type: SchemaType) -> Result<Self> {
        if schema_type == SchemaType::Protobuf {
            return Err(CodecError::new("samples do not tell the field numbers of Protobuf; use AVRO or JSON"));
        }
        let reading = InferenceState { has_maps: schema_type == SchemaType::Avro, places: 0, samples: 0 };
        Ok(Self { top: ObservedType::default(), reading })
    }

    /// Adds one sample.
    pub fn add(&mut self, sample: &Value) -> Result<()> {
        self.observer(&RefCell::default()).deserialize(sample).map_err(CodecError::new)
    }

    /// Reads a stream of JSON values, such as one on each line, and adds them as samples. The error tells whether
    /// reading failed, the text is not JSON, or a sample exceeds a limit.
    pub fn read(&mut self, text: impl BufRead, top_array: TopArray) -> serde_json::Result<()> {
        let written = &RefCell::default();
        let is_between_samples = &Cell::new(true);
        let mut parser =
            serde_json::Deserializer::from_reader(NumberTap { text, written, is_in_number: false, is_between_samples });
        loop {
            is_between_samples.set(true);
            let end = parser.end();
            is_between_samples.set(false);
            match (end, top_array) {
                (Err(more), TopArray::Sample) if more.is_syntax() => self.observer(written).deserialize(&mut parser)?,
                (Err(more), TopArray::Items) if more.is_syntax() => parser.deserialize_seq(Items(self, written))?,
                (end, _) => return end,
            }
        }
    }

    /// Whether any of the samples is a JSON array at its top level.
    pub fn has_array(&self) -> bool {
        self.top.kinds().contains(&JsonKind::Array)
    }

    /// Infers a schema that every sample fits. `name` is the Avro record's full name, or the JSON Schema's title. It
    /// fails if there are no samples.
    pub fn schema(&self, name: &str) -> Result<Inferred> {
        if self.reading.has_maps { avro::schema(name, self.top()?) } else { json::schema(name, self.top()?) }
    }

    pub(super) fn top(&self) -> Result<&ObservedType> {
        if self.reading.samples == 0 { Err(CodecError::new("there are no samples")) } else { Ok(&self.top) }
    }

    fn observer<'a>(&'a mut self, written: &'a RefCell<String>) -> Observer<'a> {
        Observer { place: &mut self.top, reading: &mut self.reading, written, depth: 0 }
    }
}

/// A reader that passes JSON text to `serde_json` byte by byte, and remembers the digits of the latest number, which
/// the parser would round. The parser looks only one byte ahead, so they belong to the number that it has just read.
struct NumberTap<'a, R> {
    text: R,
    written: &'a RefCell<String>,
    is_in_number: bool,
    /// Whether the parser is between two samples. A byte order mark is skipped there, since concatenated files may have
    /// one.
    is_between_samples: &'a Cell<bool>,
}

impl<R: BufRead> NumberTap<'_, R> {
    /// Reads the two bytes after a byte 0xEF, and returns whether they complete a UTF-8 byte order mark. If they do
    /// not, the text is invalid JSON anyway, so losing them does no harm.
    #[cold]
    fn ends_mark(&mut self) -> io::Result<bool> {
        let mut rest = Vec::new();
        self.text.by_ref().take(2).read_to_end(&mut rest)?;
        Ok(rest == [0xbb, 0xbf])
    }
}

impl<R: BufRead> Read for NumberTap<'_, R> {
    #[inline]
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let (Some(place), Some(&byte)) = (out.first_mut(), self.text.fill_buf()?.first()) else { return Ok(0) };
        self.text.consume(1);
        *place = if byte == 0xef && self.is_between_samples.get() && self.ends_mark()? { b' ' } else { byte };
        let is_of_number = matches!(byte, b'0'..=b'9' | b'-' | b'+' | b'.' | b'e' | b'E');
        if is_of_number {
            let mut written = self.written.borrow_mut();
            if !self.is_in_number {
                written.clear();
            }
            written.push(byte.into());
        }
        self.is_in_number = is_of_number;
        Ok(1)
    }
}

struct Items<'a>(&'a mut Samples, &'a RefCell<String>);

impl<'de> Visitor<'de> for Items<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an array of samples")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> std::result::Result<(), A::Error> {
        while items.next_element_seed(self.0.observer(self.1))?.is_some() {}
        Ok(())
    }
}
