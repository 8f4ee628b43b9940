//! Parses the options in a `.proto` text, by the rules of Square's Wire parser, which are laxer than the language.

use super::lex::Reader;
use crate::SchemaError;
use crate::protobuf::limits::MAX_DEPTH;
use crate::protobuf::option::{Entries, Opt, OptionValue, Token};

/// The limit on entries such as `(name).key: 1` with the same `name` in one message literal. `protoc` allows none.
const MAX_PATHS: usize = 1000;

/// Reads a list of options in square brackets, such as `[deprecated = true]`. Returns none if no `[` follows.
pub(super) fn read_bracketed(reader: &mut Reader<'_>) -> Result<Vec<Opt>, SchemaError> {
    let mut options = Vec::new();
    if !reader.take('[')? {
        return Ok(options);
    }
    loop {
        options.push(read_option(reader, '=', 0)?);
        if reader.take(']')? {
            return Ok(options);
        }
        if !reader.take(',')? {
            return Err(reader.error("Expected ',' or ']'"));
        }
    }
}

/// Reads an option such as `(my.option).part = 1`: a name, a path of further names, the `separator` and a value.
/// `depth` counts the message literals and lists around it.
pub(super) fn read_option(reader: &mut Reader<'_>, separator: char, depth: usize) -> Result<Opt, SchemaError> {
    let first_char = reader.peek()?;
    let name = reader.name(true)?;
    // In `features.(pb.cpp).string_type`, the first dot is read as a part of the name.
    let is_feature_extension = reader.is_edition && name == "features." && reader.peek()? == '(';
    let name = if is_feature_extension { "features" } else { name };
    let name = if first_char == '[' { format!("[{name}]") } else { name.to_owned() };

    let mut path: Vec<Opt> = Vec::new();
    let mut next_char = if is_feature_extension { '.' } else { reader.read_char()? };
    while next_char == '.' {
        let custom = reader.peek()? == '(';
        let word = reader.name(true)?;
        let parts = if custom { vec![word] } else { word.split('.').collect() };
        for part in parts {
            let placeholder = OptionValue::List(Vec::new());
            path.push(Opt { name: part.to_owned(), custom, value: placeholder });
        }
        if path.len() > MAX_DEPTH {
            return Err(too_deep(reader));
        }
        next_char = reader.read_char()?;
    }

    if separator == ':' && next_char == '{' {
        // The separator before a nested literal may be missing.
        reader.push_back();
    } else if next_char != separator {
        return Err(reader.error(format!("expected '{separator}' in option")));
    }

    // Each name of the path wraps the value, from the innermost outwards.
    let mut value = read_value(reader, depth + path.len())?;
    for part in path.into_iter().rev() {
        value = OptionValue::Nested(Box::new(Opt { value, ..part }));
    }
    Ok(Opt { name, custom: first_char == '(', value })
}

fn too_deep(reader: &Reader<'_>) -> SchemaError {
    reader.error(format!("nested more than {MAX_DEPTH} levels deep"))
}

fn read_value(reader: &mut Reader<'_>, depth: usize) -> Result<OptionValue, SchemaError> {
    if depth > MAX_DEPTH {
        return Err(too_deep(reader));
    }
    match reader.peek()? {
        '{' => read_literal(reader, depth),
        '[' => read_list(reader, depth),
        '"' | '\'' => Ok(OptionValue::Text(reader.quoted()?)),
        first => {
            let word = reader.word()?;
            let token = match word {
                _ if first.is_ascii_digit() || first == '-' => Token::Number,
                "true" | "false" => Token::Boolean,
                _ => Token::Word,
            };
            Ok(OptionValue::Token(token, word.to_owned()))
        }
    }
}

fn read_literal(reader: &mut Reader<'_>, depth: usize) -> Result<OptionValue, SchemaError> {
    reader.require('{')?;
    let mut entries = Entries::default();
    while !reader.take('}')? {
        let option = read_option(reader, ':', depth + 1)?;
        add(&mut entries, option).map_err(|message| reader.error(message))?;
        // A comma or a semicolon is optional.
        if !reader.take(',')? {
            reader.take(';')?;
        }
    }
    Ok(OptionValue::Map(entries.into_vec()))
}

/// Adds an option to the `entries` of a message literal. An option with a path, such as `(name).key: 1`, sets `key` in
/// the map under `name`. Other values under a repeated name are collected in a list.
fn add(entries: &mut Entries<OptionValue>, option: Opt) -> Result<(), &'static str> {
    let Opt { name, value, .. } = option;
    if let OptionValue::Nested(nested) = value {
        return set_in_map(entries, name, *nested);
    }

    match entries.get(&name) {
        Some(existing_value) => append_as_list(existing_value, value),
        None => entries.push(name, value),
    }
    Ok(())
}

/// Sets the entry `member` in the nested message literal that `entries` has under `name`. If `name` has no value yet,
/// or a value that is no literal, it gets a new literal.
fn set_in_map(entries: &mut Entries<OptionValue>, name: String, member: Opt) -> Result<(), &'static str> {
    let Opt { name: key, value, .. } = member;
    match entries.get(&name) {
        Some(OptionValue::Map(members)) if members.len() > MAX_PATHS => {
            return Err("too many paths of names in a literal");
        }
        Some(OptionValue::Map(members)) => match members.iter_mut().find(|entry| entry.0 == key) {
            Some(entry) => entry.1 = value,
            None => members.push((key, value)),
        },
        Some(existing_value) => *existing_value = OptionValue::Map(vec![(key, value)]),
        None => entries.push(name, OptionValue::Map(vec![(key, value)])),
    }
    Ok(())
}

/// Appends `value` to `existing_value`, which is first wrapped in a list unless it is one. If `value` is a list too,
/// its items are appended.
fn append_as_list(existing_value: &mut OptionValue, value: OptionValue) {
    if !matches!(existing_value, OptionValue::List(_)) {
        let first = std::mem::replace(existing_value, OptionValue::List(Vec::new()));
        *existing_value = OptionValue::List(vec![first]);
    }
    if let OptionValue::List(items) = existing_value {
        match value {
            OptionValue::List(new_items) => items.extend(new_items),
            item => items.push(item),
        }
    }
}

fn read_list(reader: &mut Reader<'_>, depth: usize) -> Result<OptionValue, SchemaError> {
    reader.require('[')?;
    let mut items = Vec::new();
    loop {
        if reader.take(']')? {
            return Ok(OptionValue::List(items));
        }
        items.push(read_value(reader, depth + 1)?);
        if !reader.take(',')? && reader.peek()? != ']' {
            return Err(reader.error("expected ',' or ']'"));
        }
    }
}
