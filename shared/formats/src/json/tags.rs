//! Reads and edits the `confluent:tags` on the objects and properties of a JSON Schema (json-tags-rules.md).

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::model::{Graph, NodeId, SchemaKind};
use super::order;
use super::parsing::parse;
use crate::json_tags::{self, TAGS, texts};
use crate::json_text::{Json, JsonKind, Value};
use crate::tags::EntityCollector;
use crate::{EntityKind, SchemaError, TagEdit, TaggedEntity};

/// Returns the objects and properties of a JSON Schema that have `confluent:tags`, with their paths, in no particular
/// order. Some places are not searched, such as the subschema of `additionalProperties` and referenced documents.
pub(super) fn entities(json: &Arc<Json>, graph: &Graph) -> Result<Vec<TaggedEntity>, SchemaError> {
    let mut found = EntityCollector::default();
    let mut seen = HashSet::new();
    let mut walk = TagWalker::new(json, graph);
    while let Some(entity) = walk.next() {
        let tags = json.value(entity.value).get(TAGS).map(texts).unwrap_or_default();
        if tags.is_empty() {
            continue;
        }
        let path = walk.path(entity.place);
        if seen.insert((path.clone(), entity.kind)) {
            found.add(path, entity.kind, tags)?;
        }
    }
    Ok(found.into_vec())
}

/// Returns a copy of the schema's JSON in which `edits` have added and removed tags.
pub(super) fn edit(json: &Arc<Json>, graph: &Graph, edits: &[TagEdit]) -> Result<Json, SchemaError> {
    json_tags::apply_edits(json, edits.iter().zip(find(json, graph, edits)?))
}

/// Returns for each tag edit the id of the JSON object at its path. Fails if a path leads to no object.
fn find(json: &Arc<Json>, graph: &Graph, edits: &[TagEdit]) -> Result<Vec<u32>, SchemaError> {
    let wanted: HashSet<(usize, EntityKind)> = edits.iter().map(|edit| (edit.path.len(), edit.kind)).collect();
    let mut known: HashMap<(String, EntityKind), u32> = HashMap::new();
    let mut walk = TagWalker::new(json, graph);
    while let Some(entity) = walk.next() {
        if wanted.contains(&(walk.length(entity.place), entity.kind)) {
            known.entry((walk.path(entity.place), entity.kind)).or_insert(entity.value);
        }
    }
    let find = |edit: &TagEdit| {
        let by_model = known.get(&(edit.path.clone(), edit.kind)).copied();
        let place = by_model.or_else(|| by_text(json.root(), &edit.path));
        place.filter(|place| json.value(*place).kind() == JsonKind::Object).ok_or_else(|| edit.no_match())
    };
    edits.iter().map(find).collect()
}

/// Follows the path of a tag edit, such as `object.address.object.city`, through the JSON text. Returns the id of the
/// value at its end, or `None` if the path leads nowhere.
///
/// Unlike a path through the parsed model, it need not name the combinations that only the model has.
fn by_text(root: Value<'_>, path: &str) -> Option<u32> {
    let mut words = path.split('.').peekable();
    let mut value = root;
    while let Some(word) = words.next() {
        value = match word {
            "object" => {
                let Some(next_word) = words.peek().copied() else { return Some(value.id()) };
                let mut keyword = "properties";
                if is_keyword_in_path(value, next_word) {
                    keyword = next_word;
                    words.next();
                }

                // A name may contain dots, so it grows by a word at a time until it matches a member.
                let members = value.get(keyword)?;
                let mut name = words.next()?.to_owned();
                while members.get(&name).is_none() {
                    name = format!("{name}.{}", words.next()?);
                }
                members.get(&name)?
            }
            "array" => value.get("items")?,
            "not" => value.get("not")?,
            "conditional" => value.get(words.next()?)?,
            "allof" | "anyof" | "oneof" => {
                let index = words.next()?;
                let keyword = match word {
                    "allof" => "allOf",
                    "anyof" => "anyOf",
                    _ => "oneOf",
                };
                match value.get(keyword) {
                    Some(list) => list.item(index.parse().ok()?)?,
                    // Only the model has this combination, so the step is skipped.
                    None => value,
                }
            }
            _ => return None,
        };
    }

    path.contains('.').then(|| value.id())
}

/// Whether the `word` after `object` in the path of a tag edit is a keyword, such as `definitions`, and not a
/// property's name. The word `properties` is optional in a path, so it names a property if the object has one called
/// that.
fn is_keyword_in_path(object: Value<'_>, word: &str) -> bool {
    match word {
        "definitions" | "$defs" => object.get(word).is_some(),
        "properties" => object.get(word).is_some_and(|properties| properties.get(word).is_none()),
        _ => false,
    }
}

/// An object or a property of a JSON Schema that can have `confluent:tags`, with its path and its JSON value.
struct Entity {
    place: usize,
    kind: EntityKind,
    value: u32,
}

/// A subschema that the search for tags still has to visit, in the schema's own model or in that of a definition.
struct Visit {
    graph: usize,
    id: NodeId,
    place: usize,
    in_field: bool,
}

