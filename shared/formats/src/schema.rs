//! `Schema`, a parsed Avro, Protobuf or JSON schema, with the operations that all three support.

use registrar_model::{Reference, SchemaType};

use crate::name_tree::NameTree;
use crate::{NamedText, SchemaError, Strictness, TagEdit, TaggedEntity, avro, json, protobuf};

/// A parsed schema. Cloning is cheap.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Schema {
    /// An Avro schema.
    Avro(avro::AvroSchema),
    /// A JSON Schema.
    Json(json::JsonSchema),
    /// A Protobuf schema.
    Protobuf(protobuf::ProtobufSchema),
}

/// Reads the schema `text`, which may use what `references` define.
///
/// # Errors
/// [`SchemaError`] if the text or one of the references cannot be read as a schema. With `Strictness::Existing`, a JSON
/// Schema need only be JSON, and its references are not checked.
pub fn parse(
    schema_type: SchemaType,
    text: &str,
    references: &[NamedText],
    strictness: Strictness,
) -> Result<Schema, SchemaError> {
    match schema_type {
        SchemaType::Avro => avro::AvroSchema::parse(text, references.into(), strictness).map(Schema::Avro),
        SchemaType::Json => json::JsonSchema::parse(text, references.into(), strictness).map(Schema::Json),
        SchemaType::Protobuf => protobuf::ProtobufSchema::parse(text, references).map(Schema::Protobuf),
    }
}

/// Parses a text as [`parse`] does with [`Strictness::Existing`], but tries the strict rules of Avro first, so that
/// [`Schema::as_new`] need not parse it again. A text that the strict rules refuse is read twice.
///
/// # Errors
/// Those of [`parse`].
pub fn parse_once(schema_type: SchemaType, text: &str, references: &[NamedText]) -> Result<Schema, SchemaError> {
    if schema_type == SchemaType::Avro
        && let Ok(strict) = avro::AvroSchema::parse(text, references.into(), Strictness::New)
        && let Some(lenient) = strict.under(Strictness::Existing)
    {
        return Ok(Schema::Avro(lenient));
    }
    parse(schema_type, text, references, Strictness::Existing)
}

impl Schema {
    /// Returns this schema as [`parse`] would give it with [`Strictness::New`], the rules for a new registration.
    /// Returns `None` if it is not known to pass those rules, so that the caller must parse the text again.
    pub fn as_new(&self) -> Option<Self> {
        match self {
            Self::Avro(schema) => schema.under(Strictness::New).map(Self::Avro),
            Self::Json(schema) => schema.has_passed_strict_rules().then(|| self.clone()),
            Self::Protobuf(_) => Some(self.clone()),
        }
    }

    /// The language of the schema.
    pub fn schema_type(&self) -> SchemaType {
        match self {
            Self::Avro(_) => SchemaType::Avro,
            Self::Json(_) => SchemaType::Json,
            Self::Protobuf(_) => SchemaType::Protobuf,
        }
    }

    /// Records the subjects and versions that the schema's own references point to. A Protobuf check then skips the
    /// types that both schemas import from one version (protobuf-diff-rules.md). It thereby overlooks
    /// that such a type uses another version of an indirect import, as Confluent does.
    #[must_use]
    pub fn with_references(self, references: &[Reference]) -> Self {
        match self {
            Self::Protobuf(schema) => Self::Protobuf(schema.with_references(references)),
            other => other,
        }
    }

    /// Returns the schema's text in the form that the registry hashes, stores and sends to clients.
    pub fn text(&self) -> &str {
        match self {
            Self::Avro(schema) => schema.text(),
            Self::Json(schema) => schema.text(),
            Self::Protobuf(schema) => schema.text(),
        }
    }

    /// Returns the bytes of memory that the parsed schema takes after it has been compared, with its references.
    pub fn memory(&self) -> usize {
        match self {
            Self::Avro(schema) => schema.memory(),
            Self::Json(schema) => schema.memory(),
            Self::Protobuf(schema) => schema.memory(),
        }
    }

    /// Returns this valid schema as [`parse`] would give it for its own [`text`](Self::text) with [`Strictness::Existing`].
    /// Returns `None` if that may be another schema, as for a Protobuf descriptor.
    #[doc(hidden)]
    pub fn as_stored(&self) -> Option<Self> {
        match self {
            Self::Avro(schema) => schema.under(Strictness::Existing).map(Self::Avro),
            Self::Json(_) => Some(self.clone()),
            Self::Protobuf(schema) => schema.as_stored().map(Self::Protobuf),
        }
    }

    pub(crate) fn name_tree(&self) -> Result<NameTree, SchemaError> {
        match self {
            Self::Avro(schema) => schema.name_tree(),
            Self::Json(schema) => schema.name_tree(),
            Self::Protobuf(schema) => Ok(schema.name_tree()),
        }
    }

    /// Returns the normalized schema, whose [`text`](Self::text) is what `normalize=true` stores.
    ///
    /// # Errors
    /// [`SchemaError`] if the schema cannot be normalized, as when a Protobuf type is unknown. That also happens to a
    /// few valid Avro schemas (avro-canonical.md, normalized).
    pub fn normalized(&self) -> Result<Self, SchemaError> {
        match self {
            Self::Avro(schema) => schema.normalized().map(Self::Avro),
            Self::Json(schema) => schema.normalized().map(Self::Json),
            Self::Protobuf(schema) => schema.normalized().map(Self::Protobuf),
        }
    }

