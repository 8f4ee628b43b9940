//! The streaming input buffer and the batching output buffer of `encode` and `decode`.

use crate::failure::Failure;
use registrar_text::TextStream;
use std::fs::File;
use std::io::{ErrorKind, Read, Write};
use std::path::Path;

/// The limit on one piece of input that must be held in memory, such as a line or a block. A hex dump of the longest
/// message fits. The buffer may exceed it by one read before that is an error.
pub(crate) const MAX_HELD_BYTES: usize = 32 << 20;
/// The byte order mark of UTF-8. It can occur in the middle of the input, because joined files have one each.
pub(crate) const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
const CHUNK_BYTES: usize = 64 << 10;

/// The output of `encode` or `decode` that is not yet written to stdout.
#[derive(Default)]
pub(crate) struct OutputBuffer(pub(crate) Vec<u8>);

impl OutputBuffer {
    pub(crate) fn flush(&mut self) -> Result<(), Failure> {
        let mut stdout = std::io::stdout().lock();
        let written = stdout.write_all(&self.0).and_then(|()| stdout.flush());
        self.0.clear();
        Ok(written.map_err(|error| format!("cannot print the result: {error}"))?)
    }

    pub(crate) fn flush_if_full(&mut self) -> Result<(), Failure> {
        if self.0.len() >= 4 * CHUNK_BYTES { self.flush() } else { Ok(()) }
    }
}

/// The part of a file or of stdin that has arrived and is not yet used.
pub(crate) struct InputBuffer {
    pub(crate) name: String,
    reader: Box<dyn Read>,
    buffer: Vec<u8>,
    start: usize,
    /// Whether the input has ended.
    pub(crate) is_at_end: bool,
}

impl InputBuffer {
    /// Opens a file, or stdin for `-`. If the input `may_be_text`, a leading byte order mark decides its encoding.
    pub(crate) fn open(path: &Path, may_be_text: bool) -> Result<Self, Failure> {
        let (name, reader): (_, Box<dyn Read>) = if path == Path::new("-") {
            ("stdin".to_owned(), Box::new(std::io::stdin()))
        } else {
            let name = path.display().to_string();
            let file = File::open(path).map_err(|error| format!("{name}: {error}"))?;
            (name, Box::new(file))
        };
        let reader: Box<dyn Read> = if may_be_text { Box::new(TextStream::new(reader)) } else { reader };
        Ok(Self { name, reader, buffer: Vec::new(), start: 0, is_at_end: false })
    }

    pub(crate) fn bytes(&self) -> &[u8] {
        &self.buffer[self.start..]
    }

    pub(crate) fn consume(&mut self, length: usize) {
        self.start += length;
    }

    /// Reads more input into the buffer, and blocks until some arrives or the input ends. It flushes `out` first, so
    /// that the records of a live topic are shown at once.
    pub(crate) fn more(&mut self, out: &mut OutputBuffer) -> Result<(), Failure> {
        out.flush()?;
        self.buffer.drain(..std::mem::take(&mut self.start));
        let held = self.buffer.len();
        if held > MAX_HELD_BYTES {
            return Err(format!("{}: more than {MAX_HELD_BYTES} bytes in one piece", self.name).into());
        }
        // Callers search from the start again, so a long piece is doubled while the input keeps up.
        while self.read_chunk()? == CHUNK_BYTES && self.buffer.len() < (2 * held).min(MAX_HELD_BYTES) {}
        Ok(())
    }

    fn read_chunk(&mut self) -> Result<usize, Failure> {
        let end = self.buffer.len();
        self.buffer.resize(end + CHUNK_BYTES, 0);
        let count = loop {
            match self.reader.read(&mut self.buffer[end..]) {
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                read => break read.map_err(|error| format!("{}: {error}", self.name))?,
            }
        };
        self.buffer.truncate(end + count);
        self.is_at_end = count == 0;
        Ok(count)
    }

    /// Reads until at least `length` unused bytes are buffered. Returns false if the input ends before that.
    pub(crate) fn has(&mut self, length: usize, out: &mut OutputBuffer) -> Result<bool, Failure> {
        while self.bytes().len() < length && !self.is_at_end {
            self.more(out)?;
        }
        Ok(self.bytes().len() >= length)
    }

    /// Reads more input until `find` returns a length for the buffered bytes, and returns that length. If the input
    /// ends first, it returns the length of all that is left.
    pub(crate) fn until(
        &mut self,
        out: &mut OutputBuffer,
        find: impl Fn(&[u8]) -> Option<usize>,
    ) -> Result<usize, Failure> {
        loop {
            if let Some(length) = find(self.bytes()).or(self.is_at_end.then(|| self.bytes().len())) {
                return Ok(length);
            }
            self.more(out)?;
        }
    }

    /// Returns the offset after the line that begins at the offset `start`, including its LF, CRLF or CR. It reads more
    /// input as needed. A byte order mark ends a line too, and is not a part of it.
    pub(crate) fn line_end(&mut self, start: usize, out: &mut OutputBuffer) -> Result<usize, Failure> {
        let mut end = self.until(out, |bytes| {
            let first = start + bytes[start..].iter().position(|byte| !byte.is_ascii_graphic())?;
            (first..bytes.len())
                .find(|&at| matches!(bytes[at], b'\n' | b'\r') || bytes[at..].starts_with(BYTE_ORDER_MARK))
        })?;
        let text_end = end;
        // CRLF that was converted once more has two carriage returns.
        while end < text_end + 2 && self.bytes().get(end) == Some(&b'\r') {
            end += 1;
            self.has(end + 1, out)?;
        }
        Ok(if self.bytes().get(end) == Some(&b'\n') { end + 1 } else { end.min(text_end + 1) })
    }

    /// Skips white space, reads until the next JSON value is buffered, and returns its length in bytes. Returns `None`
    /// at the end of the input.
    pub(crate) fn next_json(&mut self, out: &mut OutputBuffer) -> Result<Option<usize>, Failure> {
        while self.has(1, out)? {
            match self.bytes() {
                [b' ' | b'\n' | b'\r' | b'\t', ..] => self.consume(1),
                bytes if bytes.starts_with(BYTE_ORDER_MARK) => self.consume(BYTE_ORDER_MARK.len()),
                _ => return self.until(out, registrar_codecs::json_length).map(Some),
            }
        }
        Ok(None)
    }
}
