//! Reads and writes single fields in Protobuf's binary encoding.

use crate::binary::{array, put_varint, take, varint};
use crate::error::{Cause, CodecError, Result};
use crate::limits::check_depth;

pub(super) const VARINT: u64 = 0;
pub(super) const FIXED64: u64 = 1;
pub(super) const SIZED: u64 = 2;
pub(super) const START_GROUP: u64 = 3;
pub(super) const END_GROUP: u64 = 4;
pub(super) const FIXED32: u64 = 5;
pub(super) const MAX_NUMBER: u64 = (1 << 29) - 1;

/// One field as it is encoded in a Protobuf message: its number, its wire type and its raw value.
#[derive(Clone, Copy, Default)]
pub(super) struct WireField<'a> {
    pub(super) number: u64,
    pub(super) wire_type: u64,
    /// The value of a varint or fixed-width field. It is zero for a field that has `bytes`.
    pub(super) bits: u64,
    /// The content of a length-delimited field or a group. It is empty for other wire types.
    pub(super) bytes: &'a [u8],
}

/// Reads the next field, and advances `bytes` past it. `depth` is the nesting so far, which limits nested groups.
pub(super) fn next<'a>(bytes: &mut &'a [u8], depth: usize) -> Result<WireField<'a>> {
    let written = next_or_end(bytes, depth)?;
    if written.wire_type == END_GROUP {
        return Err(CodecError::new(format_args!("the group with the number {} ends but never began", written.number)));
    }
    Ok(written)
}

fn next_or_end<'a>(bytes: &mut &'a [u8], depth: usize) -> Result<WireField<'a>> {
    let key = varint(bytes)?;
    let number = key >> 3;
    if !(1..=MAX_NUMBER).contains(&number) {
        return Err(CodecError::new(format_args!("no field can have the number {number}")));
    }
    content(bytes, number, key & 7, depth).map_err(|error| {
        if !error.is_cut_off() {
            return error;
        }
        CodecError::new(format_args!("the field with the number {number} is cut off")).caused(Cause::CutOff)
    })
}

/// Reads one value of the given `wire_type`, and advances `bytes` past it. The value follows the key of a field, or is
/// an item of a packed list.
pub(super) fn content<'a>(bytes: &mut &'a [u8], number: u64, wire_type: u64, depth: usize) -> Result<WireField<'a>> {
    let mut written = WireField { number, wire_type, bits: 0, bytes: &[] };
    match wire_type {
        VARINT => written.bits = varint(bytes)?,
        FIXED64 => written.bits = u64::from_le_bytes(array(bytes)?),
        FIXED32 => written.bits = u32::from_le_bytes(array(bytes)?).into(),
        SIZED => {
            let length = varint(bytes)?;
            written.bytes = take(bytes, length.try_into().unwrap_or(usize::MAX))?;
        }
        START_GROUP => written.bytes = group(bytes, number, depth + 1)?,
        END_GROUP => {}
        _ => return Err(CodecError::new(format_args!("the field with the number {number} has no valid wire type"))),
    }
    Ok(written)
}

fn group<'a>(bytes: &mut &'a [u8], number: u64, depth: usize) -> Result<&'a [u8]> {
    check_depth(depth)?;
    let all = *bytes;
    loop {
        let length = all.len() - bytes.len();
        match next_or_end(bytes, depth)? {
            WireField { wire_type: END_GROUP, number: ended, .. } if ended == number => return Ok(&all[..length]),
            WireField { wire_type: END_GROUP, .. } => {
                return Err(CodecError::new(format_args!("the group with the number {number} ends as another")));
            }
            _ => {}
        }
    }
}

pub(super) fn put_key(out: &mut Vec<u8>, number: u64, wire_type: u64) {
    put_varint(out, (number << 3) | wire_type);
}

pub(super) fn put_sized(out: &mut Vec<u8>, bytes: &[u8]) {
    put_varint(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

/// Inserts at `start` a varint with the number of bytes that `out` has from there on, which makes them
/// length-delimited.
pub(super) fn insert_length(out: &mut Vec<u8>, start: usize) {
    let end = out.len();
    put_varint(out, (end - start) as u64);
    let added = out.len() - end;
    out[start..].rotate_right(added);
}

/// The raw fields of one Protobuf message, which can be looked up by number. It is used to read descriptors.
pub(super) struct Fields<'a>(Vec<WireField<'a>>);

impl<'a> Fields<'a> {
    pub(super) fn read(mut bytes: &'a [u8]) -> Result<Self> {
        std::iter::from_fn(|| (!bytes.is_empty()).then(|| next(&mut bytes, 0))).collect::<Result<_>>().map(Self)
    }

    pub(super) fn all(&self, number: u64) -> impl Iterator<Item = WireField<'a>> {
        self.0.iter().copied().filter(move |field| field.number == number)
    }

    pub(super) fn number(&self, number: u64) -> Option<u64> {
        self.all(number).last().map(|field| field.bits)
    }

    pub(super) fn text(&self, number: u64) -> Option<&'a str> {
        str::from_utf8(self.all(number).last()?.bytes).ok()
    }

    /// Reads the field with this number as a nested message. A missing field gives an empty message.
    pub(super) fn message(&self, number: u64) -> Result<Self> {
        Self::read(self.all(number).last().unwrap_or_default().bytes)
    }

    pub(super) fn messages(&self, number: u64) -> Result<Vec<Self>> {
        self.all(number).map(|field| Self::read(field.bytes)).collect()
    }
}
