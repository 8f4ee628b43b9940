//! Generates an example message for a JSON Schema. The module `walk` proposes a value, the validator rejects parts of
//! it, and the next proposal avoids those parts. So even keywords that the generator does not know, such as `pattern`
//! and `not`, are respected.

mod counterexample;
mod keywords;
mod scalars;
mod variants;
mod walk;

use super::metered::{self, Metered};
use super::{BARE_ERROR_BYTES, JsonCodec, document, explained, longest_path, registry};
use crate::error::{CodecError, Result};
use crate::example::{Budget, fullest};
use keywords::Subschema;
use serde_json::Value;
use std::collections::{BTreeMap, HashMap};

/// The most candidate values that one attempt at an example proposes to the validator.
const MAX_PROPOSALS: usize = 16;
/// The most steps that the validator may take to check one candidate value against the schema.
const PROPOSAL_STEPS: usize = 500_000;

/// The values in earlier candidates for an example that failed validation, by their JSON pointer. The next candidate
/// avoids them.
type Rejected = HashMap<String, Vec<Value>>;

impl JsonCodec {
    /// Makes an example value of the JSON Schema, and returns what `accept` makes of it. If either step fails, it tries
    /// again with optional parts filled in at fewer levels of nesting.
    pub(crate) fn example(&self, accept: impl Fn(Value) -> Result<Value>) -> Result<Value> {
        let schema = document(&self.text)?;
        let registry = registry(&schema, &self.references, document)?;
        let root = Subschema::root(&registry)?;
        fullest(|budget| accept(self.search(&root, budget)?))
    }

    fn search(&self, root: &Subschema<'_>, budget: &mut Budget) -> Result<Value> {
        let mut rejected = Rejected::new();
        let mut reason = None;
        for _ in 0..MAX_PROPOSALS {
            budget.restart();
            let value = match walk::propose(root, &rejected, budget) {
                Ok(value) => value,
                // The validator names the keyword, which the walk cannot.
                Err(error) => return Err(reason.unwrap_or(budget.unless_used_up(error)?)),
            };
            let faults = self.faults(&value)?;
            if faults.is_empty() {
                return Ok(value);
            }
            for (pointer, fault) in &faults {
                // A value may be wrong only because of a part of it, so the part is replaced first.
                let inside = format!("{pointer}/");
                if faults.range(inside.clone()..).next().is_none_or(|(next, _)| !next.starts_with(&inside)) {
                    rejected.entry(pointer.clone()).or_default().extend(value.pointer(pointer).cloned());
                    reason = Some(fault.clone());
                }
            }
        }
        Err(reason.unwrap_or_else(walk::nothing_fits))
    }

    /// Validates `value` against the schema, and returns one error for each JSON pointer at which it is invalid. It
    /// fails if the validation exceeds its limits.
    fn faults(&self, value: &Value) -> Result<BTreeMap<String, CodecError>> {
        let value = &crate::text::Json::of(value);
        let errors = || {
            let errors = self.validator.iter().flat_map(|validator| validator.iter_errors(Metered(value)));
            errors.map(|error| (error.instance_path().to_string(), explained(&error))).collect()
        };
        let fits = || self.validator.as_ref().is_some_and(|validator| validator.is_valid(Metered(value)));
        let error_bytes = BARE_ERROR_BYTES + longest_path(value) + self.schema_bytes;
        metered::within(PROPOSAL_STEPS, 0, self.name_weight, fits)
            .and_then(|fits| {
                if fits {
                    Some(BTreeMap::new())
                } else {
                    metered::within(PROPOSAL_STEPS, error_bytes, self.name_weight, errors)
                }
            })
            .ok_or_else(|| {
                CodecError::new(format_args!("a check nests too deeply, or takes more than {PROPOSAL_STEPS} steps"))
            })
    }
}
