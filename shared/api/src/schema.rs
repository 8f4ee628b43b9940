//! The JSON types for schemas and versions (rest-api.md §3.2, §3.3, §3.7, §3.8).

#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::{avro, or_avro, or_default};
use crate::write::schema_text;
use crate::{Association, Metadata, RuleSet, SchemaReference, SchemaTags, Text};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// A version of a subject.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Schema<'a> {
    /// The subject, with its context unless that is the default one.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "str::is_empty")]
    #[cfg_attr(feature = "schemars", schemars(!skip_serializing_if))]
    pub subject: Text<'a>,
    /// The number of the version.
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: u32,
    /// The schema id, which is unique within the subject's context.
    pub id: u32,
    /// The hash of the content, as a UUID.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(!skip_serializing_if))]
    pub guid: Option<Text<'a>>,
    /// The schema language.
    #[serde(default = "avro", deserialize_with = "or_avro")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Text<'a>,
    /// The schema's references to other schemas, as stored; left out if there are none.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<SchemaReference<'a>>,
    /// The schema's metadata, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Metadata<'a>>,
    /// The schema text.
    #[serde(
        default,
        deserialize_with = "or_default",
        serialize_with = "schema_text",
        skip_serializing_if = "str::is_empty"
    )]
    #[cfg_attr(feature = "schemars", schemars(!default, !skip_serializing_if))]
    pub schema: Text<'a>,
    /// The records and fields that have a tag named in the query parameter `findTags`, each with its tags.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub schema_tags: Vec<SchemaTags<'a>>,
    /// When the version was written, in milliseconds since 1970; absent if the response was built from the request
    /// alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ts: Option<u64>,
    /// When the version was first registered, in milliseconds since 1970; absent unless it has been written again since,
    /// as by a soft delete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub create_ts: Option<u64>,
    /// Whether the version is soft-deleted; absent if the response was built from the request alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<bool>,
    /// The state of the version; left out if it is enabled. Only in registrar.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::VersionState"))]
    pub state: Option<Text<'a>>,
    /// The note of a deprecated or disabled version. A lookup may lack it. Only in registrar.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state_note: Option<Text<'a>>,
    /// The schema's data contract rules, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<RuleSet<'a>>,
    /// The principal that registered the version, if that is known and the request asks for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub created_by: Option<Text<'a>>,
}

/// A version of a subject as `GET /schemas` lists it, with the subject's aliases and associations.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "schemars", schemars(transform = crate::describe::without(&["schemaTags", "createdBy"])))]
pub struct ExtendedSchema<'a> {
    /// The listed version. Its rule set is moved to the outer `rule_set`, so that it comes last in the JSON.
    #[serde(flatten)]
    pub schema: Schema<'a>,
    /// The aliases that lead to the subject, if the request asks for them.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// The associations of the subject, if the request asks for them.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub associations: Vec<Association<'a>>,
    /// The schema's data contract rules, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<RuleSet<'a>>,
}

/// The response to a read of a schema by its id or guid.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SchemaString<'a> {
    /// A subject that has the schema. It is absent if the schema was requested by guid, or if no subject was found that
    /// the caller may read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<Text<'a>>,
    /// The version of the schema in `subject`; absent if `subject` is.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: Option<u32>,
    /// The hash of the content, as a UUID.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(!skip_serializing_if))]
    pub guid: Option<Text<'a>>,
    /// The schema language.
    #[serde(default = "avro", deserialize_with = "or_avro")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Text<'a>,
    /// The schema text.
    #[serde(
        default,
        deserialize_with = "or_default",
        serialize_with = "schema_text",
        skip_serializing_if = "str::is_empty"
    )]
    #[cfg_attr(feature = "schemars", schemars(!default, !skip_serializing_if))]
    pub schema: Text<'a>,
    /// The schema's references to other schemas, as stored; left out if there are none.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<SchemaReference<'a>>,
    /// The schema's metadata, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Metadata<'a>>,
    /// The schema's data contract rules, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<RuleSet<'a>>,
    /// The records and fields that have a tag named in the query parameter `findTags`, each with its tags.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub schema_tags: Vec<SchemaTags<'a>>,
    /// The highest id of the context, if the request asks for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_id: Option<u32>,
    /// When the version that was found for the schema was written, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ts: Option<u64>,
    /// When the version was first registered, in milliseconds since 1970; absent unless it has been written again since,
    /// as by a soft delete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub create_ts: Option<u64>,
    /// Whether the version that was found for the schema is soft-deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<bool>,
}

/// The response to a registration: the schema with its id and version.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RegisterSchemaResponse<'a> {
    /// The schema id, which is unique within the subject's context.
    pub id: u32,
    /// The number of the version.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(!skip_serializing_if, range(min = 1)))]
    pub version: Option<u32>,
    /// The hash of the content, as a UUID.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(!skip_serializing_if))]
    pub guid: Option<Text<'a>>,
    /// The schema language.
    #[serde(default = "avro", deserialize_with = "or_avro")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Text<'a>,
    /// The schema's references to other schemas, as stored; left out if there are none.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<SchemaReference<'a>>,
    /// The schema's metadata, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Metadata<'a>>,
    /// The schema's data contract rules, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<RuleSet<'a>>,
    /// The schema text.
    #[serde(
        default,
        deserialize_with = "or_default",
        serialize_with = "schema_text",
        skip_serializing_if = "str::is_empty"
    )]
    #[cfg_attr(feature = "schemars", schemars(!default, !skip_serializing_if))]
    pub schema: Text<'a>,
    /// When the version was written, in milliseconds since 1970; absent if the response was built from the request
    /// alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ts: Option<u64>,
    /// When the version was first registered, in milliseconds since 1970; absent unless it has been written again since,
    /// as by a soft delete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub create_ts: Option<u64>,
    /// Whether the version is soft-deleted; absent if the response was built from the request alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<bool>,
    /// Where the new version breaks content rules of level WARN. Only in registrar.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "<[_]>::is_empty")]
    pub warnings: Cow<'a, [String]>,
}

/// A subject and one of its versions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct SubjectVersion<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The number of the version.
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: u32,
}

/// A context and the id that a schema has there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct ContextId<'a> {
    /// The context with a leading dot; `.` is the default one.
    pub context: Text<'a>,
    /// The id that the schema has in `context`.
    pub id: u32,
}

/// The result of a compatibility check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct CompatibilityCheckResponse<'a> {
    /// Whether the schema is compatible.
    pub is_compatible: bool,
    /// The reasons why the schema is incompatible, if the request asks for them. The list may be empty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub messages: Option<Vec<Text<'a>>>,
}

impl<'a> From<Schema<'a>> for ExtendedSchema<'a> {
    fn from(mut schema: Schema<'a>) -> Self {
        Self { rule_set: schema.rule_set.take(), schema, aliases: Vec::new(), associations: Vec::new() }
    }
}

impl<'a> From<ExtendedSchema<'a>> for Schema<'a> {
    fn from(listed: ExtendedSchema<'a>) -> Self {
        Self { rule_set: listed.rule_set, ..listed.schema }
    }
}
