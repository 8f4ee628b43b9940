//! What an export reads beyond the ordinary calls.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One page of the inventory of the table. The entries of one subject may be on different pages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Inventory {
    /// The number of live and soft-deleted versions of each subject that has some.
    pub versions: BTreeMap<String, u64>,
    /// The subjects and contexts that have their own configuration or mode.
    pub settings: Vec<String>,
    /// The subjects that have drafts.
    pub drafts: Vec<String>,
    /// The times and authors of versions, with `history`.
    pub history: Vec<VersionHistory>,
    /// The number of API keys.
    pub keys: u64,
    /// The number of audit events.
    pub events: u64,
    /// The number of subjects and contexts that the caller may not read.
    pub hidden_subjects: u64,
    /// The number of DEKs that the caller may not read.
    pub hidden_deks: u64,
    /// The id from which new schemas are numbered since a restore. At most one page has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_id: Option<u32>,
}

// The released type can take no further field.
/// One page of the inventory of the table. The entries of one subject may be on different pages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema), schemars(rename = "Inventory"))]
#[doc(hidden)]
pub struct InventoryDetails {
    #[serde(flatten)]
    pub inventory: Inventory,
    /// The scopes that do not follow the settings of the context named by the query parameter `overridesOf`. Absent
    /// without that parameter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub overrides: Option<Overrides>,
}

/// The scopes within a context that do not follow its settings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[doc(hidden)]
pub struct Overrides {
    /// For `mode` and each member of a configuration, the scopes whose own settings put another value in force.
    pub scopes: BTreeMap<String, Vec<String>>,
    /// The aliases with their targets. Only the settings of a target count.
    pub aliases: BTreeMap<String, String>,
    /// Whether the context has scopes that the caller may not read, which are left out.
    pub has_hidden: bool,
}

/// The most contexts in one [`ReservedIds`].
pub const MAX_RESERVED_CONTEXTS: usize = 100;

/// The request with which a restore reserves schema ids, so that new schemas do not get them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub struct ReservedIds {
    /// The lowest id that a new schema may get, in any context.
    pub first_id: Option<u32>,
    /// The last id that each context has given out.
    pub highest_ids: BTreeMap<String, u32>,
}

/// When and by whom a version was written. Times are milliseconds since 1970.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct VersionHistory {
    /// The subject.
    pub subject: String,
    /// The version.
    pub version: u32,
    /// When it was written.
    pub ts: u64,
    /// The principal that registered it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub created_by: Option<String>,
    /// When it stopped being enabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<u64>,
}

/// An API key with the hash of its secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct HashedKey {
    /// The id of the key, which is not secret.
    pub id: String,
    /// The name of the principal, without `key:`.
    pub principal: String,
    /// Its grants.
    pub roles: Vec<String>,
    /// Its groups, without `key:`.
    pub groups: Vec<String>,
    /// Its tags in custom policies.
    pub attributes: BTreeMap<String, String>,
    /// What the key is for.
    pub description: String,
    /// When it was created.
    pub created: u64,
    /// When the key expires, in milliseconds since 1970; absent if it never does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires: Option<u64>,
    /// The salt of 16 bytes and the SHA-256 of salt and secret, in base64.
    pub hash: String,
    /// The salt and hash of the secret from before the last rotation, in the form of `hash`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub previous_hash: Option<String>,
    /// When the secret from before the last rotation expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub previous_expires: Option<u64>,
}
