//! A parsed JSON Schema and its operations.

use std::sync::{Arc, OnceLock};

use registrar_model::Policy;

use super::comparing::checker::DifferenceFilter;
use super::comparing::compat;
use super::model::{Graph, SchemaKind};
use super::parsing::parse;
use super::parsing::tolerance::Tolerance;
use super::{field_graph, normalize, tags, text};
use crate::budget::{Budget, Exceeded};
use crate::difference::Difference;
use crate::field_graph::FieldGraph;
use crate::json_text::{Json, Value};
use crate::name_tree::NameTree;
use crate::outline::Outline;
use crate::search::PathPatterns;
use crate::{NamedText, SchemaError, Strictness, TagEdit, TaggedEntity, json_tags};

/// A parsed JSON Schema. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct JsonSchema {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    json: Arc<Json>,
    text: String,
    references: Arc<[NamedText]>,
    /// The parsed model. It is built when first needed, because an imported schema may be invalid and is still served.
    model: OnceLock<Model>,
}

#[derive(Debug)]
struct Model {
    graph: Result<Graph, SchemaError>,
    /// Why this text could not be registered as a new schema under the strict rules, or `None` if it could. An error
    /// that lies in a stored reference does not count if the tolerant rules accept that reference.
    objection: Option<SchemaError>,
}

impl Model {
    /// Builds the model by the strict rules for new schemas. If those refuse the text, it tries the tolerant rules,
    /// which keep stored schemas usable.
    fn of(json: &Arc<Json>, references: &[NamedText]) -> Self {
        let objection = match load(json, references, Tolerance::Strict) {
            Ok(graph) => return Self { graph: Ok(graph), objection: None },
            Err(objection) => objection,
        };
        // An import is refused for a remote reference only if both readings find one.
        let told = |error: SchemaError| {
            if objection.is_remote_reference() && !error.is_remote_reference() { error } else { objection.clone() }
        };
        let graph = load(json, references, Tolerance::Tolerant).map_err(told);
        let is_excused = graph.is_ok() && is_about_tolerated_reference(&objection, references);
        Self { graph, objection: (!is_excused).then_some(objection) }
    }
}

fn load(json: &Arc<Json>, references: &[NamedText], tolerance: Tolerance) -> Result<Graph, SchemaError> {
    text::check_root(json).and_then(|()| parse::load(json, references, tolerance))
}

/// Whether an error lies in a referenced text that fails the rules for new schemas, but passes the tolerant ones. Such
/// a text is already stored, so a new schema may refer to it.
fn is_about_tolerated_reference(error: &SchemaError, references: &[NamedText]) -> bool {
    let named = references.iter().filter(|other| error.lies_in(&other.name));
    let Some(other) = named.max_by_key(|other| other.name.len()) else { return false };
    text::read(&other.text).map(Arc::new).is_ok_and(|json| {
        load(&json, references, Tolerance::Strict).is_err() && load(&json, references, Tolerance::Tolerant).is_ok()
    })
}

impl JsonSchema {
    /// Reads `text`, which may refer to `references` by their names.
    ///
    /// The keywords and references are validated only for [`Strictness::New`]. Otherwise the text need only be JSON.
    pub(crate) fn parse(text: &str, references: Arc<[NamedText]>, strictness: Strictness) -> Result<Self, SchemaError> {
        let schema = Self::of(text::read(text)?, references);
        if strictness == Strictness::New {
            schema.validate(false)?;
        }
        Ok(schema)
    }

    fn of(json: Json, references: Arc<[NamedText]>) -> Self {
        let text = text::print(&json);
        let inner = Inner { json: Arc::new(json), text, references, model: OnceLock::new() };
        Self { inner: Arc::new(inner) }
    }

    /// Whether the schema is known to pass the rules for new schemas. It is false until the model has been built.
    pub(crate) fn has_passed_strict_rules(&self) -> bool {
        self.inner.model.get().is_some() && self.validate(false).is_ok()
    }

    /// Estimates the memory of the parsed model in bytes, and builds the model if necessary. An invalid schema gives 0.
    pub(crate) fn model_bytes(&self) -> usize {
        self.graph().map_or(0, |graph| graph.nodes.iter().map(super::model::Node::bytes).sum())
    }

    /// Estimates the bytes of memory that the schema takes with its texts, trees and model. It builds the model if
    /// necessary.
    pub fn memory(&self) -> usize {
        let Inner { json, text, references, .. } = &*self.inner;
        let referenced: usize = references.iter().map(|other| other.name.len() + other.text.len()).sum();
        let trees = match self.graph() {
            Ok(graph) => graph.documents.iter().map(|document| document.memory()).sum(),
            Err(_) => json.memory(),
        };
        text.capacity() + referenced + trees + self.model_bytes()
    }

    pub(crate) fn name_tree(&self) -> Result<NameTree, SchemaError> {
        super::name_tree::of_document(&self.inner.json)
    }

    pub(crate) fn outline(&self) -> Result<Outline, SchemaError> {
        super::outline::of(&self.inner.json)
    }

    /// Returns the schema's text as the registry stores it: compact JSON, with its members in their original order.
    pub fn text(&self) -> &str {
        &self.inner.text
    }

    /// Returns the normalized form of the schema, in which the members of every object are sorted by name.
    pub fn normalized(&self) -> Result<Self, SchemaError> {
        let Inner { json, references, .. } = &*self.inner;
        let json = text::read(&normalize::print(json))?;
        Ok(Self::of(json, Arc::clone(references)))
    }

