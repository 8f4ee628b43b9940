//! Estimates the memory that the `jsonschema` library needs to compile a schema, and refuses a schema that needs too
//! much. The library has no such limit.
//!
//! The library compiles a subschema once for each chain of documents that leads to it, and keeps the address of each
//! keyword. So documents that refer to each other in a diamond double the memory at each level, and a long name counts
//! for all that is below it.

use crate::error::{CodecError, Result};
use crate::limits::{MAX_COMPILED_BYTES, children, own_bytes};
use referencing::{Draft, List, Registry, Resolved, Resolver, Uri};
use serde_json::Value;
use std::collections::{HashMap, HashSet};

/// The estimated bytes that the `jsonschema` library needs for one compiled keyword. The keyword's location, a URI with
/// a JSON pointer, is counted separately, `COPIES_OF_ADDRESS` times.
const KEYWORD_BYTES: usize = 512;
const COPIES_OF_ADDRESS: usize = 3;
/// The JSON Schema keywords whose value is a subschema or a list of subschemas, separated by spaces.
const APPLICATORS: &str = "additionalItems additionalProperties allOf anyOf contains else if items not oneOf prefixItems \
                           propertyNames then unevaluatedItems unevaluatedProperties";
/// The JSON Schema keywords whose value is an object of subschemas, apart from `$defs` and `definitions`, which are
/// compiled only where a reference leads to them.
const NAMED: [&str; 4] = ["dependencies", "dependentSchemas", "patternProperties", "properties"];

/// JSON Schema's dynamic scope: the URIs of the documents through which references have led to a subschema.
type Scope = List<Uri<String>>;

/// Refuses the JSON Schema at the URI `base` if compiling it would need more than `MAX_COMPILED_BYTES`, by an estimate.
/// It recurses deeply, so call it within `on_deep_stack`.
pub(super) fn check(registry: &Registry<'_>, base: &str) -> Result<()> {
    let base = jsonschema::uri::from_str(base).map_err(CodecError::of_schema)?;
    let root = registry.resolver(base).lookup("#").map_err(CodecError::of_schema)?;
    Expansion::default().target(root, 0)
}

#[derive(Default)]
struct Expansion {
    bytes: usize,
    /// An id for each dynamic scope seen so far, which is a chain of documents that references have led through.
    scopes: HashMap<Scope, usize>,
    compiled: HashSet<(*const Value, usize)>,
    /// The `$ref` targets that enclose the current subschema, each with the dynamic scopes in which it was entered.
    open: HashMap<*const Value, Vec<Scope>>,
}

#[derive(Clone, Copy)]
struct Place<'p, 'r> {
    resolver: &'p Resolver<'r>,
    draft: Draft,
    scope: usize,
    address_bytes: usize,
}

impl Place<'_, '_> {
    fn below(self, name: &str) -> Self {
        Self { address_bytes: self.address_bytes + name.len() + 1, ..self }
    }
}

impl Expansion {
    fn spend(&mut self, bytes: usize) -> Result<()> {
        self.bytes += bytes;
        if self.bytes > MAX_COMPILED_BYTES {
            return Err(CodecError::of_schema(format_args!(
                "it needs more than {MAX_COMPILED_BYTES} bytes once it is compiled; its paths are too long, or too many lead to one reference"
            )));
        }
        Ok(())
    }

    fn place<'p, 'r>(&mut self, resolver: &'p Resolver<'r>, draft: Draft, below: usize) -> Result<Place<'p, 'r>> {
        let scope = resolver.dynamic_scope();
        let next = self.scopes.len();
        self.spend(scope.iter().map(|uri| uri.as_str().len()).sum::<usize>() / 16)?;
        let scope = *self.scopes.entry(scope).or_insert(next);
        Ok(Place { resolver, draft, scope, address_bytes: resolver.base_uri().as_str().len() + below })
    }

    fn target(&mut self, target: Resolved<'_>, address_bytes: usize) -> Result<()> {
        let (json, resolver, draft) = target.into_inner();
        let open = self.open.entry(json).or_default();
        if open.iter().any(|outer| resolver.binds_dynamic_anchors_like(outer)) {
            return Ok(());
        }
        open.push(resolver.dynamic_scope());
        let place = self.place(&resolver, draft, address_bytes)?;
        self.keywords(json, place)?;
        self.open.entry(json).or_default().pop();
        Ok(())
    }

    fn subschema(&mut self, json: &Value, place: Place<'_, '_>) -> Result<()> {
        if let Value::Array(items) = json {
            return items.iter().try_for_each(|item| self.subschema(item, place));
        }
        let draft = place.draft.detect(json);
        let resource = draft.create_resource_ref(json);
        let Some(resolver) = resource.id().and_then(|_| place.resolver.descend_into(resource).ok()) else {
            return self.keywords(json, Place { draft, ..place });
        };
        let inner = self.place(&resolver, draft, place.address_bytes)?;
        self.keywords(json, inner)
    }

    fn keywords(&mut self, json: &Value, place: Place<'_, '_>) -> Result<()> {
        if !self.compiled.insert((json, place.scope)) {
            return Ok(());
        }
        let each = KEYWORD_BYTES + COPIES_OF_ADDRESS * place.address_bytes;
        self.spend(each)?;
        for (keyword, value) in json.as_object().into_iter().flatten() {
            self.spend(each + keyword.len())?;
            self.keyword(keyword, value, place.below(keyword))?;
        }
        Ok(())
    }

    fn keyword(&mut self, keyword: &str, value: &Value, place: Place<'_, '_>) -> Result<()> {
        let reference = value.as_str().unwrap_or_default();
        let target = match keyword {
            "$ref" => place.resolver.lookup(reference),
            "$dynamicRef" => place.resolver.lookup_dynamic_ref(reference),
            "$recursiveRef" => place.resolver.lookup_recursive_ref(),
            // Only a reference leads the library there.
            "$defs" | "definitions" => return Ok(()),
            _ if APPLICATORS.split(' ').any(|known| known == keyword) => return self.subschema(value, place),
            _ if NAMED.contains(&keyword) => {
                let mut members = value.as_object().into_iter().flatten();
                return members.try_for_each(|(name, member)| self.subschema(member, place.below(name)));
            }
            _ => return self.spend(memory(value)),
        };
        // The library says what is wrong with a reference that leads nowhere.
        target.map_or(Ok(()), |target| self.target(target, reference.len()))
    }
}

fn memory(value: &Value) -> usize {
    size_of::<Value>() + own_bytes(value) + children(value).map(memory).sum::<usize>()
}