    /// Returns the schema as releases up to 0.13.0, and Confluent up to 8.4.1, have normalized it. That form differs from
    /// [`normalized`](Self::normalized) only in the leading dots of Protobuf options. Stored texts and digests have it.
    ///
    /// # Errors
    /// [`SchemaError`] if the schema cannot be normalized.
    pub fn normalized_as_before(&self) -> Result<Self, SchemaError> {
        match self {
            Self::Protobuf(schema) => schema.normalized_without_dots().map(Self::Protobuf),
            Self::Avro(_) | Self::Json(_) => self.normalized(),
        }
    }

    /// Runs the checks that a registration outside of IMPORT mode needs in addition to parsing (rest-api.md §7.5).
    ///
    /// For Protobuf, every type must be known and, if `strict` (`validateFields`), the file must give valid
    /// descriptors. A JSON Schema must have valid keywords and references and, if `strict`, no top-level property name
    /// that begins with `$$`. An Avro schema must have a finite value.
    ///
    /// # Errors
    /// [`SchemaError`] with the first problem.
    pub fn validate(&self, strict: bool) -> Result<(), SchemaError> {
        match self {
            Self::Avro(schema) => schema.validate(),
            Self::Json(schema) => schema.validate(strict),
            Self::Protobuf(schema) => schema.validate(strict),
        }
    }

    /// Whether [`validate`](Self::validate) refuses the schema only by rules that an earlier release did not have. That
    /// release may have stored it, so every other operation works with it (json-validity.md, Stored texts).
    pub fn is_only_tolerated(&self, strict: bool) -> bool {
        match self {
            Self::Json(schema) => schema.is_only_tolerated(strict),
            Self::Avro(schema) => schema.validate().is_err(),
            Self::Protobuf(_) => false,
        }
    }

    /// Checks only that the schema has no `$ref` that would have to be fetched over the network. A schema passes if
    /// another error ends its loading first.
    ///
    /// # Errors
    /// [`SchemaError`] that names the document.
    pub fn check_remote(&self) -> Result<(), SchemaError> {
        match self {
            Self::Json(schema) => schema.check_remote(),
            Self::Avro(_) | Self::Protobuf(_) => Ok(()),
        }
    }

    /// Prints the schema as the query parameter `format` asks, such as `resolved`, in upper or lower case. An unknown
    /// format gives the stored text (rest-api.md §6.11).
    pub fn formatted(&self, format: &str) -> String {
        match self {
            Self::Avro(schema) if format.eq_ignore_ascii_case("resolved") => schema.resolved(),
            Self::Avro(schema) => schema.text().to_owned(),
            Self::Json(schema) => schema.text().to_owned(),
            Self::Protobuf(schema) => schema.formatted(format),
        }
    }

    /// Returns the text by which a lookup decides whether two schemas are equal (rest-api.md §6.2). It does not cover
    /// their metadata and rules.
    ///
    /// For Avro it is the text of the fully inlined schema, so references do not count; for the others it is the stored
    /// text. It goes into stored hashes and stays the same across releases.
    pub fn equality_text(&self) -> String {
        match self {
            Self::Avro(schema) => schema.equality_text(),
            Self::Json(schema) => schema.text().to_owned(),
            Self::Protobuf(schema) => schema.text().to_owned(),
        }
    }

    /// Returns the tags that are written in the schema's own text, each once (json-tags-rules.md).
    ///
    /// # Errors
    /// [`SchemaError`] if a `confluent:tags` is not a list.
    pub fn inline_tags(&self) -> Result<Vec<String>, SchemaError> {
        match self {
            Self::Avro(schema) => schema.inline_tags(),
            Self::Json(schema) => schema.inline_tags(),
            Self::Protobuf(schema) => Ok(schema.inline_tags()),
        }
    }

    /// Returns each tagged field and record with its path, in no particular order (rest-api.md §4.2 `findTags`).
    ///
    /// # Errors
    /// [`SchemaError`] if a JSON Schema is invalid, or if the paths are too long in all.
    pub fn tagged_entities(&self) -> Result<Vec<TaggedEntity>, SchemaError> {
        match self {
            Self::Avro(schema) => schema.tagged_entities(),
            Self::Json(schema) => schema.tagged_entities(),
            Self::Protobuf(schema) => schema.tagged_entities(),
        }
    }

    /// Returns a copy of the schema in which `edits` have added and removed tags, one after the other (rest-api.md
    /// §6.6).
    ///
    /// # Errors
    /// [`SchemaError`] if an edit cannot be applied, as when its path leads to no field or record, or the existing tags
    /// there are not a list.
    pub fn with_tags(&self, edits: &[TagEdit]) -> Result<Self, SchemaError> {
        match self {
            Self::Avro(schema) => schema.with_tags(edits).map(Self::Avro),
            Self::Json(schema) => schema.with_tags(edits).map(Self::Json),
            Self::Protobuf(schema) => schema.with_tags(edits).map(Self::Protobuf),
        }
    }

    /// Returns the names of the top-level fields, which are checked against `confluent:reserved` (rest-api.md §6.8).
    /// For Protobuf, they are the fields of all top-level messages, except those in oneofs.
    pub fn top_level_fields(&self) -> Vec<String> {
        match self {
            Self::Avro(schema) => schema.field_names(),
            Self::Json(schema) => schema.field_names(),
            Self::Protobuf(schema) => schema.field_names(),
        }
    }
}
