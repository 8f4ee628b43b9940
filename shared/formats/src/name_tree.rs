//! The names that the text of a schema declares, with their documentation and tags. References are not followed.
//!
//! A node has only its own part of its path: all paths together can be far longer than the text.

use crate::EntityKind;

/// The namespaces, named types and fields that a schema declares, as a flat list in which each node follows its parent.
#[derive(Debug, Default)]
pub(crate) struct NameTree {
    pub(crate) nodes: Vec<NameNode>,
}

#[derive(Clone, Debug)]
pub(crate) struct NameNode {
    /// Whether the node is a named type or a field. `None` for a namespace or a package.
    pub(crate) kind: Option<EntityKind>,
    pub(crate) name: String,
    /// What the node adds to a dotted path, if that differs from its name. An empty segment is left out of the path.
    pub(crate) segment: Option<String>,
    parent: Option<usize>,
    /// The index of the nearest named type around this node, or of the node itself if it is a named type.
    pub(crate) record: Option<usize>,
    pub(crate) docs: Vec<String>,
    pub(crate) tags: Vec<String>,
}

impl NameTree {
    /// Adds a namespace, type or field below the node `parent`, and returns its index in `nodes`.
    pub(crate) fn add(&mut self, parent: Option<usize>, kind: Option<EntityKind>, name: &str) -> usize {
        let at = self.nodes.len();
        let around = || parent.and_then(|parent| self.nodes[parent].record);
        let record = if kind == Some(EntityKind::Record) { Some(at) } else { around() };
        let name = name.to_owned();
        let docs = Vec::new();
        let tags = Vec::new();
        self.nodes.push(NameNode { kind, name, segment: None, parent, record, docs, tags });
        at
    }

    /// Adds all nodes of `other` after those of this tree.
    pub(crate) fn append(&mut self, other: &Self) {
        let offset = self.nodes.len();
        let moved = |index: Option<usize>| index.map(|index| index + offset);
        let nodes = other.nodes.iter();
        self.nodes.extend(nodes.map(|node| NameNode {
            parent: moved(node.parent),
            record: moved(node.record),
            ..node.clone()
        }));
    }

    pub(crate) fn describe(&mut self, at: usize, doc: Option<&str>, tags: Vec<String>) {
        self.nodes[at].docs.extend(doc.map(str::to_owned));
        self.nodes[at].tags.extend(tags);
    }

    /// Returns the full name of the node at the index `at`, such as `shop.Order.email`.
    pub(crate) fn path(&self, at: usize) -> String {
        let mut segments: Vec<&str> = self.segments_upwards(at).collect();
        segments.reverse();
        segments.join(".")
    }

    /// Returns how many earlier fields have the path of the field at `at`, as branches of a JSON Schema can.
    pub(crate) fn earlier_namesakes(&self, at: usize) -> usize {
        let is_field = |at: usize| self.nodes[at].kind == Some(EntityKind::Field);
        let is_namesake =
            |other: &usize| is_field(*other) && self.segments_upwards(*other).eq(self.segments_upwards(at));
        if is_field(at) { (0..at).filter(is_namesake).count() } else { 0 }
    }

    fn segments_upwards(&self, at: usize) -> impl Iterator<Item = &str> {
        let upwards = std::iter::successors(Some(&self.nodes[at]), |node| Some(&self.nodes[node.parent?]));
        upwards.map(|node| node.segment.as_deref().unwrap_or(&node.name)).filter(|segment| !segment.is_empty())
    }
}
