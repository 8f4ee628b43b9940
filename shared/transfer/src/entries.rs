//! The things that a registry holds besides versions and settings, such as encryption keys and drafts. This crate calls
//! them entries, and keeps each as the JSON body of the request that creates it.

use crate::version::VersionKey;
use registrar_model::Subject;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The JSON member that holds the time and author of a copied entry, such as a KEK. Only `--complete` copies it.
pub(crate) const HISTORY: &str = "history";

/// The kinds of things that a registry holds beside versions and settings, such as encryption keys and drafts. This
/// crate calls them entries. Where an import writes several kinds together, it does so in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum EntryKind {
    Kek,
    /// One version of a data encryption key, in its wrapped (encrypted) form.
    Dek,
    Draft,
    Rule,
    /// An API key with the hash of its secret.
    Key,
    Policy,
    /// The timestamps and the author of a version or association. An import writes them in the same request as that
    /// version or association.
    History,
}

impl EntryKind {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Kek => "kek",
            Self::Dek => "dek",
            Self::Draft => "draft",
            Self::Rule => "rule",
            Self::Key => "key",
            Self::Policy => "policy",
            Self::History => "history",
        }
    }

    pub(crate) fn plural(self) -> &'static str {
        match self {
            Self::Kek => "KEKs",
            Self::Dek => "DEKs",
            Self::Draft => "drafts",
            Self::Rule => "content rules",
            Self::Key => "API keys",
            Self::Policy => "policies",
            Self::History => "times and authors",
        }
    }

    /// Returns whether only an import or export with `--complete` copies this kind: API keys, the access policy, and
    /// timestamps and authors.
    pub(crate) fn is_privileged(self) -> bool {
        matches!(self, Self::Key | Self::Policy | Self::History)
    }

    pub(crate) fn is_of_subject(self) -> bool {
        matches!(self, Self::Dek | Self::Draft | Self::History)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EntryKey {
    pub(crate) kind: EntryKind,
    /// The subject that an entry such as a DEK or draft belongs to. It is the empty subject for an entry of the whole
    /// registry, such as a KEK.
    pub(crate) scope: Subject,
    /// The name that tells an entry from others of its kind and subject, such as a KEK's name or a draft's number.
    pub(crate) name: String,
}

impl EntryKey {
    pub(crate) fn new(kind: EntryKind, scope: &Subject, name: impl Into<String>) -> Self {
        Self { kind, scope: scope.clone(), name: name.into() }
    }

    pub(crate) fn of_registry(kind: EntryKind, name: impl Into<String>) -> Self {
        Self::new(kind, &Subject::parse(""), name)
    }

    pub(crate) fn policy() -> Self {
        Self::of_registry(EntryKind::Policy, "policy")
    }

    pub(crate) fn kek_of(dek: &Value) -> Self {
        Self::of_registry(EntryKind::Kek, text(&dek["kekName"]))
    }

    pub(crate) fn history_of_version(key: &VersionKey) -> Self {
        Self::new(EntryKind::History, &key.subject, format!("version {}", key.number))
    }

    pub(crate) fn history_of_association(subject: &Subject, association: &Value) -> Self {
        let [id, kind] = ["resourceId", "associationType"].map(|name| text(&association[name]));
        Self::new(EntryKind::History, subject, format!("{kind} association of {id}"))
    }
}

/// Returns a JSON object with those members of `object` that are in `names` and are not null.
pub(crate) fn members(object: &Value, names: &[&str]) -> Value {
    names.iter().filter(|&&name| !object[name].is_null()).map(|&name| (name, object[name].clone())).collect()
}

pub(crate) fn without(object: &Value, names: &[&str]) -> Value {
    let mut object = object.clone();
    if let Some(members) = object.as_object_mut() {
        members.retain(|name, _| !names.contains(&name.as_str()));
    }
    object
}

pub(crate) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns the JSON of an entry, such as a KEK or draft, that was read from a file, with its keys sorted. Fails if it
/// is not a JSON object.
pub(crate) fn checked(key: &EntryKey, mut value: Value) -> Result<Value, String> {
    if !value.is_object() {
        return Err(format!("the {} {} is not a JSON object", key.kind.name(), key.name));
    }
    value.sort_all_objects();
    Ok(value)
}
