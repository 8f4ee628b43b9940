//! Builds a node of the in-memory model for each subschema of a JSON Schema. It works from a queue, so that deep
//! nesting cannot overflow the stack.

use std::collections::VecDeque;
use std::sync::Arc;

use super::documents::Documents;
use super::ids;
use super::location::{SchemaLocation, base_within};
use super::read::{Fields, Reader};
use super::references::{self, ReferenceTarget};
use super::tolerance::Tolerance;
use crate::SchemaError;
use crate::fast_map::FastMap;
use crate::json::draft::Draft;
use crate::json::model::{AdditionalRule, Graph, Node, NodeId, Reference, SchemaKind, SchemaSource};
use crate::json_text::{self, Json, JsonKind, KeyOrder, Value};

/// Builds the model of a JSON Schema: a node for the root, and for each subschema that its keywords lead to.
pub(super) struct Loader<'a> {
    documents: Documents<'a>,
    /// Whether the target of each `$ref` is loaded. If not, the target is taken to be an empty schema.
    follows: bool,
    pub(super) graph: Graph,
    bases: FastMap<Arc<str>, usize>,
    known: FastMap<Key, NodeId>,
    targets: FastMap<(usize, u32, Arc<str>), NodeId>,
    /// The node for each built-in meta-schema, such as that of draft 7, to which a `$ref` points. The key is its URI.
    meta_schemas: FastMap<String, NodeId>,
    queue: VecDeque<(NodeId, SchemaLocation, Owner)>,
    copied_bytes: usize,
    /// The buffer into which the target of a `$ref` is printed to measure it.
    printed: String,
}

/// Until the parsed model has this many nodes, a subschema that a `$ref` points to is loaded a second time, as a copy.
/// After that, newly loaded subschemas share their nodes, which bounds the memory.
const MAX_COPIED: usize = 20_000;
/// Once the `$ref` targets that were loaded as separate copies exceed this many bytes of JSON, further targets share
/// their nodes. A limit on nodes is not enough: one node may hold a long `enum` or description, and targets may contain
/// each other.
const MAX_COPIED_BYTES: usize = 1_000_000;

/// Which copy of a subschema a node belongs to, such as the one below the root, or one that was loaded for a `$ref`.
///
/// As in Confluent's implementation, the target of a `$ref` is parsed again into nodes of its own. This decides at
/// which paths differences of recursive schemas are reported.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Owner {
    Root,
    /// The node belongs to the copy that was loaded for the target of a `$ref`. The id is that of the copy's top node.
    ReferenceTarget(NodeId),
    Shared,
    /// The node is not part of the schema. It is built only to find errors in a subschema that may be unused.
    Nobody,
}

/// What identifies a loaded node: its document, its JSON value, the number of its base URI, and which copy of that
/// subschema it belongs to.
type Key = (usize, u32, usize, Owner);

/// A subschema that is about to be parsed into a node of the model, with the document that it is in.
pub(super) struct NodePlace {
    /// The JSON Schema draft of the document that contains this subschema.
    pub(super) draft: Draft,
    tolerance: Tolerance,
    location: SchemaLocation,
    owner: Owner,
    json: Arc<Json>,
    name: Arc<str>,
}

impl NodePlace {
    /// Returns a reader for the keywords of this subschema.
    pub(super) fn fields(&self) -> Fields<'_> {
        Fields { reader: self.reader(), source: self.json.value(self.location.value) }
    }

    /// Whether this subschema is parsed by the strict rules for new schemas, and not the tolerant ones for stored ones.
    pub(super) fn is_strict(&self) -> bool {
        self.tolerance == Tolerance::Strict
    }

    /// Whether this subschema is part of the schema or reached from it, and not built only to find errors in it.
    pub(super) fn is_in_schema(&self) -> bool {
        self.owner != Owner::Nobody
    }

    /// Whether this is the whole of the schema's own text.
    pub(super) fn is_root_of_schema(&self) -> bool {
        let fields = self.fields();
        self.location.document == 0 && fields.source.id() == fields.reader.json.root().id()
    }

    /// Checks that the id of `value`, if it has one, is a valid URI. Confluent checks that even in some objects that
    /// are no schemas. Under the tolerant rules for stored schemas, every id passes.
    pub(super) fn check_id(&self, value: Value<'_>) -> Result<(), SchemaError> {
        self.base_within(value).map(|_| ())
    }

    /// Checks that the ids of `value` and of all objects nested in it are valid URIs. Under the tolerant rules for
    /// stored schemas, every id passes.
    pub(super) fn check_ids_below(&self, value: Value<'_>) -> Result<(), SchemaError> {
        ids::within(self.draft, self.tolerance, &self.reader(), value, &self.location.base).map(|_| ())
    }

    /// Returns the base URI against which a `$ref` within `value`, a part of this subschema, is resolved.
    fn base_within(&self, value: Value<'_>) -> Result<Arc<str>, SchemaError> {
        base_within(self.draft, self.tolerance, &self.location.base, value)
            .map_err(|what| self.reader().error(value, &what))
    }

    fn reader(&self) -> Reader<'_> {
        Reader { json: &self.json, name: &self.name }
    }
}

