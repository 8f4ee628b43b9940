//! Builds one candidate for an example message by walking a JSON Schema. At each place it picks the most plausible
//! value that the validator has not yet rejected there.

use super::keywords::{Keywords, Subschema, least_contained};
use super::{Rejected, scalars};
use crate::error::{CodecError, Result};
use crate::example::{Budget, endless, words};
use crate::limits::{BYTES_PER_VALUE, children, own_bytes};
use registrar_text::escape_pointer_step;
use serde_json::{Map, Value};
use std::collections::HashSet;

/// How many values of an `enum` count as one step of the budget, since they are searched one by one.
const SYMBOLS_PER_STEP: usize = 16;

pub(super) fn propose(root: &Subschema<'_>, rejected: &Rejected, budget: &mut Budget) -> Result<Value> {
    let slot = Slot { pointer: String::new(), name: "", depth: 0, ordinal: 0 };
    ExampleBuilder { rejected, budget, open: Vec::new() }.value(vec![root.clone()], &slot)
}

/// Returns small candidate values for a schema: first its usual example, then values of each type that `keywords`
/// allow. The values have not been validated against the schema.
pub(super) fn smallest(keywords: &Keywords<'_>, name: &str, budget: &mut Budget) -> Vec<Value> {
    budget.restart();
    let slot = Slot { pointer: String::new(), name, depth: 1, ordinal: 0 };
    let mut builder = ExampleBuilder { rejected: &Rejected::new(), budget, open: Vec::new() };
    let mut all = Vec::from_iter(builder.given_or_generated(keywords, &slot));
    all.extend(
        keywords
            .types()
            .into_iter()
            .filter_map(|type_name| builder.values_of_type(type_name, keywords, &slot).ok())
            .flatten(),
    );
    all.dedup();
    all
}

pub(super) fn nothing_fits() -> CodecError {
    CodecError::new("no value was found that fits; give one in `examples`")
}

/// Returns whether a value is neither `null` nor empty.
fn is_informative(value: &Value) -> bool {
    match value {
        Value::String(_) | Value::Array(_) | Value::Object(_) => {
            own_bytes(value) > 0 || children(value).next().is_some()
        }
        scalar => !scalar.is_null(),
    }
}

/// The place in the example for which a value is being built.
struct Slot<'n> {
    pointer: String,
    /// The name of the property that holds the value, directly or within an array or map. The example value is chosen
    /// to suit that name.
    name: &'n str,
    depth: usize,
    /// A number that makes example values differ: the sum of the item indexes in all enclosing arrays with
    /// `uniqueItems`.
    ordinal: usize,
}

impl Slot<'_> {
    fn inner<'n>(&self, key: &str, name: &'n str) -> Slot<'n> {
        let pointer = format!("{}/{}", self.pointer, escape_pointer_step(key));
        Slot { pointer, name, depth: self.depth + 1, ordinal: self.ordinal }
    }
}

struct ExampleBuilder<'w> {
    rejected: &'w Rejected,
    budget: &'w mut Budget,
    /// For each value that is still being built, the addresses of its subschemas. They reveal endless recursion.
    open: Vec<Vec<*const Value>>,
}

