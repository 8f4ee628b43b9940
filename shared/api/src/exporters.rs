//! Exporters, with the members of Confluent's published clients.

use crate::Text;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// An exporter, as it was sent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Exporter<'a> {
    /// Its name.
    pub name: Text<'a>,
    /// The subjects that it copies.
    #[serde(default)]
    pub subjects: Vec<Text<'a>>,
    /// The context at the destination: `AUTO` uses this registry's cluster id, `CUSTOM` uses `context`, and `NONE`
    /// keeps the contexts as they are.
    #[serde(default)]
    pub context_type: Text<'a>,
    /// The context at the destination for `CUSTOM`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub context: Option<Text<'a>>,
    /// The name of a subject at the destination, with `${subject}` for its name here.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject_rename_format: Option<Text<'a>>,
    /// The name of a KEK at the destination. Only `${kek}` is accepted, because KEKs keep their names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kek_rename_format: Option<Text<'a>>,
    /// The settings of the client for the destination. Each secret is `[hidden]`.
    #[serde(default)]
    pub config: BTreeMap<Text<'a>, Text<'a>>,
}

/// The response to a change of an exporter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct ExporterResponse<'a> {
    /// The name of the exporter.
    pub name: Text<'a>,
}

/// The state of an exporter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ExporterStatus<'a> {
    /// Its name.
    pub name: Text<'a>,
    /// `STARTING`, `RUNNING` or `PAUSED`.
    pub state: Text<'a>,
    /// Its position in the change feed.
    #[serde(default)]
    pub offset: i64,
    /// When its last step ended, in seconds since 1970, because Confluent's Go SDK reads it into 32 bits; 0 before the first.
    #[serde(default)]
    pub ts: u64,
    /// Why it has paused itself, or why its last attempt has failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trace: Option<Text<'a>>,
    /// How many changes it has yet to copy; absent while it compares all subjects. Only in registrar.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lag: Option<u64>,
    /// What this registry has and the destination will lack, such as KEKs. It does not stop the exporter. Only in registrar.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<Text<'a>>,
}
