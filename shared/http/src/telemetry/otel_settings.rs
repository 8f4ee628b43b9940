//! Reads the standard `OTEL_*` environment variables of OpenTelemetry. Errors do not repeat an endpoint or a header,
//! which may hold a secret.

use super::collector::Collector;
use super::trace_context::Sampler;
use http::header::CONTENT_TYPE;
use http::{HeaderMap, HeaderName, HeaderValue, Uri};
use percent_encoding::percent_decode_str;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

/// A function that returns the value of an environment variable, or else its declared default.
type Lookup<'a> = &'a dyn Fn(&str) -> Option<String>;

#[derive(Debug)]
pub(super) struct OtelSettings {
    pub(super) collector: Collector,
    pub(super) sampler: Sampler,
    pub(super) resource: BTreeMap<String, String>,
    pub(super) timeout: Duration,
    pub(super) interval: Duration,
    pub(super) most_spans: u64,
}

/// Reads the OpenTelemetry variables. Returns `None` without an endpoint, or if traces are switched off.
pub(super) fn read(lookup: Lookup<'_>) -> Result<Option<OtelSettings>, String> {
    let is = |name, word| lookup(name).is_some_and(|value| value.eq_ignore_ascii_case(word));
    if is("OTEL_SDK_DISABLED", "true") || is("OTEL_TRACES_EXPORTER", "none") {
        return Ok(None);
    }
    let Some(url) = endpoint(lookup)? else { return Ok(None) };
    let protocol = exporter_variable(lookup, "PROTOCOL");
    if let Some(other) = lookup(&protocol).filter(|value| value != "http/json") {
        return Err(format!(
            "{protocol}: '{other}' is not supported; use http/json, with the collector's port for HTTP"
        ));
    }
    let certificate = exporter_variable(lookup, "CERTIFICATE");
    let collector = Collector::new(url, headers(lookup)?, lookup(&certificate).as_deref().map(Path::new));
    Ok(Some(OtelSettings {
        collector: collector.map_err(|why| format!("{certificate}: {why}"))?,
        sampler: sampler(lookup)?,
        resource: resource(lookup)?,
        timeout: Duration::from_millis(number(lookup, &exporter_variable(lookup, "TIMEOUT"))?),
        interval: Duration::from_millis(number(lookup, "OTEL_BSP_SCHEDULE_DELAY")?),
        most_spans: number(lookup, "OTEL_BSP_MAX_QUEUE_SIZE")?,
    }))
}

/// Returns the name of the variable to read for a `setting` such as `ENDPOINT`: `OTEL_EXPORTER_OTLP_TRACES_ENDPOINT` if
/// that is set, and otherwise `OTEL_EXPORTER_OTLP_ENDPOINT`.
fn exporter_variable(lookup: Lookup<'_>, setting: &str) -> String {
    let own = format!("OTEL_EXPORTER_OTLP_TRACES_{setting}");
    if lookup(&own).is_some() { own } else { format!("OTEL_EXPORTER_OTLP_{setting}") }
}

fn endpoint(lookup: Lookup<'_>) -> Result<Option<Uri>, String> {
    let name = exporter_variable(lookup, "ENDPOINT");
    let Some(given) = lookup(&name) else { return Ok(None) };
    let url = if name.contains("TRACES") { given } else { format!("{}/v1/traces", given.trim_end_matches('/')) };
    let url = url.parse::<Uri>().ok().filter(|url| matches!(url.scheme_str(), Some("http" | "https")));
    url.map(Some).ok_or_else(|| format!("{name} is not a URL that starts with http:// or https://"))
}

fn headers(lookup: Lookup<'_>) -> Result<HeaderMap, String> {
    let variable = exporter_variable(lookup, "HEADERS");
    let mut headers = HeaderMap::new();
    for (name, value) in pairs(lookup, &variable)? {
        let header = HeaderName::try_from(name).ok().zip(HeaderValue::try_from(value).ok());
        let (name, mut value) = header.ok_or_else(|| format!("{variable} has a character that no header may have"))?;
        value.set_sensitive(true);
        headers.append(name, value);
    }
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    Ok(headers)
}

fn resource(lookup: Lookup<'_>) -> Result<BTreeMap<String, String>, String> {
    let mut resource = BTreeMap::new();
    resource.insert("service.name".to_owned(), "registrar".to_owned());
    resource.extend(pairs(lookup, "OTEL_RESOURCE_ATTRIBUTES")?);
    resource.extend(lookup("OTEL_SERVICE_NAME").map(|name| ("service.name".to_owned(), name)));
    Ok(resource)
}

fn sampler(lookup: Lookup<'_>) -> Result<Sampler, String> {
    let name = lookup("OTEL_TRACES_SAMPLER").unwrap_or_default();
    let of_roots = name.strip_prefix("parentbased_");
    let ratio = |value: String| {
        let ratio = serde_json::from_str(&value).ok().filter(|ratio| (0.0..=1.0).contains(ratio));
        ratio.ok_or_else(|| format!("OTEL_TRACES_SAMPLER_ARG: '{value}' is not a number from 0 to 1, such as 0.25"))
    };
    let ratio = match of_roots.unwrap_or(&name) {
        "always_on" => 1.0,
        "always_off" => 0.0,
        "traceidratio" => ratio(lookup("OTEL_TRACES_SAMPLER_ARG").unwrap_or_default())?,
        other => return Err(format!("OTEL_TRACES_SAMPLER: '{other}' is not always_on, always_off or traceidratio")),
    };
    Ok(Sampler { follows_parent: of_roots.is_some(), ratio })
}

fn number(lookup: Lookup<'_>, name: &str) -> Result<u64, String> {
    let value = lookup(name).unwrap_or_default();
    value.parse().ok().filter(|&number| number > 0).ok_or_else(|| format!("{name}: '{value}' is not a number above 0"))
}

fn pairs(lookup: Lookup<'_>, name: &str) -> Result<Vec<(String, String)>, String> {
    let decoded = |text: &str| percent_decode_str(text.trim()).decode_utf8_lossy().into_owned();
    let pair = |pair: &str| pair.split_once('=').map(|(key, value)| (decoded(key), decoded(value)));
    let pairs: Option<_> = lookup(name).unwrap_or_default().split_terminator(',').map(pair).collect();
    pairs.ok_or_else(|| format!("{name} is not a list of KEY=VALUE with commas between"))
}
