//! The error of a serializer or deserializer: why it cannot be created, or cannot write or read a Kafka record.

use registrar_codecs::CodecError;
use registrar_model::SchemaType;
use std::fmt;

/// Why a serializer or deserializer could not be created, or could not write or read a Kafka record.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// A call of the registry has failed or was refused, or its client could not be set up. The inner error says
    /// whether another attempt may help.
    Registry(registrar_client::Failure),
    /// The record has no valid schema id or guid in Confluent's wire format, in its prefix or its schema header.
    Frame(CodecError),
    /// The schema is invalid, or cannot be used with the chosen options. Holds the reason.
    Schema(String),
    /// The registered schema has another format than the serializer or deserializer. Holds the schema's format.
    Format(SchemaType),
    /// The schema's rule set has rules that would have to run, such as one that encrypts fields, and this crate runs no
    /// rules. Holds their names.
    Rules(Vec<String>),
    /// The value to serialize, or the bytes to deserialize, do not fit the schema or the Rust type. Holds the reason.
    Data(String),
}

impl Error {
    pub(crate) fn schema(why: impl fmt::Display) -> Self {
        Self::Schema(why.to_string())
    }

    pub(crate) fn data(why: impl fmt::Display) -> Self {
        Self::Data(why.to_string())
    }
}

/// Runs a library's code on untrusted input, and turns its error or panic into the error that `kind` builds.
#[cfg(any(feature = "avro", feature = "protobuf"))]
pub(crate) fn guarded<T, E: fmt::Display>(
    kind: fn(String) -> Error,
    work: impl FnOnce() -> Result<T, E>,
) -> Result<T, Error> {
    let done = std::panic::catch_unwind(std::panic::AssertUnwindSafe(work));
    done.map_err(|_| kind("the library has panicked".to_owned()))?.map_err(|error| kind(error.to_string()))
}

impl From<registrar_client::Failure> for Error {
    fn from(error: registrar_client::Failure) -> Self {
        Self::Registry(error)
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Registry(error) => error.fmt(f),
            Self::Frame(error) => error.fmt(f),
            Self::Schema(why) | Self::Data(why) => f.write_str(why),
            Self::Format(found) => write!(f, "the schema is {}, which needs another serializer", found.name()),
            Self::Rules(names) => write!(f, "the schema has rules that cannot be run here: {}", names.join(", ")),
        }
    }
}

impl std::error::Error for Error {}
