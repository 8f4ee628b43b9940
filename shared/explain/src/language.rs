//! Guesses whether a text is Avro, Protobuf or JSON Schema, for a schema that comes without a file name.

use crate::missing::mistakes::other_language;
use crate::shape::{self, ASSERTIONS, LENIENT_JSON, Shape};
use registrar_formats::json_text::{Json, JsonKind, Value};
use registrar_model::SchemaType;

/// The most bytes of a text that are parsed to recognize its schema language. The registry's own size limit has not
/// been applied to the text yet.
const MAX_PARSED_BYTES: usize = 256 << 10;
const FIRST_PROTOBUF_WORDS: [&str; 8] =
    ["syntax", "edition", "package", "import", "option", "message", "enum", "service"];
const JSON_MARKS: [(&str, SchemaType); 5] = [
    ("\"record\"", SchemaType::Avro),
    ("\"fields\"", SchemaType::Avro),
    ("\"$schema\"", SchemaType::Json),
    ("\"object\"", SchemaType::Json),
    ("\"properties\"", SchemaType::Json),
];

/// Guesses whether a text is Avro, JSON Schema or Protobuf, even if it has a syntax error. Returns `None` if the text
/// does not tell. For example, `{"type": "string"}` is both Avro and JSON Schema.
pub fn recognize_language(text: &str) -> Option<SchemaType> {
    let text = &text[..text.floor_char_boundary(MAX_PARSED_BYTES)];
    let Ok(json) = Json::parse(text, LENIENT_JSON) else {
        return by_first_words(text).or_else(|| other_language(text));
    };

    match shape::of(json.root()) {
        Shape::Avro | Shape::Protocol => Some(SchemaType::Avro),
        Shape::JsonSchema => Some(SchemaType::Json),
        Shape::LikelyJsonSchema if has_assertion_unknown_to_avro(json.root()) => Some(SchemaType::Json),
        Shape::Other if matches!(json.root().kind(), JsonKind::String | JsonKind::Array) => Some(SchemaType::Avro),
        _ => other_language(text),
    }
}

fn has_assertion_unknown_to_avro(schema: Value<'_>) -> bool {
    schema.members().any(|(key, value)| match key {
        "type" => value.kind() == JsonKind::Array,
        "items" => false,
        _ => ASSERTIONS.contains(&key),
    })
}

/// Guesses the language of a text that is not valid JSON from its first keywords. The text may be Protobuf, or Avro or
/// JSON Schema with a syntax error.
fn by_first_words(text: &str) -> Option<SchemaType> {
    let code = after_leading_comments(text)?;
    if code.starts_with(['{', '[']) {
        let marks = JSON_MARKS.iter().filter_map(|(mark, language)| Some((code.find(mark)?, *language)));
        return marks.min_by_key(|(position, _)| *position).map(|(_, language)| language);
    }

    let first_word = code.split(|letter: char| !letter.is_ascii_alphabetic()).next()?;
    FIRST_PROTOBUF_WORDS.contains(&first_word).then_some(SchemaType::Protobuf)
}

fn after_leading_comments(mut text: &str) -> Option<&str> {
    loop {
        text = text.trim_start();
        let end = match text.get(..2) {
            Some("//") => "\n",
            Some("/*") => "*/",
            _ => return Some(text),
        };
        (_, text) = text[2..].split_once(end)?;
    }
}
