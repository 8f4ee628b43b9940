//! Checks that the default of each Avro field fits the field's type.
//!
//! A default is compared with a type as in Avro for Java 1.12: any branch of a union may fit, a missing member of a
//! record is filled from the default of its field, symbols of enums and sizes of fixed types are not compared.

use std::collections::HashMap;

use super::errors::shorten;
use crate::SchemaError;
use crate::avro::model::{Graph, NodeId, Record, SchemaKind};
use crate::avro::primitive::Primitive;
use crate::avro::printing::text;
use crate::json_text::{Json, JsonKind, KeyOrder, Value};
use crate::number::integer;

/// The most comparisons of a value with a type that one pass over the defaults of an Avro schema may take. A new schema
/// that needs more is refused.
pub const MAX_STEPS: usize = 5_000_000;

/// If a JSON object in a default has more members than this, they are looked up in a hash map instead of by a scan.
const SMALL_OBJECT: usize = 16;

/// Checks that the default of each field fits its type, for the records of `graph` from the index `first` on.
///
/// Before names are resolved (`root` is `None`), an unresolved name counts as a record without fields, which is Java's
/// placeholder. After that, a default is refused if it holds a value of a record that contains the field itself.
pub(crate) fn check(graph: &Graph, first: usize, root: Option<NodeId>) -> Result<(), SchemaError> {
    let completed = root.map(|root| completion(graph, root)).unwrap_or_default();
    let mut steps = 0;
    for (id, node) in graph.nodes_from(first) {
        let SchemaKind::Record(record) = &node.kind else {
            continue;
        };
        let owner = completed.get(&id).copied();
        let mut checker = Checker { graph, completed: &completed, owner, steps: &mut steps };
        for field in &record.fields {
            let Some(default) = &field.default else {
                continue;
            };
            let placed = |error: SchemaError| error.in_default_of(record.named.name.full(), &field.name);
            if !checker.fits(field.schema, default).map_err(placed)? {
                let shown = shorten(&default.root().to_text(KeyOrder::Kept));
                let schema = shorten(&text::print(graph, field.schema, []));
                let record = record.named.name.full();
                let what = format!("Invalid default for field {}: {shown} not a {schema} (in {record})", field.name);
                return Err(placed(SchemaError::new(what)));
            }
        }
    }
    Ok(())
}

/// Numbers the types in the order in which a depth-first walk from `root` finishes them, children before parents.
fn completion(graph: &Graph, root: NodeId) -> HashMap<NodeId, usize> {
    let mut completed: HashMap<NodeId, usize> = HashMap::new();
    let mut begun = std::collections::HashSet::from([root]);
    let mut stack = vec![(root, 0)];
    while let Some((id, next)) = stack.last_mut() {
        if let Some(child) = graph.child(*id, *next) {
            *next += 1;
            if begun.insert(child) {
                stack.push((child, 0));
            }
            continue;
        }
        let place = completed.len();
        completed.insert(*id, place);
        stack.pop();
    }
    completed
}

struct Checker<'s> {
    graph: &'s Graph,
    completed: &'s HashMap<NodeId, usize>,
    /// The rank in `completed` of the record whose defaults are checked. `None` before names are resolved.
    owner: Option<usize>,
    steps: &'s mut usize,
}

