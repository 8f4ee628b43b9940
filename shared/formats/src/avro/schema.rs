//! A parsed Avro schema and its operations.

use std::sync::Arc;

use super::comparing::compat;
use super::model::{Graph, Node, NodeId, SchemaKind};
use super::outline::TypeDetail;
use super::parsing::parse;
use super::printing::{equality, normalize, text};
use super::tags;
use crate::budget::{Budget, Exceeded};
use crate::difference::Difference;
use crate::extent::json_extent;
use crate::json_text::{KeyOrder, MAX_DEPTH};
use crate::memory::of_text;
use crate::name_tree::NameTree;
use crate::outline::Outline;
use crate::{NamedText, SchemaError, Strictness, TagEdit, TaggedEntity, json_tags};

/// A parsed Avro schema. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct AvroSchema {
    inner: Arc<Inner>,
    /// How strictly the texts that are derived from this schema are parsed, as after normalizing or editing tags.
    strictness: Strictness,
}

#[derive(Debug)]
struct Inner {
    graph: Graph,
    root: NodeId,
    text: String,
    references: Arc<[NamedText]>,
    /// The full name of each reference's top-level type. The stored text names these types without defining them.
    known: Vec<String>,
    /// Whether the text has passed the stricter validation for new registrations, and not only that for stored schemas.
    is_strict: bool,
}

impl AvroSchema {
    /// Parses the Avro schema `text`, which may use the types of `references`. Each reference may use only those before
    /// it.
    pub(crate) fn parse(text: &str, references: Arc<[NamedText]>, strictness: Strictness) -> Result<Self, SchemaError> {
        let mut graph = Graph::default();
        let mut known = Vec::new();
        for reference in references.iter() {
            let root = parse::read(&mut graph, &reference.text, strictness)
                .map_err(|error| SchemaError::new(format!("{error}, in the reference {}", reference.name)))?;
            known.extend(graph.named(root).map(|named| named.name.full().to_owned()));
        }
        let root = parse::read(&mut graph, text, strictness)?;
        let text = text::print(&graph, root, known.iter().map(String::as_str));
        // Types used before their definition nest deeper in the stored text, which must be readable again.
        let is_early_use = |(_, node): (_, &Node)| matches!(node.kind, SchemaKind::Unresolved(_));
        let may_nest_deeper = !references.is_empty() || graph.nodes_from(0).any(is_early_use);
        if may_nest_deeper && json_extent(text.as_bytes()).nesting > MAX_DEPTH {
            return Err(SchemaError::new(format!("nested more than {MAX_DEPTH} levels deep")));
        }
        let is_strict = strictness == Strictness::New;
        Ok(Self { inner: Arc::new(Inner { graph, root, text, references, known, is_strict }), strictness })
    }

    /// Returns the schema as if it had been parsed with `strictness`, or `None` unless it is known to pass those rules.
    /// A schema that has passed the strict rules also passes the lenient ones.
    pub(crate) fn under(&self, strictness: Strictness) -> Option<Self> {
        (self.inner.is_strict || strictness == Strictness::Existing).then(|| Self { strictness, ..self.clone() })
    }

    pub(crate) fn has_field_aliases(&self) -> bool {
        self.side().graph.nodes_from(0).any(|(_, node)| match &node.kind {
            SchemaKind::Record(record) => record.fields.iter().any(|field| !field.aliases.is_empty()),
            _ => false,
        })
    }

    pub(crate) fn outline(&self) -> Result<Outline, SchemaError> {
        super::outline::of(&self.inner.graph, self.inner.root, TypeDetail::Full)
    }

    pub(crate) fn readable_outline(&self) -> Result<Outline, SchemaError> {
        super::outline::of(&self.inner.graph, self.inner.root, TypeDetail::Readable)
    }

    /// Whether `name` is a known logical type that does not fit this schema's type, such as `date` on a string.
    pub(crate) fn ignores_logical_type(&self, name: &str) -> bool {
        super::logical::fits(&self.inner.graph, self.inner.root, name) == Some(false)
    }

    pub(crate) fn field_at(&self, path: &str) -> Option<String> {
        super::outline::field_at(&self.inner.graph, self.inner.root, path)
    }

    pub(crate) fn parsing_form(&self) -> Result<String, SchemaError> {
        super::printing::parsing_form::print(&self.inner.graph, self.inner.root)
    }

    /// Returns the schema's text as the registry stores and serves it.
    pub fn text(&self) -> &str {
        &self.inner.text
    }

    /// Checks that some finite value fits the schema.
    pub(crate) fn validate(&self) -> Result<(), SchemaError> {
        super::finite_value::check(&self.inner.graph, self.inner.root)
    }

