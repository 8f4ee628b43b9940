//! The JSON types for key encryption keys (KEKs) and data encryption keys (DEKs) (rest-api.md appendix B).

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
    /// The name of the KEK in the registry.
    pub name: Text<'a>,
    /// The kind of key management service (KMS) that holds the key, such as `aws-kms`.
    pub kms_type: Text<'a>,
    /// The id of the key in its KMS, such as an ARN.
    pub kms_key_id: Text<'a>,
    /// Settings for the KMS drivers of clients: texts or nulls. The server uses none of them.
    #[serde(default, deserialize_with = "or_default")]
    #[cfg_attr(feature = "schemars", schemars(with = "Entries<'static, serde_json::Value>"))]
    pub kms_props: Entries<'a, Option<Text<'a>>>,
    /// What the KEK is for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub doc: Option<Text<'a>>,
    /// Whether the server, instead of the clients, calls the KMS to make and unwrap this KEK's data keys. The server
    /// does so only if its settings list the KMS key.
    #[serde(default, deserialize_with = "or_default")]
    pub shared: bool,
    /// When the KEK was last changed, in milliseconds since 1970.
    #[serde(default, deserialize_with = "or_default")]
    pub ts: u64,
    /// `true` if the KEK is soft-deleted; otherwise absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<bool>,
}

/// A version of a data encryption key.
// It has no `Debug`, since it may hold a secret.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Dek<'a> {
    /// The name of the key encryption key (KEK) that has wrapped this DEK.
    pub kek_name: Text<'a>,
    /// The subject whose fields the DEK encrypts.
    pub subject: Text<'a>,
    /// The version number of the DEK.
    pub version: i32,
    /// The cipher that the DEK is for, such as `AES256_GCM`.
    #[cfg_attr(feature = "schemars", schemars(with = "choice::DekAlgorithm"))]
    pub algorithm: Text<'a>,
    /// The wrapped key in base64.
    #[serde(default, deserialize_with = "or_default")]
    pub encrypted_key_material: Text<'a>,
    /// The unwrapped key, in base64. It is present only for a shared KEK whose KMS key the server's settings list, and
    /// only for a caller with the permission `readKeyMaterial`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_material: Option<Text<'a>>,
    /// When this version of the DEK was last changed, in milliseconds since 1970.
    #[serde(default, deserialize_with = "or_default")]
    pub ts: u64,
    /// `true` if this version of the DEK is soft-deleted; otherwise absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<bool>,
}
