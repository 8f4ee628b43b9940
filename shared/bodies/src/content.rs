//! Reads the members of a request body that make up a schema's content: its text, type, references, metadata and rules.

use crate::read::{Body, BodyError, Members, integer, list, parse, string};
use crate::{metadata, rule_set};
use registrar_api as api;
use registrar_formats::json_text::{JsonKind, Value};
use registrar_model::{Metadata, Reference, RuleSet, SchemaContent, SchemaType};

/// A schema's content as a client has sent it, before anything is checked.
#[allow(missing_docs, reason = "as `registrar_model::SchemaContent`")]
pub struct SentContent {
    pub schema_type: Option<String>,
    pub references: Vec<SentReference>,
    pub metadata: Option<Metadata>,
    pub rule_set: Option<RuleSet>,
    pub text: Option<String>,
}

/// A schema reference as a client has sent it, which may lack members.
#[derive(Default)]
#[allow(missing_docs, reason = "as `registrar_model::Reference`")]
pub struct SentReference {
    pub name: Option<String>,
    pub subject: Option<String>,
    pub version: Option<i32>,
}

impl SentContent {
    /// Reads the members `schemaType`, `references`, `metadata`, `ruleSet` and `schema`.
    pub fn read(members: Members<'_>) -> Result<Self, BodyError> {
        Ok(Self {
            schema_type: members.get("schemaType", string)?,
            references: members.get("references", |value| list(value, SentReference::read))?.unwrap_or_default(),
            metadata: members.get("metadata", metadata::read)?,
            rule_set: members.get("ruleSet", rule_set::read)?,
            text: members.get("schema", string)?,
        })
    }
}

impl SentReference {
    /// Reads one schema reference. A `null` is read as a reference without members, which the registry refuses.
    pub fn read(value: Value<'_>) -> Result<Option<Self>, BodyError> {
        if value.kind() == JsonKind::Null {
            return Ok(Some(Self::default()));
        }
        let members = Members::like::<api::SchemaReference<'_>>(value)?;
        Ok(Some(Self {
            name: members.get("name", string)?,
            subject: members.get("subject", string)?,
            version: members.get("version", integer)?,
        }))
    }

    /// Returns the reference, or `None` if it lacks a member.
    pub fn complete(self) -> Option<Reference> {
        Some(Reference { name: self.name?, subject: self.subject?, version: self.version? })
    }
}

/// Converts the JSON body of a registration into the schema text, type, references, metadata and rules that it holds.
/// The references are not looked up, and the schema text is neither parsed nor normalized.
pub fn content_of(body: &str) -> Result<SchemaContent, String> {
    let Body::Present(json) = parse(body.as_bytes()).map_err(|BodyError(why)| why)? else {
        return Err("the body is empty".to_owned());
    };
    let sent = Members::like::<api::SchemaString<'_>>(json.root()).and_then(SentContent::read);
    let SentContent { schema_type, references, metadata, rule_set, text } = sent.map_err(|BodyError(why)| why)?;
    if let Some(rules) = &rule_set {
        rules.validate().map_err(|error| error.to_string())?;
    }

    let references: Option<_> = references.into_iter().map(SentReference::complete).collect();
    Ok(SchemaContent {
        schema_type: SchemaType::parse(schema_type.as_deref().unwrap_or("AVRO")).ok_or("the schema type is unknown")?,
        text: text.ok_or("the schema is missing")?,
        references: references.ok_or("a reference lacks a member")?,
        metadata,
        rule_set,
    })
}
