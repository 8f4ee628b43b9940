//! Finds where a Protobuf message ends in a stream of records that are separated by line feeds. That is ambiguous,
//! because the same byte is also the tag of a length-delimited field 1.

use super::plan::Message;
use super::wire::{self, SIZED};
use crate::binary::cut_off;
use crate::error::{CodecError, Result};
use crate::frame::{Extent, after_tombstone};

/// The limit on how many tombstone lines (empty or `NULL`) are skipped in looking for the next record. A run of this
/// length is taken to be tombstones, whatever follows it.
const MAX_TOMBSTONES: usize = 200;

/// Finds the end of the Protobuf message at the start of `rest`, in a stream whose records end with line feeds.
///
/// A line feed is also the key of a length-delimited field 1. So this skips field after field, and decides at each line
/// feed from what follows it. It is an error if both readings are possible, or if more input is needed to tell.
/// `is_glue` says that the records have the prefix of AWS Glue, and `is_at_end` that nothing will follow `rest`.
pub(super) fn extent(message: &Message, mut rest: &[u8], is_glue: bool, is_at_end: bool) -> Result<Extent> {
    let mut last_field_number = 0;
    let mut is_ambiguous = false;

    let result = loop {
        if rest.starts_with(b"\n") {
            match classify_line_feed(message, last_field_number, rest, is_glue, is_at_end)? {
                LineFeed::EndOfRecord => break Ok(Extent::Ends { rest: rest.len() }),
                LineFeed::Ambiguous => is_ambiguous = true,
                LineFeed::FieldKey => {}
            }
        }

        if rest.is_empty() {
            return Ok(Extent::Open);
        }
        match wire::next(&mut rest, 0) {
            Ok(field) => last_field_number = field.number,
            Err(error) if error.is_cut_off() && !is_at_end => return Err(error),
            Err(error) => break Err(error),
        }
    };

    if is_ambiguous {
        return Err(CodecError::new("a line feed may end this Protobuf message or be a part of it"));
    }
    result
}

/// What a line feed means between two Protobuf fields. It may end the record, but the same byte is also the key of a
/// length-delimited field 1.
enum LineFeed {
    EndOfRecord,
    FieldKey,
    Ambiguous,
}

/// Decides whether the line feed at the start of `rest` ends the record, is the key of a Protobuf field, or could be
/// either. It is an error if more input is needed to tell.
fn classify_line_feed(
    message: &Message,
    last_field_number: u64,
    rest: &[u8],
    is_glue: bool,
    is_at_end: bool,
) -> Result<LineFeed> {
    let after_line_feed = &rest[1..];
    let next_line = skip_tombstones(after_line_feed);
    let needs_more_input = !is_at_end && (next_line.len() < 2 || b"NULL".starts_with(next_line));
    if needs_more_input {
        return Err(cut_off());
    }

    // As a field, these bytes would lack a length, or be followed by the invalid key 0.
    if matches!(after_line_feed, [] | [0, 0, ..]) {
        return Ok(LineFeed::EndOfRecord);
    }
    if !may_follow_record(next_line, is_glue) {
        return Ok(LineFeed::FieldKey);
    }

    let is_unreadable_as_field = || is_at_end && wire::next(&mut &*rest, 0).is_err();
    if !may_field_1_follow(message, last_field_number) || is_unreadable_as_field() {
        return Ok(LineFeed::EndOfRecord);
    }
    Ok(LineFeed::Ambiguous)
}

fn skip_tombstones(bytes: &[u8]) -> &[u8] {
    std::iter::successors(Some(bytes), |bytes| after_tombstone(bytes)).take(MAX_TOMBSTONES).last().unwrap_or(bytes)
}

/// Returns whether `bytes` are empty, or begin like a record or a tombstone.
fn may_follow_record(bytes: &[u8], is_glue: bool) -> bool {
    let has_record_prefix = matches!(bytes, [0, 0, ..]) || (is_glue && matches!(bytes, [3, 0 | 5, ..]));
    has_record_prefix || bytes.is_empty() || after_tombstone(bytes).is_some()
}

/// Returns whether a length-delimited field 1 can come next, given that libraries write the fields in order.
/// `last_field_number` is 0 at the start of the message.
fn may_field_1_follow(message: &Message, last_field_number: u64) -> bool {
    if last_field_number > 1 {
        return false;
    }
    let Some(position) = message.position(1) else { return false };
    let field = &message.fields[position];
    field.is_repeated() || (last_field_number == 0 && field.kind.wire_type() == SIZED)
}
