//! Finds, by name and alias, the branches of an Avro reader's union that may read a writer's type.

use std::collections::{BTreeSet, HashMap, HashSet};

use crate::avro::model::{Graph, NodeId, SchemaKind};

/// The largest number of branches for which a reader's union is tried branch by branch. A larger union is searched by
/// type name. The differences of the skipped branches are not remembered then, which at most changes the path of a
/// difference that is met again.
const WIDE: usize = 16;

/// An index of the reader's types by name and alias, which finds the branches of a union that may read a written type.
pub(super) struct Candidates<'a> {
    reader: &'a Graph,
    /// For the full name of each alias, the reader's types that have this alias.
    aliased: HashMap<String, BTreeSet<NodeId>>,
    wide: HashMap<NodeId, ByName<'a>>,
}

/// The branches of one large union of the reader, indexed by their names without namespace.
#[derive(Default)]
struct ByName<'a> {
    unnamed: Vec<NodeId>,
    named: HashMap<&'a str, Vec<NodeId>>,
    members: HashSet<NodeId>,
}

impl<'a> Candidates<'a> {
    pub(super) fn new(reader: &'a Graph) -> Self {
        let mut aliased: HashMap<String, BTreeSet<NodeId>> = HashMap::new();
        for (id, node) in reader.nodes_from(0) {
            let Some(named) = node.kind.named() else {
                continue;
            };
            for alias in &named.aliases {
                aliased.entry(alias.as_alias_of(&named.name)).or_default().insert(id);
            }
        }
        Self { reader, aliased, wide: HashMap::new() }
    }

    /// Whether the reader's type `id` has the name of the writer's type, ignoring the namespace, or has an alias for
    /// it. This is also true if either type has no name.
    pub(super) fn names_match(&self, id: NodeId, writer: &Graph, writer_id: NodeId) -> bool {
        match (self.reader.named(id), writer.named(writer_id)) {
            (Some(reader), Some(writer)) => {
                reader.name.simple() == writer.name.simple()
                    || self.aliased.get(writer.name.full()).is_some_and(|readers| readers.contains(&id))
            }
            _ => true,
        }
    }

    /// Returns the `index`th branch of the reader's `union` to try for the writer's type, or `None` after the last. A
    /// large union skips the branches whose names cannot match.
    pub(super) fn branch(&mut self, union: NodeId, index: usize, writer: &Graph, writer_id: NodeId) -> Option<NodeId> {
        let SchemaKind::Union(branches) = self.reader.kind(union) else {
            return None;
        };
        if branches.len() <= WIDE {
            return branches.get(index).copied();
        }
        let reader = self.reader;
        let by_name = self.wide.entry(union).or_insert_with(|| ByName::new(reader, branches));
        let Some(index) = index.checked_sub(by_name.unnamed.len()) else {
            return by_name.unnamed.get(index).copied();
        };
        let name = &writer.named(writer_id)?.name;
        let same = by_name.named.get(name.simple()).map(Vec::as_slice).unwrap_or_default();
        let Some(index) = index.checked_sub(same.len()) else {
            return same.get(index).copied();
        };
        let aliased = self.aliased.get(name.full())?;
        aliased.iter().filter(|id| by_name.members.contains(id)).nth(index).copied()
    }
}

impl<'a> ByName<'a> {
    fn new(reader: &'a Graph, branches: &[NodeId]) -> Self {
        let mut by_name = Self::default();
        for branch in branches {
            match reader.named(*branch) {
                None => by_name.unnamed.push(*branch),
                Some(named) => {
                    by_name.named.entry(named.name.simple()).or_default().push(*branch);
                    by_name.members.insert(*branch);
                }
            }
        }
        by_name
    }
}
