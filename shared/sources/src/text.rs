//! The text of a schema, and the schema once its references are found.

use crate::invalid::InvalidText;
use registrar_api::SchemaReference;
use registrar_client::Error;
use registrar_formats::review::{Links, Lint, Outline, ineffective_attributes, links, outline};
use registrar_formats::{NamedText, Schema, Strictness, parse};
use registrar_model::SchemaType;
use serde_json::{Value, json};
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// A schema in the form that a registry takes.
pub struct SchemaText {
    /// The origin, as the user would write it.
    pub label: String,
    /// The language.
    pub schema_type: SchemaType,
    pub(crate) text: String,
    /// A text with bad syntax has none. The parser reports it if the text is used.
    pub(crate) links: Links,
    /// `None` for a registered schema.
    pub(crate) file: Option<Rc<SourceFile>>,
    /// The full name of the type, in a file that has several.
    pub(crate) member: Option<String>,
    /// Why the file gives no text.
    pub(crate) fault: Option<InvalidText>,
}

/// A file as its author wrote it.
pub(crate) struct SourceFile {
    pub(crate) path: PathBuf,
    pub(crate) label: String,
    pub(crate) text: String,
}

/// A schema with the texts of all its references, dependencies first.
#[derive(Clone)]
pub struct LinkedSchema {
    /// The schema itself.
    pub own: Rc<SchemaText>,
    pub(crate) references: Vec<NamedText>,
    /// Those of the references that come from files.
    pub(crate) files: Vec<Rc<SchemaText>>,
    /// Its own references as a request names them, if they are registered.
    pub(crate) registered: Vec<SchemaReference<'static>>,
}

impl SchemaText {
    pub(crate) fn new(label: String, schema_type: SchemaType, text: String) -> Self {
        let links = links(schema_type, &text).unwrap_or_default();
        Self { label, schema_type, text, links, file: None, member: None, fault: None }
    }

    pub(crate) fn path(&self) -> &Path {
        self.file.as_ref().map_or(Path::new(""), |file| &file.path)
    }

    /// Tells the schemas of files apart, however often a file is read.
    pub(crate) fn identity(&self) -> (PathBuf, Option<String>) {
        (self.path().to_owned(), self.member.clone())
    }

    /// Returns whether the text is another than the file's, as for IDL and YAML.
    pub(crate) fn is_converted(&self) -> bool {
        self.file.as_ref().is_some_and(|file| file.text != self.text)
    }

    /// Returns the full name of an Avro record, enum or fixed type.
    pub(crate) fn record_name(&self) -> Option<&str> {
        if self.schema_type != SchemaType::Avro
            || crate::input::json::read(&self.text).is_ok_and(|json| json.root().get("name").is_none())
        {
            return None;
        }
        self.links.defined.first().map(String::as_str)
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
    pub(crate) fn new(own: Rc<SchemaText>, references: Vec<NamedText>) -> Self {
        Self { own, references, files: Vec::new(), registered: Vec::new() }
    }

    pub(crate) fn file_of(&self, reference: &str) -> Option<&SchemaText> {
        let text = &self.references.iter().find(|one| one.name == reference)?.text;
        self.files
            .iter()
            .filter(|file| file.text == *text)
            .min_by_key(|file| !file.path().ends_with(reference))
            .map(Rc::as_ref)
    }
    pub(crate) fn read(&self, strictness: Strictness) -> Result<Schema, InvalidText> {
        let SchemaText { schema_type, text, fault, .. } = &*self.own;
        fault.clone().map_or(Ok(()), Err)?;
        Ok(parse(*schema_type, text, &self.references, strictness)?)
    }

    /// Parses by the rules for stored schemas.
    pub fn parsed(&self) -> Result<Schema, Error> {
        self.read(Strictness::Existing).map_err(|error| self.invalid(&error))
    }

    /// Parses by the rules of a registration.
    pub fn validated(&self) -> Result<Schema, InvalidText> {
        let schema = self.read(Strictness::New)?;
        schema.validate(false)?;
        Ok(schema)
    }

    /// Returns the types and fields.
    pub fn outline(&self) -> Result<Outline, Error> {
        outline(&self.parsed()?).map_err(|error| self.invalid(&error))
    }

    /// Returns the attributes of an Avro text that have no effect.
    pub fn ineffective_attributes(&self) -> Vec<Lint> {
        if self.own.schema_type == SchemaType::Avro {
            ineffective_attributes(&self.own.text, usize::MAX)
        } else {
            Vec::new()
        }
    }

    /// Returns whether both have the same text and refer to the same texts.
    pub fn has_texts_of(&self, other: &Self) -> bool {
        self.own.text == other.own.text && self.references == other.references
    }

    /// Returns the body of a request, unless the schema needs references.
    pub fn request_alone(&self) -> Option<Value> {
        (self.references.is_empty() && self.own.fault.is_none()).then(|| self.own.request(&[]))
    }

    /// Returns the failure of a command that needs this schema.
    pub fn invalid(&self, error: &impl Display) -> Error {
        format!("{} is not a valid {} schema: {error}", self.own.label, self.own.schema_type.name()).into()
    }
}
