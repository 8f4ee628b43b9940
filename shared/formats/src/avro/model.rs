//! The in-memory model of an Avro schema. Its types are nodes in an arena, because schemas can be recursive and deep.

use std::collections::HashMap;

use super::name::Name;
use super::primitive::{Order, Primitive};
use crate::json_text::Json;

/// The index of one Avro type in a [`Graph`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct NodeId(u32);

/// All types of an Avro schema and its references, as nodes. All uses of a type's name share the node of its
/// definition. A type without a name gets a new node wherever it occurs.
#[derive(Debug, Default)]
pub(crate) struct Graph {
    nodes: Vec<Node>,
    /// The named types by their full names. If a name is defined twice, this has the first definition.
    pub(crate) names: HashMap<String, NodeId>,
    /// The total bytes of the full type names in the parsed texts, counted at every mention. `MAX_NAME_BYTES` limits
    /// it.
    pub(crate) name_bytes: usize,
}

#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) kind: SchemaKind,
    pub(crate) props: Props,
}

/// The additional properties of an Avro type or field, such as `logicalType` or `confluent:tags`, in the order of the
/// text.
pub(crate) type Props = Vec<(String, Json)>;

#[derive(Debug)]
pub(crate) enum SchemaKind {
    Primitive(Primitive),
    Array(NodeId),
    Map(NodeId),
    Union(Vec<NodeId>),
    Record(Record),
    Enum(Enum),
    Fixed(Fixed),
    /// A placeholder for a type whose name is used before its definition. After parsing, no type refers to it.
    Unresolved(Unresolved),
}

#[derive(Debug)]
pub(crate) struct Unresolved {
    pub(crate) full_name: String,
    /// The id of the JSON value that uses the name, so that an error can point to it.
    pub(crate) source: u32,
}

/// The common part of records, enums and fixed types.
#[derive(Debug)]
pub(crate) struct Named {
    pub(crate) name: Name,
    pub(crate) doc: Option<String>,
    pub(crate) aliases: Vec<Name>,
}

#[derive(Debug)]
pub(crate) struct Record {
    pub(crate) named: Named,
    pub(crate) is_error: bool,
    pub(crate) fields: Vec<Field>,
    /// The index in `fields` of each field, by its name.
    pub(crate) places: HashMap<String, usize>,
}

#[derive(Debug)]
pub(crate) struct Field {
    pub(crate) name: String,
    pub(crate) schema: NodeId,
    pub(crate) doc: Option<String>,
    pub(crate) default: Option<Json>,
    pub(crate) order: Order,
    pub(crate) aliases: Vec<String>,
    pub(crate) props: Props,
}

#[derive(Debug)]
pub(crate) struct Enum {
    pub(crate) named: Named,
    pub(crate) symbols: Vec<String>,
    pub(crate) default: Option<String>,
}

#[derive(Debug)]
pub(crate) struct Fixed {
    pub(crate) named: Named,
    pub(crate) size: i32,
}

impl Graph {
    /// Appends a type and returns its id. 32 bits are enough for the id, because a graph has fewer nodes than its texts
    /// have bytes, and each text is below 4 GiB.
    pub(crate) fn push(&mut self, kind: SchemaKind, props: Props) -> NodeId {
        let id = NodeId(u32::try_from(self.nodes.len()).unwrap_or(u32::MAX));
        self.nodes.push(Node { kind, props });
        id
    }

    pub(crate) fn len(&self) -> usize {
        self.nodes.len()
    }

    pub(crate) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id.0 as usize]
    }

    pub(crate) fn kind(&self, id: NodeId) -> &SchemaKind {
        &self.node(id).kind
    }

    /// Returns the types of the graph from the index `first` on, with their ids.
    pub(crate) fn nodes_from(&self, first: usize) -> impl Iterator<Item = (NodeId, &Node)> {
        self.nodes[first..]
            .iter()
            .zip(first..)
            .map(|(node, index)| (NodeId(u32::try_from(index).unwrap_or(u32::MAX)), node))
    }

    /// Removes the property `name` from every type and field where its value is `text`, and returns how many had it.
    pub(crate) fn remove_property(&mut self, name: &str, text: &str) -> usize {
        let remove = |props: &mut Props| {
            props.extract_if(.., |(key, value)| key == name && value.root().as_str() == Some(text)).count()
        };
        let mut count = 0;
        for node in &mut self.nodes {
            count += remove(&mut node.props);
            if let SchemaKind::Record(record) = &mut node.kind {
                count += record.fields.iter_mut().map(|field| remove(&mut field.props)).sum::<usize>();
            }
        }
        count
    }

    /// Redirects the items, values, branches and field types of all nodes from the index `first` on. `target` maps each
    /// node to replace, such as a name used before its definition, to its replacement.
    pub(crate) fn replace_children(&mut self, first: usize, target: &HashMap<NodeId, NodeId>) {
        let resolve = |child: &mut NodeId| *child = target.get(child).copied().unwrap_or(*child);
        for node in &mut self.nodes[first..] {
            match &mut node.kind {
                SchemaKind::Array(child) | SchemaKind::Map(child) => resolve(child),
                SchemaKind::Union(branches) => branches.iter_mut().for_each(resolve),
                SchemaKind::Record(record) => record.fields.iter_mut().for_each(|field| resolve(&mut field.schema)),
                _ => {}
            }
        }
    }

    /// Returns the type nested in `id` at `index`: an array's items, a map's values, a union's branch or a field's
    /// type.
    pub(crate) fn child(&self, id: NodeId, index: usize) -> Option<NodeId> {
        match self.kind(id) {
            SchemaKind::Array(child) | SchemaKind::Map(child) => (index == 0).then_some(*child),
            SchemaKind::Union(branches) => branches.get(index).copied(),
            SchemaKind::Record(record) => record.fields.get(index).map(|field| field.schema),
            _ => None,
        }
    }

    /// Returns the name, doc and aliases of a record, enum or fixed type, or `None` for a type without a name.
    pub(crate) fn named(&self, id: NodeId) -> Option<&Named> {
        self.kind(id).named()
    }
}

impl SchemaKind {
    pub(crate) fn named(&self) -> Option<&Named> {
        match self {
            Self::Record(record) => Some(&record.named),
            Self::Enum(enumeration) => Some(&enumeration.named),
            Self::Fixed(fixed) => Some(&fixed.named),
            _ => None,
        }
    }

    /// Returns Avro's word for this kind of type, such as `int`, `array` or `union`. An `error` type gives `record`.
    pub(crate) fn type_name(&self) -> &'static str {
        match self {
            Self::Primitive(primitive) => primitive.name(),
            Self::Array(_) => "array",
            Self::Map(_) => "map",
            Self::Union(_) => "union",
            Self::Record(_) | Self::Unresolved(_) => "record",
            Self::Enum(_) => "enum",
            Self::Fixed(_) => "fixed",
        }
    }

    /// Returns the kind of the type in capitals, such as `RECORD`, as compatibility messages name it.
    pub(crate) fn upper_type_name(&self) -> String {
        self.type_name().to_ascii_uppercase()
    }
}
