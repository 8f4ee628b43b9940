//! The JSON types that say when the versions of a subject were last fetched.

use crate::Text;
use serde::{Deserialize, Serialize};

/// The header that keeps a request out of the server's records of schema usage and of refused requests.
pub const UNCOUNTED_HEADER: &str = "x-registrar-uncounted";
/// The value of [`UNCOUNTED_HEADER`] with which a refusal of the request is still recorded.
pub const UNCOUNTED_USAGE: &str = "usage";

/// When each version of a subject was last fetched. A day is given as the milliseconds since 1970 at which it begins in
/// UTC.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SubjectUsage<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The day on which the registry began to record fetches, or began again after a time without recording; absent if
    /// it has not begun.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<u64>,
    /// The usage of the subject's versions, soft-deleted ones too, in the order of their numbers.
    pub versions: Vec<VersionUsage<'a>>,
    /// It is true if a version's `users` may lack some who have fetched its id, because the caller may not see them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub users_hidden: Option<bool>,
}

impl SubjectUsage<'_> {
    /// Returns the words that follow the names of a version's users if some may be hidden, and otherwise an empty text.
    pub fn hidden_users_clause(&self) -> &'static str {
        if self.users_hidden == Some(true) { ", and perhaps by others whom you may not see" } else { "" }
    }
}

impl<'a> SubjectUsage<'a> {
    /// For how many days a fetch of a version counts as recent. A delete warns of recent fetches.
    pub const RECENT_DAYS: u64 = 30;

    /// Whether `day` is within [`Self::RECENT_DAYS`] before `now`. Both are in milliseconds since 1970.
    pub fn is_recent(day: u64, now: u64) -> bool {
        day > now.saturating_sub((Self::RECENT_DAYS + 1) * 86_400_000)
    }

    /// Returns the versions that were fetched within [`Self::RECENT_DAYS`] before `now`, the most recently fetched
    /// first. `now` is in milliseconds since 1970.
    pub fn recently_fetched(&self, now: u64) -> Vec<&VersionUsage<'a>> {
        let mut recent: Vec<_> = self
            .versions
            .iter()
            .filter(|version| version.last_day.is_some_and(|day| Self::is_recent(day, now)))
            .collect();
        recent.sort_by_key(|version| std::cmp::Reverse((version.last_day, version.version)));
        recent
    }
}

/// When and by whom a version was last fetched. Fetches by its id or guid count too, unless they have named another
/// subject with the same schema.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct VersionUsage<'a> {
    /// The number of the version.
    pub version: u32,
    /// The schema id of the version.
    pub id: u32,
    /// The state of the version: `ENABLED`, `DEPRECATED` or `DISABLED`.
    pub state: Text<'a>,
    /// Whether the version is soft-deleted.
    pub deleted: bool,
    /// When the version was written, in milliseconds since 1970.
    pub ts: u64,
    /// The day of the last fetch by anybody; absent if none is recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_day: Option<u64>,
    /// The 20 most recent fetches of the schema, one for each principal and kind. Others than the caller are named only
    /// if it may read the audit of every subject that their fetch can mean.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub users: Option<Vec<SchemaUser<'a>>>,
}

/// When one principal last fetched a schema, either to read or to write records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SchemaUser<'a> {
    /// The principal that fetched the schema, or `anonymous`.
    pub principal: Text<'a>,
    /// `read` for a fetch by id or guid; `write` for a registration, a lookup or a fetch by version.
    pub kind: Text<'a>,
    /// The day of the principal's last fetch of this kind, as the milliseconds since 1970 at which it begins in UTC.
    pub last_day: u64,
    /// `true` if the fetch has named no subject, and another subject that the caller may read has the same schema.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shared: bool,
}

impl SchemaUser<'_> {
    /// Returns the kind of the fetch for people, with a remark if it may belong to another subject.
    pub fn way(&self) -> String {
        if self.shared { format!("{}, by a shared id", self.kind) } else { self.kind.to_string() }
    }
}

/// The schemas that one principal has fetched. A day is given as the milliseconds since 1970 at which it begins in UTC.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct PrincipalUsage {
    /// The principal.
    pub principal: String,
    /// The day on which the registry began to record fetches; absent if it has not begun.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<u64>,
    /// Its fetches of existing schemas that the caller may see.
    pub uses: Vec<SchemaUse>,
    /// `true` if the principal has more than the 3,000 recorded fetches that were read.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub partial: bool,
}

/// One way in which a principal has fetched a schema.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SchemaUse {
    /// The subject that the request has named; absent if it has named only an id or a guid.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// `read` for a fetch by id or guid; `write` for a registration, a lookup or a fetch by version.
    pub kind: String,
    /// The day of the last such fetch.
    pub last_day: u64,
    /// How many subjects that the caller may read can be meant. If it is above 1, the id is shared.
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub subject_count: usize,
    /// The version with the schema in each of the first 5 of those subjects.
    pub versions: Vec<UsingVersion>,
}

/// A version whose schema a principal has fetched.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct UsingVersion {
    /// The subject, with its context unless that is the default one.
    pub subject: String,
    /// The number of the version.
    pub version: u32,
    /// The schema id of the version.
    pub id: u32,
    /// The state of the version: `ENABLED`, `DEPRECATED`, `DISABLED`, or `DELETED` if it is soft-deleted.
    pub state: String,
    /// The latest version of the subject, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub latest_version: Option<u32>,
}
