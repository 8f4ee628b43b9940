//! JSON Schema: the message is the JSON text, and `jsonschema` checks it in both directions.

mod example;
mod expansion;
mod metered;
mod pattern;
mod spelling;

use crate::error::{CodecError, Result};
use crate::limits::{Tally, check_length, children, on_deep_stack, schema_json};
use jsonschema::{Draft, PatternOptions, Registry, RegistryBuilder, Retrieve, Uri, ValidationError, Validator};
use metered::{Metered, MeteredJson};
use pattern::Patterns;
use registrar_formats::{NamedText, json_extent};
use serde_json::Value;
use std::sync::{Mutex, PoisonError};

/// Most steps of a check.
const CHECK_STEPS: usize = 10_000_000;
/// Most steps to find where a value is wrong. Each stands for about 64 bytes that errors may hold.
const EXPLANATION_STEPS: usize = 1_000_000;
const BARE_ERROR_BYTES: usize = 1024;
/// Most values of a schema with its references. The library recurses along a chain of `$ref`.
const MAX_SCHEMA_VALUES: usize = 30_000;
/// What relative names are resolved against, if the schema has no `$id`.
const BASE: &str = "registry:///";

pub(crate) struct JsonCodec {
    /// `None` only while it is dropped, which recurses.
    validator: Option<Box<Validator<MeteredJson>>>,
    /// About the memory of the schema as JSON.
    schema_bytes: usize,
    /// How often a byte of a name counts in a check, since `patternProperties` may be searched in it.
    name_weight: usize,
    /// The sources of an example: the validator does not show its schema.
    text: String,
    references: Vec<NamedText>,
}

impl JsonCodec {
    pub(crate) fn new(text: &str, references: &[NamedText]) -> Result<Self> {
        let texts = references.iter().map(|other| &*other.text).chain([text]);
        let values: usize = texts.clone().map(|text| json_extent(text.as_bytes()).values).sum();
        if values > MAX_SCHEMA_VALUES {
            return Err(CodecError::of_schema(format_args!("it has more than {MAX_SCHEMA_VALUES} values")));
        }
        let schema = document(text)?;
        expansion::check(&registry(&schema, references)?, BASE)?;
        let patterns = patterns(&schema, references).map_err(CodecError::of_schema)?;
        let (name_weight, patterns) = (1 + patterns.name_states / 2, Mutex::new(patterns));
        let options = jsonschema::options_for::<MeteredJson>()
            .with_draft(Draft::Draft7.detect(&schema))
            .with_base_uri(BASE)
            .with_retriever(References(references.to_vec()))
            .should_validate_formats(false)
            .with_keyword("pattern", move |_, pattern, _| {
                let keyword = patterns.lock().unwrap_or_else(PoisonError::into_inner).keyword(pattern);
                Ok(Box::new(keyword.map_err(|error| ValidationError::custom(error.to_string()))?))
            })
            // The other engine backtracks, so a message could take any time.
            .with_pattern_options(PatternOptions::regex().dfa_size_limit(pattern::DFA_BYTES));
        let validator = Some(options.build(&schema).map_err(CodecError::of_schema)?.into());
        let schema_bytes = values * size_of::<Value>() + texts.map(str::len).sum::<usize>();
        Ok(Self { validator, schema_bytes, name_weight, text: text.to_owned(), references: references.to_vec() })
    }

    pub(crate) fn encode(&self, value: &Value) -> Result<Vec<u8>> {
        self.check(value)?;
        serde_json::to_vec(value).map_err(CodecError::new)
    }

    pub(crate) fn decode(&self, payload: &[u8]) -> Result<Value> {
        check_length(payload)?;
        // Before the tree is built, which takes many times the memory of the text.
        Tally::default().add(json_extent(payload).values)?;
        let value =
            serde_json::from_slice(payload).map_err(|error| CodecError::new(format_args!("not JSON: {error}")))?;
        Tally::default().count_all(&value, 0)?;
        self.check(&value)?;
        Ok(value)
    }

    fn check(&self, value: &Value) -> Result<()> {
        let too_long =
            || CodecError::new(format_args!("the check nests too deeply, or takes more than {CHECK_STEPS} steps"));
        let fits = || self.validator.as_ref().is_some_and(|validator| validator.is_valid(Metered(value)));
        if metered::within(CHECK_STEPS, 0, self.name_weight, fits).ok_or_else(too_long)? {
            return Ok(());
        }
        // The library keeps the errors of all branches of an `anyOf`, each with its path and a part of the schema.
        let error_bytes = BARE_ERROR_BYTES + longest_path(value) + self.schema_bytes;
        let first_error = || self.validator.as_ref()?.validate(Metered(value)).err();
        let found = metered::within(EXPLANATION_STEPS, error_bytes, self.name_weight, first_error).flatten();
        let unexplained =
            || CodecError::new("the value does not fit the schema; finding the place takes too many steps");
        Err(found.as_ref().map_or_else(unexplained, explained))
    }
}

impl Drop for JsonCodec {
    fn drop(&mut self) {
        on_deep_stack(|| self.validator = None);
    }
}

/// Reads a schema. A `$schema` that names no draft is left out, since the library would fetch it.
fn document(text: &str) -> Result<Value> {
    let mut schema = schema_json(text)?;
    spelling::standardize(&mut schema);
    if Draft::Draft7.detect(&schema) == Draft::Unknown
        && let Some(members) = schema.as_object_mut()
    {
        members.remove("$schema");
    }
    Ok(schema)
}

/// Returns the schema at [`BASE`], with the documents that it refers to.
fn registry<'a>(schema: &'a Value, references: &[NamedText]) -> Result<Registry<'a>> {
    let builder = Registry::new().draft(Draft::Draft7.detect(schema)).retriever(References(references.to_vec()));
    builder.add(BASE, schema).and_then(RegistryBuilder::prepare).map_err(CodecError::of_schema)
}

/// Returns the budget of the patterns, from which those for names are paid.
fn patterns(schema: &Value, references: &[NamedText]) -> Result<Patterns> {
    let mut patterns = Patterns::new();
    patterns.admit_names(schema)?;
    // A reference that cannot be read is refused when a `$ref` leads to it.
    for json in references.iter().filter_map(|reference| document(&reference.text).ok()) {
        patterns.admit_names(&json)?;
    }
    Ok(patterns)
}

/// Returns the length of the longest path into a value.
fn longest_path(value: &Value) -> usize {
    match value {
        Value::Object(members) => members.iter().map(|(name, member)| name.len() + longest_path(member)).max(),
        _ => children(value).map(longest_path).max(),
    }
    .map_or(0, |length| length + 1)
}

fn explained(error: &ValidationError<'_>) -> CodecError {
    let path = error.instance_path().to_string();
    path.strip_prefix('/').into_iter().fold(CodecError::new(error.masked()), CodecError::within)
}

/// The only documents that a `$ref` can reach: no file and no network.
struct References(Vec<NamedText>);

impl Retrieve for References {
    /// The library has resolved the name against the referrer's `$id`, so the longest name at the end of `uri` is meant.
    fn retrieve(&self, uri: &Uri<String>) -> std::result::Result<Value, Box<dyn std::error::Error + Send + Sync>> {
        let unmatched = |reference: &NamedText| {
            let name = reference.name.trim_start_matches(['.', '/']).trim_end_matches('#');
            uri.as_str().strip_suffix(name).filter(|base| base.is_empty() || base.ends_with('/')).map(str::len)
        };
        let found = self.0.iter().filter_map(|reference| Some((unmatched(reference)?, &reference.text))).min();
        Ok(document(found.ok_or("it is not among the references")?.1)?)
    }
}
