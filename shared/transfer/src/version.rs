//! A schema version as it is serialized in exports, in state files and in the records of a `_schemas` topic.
//!
//! These are stored formats with checksums, so they do not follow the types of the API: a new member of a response must
//! not change them. Metadata and rules stay JSON, so that members which registrar does not know are copied too.

use crate::inventory::shown;
use crate::shared_text::SharedText;
use crate::surrogates::{self, MARK, REPLACEMENT};
use registrar_api::{Schema, SchemaReference, SchemaString};
use registrar_client::Whole;
use registrar_model::{ContextName, Reference, Subject, VersionState};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};
use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct VersionKey {
    pub(crate) subject: Subject,
    pub(crate) number: u32,
}

impl VersionKey {
    pub(crate) fn new(subject: &Subject, number: u32) -> Self {
        Self { subject: subject.clone(), number }
    }
}

impl fmt::Display for VersionKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} version {}", shown(&self.subject), self.number)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct StoredVersion {
    pub(crate) id: u32,
    /// The schema's guid. It is `None` if the source has no guids, and while an import that changes the content has not
    /// yet computed the new one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) guid: Option<String>,
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "std::ops::Not::not")]
    pub(crate) deleted: bool,
    #[serde(default, skip_serializing_if = "StoredState::is_enabled")]
    pub(crate) state: StoredState,
    #[serde(rename = "stateNote", skip_serializing_if = "Option::is_none")]
    pub(crate) note: Option<String>,
    #[serde(flatten)]
    pub(crate) content: Content,
}

impl StoredVersion {
    /// Returns whether both versions have the same id and the same content. One of them may be soft-deleted.
    pub(crate) fn is_same_schema(&self, other: &Self) -> bool {
        self.id == other.id && self.content == other.content
    }

    /// Returns whether both versions have the same id, content and state, and either both or neither are soft-deleted.
    pub(crate) fn agrees_with(&self, other: &Self) -> bool {
        self.is_same_schema(other) && self.deleted == other.deleted && self.has_state_of(other)
    }

    /// Returns whether both versions have the same state and the same note.
    pub(crate) fn has_state_of(&self, other: &Self) -> bool {
        self.state == other.state && self.note == other.note
    }

    /// Returns whether the version is neither soft-deleted nor disabled.
    pub(crate) fn is_usable(&self) -> bool {
        !self.deleted && !self.state.is_disabled()
    }
}

/// The state of a version, serialized as its name. Only registrar has states other than the default, ENABLED.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct StoredState(VersionState);

impl StoredState {
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    pub(crate) fn is_enabled(&self) -> bool {
        self.0 == VersionState::Enabled
    }

    pub(crate) fn is_disabled(self) -> bool {
        self.0 == VersionState::Disabled
    }

    pub(crate) fn name(self) -> &'static str {
        self.0.name()
    }
}

impl Serialize for StoredState {
    fn serialize<S: Serializer>(&self, output: S) -> Result<S::Ok, S::Error> {
        output.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for StoredState {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let name = String::deserialize(input)?;
        let unknown = || Error::custom(format!("the state {name} is not ENABLED, DEPRECATED or DISABLED"));
        VersionState::parse(&name).map(Self).ok_or_else(unknown)
    }
}

/// A schema version with its subject and number, as in a record of the `_schemas` topic or a line of an export's
/// bundle.
#[derive(Serialize, Deserialize)]
pub(crate) struct NamedVersion {
    pub(crate) subject: String,
    pub(crate) version: u32,
    #[serde(flatten)]
    pub(crate) stored: StoredVersion,
}

impl NamedVersion {
    pub(crate) fn answered(Whole { typed, json }: Whole<Schema<'_>>) -> serde_json::Result<Self> {
        require_text(&json, "subject")?;
        let stored = StoredVersion {
            id: typed.id,
            guid: typed.guid.map(Into::into),
            deleted: typed.deleted.unwrap_or(false),
            state: json.get("state").map(StoredState::deserialize).transpose()?.unwrap_or_default(),
            note: typed.state_note.map(Into::into),
            content: Content::of(&typed.schema_type, typed.references, typed.schema.into(), &json)?,
        };
        Ok(Self { subject: typed.subject.into(), version: typed.version, stored })
    }

    pub(crate) fn key(&self) -> VersionKey {
        VersionKey { subject: Subject::parse(&self.subject), number: self.version }
    }
}

/// What a schema id stands for: type, text, references, metadata and rules. As JSON it is the body of a registration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Content {
    #[serde(default, deserialize_with = "or_default")]
    pub(crate) schema_type: String,
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub(crate) references: Vec<StoredReference>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) metadata: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) rule_set: Option<Value>,
    pub(crate) schema: SharedText,
}

impl Content {
    pub(crate) fn answered(Whole { typed, json }: Whole<SchemaString<'_>>) -> serde_json::Result<Self> {
        Self::of(&typed.schema_type, typed.references, typed.schema.into(), &json)
    }

