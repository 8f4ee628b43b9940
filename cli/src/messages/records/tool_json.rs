//! Reads Kafka records from the JSON that `kcat -J` and `rpk topic consume` print.
//!
//! `kcat` copies raw bytes into JSON strings, so its output loses nothing but may not be valid UTF-8. `rpk` and `jq`
//! lose bytes that are not valid UTF-8: `rpk` writes the escape `\ufffd` instead, and `jq` the character U+FFFD.

use crate::failure::Failure;
use crate::messages::buffers::InputBuffer;
use crate::messages::decoder::{Decoder, Record, RecordPart, ReplacementCharacter, SAFE_FLAGS};
use crate::messages::diagnosis::Origin;
use crate::messages::unfit;
use serde::Deserialize;
use serde::de::{Deserializer, IgnoredAny, Visitor};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt;

/// The JSON members that `rpk topic consume` prints for a tombstone. It leaves out `value`.
const OF_TOMBSTONE: [&str; 6] = ["topic", "partition", "offset", "key", "headers", "timestamp"];

/// The bytes of a JSON string that need not be UTF-8, since `kcat -J` prints binary keys and values as they are.
struct Bytes(Vec<u8>);

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_bytes(Self(Vec::new()))
    }
}

impl Visitor<'_> for Bytes {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string")
    }

    fn visit_bytes<E>(self, bytes: &[u8]) -> Result<Self, E> {
        Ok(Self(bytes.to_vec()))
    }
}

/// A Kafka record as `kcat` or `rpk` prints it in JSON. `H` is an item of its headers: `kcat` lists names and values in
/// turn, and `rpk` has an object for each.
#[derive(Deserialize)]
struct Printed<H> {
    topic: String,
    partition: Option<i64>,
    offset: Option<i64>,
    key: Option<Bytes>,
    #[serde(alias = "payload")]
    value: Option<Bytes>,
    #[serde(default = "Vec::new")]
    headers: Vec<H>,
}

#[derive(Deserialize)]
struct Header {
    key: Option<Bytes>,
    value: Option<Bytes>,
}

fn parse(text: &[u8], origin: &Origin) -> Result<Printed<Header>, Failure> {
    let Ok(Printed { topic, partition, offset, key, value, headers }) =
        serde_json::from_slice::<Printed<Option<Bytes>>>(text)
    else {
        return serde_json::from_slice(text).map_err(|error| {
            origin.read_as(super::WrittenAs::Raw).guessed(
                unfit(format_args!("this is JSON, but not a record as kcat -J or rpk topic consume print it: {error}")),
                text,
            )
        });
    };
    let mut items = headers.into_iter();
    let headers = std::iter::from_fn(|| Some(Header { key: items.next()?, value: items.next()? })).collect();
    Ok(Printed { topic, partition, offset, key, value, headers })
}

/// Returns the record if it has a value or is a tombstone. It refuses a record whose JSON lacks the value and has
/// members that a tombstone would not have, as after `rpk --meta-only`, or from a tool that names the value
/// differently.
#[expect(clippy::zero_sized_map_values, reason = "a JSON object is read only as a map")]
fn with_value(printed: Printed<Header>, text: &[u8]) -> Result<Printed<Header>, Failure> {
    if printed.value.is_some() {
        return Ok(printed);
    }
    let members: BTreeMap<String, IgnoredAny> = serde_json::from_slice(text).map_err(unfit)?;
    let is_null = members.contains_key("value") || members.contains_key("payload");
    match members.keys().find(|name| !is_null && !OF_TOMBSTONE.contains(&name.as_str())) {
        Some(other) => Err(unfit(format_args!(
            "the record has no \"value\" or \"payload\", and a tombstone would not have {other:?}; {SAFE_FLAGS}"
        ))),
        None => Ok(printed),
    }
}

pub(super) fn read(input: &mut InputBuffer, decoder: &mut Decoder<'_>) -> Result<(), Failure> {
    let mut number = 0_u64;
    while let Some(length) = input.next_json(&mut decoder.out)? {
        number += 1;
        let text = &input.bytes()[..length];
        let place = format_args!("{}, record {number}", input.name);
        match parse(text, &decoder.origin).and_then(|printed| with_value(printed, text)) {
            Ok(printed) => printed.hand_over(loss(text), place, decoder)?,
            Err(failure) => decoder.refuse(failure, place)?,
        }
        input.consume(length);
    }
    decoder.catalog.set_topic(None);
    Ok(())
}

fn loss(text: &[u8]) -> ReplacementCharacter {
    match str::from_utf8(text) {
        Ok(text) if text.contains(r"\ufffd") || text.contains(r"\uFFFD") => ReplacementCharacter::Certain,
        Ok(_) => ReplacementCharacter::Possible,
        Err(_) => ReplacementCharacter::None,
    }
}

impl Printed<Header> {
    fn hand_over(
        &self,
        loss: ReplacementCharacter,
        place: fmt::Arguments<'_>,
        decoder: &mut Decoder<'_>,
    ) -> Result<(), Failure> {
        let key = self.part(self.key.as_ref(), b"__key_schema_id", loss);
        let value = self.part(self.value.as_ref(), b"__value_schema_id", loss);
        let [topic, partition, offset] = [Value::from(&*self.topic), self.partition.into(), self.offset.into()];
        let origin = format!(r#""topic":{topic},"partition":{partition},"offset":{offset},"#);
        let record = Record { key, value, origin: &registrar_text::printable_line(&origin), schema: None };
        decoder.catalog.set_topic(Some(&self.topic));
        decoder.take(record, format_args!("{place} (partition {partition}, offset {offset})"))
    }

    fn part<'a>(&'a self, bytes: Option<&'a Bytes>, header: &[u8], loss: ReplacementCharacter) -> RecordPart<'a> {
        let found = self.headers.iter().rfind(|one| one.key.as_ref().is_some_and(|name| name.0 == header));
        let header = found.and_then(|one| one.value.as_ref()).map(|value| &value.0[..]);
        RecordPart { bytes: bytes.map(|bytes| &bytes.0[..]), header, loss }
    }
}
