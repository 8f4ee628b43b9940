//! The JSON types for the list of subjects with their details, and for the list of the subjects that import a subject.

use crate::Text;
#[cfg(feature = "schemars")]
use crate::describe::choice;
use serde::{Deserialize, Serialize};

/// A subject with the facts by which a list is filtered and sorted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SubjectDetails<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The schema language of the latest version, or of the highest one if all are disabled or soft-deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Option<Text<'a>>,
    /// How many versions are not soft-deleted. For a soft-deleted subject, how many versions it has.
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub version_count: u64,
    /// The compatibility level in force, if the caller may read it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Level"))]
    pub compatibility_level: Option<Text<'a>>,
    /// The mode in force, if the caller may read it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Mode"))]
    pub mode: Option<Text<'a>>,
    /// The state of the latest version. It is `DISABLED` if all live versions are, and `DELETED` if none is live.
    #[cfg_attr(feature = "schemars", schemars(extend("enum" = ["ENABLED", "DEPRECATED", "DISABLED", "DELETED"])))]
    pub state: Text<'a>,
    /// When the highest version was registered, or last deleted or undeleted, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ts: Option<u64>,
    /// Whether the level is the subject's own, and not inherited; absent if `compatibilityLevel` is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own_level: Option<bool>,
    /// Whether the mode is the subject's own, and not inherited; absent if `mode` is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own_mode: Option<bool>,
    /// The option `owner` of the configuration in force. Without it, the values of the metadata properties `owner` and
    /// `owner_…` that are not sensitive, in the version that `schemaType` describes. Absent unless the request asks for
    /// them, and if the metadata cannot be decrypted.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "Vec<String>"))]
    pub owners: Option<Vec<String>>,
    /// The option `owner` of the configuration in force, also if the request does not ask for `owners`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub configured_owner: Option<String>,
    /// `true` if the subject is an alias, so that requests for it reach another subject.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub aliased: bool,
}

impl SubjectDetails<'_> {
    /// The `state` of a subject whose versions are all soft-deleted.
    pub const DELETED: &'static str = "DELETED";
}

/// A version that refers directly to a version of another subject.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Importer<'a> {
    /// The importing subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The version of the importing subject that has the reference.
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: u32,
    /// The schema id of that version.
    pub id: u32,
    /// Whether that version is the latest of the importing subject.
    pub latest: bool,
    /// The version of the imported subject that it refers to.
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub imported_version: u32,
}
