//! Builds the [`NameTree`] of a JSON Schema, the tree of the names that it declares. Each subschema appears once, where
//! it is written.
//!
//! Properties are fields. The root, definitions, and objects with a `title` are named types. Any other subschema, such
//! as a branch of `oneOf`, describes the node around it.

use std::collections::HashSet;
use std::sync::Arc;

use super::subschemas::{Child, Place, SubschemaGraph, children};
use super::text;
use crate::json_tags::{TAGS, texts};
use crate::json_text::{Json, Value};
use crate::name_tree::NameTree;
use crate::{EntityKind, SchemaError};

/// What a subschema is to the type or field that encloses it, such as a property, a definition or an unnamed part.
#[derive(Clone, Copy)]
enum Relation<'j> {
    Root,
    Property(&'j str),
    Definition {
        keyword: &'j str,
        name: &'j str,
    },
    /// A subschema such as `#/components/A`, which is not nested in any known keyword and is reached only by a `$ref`.
    Outlying {
        pointer: &'j str,
        name: &'j str,
    },
    Part,
}

/// Parses a JSON Schema, and returns the tree of its names with their descriptions and tags. Properties become fields.
/// The root, definitions, and objects with a `title` become records.
pub(crate) fn of(text: &str) -> Result<NameTree, SchemaError> {
    of_document(&Arc::new(text::read(text)?))
}

pub(super) fn of_document(json: &Arc<Json>) -> Result<NameTree, SchemaError> {
    let outlying = SubschemaGraph::of(json)?.outlying()?;
    let mut tree = NameTree::default();
    let root = add_record(&mut tree, None, member(json.root(), "title").unwrap_or_default(), "$".to_owned());

    // Outlying subschemas, such as `#/components/A`, are reached only by a `$ref`. They are visited last.
    let mut waiting = Vec::new();
    for target in outlying.iter().rev() {
        let relation = Relation::Outlying { pointer: &target.pointer, name: target.name.unwrap_or_default() };
        waiting.push((target.value, relation, root));
    }
    waiting.push((json.root(), Relation::Root, root));

    let mut seen = HashSet::new();
    while let Some((value, relation, parent)) = waiting.pop() {
        let node = add_subschema(&mut tree, value, relation, parent);
        if seen.insert(value.id()) {
            waiting.extend(children(value).iter().rev().map(|child| (child.value, relation_of(child), node)));
        }
    }
    Ok(tree)
}

/// Adds a subschema's name, description, title and tags to the tree. Returns the node to which its children belong.
fn add_subschema(tree: &mut NameTree, value: Value<'_>, relation: Relation<'_>, parent: usize) -> usize {
    let node = match relation {
        Relation::Root | Relation::Part => parent,
        Relation::Property(name) => tree.add(Some(parent), Some(EntityKind::Field), name),
        Relation::Outlying { pointer, name } => {
            add_record(tree, Some(parent), name, pointer.trim_start_matches('/').replace('/', "."))
        }
        Relation::Definition { keyword, name } => add_record(tree, Some(parent), name, format!("{keyword}.{name}")),
    };
    tree.describe(node, member(value, "description"), value.get(TAGS).map(texts).unwrap_or_default());

    // The root's title is already the name of its node.
    if matches!(relation, Relation::Root) {
        return node;
    }

    // The title of an inline object names a record. Any other title counts as a description.
    let Some(title) = member(value, "title") else { return node };
    let is_inline = matches!(relation, Relation::Property(_) | Relation::Part);
    if is_inline && value.get("properties").is_some() {
        return add_record(tree, Some(node), title, String::new());
    }
    tree.describe(node, Some(title), Vec::new());
    node
}

fn add_record(tree: &mut NameTree, parent: Option<usize>, name: &str, segment: String) -> usize {
    let at = tree.add(parent, Some(EntityKind::Record), name);
    tree.nodes[at].segment = Some(segment);
    at
}

fn relation_of<'j>(child: &Child<'j>) -> Relation<'j> {
    match (child.keyword, child.place) {
        ("properties", Place::Member(name)) => Relation::Property(name),
        (keyword @ ("definitions" | "$defs"), Place::Member(name)) => Relation::Definition { keyword, name },
        _ => Relation::Part,
    }
}

fn member<'j>(value: Value<'j>, key: &str) -> Option<&'j str> {
    value.get(key)?.as_str()
}
