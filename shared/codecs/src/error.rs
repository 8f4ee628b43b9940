//! `CodecError`, which says why a message cannot be encoded or decoded, or why its schema cannot be used.

use registrar_text::shorten;
use std::fmt;

/// The length at which an error's text is cut. Libraries quote their input, which may have megabytes.
const MAX_QUOTED_CHARS: usize = 300;

pub(crate) type Result<T> = std::result::Result<T, CodecError>;

/// Why a message, a JSON value or a schema was refused, with the path to the faulty part if that is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CodecError {
    problem: String,
    /// The member names and array indexes that lead to the faulty part of the value, the innermost first.
    path: Vec<String>,
    cause: Cause,
}

/// The kinds of `CodecError` that a caller may want to handle differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    Other,
    CutOff,
    Syntax,
    AvroJson,
    MapEntries,
    /// A string is no valid decimal as digits, but is one as raw bytes, as Avro's standard JSON form writes decimals.
    /// Another branch of a union may still accept the string.
    DecimalBytes,
}

impl CodecError {
    /// Whether the error is that the input ended in the middle of a message, so that reading more bytes may help.
    pub fn is_cut_off(&self) -> bool {
        self.cause == Cause::CutOff
    }

    /// Whether the error is that the input is not valid JSON text, as opposed to JSON that does not fit the schema.
    pub fn is_syntax(&self) -> bool {
        self.cause == Cause::Syntax
    }

    /// Whether encoding may succeed once [`JsonOptions::avro_json`](crate::JsonOptions::avro_json) says which JSON form
    /// of Avro the input has.
    pub fn needs_avro_json(&self) -> bool {
        matches!(self.cause, Cause::AvroJson | Cause::DecimalBytes)
    }

    /// Whether decoding may succeed once [`JsonOptions::map_entries`](crate::JsonOptions::map_entries) says how the
    /// producer counts nested Protobuf messages in its message indexes.
    pub fn needs_map_entries(&self) -> bool {
        self.cause == Cause::MapEntries
    }

    /// Whether the error is that the user must first choose between Avro's plain and standard JSON forms. The encoder
    /// then tries no other branch of a union.
    pub(crate) fn is_undecided(&self) -> bool {
        self.cause == Cause::AvroJson
    }

    pub(crate) fn caused(self, cause: Cause) -> Self {
        Self { cause, ..self }
    }

    #[cold]
    pub(crate) fn new(problem: impl fmt::Display) -> Self {
        Self { problem: shorten(&problem.to_string(), MAX_QUOTED_CHARS), path: Vec::new(), cause: Cause::Other }
    }

    pub(crate) fn of_schema(problem: impl fmt::Display) -> Self {
        Self::new(format_args!("the schema cannot be used for messages: {problem}"))
    }

    /// Adds `member`, a name or an array index, as the outermost step of the error's path.
    pub(crate) fn within(mut self, member: &str) -> Self {
        self.path.push(shorten(member, MAX_QUOTED_CHARS));
        self
    }

    /// Puts `effect` and a colon in front of the error's text.
    pub(crate) fn prefixed(self, effect: &str) -> Self {
        Self { problem: format!("{effect}: {}", self.problem), ..self }
    }

    /// Whether the error's path contains the names in `members` in this order, outermost first. It may have others too.
    pub(crate) fn lies_within<'a>(&self, members: impl IntoIterator<Item = &'a str>) -> bool {
        let mut path = self.path.iter().rev();
        members.into_iter().all(|member| path.any(|step| step == member))
    }

    pub(crate) fn depth(&self) -> usize {
        self.path.len()
    }
}

impl fmt::Display for CodecError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.problem)?;
        if !self.path.is_empty() {
            f.write_str(", at ")?;
        }
        self.path.iter().rev().try_for_each(|member| write!(f, "/{member}"))
    }
}

impl std::error::Error for CodecError {}
