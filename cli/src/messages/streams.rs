//! Files and stdin, which are read as their data arrives, and stdout.

use crate::failure::{Exit, Failure};
use serde_json::Value;
use std::fmt::Display;
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Write};
use std::path::Path;

/// Most bytes of a line, or of a file that is read at once. A dump of the longest message fits.
const MAX_READ_BYTES: u64 = 32 << 20;

pub(crate) struct Input {
    pub(crate) name: String,
    reader: BufReader<Box<dyn Read + Send>>,
}

impl Input {
    /// Opens a file, or stdin for `-`.
    pub(crate) fn open(path: &Path) -> Result<Self, Failure> {
        if path == Path::new("-") {
            return Ok(Self { name: "stdin".to_owned(), reader: BufReader::new(Box::new(std::io::stdin())) });
        }
        let name = path.display().to_string();
        let file = File::open(path).map_err(|error| format!("{name}: {error}"))?;
        Ok(Self { name, reader: BufReader::new(Box::new(file)) })
    }

    /// Returns the first bytes, and leaves them unread.
    pub(crate) fn start(&mut self) -> Result<&[u8], Failure> {
        Ok(self.reader.fill_buf().map_err(|error| format!("{}: {error}", self.name))?)
    }

    pub(crate) fn all(&mut self) -> Result<Vec<u8>, Failure> {
        self.bounded(|reader, bytes| reader.read_to_end(bytes))
    }

    /// Returns the next line; `None` at the end.
    pub(crate) fn line(&mut self) -> Result<Option<Vec<u8>>, Failure> {
        let line = self.bounded(|reader, bytes| reader.read_until(b'\n', bytes))?;
        Ok(Some(line).filter(|line| !line.is_empty()))
    }

    fn bounded(
        &mut self,
        read: fn(&mut dyn BufRead, &mut Vec<u8>) -> std::io::Result<usize>,
    ) -> Result<Vec<u8>, Failure> {
        let (mut reader, mut bytes) = (self.reader.by_ref().take(MAX_READ_BYTES + 1), Vec::new());
        read(&mut reader, &mut bytes).map_err(|error| format!("{}: {error}", self.name))?;
        if reader.limit() == 0 {
            return Err(format!("{}: more than {MAX_READ_BYTES} bytes in one piece", self.name).into());
        }
        Ok(bytes)
    }

    /// Returns the JSON values that follow each other.
    pub(crate) fn values(self) -> impl Iterator<Item = Result<Value, Failure>> {
        let values = serde_json::Deserializer::from_reader(self.reader).into_iter();
        values.map(move |value| Ok(value.map_err(|error| format!("{}: not JSON: {error}", self.name))?))
    }
}

/// Returns the failure for data that a codec refuses.
pub(crate) fn unfit(problem: impl Display) -> Failure {
    Exit::Finding.because(harmless(&problem.to_string()))
}

pub(crate) fn located(place: impl Display, failure: &Failure) -> Failure {
    failure.exit.because(format!("{place}: {failure}"))
}

pub(crate) fn print(bytes: &[u8]) -> Result<(), Failure> {
    let mut stdout = std::io::stdout();
    Ok(stdout
        .write_all(bytes)
        .and_then(|()| stdout.flush())
        .map_err(|error| format!("cannot print the answer: {error}"))?)
}

pub(crate) fn print_line(text: impl Display) -> Result<(), Failure> {
    print(harmless(&format!("{text}\n")).as_bytes())
}

/// Escapes the characters that a terminal would obey. JSON has those from U+007F on as they are, and keeps its meaning.
fn harmless(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match u8::try_from(character) {
            Ok(byte) if character.is_control() && byte != b'\n' => {
                escaped.extend(["\\u00", &registrar_codecs::hex::print(&[byte])]);
            }
            _ => escaped.push(character),
        }
    }
    escaped
}
