//! The entry points that parse a JSON Schema and its referenced documents into the in-memory model.

use std::sync::Arc;

use super::documents::Documents;
use super::loader::Loader;
use super::location::{SchemaLocation, base_within};
use super::tolerance::Tolerance;
use super::{draft_04_to_07, draft_2019_on, post_process};
use crate::json::draft::Draft;
use crate::json::model::{Graph, Node, SchemaKind};
use crate::json_text::{Json, Value};
use crate::{NamedText, SchemaError};

/// Builds the model of the schema `json`, which may refer to `references`.
pub(crate) fn load(json: &Arc<Json>, references: &[NamedText], tolerance: Tolerance) -> Result<Graph, SchemaError> {
    let draft = Draft::of(json.root(), tolerance)?;
    let documents = Documents::new(draft, tolerance, Arc::clone(json), references)?;
    let top = documents.top(0)?;

    let mut loader = Loader::new(documents, true);
    loader.begin(top)?;
    build(loader, draft)
}

/// Builds the model of a stored schema with its root's `definitions`, even unused ones, so that their references are
/// resolved too.
pub(crate) fn load_with_definitions<'j>(
    json: &'j Arc<Json>,
    references: &[NamedText],
    definitions: impl Iterator<Item = Value<'j>>,
) -> Result<Graph, SchemaError> {
    let tolerance = Tolerance::Tolerant;
    let draft = Draft::of(json.root(), tolerance)?;
    let documents = Documents::new(draft, tolerance, Arc::clone(json), references)?;
    let top = documents.top(0)?;

    let mut loader = Loader::new(documents, true);
    loader.begin(top.clone())?;
    for definition in definitions {
        let base = base_within(draft, tolerance, &top.base, definition).map_err(SchemaError::new)?;
        loader.add_unused(SchemaLocation { document: 0, value: definition.id(), base })?;
    }
    build(loader, draft)
}

/// Builds the model of a part of a schema as if it were one of its own, without following its references.
pub(crate) fn load_part(json: &Arc<Json>, value: u32) -> Result<Graph, SchemaError> {
    let load = |tolerance| {
        let draft = Draft::of(json.value(value), tolerance)?;
        let documents = Documents::of_part(draft, tolerance, Arc::clone(json));
        let mut loader = Loader::new(documents, false);
        loader.begin(SchemaLocation { document: 0, value, base: "".into() })?;
        build(loader, draft)
    };
    load(Tolerance::Strict).or_else(|_| load(Tolerance::Tolerant))
}

/// Parses the queued schemas and the subschemas that they contain or refer to, and returns the finished model.
fn build(mut loader: Loader<'_>, draft: Draft) -> Result<Graph, SchemaError> {
    while let Some((id, place)) = loader.next()? {
        let node = match place.fields().source.as_bool() {
            Some(true) => Node::part(SchemaKind::True),
            Some(false) => Node::part(SchemaKind::False),
            None if place.draft == Draft::Draft2019On => draft_2019_on::build(&mut loader, id, &place)?,
            None => draft_04_to_07::build(&mut loader, &place)?,
        };
        loader.put(id, &place, node);
    }
    let splits_branches = draft == Draft::Draft2019On;
    let mut graph = Graph { splits_branches, ..loader.into_graph() };
    post_process::run(&mut graph)?;
    Ok(graph)
}
