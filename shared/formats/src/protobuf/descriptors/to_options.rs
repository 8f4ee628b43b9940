//! Encodes the options of a Protobuf descriptor: the standard ones, and Confluent's metadata.

use std::collections::HashMap;

use super::descriptor::Options;
use super::from_options::{EXTENSION_RANGE, KnownOption, META, OptionType};
use super::wire::Writer;
use crate::protobuf::option::{Entries, Opt, OptionValue, features_of, is_true, merged};

/// The options of one declaration, indexed by name for encoding them in a descriptor. The values of an option that is
/// set several times are merged.
pub(super) struct OptionsByName<'a> {
    values: HashMap<&'a str, OptionValue>,
    written: &'a [Opt],
}

impl<'a> OptionsByName<'a> {
    pub(super) fn new(options: &'a [Opt]) -> Self {
        Self { values: merged(options), written: options }
    }

    pub(super) fn is_true(&self, name: &str) -> bool {
        self.values.get(name).is_some_and(is_true)
    }

    /// Encodes the `known` options for a descriptor, followed by Confluent's metadata from the option named `meta`.
    /// Returns `None` if there is nothing to encode.
    pub(super) fn encode(&self, known: &[KnownOption], meta: Option<&str>) -> Options {
        if self.values.is_empty() {
            return None;
        }
        let mut writer = Writer::default();
        for one in by_number(known) {
            self.encode_known(&mut writer, one);
        }
        if let Some(meta) = meta.and_then(|name| self.values.get(name)).and_then(meta_record) {
            writer.record(META, &meta);
        }
        Some(writer.into_bytes()).filter(|bytes| !bytes.is_empty())
    }

    fn encode_known(&self, writer: &mut Writer, (name, number, kind): KnownOption) {
        if name == "features" && self.written.iter().any(Opt::is_features) {
            let entries = features_of(self.written).into_iter().rev().map(|(name, value)| (name, value.clone()));
            encode_value(writer, number, kind, &OptionValue::Map(entries.collect()));
        } else if let OptionType::Repeated(_) = kind {
            for option in self.written.iter().filter(|option| option.name == name) {
                encode_value(writer, number, kind, &option.value);
            }
        } else if let Some(value) = self.values.get(name) {
            encode_value(writer, number, kind, value);
        }
    }
}

fn by_number(known: &[KnownOption]) -> Vec<KnownOption> {
    let mut sorted = known.to_vec();
    sorted.sort_by_key(|(_, number, _)| *number);
    sorted
}

/// Writes the `value` of an option as the field `number` of the type `kind`. An unknown enum constant is left out, and
/// so is a value that should be a message literal and is none.
fn encode_value(writer: &mut Writer, number: u32, kind: OptionType, value: &OptionValue) {
    match (kind, value) {
        (OptionType::Text, _) => writer.text(number, &value.plain()),
        (OptionType::Flag, _) => writer.flag(number, is_true(value)),
        (OptionType::Enum(values), _) => {
            let word = value.plain();
            if let Some((_, value)) = values.iter().find(|known| known.0 == word) {
                writer.int(number, *value);
            }
        }
        (OptionType::Literal(members), OptionValue::Map(entries)) => {
            let mut record = Writer::default();
            for (name, number, kind) in by_number(members) {
                if let Some(value) = entry(entries, name) {
                    encode_value(&mut record, number, kind, value);
                }
            }
            writer.record(number, &record);
        }
        (OptionType::Literal(_), _) => {}
        (OptionType::Repeated(kind), OptionValue::List(items)) => {
            for item in items {
                encode_value(writer, number, *kind, item);
            }
        }
        (OptionType::Repeated(kind), _) => encode_value(writer, number, *kind, value),
    }
}

/// Encodes the options of an extension range. The result may be empty, because Confluent's descriptors have these
/// options even then. Each `declaration` is an entry of its own.
pub(super) fn encode_extension_range(options: &[Opt]) -> Vec<u8> {
    let mut writer = Writer::default();
    for option in options.iter().filter(|option| option.name == "declaration") {
        let declarations = match &option.value {
            OptionValue::List(items) => items.as_slice(),
            one => std::slice::from_ref(one),
        };
        for declaration in declarations {
            if let OptionValue::Map(entries) = declaration {
                writer.record(2, &declaration_record(entries));
            }
        }
    }
    let named = OptionsByName::new(options);
    for &known in EXTENSION_RANGE {
        named.encode_known(&mut writer, known);
    }
    writer.into_bytes()
}

fn entry<'a>(entries: &'a [(String, OptionValue)], key: &str) -> Option<&'a OptionValue> {
    entries.iter().find(|entry| entry.0 == key).map(|entry| &entry.1)
}

fn declaration_record(entries: &[(String, OptionValue)]) -> Writer {
    let mut writer = Writer::default();
    if let Some(number) = entry(entries, "number").and_then(|number| number.plain().parse().ok()) {
        writer.int(1, number);
    }
    for (key, number) in [("full_name", 2), ("type", 3)] {
        if let Some(value) = entry(entries, key) {
            writer.text(number, &value.plain());
        }
    }
    for (key, number) in [("reserved", 5), ("repeated", 6)] {
        if let Some(value) = entry(entries, key) {
            writer.flag(number, is_true(value));
        }
    }
    writer
}

/// Returns the values of `key` in a message literal as a slice, whether it has a list, one value or none.
fn items<'a>(entries: &'a [(String, OptionValue)], key: &str) -> &'a [OptionValue] {
    match entry(entries, key) {
        Some(OptionValue::List(items)) => items,
        Some(one) => std::slice::from_ref(one),
        None => &[],
    }
}

/// Encodes Confluent's metadata (doc, params, tags and rules) from an option's value. Returns `None` if the value is no
/// message literal, or has none of those.
fn meta_record(value: &OptionValue) -> Option<Writer> {
    let OptionValue::Map(entries) = value else { return None };
    let mut writer = Writer::default();
    if let Some(doc) = entry(entries, "doc").map(OptionValue::plain).filter(|doc| !doc.is_empty()) {
        writer.text(1, &doc);
    }
    for (key, value) in params(entries) {
        let mut param = Writer::default();
        param.text(1, &key);
        param.text(2, &value);
        writer.record(2, &param);
    }
    for tag in items(entries, "tags") {
        writer.text(3, &tag.plain());
    }
    items(entries, "rules").iter().filter_map(rule_record).for_each(|rule| writer.record(4, &rule));
    (!writer.is_empty()).then_some(writer)
}

/// Returns the `params` of Confluent's metadata. A repeated key keeps its first position and gets its last value.
fn params(entries: &[(String, OptionValue)]) -> Vec<(String, String)> {
    let mut params: Entries<String> = Entries::default();
    for param in items(entries, "params") {
        let OptionValue::Map(param) = param else { continue };
        let part = |key: &str| entry(param, key).map(OptionValue::plain).unwrap_or_default();
        let key = part("key");
        let value = part("value");
        match params.get(&key) {
            Some(existing) => *existing = value,
            None => params.push(key, value),
        }
    }
    params.into_vec()
}

fn rule_record(rule: &OptionValue) -> Option<Writer> {
    let OptionValue::Map(entries) = rule else { return None };
    let mut writer = Writer::default();
    for (key, number) in [("name", 1), ("doc", 2), ("expr", 3), ("sql", 4)] {
        if let Some(text) = entry(entries, key).map(OptionValue::plain).filter(|text| !text.is_empty()) {
            writer.text(number, &text);
        }
    }
    (!writer.is_empty()).then_some(writer)
}
