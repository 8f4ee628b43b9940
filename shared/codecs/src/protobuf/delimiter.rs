//! The end of a message that a line feed follows. That byte is also the key of a field 1 with a length.

use super::plan::Message;
use super::wire::{self, SIZED};
use crate::binary::cut_off;
use crate::error::{CodecError, Result};
use crate::frame::{Extent, after_tombstone};

/// So many empty lines in a row are taken for tombstones, whatever follows them.
const MAX_TOMBSTONES: usize = 200;

/// `is_glue` says that the records have the prefix of AWS Glue, and `is_at_end` that nothing will follow `rest`.
pub(super) fn extent(message: &Message, mut rest: &[u8], is_glue: bool, is_at_end: bool) -> Result<Extent> {
    let first = message.position(1).map(|at| &message.fields[at]);
    let first = first.filter(|field| field.is_repeated() || field.kind.wire_type() == SIZED);
    let mut last_number = 0;
    let mut is_in_doubt = false;

    let found = loop {
        if let Some(after) = rest.strip_prefix(b"\n") {
            let next = std::iter::successors(Some(after), |bytes| after_tombstone(bytes))
                .take(MAX_TOMBSTONES)
                .last()
                .unwrap_or(after);
            if !is_at_end && (next.len() < 2 || b"NULL".starts_with(next)) {
                return Err(cut_off());
            }

            // An empty field is never followed by the key 0, and libraries write the fields in order.
            let is_certain = matches!(after, [] | [0, 0, ..]);
            let may_be_field = first.is_some_and(|field| last_number == 0 || (last_number == 1 && field.is_repeated()));
            let is_record = matches!(next, [0, 0, ..]) || (is_glue && matches!(next, [3, 0 | 5, ..]));
            let may_end = is_record || next.is_empty() || after_tombstone(next).is_some();
            if is_certain || (may_end && (!may_be_field || (is_at_end && wire::next(&mut &*rest, 0).is_err()))) {
                break Ok(Extent::Ends { rest: rest.len() });
            }
            is_in_doubt |= may_end;
        }

        if rest.is_empty() {
            return Ok(Extent::Open);
        }
        match wire::next(&mut rest, 0) {
            Ok(field) => last_number = field.number,
            Err(error) if error.is_cut_off() && !is_at_end => return Err(error),
            Err(error) => break Err(error),
        }
    };

    if is_in_doubt {
        Err(CodecError::new("a line feed may end this Protobuf message or be a part of it"))
    } else {
        found
    }
}
