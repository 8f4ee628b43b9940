//! Reads the schema from the header of an Avro container file (`.avro`).

use super::MAX_FILE_BYTES;
use std::io::{self, Read};

pub(crate) const MAGIC: &[u8; 4] = b"Obj\x01";

/// Returns the schema in the header of an Avro container file. `input` begins after the magic bytes. No record is read.
pub(crate) fn schema(input: impl Read) -> io::Result<String> {
    let mut input = input.take(MAX_FILE_BYTES);
    loop {
        let count = long(&mut input)?;
        if count == 0 {
            return Err(io::Error::other("the container file has no schema"));
        }
        if count < 0 {
            long(&mut input)?;
        }
        for _ in 0..count.unsigned_abs() {
            let key = bytes(&mut input)?;
            let value = bytes(&mut input)?;
            if key == b"avro.schema" {
                return String::from_utf8(value).map_err(io::Error::other);
            }
        }
    }
}

fn long(input: &mut impl Read) -> io::Result<i64> {
    let mut bits = 0_u64;
    for shift in (0..64).step_by(7) {
        let mut byte = [0];
        input.read_exact(&mut byte)?;
        bits |= u64::from(byte[0] & 0x7f) << shift;
        if byte[0] < 0x80 {
            return Ok((bits >> 1).cast_signed() ^ -(bits & 1).cast_signed());
        }
    }
    Err(io::Error::other("the header of the container file is damaged"))
}

fn bytes(input: &mut impl Read) -> io::Result<Vec<u8>> {
    let length = long(input)?.unsigned_abs();
    let mut bytes = Vec::new();
    if input.take(length).read_to_end(&mut bytes)? as u64 == length {
        Ok(bytes)
    } else {
        Err(io::ErrorKind::UnexpectedEof.into())
    }
}
