//! `Counterexample`, a message that demonstrates the harm of a schema change: it is valid in the writer's schema, and
//! the reader's schema refuses or misreads it.

use crate::error::CodecError;
use registrar_formats::Budget;
use serde_json::Value;

/// A message that is valid in a writer's schema, and that a reader's schema refuses or misreads. It is found by
/// [`Codec::counterexample`](crate::Codec::counterexample).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Counterexample {
    /// The message as JSON, as it is read with the writer's schema.
    pub message: Value,
    /// The encoded message, without the wire format's prefix. It is `None` for JSON Schema.
    pub payload: Option<Vec<u8>>,
    /// The full name of the message's type; `None` except for Protobuf.
    pub message_type: Option<String>,
    /// The value that the reader's schema gets from the message, or the error with which it fails.
    pub reading: Result<Value, CodecError>,
}

/// Calls `decode`, which prints a message as JSON into a buffer, and returns that JSON parsed.
pub(crate) fn printed(decode: impl FnOnce(&mut Vec<u8>) -> Result<(), CodecError>) -> Result<Value, CodecError> {
    let mut out = Vec::new();
    decode(&mut out)?;
    serde_json::from_slice(&out).map_err(CodecError::new)
}

/// Deducts `steps` of finished work from the search's `budget`, and returns whether it had that many left. If it had
/// fewer, it is emptied.
pub(crate) fn pay(budget: &mut Budget, steps: usize) -> bool {
    let left = usize::try_from(budget.left()).unwrap_or(usize::MAX);
    budget.spend(steps.min(left)).is_ok() && steps <= left
}