    fn of(
        schema_type: &str,
        references: Vec<SchemaReference<'_>>,
        schema: String,
        response: &Value,
    ) -> serde_json::Result<Self> {
        require_text(response, "schema")?;
        let stored = |one: SchemaReference<'_>| StoredReference {
            name: one.name.into(),
            subject: one.subject.into(),
            version: one.version.into(),
        };
        let [metadata, rule_set] =
            ["metadata", "ruleSet"].map(|name| response.get(name).filter(|value| !value.is_null()).cloned());
        let references = references.into_iter().map(stored).collect();
        Ok(Self { schema_type: schema_type.to_owned(), references, metadata, rule_set, schema: schema.into() })
    }

    /// Puts type, metadata and rules into the form that a registry returns, so that equal contents compare as equal.
    pub(crate) fn tidy(&mut self) {
        if self.schema_type.is_empty() {
            "AVRO".clone_into(&mut self.schema_type);
        }
        self.metadata.iter_mut().for_each(tidy_metadata);
        self.rule_set.iter_mut().for_each(tidy_rules);
    }

    /// Replaces each unpaired UTF-16 surrogate in schema, metadata and rules with `?`. Returns whether it found any.
    pub(crate) fn replace_lone_surrogates(&mut self) -> bool {
        let text =
            if self.schema_type == "PROTOBUF" { (&*self.schema).into() } else { surrogates::marked(&self.schema) };
        let mut is_mended = text.contains(MARK);
        if is_mended {
            self.schema = text.replace(MARK, REPLACEMENT).into();
        }
        for value in self.metadata.iter_mut().chain(&mut self.rule_set) {
            let text = value.to_string();
            if text.contains(MARK)
                && let Ok(mended) = serde_json::from_str(&text.replace(MARK, REPLACEMENT))
            {
                (*value, is_mended) = (mended, true);
            }
        }
        is_mended
    }

    /// Computes the schema's guid, which is a hash of this content. Fails if a registry would refuse the metadata or
    /// the rules.
    pub(crate) fn guid(&self) -> Result<String, String> {
        registrar_bodies::content::content_of(&json!(self).to_string())
            .map(|content| registrar_formats::guid(&content).to_string())
    }

    /// Returns the versions that the content refers to, if it is stored under `referrer`.
    pub(crate) fn targets(&self, referrer: &VersionKey) -> impl Iterator<Item = VersionKey> {
        self.references.iter().map(|reference| reference.target(referrer.subject.context()))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct StoredReference {
    pub(crate) name: String,
    pub(crate) subject: String,
    pub(crate) version: i64,
}

impl StoredReference {
    /// Returns the version that this reference names, as seen from the context `referrer`. Its number is 0, which no
    /// version has, if the reference has no valid number.
    pub(crate) fn target(&self, referrer: &ContextName) -> VersionKey {
        let subject = Reference { name: String::new(), subject: self.subject.clone(), version: 0 }.target(referrer);
        VersionKey { subject, number: self.version.try_into().unwrap_or(0) }
    }
}

/// Fails unless a member of a response is a string. The API's types read a missing string as an empty one, which a copy
/// must not take for the truth.
fn require_text(response: &Value, member: &'static str) -> serde_json::Result<()> {
    if response[member].is_string() { Ok(()) } else { Err(Error::missing_field(member)) }
}

fn or_default<'de, D: Deserializer<'de>, T: Default + Deserialize<'de>>(input: D) -> Result<T, D::Error> {
    Option::deserialize(input).map(Option::unwrap_or_default)
}

/// Puts metadata into the form that a registry returns: no empty members, and sorted sets and keys (rest-api.md §3.5).
pub(crate) fn tidy_metadata(metadata: &mut Value) {
    drop_empty_members(metadata);
    metadata.get_mut("sensitive").into_iter().for_each(sort_set);
    let tags = metadata.get_mut("tags").and_then(Value::as_object_mut);
    tags.into_iter().flat_map(|tags| tags.values_mut()).for_each(sort_set);
    metadata.sort_all_objects();
}

/// Puts a rule set into the form that a registry returns: no empty members, defaults filled in, and sorted tags and
/// keys (rest-api.md §3.6).
pub(crate) fn tidy_rules(rule_set: &mut Value) {
    drop_empty_members(rule_set);
    let lists = rule_set.as_object_mut().into_iter().flat_map(|members| members.values_mut());
    for rule in lists.filter_map(Value::as_array_mut).flatten() {
        drop_empty_members(rule);
        let Some(rule) = rule.as_object_mut() else { continue };
        rule.get_mut("tags").into_iter().for_each(sort_set);
        for (name, default) in [("kind", json!("TRANSFORM")), ("mode", json!("WRITEREAD")), ("disabled", json!(false))]
        {
            rule.entry(name).or_insert(default);
        }
    }
    rule_set.sort_all_objects();
}

fn drop_empty_members(object: &mut Value) {
    if let Some(members) = object.as_object_mut() {
        members.retain(|_, value| ![json!(null), json!(""), json!([]), json!({})].contains(value));
    }
}

fn sort_set(set: &mut Value) {
    if let Some(names) = set.as_array_mut() {
        names.sort_by(|left, right| left.as_str().cmp(&right.as_str()));
        names.dedup();
    }
}
