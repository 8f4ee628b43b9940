//! Finds the line of each value in a YAML document. An alias leads to the lines of its anchor, where an author would
//! make the change.

use super::yaml::MERGE;
use saphyr_parser::{Event, Parser};
use std::collections::{HashMap, HashSet};

#[derive(Default)]
struct Node {
    /// The line number and the node index of each child, by its key in a mapping or its position in a sequence.
    children: HashMap<String, (usize, usize)>,
    is_mapping: bool,
    /// While a YAML mapping is being read, the key whose value comes next, with the key's line number.
    key: Option<(String, usize)>,
}

/// The tree of a YAML document, for looking up the line of a value. It is a list of nodes, the root first.
pub(crate) struct YamlLines(Vec<Node>);

impl YamlLines {
    /// Builds the tree of a YAML document, with the line of each member and item. An alias shares the node of its
    /// anchor. Reading stops at the first syntax error.
    pub(crate) fn of(text: &str) -> Self {
        let mut nodes = Vec::<Node>::new();
        let mut open_collections = Vec::<usize>::new();
        let mut nodes_by_anchor = HashMap::new();

        for (event, span) in Parser::new_from_str(text).map_while(Result::ok) {
            let node_index = match &event {
                Event::Scalar(_, _, anchor, _) | Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                    nodes_by_anchor.insert(*anchor, nodes.len());
                    nodes.push(Node { is_mapping: matches!(event, Event::MappingStart(..)), ..Node::default() });
                    nodes.len() - 1
                }
                Event::Alias(anchor) => nodes_by_anchor.get(anchor).copied().unwrap_or_default(),
                Event::SequenceEnd | Event::MappingEnd => {
                    open_collections.pop();
                    continue;
                }
                Event::StreamEnd => break,
                _ => continue,
            };

            if let Some(&parent) = open_collections.last() {
                nodes[parent].add(&event, span.start.line(), node_index);
            }
            if matches!(event, Event::SequenceStart(..) | Event::MappingStart(..)) {
                open_collections.push(node_index);
            }
        }
        Self(nodes)
    }

    /// Follows the path `keys` from the document's root, and returns the line of the deepest key that exists.
    pub(crate) fn line(&self, keys: &[String]) -> usize {
        let mut place = (1, 0);
        for key in keys {
            let Some(next) = self.child(place.1, key) else { break };
            place = next;
        }
        place.0
    }

    fn child(&self, node: usize, key: &str) -> Option<(usize, usize)> {
        let mut waiting = vec![node];
        let mut seen = HashSet::new();
        while let Some(next) = waiting.pop() {
            let children = &self.0.get(next)?.children;
            if let Some(found) = children.get(key) {
                return Some(*found);
            }
            if seen.insert(next)
                && let Some(&(_, merged)) = children.get(MERGE)
            {
                let list = &self.0[merged];
                if list.is_mapping {
                    waiting.push(merged);
                } else {
                    waiting.extend((0..list.children.len()).rev().map(|at| list.children[&at.to_string()].1));
                }
            }
        }
        None
    }
}

impl Node {
    fn add(&mut self, event: &Event<'_>, line: usize, node: usize) {
        if !self.is_mapping {
            self.children.insert(self.children.len().to_string(), (line, node));
        } else if let Some((key, line)) = self.key.take() {
            self.children.insert(key, (line, node));
        } else {
            let key = if let Event::Scalar(text, ..) = event { text.to_string() } else { String::new() };
            self.key = Some((key, line));
        }
    }
}
