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

/// When and by whom a version's schema was last fetched. Fetches through other subjects with the same schema id count
/// too.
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
    /// if it may read the audit of every subject with that id or guid.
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
}
