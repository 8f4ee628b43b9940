//! JSON Schema: the message is the JSON text, and `jsonschema` checks it in both directions.

mod exact;
mod example;
mod expansion;
mod metered;
mod namesakes;
mod pattern;
mod spelling;

use crate::error::{CodecError, Result};
use crate::limits::{VALUE_STACK_BYTES, check_length, on_deep_stack, schema_json, with_stack};
use crate::text::print::{self, Audience};
use crate::text::{self, Json, Number, numbers};
use jsonschema::{Draft, PatternOptions, Registry, RegistryBuilder, Retrieve, Uri, ValidationError, Validator};
use metered::{Metered, MeteredJson};
use pattern::{Backtracking, Patterns};
use registrar_formats::{NamedText, json_extent};
use serde_json::Value;
use std::sync::{Mutex, PoisonError};

/// The limit on the work of validating one message against a JSON Schema, in the steps that `metered` counts.
const CHECK_STEPS: usize = 10_000_000;
/// The limit on the work of finding out where an invalid message is wrong. It also bounds memory, since each step
/// stands for about 64 bytes that the validation errors may hold.
const EXPLANATION_STEPS: usize = 1_000_000;
const BARE_ERROR_BYTES: usize = 1024;
/// The limit on the JSON values in a schema and its references, since `jsonschema` recurses along a chain of `$ref`.
const MAX_SCHEMA_VALUES: usize = 30_000;
/// The stack to reserve for each JSON value in a schema. The validator may recurse through the whole schema before it
/// next reads the message, and only a read checks how much stack is left.
const STACK_PER_VALUE: usize = 4 << 10;
/// The URI of a wrapper schema that only refers to the real one at [`BASE`], to avoid the meta-schema check.
const ENTRY: &str = "registry-entry:///";
/// The base URI of a JSON Schema that has no `$id`, against which a relative `$ref` is resolved.
const BASE: &str = "registry:///";

pub(crate) struct JsonCodec {
    /// The compiled schema. It is `None` only in `drop`, which frees it on a deep stack because that recurses.
    validator: Option<Box<Validator<MeteredJson>>>,
    /// An estimate of the memory that the schema and its references take as parsed JSON.
    schema_bytes: usize,
    /// How many times each byte of a property name counts towards a validation's limit of work, since the name may be
    /// matched against the patterns of `patternProperties`.
    name_weight: usize,
    /// Those regular expressions of `patternProperties` that only a backtracking matcher can run.
    name_patterns: Vec<Backtracking>,
    stack_bytes: usize,
    /// The schema's text, kept for building examples, since the validator does not show its schema.
    text: String,
    references: Vec<NamedText>,
}

impl JsonCodec {
    /// Compiles a JSON Schema with its references, or refuses it if it exceeds the limits.
    pub(crate) fn new(text: &str, references: &[NamedText]) -> Result<Self> {
        let texts = references.iter().map(|reference| &*reference.text).chain([text]);
        let value_count: usize = texts.clone().map(|text| json_extent(text.as_bytes()).values).sum();
        if value_count > MAX_SCHEMA_VALUES {
            return Err(CodecError::of_schema(format_args!("it has more than {MAX_SCHEMA_VALUES} values")));
        }

        let separated = namesakes::with_full_uris(text, references);
        let (text, references) = separated.as_ref().map_or((text, references), |(text, all)| (text, all));
        let schema = exact_document(text)?;
        expansion::check(&registry(&schema, references, exact_document)?, BASE)?;

        let mut patterns = patterns(&schema, references).map_err(CodecError::of_schema)?;
        let name_weight = 1 + patterns.name_states / 2;
        let name_patterns = std::mem::take(&mut patterns.backtracking_names);
        let needs_backtracking = !name_patterns.is_empty();
        let validator = build_validator(&schema, text, references, patterns, needs_backtracking)?;

        Ok(Self {
            validator: Some(validator.into()),
            schema_bytes: value_count * size_of::<Value>() + texts.map(str::len).sum::<usize>(),
            name_weight,
            name_patterns,
            stack_bytes: VALUE_STACK_BYTES + metered::CHECK_STACK_BYTES + value_count * STACK_PER_VALUE,
            text: text.to_owned(),
            references: references.to_vec(),
        })
    }