    /// Returns the names under the `properties` of the schema's root. It follows neither `$ref` nor `allOf`.
    pub fn field_names(&self) -> Vec<String> {
        let properties = self.inner.json.root().get("properties");
        properties.into_iter().flat_map(Value::members).map(|(name, _)| name.to_owned()).collect()
    }

    /// Checks that the keywords and references are valid by the rules for new schemas. If `strict` is true and the
    /// schema describes a plain object, the name of none of its properties may begin with `$$`.
    pub fn validate(&self, strict: bool) -> Result<(), SchemaError> {
        self.model().objection.clone().map_or_else(|| self.validate_tolerantly(strict), Err)
    }

    /// Whether [`Self::validate`] refuses the schema only by rules that an earlier release did not have.
    pub(crate) fn is_only_tolerated(&self, strict: bool) -> bool {
        self.model().objection.is_some() && self.validate_tolerantly(strict).is_ok()
    }

    fn validate_tolerantly(&self, strict: bool) -> Result<(), SchemaError> {
        let graph = self.graph()?;
        let SchemaKind::Object(rules) = graph.kind(graph.root) else {
            return Ok(());
        };
        match rules.properties.iter().find(|(name, _)| strict && name.starts_with("$$")) {
            Some((name, _)) => {
                Err(SchemaError::new(format!("#/properties/{name}: Field names cannot start with $$ prefix")))
            }
            None => Ok(()),
        }
    }

    /// Checks that no `$ref` points to an HTTP or HTTPS URL that would have to be fetched. A schema passes if another
    /// error ends its loading first.
    ///
    /// # Errors
    /// [`SchemaError`] with the first such reference.
    pub fn check_remote(&self) -> Result<(), SchemaError> {
        match self.graph() {
            Err(error) if error.is_remote_reference() => Err(error),
            _ => Ok(()),
        }
    }

    /// Returns the tags of all `confluent:tags` lists in the schema's text, each once.
    ///
    /// # Errors
    /// [`SchemaError`] if a `confluent:tags` is not a list, although such a schema can be registered.
    pub fn inline_tags(&self) -> Result<Vec<String>, SchemaError> {
        json_tags::inline(&self.inner.json)
    }

    /// Returns the objects and properties that have `confluent:tags`, with their paths, in no particular order. Some
    /// places are not searched, such as the subschema of `additionalProperties` and referenced documents.
    ///
    /// # Errors
    /// [`SchemaError`] if the model cannot be built, or if the total length of the paths is too great.
    pub fn tagged_entities(&self) -> Result<Vec<TaggedEntity>, SchemaError> {
        tags::entities(&self.inner.json, self.graph()?)
    }

    /// Returns a copy of the schema in which `edits` have added and removed tags. New tags follow the existing ones.
    ///
    /// # Errors
    /// [`SchemaError`] if the schema is invalid, if a path leads to no property or object, if the tags there are not a
    /// list, or if the result would nest too deeply.
    pub fn with_tags(&self, edits: &[TagEdit]) -> Result<Self, SchemaError> {
        let Inner { json, references, .. } = &*self.inner;
        // A new list of tags may exceed the nesting limit by one level.
        let json = text::read(&text::print(&tags::edit(json, self.graph()?, edits)?))?;
        Ok(Self::of(json, Arc::clone(references)))
    }

    /// Returns the differences that keep this schema from reading what `writer` wrote. The work is charged to `budget`.
    ///
    /// # Errors
    /// [`Exceeded`] if the check exceeds a limit.
    pub(crate) fn differences_within(
        &self,
        writer: &Self,
        policy: Policy,
        budget: &mut Budget,
    ) -> Result<Vec<Difference>, Exceeded> {
        self.compare(writer, policy, DifferenceFilter::Incompatible, budget)
    }

    pub(crate) fn field_graph(&self, patterns: &PathPatterns<'_, '_>) -> Result<FieldGraph, SchemaError> {
        field_graph::build(self.graph()?, patterns)
    }

    /// Returns the differences between `writer` and this schema, including compatible ones, up to the size limit of a
    /// report. The list can depend on the policy. If the check exceeds a limit, the only difference says so.
    pub fn all_differences_from(&self, writer: &Self, policy: Policy) -> Vec<Difference> {
        let found = self.compare(writer, policy, DifferenceFilter::All, &mut Budget::default());
        found.unwrap_or_else(|what| vec![Difference::exceeded(what)])
    }

    pub(super) fn references(&self) -> &[NamedText] {
        &self.inner.references
    }

    pub(super) fn compare(
        &self,
        writer: &Self,
        policy: Policy,
        wanted: DifferenceFilter,
        budget: &mut Budget,
    ) -> Result<Vec<Difference>, Exceeded> {
        Ok(match (writer.graph(), self.graph()) {
            (Ok(old), Ok(new)) => return compat::compare(old, new, policy, wanted, budget),
            (Err(error), _) if error.is_remote_reference() => {
                vec![Difference::unsupported_reference()]
            }
            (Err(error), _) | (_, Err(error)) => {
                vec![Difference::unexpected_exception("#/", error.to_string())]
            }
        })
    }

    pub(super) fn graph(&self) -> Result<&Graph, SchemaError> {
        self.model().graph.as_ref().map_err(SchemaError::clone)
    }

    fn model(&self) -> &Model {
        let Inner { json, references, model, .. } = &*self.inner;
        model.get_or_init(|| Model::of(json, references))
    }
}
