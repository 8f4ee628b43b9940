//! A JSON message that one schema accepts and another refuses. `variants` proposes them, and the two validators decide.

use super::super::metered::{self, Metered};
use super::super::{BARE_ERROR_BYTES, JsonCodec, document, explained, longest_path, registry};
use super::PROPOSAL_STEPS;
use super::keywords::Subschema;
use super::variants::Variants;
use crate::counterexample::{Counterexample, pay};
use crate::error::CodecError;
use crate::example::Budget;
use crate::limits::children;
use crate::text::Json;
use jsonschema::ValidationError;
use jsonschema::error::ValidationErrorKind;
use registrar_formats::review::{Cause, ChangedPart, Step};
use registrar_text::unescape_pointer_step;
use serde_json::Value;
use std::ops::ControlFlow;

/// How far below the place of a cause values are varied, at most.
const MAX_LEVELS: usize = 4;
const MAX_CANDIDATES: usize = 4_000;
/// Most steps to check one candidate, beyond what it costs to copy it.
const CANDIDATE_STEPS: usize = 10_000;
/// What it costs to make or copy one value, in steps of the validator.
const STEPS_PER_VALUE: usize = 8;
/// The keywords that an error names if a change of them is its reason.
const ASSERTIONS: [&str; 17] = [
    "type",
    "enum",
    "const",
    "pattern",
    "multipleOf",
    "minimum",
    "maximum",
    "exclusiveMinimum",
    "exclusiveMaximum",
    "minLength",
    "maxLength",
    "minItems",
    "maxItems",
    "uniqueItems",
    "minProperties",
    "maxProperties",
    "additionalProperties",
];

impl JsonCodec {
    pub(crate) fn counterexample(
        &self,
        reader: &Self,
        cause: &Cause,
        budget: &mut registrar_formats::Budget,
    ) -> Option<Counterexample> {
        let references = self.references.iter().chain(&reader.references).map(|one| one.text.len());
        budget.spend_reading(references.sum::<usize>() + self.text.len() + reader.text.len()).ok()?;
        metered::take_count();

        let written = document(&self.text).ok()?;
        let read = document(&reader.text).ok()?;
        let written = registry(&written, &self.references, document).ok()?;
        let read = registry(&read, &reader.references, document).ok()?;
        let roots = ([Subschema::root(&written).ok()?], [Subschema::root(&read).ok()?]);

        let route = &cause.probe.route;
        let reason = Reason::of(cause);
        let mut found = None;
        let mut tried = 0;
        let mut judge = |message: Value| {
            tried += 1;
            let copying = STEPS_PER_VALUE * count_values(&message);
            let json = Json::of(&message);
            let steps = CANDIDATE_STEPS + copying;
            if self.verdict(&json, steps) == Some(true)
                && reader.verdict(&json, steps) == Some(false)
                && let Some(error) = reader.fault_for(&json, &reason)
            {
                found = Some(Counterexample { message, payload: None, message_type: None, reading: Err(error) });
            }

            if !pay(budget, copying + metered::take_count()) || found.is_some() || tried >= MAX_CANDIDATES {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        };

        // The seed has passed the validator, so it fits even where a required member has a pattern.
        let mut seeding = Budget::smallest();
        let seed = self.search(&roots.0[0], &mut seeding).ok();
        let mut variants = Variants { budget: Budget::smallest() };
        for levels in 0..=MAX_LEVELS {
            if variants.each((&roots.0, &roots.1), "", seed.as_ref(), (route, levels), &mut judge).is_break() {
                break;
            }
        }

        pay(budget, STEPS_PER_VALUE * (seeding.spent() + variants.budget.spent()) + metered::take_count());
        found
    }

    fn verdict(&self, value: &Json<'_>, steps: usize) -> Option<bool> {
        metered::within(steps, 0, self.name_weight, || {
            self.try_names(value);
            self.validator.as_ref().is_some_and(|validator| validator.is_valid(Metered(value)))
        })
    }

    /// Returns an error that has this reason, since a message may also fail for another.
    fn fault_for(&self, value: &Json<'_>, reason: &Reason<'_>) -> Option<CodecError> {
        let first = || self.validator.as_ref()?.iter_errors(Metered(value)).find_map(|error| reason.within(&error));
        metered::within(
            PROPOSAL_STEPS,
            BARE_ERROR_BYTES + longest_path(value) + self.schema_bytes,
            self.name_weight,
            first,
        )?
    }
}

fn count_values(value: &Value) -> usize {
    1 + children(value).map(count_values).sum::<usize>()
}

/// Where a message must fail to show a cause, and by which keyword if that is known.
struct Reason<'a> {
    keys: Vec<String>,
    keyword: Option<&'a str>,
    /// Whether the message must have the value, as for a lost branch.
    needs_value: bool,
}

impl<'a> Reason<'a> {
    fn of(cause: &'a Cause) -> Self {
        let key = |step: &Step| match step {
            Step::Member(name) => name.clone(),
            Step::Item(at) | Step::Branch(at) => at.to_string(),
        };
        let keyword = match cause.site.owner.rsplit_once('/') {
            _ if cause.changed_part() == Some(ChangedPart::Requirement) => Some("required"),
            Some((around, last)) if !around.ends_with("/properties") && ASSERTIONS.contains(&last) => Some(last),
            _ => None,
        };
        let needs_value = matches!(cause.site.owner.rsplit_once('/'), Some((around, "anyOf" | "oneOf")) if !around.ends_with("/properties"));
        Self { keys: cause.probe.route.iter().map(key).collect(), keyword, needs_value }
    }

    /// Returns the error if it has this reason, or else such an error of one of its branches.
    fn within(&self, error: &ValidationError<'_>) -> Option<CodecError> {
        if self.is_that_of(error) {
            return Some(explained(error));
        }
        let (ValidationErrorKind::AnyOf { context } | ValidationErrorKind::OneOfNotValid { context }) = error.kind()
        else {
            return None;
        };
        context.iter().flatten().find_map(|inner| self.within(inner))
    }

    fn is_that_of(&self, error: &ValidationError<'_>) -> bool {
        let pointer = error.instance_path().to_string();
        let path: Vec<_> = pointer.split('/').skip(1).map(unescape_pointer_step).collect();
        if path.iter().zip(&self.keys).any(|(one, other)| one != other) {
            return false;
        }
        if let Some(keyword) = self.keyword {
            // This keyword judges the members of the value, and the others judge the value itself.
            let is_too_deep = keyword != "additionalProperties" && path.len() > self.keys.len();
            if is_too_deep || error.schema_path().to_string().split('/').all(|step| step != keyword) {
                return false;
            }
        }
        let Some(next) = self.keys.get(path.len()) else { return true };
        if self.needs_value {
            return false;
        }
        let text = error.masked().to_string();
        text.contains(&format!("\"{next}\"")) || text.contains(&format!("'{next}'"))
    }
}