    pub(crate) fn encode(&self, value: &Json<'_>) -> Result<Vec<u8>> {
        with_stack(self.stack_bytes, || self.check(value))?;
        let mut payload = Vec::with_capacity(128);
        print::value(&mut payload, value, Audience::Wire);
        Ok(payload)
    }

    pub(crate) fn decode(
        &self,
        payload: &[u8],
        reader: Option<&Self>,
        options: crate::JsonOptions,
        out: &mut Vec<u8>,
    ) -> Result<()> {
        check_length(payload)?;
        let value = text::parse(payload)?;
        if !options.skips_validation {
            with_stack(self.stack_bytes, || self.check(&value))?;
        }
        if let Some(reader) = reader {
            with_stack(reader.stack_bytes, || reader.check(&value))
                .map_err(|error| error.prefixed("in the reader's schema"))?;
        }
        print::value(out, &value, Audience::People);
        Ok(())
    }

    /// Runs the backtracking patterns of `patternProperties` on every property name in `value`, and ignores the
    /// results. Its only purpose is to abort the running validation if such a match takes too long.
    fn try_names(&self, value: &Json<'_>) {
        for (name, _) in value.members() {
            self.name_patterns.iter().for_each(|pattern| _ = pattern.is_in(name));
        }
        value.children().for_each(|child| self.try_names(child));
    }

    fn check(&self, value: &Json<'_>) -> Result<()> {
        let too_long =
            || CodecError::new(format_args!("the check nests too deeply, or takes more than {CHECK_STEPS} steps"));
        let fits = || {
            if !self.name_patterns.is_empty() {
                self.try_names(value);
            }
            self.validator.as_ref().is_some_and(|validator| validator.is_valid(Metered(value)))
        };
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

/// Compiles `schema`, which was read from `text`, with the `jsonschema` library. Our own keywords replace the library's
/// for patterns, to limit their work, and for numbers, to compare all their digits. `needs_backtracking` says that a
/// pattern in `patternProperties` has look-around or back references.
fn build_validator(
    schema: &Value,
    text: &str,
    references: &[NamedText],
    patterns: Patterns,
    needs_backtracking: bool,
) -> Result<Validator<MeteredJson>> {
    let patterns = Mutex::new(patterns);
    let root_document = NamedText { name: BASE.to_owned(), text: text.to_owned() };
    let options = jsonschema::options_for::<MeteredJson>()
        .with_draft(Draft::Draft7.detect(schema))
        .with_base_uri(BASE)
        .with_retriever(References { texts: [references, &[root_document]].concat(), read: exact_document })
        .should_validate_formats(false)
        .with_keyword("pattern", move |_, pattern, _| {
            let keyword = patterns.lock().unwrap_or_else(PoisonError::into_inner).keyword(pattern);
            Ok(Box::new(keyword.map_err(|error| ValidationError::custom(error.to_string()))?))
        })
        .with_keyword("multipleOf", |_, divisor, _| exact::multiple_of(divisor))
        .with_keyword(exact::CONST, |_, values, _| exact::one_of(values))
        .with_keyword(exact::ENUM, |_, values, _| exact::one_of(values));
    let options = exact::BOUNDS.into_iter().fold(options, |options, keyword| {
        options.with_keyword(keyword, move |parent, limit, _| exact::bound(keyword, parent, limit))
    });

    // In draft 7 the library checks media types and encodings, which Java's and Python's validators ignore. With
    // those checks, their producers' messages could not be read.
    let options = options.without_content_media_type_support("application/json");
    let options = ["base64", "base64url", "base32", "base32hex", "base16"]
        .into_iter()
        .fold(options, jsonschema::ValidationOptions::without_content_encoding_support);

    // `fancy_regex` backtracks without counting steps, so `check` tries its searches first.
    let options = if needs_backtracking {
        options.with_pattern_options(PatternOptions::fancy_regex().dfa_size_limit(pattern::DFA_BYTES))
    } else {
        options.with_pattern_options(PatternOptions::regex().dfa_size_limit(pattern::DFA_BYTES))
    };

    // The library validates only the root document against the meta-schema, so the second attempt puts the schema
    // behind a reference. There it is refused only for a keyword that has no meaning, as in other validators.
    options
        .build(schema)
        .or_else(|_| options.with_base_uri(ENTRY).build(&serde_json::json!({ "$ref": BASE })))
        .map_err(CodecError::of_schema)
}

/// Parses the text of a JSON Schema, and rewrites spellings that the `jsonschema` library would refuse. A `$schema`
/// that names no known draft is removed, since the library would try to fetch it.
fn document(text: &str) -> Result<Value> {
    let mut schema = schema_json(text)?;
    spelling::standardize(&mut schema, false)?;
    if Draft::Draft7.detect(&schema) == Draft::Unknown
        && let Some(members) = schema.as_object_mut()
    {
        members.remove("$schema");
    }
    Ok(schema)
}

/// Parses the text of a JSON Schema for the validator, so that numbers in keywords such as `maximum` and `const` keep
/// all their digits.
fn exact_document(text: &str) -> Result<Value> {
    let would_round = |number: &str| text::exact(&Number { text: number.into(), is_rounded: false }).is_none();
    let mut schema = document(&numbers::quoted(text, would_round))?;
    let has_const = Draft::Draft7.detect(&schema) != Draft::Draft4;
    exact::use_exact_keywords(&mut schema, has_const);
    Ok(schema)
}

/// Returns the set of documents in which `$ref` is looked up: `schema` under the URI [`BASE`], and the `references`
/// that it uses, each parsed by `read`.
fn registry<'a>(schema: &'a Value, references: &[NamedText], read: ReadDocument) -> Result<Registry<'a>> {
    let builder =
        Registry::new().draft(Draft::Draft7.detect(schema)).retriever(References { texts: references.to_vec(), read });
    builder.add(BASE, schema).and_then(RegistryBuilder::prepare).map_err(CodecError::of_schema)
}

