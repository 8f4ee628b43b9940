//! The text of a schema, and the schema once its references are found.

use crate::failure::{Exit, Failure};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use registrar_api::SchemaReference;
use registrar_formats::review::{Outline, outline};
use registrar_formats::{NamedText, Schema, SchemaError, Strictness, parse};
use registrar_model::SchemaType;
use serde_json::{Value, json};
use std::path::Path;

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct TypeFlag {
    /// Language of a file; in a folder, the only language to read [default: by .avsc, .proto or .json]
    #[arg(long = "type", value_name = "TYPE", ignore_case = true, value_parser = type_parser())]
    pub(super) schema_type: Option<SchemaType>,
}

#[derive(Clone)]
pub(crate) struct SchemaText {
    /// The origin, as the user would write it.
    pub(crate) label: String,
    pub(crate) schema_type: SchemaType,
    pub(super) text: String,
}

/// A schema with the texts of all its references, dependencies first.
#[derive(Clone)]
pub(crate) struct LinkedSchema {
    pub(crate) own: SchemaText,
    pub(super) references: Vec<NamedText>,
}

fn type_parser() -> impl TypedValueParser<Value = SchemaType> {
    PossibleValuesParser::new(["avro", "protobuf", "json"])
        .try_map(|name| SchemaType::parse(&name.to_uppercase()).ok_or("not a type"))
}

pub(super) fn type_by_extension(path: &Path) -> Option<SchemaType> {
    match path.extension()?.to_str()? {
        "avsc" => Some(SchemaType::Avro),
        "proto" => Some(SchemaType::Protobuf),
        "json" => Some(SchemaType::Json),
        _ => None,
    }
}

/// Reads a file that a checkout names, by a link or an import. It must be a schema file: the errors of a parser quote the text, so
/// a pull request could otherwise print a secret of the job that checks it.
pub(super) fn read_schema_file(path: &Path) -> std::io::Result<String> {
    let real = path.canonicalize()?;
    if type_by_extension(&real).is_none() {
        return Err(std::io::Error::other(format!("{} is no .avsc, .proto or .json file", real.display())));
    }
    std::fs::read_to_string(real)
}

impl TypeFlag {
    pub(super) fn of(self, path: &Path) -> Result<SchemaType, Failure> {
        let unknown =
            || Exit::Usage.because(format!("{} is no .avsc, .proto or .json file; give --type", path.display()));
        self.schema_type.or_else(|| type_by_extension(path)).ok_or_else(unknown)
    }
}

impl SchemaText {
    /// Reads a file, or stdin for `-`.
    pub(crate) fn read(path: &Path, language: TypeFlag) -> Result<Self, Failure> {
        let label = path.display().to_string();
        let text = match type_by_extension(path) {
            Some(_) => read_schema_file(path),
            None if label == "-" => std::io::read_to_string(std::io::stdin()),
            None => std::fs::read_to_string(path),
        };
        let text = text.map_err(|error| format!("cannot read {label}: {error}"))?;
        Ok(Self { label, schema_type: language.of(path)?, text })
    }

    /// Returns the body of a request. Defaults are left out, since old registries refuse members that they do not know.
    pub(crate) fn request(&self, references: &[SchemaReference<'_>]) -> Value {
        let mut body = json!({"schema": self.text});
        if self.schema_type != SchemaType::Avro {
            body["schemaType"] = self.schema_type.name().into();
        }
        if !references.is_empty() {
            body["references"] = json!(references);
        }
        body
    }
}

impl LinkedSchema {
    /// Parses by the rules for stored schemas.
    pub(crate) fn parsed(&self) -> Result<Schema, Failure> {
        parse(self.own.schema_type, &self.own.text, &self.references, Strictness::Existing)
            .map_err(|error| self.invalid(&error))
    }

    /// Parses by the rules of a registration.
    pub(crate) fn validated(&self) -> Result<Schema, SchemaError> {
        let schema = parse(self.own.schema_type, &self.own.text, &self.references, Strictness::New)?;
        schema.validate(false)?;
        Ok(schema)
    }

    pub(crate) fn outline(&self) -> Result<Outline, Failure> {
        outline(&self.parsed()?).map_err(|error| self.invalid(&error))
    }

    pub(crate) fn has_texts_of(&self, other: &Self) -> bool {
        self.own.text == other.own.text && self.references == other.references
    }

    pub(crate) fn invalid(&self, error: &SchemaError) -> Failure {
        format!("{} is no valid {} schema: {error}", self.own.label, self.own.schema_type.name()).into()
    }
}
