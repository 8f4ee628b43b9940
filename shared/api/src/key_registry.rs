//! KEKs and DEKs (rest-api.md appendix B).

#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::or_default;
use crate::{Entries, Text};
use serde::{Deserialize, Serialize};

/// A key encryption key: the name of a key that stays in a KMS.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Kek<'a> {
    /// Its name in the registry.
    pub name: Text<'a>,
    /// The kind of KMS.
    pub kms_type: Text<'a>,
    /// The key in that KMS.
    pub kms_key_id: Text<'a>,
    /// Settings for the KMS drivers of clients: texts or nulls. The server uses none of them.
    #[serde(default, deserialize_with = "or_default")]
    #[cfg_attr(feature = "schemars", schemars(with = "Entries<'static, serde_json::Value>"))]
    pub kms_props: Entries<'a, Option<Text<'a>>>,
    /// What the KEK is for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub doc: Option<Text<'a>>,
    /// Whether the server makes and unwraps the DEKs, if its operator has listed the KMS key.
    #[serde(default, deserialize_with = "or_default")]
    pub shared: bool,
    /// When it was last changed.
    #[serde(default, deserialize_with = "or_default")]
    pub ts: u64,
    /// `true` if it is soft-deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<bool>,
}

/// A version of a data encryption key.
// It has no `Debug`, since it may hold a secret.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Dek<'a> {
    /// The KEK that has wrapped it.
    pub kek_name: Text<'a>,
    /// The subject whose fields it encrypts.
    pub subject: Text<'a>,
    /// Its number.
    pub version: i32,
    /// Its cipher.
    #[cfg_attr(feature = "schemars", schemars(with = "choice::DekAlgorithm"))]
    pub algorithm: Text<'a>,
    /// The wrapped key in base64.
    #[serde(default, deserialize_with = "or_default")]
    pub encrypted_key_material: Text<'a>,
    /// The key in clear, in base64: only of a shared KEK whose KMS key is listed, and with `readKeyMaterial`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_material: Option<Text<'a>>,
    /// When it was last changed.
    #[serde(default, deserialize_with = "or_default")]
    pub ts: u64,
    /// `true` if it is soft-deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<bool>,
}
