//! The JSON types for a version's state (enabled, deprecated or disabled), and for the summary of a subject.

use crate::Text;
#[cfg(feature = "schemars")]
use crate::describe::choice;
use serde::{Deserialize, Serialize};

/// A version with its state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct VersionState<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The number of the version.
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: u32,
    /// The id of its schema.
    pub id: u32,
    /// The state of the version: `ENABLED`, `DEPRECATED` or `DISABLED`.
    #[cfg_attr(feature = "schemars", schemars(with = "choice::VersionState"))]
    pub state: Text<'a>,
    /// When the version stopped being enabled, in milliseconds since 1970; left out if it is enabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<u64>,
    /// What the users of a deprecated or disabled version are told, such as its successor and the day of its removal.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<Text<'a>>,
}

/// The versions of a subject, and the settings in force for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SubjectSummary<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The highest live version that is not disabled, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub latest_version: Option<u32>,
    /// The schema id of the version in `latestVersion`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub latest_id: Option<u32>,
    /// The schema language of the version in `latestVersion`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Option<Text<'a>>,
    /// The numbers of the versions that are not soft-deleted, including deprecated and disabled ones.
    #[cfg_attr(feature = "schemars", schemars(inner(range(min = 1))))]
    pub versions: Vec<u32>,
    /// The live versions that are deprecated.
    #[serde(default)]
    #[cfg_attr(feature = "schemars", schemars(inner(range(min = 1))))]
    pub deprecated_versions: Vec<u32>,
    /// The live versions that are disabled.
    #[serde(default)]
    #[cfg_attr(feature = "schemars", schemars(inner(range(min = 1))))]
    pub disabled_versions: Vec<u32>,
    /// The soft-deleted versions.
    #[serde(default)]
    #[cfg_attr(feature = "schemars", schemars(inner(range(min = 1))))]
    pub deleted_versions: Vec<u32>,
    /// The compatibility level in force for the subject, if the caller may read it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Level"))]
    pub compatibility_level: Option<Text<'a>>,
    /// The mode in force, if the caller may read it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Mode"))]
    pub mode: Option<Text<'a>>,
    /// True if the level is the subject's own; left out if it is inherited.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_level: bool,
    /// True if the mode is the subject's own; left out if it is inherited.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_mode: bool,
    /// The option `owner` of the configuration in force. Without it, the values of the latest version's metadata
    /// properties `owner` and `owner_…` that are not sensitive.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub owners: Vec<String>,
    /// True if the server has obeyed the query parameter `deletedWithSubject`, so that `deletedVersions` has only the
    /// versions of the subject's last delete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted_with_subject: Option<bool>,
    /// With the query parameter `deletedWithSubject`, in a subject without a latest version: the version that was the
    /// latest most recently. A version that returns must encrypt all that this one does.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub last_latest_version: Option<u32>,
}
