//! The signed-in user of the web UI. The web UI keeps a [`UiUser`] in a signed cookie, and each API call is authorized
//! anew for that user.

use super::credentials::PresentedCredentials;
use super::used_groups::{Memberships, UsedGroups};
use crate::protocol::request_error::RequestError;
use crate::protocol::request_error::RequestError::Unauthenticated;
use registrar_access::{AuthMethod, Principal};
use registrar_identity::Issuers;
use registrar_store::{KeyId, KeyItem};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The user of the web UI. It is attached as an extension to the REST requests that a page makes, so no client can set
/// it.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum UiUser {
    /// Somebody who has not signed in.
    #[default]
    Anonymous,
    /// Somebody who has signed in with an API key.
    Key(ShownKey),
    /// Somebody who has signed in through an identity provider that issues tokens (OIDC).
    Person(NamedPerson),
}

/// The API key with which a web UI user has signed in. It identifies the secret that was used, without containing it.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct ShownKey {
    pub(super) id: u64,
    /// The salt of the hash of the API key's secret. Each secret has its own salt, so it identifies the secret without
    /// revealing anything about it.
    pub(super) salt: u128,
}

impl ShownKey {
    pub(super) fn id(self) -> KeyId {
        KeyId(self.id)
    }

    /// Checks that the secret with which the user signed in is still valid for the stored API key.
    pub(super) fn check(self, stored: Option<&KeyItem>, now: u64) -> Result<(), RequestError> {
        super::api_key::valid_secret(stored, now, |secret| secret.salt == self.salt.to_be_bytes()).map(drop)
    }
}

/// The name, groups and attributes of a web UI user, from their ID token and without the prefix `jwt:`. It has no
/// roles, because those are looked up in the grants for each request.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct NamedPerson {
    name: String,
    groups: SessionGroups,
    attributes: BTreeMap<String, String>,
}

/// A person's groups in the session cookie: all of them by name, or only those that the policy uses.
/// An earlier release cannot parse the second form, and so does not mistake it for a person without groups.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
#[serde(untagged)]
enum SessionGroups {
    All(Vec<String>),
    Used(Memberships),
}

impl From<Principal> for NamedPerson {
    fn from(principal: Principal) -> Self {
        let bare = |name: &str| name.split_once(':').map_or(name, |(_, rest)| rest).to_owned();
        let groups = SessionGroups::All(principal.groups().iter().map(|group| bare(group)).collect());
        Self { name: bare(principal.name()), groups, attributes: principal.attributes }
    }
}

impl NamedPerson {
    pub(super) fn with_only(mut self, used: &UsedGroups) -> Self {
        if let SessionGroups::All(groups) = &self.groups {
            self.groups = SessionGroups::Used(used.memberships(groups));
        }
        self
    }

    /// Returns the credentials of this signed-in person. Fails if the identity provider through which they have signed
    /// in is no longer configured for sign-in.
    pub(super) fn credentials(&self, issuers: Option<&Issuers>) -> Result<PresentedCredentials, RequestError> {
        let issuer = self.name.split(':').next().unwrap_or_default();
        let mut principal = match (Principal::new(AuthMethod::Jwt, &self.name), issuers) {
            (Some(principal), Some(issuers)) if issuers.sign_in_names().contains(&issuer) => principal,
            _ => return Err(Unauthenticated("the issuer of the session is gone")),
        };
        principal.attributes.clone_from(&self.attributes);

        Ok(match &self.groups {
            SessionGroups::All(groups) => PresentedCredentials::Principal(principal.in_groups(groups)),
            SessionGroups::Used(memberships) => PresentedCredentials::Member(principal, memberships.clone()),
        })
    }
}
