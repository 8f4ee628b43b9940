//! A reader for input of any length, which drops a byte order mark and converts UTF-16 to UTF-8 as the input arrives.

use std::io::{self, BufRead, ErrorKind, Read};

const BUFFER_BYTES: usize = 64 << 10;
const UTF8_MARK: &[u8] = b"\xef\xbb\xbf";
const UTF32_MARKS: [&[u8]; 2] = [b"\xff\xfe\0\0", b"\0\0\xfe\xff"];

#[derive(Clone, Copy)]
enum Encoding {
    Undecided,
    Unchanged,
    Utf16(fn([u8; 2]) -> u16),
}

/// A reader that drops a leading byte order mark, and turns UTF-16 that has one into UTF-8. It fails for UTF-32. Input
/// without a mark passes unchanged, so it may be binary.
pub struct TextStream<R> {
    reader: R,
    encoding: Encoding,
    /// Bytes that were read but not yet passed on, such as the start of a byte order mark or of a UTF-16 character.
    pending: Vec<u8>,
    buffer: Box<[u8]>,
    start: usize,
    end: usize,
}

impl<R: Read> TextStream<R> {
    /// Wraps a reader, without reading from it.
    pub fn new(reader: R) -> Self {
        let buffer = vec![0; BUFFER_BYTES].into();
        Self { reader, encoding: Encoding::Undecided, pending: Vec::new(), buffer, start: 0, end: 0 }
    }

    /// Reads more input into `pending`, but so little that it fits into the buffer after a conversion to UTF-8. Returns
    /// false at the end of the input.
    fn read_more(&mut self) -> io::Result<bool> {
        let count = self.reader.read(&mut self.buffer[..BUFFER_BYTES / 2])?;
        self.pending.extend_from_slice(&self.buffer[..count]);
        Ok(count > 0)
    }

    fn decide(&mut self) -> io::Result<()> {
        let marks = [UTF8_MARK, UTF32_MARKS[0], UTF32_MARKS[1], b"\xfe\xff"];
        let may_grow = |start: &[u8]| marks.iter().any(|mark| mark.len() > start.len() && mark.starts_with(start));
        while may_grow(&self.pending) && self.read_more()? {}
        if UTF32_MARKS.iter().any(|mark| self.pending.starts_with(mark)) {
            return Err(io::Error::new(ErrorKind::InvalidData, "it is UTF-32; save the file as UTF-8"));
        }
        let (encoding, mark_bytes) = match self.pending[..] {
            [0xff, 0xfe, ..] => (Encoding::Utf16(u16::from_le_bytes), 2),
            [0xfe, 0xff, ..] => (Encoding::Utf16(u16::from_be_bytes), 2),
            _ => (Encoding::Unchanged, if self.pending.starts_with(UTF8_MARK) { UTF8_MARK.len() } else { 0 }),
        };
        self.pending.drain(..mark_bytes);
        self.encoding = encoding;
        Ok(())
    }

    /// Fills the buffer, and returns the number of bytes in it.
    fn refill(&mut self) -> io::Result<usize> {
        match self.encoding {
            Encoding::Undecided => self.decide().and_then(|()| self.refill()),
            Encoding::Unchanged if self.pending.is_empty() => self.reader.read(&mut self.buffer),
            Encoding::Unchanged => std::mem::take(&mut self.pending).as_slice().read(&mut self.buffer),
            Encoding::Utf16(unit) => loop {
                let count = self.convert(unit)?;
                if count > 0 {
                    return Ok(count);
                }
                if !self.read_more()? {
                    return if self.pending.is_empty() { Ok(0) } else { Err(broken_utf16()) };
                }
            },
        }
    }

    /// Converts the complete UTF-16 characters in `pending` to UTF-8 in the buffer, and returns the number of bytes
    /// written.
    fn convert(&mut self, unit: fn([u8; 2]) -> u16) -> io::Result<usize> {
        let mut pairs = self.pending.as_chunks::<2>().0;
        if let Some((&last, others)) = pairs.split_last()
            && (0xd800..0xdc00).contains(&unit(last))
        {
            pairs = others;
        }
        let mut count = 0;
        for character in char::decode_utf16(pairs.iter().copied().map(unit)) {
            count += character.map_err(|_| broken_utf16())?.encode_utf8(&mut self.buffer[count..]).len();
        }
        let used = pairs.len() * 2;
        self.pending.drain(..used);
        Ok(count)
    }
}

fn broken_utf16() -> io::Error {
    io::Error::new(ErrorKind::InvalidData, "it begins as UTF-16, but has a broken character; save the file as UTF-8")
}

impl<R: Read> BufRead for TextStream<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.start == self.end {
            (self.start, self.end) = (0, self.refill()?);
        }
        Ok(&self.buffer[self.start..self.end])
    }

    fn consume(&mut self, count: usize) {
        self.start = self.end.min(self.start + count);
    }
}

impl<R: Read> Read for TextStream<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let count = self.fill_buf()?.read(into)?;
        self.consume(count);
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Trickle<'a>(&'a [u8]);

    impl Read for Trickle<'_> {
        fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
            self.0.read(&mut into[..1])
        }
    }

    fn all(reader: impl Read) -> Vec<u8> {
        let mut bytes = Vec::new();
        TextStream::new(reader).read_to_end(&mut bytes).unwrap();
        bytes
    }

    #[test]
    fn characters_may_be_split_between_reads() {
        let text = "€𝄞a".repeat(20_000);
        let saved: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(all(&saved[..]), text.as_bytes());
        assert_eq!(all(Trickle(&saved)), text.as_bytes());
        assert_eq!(all(Trickle("\u{feff}a".as_bytes())), b"a");
    }

    #[test]
    fn input_without_a_mark_is_unchanged() {
        for bytes in [&b""[..], b"\0", b"\0\0\0\0\x01\r\n\xff", b"\xef\xbb"] {
            assert_eq!(all(Trickle(bytes)), bytes);
        }
    }
}
