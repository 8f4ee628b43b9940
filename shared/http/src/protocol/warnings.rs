//! The `Warning` header of a request that is probably a mistake, although Confluent's response does not say so.

use registrar_formats::review::ineffective_attributes;
use registrar_text::shorten;
use serde::de::IgnoredAny;

/// The operations whose body is a schema in its envelope.
pub(crate) const TAKING_SCHEMAS: [&str; 5] =
    ["registerSchema", "lookUpSchema", "checkCompatibility", "checkCompatibilityWithVersion", "validateSchema"];

/// Gateways limit the size of headers.
const MAX_NAMED: usize = 3;
const MAX_PATH_CHARS: usize = 100;

/// The members of a body that tell a request from a schema.
#[derive(serde::Deserialize)]
struct Posted {
    schema: Option<IgnoredAny>,
    #[serde(rename = "type")]
    kind: Option<IgnoredAny>,
    #[serde(rename = "$schema")]
    draft: Option<IgnoredAny>,
    #[serde(rename = "$ref")]
    reference: Option<IgnoredAny>,
    #[serde(alias = "enum")]
    properties: Option<IgnoredAny>,
    #[serde(alias = "oneOf", alias = "anyOf", rename = "allOf")]
    branches: Option<IgnoredAny>,
}

/// Returns the warning for a body that is a schema itself.
pub(crate) fn about_envelope(body: &[u8]) -> Option<Box<str>> {
    let is_schema = match body.trim_ascii_start() {
        [b'{', ..] => serde_json::from_slice::<Posted>(body).is_ok_and(|posted| {
            let keywords = [posted.kind, posted.draft, posted.reference, posted.properties, posted.branches];
            posted.schema.is_none() && keywords.iter().any(Option::is_some)
        }),
        text => ["[", "\"", "//", "/*", "syntax", "edition", "package", "message"]
            .iter()
            .any(|start| text.starts_with(start.as_bytes())),
    };
    is_schema.then(|| header("The body is a schema without its envelope, so it was not read; send its text as a string in the member 'schema'"))
}

/// Returns the warning for the attributes of an Avro text that have no effect.
pub(crate) fn about_attributes(text: &str) -> Option<Box<str>> {
    if !text.contains("\"default\"") && !text.contains("\"logicalType\"") {
        return None;
    }
    let found = ineffective_attributes(text, MAX_NAMED);
    let sentences: Vec<_> =
        found.iter().map(|one| format!("{}: {}", shorten(&one.path, MAX_PATH_CHARS), one.message)).collect();
    (!sentences.is_empty()).then(|| header(&sentences.join(". ")))
}

fn header(text: &str) -> Box<str> {
    let is_unfit = |letter: char| !(' '..='~').contains(&letter) || matches!(letter, '"' | '\\');
    format!("299 - \"{}\"", text.replace(is_unfit, "?")).into()
}
