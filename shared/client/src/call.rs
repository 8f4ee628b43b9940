//! `Call`, a request to a registry together with the type of its response.

use crate::text::encoded;
use http::Method;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use std::fmt::Display;
use std::marker::PhantomData;

/// The members of a response that are kept only as raw JSON, and not parsed into types. Their form differs between
/// registries, and an unexpected form must not fail a command.
const PASSED_ON: [&str; 6] = ["metadata", "ruleSet", "ts", "createdBy", "schemaTags", "warnings"];

/// A request to a registry whose successful response parses as a `T`. It has no `Debug`, since a body may be sensitive.
#[must_use]
pub struct Call<T> {
    /// The request's HTTP method.
    pub method: Method,
    /// The request's percent-encoded path with its query, relative to the registry's base URL.
    pub path: String,
    /// The request's JSON body, if it has one.
    pub body: Option<Value>,
    answer: PhantomData<fn() -> T>,
}

impl<T> Call<T> {
    /// Creates a request. `path` must be percent-encoded already.
    pub fn new(method: Method, path: impl Into<String>, body: Option<Value>) -> Self {
        Self { method, path: path.into(), body, answer: PhantomData }
    }

    /// Adds a parameter to the query.
    pub fn with(mut self, name: &str, value: impl Display) -> Self {
        let separator = if self.path.contains('?') { "&" } else { "?" };
        self.path.extend([separator, name, "=", &encoded(value)]);
        self
    }

    /// Adds the query parameter `name` once for each value. An `Option` thus adds it only if it is `Some`.
    pub fn with_each(self, name: &str, values: impl IntoIterator<Item = impl Display>) -> Self {
        values.into_iter().fold(self, |call, value| call.with(name, value))
    }

    /// Adds the query parameter `name=true` if `is_set`, and otherwise nothing.
    pub fn flag(self, name: &str, is_set: bool) -> Self {
        self.with_each(name, is_set.then_some(true))
    }

    /// Lets a registrar make this change even if it ends an encryption, provided that `is_allowed`. The sender must have
    /// judged the change, or copy it from another registry. Other registries ignore the parameter.
    pub fn allowing_plain_text(self, is_allowed: bool) -> Self {
        self.flag("allowPlain", is_allowed)
    }

    /// Returns the same request with another type for its response, for example one that parses fewer JSON members.
    pub fn read_as<U>(self) -> Call<U> {
        Call::new(self.method, self.path, self.body)
    }

    /// Returns the same request, with a response type that has the raw JSON as well as the parsed `T`.
    pub fn whole(self) -> Call<Whole<T>> {
        self.read_as()
    }
}

impl<T> Clone for Call<T> {
    fn clone(&self) -> Self {
        Self::new(self.method.clone(), &self.path, self.body.clone())
    }
}

/// A registry's response, both parsed as a `T` and as raw JSON, which also has the members that `T` does not know.
pub struct Whole<T> {
    /// The parsed response. It lacks the top-level metadata, rules, timestamp, author, tags and warnings, since their
    /// form differs between registries. Read those from `json`.
    pub typed: T,
    /// The response's complete JSON, as the registry has sent it.
    pub json: Value,
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Whole<T> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let mut json = Value::deserialize(input)?;
        let passed_on = PASSED_ON.map(|name| (name, json.get_mut(name).map(Value::take)));
        let typed = T::deserialize(&json)
            .or_else(|error| T::deserialize(&without_negative_numbers(&json)).map_err(|_| error))
            .map_err(D::Error::custom)?;
        for (name, value) in passed_on {
            if let Some(value) = value {
                json[name] = value;
            }
        }
        Ok(Self { typed, json })
    }
}

/// Removes a response's top-level members that are negative numbers. A registry may send -1 for a number that it does
/// not know, which then fails only the responses that need the number.
fn without_negative_numbers(answer: &Value) -> Value {
    let mut answer = answer.clone();
    if let Some(members) = answer.as_object_mut() {
        members.retain(|_, value| value.as_i64().is_none_or(|number| number >= 0));
    }
    answer
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calls;
    use registrar_api::{Schema, SchemaString};

    #[test]
    fn names_and_values_are_encoded() {
        let call = calls::version(":.a:b/c", "latest").flag("deleted", false).with_each("tag", ["x y", "&"]);
        assert_eq!(call.path, "/subjects/%3A.a%3Ab%2Fc/versions/latest?tag=x%20y&tag=%26");
    }

    #[test]
    fn a_whole_answer_keeps_what_its_type_lacks() {
        let text = r#"{"id":7,"metadata":{"properties":{"a":null}},"ruleSet":{"later":[1]},"ts":"today","vendor":true,"version":2}"#;
        let Whole::<Schema<'_>> { typed, json } = serde_json::from_str(text).unwrap();
        assert_eq!((typed.id, typed.version, &*typed.schema_type), (7, 2, "AVRO"));
        assert_eq!(json.to_string(), text);
    }

    #[test]
    fn a_negative_number_fails_only_an_answer_that_needs_it() {
        let text = r#"{"id":7,"maxId":-1,"schema":"{}","version":-1}"#;
        let Whole::<SchemaString<'_>> { typed, json } = serde_json::from_str(text).unwrap();
        assert_eq!((typed.version, typed.max_id, &*typed.schema), (None, None, "{}"));
        assert_eq!(json.to_string(), text);
        let error = serde_json::from_str::<Whole<Schema<'_>>>(text).err().unwrap();
        assert!(error.to_string().contains("`-1`"), "{error}");
    }
}
