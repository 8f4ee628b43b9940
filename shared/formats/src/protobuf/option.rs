//! Protobuf options: their names and values as written, and the merging of several values of one option.

use std::collections::{HashMap, HashSet};

use crate::fast_map::FastMap;

/// One option with its value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Opt {
    /// The option's name, without the parentheses of a custom option. An extension in a literal keeps its brackets.
    pub(super) name: String,
    /// Whether the option is a custom one, whose name is written in parentheses, as in `(my.option)`.
    pub(super) custom: bool,
    pub(super) value: OptionValue,
}

/// The value of an option.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum OptionValue {
    /// A quoted string, without its quotes and with its escapes decoded.
    Text(String),
    /// A number, a boolean or a word, which is printed without quotes.
    Token(Token, String),
    /// A message literal such as `{ a: 1 }`, in which each key occurs once.
    Map(Vec<(String, Self)>),
    List(Vec<Self>),
    /// The rest of an option whose name is a path, such as `.b = 1` in `(a).b = 1`.
    Nested(Box<Opt>),
}

/// The kind of an unquoted option value: a boolean, a number, or a word such as an enum constant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Token {
    Boolean,
    Number,
    Word,
}

impl Opt {
    pub(super) fn known(name: &str, value: OptionValue) -> Self {
        Self { name: name.to_owned(), custom: false, value }
    }

    /// Whether this option sets edition features: it is `features`, or a single one such as `features.enum_type`.
    pub(super) fn is_features(&self) -> bool {
        !self.custom && self.name.strip_prefix("features").is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }

    /// Rewrites an option with a path, such as `(a).b = 1`, as one with a message literal: `(a) = { b: 1 }`.
    pub(super) fn with_literal(self) -> Self {
        match self.value {
            OptionValue::Nested(nested) => Self { value: nested.into_literal(), ..self },
            _ => self,
        }
    }

    fn into_literal(self) -> OptionValue {
        let value = match self.value {
            OptionValue::Nested(nested) => nested.into_literal(),
            value => value,
        };
        OptionValue::Map(vec![(self.name, value)])
    }
}

impl OptionValue {
    pub(super) fn word(word: &str) -> Self {
        Self::Token(Token::Word, word.to_owned())
    }

    pub(super) fn boolean(value: bool) -> Self {
        Self::Token(Token::Boolean, value.to_string())
    }

    fn into_entries(self) -> Vec<(String, Self)> {
        match self {
            Self::Map(entries) => entries,
            _ => Vec::new(),
        }
    }

    /// Returns the value as text without quotes, whether or not it was quoted. A literal is printed as `{key=value}`.
    pub(super) fn plain(&self) -> String {
        match self {
            Self::Text(text) | Self::Token(_, text) => text.clone(),
            Self::Map(entries) => {
                let entries: Vec<String> =
                    entries.iter().map(|(key, value)| format!("{key}={}", value.plain())).collect();
                format!("{{{}}}", entries.join(", "))
            }
            Self::List(items) => {
                let items: Vec<String> = items.iter().map(Self::plain).collect();
                format!("[{}]", items.join(", "))
            }
            Self::Nested(nested) => format!("{}={}", nested.name, nested.value.plain()),
        }
    }
}

/// A map from strings to values that keeps the order of insertion, such as the entries of a message literal.
#[derive(Debug)]
pub(super) struct Entries<T> {
    entries: Vec<(String, T)>,
    index: FastMap<String, usize>,
}

impl<T> Default for Entries<T> {
    fn default() -> Self {
        Self { entries: Vec::new(), index: FastMap::default() }
    }
}

impl<T> Entries<T> {
    pub(super) fn get(&mut self, key: &str) -> Option<&mut T> {
        let index = *self.index.get(key)?;
        self.entries.get_mut(index).map(|entry| &mut entry.1)
    }

    /// Appends an entry. The caller must have checked that `key` is not present yet.
    pub(super) fn push(&mut self, key: String, value: T) {
        self.index.insert(key.clone(), self.entries.len());
        self.entries.push((key, value));
    }

    pub(super) fn into_vec(self) -> Vec<(String, T)> {
        self.entries
    }
}

