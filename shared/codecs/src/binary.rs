//! Low-level helpers that the binary encodings of Avro and Protobuf share, such as varints and zigzag integers.

use crate::error::{Cause, CodecError, Result};

#[cold]
pub(crate) fn cut_off() -> CodecError {
    CodecError::new("the message is cut off").caused(Cause::CutOff)
}

pub(crate) fn take<'a>(bytes: &mut &'a [u8], length: usize) -> Result<&'a [u8]> {
    bytes.split_off(..length).ok_or_else(cut_off)
}

pub(crate) fn array<const N: usize>(bytes: &mut &[u8]) -> Result<[u8; N]> {
    let (first, rest) = bytes.split_first_chunk().ok_or_else(cut_off)?;
    *bytes = rest;
    Ok(*first)
}

pub(crate) fn varint(bytes: &mut &[u8]) -> Result<u64> {
    let mut number = 0;
    let mut shift = 0;
    loop {
        let [byte] = array(bytes)?;
        if shift == 63 && byte > 1 {
            return Err(CodecError::new("a number has more than 64 bits"));
        }
        number |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Ok(number);
        }
        shift += 7;
    }
}

pub(crate) fn put_varint(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    out.push(number.to_le_bytes()[0]);
}

pub(crate) fn zigzag(number: i64) -> u64 {
    ((number << 1) ^ (number >> 63)).cast_unsigned()
}

pub(crate) fn unzigzag(number: u64) -> i64 {
    (number >> 1).cast_signed() ^ -(number & 1).cast_signed()
}

pub(crate) fn utf8(bytes: &[u8]) -> Result<&str> {
    str::from_utf8(bytes).map_err(|error| {
        CodecError::new(format_args!("a string is not valid UTF-8 after {} bytes", error.valid_up_to()))
    })
}
