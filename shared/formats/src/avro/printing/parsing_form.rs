//! Prints a schema in the Parsing Canonical Form of Avro's specification, from which fingerprints are computed.

use std::collections::HashSet;

use crate::SchemaError;
use crate::avro::model::{Graph, NodeId, SchemaKind};
use crate::avro::walk::{Visitor, walk};

pub(crate) fn print(graph: &Graph, root: NodeId) -> Result<String, SchemaError> {
    let mut printer = Printer { graph, defined: HashSet::new(), text: String::new() };
    walk(graph, root, &mut printer)?;
    Ok(printer.text)
}

struct Printer<'g> {
    graph: &'g Graph,
    defined: HashSet<&'g str>,
    text: String,
}

impl Visitor for Printer<'_> {
    fn enter(&mut self, id: NodeId, _: Option<&str>) -> Result<bool, SchemaError> {
        let kind = self.graph.kind(id);
        if let Some(name) = kind.named().map(|named| named.name.full()) {
            if !self.defined.insert(name) {
                self.text.extend(["\"", name, "\""]);
                return Ok(false);
            }
            self.text.extend([r#"{"name":""#, name, r#"","type":""#, kind.type_name(), "\","]);
        }
        match kind {
            SchemaKind::Array(_) => self.text.push_str(r#"{"type":"array","items":"#),
            SchemaKind::Map(_) => self.text.push_str(r#"{"type":"map","values":"#),
            SchemaKind::Union(_) => self.text.push('['),
            SchemaKind::Record(_) => self.text.push_str(r#""fields":["#),
            SchemaKind::Enum(one) => {
                let symbols: Vec<_> = one.symbols.iter().map(|symbol| format!("\"{symbol}\"")).collect();
                self.text.extend([r#""symbols":["#, &symbols.join(",")]);
            }
            SchemaKind::Fixed(fixed) => self.text.extend([r#""size":"#, &fixed.size.to_string()]),
            SchemaKind::Primitive(_) | SchemaKind::Unresolved(_) => self.text.extend(["\"", kind.type_name()]),
        }
        Ok(true)
    }

    fn before_child(&mut self, id: NodeId, index: usize) {
        if index > 0 {
            self.text.push(',');
        }
        if let SchemaKind::Record(record) = self.graph.kind(id) {
            self.text.extend([r#"{"name":""#, &record.fields[index].name, r#"","type":"#]);
        }
    }

    fn after_child(&mut self, id: NodeId, _: usize) -> Result<(), SchemaError> {
        if matches!(self.graph.kind(id), SchemaKind::Record(_)) {
            self.text.push('}');
        }
        Ok(())
    }

    fn leave(&mut self, id: NodeId) -> Result<(), SchemaError> {
        self.text.push_str(match self.graph.kind(id) {
            SchemaKind::Array(_) | SchemaKind::Map(_) | SchemaKind::Fixed(_) => "}",
            SchemaKind::Union(_) => "]",
            SchemaKind::Record(_) | SchemaKind::Enum(_) => "]}",
            SchemaKind::Primitive(_) | SchemaKind::Unresolved(_) => "\"",
        });
        Ok(())
    }
}
