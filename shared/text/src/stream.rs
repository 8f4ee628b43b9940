//! A reader for input of any length, which drops a byte order mark and converts UTF-16 to UTF-8 as the input arrives.

use crate::encoding::undecodable;
use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8};
use std::io::{self, BufRead, ErrorKind, Read};

const BUFFER_BYTES: usize = 64 << 10;
const MARKS: [&[u8]; 3] = [b"\xef\xbb\xbf", b"\xff\xfe", b"\xfe\xff"];

/// A reader that drops a leading byte order mark, and turns UTF-16 that has one into UTF-8. Input without a mark passes
/// unchanged, so it may be binary.
pub struct TextStream<R> {
    reader: R,
    has_begun: bool,
    /// The decoder, if the input is UTF-16.
    decoder: Option<Decoder>,
    /// The line feeds that the decoder has produced so far.
    line_feeds: usize,
    /// Bytes that were read but not yet passed on or decoded.
    pending: Vec<u8>,
    buffer: Box<[u8]>,
    start: usize,
    end: usize,
}

impl<R: Read> TextStream<R> {
    /// Wraps a reader, without reading from it.
    pub fn new(reader: R) -> Self {
        let buffer = vec![0; BUFFER_BYTES].into();
        Self { reader, has_begun: false, decoder: None, line_feeds: 0, pending: Vec::new(), buffer, start: 0, end: 0 }
    }

    /// Reads more input into `pending`, but so little that it fits into the buffer after a conversion to UTF-8. Returns
    /// false at the end of the input.
    fn read_more(&mut self) -> io::Result<bool> {
        let count = self.reader.read(&mut self.buffer[..BUFFER_BYTES / 2])?;
        self.pending.extend_from_slice(&self.buffer[..count]);
        Ok(count > 0)
    }

    /// Reads the byte order mark, if the input has one. It waits for no more input than that takes.
    fn begin(&mut self) -> io::Result<()> {
        let may_grow = |start: &[u8]| MARKS.iter().any(|mark| mark.len() > start.len() && mark.starts_with(start));
        while may_grow(&self.pending) && self.read_more()? {}

        if let Some((encoding, mark_bytes)) = Encoding::for_bom(&self.pending) {
            self.pending.drain(..mark_bytes);
            self.decoder = (encoding != UTF_8).then(|| encoding.new_decoder_without_bom_handling());
        }
        self.has_begun = true;
        Ok(())
    }

    /// Fills the buffer, and returns the number of bytes in it.
    fn refill(&mut self) -> io::Result<usize> {
        if !self.has_begun {
            self.begin()?;
        }

        while self.decoder.is_some() {
            let is_last = self.pending.is_empty() && !self.read_more()?;
            let count = self.convert(is_last)?;
            if count > 0 || is_last {
                return Ok(count);
            }
        }

        if self.pending.is_empty() {
            return self.reader.read(&mut self.buffer);
        }
        std::mem::take(&mut self.pending).as_slice().read(&mut self.buffer)
    }

    /// Converts `pending` to UTF-8 in the buffer, and returns the number of bytes written.
    fn convert(&mut self, is_last: bool) -> io::Result<usize> {
        let Some(mut decoder) = self.decoder.take() else { return Ok(0) };
        let (result, used, count) =
            decoder.decode_to_utf8_without_replacement(&self.pending, &mut self.buffer, is_last);
        self.pending.drain(..used);
        self.line_feeds += self.buffer[..count].split(|&byte| byte == b'\n').count() - 1;

        if matches!(result, DecoderResult::Malformed(..)) {
            let problem = format!("line {}: {}", self.line_feeds + 1, undecodable(decoder.encoding()));
            return Err(io::Error::new(ErrorKind::InvalidData, problem));
        }

        // A decoder must not be used after the end of its input.
        self.decoder = (!is_last).then_some(decoder);
        Ok(count)
    }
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
    fn a_broken_character_is_refused_with_its_line() {
        for bytes in [&b"\xff\xfe\n\0\0\xd8a\0"[..], b"\xff\xfe\n\0a"] {
            let error = TextStream::new(Trickle(bytes)).read_to_end(&mut Vec::new()).unwrap_err();
            assert_eq!(error.to_string(), "line 2: it has bytes that are not UTF-16LE; save the file as UTF-8");
        }
    }

    #[test]
    fn input_without_a_mark_is_unchanged() {
        for bytes in [&b""[..], b"\0", b"\0\0\0\0\x01\r\n\xff", b"\xef\xbb"] {
            assert_eq!(all(Trickle(bytes)), bytes);
        }
    }
}