/// A member of a JSON object: its name and its value.
pub(super) type Member<'j> = (&'j str, Value<'j>);

/// Sorts the members of an object into the order in which Confluent reads them in drafts 4 to 7, which is that of a Java
/// hash map.
pub(super) fn in_hash_order(mut members: Vec<Member<'_>>) -> Vec<Member<'_>> {
    let buckets = (members.len() * 4).div_ceil(3).next_power_of_two().max(16);
    members.sort_by_key(|(key, _)| bucket(key, buckets));
    members
}

/// Returns the bucket into which a Java hash map puts `key`. `buckets` must be a power of two.
fn bucket(key: &str, buckets: usize) -> usize {
    let hash = key.encode_utf16().fold(0_u32, |hash, unit| hash.wrapping_mul(31).wrapping_add(u32::from(unit)));
    (hash ^ (hash >> 16)) as usize & (buckets - 1)
}

impl<'a> Loader<'a> {
    pub(super) fn new(documents: Documents<'a>, follows: bool) -> Self {
        Self {
            documents,
            follows,
            graph: Graph::default(),
            bases: FastMap::default(),
            known: FastMap::default(),
            targets: FastMap::default(),
            meta_schemas: FastMap::default(),
            queue: VecDeque::new(),
            copied_bytes: 0,
            printed: String::new(),
        }
    }

    /// Queues the schema at `top` as the root of the model.
    pub(super) fn begin(&mut self, top: SchemaLocation) -> Result<(), SchemaError> {
        self.graph.root = self.at(top, Owner::Root)?;
        Ok(())
    }

    /// Queues a subschema that the root may not lead to.
    pub(super) fn add_unused(&mut self, location: SchemaLocation) -> Result<(), SchemaError> {
        self.at(location, Owner::Nobody).map(|_| ())
    }

    /// Returns the next subschema to parse, with the id of the node that it will fill, or `None` if none is left.
    pub(super) fn next(&mut self) -> Result<Option<(NodeId, NodePlace)>, SchemaError> {
        while self.queue.is_empty()
            && let Some(unread) = self.documents.next_unread()
        {
            self.at(unread, Owner::Nobody)?;
        }
        let Some((id, location, owner)) = self.queue.pop_front() else {
            return Ok(None);
        };
        let json = self.documents.json(location.document);
        let name = self.documents.name(location.document);
        let draft = self.documents.draft(location.document);
        Ok(Some((id, NodePlace { draft, tolerance: self.documents.tolerance, location, owner, json, name })))
    }

    /// Stores a finished `node` under `id`, and records that it was read from the subschema at `place`.
    pub(super) fn put(&mut self, id: NodeId, place: &NodePlace, mut node: Node) {
        node.source = Some(SchemaSource { document: place.location.document, value: place.location.value });
        self.graph.nodes[id] = node;
    }

    /// Ends the loading, and returns the parsed model together with the JSON documents from which it was read.
    pub(super) fn into_graph(mut self) -> Graph {
        self.graph.nodes.shrink_to_fit();
        Graph { document_headers: self.documents.headers(), documents: self.documents.into_list(), ..self.graph }
    }

    /// Returns the node for `value`, a subschema nested in the one at `place`. A new node is queued to be built later.
    pub(super) fn child(&mut self, place: &NodePlace, value: Value<'_>) -> Result<NodeId, SchemaError> {
        let base = place.base_within(value)?;
        if place.draft == Draft::Draft2019On && place.is_strict() {
            self.check_meta_schema(place, value)?;
        }
        self.at(SchemaLocation { document: place.location.document, value: value.id(), base }, place.owner)
    }

    /// Checks that the `$schema` of a nested schema names a known meta-schema or one of the references. This applies
    /// from draft 2019-09 on.
    fn check_meta_schema(&self, place: &NodePlace, value: Value<'_>) -> Result<(), SchemaError> {
        let Some(named) = value.get("$schema") else {
            return Ok(());
        };
        let uri = place.reader().string(named)?;
        if Draft::is_known(uri) || self.documents.has(uri) {
            return Ok(());
        }
        Err(place.reader().error(named, &format!("an unknown meta-schema: {uri}")))
    }

    /// Returns the node for the subschema under the keyword `key`, such as `not`, or `None` if that keyword is absent.
    pub(super) fn schema(&mut self, place: &NodePlace, key: &str) -> Result<Option<NodeId>, SchemaError> {
        place.fields().get(key).map(|value| self.child(place, value)).transpose()
    }

    /// Returns the nodes for the subschemas that the keyword `key`, such as `allOf`, lists, or `None` if it is absent.
    pub(super) fn schemas(&mut self, place: &NodePlace, key: &str) -> Result<Option<Vec<NodeId>>, SchemaError> {
        let list = place.fields().array(key)?;
        list.map(|list| list.into_iter().map(|value| self.child(place, value)).collect()).transpose()
    }

    /// Reads a keyword such as `additionalProperties`, which governs members or items without a schema of their own.
    pub(super) fn rest(&mut self, place: &NodePlace, key: &str) -> Result<AdditionalRule, SchemaError> {
        match place.fields().get(key) {
            None => Ok(AdditionalRule::Allowed),
            Some(value) => match value.as_bool() {
                Some(true) => Ok(AdditionalRule::Allowed),
                Some(false) => Ok(AdditionalRule::Forbidden),
                None => self.child(place, value).map(AdditionalRule::Schema),
            },
        }
    }

    /// Returns the id of the node for the subschema at `found`. A new node starts empty, and is queued to be built.
    fn at(&mut self, found: SchemaLocation, owner: Owner) -> Result<NodeId, SchemaError> {
        let count = self.bases.len();
        let base = self.bases.get(&found.base).copied().unwrap_or(count);
        if base == count {
            self.bases.insert(Arc::clone(&found.base), base);
        }
        let is_copied = owner == Owner::Nobody || self.graph.nodes.len() <= MAX_COPIED;
        let owner = if is_copied { owner } else { Owner::Shared };
        let key = (found.document, found.value, base, owner);
        if let Some(id) = self.known.get(&key) {
            return Ok(*id);
        }
        let json = self.documents.json(found.document);
        let value = json.value(found.value);
        if !matches!(value.kind(), JsonKind::Object | JsonKind::Bool) {
            let reader = Reader { json: &json, name: &self.documents.name(found.document) };
            return Err(reader.expected(value, "a boolean or an object"));
        }
        let id = self.push(SchemaKind::Empty);
        self.known.insert(key, id);
        self.queue.push_back((id, found, owner));
        Ok(id)
    }

    /// Returns the node for the target of a `$ref`. Calls with the same target and base URI give the same node.
    fn target_at(&mut self, found: SchemaLocation) -> Result<NodeId, SchemaError> {
        let key = (found.document, found.value, Arc::clone(&found.base));
        if let Some(id) = self.targets.get(&key) {
            return Ok(*id);
        }
        let owner = self.owner_of_target(&found);
        let id = self.at(found, owner)?;
        self.targets.insert(key, id);
        Ok(id)
    }

    fn owner_of_target(&mut self, target: &SchemaLocation) -> Owner {
        if self.copied_bytes > MAX_COPIED_BYTES {
            return Owner::Shared;
        }
        self.printed.clear();
        json_text::write(self.documents.json(target.document).value(target.value), KeyOrder::Kept, &mut self.printed);
        self.copied_bytes += self.printed.len();
        Owner::ReferenceTarget(self.graph.nodes.len())
    }

    /// Appends a node with these rules, but without annotations or a place in the text, and returns its id.
    pub(super) fn push(&mut self, kind: SchemaKind) -> NodeId {
        self.graph.nodes.push(Node::part(kind));
        self.graph.nodes.len() - 1
    }

    /// Reads the `$ref` or `$dynamicRef` whose text is `value`, and resolves its target if references are followed.
    pub(super) fn reference(
        &mut self,
        place: &NodePlace,
        value: Value<'_>,
        dynamic: bool,
    ) -> Result<SchemaKind, SchemaError> {
        let text = place.reader().string(value)?.to_owned();
        let target = if self.follows { self.target(place, value, &text)? } else { self.push(SchemaKind::Empty) };
        let source = SchemaSource { document: place.location.document, value: value.id() };
        self.graph.reference_targets.entry(source).or_insert(target);
        Ok(SchemaKind::Reference(Reference { text, target, dynamic }))
    }

    fn target(&mut self, place: &NodePlace, value: Value<'_>, text: &str) -> Result<NodeId, SchemaError> {
        match references::find(&mut self.documents, &place.location, text) {
            Ok(ReferenceTarget::Place(found)) if !place.is_in_schema() => self.at(found, Owner::Nobody),
            Ok(ReferenceTarget::Place(found)) => self.target_at(found),
            Ok(ReferenceTarget::MetaSchema(uri)) => {
                if let Some(id) = self.meta_schemas.get(&uri) {
                    return Ok(*id);
                }
                let id = self.push(SchemaKind::MetaSchema(uri.clone()));
                self.meta_schemas.insert(uri, id);
                Ok(id)
            }
            Err(error) => Err(place.reader().locate(value, error)),
        }
    }
}

/// Checks that `text` is a valid regular expression in Java's syntax. An error names the location of `value`.
pub(super) fn check_pattern(place: &NodePlace, value: Value<'_>, text: &str) -> Result<(), SchemaError> {
    registrar_java_regex::check(text).map_err(|error| place.reader().error(value, error.message()))
}