/// Walks a JSON Schema and its definitions, and yields each object and property that can have tags.
struct TagWalker<'a> {
    json: &'a Arc<Json>,
    graph: &'a Graph,
    /// A separate model for each definition. Only drafts 4 to 7 need these, since their model omits definitions.
    parts: Vec<Graph>,
    /// The paths as a tree: each entry has the index of its parent, and the text that it appends to the parent's path.
    places: Vec<(usize, String)>,
    stack: Vec<Visit>,
    pending_entities: Vec<Entity>,
}

impl<'a> TagWalker<'a> {
    fn new(json: &'a Arc<Json>, graph: &'a Graph) -> Self {
        let start = Visit { graph: 0, id: graph.root, place: 0, in_field: false };
        Self {
            json,
            graph,
            parts: Vec::new(),
            places: vec![(0, String::new())],
            stack: vec![start],
            pending_entities: Vec::new(),
        }
    }

    fn next(&mut self) -> Option<Entity> {
        while self.pending_entities.is_empty() {
            let visit = self.stack.pop()?;
            self.visit(&visit);
        }
        self.pending_entities.pop()
    }

    fn path(&self, place: usize) -> String {
        let mut parts = Vec::new();
        let mut at = place;
        while at != 0 {
            let (before, part) = &self.places[at];
            parts.push(part.as_str());
            at = *before;
        }
        parts.iter().rev().copied().collect()
    }

    fn length(&self, place: usize) -> usize {
        let mut length = 0;
        let mut at = place;
        while at != 0 {
            let (before, part) = &self.places[at];
            length += part.len();
            at = *before;
        }
        length
    }

    fn extend_path(&mut self, before: usize, part: String) -> usize {
        self.places.push((before, part));
        self.places.len() - 1
    }

    fn graph(&self, index: usize) -> &Graph {
        index.checked_sub(1).and_then(|index| self.parts.get(index)).unwrap_or(self.graph)
    }

    fn visit(&mut self, visit: &Visit) {
        let graph = self.graph(visit.graph);
        let below: Vec<(NodeId, String)> = match graph.kind(visit.id) {
            SchemaKind::Combined(combined) => {
                let word = combined.criterion.word().to_ascii_lowercase();
                let branches = order::sort(graph, combined.branches.clone());
                branches.into_iter().enumerate().map(|(index, id)| (id, format!("{word}.{index}."))).collect()
            }
            SchemaKind::Array(rules) => rules.items.into_iter().map(|id| (id, "array.".to_owned())).collect(),
            SchemaKind::Not(inner) => vec![(*inner, "not.".to_owned())],
            SchemaKind::Conditional(parts) => {
                [("if", parts.condition), ("then", parts.then), ("else", parts.otherwise)]
                    .into_iter()
                    .filter_map(|(word, id)| Some((id?, format!("conditional.{word}."))))
                    .collect()
            }
            SchemaKind::Object(_) => return self.visit_object(visit),
            _ => return,
        };
        for (id, part) in below {
            let place = self.extend_path(visit.place, part);
            self.stack.push(Visit { graph: visit.graph, id, place, in_field: false });
        }
    }

    /// Records an object and its properties as entities that can have tags, and queues the subschemas of its properties
    /// and definitions.
    fn visit_object(&mut self, visit: &Visit) {
        let graph = self.graph(visit.graph);
        let SchemaKind::Object(rules) = graph.kind(visit.id) else { return };
        let value_of = |id: NodeId| graph.node(id).source.map(|source| source.value);
        let object_value = value_of(visit.id);
        let properties: Vec<(String, NodeId, Option<u32>)> =
            rules.properties.iter().map(|(name, id)| (name.to_owned(), id, value_of(id))).collect();
        let definitions: Vec<(&'static str, String, NodeId)> =
            graph.definitions.get(&visit.id).cloned().unwrap_or_default();

        let object_path = self.extend_path(visit.place, "object".to_owned());
        // An object that is directly a property's schema has been recorded as that field.
        if !visit.in_field
            && let Some(value) = object_value
        {
            self.pending_entities.push(Entity { place: object_path, kind: EntityKind::Record, value });
        }

        for (name, id, value) in properties {
            let field_path = self.extend_path(object_path, format!(".{name}"));
            if let Some(value) = value {
                self.pending_entities.push(Entity { place: field_path, kind: EntityKind::Field, value });
            }
            let place = self.extend_path(field_path, ".".to_owned());
            self.stack.push(Visit { graph: visit.graph, id, place, in_field: true });
        }

        for (keyword, name, id) in definitions {
            let place = self.extend_path(object_path, format!(".{keyword}.{name}."));
            self.stack.push(Visit { graph: visit.graph, id, place, in_field: false });
        }

        // The model of an older draft has no definitions, so they are read from the text.
        let is_older_draft = !self.graph.splits_branches;
        if is_older_draft && let Some(value) = object_value {
            self.visit_definitions(object_path, value);
        }
    }

    /// Queues the `definitions` of an object in drafts 4 to 7, whose model omits them. Each is read as a schema of its
    /// own, and an invalid one is skipped.
    fn visit_definitions(&mut self, object: usize, value: u32) {
        let json = self.json;
        for (name, definition) in json.value(value).get("definitions").into_iter().flat_map(Value::members) {
            let Ok(part) = parse::load_part(json, definition.id()) else { continue };
            let id = part.root;
            self.parts.push(part);
            let place = self.extend_path(object, format!(".definitions.{name}."));
            self.stack.push(Visit { graph: self.parts.len(), id, place, in_field: false });
        }
    }
}
