//! Reads the keywords of one JSON Schema object as typed values. An error gives the location and the expected type.

use crate::SchemaError;
use crate::json_text::{Json, JsonKind, KeyOrder, Value};
use crate::number::integer::as_int;

/// Reads the JSON values of one document of a schema, and adds their location to errors. `name` is the name of the
/// schema reference, and is empty for the schema's own text.
#[derive(Clone, Copy)]
pub(super) struct Reader<'j> {
    pub(super) json: &'j Json,
    pub(super) name: &'j str,
}

/// Reads the keywords of one subschema as strings, numbers and other types, and reports a wrong type with its location.
#[derive(Clone, Copy)]
pub(super) struct Fields<'j> {
    pub(super) reader: Reader<'j>,
    pub(super) source: Value<'j>,
}

impl Reader<'_> {
    /// Returns an error with the message `what`, and with the document and JSON pointer of `value`.
    pub(super) fn error(self, value: Value<'_>, what: &str) -> SchemaError {
        self.locate(value, SchemaError::new(what))
    }

    /// Adds the document and the JSON pointer of `value` to an error.
    pub(super) fn locate(self, value: Value<'_>, error: SchemaError) -> SchemaError {
        error.at(self.name, &self.json.root().pointer_to(value.id()))
    }

    /// Returns the error for a `value` of the wrong JSON type, such as "expected a string, found a number".
    pub(super) fn expected(self, value: Value<'_>, what: &str) -> SchemaError {
        self.error(value, &format!("expected {what}, found {}", name_of(value.kind())))
    }

    pub(super) fn string(self, value: Value<'_>) -> Result<&str, SchemaError> {
        value.as_str().ok_or_else(|| self.expected(value, "a string"))
    }

    pub(super) fn strings(self, value: Value<'_>) -> Result<Vec<&str>, SchemaError> {
        self.of_kind(value, JsonKind::Array)?.items().map(|item| self.string(item)).collect()
    }

    pub(super) fn of_kind(self, value: Value<'_>, kind: JsonKind) -> Result<Value<'_>, SchemaError> {
        if value.kind() == kind { Ok(value) } else { Err(self.expected(value, name_of(kind))) }
    }
}

impl<'j> Fields<'j> {
    #[inline]
    pub(super) fn get(self, key: &str) -> Option<Value<'j>> {
        self.source.get(key)
    }

    pub(super) fn text(self, key: &str) -> Result<Option<String>, SchemaError> {
        self.get(key).map(|value| self.reader.string(value).map(str::to_owned)).transpose()
    }

    pub(super) fn boolean(self, key: &str) -> Result<Option<bool>, SchemaError> {
        let read = |value: Value<'_>| value.as_bool().ok_or_else(|| self.reader.expected(value, "a boolean"));
        self.get(key).map(read).transpose()
    }

    /// Reads the keyword `key` as the text of a number. Returns `None` if it is absent, and fails for another type.
    pub(super) fn number(self, key: &str) -> Result<Option<String>, SchemaError> {
        let read = |value: Value<'_>| {
            value.as_number().map(str::to_owned).ok_or_else(|| self.reader.expected(value, "a number"))
        };
        self.get(key).map(read).transpose()
    }

    /// Reads the keyword `key` as a 32-bit integer, which must be written without a fraction or an exponent.
    pub(super) fn int(self, key: &str) -> Result<Option<i64>, SchemaError> {
        let read = |value: Value<'_>| {
            let text = value.as_number().ok_or_else(|| self.reader.expected(value, "an integer"))?;
            let what = || format!("expected an integer of 32 bits, found {text}");
            as_int(text).map(i64::from).ok_or_else(|| self.reader.error(value, &what()))
        };
        self.get(key).map(read).transpose()
    }

    /// Reads the keyword `key` as an array. Returns `None` if it is absent, and fails for another type.
    pub(super) fn array(self, key: &str) -> Result<Option<Vec<Value<'j>>>, SchemaError> {
        let read = |value| self.reader.of_kind(value, JsonKind::Array).map(|list| list.items().collect());
        self.get(key).map(read).transpose()
    }

    /// Reads the keyword `key` as an object. Returns no members if it is absent, and fails for another type.
    pub(super) fn members(self, key: &str) -> Result<Vec<(&'j str, Value<'j>)>, SchemaError> {
        match self.get(key) {
            Some(value) => Ok(self.reader.of_kind(value, JsonKind::Object)?.members().collect()),
            None => Ok(Vec::new()),
        }
    }
}

/// Prints a value of `enum` or `const` as JSON with sorted members, so that their order does not affect comparisons.
pub(super) fn sorted(value: Value<'_>) -> String {
    value.to_text(KeyOrder::Sorted)
}

fn name_of(kind: JsonKind) -> &'static str {
    match kind {
        JsonKind::Null => "null",
        JsonKind::Bool => "a boolean",
        JsonKind::Number => "a number",
        JsonKind::String => "a string",
        JsonKind::Array => "an array",
        JsonKind::Object => "an object",
    }
}
