//! Guesses why a Kafka message cannot be decoded, for the hints in error messages.

use super::records::WrittenAs;
use crate::failure::Failure;
use crate::terminal::Terminal;
use clap::ValueEnum;
use registrar_client::Reporter;
use registrar_codecs::{Guess, after_tombstone};
use registrar_explain::REGISTRY_FLAGS;
use registrar_text::Command;

/// The length of the wire format's prefix if it names the schema by guid: one magic byte and 16 bytes of the guid.
const GUID_PREFIX_BYTES: usize = 17;
pub(super) const REPLACED: &str = "it was probably converted to UTF-8 text, which has put U+FFFD (EF BF BD) in place of other bytes; read the record again as bytes";
pub(super) const WIDENED: &str =
    "it was probably converted from Latin-1 to UTF-8 text; iconv -f UTF-8 -t LATIN1 undoes that";

/// The name and format of the input that `decode` is reading, for the hints in its errors.
#[derive(Clone)]
pub(crate) struct Origin {
    pub(crate) file: String,
    pub(crate) format: WrittenAs,
}

pub(super) fn because(failure: &Failure, cause: impl std::fmt::Display) -> Failure {
    failure.kind.because(format!("{failure}; {cause}"))
}

impl Origin {
    /// Appends a guess at what `bytes` really are, if there is one, to the error for input that could not be decoded.
    pub(super) fn guessed(&self, failure: Failure, bytes: &[u8]) -> Failure {
        // Avro without a prefix often begins with these bytes too, for null, false and true.
        let is_unlikely_prefix =
            matches!(bytes, [0, 1..=255, ..]) || (bytes.first() == Some(&1) && bytes.len() < GUID_PREFIX_BYTES);
        match Guess::of(bytes).or(is_unlikely_prefix.then_some(Guess::BareAvro)) {
            Some(guess @ (Guess::BareAvro | Guess::BareProtobuf)) => {
                because(&failure, format_args!("{guess}: {}", self.bare_command()))
            }
            Some(guess) => because(&failure, guess),
            None => failure,
        }
    }

    pub(super) fn read_as(&self, format: WrittenAs) -> Self {
        Self { format, ..self.clone() }
    }

    fn bare_command(&self) -> Command {
        let mut command = Command::new("decode", &[&self.file]).flags(["--bare"]);
        if let Some(format) = self.format.to_possible_value() {
            command = command.flag("--format", format.get_name());
        }
        let schema = Terminal::Normal.given_flags(&["--id", "--guid", "--subject", "--version"]);
        command = if schema.is_empty() { command.flag("--id", "N") } else { command.flags(schema) };
        command.flags(Terminal::Normal.given_flags(&REGISTRY_FLAGS))
    }
}

/// Whether the input starts with a line feed and looks like a Protobuf message without a prefix. That byte can be an
/// empty record, but it is also the tag of Protobuf's field 1 if that is a string or a message.
pub(super) fn is_protobuf_after_line_feed(input: &[u8]) -> bool {
    if !input.starts_with(b"\n") {
        return false;
    }
    let rest = std::iter::successors(Some(input), |bytes| after_tombstone(bytes)).last().unwrap_or(input);
    let begins_record = match rest {
        []
        | [0, 0, ..]
        | [3, 0 | 5, ..]
        | [b'0', b'0'..=b'3', ..]
        | [b'A', b'A' | b'Q' | b'w', ..]
        | [b'{', b'"' | b'\n', ..] => true,
        [1, first, ..] => rest.len() >= GUID_PREFIX_BYTES && !first.is_ascii_alphanumeric(),
        _ => false,
    };
    !begins_record && Guess::of(input) == Some(Guess::BareProtobuf)
}

/// Reverses a conversion from Latin-1 to UTF-8. Returns `None` if the bytes are ASCII, or cannot have come from one.
pub(super) fn undo_latin1_conversion(bytes: &[u8]) -> Option<Vec<u8>> {
    if bytes.is_ascii() {
        return None;
    }
    str::from_utf8(bytes).ok()?.chars().map(|letter| u8::try_from(letter).ok()).collect()
}
