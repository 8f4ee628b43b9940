//! The JSON types for API keys, the access policy, explanations of access decisions, and audit events.

use crate::Text;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// An API key, with the principal that it authenticates and that principal's permissions.
// It has no `Debug`, since it may hold a secret.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Key<'a> {
    /// The id of the key. It is not secret, and is the user name in HTTP Basic authentication.
    pub id: Text<'a>,
    /// The whole API key, `rk_<id>_<secret>`. Only the response to the key's creation or rotation has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<Text<'a>>,
    /// The name of the principal that the API key authenticates, without the prefix `key:`.
    pub principal: Text<'a>,
    /// The roles that the API key grants, such as `developer=orders-*`.
    #[serde(default)]
    pub roles: Cow<'a, [String]>,
    /// The groups of the principal, without `key:`.
    #[serde(default)]
    pub groups: Cow<'a, [String]>,
    /// The attributes of the key's principal, which custom policies can read as its tags.
    #[serde(default)]
    pub attributes: Cow<'a, BTreeMap<String, String>>,
    /// What the key is for.
    #[serde(default)]
    pub description: Text<'a>,
    /// When the API key was created, in milliseconds since 1970.
    pub created: u64,
    /// When the key expires, in milliseconds since 1970; absent if it never does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires: Option<u64>,
    /// The UTC day on which the API key was last used, as the milliseconds since 1970 at which that day begins.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_used: Option<u64>,
}

/// The access policy that the registry stores: grants of roles, and custom policies. A request with other members is
/// refused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schemars", schemars(extend("required" = [])))]
pub struct Policy {
    /// The revision number of the access policy, which grows with each change. A request to change the policy is
    /// refused if it names another number.
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub epoch: u64,
    /// The roles that are granted to each principal or group.
    #[serde(default)]
    pub grants: BTreeMap<String, Vec<String>>,
    /// The custom policies, as text in the Cedar language.
    #[serde(default)]
    pub cedar: String,
}

/// Whether a principal may take an action, and why.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Explanation<'a> {
    /// The name of the principal.
    pub principal: Text<'a>,
    /// The groups of the principal.
    #[serde(default)]
    pub groups: Cow<'a, [String]>,
    /// The roles that are granted to the principal, from all sources.
    #[serde(default)]
    pub roles: Vec<String>,
    /// Whether the roles and policies allow the action.
    pub allowed: bool,
    /// The reasons for the verdict, such as the roles and policies that allow or forbid the action.
    #[serde(default)]
    pub reasons: Vec<String>,
    /// `true` if a `forbid` policy names the principal and the action, so that its roles may not hold for every resource.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub restricted: bool,
}

impl Explanation<'_> {
    /// The sentence that ends `reasons` while permissions are not enforced. `registrar doctor` looks for it.
    pub const REPORT_ONLY: &'static str =
        "Access is report-only, so everybody may read and change schemas, whatever the verdict (REGISTRAR_ACCESS).";
}

/// The audit record of one committed change: who has changed what, and when.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct AuditEvent<'a> {
    /// The unique id of the event. Ids sort by time.
    pub event_id: Text<'a>,
    /// When the change was made, in milliseconds since 1970.
    pub time: u64,
    /// Who made the change.
    pub principal: Text<'a>,
    /// How the principal was authenticated.
    #[serde(default)]
    pub method: Text<'a>,
    /// The id of the API key that authenticated the request; absent for other credentials.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_id: Option<Text<'a>>,
    /// The `operationId` of the request.
    pub operation: Text<'a>,
    /// What happened, such as `registered`.
    pub outcome: Text<'a>,
    /// The subject that was changed. A whole context is written as `:.context:`, and the registry as an empty text.
    #[serde(default)]
    pub subject: Text<'a>,
    /// The number of the version that was changed. For the delete of a subject, it is the subject's highest version.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: Option<u32>,
    /// The schema id of the version that was changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<u32>,
    /// The SHA-256 of the schema, configuration or policy before the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before: Option<Text<'a>>,
    /// The SHA-256 of the schema, configuration or policy after the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<Text<'a>>,
    /// Details of the change, as text for people to read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<Text<'a>>,
    /// The owner that the subject had when it was changed, or else the one that the change gave it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<Text<'a>>,
    /// True if the request was allowed only because access is `report-only`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unauthorized: bool,
    /// The first 128 bytes of the request's header `X-Request-ID`.
    #[serde(default)]
    pub request_id: Text<'a>,
}

impl AuditEvent<'_> {
    /// The principal and the method of a change that a server has made by itself, as at its start.
    pub const SERVER: &'static str = "server";

    /// Whether the event's principal has this name, with or without its source, such as `key:`.
    pub fn is_by(&self, name: &str) -> bool {
        self.principal.strip_suffix(name).is_some_and(|source| source.is_empty() || source.ends_with(':'))
    }
}