    /// Returns the schema as `normalize=true` stores it, with sorted properties and aliases.
    pub fn normalized(&self) -> Result<Self, SchemaError> {
        let Inner { graph, root, references, known, .. } = &*self.inner;
        let text = normalize::print(graph, *root, known.iter().map(String::as_str))?;
        Self::parse(&text, Arc::clone(references), self.strictness)
    }

    /// Returns the schema's text with the types that it uses from references inlined, as `format=resolved` asks.
    pub fn resolved(&self) -> String {
        text::print(&self.inner.graph, self.inner.root, [])
    }

    /// Inlines the references, and removes the property `name` wherever it has the string `value`. Returns the new
    /// schema, and the number of types and fields that had the property.
    pub(crate) fn without_property(&self, name: &str, value: &str) -> Result<(Self, usize), SchemaError> {
        let mut graph = Graph::default();
        let root = parse::read(&mut graph, &self.resolved(), Strictness::Existing)?;
        let count = graph.remove_property(name, value);
        let text = text::print(&graph, root, []);
        let inner = Inner { graph, root, text, references: Arc::default(), known: Vec::new(), is_strict: false };
        Ok((Self { inner: Arc::new(inner), strictness: Strictness::Existing }, count))
    }

    /// Prints the schema with its references inlined, with the full name of each type, and without any `namespace`.
    ///
    /// The text is for a parser that takes a name without a dot to have no namespace. Avro's own syntax cannot always
    /// name such a type from within a namespace.
    pub fn with_full_names(&self) -> String {
        text::print_with_full_names(&self.inner.graph, self.inner.root)
    }

    /// Returns a text that is equal for two schemas exactly if they count as equal, with all references inlined. See
    /// [`Schema::equality_text`](crate::Schema::equality_text).
    pub fn equality_text(&self) -> String {
        equality::print(&self.inner.graph, self.inner.root)
    }

    /// Returns every tag anywhere in the schema's text, each once. The tags of a type come before those nested in it.
    ///
    /// # Errors
    /// [`SchemaError`] if a `confluent:tags` is not a list, which a registration accepts.
    pub fn inline_tags(&self) -> Result<Vec<String>, SchemaError> {
        json_tags::inline(&tags::read(self.text())?)
    }

    /// Returns each tagged record and field with its path, including the records that the schema uses from references.
    ///
    /// # Errors
    /// [`SchemaError`] if the paths of the tags are too long in all.
    pub fn tagged_entities(&self) -> Result<Vec<TaggedEntity>, SchemaError> {
        tags::entities(&self.inner.graph, self.inner.root)
    }

    /// Returns a copy of the schema in which `edits` have added and removed tags. New tags come after the existing
    /// ones.
    ///
    /// # Errors
    /// [`SchemaError`] if a path leads to no record or field, if the tags there are not a list, or if the edited text
    /// is no longer a valid schema.
    pub fn with_tags(&self, edits: &[TagEdit]) -> Result<Self, SchemaError> {
        let json = tags::edit(&tags::read(self.text())?, edits)?;
        Self::parse(&json.root().to_text(KeyOrder::Kept), Arc::clone(&self.inner.references), self.strictness)
    }

    /// Returns the names of the fields of the top-level record, or none if the schema is not a record.
    pub fn field_names(&self) -> Vec<String> {
        match self.inner.graph.kind(self.inner.root) {
            SchemaKind::Record(record) => record.fields.iter().map(|field| field.name.clone()).collect(),
            _ => Vec::new(),
        }
    }

    /// The differences that keep this schema from reading what `writer` wrote.
    ///
    /// # Errors
    /// [`Exceeded`] if the check exceeds a limit.
    pub(crate) fn differences_within(&self, writer: &Self, budget: &mut Budget) -> Result<Vec<Difference>, Exceeded> {
        compat::compare(self.side(), writer.side(), budget)
    }

    /// Whether this schema lacks a named type that `old` uses, or a field of one.
    pub(crate) fn removes_from(&self, old: &Self) -> bool {
        super::removals::has_removal(old.side(), self.side())
    }

    /// Returns the tree of the names that the stored text declares.
    pub(crate) fn name_tree(&self) -> Result<NameTree, SchemaError> {
        // The graph does not say which of a reference's types the text repeats.
        if self.inner.references.is_empty() {
            Ok(super::name_tree::of_graph(&self.inner.graph))
        } else {
            super::name_tree::of(self.text())
        }
    }

    /// Returns the bytes of memory that the parsed schema takes, with the texts of its references.
    pub(crate) fn memory(&self) -> usize {
        let Inner { graph, text, references, known, .. } = &*self.inner;
        let texts = references.iter().flat_map(|one| [&one.name, &one.text]).chain(known).chain([text]);
        let texts: usize = texts.map(|text| size_of::<String>() + of_text(text)).sum();
        size_of::<Inner>() + super::memory::of(graph) + texts
    }

    pub(super) fn side(&self) -> compat::Side<'_> {
        compat::Side { graph: &self.inner.graph, root: self.inner.root }
    }
}