/// Returns the memory budget for a schema's regular expressions, with those of `patternProperties` already charged.
fn patterns(schema: &Value, references: &[NamedText]) -> Result<Patterns> {
    let mut patterns = Patterns::new();
    patterns.admit_names(schema)?;
    // A reference that cannot be read is refused when a `$ref` leads to it.
    for json in references.iter().filter_map(|reference| exact_document(&reference.text).ok()) {
        patterns.admit_names(&json)?;
    }
    Ok(patterns)
}

/// Returns about how many bytes the longest JSON pointer into `value` has, to estimate the size of a validation error.
fn longest_path(value: &Json<'_>) -> usize {
    match value {
        Json::Object(members) => members.iter().map(|(name, member)| name.len() + longest_path(member)).max(),
        _ => value.children().map(longest_path).max(),
    }
    .map_or(0, |length| length + 1)
}

fn explained(error: &ValidationError<'_>) -> CodecError {
    let path = error.instance_path().to_string();
    path.strip_prefix('/').into_iter().fold(CodecError::new(error.masked()), CodecError::within)
}

type ReadDocument = fn(&str) -> Result<Value>;

/// Supplies the `jsonschema` library with the documents that a `$ref` names: the schema's references, and the
/// meta-schemas of drafts 4, 6 and 7. It reads no file and does not use the network.
struct References {
    texts: Vec<NamedText>,
    read: ReadDocument,
}

impl Retrieve for References {
    /// Returns the document that a `$ref` names. The library has resolved the name against the referrer's `$id`, so
    /// this takes the reference with the longest name at the end of `uri`.
    fn retrieve(&self, uri: &Uri<String>) -> std::result::Result<Value, Box<dyn std::error::Error + Send + Sync>> {
        // The library has only the meta-schema of the schema's own draft at hand.
        match uri.as_str().split_once("://json-schema.org/").map(|(_, path)| path) {
            Some("draft-04/schema") => return Ok(Value::clone(&referencing::meta::DRAFT4)),
            Some("draft-06/schema") => return Ok(Value::clone(&referencing::meta::DRAFT6)),
            Some("draft-07/schema") => return Ok(Value::clone(&referencing::meta::DRAFT7)),
            _ => {}
        }
        let unmatched = |reference: &NamedText| {
            let name = reference.name.trim_start_matches(['.', '/']).trim_end_matches('#');
            uri.as_str().strip_suffix(name).filter(|base| base.is_empty() || base.ends_with('/')).map(str::len)
        };
        let found = self.texts.iter().filter_map(|reference| Some((unmatched(reference)?, &reference.text))).min();
        Ok((self.read)(found.ok_or("it is not among the references")?.1)?)
    }
}
