//! The codecs through their public interface. `tests/clients/python/messages.py` compares them with the official
//! client.
#![allow(clippy::unwrap_used, reason = "tests")]

mod examples;
mod hostile;
mod inference;
mod patterns;
mod values;
mod wide_objects;

use registrar_codecs::{Codec, CodecError, Frame, SchemaType};
use serde_json::Value;

fn codec(schema_type: SchemaType, text: &str) -> Codec {
    Codec::new(schema_type, text, &[]).unwrap()
}

fn decode(codec: &Codec, payload: &[u8]) -> Result<Value, CodecError> {
    codec.decode(Frame::bare(payload, None)).map(|decoded| decoded.value)
}

#[track_caller]
fn assert_refused<T>(result: Result<T, CodecError>, expected: &str) {
    let error = result.map_or_else(|error| error.to_string(), |_| "accepted".to_owned());
    assert!(error.contains(expected), "expected '{expected}', found '{error}'");
}
