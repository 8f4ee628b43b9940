//! Prints an Avro schema as a text that is the same for two schemas exactly if the registry treats them as equal
//! (rest-api.md §6.2, content equality).
//!
//! The referenced schemas are part of it. The order of properties, of aliases and of the members of defaults
//! does not count; docs, aliases and enum defaults do; whether a record is an error does not. The text goes into
//! hashes that are stored: its shape must not change.

use std::collections::HashSet;

use super::writer::Writer;
use crate::SchemaError;
use crate::avro::model::{Field, Graph, Named, NodeId, Props, SchemaKind};
use crate::avro::name::Name;
use crate::avro::walk::{Visitor, walk};
use crate::json_text::{KeyOrder, utf16_order};

/// Prints the type `root` as a text that is equal for two Avro schemas exactly if they count as equal.
pub(crate) fn print(graph: &Graph, root: NodeId) -> String {
    let mut printer = Printer { graph, out: Writer::default(), seen: HashSet::new() };
    // The printer never fails.
    let _ = walk(graph, root, &mut printer);
    printer.out.finish()
}

struct Printer<'a> {
    graph: &'a Graph,
    out: Writer,
    seen: HashSet<&'a str>,
}

impl Visitor for Printer<'_> {
    fn enter(&mut self, id: NodeId, _space: Option<&str>) -> Result<bool, SchemaError> {
        Ok(self.open(id))
    }

    fn before_child(&mut self, id: NodeId, index: usize) {
        self.out.before_child(self.graph.node(id), index);
    }

    fn after_child(&mut self, id: NodeId, index: usize) -> Result<(), SchemaError> {
        if let SchemaKind::Record(record) = self.graph.kind(id) {
            self.end_field(&record.fields[index]);
        }
        Ok(())
    }

    fn leave(&mut self, id: NodeId) -> Result<(), SchemaError> {
        if !matches!(self.graph.kind(id), SchemaKind::Array(_) | SchemaKind::Map(_)) {
            self.out.raw("]");
        }
        if !matches!(self.graph.kind(id), SchemaKind::Union(_)) {
            self.props(&self.graph.node(id).props);
            self.out.raw("}");
        }
        Ok(())
    }
}

impl Printer<'_> {
    /// Prints a type up to its first child. Returns `true` if the caller must print the children and close the type,
    /// and `false` if the type is complete. A named type that is already defined is printed as its name.
    fn open(&mut self, id: NodeId) -> bool {
        let node = self.graph.node(id);
        if let Some(named) = node.kind.named() {
            let full_name = named.name.full();
            if !self.seen.insert(full_name) {
                self.out.string(full_name);
                return false;
            }
        }

        if matches!(node.kind, SchemaKind::Union(_)) {
            self.out.raw("[");
            return true;
        }

        self.out.raw("{\"type\":");
        self.out.string(node.kind.type_name());
        if let Some(named) = node.kind.named() {
            self.named(named);
        }

        match &node.kind {
            SchemaKind::Array(_) | SchemaKind::Map(_) => {
                self.out.raw(",\"of\":");
                return true;
            }
            SchemaKind::Record(_) => {
                self.out.raw(",\"fields\":[");
                return true;
            }
            SchemaKind::Enum(enumeration) => {
                self.out.texts("symbols", enumeration.symbols.iter().map(String::as_str));
                if let Some(default) = &enumeration.default {
                    self.out.text("default", default);
                }
            }
            SchemaKind::Fixed(fixed) => {
                self.out.number("size", fixed.size);
            }
            SchemaKind::Primitive(_) | SchemaKind::Union(_) | SchemaKind::Unresolved(_) => {}
        }

        self.props(&node.props);
        self.out.raw("}");
        false
    }

    fn named(&mut self, named: &Named) {
        self.out.text("name", named.name.full());
        self.doc(named.doc.as_deref());
        let space = named.name.space();
        // As they are read back from the stored text, so that a schema equals its stored text.
        let stored = |alias: &Name| Name::new(&alias.as_stored_alias_of(&named.name), space).full().to_owned();
        self.aliases(named.aliases.iter().map(stored).collect());
    }

    fn end_field(&mut self, field: &Field) {
        self.out.text("order", field.order.name());
        self.doc(field.doc.as_deref());
        if let Some(default) = &field.default {
            self.out.value("default", default.root(), KeyOrder::Sorted);
        }
        self.aliases(field.aliases.clone());
        self.props(&field.props);
        self.out.raw("}");
    }

    fn doc(&mut self, doc: Option<&str>) {
        if let Some(doc) = doc {
            self.out.text("doc", doc);
        }
    }

    fn aliases(&mut self, mut aliases: Vec<String>) {
        if !aliases.is_empty() {
            aliases.sort_unstable();
            aliases.dedup();
            self.out.texts("aliases", aliases.iter().map(String::as_str));
        }
    }

    fn props(&mut self, props: &Props) {
        if props.is_empty() {
            return;
        }
        let mut sorted: Vec<_> = props.iter().collect();
        sorted.sort_by(|(left, _), (right, _)| utf16_order(left, right));
        self.out.key("props");
        self.out.object(sorted.into_iter().map(|(key, value)| (key.as_str(), value.root())), KeyOrder::Sorted);
    }
}
