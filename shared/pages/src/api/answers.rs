//! The members of answers that pages use. `docs/reference/openapi.json` says what each means.

use registrar_model::{Metadata, Reference, SchemaType, Subject};
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

fn subject<'de, D: Deserializer<'de>>(text: D) -> Result<Subject, D::Error> {
    String::deserialize(text).map(|text| Subject::parse(&text))
}

fn schema_type<'de, D: Deserializer<'de>>(text: D) -> Result<SchemaType, D::Error> {
    SchemaType::parse(&String::deserialize(text)?).ok_or_else(|| serde::de::Error::custom("an unknown schema type"))
}

fn avro() -> SchemaType {
    SchemaType::Avro
}

#[derive(Deserialize)]
#[serde(remote = "Reference")]
struct ReferenceMembers {
    name: String,
    subject: String,
    version: i32,
}

#[derive(Deserialize)]
struct ReadReference(#[serde(with = "ReferenceMembers")] Reference);

pub(crate) fn references<'de, D: Deserializer<'de>>(list: D) -> Result<Vec<Reference>, D::Error> {
    Ok(Vec::<ReadReference>::deserialize(list)?.into_iter().map(|read| read.0).collect())
}

/// `SubjectSummary`
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Summary {
    #[serde(deserialize_with = "subject")]
    pub(crate) subject: Subject,
    pub(crate) latest_version: Option<u32>,
    pub(crate) versions: Vec<u32>,
    pub(crate) deprecated_versions: Vec<u32>,
    pub(crate) disabled_versions: Vec<u32>,
    pub(crate) deleted_versions: Vec<u32>,
    pub(crate) compatibility_level: Option<String>,
    pub(crate) mode: Option<String>,
}

impl Summary {
    /// Live and soft-deleted versions, ascending.
    pub(crate) fn all_versions(&self) -> Vec<u32> {
        let mut all = [&self.versions[..], &self.deleted_versions].concat();
        all.sort_unstable();
        all
    }

    pub(crate) fn state(&self) -> &'static str {
        match self.latest_version {
            _ if self.versions.is_empty() => "deleted",
            None => "disabled",
            Some(latest) => self.state_of(latest),
        }
    }

    pub(crate) fn state_of(&self, version: u32) -> &'static str {
        let lists = [
            (&self.deleted_versions, "deleted"),
            (&self.disabled_versions, "disabled"),
            (&self.deprecated_versions, "deprecated"),
        ];
        lists.into_iter().find(|(list, _)| list.contains(&version)).map_or("live", |(_, state)| state)
    }

    pub(crate) fn is_read_only(&self) -> bool {
        self.mode.as_deref().is_some_and(|mode| mode.starts_with("READONLY"))
    }
}

/// The members that `Schema`, `SchemaString` and `Draft` share.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Content {
    #[serde(default = "avro", deserialize_with = "schema_type")]
    pub(crate) schema_type: SchemaType,
    pub(crate) schema: String,
    #[serde(default, deserialize_with = "references")]
    pub(crate) references: Vec<Reference>,
    pub(crate) metadata: Option<Value>,
    pub(crate) rule_set: Option<Value>,
    pub(crate) guid: Option<String>,
}

impl Content {
    /// Returns the references as a registration has them; `None` if there are none.
    pub(crate) fn references_json(&self) -> Option<Value> {
        let members = |one: &Reference| json!({"name": one.name, "subject": one.subject, "version": one.version});
        (!self.references.is_empty()).then(|| self.references.iter().map(members).collect())
    }

    /// Returns the metadata with nothing but its properties.
    pub(crate) fn properties(&self) -> Option<Metadata> {
        let properties = self.metadata.as_ref()?["properties"].as_object()?.iter();
        let properties = properties.filter_map(|(name, text)| Some((name.as_str().into(), text.as_str()?.to_owned())));
        Some(Metadata { properties: properties.collect(), ..Metadata::default() })
    }
}

/// `Schema`
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct StoredVersion {
    #[serde(deserialize_with = "subject")]
    pub(crate) subject: Subject,
    pub(crate) version: u32,
    pub(crate) id: u32,
    pub(crate) ts: Option<u64>,
    pub(crate) created_by: Option<String>,
    #[serde(default)]
    pub(crate) deleted: bool,
    pub(crate) state: Option<String>,
    #[serde(flatten)]
    pub(crate) content: Content,
}

impl StoredVersion {
    /// The same version without its text, for a list.
    pub(crate) fn brief(mut self) -> Self {
        (self.content.schema, self.content.metadata, self.content.rule_set) = Default::default();
        self
    }
}

/// `Draft`
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Draft {
    #[serde(rename = "draft")]
    pub(crate) number: u64,
    #[serde(deserialize_with = "subject")]
    pub(crate) subject: Subject,
    /// `None` in the answer to its creation.
    pub(crate) ts: Option<u64>,
    pub(crate) created_by: Option<String>,
    /// `None` in a list.
    #[serde(flatten)]
    pub(crate) content: Option<Content>,
}

/// `SubjectVersion`, and `FoundVersion` with its matches.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NamedVersion {
    #[serde(deserialize_with = "subject")]
    pub(crate) subject: Subject,
    pub(crate) version: u32,
    #[serde(default)]
    pub(crate) match_count: usize,
    #[serde(default)]
    pub(crate) matches: Vec<SearchMatch>,
}

#[derive(Deserialize)]
pub(crate) struct SearchMatch {
    pub(crate) path: String,
}

/// `ContextId`
#[derive(Deserialize)]
pub(crate) struct ContextId {
    pub(crate) context: String,
    pub(crate) id: u32,
}

/// `AuditEvent`
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Event {
    pub(crate) time: u64,
    pub(crate) principal: String,
    pub(crate) operation: String,
    pub(crate) outcome: String,
    #[serde(deserialize_with = "subject")]
    pub(crate) subject: Subject,
    pub(crate) version: Option<u32>,
    pub(crate) id: Option<u32>,
    pub(crate) detail: Option<String>,
    #[serde(default)]
    pub(crate) unauthorized: bool,
}

/// `Validation`
#[derive(Deserialize)]
pub(crate) struct Validation {
    pub(crate) is_valid: bool,
    pub(crate) error_code: Option<u16>,
    pub(crate) message: Option<String>,
    pub(crate) is_new: Option<bool>,
    pub(crate) version: Option<u32>,
    pub(crate) is_compatible: Option<bool>,
    pub(crate) errors: Vec<String>,
    pub(crate) violations: Vec<Violation>,
}

#[derive(Deserialize)]
pub(crate) struct Violation {
    pub(crate) rule: String,
    pub(crate) level: String,
    pub(crate) path: Option<String>,
    pub(crate) message: String,
}
