//! Prints an Avro schema in the form that the registry stores, returns and compares in lookups (avro-canonical.md,
//! stored).

use std::collections::HashSet;

use super::writer::Writer;
use crate::SchemaError;
use crate::avro::logical;
use crate::avro::model::{Enum, Field, Fixed, Graph, Named, NodeId, Props, Record, SchemaKind};
use crate::avro::primitive::Order;
use crate::avro::walk::{Visitor, walk};
use crate::json_text::{Json, KeyOrder};

/// Prints the Avro type `root` as JSON. Each named type is defined at its first use, except that the types whose full
/// names are in `known` are only named.
pub(crate) fn print<'a>(graph: &'a Graph, root: NodeId, known: impl IntoIterator<Item = &'a str>) -> String {
    Printer { graph, out: Writer::default(), known: known.into_iter().collect(), has_full_names: false }.print(root)
}

/// Prints the Avro type `root` as JSON with all definitions, with the full name of each type, and without any
/// `namespace`.
pub(crate) fn print_with_full_names(graph: &Graph, root: NodeId) -> String {
    Printer { graph, out: Writer::default(), known: HashSet::new(), has_full_names: true }.print(root)
}

struct Printer<'a> {
    graph: &'a Graph,
    out: Writer,
    /// The full names of the types that are printed as a name only, because they are defined earlier or in a reference.
    known: HashSet<&'a str>,
    has_full_names: bool,
}

impl Visitor for Printer<'_> {
    fn enter(&mut self, id: NodeId, space: Option<&str>) -> Result<bool, SchemaError> {
        Ok(self.open(id, space))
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
        match self.graph.kind(id) {
            SchemaKind::Union(_) => self.out.raw("]"),
            SchemaKind::Record(record) => {
                self.out.raw("]");
                self.props_logical_first(id);
                self.end_named(&record.named);
            }
            _ => {
                self.props_logical_first(id);
                self.out.raw("}");
            }
        }
        Ok(())
    }
}

impl<'a> Printer<'a> {
    fn print(mut self, root: NodeId) -> String {
        // The printer never fails.
        let _ = walk(self.graph, root, &mut self);
        self.out.finish()
    }

    /// Prints a type up to its first child. Returns `true` if the caller must print the children and close the type,
    /// and `false` if the type is complete. `namespace` is that of the enclosing record.
    fn open(&mut self, id: NodeId, namespace: Option<&str>) -> bool {
        let node = self.graph.node(id);
        // A named type is defined at its first use, and only named after that.
        if let Some(named) = node.kind.named()
            && !self.known.insert(named.name.full())
        {
            self.out.string(if self.has_full_names { named.name.full() } else { named.name.relative_to(namespace) });
            return false;
        }

        match &node.kind {
            SchemaKind::Primitive(primitive) => self.primitive(primitive.name(), &node.props),
            SchemaKind::Enum(enumeration) => self.enumeration(enumeration, &node.props, namespace),
            SchemaKind::Fixed(fixed) => self.fixed(fixed, &node.props, namespace),
            SchemaKind::Unresolved(unresolved) => self.out.string(&unresolved.full_name),
            SchemaKind::Union(_) => {
                self.out.raw("[");
                return true;
            }
            SchemaKind::Array(_) => {
                self.out.raw("{\"type\":\"array\",\"items\":");
                return true;
            }
            SchemaKind::Map(_) => {
                self.out.raw("{\"type\":\"map\",\"values\":");
                return true;
            }
            SchemaKind::Record(record) => {
                self.begin_record(record, namespace);
                return true;
            }
        }
        false
    }

    fn primitive(&mut self, name: &str, props: &'a Props) {
        if props.is_empty() {
            self.out.string(name);
            return;
        }
        self.out.raw("{\"type\":");
        self.out.string(name);
        self.props(props.iter());
        self.out.raw("}");
    }

    fn begin_record(&mut self, record: &Record, space: Option<&str>) {
        self.begin_named(if record.is_error { "error" } else { "record" }, &record.named, space);
        self.out.raw(",\"fields\":[");
    }

    fn enumeration(&mut self, enumeration: &Enum, props: &'a Props, space: Option<&str>) {
        self.begin_named("enum", &enumeration.named, space);
        self.out.texts("symbols", enumeration.symbols.iter().map(String::as_str));
        if let Some(default) = &enumeration.default {
            self.out.text("default", default);
        }
        self.props(props.iter());
        self.end_named(&enumeration.named);
    }

    fn fixed(&mut self, fixed: &Fixed, props: &'a Props, space: Option<&str>) {
        self.begin_named("fixed", &fixed.named, space);
        self.out.number("size", fixed.size);
        self.props(props.iter());
        self.end_named(&fixed.named);
    }

    fn begin_named(&mut self, word: &str, named: &Named, space: Option<&str>) {
        self.out.raw("{\"type\":");
        self.out.string(word);
        self.out.text("name", if self.has_full_names { named.name.full() } else { named.name.simple() });
        if !self.has_full_names && named.name.space() != space {
            self.out.text("namespace", named.name.space().unwrap_or_default());
        }
        if let Some(doc) = &named.doc {
            self.out.text("doc", doc);
        }
    }

    fn end_named(&mut self, named: &Named) {
        if !named.aliases.is_empty() {
            let aliases: Vec<_> = named.aliases.iter().map(|alias| alias.as_stored_alias_of(&named.name)).collect();
            self.out.texts("aliases", aliases.iter().map(AsRef::as_ref));
        }
        self.out.raw("}");
    }

    fn end_field(&mut self, field: &'a Field) {
        if let Some(doc) = &field.doc {
            self.out.text("doc", doc);
        }
        if let Some(default) = &field.default {
            self.out.value("default", default.root(), KeyOrder::Kept);
        }
        if field.order != Order::Ascending {
            self.out.text("order", field.order.name());
        }
        if !field.aliases.is_empty() {
            self.out.texts("aliases", field.aliases.iter().map(String::as_str));
        }
        self.props(field.props.iter());
        self.out.raw("}");
    }

    /// Prints the properties of a record, array or map, with a valid `logicalType` first. Java has that order because
    /// it copies these types when it resolves names, and sets the copy's logical type first.
    fn props_logical_first(&mut self, id: NodeId) {
        let props = &self.graph.node(id).props;
        let first = if logical::valid(self.graph, id).is_some() { "logicalType" } else { "" };
        self.props(props.iter().filter(|(key, _)| key == first));
        self.props(props.iter().filter(|(key, _)| key != first));
    }

    fn props(&mut self, props: impl Iterator<Item = &'a (String, Json)>) {
        for (key, value) in props {
            self.out.value(key, value.root(), KeyOrder::Kept);
        }
    }
}