impl ExampleBuilder<'_> {
    fn value(&mut self, subschemas: Vec<Subschema<'_>>, slot: &Slot<'_>) -> Result<Value> {
        self.budget.steps(slot.pointer.len() / BYTES_PER_VALUE)?;
        self.budget.value(slot.name.len(), slot.depth)?;
        let addresses: Vec<_> = subschemas.iter().map(|one| std::ptr::from_ref(one.json)).collect();
        if !addresses.is_empty() && self.open.contains(&addresses) {
            return Err(endless());
        }
        let keywords = Keywords::default().with(subschemas, self.budget)?;
        self.open.push(addresses);
        let value = self.chosen(keywords, slot);
        self.open.pop();
        value
    }

    /// Calls `make` on each of `options` until it returns a value. Returns the last error if all calls fail, or as soon
    /// as the budget is used up.
    fn first_success<T>(
        &mut self,
        options: impl IntoIterator<Item = T>,
        mut make: impl FnMut(&mut Self, T) -> Result<Value>,
    ) -> Result<Value> {
        let mut last = nothing_fits();
        for option in options {
            match self.budget.steps(1).and_then(|()| make(self, option)) {
                Ok(value) => return Ok(value),
                Err(error) => last = self.budget.unless_used_up(error)?,
            }
        }
        Err(last)
    }

    /// Builds an example value from the first branch of each `oneOf` and `anyOf` that yields one. A `null` branch is
    /// tried last, but first at a depth where optional parts are left out.
    fn chosen(&mut self, mut keywords: Keywords<'_>, slot: &Slot<'_>) -> Result<Value> {
        self.budget.steps(keywords.parts.len())?;
        let Some(choice) = keywords.choices.pop() else { return self.conditional(keywords, slot) };
        let mut branches: Vec<_> = children(choice.json).collect();
        self.budget.steps(branches.len())?;
        let wants_null = !self.budget.fills(slot.depth);
        branches.sort_by_key(|branch| (branch["type"] == "null") != wants_null);
        self.first_success(branches, |builder, branch| {
            builder.budget.steps(keywords.parts.len())?;
            let keywords = keywords.clone().with(vec![choice.part(branch)], builder.budget)?;
            builder.chosen(keywords, slot)
        })
    }

    /// Builds an example value for a schema that may have an `if`. The `if` is ignored until the validator has rejected
    /// a value at `slot`. After that, the value is built to fit `if` and `then` or, failing that, `else`.
    fn conditional(&mut self, mut keywords: Keywords<'_>, slot: &Slot<'_>) -> Result<Value> {
        let has_rejections = self.rejected.contains_key(&slot.pointer);
        let Some(condition) = keywords.conditions.pop() else { return self.given_or_generated(&keywords, slot) };
        if !has_rejections {
            return self.given_or_generated(&keywords, slot);
        }

        self.first_success([&["if", "then"][..], &["else"]], |builder, outcome| {
            builder.budget.steps(keywords.parts.len())?;
            let parts = outcome.iter().filter_map(|key| condition.json.get(key)).map(|json| condition.part(json));
            let keywords = keywords.clone().with(parts.collect(), builder.budget)?;
            builder.chosen(keywords, slot)
        })
    }

    /// Returns an example value that the validator has not yet rejected at `slot`. It prefers a value that the schema
    /// gives in `const`, `examples`, `default` or `enum`, and otherwise generates one of an allowed type.
    fn given_or_generated(&mut self, keywords: &Keywords<'_>, slot: &Slot<'_>) -> Result<Value> {
        let enums = keywords.all("enum").filter_map(Value::as_array);
        self.budget.steps(enums.map(|symbols| symbols.len() / SYMBOLS_PER_STEP).sum())?;

        // Items that must be unique have different ordinals. Only the first takes a suggestion, and each takes another
        // symbol of an enum.
        let items_of = |keyword| keywords.all(keyword).filter_map(Value::as_array).flatten();
        let defaults = keywords.all("default").filter(|default| is_informative(default));
        let suggestions = if slot.ordinal == 0 { Some(items_of("examples").chain(defaults)) } else { None };
        let symbols = items_of("enum").filter(|symbol| !symbol.is_null()).skip(slot.ordinal);
        let null_symbol = items_of("enum").filter(|symbol| symbol.is_null());
        let given_values =
            keywords.all("const").chain(suggestions.into_iter().flatten()).chain(symbols).chain(null_symbol);

        let given_result = self.first_success(given_values, |builder, value| {
            builder.count(value, slot.depth)?;
            builder.unless_rejected(value.clone(), slot)
        });
        let allows_only_given_values = keywords.all("const").chain(keywords.all("enum")).next().is_some();
        if allows_only_given_values {
            return given_result;
        }
        if let Some(value) = self.budget.optional(given_result)? {
            return Ok(value);
        }

        self.first_success(keywords.types(), |builder, type_name| {
            let candidates = builder.values_of_type(type_name, keywords, slot)?;
            builder.first_success(candidates, |builder, value| builder.unless_rejected(value, slot))
        })
    }

    /// Charges the budget for the content of a value that the schema itself gives, such as a `default`.
    fn count(&mut self, value: &Value, depth: usize) -> Result<()> {
        self.budget.text(own_bytes(value))?;
        children(value)
            .try_for_each(|child| self.budget.value(0, depth + 1).and_then(|()| self.count(child, depth + 1)))
    }

    fn unless_rejected(&self, value: Value, slot: &Slot<'_>) -> Result<Value> {
        let is_rejected = self.rejected.get(&slot.pointer).is_some_and(|rejected| rejected.contains(&value));
        if is_rejected { Err(nothing_fits()) } else { Ok(value) }
    }

    /// Returns candidate example values of the JSON Schema type `type_name`, such as `string`, the most plausible
    /// first.
    fn values_of_type(&mut self, type_name: &str, keywords: &Keywords<'_>, slot: &Slot<'_>) -> Result<Vec<Value>> {
        let is_even = slot.ordinal.is_multiple_of(2);
        match type_name {
            "object" => self.objects(keywords, slot),
            "array" => self.arrays(keywords, slot),
            "string" => scalars::texts(keywords, slot.name, slot.ordinal, self.budget),
            "number" | "integer" => Ok(scalars::numbers(keywords, slot.name, slot.ordinal, type_name == "integer")),
            "boolean" => Ok(vec![is_even.into(), (!is_even).into()]),
            _ => Ok(vec![Value::Null]),
        }
    }

    /// Returns two example objects. The first also has optional members, as far as `maxProperties` and the depth allow.
    /// The second has only the members that `required` and `minProperties` demand.
    fn objects(&mut self, keywords: &Keywords<'_>, slot: &Slot<'_>) -> Result<Vec<Value>> {
        let (min_members, max_members) = keywords.counts("minProperties", "maxProperties");
        let required_names = keywords.all("required").flat_map(children).filter_map(Value::as_str);
        let required_names = self.distinct_names(required_names)?;
        let declared_names = keywords.all("properties").filter_map(Value::as_object).flat_map(Map::keys);
        let mut names =
            self.distinct_names(declared_names.map(String::as_str).chain(required_names.iter().copied()))?;

        // Invent names if `minProperties` needs more members. A map, which declares none, gets at least one.
        let is_map = names.is_empty() && keywords.all("additionalProperties").any(Value::is_object);
        let invented_count = min_members.saturating_sub(names.len()).max(is_map.into());
        let invented_names = self.invent_names(invented_count)?;
        names.extend(invented_names.iter().map(String::as_str));

        let required_set: HashSet<_> = required_names.into_iter().collect();
        let mut full_object = Map::new();
        let mut minimal_object = Map::new();
        let mut optional_count = 0;
        for name in names {
            let is_required = required_set.contains(name);
            let member_count = required_set.len() + optional_count;
            let is_needed = is_required || member_count < min_members;
            let has_room = member_count < max_members && self.budget.fills(slot.depth + 1);
            if !is_needed && !has_room {
                continue;
            }

            self.budget.steps(keywords.parts.len() * (1 + name.len() / BYTES_PER_VALUE))?;
            let member_slot = slot.inner(name, if is_map { slot.name } else { name });
            let result = self.value(keywords.of_member(name), &member_slot).map_err(|error| error.within(name));
            let member = if is_required { Some(result?) } else { self.budget.optional(result)? };
            let Some(value) = member else { continue };

            optional_count += usize::from(!is_required);
            if is_needed {
                minimal_object.insert(name.to_owned(), value.clone());
            }
            full_object.insert(name.to_owned(), value);
        }
        Ok(vec![full_object.into(), minimal_object.into()])
    }

    /// Returns `count` made-up member names for an example object: `key`, `key2`, `key3` and so on.
    fn invent_names(&mut self, count: usize) -> Result<Vec<String>> {
        self.budget.steps(count)?;
        let invent_name = |number| if number == 1 { words::KEY.to_owned() } else { format!("{}{number}", words::KEY) };
        Ok((1..=count).map(invent_name).collect())
    }

    /// Returns `names` without duplicates, in their order, and charges the work to the example's budget.
    fn distinct_names<'n>(&mut self, names: impl Iterator<Item = &'n str>) -> Result<Vec<&'n str>> {
        let mut seen = HashSet::new();
        let mut found = Vec::new();
        for name in names {
            self.budget.steps(1 + name.len() / BYTES_PER_VALUE)?;
            found.extend(seen.insert(name).then_some(name));
        }
        Ok(found)
    }

    /// Returns two example arrays. The first has one item, or one for each position of a tuple, as far as the bounds
    /// and the depth allow. The second has only as many items as the schema requires.
    fn arrays(&mut self, keywords: &Keywords<'_>, slot: &Slot<'_>) -> Result<Vec<Value>> {
        let (least, most) = keywords.counts("minItems", "maxItems");
        let least = keywords.parts.iter().map(|part| least_contained(part.json)).fold(least, usize::max);
        let tuples = keywords.all("items").chain(keywords.all("prefixItems")).filter_map(Value::as_array);
        let liked = if self.budget.fills(slot.depth + 1) { tuples.map(Vec::len).fold(1, usize::max) } else { 0 };
        let is_unique = keywords.all("uniqueItems").any(|flag| *flag == true);
        let mut items = Vec::new();
        for index in 0..liked.min(most).max(least) {
            self.budget.steps(keywords.parts.len())?;
            let key = index.to_string();
            let ordinal = slot.ordinal + if is_unique { index } else { 0 };
            let made = self.value(keywords.of_item(index), &Slot { ordinal, ..slot.inner(&key, slot.name) });
            let made = made.map_err(|error| error.within(&key));
            let Some(item) = (if index < least { Some(made?) } else { self.budget.optional(made)? }) else { break };
            items.push(item);
        }
        let fewest = items.iter().take(least).cloned().collect();
        Ok(vec![items.into(), fewest])
    }
}