/// What remains to be checked for a default value to fit an Avro type: nothing, all of some parts, or any of them. The
/// value may also be known not to fit.
enum FitCondition<'a> {
    Nothing,
    Impossible,
    All(Vec<(NodeId, Value<'a>)>),
    Any(Vec<(NodeId, Value<'a>)>),
}

/// An unfinished check of a default value against a type, which waits for the checks of its parts or branches.
struct PendingCheck<'a> {
    key: (NodeId, u32),
    /// Whether every one of `parts` must fit its type, as in an array. Otherwise one is enough, as in a union.
    needs_all_parts: bool,
    parts: Vec<(NodeId, Value<'a>)>,
    next: usize,
}

impl PendingCheck<'_> {
    /// Returns the result of the whole check, given that of its latest part. `None` if the next part is needed.
    fn result_after(&self, part_fits: Option<bool>) -> Option<bool> {
        match part_fits {
            Some(false) if self.needs_all_parts => Some(false),
            Some(true) if !self.needs_all_parts => Some(true),
            _ if self.next == self.parts.len() => Some(self.needs_all_parts),
            _ => None,
        }
    }
}

impl Checker<'_> {
    /// Returns whether `default` fits the type `schema`. As in Java, any string fits an enum or a fixed type.
    ///
    /// This is a depth-first search without recursion. `stack` holds the checks that wait for the result of a part.
    /// Their results are cached, so that unions do not multiply the work.
    fn fits<'a>(&mut self, schema: NodeId, default: &'a Json) -> Result<bool, SchemaError> {
        let mut results: HashMap<(NodeId, u32), bool> = HashMap::new();
        let mut stack: Vec<PendingCheck<'a>> = Vec::new();
        let mut last_result = self.decide_or_push(schema, default.root(), &mut stack)?;

        while let Some(check) = stack.last_mut() {
            if let Some(result) = check.result_after(last_result) {
                results.insert(check.key, result);
                stack.pop();
                last_result = Some(result);
                continue;
            }

            let (part_type, part) = check.parts[check.next];
            check.next += 1;
            last_result = match results.get(&(part_type, part.id())) {
                Some(&result) => Some(result),
                None => self.decide_or_push(part_type, part, &mut stack)?,
            };
        }
        Ok(last_result.unwrap_or(false))
    }

    /// Returns whether `value` fits the type `schema`. If that depends on its parts, pushes a check onto `stack` and
    /// returns `None`.
    fn decide_or_push<'a>(
        &mut self,
        schema: NodeId,
        value: Value<'a>,
        stack: &mut Vec<PendingCheck<'a>>,
    ) -> Result<Option<bool>, SchemaError> {
        let key = (schema, value.id());
        match self.fit_condition(schema, value)? {
            FitCondition::Nothing => return Ok(Some(true)),
            FitCondition::Impossible => return Ok(Some(false)),
            FitCondition::All(parts) => stack.push(PendingCheck { key, needs_all_parts: true, parts, next: 0 }),
            FitCondition::Any(parts) => stack.push(PendingCheck { key, needs_all_parts: false, parts, next: 0 }),
        }
        Ok(None)
    }

    fn fit_condition<'a>(&mut self, schema: NodeId, value: Value<'a>) -> Result<FitCondition<'a>, SchemaError> {
        self.count()?;
        let fits = match self.graph.kind(schema) {
            SchemaKind::Primitive(primitive) => fits_primitive(*primitive, value),
            SchemaKind::Enum(_) | SchemaKind::Fixed(_) => value.kind() == JsonKind::String,
            SchemaKind::Unresolved(_) => value.kind() == JsonKind::Object,
            SchemaKind::Array(items) if value.kind() == JsonKind::Array => {
                return Ok(FitCondition::All(value.items().map(|item| (*items, item)).collect()));
            }
            SchemaKind::Map(values) if value.kind() == JsonKind::Object => {
                return Ok(FitCondition::All(value.members().map(|(_, member)| (*values, member)).collect()));
            }
            SchemaKind::Union(branches) => return self.branches(branches, value),
            SchemaKind::Record(record) if value.kind() == JsonKind::Object => {
                self.check_complete(schema, record)?;
                return Ok(members(record, value).map_or(FitCondition::Impossible, FitCondition::All));
            }
            SchemaKind::Array(_) | SchemaKind::Map(_) | SchemaKind::Record(_) => false,
        };
        Ok(if fits { FitCondition::Nothing } else { FitCondition::Impossible })
    }

    /// Returns what is still needed for `value` to fit a union. Nothing is needed if a scalar branch fits. Otherwise
    /// one of the union's arrays, maps or records must fit.
    fn branches<'a>(&mut self, branches: &[NodeId], value: Value<'a>) -> Result<FitCondition<'a>, SchemaError> {
        let container = matches!(value.kind(), JsonKind::Array | JsonKind::Object);
        let mut parts = Vec::new();
        for branch in branches {
            self.count()?;
            match self.graph.kind(*branch) {
                SchemaKind::Array(_) | SchemaKind::Map(_) | SchemaKind::Record(_) if container => {
                    parts.push((*branch, value));
                }
                SchemaKind::Array(_) | SchemaKind::Map(_) | SchemaKind::Record(_) => {}
                _ => {
                    if let FitCondition::Nothing = self.fit_condition(*branch, value)? {
                        return Ok(FitCondition::Nothing);
                    }
                }
            }
        }
        Ok(if parts.is_empty() { FitCondition::Impossible } else { FitCondition::Any(parts) })
    }

    fn count(&mut self) -> Result<(), SchemaError> {
        *self.steps += 1;
        if *self.steps > MAX_STEPS {
            return Err(SchemaError::new(format!("checking the defaults takes more than {MAX_STEPS} steps")));
        }
        Ok(())
    }

    fn check_complete(&self, schema: NodeId, record: &Record) -> Result<(), SchemaError> {
        let complete = self.completed.get(&schema).copied();
        if self.owner.is_some() && complete >= self.owner {
            let name = record.named.name.full();
            return Err(SchemaError::new(format!("A default contains the record {name} that contains the field")));
        }
        Ok(())
    }
}

/// Pairs the type of each field of `record` with the member of that name in the object `value`. A missing member is
/// skipped if its field has a default, which is checked separately. Otherwise the result is `None`.
pub(crate) fn members<'a>(record: &Record, value: Value<'a>) -> Option<Vec<(NodeId, Value<'a>)>> {
    let map: Option<HashMap<&str, Value<'a>>> =
        (value.members().len() > SMALL_OBJECT).then(|| value.members().collect());
    let mut parts = Vec::new();
    for field in &record.fields {
        let member = match &map {
            Some(map) => map.get(field.name.as_str()).copied(),
            None => value.get(&field.name),
        };
        match member {
            Some(member) => parts.push((field.schema, member)),
            None if field.default.is_some() => {}
            None => return None,
        }
    }
    Some(parts)
}

pub(crate) fn fits_primitive(primitive: Primitive, value: Value<'_>) -> bool {
    match primitive {
        Primitive::Null => value.kind() == JsonKind::Null,
        Primitive::Boolean => value.kind() == JsonKind::Bool,
        Primitive::Int => value.as_number().and_then(integer::as_int).is_some(),
        Primitive::Long => value.as_number().and_then(integer::as_long).is_some(),
        Primitive::Float | Primitive::Double => value.kind() == JsonKind::Number,
        Primitive::Bytes | Primitive::String => value.kind() == JsonKind::String,
    }
}
