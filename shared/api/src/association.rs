//! The JSON types for associations, which link Kafka topics to subjects (rest-api.md appendix A).

#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::or_default;
use crate::{ErrorBody, Schema, Text};
use serde::{Deserialize, Serialize};

/// A link between a Kafka topic and the subject that holds the schemas of the topic's keys or values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Association<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The id of the association.
    #[serde(default, deserialize_with = "or_default")]
    pub guid: Text<'a>,
    /// The name of the topic: up to 256 letters, digits, `_` and `-`.
    #[serde(default, deserialize_with = "or_default")]
    pub resource_name: Text<'a>,
    /// The namespace of the topic, which names its Kafka cluster. It may have letters, digits, `_` and `-`.
    #[serde(default, deserialize_with = "or_default")]
    pub resource_namespace: Text<'a>,
    /// The id of the topic, which never changes.
    #[serde(default, deserialize_with = "or_default")]
    pub resource_id: Text<'a>,
    /// The kind of resource, which is always `topic`.
    #[serde(default, deserialize_with = "or_default")]
    #[cfg_attr(feature = "schemars", schemars(extend("enum" = [registrar_model::TOPIC])))]
    pub resource_type: Text<'a>,
    /// Whether the subject describes the keys or the values of the topic's records.
    #[serde(default, deserialize_with = "or_default")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::AssociationType"))]
    pub association_type: Text<'a>,
    /// STRONG if the subject belongs to the topic and is deleted with it.
    #[serde(default, deserialize_with = "or_default")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Lifecycle"))]
    pub lifecycle: Text<'a>,
    /// When the association was created, in milliseconds since 1970.
    #[serde(default, deserialize_with = "or_default")]
    pub create_ts: u64,
    /// When the association was last written, in milliseconds since 1970.
    #[serde(default, deserialize_with = "or_default")]
    pub update_ts: u64,
}

/// A topic and those of its associations that a request concerns. Empty members are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct AssociationResponse<'a> {
    /// The name of the topic: up to 256 letters, digits, `_` and `-`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource_name: Option<Text<'a>>,
    /// The namespace of the topic, which names its Kafka cluster. It may have letters, digits, `_` and `-`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource_namespace: Option<Text<'a>>,
    /// The id of the topic, which never changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource_id: Option<Text<'a>>,
    /// The kind of resource, which is always `topic`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource_type: Option<Text<'a>>,
    /// The topic's associations that the request concerns; empty in a dry run.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub associations: Vec<AssociationInfo<'a>>,
}

/// An association of a topic.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct AssociationInfo<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// Whether the subject describes the keys or the values of the topic's records.
    #[serde(default, deserialize_with = "or_default")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::AssociationType"))]
    pub association_type: Text<'a>,
    /// STRONG if the subject belongs to the topic and is deleted with it.
    #[serde(default, deserialize_with = "or_default")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Lifecycle"))]
    pub lifecycle: Text<'a>,
    /// The schema that was registered, or the latest schema if the request asks for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema: Option<Schema<'a>>,
}

/// The results of the requests of a batch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct AssociationBatchResponse<'a> {
    /// One result for each request of the batch, in the order of the requests.
    #[serde(default, deserialize_with = "or_default")]
    pub results: Vec<AssociationResult<'a>>,
}

/// The outcome of one request in a batch of association requests: an error or a result.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct AssociationResult<'a> {
    /// Why the request failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<ErrorBody>,
    /// The topic and its associations, if the request succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<AssociationResponse<'a>>,
}
