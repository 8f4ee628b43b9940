//! The sender of a request.

use crate::Grant;
use std::collections::BTreeMap;
use strum::{IntoStaticStr, VariantArray};

/// Longest name of a principal in bytes, without its prefix. Every event and version stores the name.
const MAX_NAME_BYTES: usize = 512;

/// How a principal was authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum AuthMethod {
    /// The request has no credentials.
    Anonymous,
    /// By an API key of the registry.
    Key,
    /// By a password of the htpasswd file.
    User,
    /// By a token of an issuer.
    Jwt,
    /// By AWS IAM, before the request reaches the Lambda function.
    Iam,
    /// By an authorizer of API Gateway.
    Authorizer,
    /// By a client certificate.
    Cert,
    /// By a proxy.
    Proxy,
    /// By direct access to the table or the data folder.
    Owner,
}

impl AuthMethod {
    /// The name in events, and the prefix of principals.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The method that the name of a principal or group begins with.
    pub fn of(name: &str) -> Option<Self> {
        Self::VARIANTS.iter().copied().find(|method| name.split(':').next() == Some(method.name()))
    }
}

/// The sender of a request. Its name and its groups begin with its authentication method, as in `key:NAME`, so that
/// one method cannot claim the principals or groups of another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Principal {
    method: AuthMethod,
    name: String,
    groups: Vec<String>,
    /// The principal's attributes, which custom policies read as Cedar tags.
    pub attributes: BTreeMap<String, String>,
    /// The principal's roles: those that its credentials carry, and any that are added from other sources of grants.
    pub grants: Vec<Grant>,
}

impl Principal {
    /// The principal `method:name`. `None` if the name is empty, has more than 512 bytes or has a control character.
    pub fn new(method: AuthMethod, name: &str) -> Option<Self> {
        let is_valid = (1..=MAX_NAME_BYTES).contains(&name.len()) && !name.chars().any(char::is_control);
        is_valid.then(|| Self { method, name: [method.name(), name].join(":"), ..Self::anonymous() })
    }

    /// Reads a name with its prefix.
    pub fn parse(name: &str) -> Option<Self> {
        match AuthMethod::of(name)? {
            AuthMethod::Anonymous => Some(Self::anonymous()),
            method => Self::new(method, name.split_once(':')?.1),
        }
    }

    /// The sender of a request without credentials.
    pub fn anonymous() -> Self {
        let method = AuthMethod::Anonymous;
        let (groups, attributes, grants) = Default::default();
        Self { method, name: method.name().to_owned(), groups, attributes, grants }
    }

    /// Adds the principal to groups. Each name gets the authentication method as a prefix, as in `key:NAME`.
    #[must_use]
    pub fn in_groups(mut self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.groups.extend(names.into_iter().map(|name| [self.method.name(), name.as_ref()].join(":")));
        self
    }

    /// How it was authenticated.
    pub fn method(&self) -> AuthMethod {
        self.method
    }

    /// Returns the principal's name, with its authentication method as a prefix, as in `key:NAME`.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the principal's groups, each with its authentication method as a prefix.
    pub fn groups(&self) -> &[String] {
        &self.groups
    }
}
