//! Reads Kafka records that are prefixed with their lengths, a format that is safe for any bytes in a message.
//!
//! A length is four bytes, the highest first, and comes before its own part. Or it is a decimal number and one blank,
//! and the lengths of key and value both come first, since `kcat` has no binary length for keys. -1 stands for null.

use crate::failure::Failure;
use crate::messages::buffers::{InputBuffer, MAX_HELD_BYTES, OutputBuffer};
use crate::messages::decoder::{Decoder, Record};
use crate::messages::unfit;
use std::ops::Range;

pub(super) fn read(input: &mut InputBuffer, decoder: &mut Decoder<'_>) -> Result<(), Failure> {
    let mut number = 0_u64;
    while input.has(1, &mut decoder.out)? {
        if input.bytes()[0] == b'\n' {
            input.consume(1);
            continue;
        }
        number += 1;
        let mut cursor = Cursor { input, out: &mut decoder.out, at: 0 };
        let found = cursor.record(decoder.flags.keys);
        let end = cursor.at;
        let place = format_args!("{}, record {number}", input.name);
        // Nothing says where the record after a wrong length begins.
        let [key, value] = match found {
            Ok(parts) => parts.map(|part| part.map(|range| &input.bytes()[range])),
            Err(failure) => return decoder.refuse(failure, place),
        };
        decoder.take(Record::of(key, value), place)?;
        input.consume(end);
    }
    Ok(())
}

struct Cursor<'a> {
    input: &'a mut InputBuffer,
    out: &'a mut OutputBuffer,
    at: usize,
}

impl Cursor<'_> {
    fn record(&mut self, has_keys: bool) -> Result<[Option<Range<usize>>; 2], Failure> {
        if matches!(self.input.bytes()[0], b'-' | b'0'..=b'9') {
            let key = if has_keys { self.decimal()? } else { -1 };
            let value = self.decimal()?;
            return Ok([self.part(key)?, self.part(value)?]);
        }
        let key = if has_keys { self.binary().and_then(|length| self.part(length))? } else { None };
        Ok([key, self.binary().and_then(|length| self.part(length))?])
    }

    fn take(&mut self, length: usize) -> Result<Range<usize>, Failure> {
        let range = self.at..self.at + length;
        if !self.input.has(range.end, self.out)? {
            return Err(unfit(format_args!(
                "the input ends after {} of its {} bytes",
                self.input.bytes().len(),
                range.end
            )));
        }
        self.at = range.end;
        Ok(range)
    }

    fn binary(&mut self) -> Result<i64, Failure> {
        let range = self.take(4)?;
        Ok(self.input.bytes()[range].first_chunk().map_or(0, |bytes| i32::from_be_bytes(*bytes).into()))
    }

    fn decimal(&mut self) -> Result<i64, Failure> {
        let start = self.at;
        loop {
            let at = self.take(1)?.start;
            let bytes = self.input.bytes();
            if !matches!(bytes[at], b'-' | b'0'..=b'9') || at - start > 10 {
                let digits = if bytes[at].is_ascii() { str::from_utf8(&bytes[start..at]).ok() } else { None };
                let hint = r"it does not begin with its lengths, as after kcat -f '%K %S\n%k%s' with --keys";
                return digits.and_then(|digits| digits.parse().ok()).ok_or_else(|| unfit(hint));
            }
        }
    }

    fn part(&mut self, length: i64) -> Result<Option<Range<usize>>, Failure> {
        if length == -1 {
            return Ok(None);
        }
        let fitting = usize::try_from(length).ok().filter(|length| *length <= MAX_HELD_BYTES / 2);
        self.take(fitting.ok_or_else(|| unfit(format_args!("{length} is not the length of a message; see --format")))?)
            .map(Some)
    }
}
