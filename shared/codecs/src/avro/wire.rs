//! Reads and writes the primitives of Avro's binary encoding, such as integers, byte strings and the blocks of arrays.

use super::plan::{CompiledSchema, TypeId, TypeKind};
use crate::binary::{array, put_varint, take, unzigzag, varint, zigzag};
use crate::error::{CodecError, Result};
use crate::limits::{MAX_MESSAGE_BYTES, ValueCounter};

pub(super) fn long(bytes: &mut &[u8]) -> Result<i64> {
    varint(bytes).map(unzigzag)
}

pub(super) fn int(bytes: &mut &[u8]) -> Result<i32> {
    let number = long(bytes)?;
    number.try_into().map_err(|_| CodecError::new(format_args!("{number} is too large for an int")))
}

/// Reads `size` bytes or, without a size, a length and then that many bytes.
pub(super) fn sized<'a>(bytes: &mut &'a [u8], size: Option<usize>) -> Result<&'a [u8]> {
    if let Some(size) = size {
        return take(bytes, size);
    }
    let length = long(bytes)?;
    let fitting = usize::try_from(length).ok().filter(|length| *length <= MAX_MESSAGE_BYTES);
    take(bytes, fitting.ok_or_else(|| CodecError::new(format_args!("no message holds the length {length}")))?)
}

/// Reads the index of an enum symbol or union branch, and returns that item of `among`. `what` names it in an error.
pub(super) fn chosen<'a, T>(bytes: &mut &[u8], among: &'a [T], what: &str) -> Result<&'a T> {
    let index = long(bytes)?;
    let found = usize::try_from(index).ok().and_then(|index| among.get(index));
    found.ok_or_else(|| CodecError::new(format_args!("there is no {what} with the index {index}")))
}

/// Counts the items left in the current block while an Avro array or map is read. Avro writes both in blocks.
#[derive(Default)]
pub(super) struct Blocks {
    left: u64,
}

impl Blocks {
    pub(super) fn has_next(&mut self, bytes: &mut &[u8]) -> Result<bool> {
        if self.left == 0 {
            let count = long(bytes)?;
            // A negative count is followed by the bytes of the block.
            if count < 0 {
                long(bytes)?;
            }
            self.left = count.unsigned_abs();
        }
        let has_next = self.left > 0;
        self.left -= u64::from(has_next);
        Ok(has_next)
    }
}

/// Advances `bytes` past one value of the type `type_id`. `tally` enforces the limits on values and depth.
pub(super) fn skip(
    plan: &CompiledSchema,
    type_id: TypeId,
    bytes: &mut &[u8],
    tally: &mut ValueCounter,
    depth: usize,
) -> Result<()> {
    let shape = &plan.types[type_id].shape;
    if !matches!(shape, TypeKind::Union(_)) {
        tally.count(0, depth)?;
    }

    match shape {
        TypeKind::Null => Ok(()),
        TypeKind::Boolean => array::<1>(bytes).map(drop),
        TypeKind::Int(_) | TypeKind::Long(_) | TypeKind::Enum(_) => varint(bytes).map(drop),
        TypeKind::Float => array::<4>(bytes).map(drop),
        TypeKind::Double => array::<8>(bytes).map(drop),
        TypeKind::String => sized(bytes, None).map(drop),
        TypeKind::Bytes(size, _) => sized(bytes, *size).map(drop),
        TypeKind::Union(union) => skip(plan, *chosen(bytes, &union.branches, "branch")?, bytes, tally, depth),
        TypeKind::Record(record) => {
            record.fields.iter().try_for_each(|field| skip(plan, field.of, bytes, tally, depth + 1))
        }
        TypeKind::Array(item) | TypeKind::Map(item) => {
            let mut blocks = Blocks::default();
            while blocks.has_next(bytes)? {
                if matches!(shape, TypeKind::Map(_)) {
                    sized(bytes, None)?;
                }
                skip(plan, *item, bytes, tally, depth + 1)?;
            }
            Ok(())
        }
    }
}

pub(super) fn put_long(out: &mut Vec<u8>, number: i64) {
    put_varint(out, zigzag(number));
}

/// Appends a length, a count or an index to `out` as an Avro `long`, which is a zigzag varint.
pub(super) fn put_size(out: &mut Vec<u8>, size: usize) {
    put_varint(out, 2 * size as u64);
}

pub(super) fn put_sized(out: &mut Vec<u8>, bytes: &[u8]) {
    put_size(out, bytes.len());
    out.extend_from_slice(bytes);
}
