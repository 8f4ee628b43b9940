//! The JSON request and response bodies for exporters, which copy subjects to another registry.

use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Map, Text};
use crate::protocol::shape::{Type, sometimes};
use crate::service::call::Call;
use registrar_api as api;
use registrar_registry::{ExporterError, ExporterRequest, HIDDEN, RegistryError};
use registrar_store::{ExporterItem, ExporterValue};
use serde::Deserialize;
use serde_json::Value;
use std::borrow::Cow;
use std::collections::BTreeMap;

pub(super) static EXPORTER_REQUEST: Type = Type {
    name: "ExporterRequest",
    meaning: "An exporter, or the members of one that change. Other members are refused.",
    members: &[
        sometimes("name", Text, "The name. It is needed to create an exporter, and cannot be changed."),
        sometimes(
            "subjects",
            List(&Text),
            "Subjects, or prefixes with a `*` after them. `*`, the default, is the default context; `:*:` is all contexts.",
        ),
        sometimes("contextType", Text, "`AUTO`, the default, `CUSTOM` or `NONE`."),
        sometimes("context", Text, "The context at the destination for `CUSTOM`."),
        sometimes("subjectRenameFormat", Text, "The name at the destination, with `${subject}` for the name here."),
        sometimes("kekRenameFormat", Text, "Only `${kek}`, since the rules of schemas name their KEKs."),
        sometimes("config", Map(&Text), "`schema.registry.url` and the credentials. It replaces all settings."),
    ],
};

/// The body that creates or changes an exporter. Unknown members are refused, because with a misspelt one the exporter
/// might copy more than was meant.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct Sent {
    name: Option<String>,
    subjects: Option<Vec<String>>,
    context_type: Option<String>,
    context: Option<String>,
    subject_rename_format: Option<String>,
    kek_rename_format: Option<String>,
    config: Option<Value>,
}

/// Reads the body that creates or changes an exporter. Returns the exporter's name, if given, and the other members.
pub(super) fn exporter(call: &Call) -> Result<(Option<String>, ExporterRequest), RequestError> {
    let Sent { name, subjects, context_type, context, subject_rename_format, kek_rename_format, config } =
        call.read_own("exporter.request")?;
    let config = config.map(settings).transpose()?.unwrap_or_default();
    let merges_config = false;
    Ok((
        name,
        ExporterRequest {
            subjects,
            context_type,
            context,
            subject_rename_format,
            kek_rename_format,
            config,
            merges_config,
        },
    ))
}

pub(super) fn config(call: &Call) -> Result<ExporterRequest, RequestError> {
    let config = settings(call.read_own("exporterConfig.request")?)?;
    Ok(ExporterRequest { config, merges_config: true, ..ExporterRequest::default() })
}

/// Converts an exporter's `config` object into a map of strings, with `None` for `null`. It does not use serde, whose
/// errors quote the value, which may be a secret.
fn settings(config: Value) -> Result<BTreeMap<String, Option<String>>, RegistryError> {
    let Value::Object(members) = config else {
        return Err(
            ExporterError::InvalidConfig("config must be a JSON object whose values are strings".to_owned()).into()
        );
    };
    let setting = |(name, value)| match value {
        Value::Null => Ok((name, None)),
        Value::String(text) => Ok((name, Some(text))),
        Value::Bool(_) | Value::Number(_) => Ok((name, Some(value.to_string()))),
        _ => Err(ExporterError::InvalidConfig(format!("{name} must be a text")).into()),
    };
    members.into_iter().map(setting).collect()
}

pub(super) fn show(exporter: &ExporterItem) -> api::Exporter<'_> {
    let config = exporter.config.iter().map(|(name, value)| match value {
        ExporterValue::Plain(text) => (name.into(), text.into()),
        ExporterValue::Secret(_) => (name.into(), HIDDEN.into()),
    });
    api::Exporter {
        name: Cow::Borrowed(&exporter.name),
        subjects: exporter.subjects.iter().map(Into::into).collect(),
        context_type: Cow::Borrowed(&exporter.context_type),
        context: exporter.context.as_deref().map(Cow::Borrowed),
        subject_rename_format: exporter.subject_rename_format.as_deref().map(Cow::Borrowed),
        kek_rename_format: exporter.kek_rename_format.as_deref().map(Cow::Borrowed),
        config: config.collect(),
    }
}
