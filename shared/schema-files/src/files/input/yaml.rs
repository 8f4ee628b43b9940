//! Converts YAML to JSON, and keeps the order of its members and the digits of its numbers.

use super::MAX_FILE_BYTES;
use super::json::{self, list, object, quoted};
use crate::files::invalid::InvalidText;
use registrar_formats::MAX_NESTING;
use registrar_formats::json_text::{JsonKind, KeyOrder};
use saphyr_parser::{Event, Parser, ScalarStyle};
use std::collections::{HashMap, HashSet};

/// YAML's merge key, which copies in the members of other mappings. It is held without quotes until its mapping ends,
/// so it cannot be confused with the JSON of another key.
pub(crate) const MERGE: &str = "<<";

/// The anchor id that the parser gives a value without an anchor.
const NO_ANCHOR: usize = 0;

/// A YAML sequence or mapping whose end the parser has not reached yet. The `parts` of a mapping are its keys and
/// values in turn.
struct OpenCollection {
    anchor: usize,
    parts: Vec<String>,
}

/// Converts one YAML document to JSON text, with its aliases expanded. Each value becomes JSON as soon as it ends, and
/// is then added to the innermost collection that is still open.
pub(crate) fn to_json(text: &str) -> Result<String, InvalidText> {
    let mut open_collections = Vec::<OpenCollection>::new();
    let mut json_by_anchor = HashMap::<usize, String>::new();
    let mut document = None;
    // Aliases and anchors copy, so a small file could fill the memory.
    let mut copied_bytes = 0;

    for event in Parser::new_from_str(text) {
        let (event, span) = event.map_err(|error| InvalidText::at_line(error.marker().line(), error.info()))?;
        let error_here = |why: &str| InvalidText::at_line(span.start.line(), why);
        let (anchor, json) = match event {
            Event::SequenceStart(..) | Event::MappingStart(..) if open_collections.len() == MAX_NESTING => {
                return Err(error_here("the document is nested too deeply"));
            }
            Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                open_collections.push(OpenCollection { anchor, parts: Vec::new() });
                continue;
            }
            Event::SequenceEnd | Event::MappingEnd => {
                let OpenCollection { anchor, parts } =
                    open_collections.pop().ok_or_else(|| error_here("nothing ends"))?;
                let json = if event == Event::SequenceEnd {
                    list(parts)
                } else {
                    mapping(&parts).map_err(|why| error_here(&why.to_string()))?
                };
                (anchor, json)
            }
            Event::Scalar(text, style, anchor, tag) => {
                let is_text = style != ScalarStyle::Plain || tag.is_some_and(|tag| tag.suffix == "str");
                (anchor, if is_text { quoted(&text) } else { plain(&text).map_err(error_here)? })
            }
            Event::Alias(anchor) => {
                let json =
                    json_by_anchor.get(&anchor).ok_or_else(|| error_here("an alias is inside its own anchor"))?;
                copied_bytes += json.len() as u64;
                (NO_ANCHOR, json.clone())
            }
            Event::StreamEnd => break,
            _ => continue,
        };

        if anchor != NO_ANCHOR {
            copied_bytes += json.len() as u64;
            json_by_anchor.insert(anchor, json.clone());
        }
        if copied_bytes > MAX_FILE_BYTES {
            return Err(error_here("the aliases make the document too large"));
        }

        match open_collections.last_mut() {
            Some(parent) => parent.parts.push(json),
            None if document.is_some() => return Err(error_here("a schema is one document, but a second one ends")),
            None => document = Some(json),
        }
    }

    document.ok_or_else(|| "the file is empty".into())
}

fn mapping(parts: &[String]) -> Result<String, InvalidText> {
    let mut members = Vec::new();
    let mut merged = Vec::new();
    let mut keys = HashSet::new();
    for [key, value] in parts.as_chunks::<2>().0 {
        if key == MERGE {
            merged.push(json::read(value)?);
            continue;
        }
        if key.starts_with(['[', '{']) {
            return Err("a key is not a scalar in the mapping that ends".into());
        }
        let key = json::read(key)?.root().as_str().unwrap_or(key).to_owned();
        if !keys.insert(key.clone()) {
            return Err(format!("{key} is repeated in the mapping that ends").into());
        }
        members.push((key, value.clone()));
    }
    let others = merged.iter().flat_map(|json| std::iter::once(json.root()).chain(json.root().items()));
    for (key, value) in others.filter(|other| other.kind() == JsonKind::Object).flat_map(json_members) {
        if keys.insert(key.clone()) {
            members.push((key, value));
        }
    }
    Ok(object(members))
}

fn json_members(value: registrar_formats::json_text::Value<'_>) -> Vec<(String, String)> {
    value.members().map(|(key, inner)| (key.to_owned(), inner.to_text(KeyOrder::Kept))).collect()
}

/// Converts an unquoted YAML scalar to JSON text, by the core schema of YAML 1.2. Fails for `.inf` and `.nan`.
fn plain(text: &str) -> Result<String, &'static str> {
    let based = |prefix, base| u128::from_str_radix(text.strip_prefix(prefix)?, base).ok().map(|one| one.to_string());
    Ok(match text {
        "" | "~" | "null" | "Null" | "NULL" => "null".to_owned(),
        "true" | "True" | "TRUE" | "false" | "False" | "FALSE" => text.to_lowercase(),
        MERGE => MERGE.to_owned(),
        _ if [".inf", ".nan"].contains(&text.trim_start_matches(['+', '-']).to_lowercase().as_str()) => {
            return Err("JSON has no infinite or undefined number");
        }
        _ => based("0x", 16).or_else(|| based("0o", 8)).or_else(|| decimal(text)).unwrap_or_else(|| quoted(text)),
    })
}

fn decimal(text: &str) -> Option<String> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if !unsigned.starts_with(|first: char| first.is_ascii_digit() || first == '.') || text.parse::<f64>().is_err() {
        return None;
    }
    let (digits, exponent) = unsigned.split_at(unsigned.find(['e', 'E']).unwrap_or(unsigned.len()));
    let (whole, fraction) = digits.split_at(digits.find('.').unwrap_or(digits.len()));
    let whole = Some(whole.trim_start_matches('0')).filter(|whole| !whole.is_empty()).unwrap_or("0");
    let sign = if text.starts_with('-') { "-" } else { "" };
    let fraction = if fraction == "." { ".0" } else { fraction };
    Some(format!("{sign}{whole}{fraction}{exponent}"))
}
