//! The limits on the size, depth and processing work of messages and schemas. Work is counted in steps, not timed, so
//! that a result does not depend on the machine's load.

use crate::error::{CodecError, Result};
use serde_json::Value;

/// The size limit for a message in bytes, not counting the wire format's prefix.
pub const MAX_MESSAGE_BYTES: usize = 4 << 20;
/// The deepest nesting that is allowed in a message.
pub const MAX_DEPTH: usize = 64;
/// The limit on the number of values in a message. Every 64 bytes of strings and names count as one more value, and
/// other work counts too, such as trying the branches of a union.
pub const MAX_VALUES: usize = 250_000;
/// The size limit in bytes for the text of a schema and all its references together.
pub const MAX_SCHEMA_BYTES: usize = 1 << 20;
/// The length limit in bytes for a name in an Avro schema, such as that of a type, a field or an enum symbol. Names are
/// compared again and again while a message is processed, so this bounds the work.
pub const MAX_NAME_BYTES: usize = 1000;
/// The limit on the number of JSON values in a generated example message. Every 64 bytes of strings and names count as
/// one more value.
pub const MAX_EXAMPLE_VALUES: usize = 5000;
/// The memory limit in bytes for a compiled JSON Schema with its references, not counting its regular expressions. The
/// memory is estimated before the schema is compiled.
pub const MAX_COMPILED_BYTES: usize = 64 << 20;
/// The memory limit in bytes for all compiled regular expressions of a JSON Schema and its references together.
pub const MAX_PATTERN_BYTES: usize = 64 << 20;

pub(crate) const BYTES_PER_VALUE: usize = 64;
/// The size of the extra stack on which deep recursion runs. Only the pages that are used take memory.
const STACK_BYTES: usize = 128 << 20;
/// The stack that is enough for a value of [`MAX_DEPTH`] levels, also without optimization.
pub(crate) const VALUE_STACK_BYTES: usize = 1 << 20;
/// The limit on a schema's number of JSON values multiplied by its depth of nesting. It bounds memory, since libraries
/// copy each part of a schema once for each level above it.
const MAX_SCHEMA_VALUES_TIMES_LEVELS: usize = 2_000_000;

/// Runs `work` on a newly allocated stack, which is large enough for any schema within the limits.
///
/// A codec allocates such a stack itself whenever its caller's stack is too small. That takes longer than processing a
/// small message, so run a loop over many messages within this function.
pub fn on_deep_stack<T>(work: impl FnOnce() -> T) -> T {
    stacker::grow(STACK_BYTES, work)
}

/// Runs `work` on the current stack if that has `bytes` left, and otherwise on a new, deep stack.
pub(crate) fn with_stack<T>(bytes: usize, work: impl FnOnce() -> T) -> T {
    stacker::maybe_grow(bytes, STACK_BYTES, work)
}

pub(crate) fn check_depth(depth: usize) -> Result<()> {
    if depth > MAX_DEPTH {
        return Err(CodecError::new(format_args!("nested more than {MAX_DEPTH} levels deep")));
    }
    Ok(())
}

/// Counts the values in one pass over a message, to enforce `MAX_VALUES`.
#[derive(Default)]
pub(crate) struct ValueCounter(usize);

impl ValueCounter {
    /// Counts a value with `bytes` of text, nested `depth` deep. It fails beyond `MAX_VALUES` or `MAX_DEPTH`.
    pub(crate) fn count(&mut self, bytes: usize, depth: usize) -> Result<()> {
        check_depth(depth)?;
        self.add(1 + bytes / BYTES_PER_VALUE)
    }

    /// Counts `bytes` bytes of text towards `MAX_VALUES`, without counting a new value.
    pub(crate) fn text(&mut self, bytes: usize) -> Result<()> {
        self.add(bytes / BYTES_PER_VALUE)
    }

    pub(crate) fn add(&mut self, values: usize) -> Result<()> {
        self.0 += values;
        if self.is_over() { Err(CodecError::new(format_args!("more than {MAX_VALUES} values"))) } else { Ok(()) }
    }

    pub(crate) fn is_over(&self) -> bool {
        self.0 > MAX_VALUES
    }

    /// Counts `value` and every value nested in it towards `MAX_VALUES`. It fails beyond that limit or `MAX_DEPTH`.
    pub(crate) fn count_all(&mut self, value: &Value, depth: usize) -> Result<()> {
        self.count(own_bytes(value), depth)?;
        children(value).try_for_each(|child| self.count_all(child, depth + 1))
    }
}

/// Returns the length in bytes of a JSON string, or the total length of an object's keys. It is 0 for any other value.
pub(crate) fn own_bytes(value: &Value) -> usize {
    match value {
        Value::String(text) => text.len(),
        Value::Object(members) => members.keys().map(String::len).sum(),
        _ => 0,
    }
}

pub(crate) fn children(value: &Value) -> impl Iterator<Item = &Value> {
    let members = value.as_object().into_iter().flat_map(serde_json::Map::values);
    value.as_array().into_iter().flatten().chain(members)
}

pub(crate) fn check_length(payload: &[u8]) -> Result<()> {
    if payload.len() > MAX_MESSAGE_BYTES {
        return Err(CodecError::new(format_args!("the message has more than {MAX_MESSAGE_BYTES} bytes")));
    }
    Ok(())
}

/// Parses the JSON text of an Avro schema or JSON Schema. It fails if the number of values multiplied by the depth of
/// nesting exceeds a limit.
pub(crate) fn schema_json(text: &str) -> Result<Value> {
    let registrar_formats::Extent { values, nesting } = registrar_formats::json_extent(text.as_bytes());
    if values.saturating_mul(nesting) > MAX_SCHEMA_VALUES_TIMES_LEVELS {
        let problem = format!("{values} values times {nesting} levels are more than {MAX_SCHEMA_VALUES_TIMES_LEVELS}");
        return Err(CodecError::of_schema(problem));
    }
    serde_json::from_str(text).map_err(CodecError::of_schema)
}
