//! Extends an existing schema with optional fields for what JSON samples or a SQL table have and the schema lacks. Its
//! existing fields are not changed.

mod avro;
mod json;
mod proto_text;
mod protobuf;

use super::observed::{JsonKind, ObservedType, shown};
use super::{Inferred, Samples};
use crate::Codec;
use crate::error::{CodecError, Result};
use crate::text::numbers;
use registrar_formats::NamedText;
use registrar_model::SchemaType;
use serde_json::Value;
use std::collections::BTreeMap;

/// An existing schema, to which fields are to be added for new members of JSON samples or new columns of a table.
#[derive(Clone, Copy, Debug)]
pub struct LatestSchema<'a> {
    /// The schema's format: Avro, Protobuf or JSON Schema.
    pub schema_type: SchemaType,
    /// The text of the schema to extend.
    pub text: &'a str,
}

/// A schema after the fields that it lacked for some samples or a SQL table were added, with notes on the changes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Extended {
    /// The extended schema. Avro and JSON Schema are indented anew, with their numbers spelled as before. A Protobuf
    /// schema keeps its layout.
    pub text: String,
    /// Sentences for the user: the new fields, the parts that were left as they are, and any guesses or warnings.
    pub notes: Vec<String>,
}

impl LatestSchema<'_> {
    /// Adds an optional field for each object member that the JSON samples have and the schema lacks. It fails if a
    /// sample's value has a JSON type that its existing field does not allow.
    pub fn with_samples(self, samples: &Samples) -> Result<Extended> {
        if self.schema_type == SchemaType::Protobuf {
            return self.with_messages(samples, &[], None, &[]);
        }
        let extend = if self.schema_type == SchemaType::Avro { avro::with_samples } else { json::with_samples };
        self.changed(|schema| extend(schema, samples.top()?))
    }

    /// Extends a Protobuf schema with the fields that the JSON samples have and it lacks. Create `samples` with the
    /// schema type Avro, which has the same rules for names. `references` and `message_type` are as for a [`Codec`].
    /// `versions` are the texts of the subject's versions, whose field numbers are not used again.
    pub fn with_messages(
        self,
        samples: &Samples,
        references: &[NamedText],
        message_type: Option<&str>,
        versions: &[String],
    ) -> Result<Extended> {
        let codec = Codec::new(self.schema_type, self.text, references)?;
        let codec = codec.as_protobuf().ok_or_else(|| CodecError::new("only Protobuf has message types"))?;
        let extended = protobuf::with_samples(self.text, codec, message_type, versions, samples.top()?)?;
        Codec::new(self.schema_type, &extended.text, references)
            .map_err(|error| error.prefixed("with the new fields"))?;
        Ok(extended)
    }

    /// Extends an Avro record with an optional field for each column of the SQL `table` that it lacks.
    pub fn with_table(self, table: &Inferred) -> Result<Extended> {
        if self.schema_type != SchemaType::Avro {
            return Err(CodecError::new("a table can only extend an Avro record"));
        }
        self.changed(|schema| Ok([table.notes.clone(), avro::with_columns(schema, &table.schema)?].concat()))
    }

    fn changed(self, change: impl FnOnce(&mut Value) -> Result<Vec<String>>) -> Result<Extended> {
        let unreadable = |error| CodecError::new(format_args!("the schema is not JSON: {error}"));
        let mut schema = serde_json::from_str(&numbers::quoted(self.text, |_| true)).map_err(unreadable)?;
        let notes = change(&mut schema)?;
        Ok(Extended { text: numbers::unquoted(&format!("{schema:#}")), notes })
    }
}

/// The members that the samples have and the schema lacks. A key is the type to extend (its JSON pointer or full name)
/// and the member's name. A value is the first path at which the samples have the member, and what was seen in it.
/// Several paths of the samples may belong to one type.
#[derive(Default)]
struct Additions(BTreeMap<(String, String), (String, ObservedType)>);

impl Additions {
    fn add(&mut self, pointer: &str, name: &str, path: String, observed: &ObservedType) {
        let (_, all) = self.0.entry((pointer.to_owned(), name.to_owned())).or_insert((path, ObservedType::default()));
        all.merge(observed.clone());
    }
}

fn added(path: &str) -> String {
    format!("{path} is added as optional")
}

fn missing(path: &str) -> String {
    format!("{path} stays required, although a sample lacks it")
}

fn not_compared(path: &str, why: &str) -> String {
    format!("{} is left as it is, because {why}", shown(path))
}

fn misfit(path: &str, kind: JsonKind) -> CodecError {
    let place = shown(path);
    let kind = kind.name();
    CodecError::new(format_args!("the latest version allows no {kind} for {place}, and only new fields can be added"))
}