/// Tells which keys of a message literal hold a single message. Two values of such a key are merged instead of listed.
pub(super) trait Keys: Clone {
    /// Returns what is known about the keys of the message that `key` holds, if it holds a single message.
    fn singular_message(&self, key: &str) -> Option<Self>;
}

/// The `Keys` of a message literal whose type is unknown. Every key is treated as a repeated field.
#[derive(Clone, Copy, Debug)]
pub(super) struct NoKeys;

impl Keys for NoKeys {
    fn singular_message(&self, _key: &str) -> Option<Self> {
        None
    }
}

/// Combines the `values` of an option that is set several times. The last value wins, except that message literals at
/// the end of the list are merged key by key.
pub(super) fn merge(mut values: Vec<OptionValue>, keys: &impl Keys) -> OptionValue {
    // A value that is not a literal discards the values before it.
    let last_plain = values.iter().rposition(|value| !matches!(value, OptionValue::Map(_)));
    if let Some(at) = last_plain {
        values.drain(..if at + 1 == values.len() { at } else { at + 1 });
    }
    if values.len() == 1
        && let Some(only) = values.pop()
    {
        return only;
    }
    let mut merged: Entries<Vec<OptionValue>> = Entries::default();
    for (key, value) in values.into_iter().flat_map(OptionValue::into_entries) {
        match merged.get(&key) {
            Some(values) => values.push(value),
            None => merged.push(key, vec![value]),
        }
    }
    let entries = merged.into_vec().into_iter().map(|(key, values)| {
        let value = merge_key(values, keys.singular_message(&key).as_ref());
        (key, value)
    });
    OptionValue::Map(entries.collect())
}

/// Merges the values that several message literals give one key. They become one literal if the key holds a single
/// message, and otherwise a list without duplicates. A lone value stays as it is.
fn merge_key<K: Keys>(mut values: Vec<OptionValue>, message: Option<&K>) -> OptionValue {
    let literals = values.iter().take_while(|value| matches!(value, OptionValue::Map(_))).count();
    if let Some(keys) = message
        && literals > 1
    {
        let first = merge(values.drain(..literals).collect(), keys);
        values.insert(0, first);
    }
    match values.len() {
        1 => values.remove(0),
        _ => OptionValue::List(union(values)),
    }
}

/// Flattens the lists among `values` into one list, and removes duplicates.
fn union(values: Vec<OptionValue>) -> Vec<OptionValue> {
    let mut seen = HashSet::new();
    values
        .into_iter()
        .flat_map(|value| match value {
            OptionValue::List(items) => items,
            value => vec![value],
        })
        .filter(|item| seen.insert(item.clone()))
        .collect()
}

/// Indexes options by name, without a leading dot. If an option is set several times, the last value wins, except that
/// message literals are merged.
pub(super) fn merged<'a>(options: impl IntoIterator<Item = &'a Opt>) -> HashMap<&'a str, OptionValue> {
    let mut by_name: HashMap<&str, Vec<OptionValue>> = HashMap::new();
    for option in options {
        let name = option.name.strip_prefix('.').unwrap_or(&option.name);
        by_name.entry(name).or_default().push(option.clone().with_literal().value);
    }
    by_name.into_iter().map(|(name, values)| (name, merge(values, &NoKeys))).collect()
}

/// Returns the name and value of each edition feature that `options` set, in their order. A feature that is an
/// extension has its name in brackets, such as `[pb.java]`.
pub(super) fn features_of(options: &[Opt]) -> Vec<(String, &OptionValue)> {
    let mut features = Vec::new();
    for option in options.iter().filter(|option| option.is_features()) {
        match (option.name.strip_prefix("features."), &option.value) {
            (Some(name), value) => features.push((name.to_owned(), value)),
            (None, OptionValue::Map(entries)) => {
                features.extend(entries.iter().map(|(name, value)| (name.clone(), value)));
            }
            (None, OptionValue::Nested(one)) if one.custom => features.push((format!("[{}]", one.name), &one.value)),
            (None, OptionValue::Nested(one)) => features.push((one.name.clone(), &one.value)),
            (None, _) => {}
        }
    }
    features
}

/// Whether an option's value is `true`, quoted or not, in upper or lower case.
pub(super) fn is_true(value: &OptionValue) -> bool {
    value.plain().eq_ignore_ascii_case("true")
}
