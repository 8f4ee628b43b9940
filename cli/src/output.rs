//! What commands print: answers on stdout, notes on stderr.

use crate::failure::Failure;
use clap::ValueEnum;
pub(crate) use registrar_text::date_time;
use registrar_text::printable;
use serde_json::Value;
use std::io::{IsTerminal, Write};

pub(crate) use registrar_client::plain;

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Output {
    #[value(alias = "text")]
    Table,
    Json,
}

impl Output {
    /// Whether the output is text on a terminal. Scripts rely on piped output, so extra details are shown only then.
    pub(crate) fn is_for_person(self) -> bool {
        matches!(self, Self::Table) && std::io::stdout().is_terminal()
    }

    /// Prints a result as JSON or as text. Any failure to write is an error, even a closed pipe, since a new API key is
    /// shown only once.
    pub(crate) fn print(self, answer: &Value, text: &str) -> Result<(), Failure> {
        let written = match self {
            Self::Table => writeln!(std::io::stdout(), "{}", printable(text)),
            Self::Json => writeln!(std::io::stdout(), "{}", printable(&format!("{answer:#}"))),
        };
        written.map_err(|error| format!("cannot print the result: {error}").into())
    }

    /// Prints names or numbers, one on each line, or with `--output json` as a JSON array.
    pub(crate) fn list(self, items: Vec<impl Into<Value>>) -> Result<(), Failure> {
        let items: Vec<Value> = items.into_iter().map(Into::into).collect();
        let text = lines(items.iter().map(plain));
        self.show(&items.into(), &text)
    }

    /// Prints a result as JSON or as text. A closed pipe is no error, so use it only for a result that the user can get
    /// again. An empty text prints nothing, except "nothing found" for a list on a terminal.
    pub(crate) fn show(self, answer: &Value, text: &str) -> Result<(), Failure> {
        match self {
            Self::Table if text.is_empty() && answer.is_array() && self.is_for_person() => {
                write_out(b"nothing found\n")
            }
            Self::Table if text.is_empty() => Ok(()),
            Self::Table => write_out(format!("{text}\n").as_bytes()),
            Self::Json => write_out(printable(&format!("{answer:#}\n")).as_bytes()),
        }
    }

    /// Prints a result as [`Self::show`] does, but keeps the text's colour codes. The caller must have removed control
    /// characters from all that it quotes, with [`lines`].
    pub(crate) fn show_coloured(self, response: &Value, text: &str) -> Result<(), Failure> {
        match self {
            Self::Table if !text.is_empty() => write_unescaped(format!("{text}\n").as_bytes()),
            _ => self.show(response, text),
        }
    }
}

/// Writes to stdout. A file or pipe gets the exact bytes. For a terminal, control characters other than line feeds and
/// tabs are escaped.
pub(crate) fn write_out(bytes: &[u8]) -> Result<(), Failure> {
    if std::io::stdout().is_terminal() {
        return write_unescaped(printable(&String::from_utf8_lossy(bytes)).as_bytes());
    }
    write_unescaped(bytes)
}

/// Writes bytes to stdout as they are. A pipe that its reader has closed, as `head` does, is no failure.
pub(crate) fn write_unescaped(bytes: &[u8]) -> Result<(), Failure> {
    match std::io::stdout().write_all(bytes) {
        Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => {
            Err(format!("cannot print the result: {error}").into())
        }
        _ => Ok(()),
    }
}

/// Joins texts with line feeds, and replaces each control character within them by a space, so that none can steer a
/// terminal.
pub(crate) fn lines(lines: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    lines.into_iter().map(|line| line.as_ref().replace(char::is_control, " ")).collect::<Vec<_>>().join("\n")
}

/// Formats the named members of a JSON object as a table of names and values. Missing and null members are left out.
pub(crate) fn facts<'a>(object: &Value, names: impl IntoIterator<Item = &'a str>) -> String {
    let present = names.into_iter().filter(|&name| !object[name].is_null());
    table(&present.map(|name| [lines([name]), plain(&object[name])]).collect::<Vec<_>>())
}

/// Writes `text` to stderr as one line that begins with `registrar:`.
pub(crate) fn note(text: &str) {
    write_err(&format!("registrar: {}", printable(&lines([text]))));
}

/// Writes a line to stderr for each warning in the `Warning` headers of a response.
pub(crate) fn note_warnings(headers: &http::HeaderMap) {
    for text in warning_texts(headers) {
        note(&format!("warning: {text}"));
    }
}

/// Returns the text of each warning in the `Warning` headers of a response.
pub(crate) fn warning_texts(headers: &http::HeaderMap) -> Vec<&str> {
    let mut texts = Vec::new();
    for value in headers.get_all(http::header::WARNING).iter().filter_map(|value| value.to_str().ok()) {
        // One header may have several warnings, each with its text in quotes.
        if value.contains('"') {
            texts.extend(value.split('"').skip(1).step_by(2));
        } else {
            texts.push(value);
        }
    }
    texts
}

/// Writes a line to stderr that must not be missed although the command succeeds. On a terminal it is highlighted.
pub(crate) fn alert(text: &str) {
    if !std::io::stderr().is_terminal() {
        return note(text);
    }
    let (start, end) = if allows_colours() { ("\x1b[1;33m", "\x1b[0m") } else { ("", "") };
    write_err(&format!("\n{start}WARNING: {}{end}", printable(&lines([text]))));
}

/// Writes `text` and a line feed to stderr. The caller must have removed unwanted control characters. A failure is
/// ignored, since it cannot be reported.
pub(crate) fn write_err(text: &str) {
    let _ = writeln!(std::io::stderr(), "{text}");
}

pub(crate) fn allows_colours() -> bool {
    std::env::var_os("NO_COLOR").is_none_or(|set| set.is_empty())
}

/// Joins the items of `findings`, one on each line, and appends `summary` as the last line.
pub(crate) fn listed(findings: &[impl ToString], summary: &str) -> String {
    findings.iter().map(ToString::to_string).chain([summary.to_owned()]).collect::<Vec<_>>().join("\n")
}

/// Returns rows as aligned columns.
pub(crate) fn table<const N: usize>(rows: &[[String; N]]) -> String {
    let widths: [usize; N] =
        std::array::from_fn(|column| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0));
    let line = |row: &[String; N]| {
        let cells =
            row.iter().zip(widths).map(|(cell, width)| cell.clone() + &" ".repeat(width - cell.chars().count()));
        cells.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    rows.iter().map(line).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn times_are_in_utc_and_end_with_the_year_9999() {
        assert_eq!(date_time(1_706_749_323_999).unwrap(), "2024-02-01T01:02:03Z");
        assert_eq!(date_time(u64::MAX), None);
    }

    #[test]
    fn columns_are_aligned_and_cannot_control_the_terminal() {
        let rows = [[json!(["ä", 1]), json!([])], [json!(null), json!("a\u{1b}[2J\nb")]];
        assert_eq!(table(&rows.map(|row| row.each_ref().map(plain))), "ä,1  -\n-    a [2J b");
    }
}
