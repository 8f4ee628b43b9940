//! A small JSON writer for the printers of Avro schemas.

use crate::avro::model::{Node, SchemaKind};
use crate::json_text::{KeyOrder, Value, write, write_string};

/// Builds the compact JSON text of an Avro schema piece by piece.
#[derive(Default)]
pub(super) struct Writer {
    out: String,
}

impl Writer {
    /// Returns the JSON text that has been written.
    pub(super) fn finish(self) -> String {
        self.out
    }

    /// Appends `text` without quoting or escaping it.
    pub(super) fn raw(&mut self, text: &str) {
        self.out.push_str(text);
    }

    /// Appends `text` as a quoted and escaped JSON string.
    pub(super) fn string(&mut self, text: &str) {
        write_string(text, &mut self.out);
    }

    /// Appends `,"key":`, which begins any member of an object but the first.
    pub(super) fn key(&mut self, key: &str) {
        self.out.push(',');
        self.first_key(key);
    }

    fn first_key(&mut self, key: &str) {
        self.string(key);
        self.out.push(':');
    }

    /// Appends a comma and an object's member whose value is a string.
    pub(super) fn text(&mut self, key: &str, value: &str) {
        self.key(key);
        self.string(value);
    }

    /// Appends a comma and an object's member whose value is an array of strings.
    pub(super) fn texts<'t>(&mut self, key: &str, values: impl Iterator<Item = &'t str>) {
        self.key(key);
        self.out.push('[');
        for (index, value) in values.enumerate() {
            self.comma(index);
            self.string(value);
        }
        self.out.push(']');
    }

    /// Appends a comma and an object's member whose value is an integer.
    pub(super) fn number(&mut self, key: &str, value: i32) {
        self.key(key);
        self.out.push_str(&value.to_string());
    }

    /// Appends a comma and an object's member with any JSON value, whose own keys are written in `order`.
    pub(super) fn value(&mut self, key: &str, value: Value<'_>, order: KeyOrder) {
        self.key(key);
        write(value, order, &mut self.out);
    }

    /// Appends a whole JSON object with these `members`. `order` applies to the keys within their values.
    pub(super) fn object<'t>(&mut self, members: impl Iterator<Item = (&'t str, Value<'t>)>, order: KeyOrder) {
        self.out.push('{');
        for (index, (key, value)) in members.enumerate() {
            self.comma(index);
            self.first_key(key);
            write(value, order, &mut self.out);
        }
        self.out.push('}');
    }

    /// Appends what precedes the nested type at `index` of `node`: a comma unless it is the first, and in a record the
    /// start of the field, such as `{"name":"id","type":`.
    pub(super) fn before_child(&mut self, node: &Node, index: usize) {
        self.comma(index);
        if let SchemaKind::Record(record) = &node.kind {
            self.out.push_str("{\"name\":");
            self.string(&record.fields[index].name);
            self.out.push_str(",\"type\":");
        }
    }

    fn comma(&mut self, index: usize) {
        if index > 0 {
            self.out.push(',');
        }
    }
}
