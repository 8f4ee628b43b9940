//! Reads the members of a content rule's JSON `config`, and refuses unknown ones.

use crate::violation::shortened;
use serde_json::{Map, Value};

/// A rule's JSON `config`, whose members are removed as they are read. Each error is a sentence for the rule's author.
pub(crate) struct RuleConfig {
    members: Map<String, Value>,
    known: Vec<&'static str>,
}

impl RuleConfig {
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        match serde_json::from_str(text) {
            Ok(Value::Object(members)) => Ok(Self { members, known: Vec::new() }),
            Ok(_) => Err("config must be a JSON object".to_owned()),
            Err(error) => Err(format!("config is not JSON: {error}")),
        }
    }

    /// Renames the member `alias`, as other registries call it, to `name`. Fails if the config has both.
    pub(crate) fn rename(&mut self, alias: &str, name: &str) -> Result<(), String> {
        let Some(value) = self.members.remove(alias).filter(|value| !value.is_null()) else { return Ok(()) };
        match self.members.insert(name.to_owned(), value) {
            None | Some(Value::Null) => Ok(()),
            Some(_) => Err(format!("config.{alias} is another name for config.{name}; give only one")),
        }
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.members.get(name).is_some_and(|value| !value.is_null())
    }

    /// Removes the member `name` and converts it with `read`. Returns `None` if it is absent or null. If `read` refuses
    /// the value, the error says that it must be `kind`.
    pub(crate) fn optional<T>(
        &mut self,
        name: &'static str,
        kind: &str,
        read: impl FnOnce(Value) -> Option<T>,
    ) -> Result<Option<T>, String> {
        self.known.push(name);
        let member = self.members.remove(name).filter(|value| !value.is_null());
        member.map(|value| read(value).ok_or_else(|| format!("config.{name} must be {kind}"))).transpose()
    }

    pub(crate) fn required<T>(
        &mut self,
        name: &'static str,
        kind: &str,
        read: impl FnOnce(Value) -> Option<T>,
    ) -> Result<T, String> {
        self.optional(name, kind, read)?.ok_or_else(|| format!("config.{name} is missing; it must be {kind}"))
    }

    pub(crate) fn text(&mut self, name: &'static str) -> Result<String, String> {
        self.required(name, "a text", text)
    }

    pub(crate) fn flag(&mut self, name: &'static str, default: bool) -> Result<bool, String> {
        Ok(self.optional(name, "true or false", |value| value.as_bool())?.unwrap_or(default))
    }

    /// Fails if the config still has an unread member, so that a misspelt setting is not silently ignored.
    pub(crate) fn finish(self) -> Result<(), String> {
        let Some(name) = self.members.keys().next() else { return Ok(()) };
        Err(format!("config.{} is unknown; this type has {}", shortened(name), self.known.join(", ")))
    }
}

pub(crate) fn text(value: Value) -> Option<String> {
    if let Value::String(text) = value { Some(text) } else { None }
}

/// Converts a JSON string, or a non-empty array of strings, to a list. Returns `None` for any other value.
pub(crate) fn texts(value: Value) -> Option<Vec<String>> {
    match value {
        Value::Array(items) if !items.is_empty() => items.into_iter().map(text).collect(),
        one => Some(vec![text(one)?]),
    }
}
