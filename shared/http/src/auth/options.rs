//! The settings of authentication and authorization.

use ipnet::IpNet;
use registrar_access::Grants;
use registrar_cedar::Policies;
use registrar_identity::{CertificateRules, Htpasswd, Issuers};
use registrar_settings::{Values, declared};
use std::sync::Arc;
use strum::{EnumString, IntoStaticStr};

/// How the registry authenticates its callers, if at all.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum AccessMode {
    /// Callers authenticate with API keys, or with the other configured means, such as tokens or passwords.
    Keys,
    /// Callers are the principals that AWS IAM has authenticated.
    Iam,
    /// Callers are the principals that an authorizer of API Gateway has authenticated.
    Authorizer,
    /// Credentials and permissions are checked as with `Keys`, but a request that would be denied is logged and let
    /// through. A few sensitive operations, such as managing API keys, are still refused.
    ReportOnly,
    /// Everybody is let in without authentication.
    Anonymous,
}

/// The settings of authentication and authorization, fixed for the life of a process.
#[derive(Clone, Debug)]
pub struct AuthOptions {
    /// How callers authenticate, or `None` if no setting says it. `serve` and the Lambda functions then choose a mode.
    /// A service that is left with `None` requires no authentication.
    pub mode: Option<AccessMode>,
    /// Whether a request without credentials gets the role `viewer`. In the access modes `iam` and `authorizer`, such a
    /// request is refused all the same.
    pub anonymous_read: bool,
    /// The identity providers whose JSON Web Tokens are accepted as credentials.
    pub issuers: Option<Arc<Issuers>>,
    /// The htpasswd file whose users may authenticate with a password, if one is configured.
    pub htpasswd: Option<Arc<Htpasswd>>,
    /// The rules that map a TLS client certificate to a principal. Without rules, a certificate authenticates nobody.
    pub certificate_rules: Option<Arc<CertificateRules>>,
    /// The addresses of proxies that are trusted to name the user, groups and client address in `X-Forwarded-*`.
    pub proxies: Vec<IpNet>,
    /// The addresses of proxies that are trusted to name the client's address in `X-Forwarded-For`, but not its user or
    /// groups.
    pub forwarders: Vec<IpNet>,
    /// The roles that the settings grant to principals and groups, in addition to the grants stored in the table.
    pub grants: Vec<Grants>,
    /// The Cedar access policies from `REGISTRAR_POLICY_FILE`, which apply in addition to those stored in the table.
    pub policy_text: String,
    /// For how many seconds a cached API key and policy are trusted without reading the table again.
    pub cache_seconds: u64,
    /// The most requests per second that this process accepts from one principal; 0 for no limit. The access mode
    /// `report-only` does not enforce it.
    pub requests_per_second: u32,
}

impl Default for AuthOptions {
    fn default() -> Self {
        Self::new(&Values::default())
    }
}

impl AuthOptions {
    /// Builds the options from the settings that need no parser and no file. All other options are left empty.
    pub(crate) fn new(values: &Values) -> Self {
        Self {
            mode: None,
            anonymous_read: values.get(&declared::REGISTRAR_ANONYMOUS_READ),
            issuers: None,
            htpasswd: None,
            certificate_rules: None,
            proxies: Vec::new(),
            forwarders: Vec::new(),
            grants: Vec::new(),
            policy_text: String::new(),
            cache_seconds: values.get(&declared::REGISTRAR_ACCESS_CACHE_SECONDS),
            requests_per_second: values.get(&declared::REGISTRAR_REQUESTS_PER_SECOND),
        }
    }

    /// Whether any source of principals or permissions is configured, such as token issuers, an htpasswd file or
    /// grants. A registry without authentication would ignore them.
    pub fn names_permissions(&self) -> bool {
        let sources = self.issuers.is_some() || self.htpasswd.is_some() || self.certificate_rules.is_some();
        sources
            || self.anonymous_read
            || !self.proxies.is_empty()
            || !self.grants.is_empty()
            || !self.policy_text.is_empty()
    }

    /// Fails if the custom policies from `REGISTRAR_POLICY_FILE` are invalid. Without this call, the fault would show
    /// only when the policy is first loaded, and everything but an administrator's actions would be forbidden.
    pub fn check_policy_file(&self) -> Result<(), String> {
        if self.policy_text.is_empty() {
            return Ok(());
        }
        Policies::parse(&[("file", &self.policy_text)]).map(drop).map_err(|why| format!("REGISTRAR_POLICY_FILE: {why}"))
    }

    /// Whether the registry runs without authentication, and so checks no permissions.
    pub fn is_open(&self) -> bool {
        matches!(self.mode, None | Some(AccessMode::Anonymous))
    }

    pub(crate) fn only_reports(&self) -> bool {
        self.mode == Some(AccessMode::ReportOnly)
    }
}
