//! Reads the query parameters that make a write conditional, such as `ifMode` and `ifId`. Imports, exporters and
//! `registrar push` send them, and other registries ignore them.

use super::parameters::{Parameter, text};
use super::query::Query;
use super::request_error::RequestError;
use http::header::{IF_MATCH, IF_NONE_MATCH};
use http::{HeaderMap, HeaderValue};
use registrar_model::{Mode, SchemaId};
use registrar_registry::{Expectation, ExpectedId, Registry};

const NONE: &str = "none";

pub(crate) static IF_MODE: Parameter =
    text("ifMode", "Write only if this mode is in force for the subject; otherwise the response is 412.");
pub(crate) static IF_ID: Parameter = text(
    "ifId",
    "Write only if the version has this id; otherwise the response is 412. With `none`, the version must not exist, or for a mode, no version of the subject.",
);
pub(crate) static IF_LATEST: Parameter = text(
    "ifLatest",
    "Make a new version only if this one is the latest; otherwise the response is 412. With 0, the subject must have none.",
);
pub(crate) static IF_TAG: Parameter = text("ifMatch", "As the header `If-Match`. With `none`, nothing may be set yet.");

/// Returns a registry that writes only if the query's conditions hold: `ifMode`, `ifId`, `ifLatest` and `ifMatch`.
pub(crate) fn applied(mut registry: Registry, query: &Query) -> Result<Registry, RequestError> {
    let id = |text: &str| {
        if text == NONE { Some(ExpectedId::Absent) } else { SchemaId::new(text.parse().ok()?).map(ExpectedId::Is) }
    };
    let header = |text: &str| {
        if text == NONE {
            Some((IF_NONE_MATCH, HeaderValue::from_static("*")))
        } else {
            Some((IF_MATCH, text.parse().ok()?))
        }
    };
    if let Some(header) = read(query, &IF_TAG, header)? {
        registry = registry.with_precondition(super::caching::precondition(&HeaderMap::from_iter([header])));
    }
    let latest = read(query, &IF_LATEST, |text| text.parse().ok())?;
    Ok(registry.expecting(Expectation {
        mode: read(query, &IF_MODE, Mode::parse)?,
        id: read(query, &IF_ID, id)?,
        latest,
    }))
}

fn read<T>(
    query: &Query,
    parameter: &'static Parameter,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, RequestError> {
    let invalid = || RequestError::BadRequest(format!("Query parameter '{}' has no valid value", parameter.name));
    query.first(parameter).map(|text| parse(text).ok_or_else(invalid)).transpose()
}
