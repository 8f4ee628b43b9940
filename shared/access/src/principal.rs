//! `Principal`, the sender of a request, with its groups, its roles and how it was authenticated.

use crate::Grant;
use std::collections::BTreeMap;
use strum::{IntoStaticStr, VariantArray};

/// The most bytes of a principal's name, without its prefix such as `key:`. It is limited because audit events and
/// versions store the name.
const MAX_NAME_BYTES: usize = 512;

/// How a principal was authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum AuthMethod {
    /// The request has no credentials.
    Anonymous,
    /// The principal has presented an API key of the registry.
    Key,
    /// The principal has presented a user name and password of the server's htpasswd file.
    User,
    /// The principal has presented a JSON Web Token from a configured issuer.
    Jwt,
    /// AWS IAM has authenticated the principal before the request reached the Lambda function.
    Iam,
    /// An authorizer of API Gateway has authenticated the principal.
    Authorizer,
    /// The principal has presented a TLS client certificate.
    Cert,
    /// A trusted reverse proxy has authenticated the principal, and names it in a header.
    Proxy,
    /// The principal needs no credentials, because it has opened the table or the data itself, as a command with
    /// `--data` does.
    Owner,
}

impl AuthMethod {
    /// Returns the authentication method's name, such as `key` or `jwt`. Audit events show it, and the names of
    /// principals begin with it.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the authentication method with which the name of a principal or group begins, such as `Key` for
    /// `key:ci`. Returns `None` for an unknown prefix.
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
    /// Creates the principal `METHOD:NAME`, without groups or roles. Returns `None` if `name` is empty, has more than
    /// 512 bytes or has a control character.
    pub fn new(method: AuthMethod, name: &str) -> Option<Self> {
        let is_valid = (1..=MAX_NAME_BYTES).contains(&name.len()) && !name.chars().any(char::is_control);
        is_valid.then(|| Self { method, name: [method.name(), name].join(":"), ..Self::anonymous() })
    }

    /// Parses a principal's full name, such as `key:ci` or `anonymous`. Returns `None` if it begins with no known
    /// authentication method, or if the rest is not a valid name.
    pub fn parse(name: &str) -> Option<Self> {
        match AuthMethod::of(name)? {
            AuthMethod::Anonymous => Some(Self::anonymous()),
            method => Self::new(method, name.split_once(':')?.1),
        }
    }

    /// Returns the principal `anonymous`, which stands for the sender of a request without credentials.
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

    /// Returns how the principal was authenticated.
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
