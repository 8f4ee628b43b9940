//! Writes the log to stderr, without the control characters that a terminal would obey.

use std::io::{self, Write};

/// Stderr without the control characters that a terminal would obey. Log lines quote names that clients have chosen.
pub(super) struct PrintableStderr;

impl Write for PrintableStderr {
    /// Writes a log line to stderr in printable form. The log writes whole lines, so no character is split.
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        io::stderr().write_all(registrar_text::printable(&String::from_utf8_lossy(line)).as_bytes())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stderr().flush()
    }
}
