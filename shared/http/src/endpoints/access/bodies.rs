//! The JSON bodies of the routes for API keys and the access policy. An unknown member is refused, because a misspelt
//! one might leave a key without its expiry.

use crate::auth::policy::GrantTexts;
use crate::protocol::shape::Shape::{Integer, List, Map, Text};
use crate::protocol::shape::{Type, always, names, sometimes};
use registrar_access::Action;
use registrar_api as api;
use registrar_store::KeyItem;
use serde::Deserialize;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::num::NonZeroU32;

pub(crate) fn actions() -> Vec<&'static str> {
    names(Action::ALL, Action::name)
}

pub(crate) static KEY_REQUEST: Type = Type {
    name: "KeyRequest",
    meaning: "A key to create. Other members are refused.",
    members: &[
        always("principal", Text, "The name of the principal, without `key:`."),
        sometimes("roles", List(&Text), "Grants such as `developer=orders-*`."),
        sometimes("groups", List(&Text), "The groups of the principal, without `key:`."),
        sometimes("attributes", Map(&Text), "The tags of the principal in custom policies."),
        sometimes("description", Text, "What the key is for."),
        sometimes("expiresInSeconds", Integer(1), "The lifetime; unlimited if absent."),
    ],
};

pub(crate) static ROTATION: Type = Type {
    name: "KeyRotation",
    meaning: "How to rotate a key. Other members are refused.",
    members: &[
        sometimes("graceSeconds", Integer(0), "How long the old secret stays valid; 0 if absent."),
        sometimes("expiresInSeconds", Integer(1), "The lifetime from now; the key keeps its expiry if absent."),
    ],
};

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub(crate) struct KeyRequest {
    pub(crate) principal: String,
    pub(crate) roles: Vec<String>,
    pub(crate) groups: Vec<String>,
    pub(crate) attributes: BTreeMap<String, String>,
    pub(crate) description: String,
    pub(crate) expires_in_seconds: Option<NonZeroU32>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub(crate) struct RotationRequest {
    pub(crate) grace_seconds: u32,
    pub(crate) expires_in_seconds: Option<NonZeroU32>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a policy")]
pub(crate) struct PolicyRequest {
    pub(crate) epoch: Option<u64>,
    pub(crate) grants: GrantTexts,
    pub(crate) cedar: String,
}

/// Converts a stored API key into its response form. `key` is the whole key with its secret, which is given only when
/// the key is created or rotated.
pub(crate) fn show_key(item: &KeyItem, key: Option<String>, last_used: Option<u64>) -> api::Key<'_> {
    api::Key {
        id: item.id.to_string().into(),
        key: key.map(Cow::Owned),
        principal: Cow::Borrowed(&item.principal),
        roles: Cow::Borrowed(&item.roles),
        groups: Cow::Borrowed(&item.groups),
        attributes: Cow::Borrowed(&item.attributes),
        description: Cow::Borrowed(&item.description),
        created: item.created,
        expires: item.expires,
        last_used,
    }
}
