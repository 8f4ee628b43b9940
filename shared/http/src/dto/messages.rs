//! Bodies of the routes of the codecs.

use crate::Framing;
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct EncodeRequest {
    pub(crate) value: Value,
    pub(crate) id: Option<i64>,
    pub(crate) guid: Option<String>,
    pub(crate) version: Option<i64>,
    pub(crate) message_type: Option<String>,
    #[serde(default)]
    pub(crate) framing: Framing,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct DecodeRequest {
    pub(crate) message: String,
    pub(crate) header: Option<String>,
    #[serde(default)]
    pub(crate) bare: bool,
    pub(crate) id: Option<i64>,
    pub(crate) guid: Option<String>,
    pub(crate) version: Option<i64>,
    pub(crate) message_type: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct InferRequest {
    pub(crate) schema_type: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) samples: Option<Vec<Value>>,
    pub(crate) table: Option<String>,
}
