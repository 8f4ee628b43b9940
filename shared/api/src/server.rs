//! The server, its contexts and its counts (rest-api.md §3.10).

use crate::Text;
use crate::read::or_default;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// An object without members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Empty {}

/// The status of the server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Health<'a> {
    /// `UP`; from `/ready` during an outage of the table, `degraded`.
    pub status: Text<'a>,
}

/// The cluster of the server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct ServerClusterId<'a> {
    /// The scope of the server.
    pub scope: Scope<'a>,
}

/// The scope of the server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Scope<'a> {
    /// Always empty.
    #[serde(default, deserialize_with = "or_default")]
    pub path: Cow<'a, [String]>,
    /// The clusters by kind.
    pub clusters: Clusters<'a>,
}

/// Names of clusters, as configured.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub struct Clusters<'a> {
    /// The Kafka cluster; empty if it is not configured.
    #[serde(default, deserialize_with = "or_default")]
    pub kafka_cluster: Text<'a>,
    /// The group of registries.
    #[serde(default, deserialize_with = "or_default")]
    pub schema_registry_cluster: Text<'a>,
}

/// The server's version.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SchemaRegistryServerVersion<'a> {
    /// The number of the version.
    pub version: Text<'a>,
    /// The commit of the build, or `Unknown`.
    #[serde(default, deserialize_with = "or_default")]
    pub commit_id: Text<'a>,
}

/// The attributes of the deployment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SchemaRegistryDeployment<'a> {
    /// The attributes, as configured.
    #[serde(default, deserialize_with = "or_default")]
    pub attributes: Cow<'a, [String]>,
    /// The ids that new schemas get, as `FIRST-LAST`; absent if that is all ids.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id_range: Option<Text<'a>>,
    /// True if each option of a configuration is inherited by itself; otherwise absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inherits_config: Option<bool>,
}

// The released type can take no further field.
/// The attributes of the deployment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema), schemars(rename = "SchemaRegistryDeployment"))]
#[serde(rename_all = "camelCase")]
#[doc(hidden)]
pub struct DeploymentDetails<'a> {
    #[serde(flatten)]
    pub deployment: SchemaRegistryDeployment<'a>,
    /// For how many seconds a read may lag behind a write; absent if it may not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_staleness_seconds: Option<u64>,
}

/// A context.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schemars", schemars(extend("required" = [])))]
pub struct Context<'a> {
    /// The name with a leading dot.
    pub name: Text<'a>,
    /// The description, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub description: Option<Text<'a>>,
}

/// The counts of subjects, versions and schemas, summed over all contexts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Stats {
    /// Subjects with a live version.
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub subjects: u64,
    /// Subjects with only soft-deleted versions.
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub deleted_subjects: u64,
    /// Live versions.
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub versions: u64,
    /// Soft-deleted versions.
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub deleted_versions: u64,
    /// The number of schema ids for each schema type.
    #[serde(default)]
    #[cfg_attr(feature = "schemars", schemars(with = "BTreeMap<String, u32>"))]
    pub schemas: BTreeMap<String, u64>,
    /// Whether the numbers may be wrong until `registrar upgrade` has counted them again.
    #[serde(default)]
    pub needs_recount: bool,
    /// The time of the last change or recount that the counts include, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub as_of: Option<u64>,
    /// The sum of `schemas`, under the name that other registries use.
    #[serde(default, rename = "total_schemas")]
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub total_schemas: u64,
    /// Another name for `subjects`.
    #[serde(default, rename = "total_subjects")]
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub total_subjects: u64,
    /// Another name for `versions`.
    #[serde(default, rename = "total_versions")]
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub total_versions: u64,
    /// Another name for `schemas`.
    #[serde(default, rename = "schemas_by_type")]
    #[cfg_attr(feature = "schemars", schemars(with = "BTreeMap<String, u32>"))]
    pub schemas_by_type: BTreeMap<String, u64>,
}
