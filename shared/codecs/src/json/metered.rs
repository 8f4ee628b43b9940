//! Limits the work of validating a message against a JSON Schema, by wrapping the message in a type that counts each
//! access by the validator.
//!
//! The `jsonschema` library has no way to end a validation early. So the wrapper unwinds the stack when the limit is
//! reached, which runs no panic hook.

use super::exact;
use crate::limits::BYTES_PER_VALUE;
use crate::text::{Digits, Json as Tree, Member, Number};
use jsonschema::JsonType;
use jsonschema::json::{Array, Json, JsonNumber, Node, NodeIdentity, Object, cmp};
use serde_json::Value;
use std::borrow::Cow;
use std::cell::{Cell, OnceCell};
use std::collections::{HashMap, HashSet};
use std::iter::Map;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::slice::Iter;

/// The most stack that one validation may use. At each `$ref`, the `jsonschema` library searches all the references
/// that it is still following, so this also bounds the time of that search.
pub(super) const CHECK_STACK_BYTES: usize = 2 << 20;
/// The base cost, in bytes, of each member when the validator scans an object for a key. Every `BYTES_PER_VALUE` bytes
/// count as one unit towards the validation's limit of work.
const BYTES_PER_MEMBER: usize = 2;
/// An object with no more members than this gets no index, so that the check of a usual message builds none.
const FEW_MEMBERS: usize = 128;
/// After how many linear scans a wide object gets an index of its members. By then the scans have cost as much as
/// building the index does.
const SCANS_BEFORE_INDEX: usize = BYTES_PER_VALUE / BYTES_PER_MEMBER;

thread_local! {
    /// The units of work that the JSON Schema validation on this thread may still do. They are not stored in `Metered`,
    /// because the `jsonschema` library also creates such wrappers from nothing but a property name.
    static STEPS_LEFT: Cell<usize> = const { Cell::new(0) };
    static STEPS_TAKEN: Cell<usize> = const { Cell::new(0) };
    static LEAST_STACK: Cell<usize> = const { Cell::new(0) };
    static ERROR_BYTES: Cell<usize> = const { Cell::new(0) };
    static NAME_WEIGHT: Cell<usize> = const { Cell::new(1) };
}

/// The payload with which a validation unwinds when it reaches a limit on its work or its stack.
struct Exhausted;

/// Runs the validation `check` with a limit on its work. Returns `None` if it needs more than `steps` units of
/// work or more stack than `CHECK_STACK_BYTES`, or if a regular expression backtracks too long. Each validation error
/// is charged like a text of `error_bytes`, and each byte of the name of a member counts `name_weight` times. Call this
/// with enough stack.
pub(super) fn within<T>(steps: usize, error_bytes: usize, name_weight: usize, check: impl FnOnce() -> T) -> Option<T> {
    STEPS_LEFT.set(steps);
    LEAST_STACK.set(stacker::remaining_stack().unwrap_or(0).saturating_sub(CHECK_STACK_BYTES));
    ERROR_BYTES.set(error_bytes);
    NAME_WEIGHT.set(name_weight);
    let result = catch_unwind(AssertUnwindSafe(check));
    STEPS_TAKEN.set(STEPS_TAKEN.get().saturating_add(steps.saturating_sub(STEPS_LEFT.get())));
    match result {
        Err(panic) if !panic.is::<Exhausted>() => resume_unwind(panic),
        result => result.ok(),
    }
}

/// Returns the units of work that JSON Schema validations on this thread have done since the last call, and resets the
/// count.
pub(super) fn take_count() -> usize {
    STEPS_TAKEN.take()
}

/// Charges the running validation one step, plus more for `bytes` of text. It unwinds if steps or stack run out.
pub(super) fn step(bytes: usize) {
    let has_stack = stacker::remaining_stack().is_none_or(|left| left > LEAST_STACK.get());
    match STEPS_LEFT.get().checked_sub(1 + bytes / BYTES_PER_VALUE) {
        Some(left) if has_stack => STEPS_LEFT.set(left),
        _ => give_up(),
    }
}

/// Aborts the running JSON Schema validation by unwinding, as if it had reached its limit of work.
pub(super) fn give_up() -> ! {
    resume_unwind(Box::new(Exhausted))
}

fn step_through(value: &Tree<'_>) {
    step(size_of::<Value>() + value.own_bytes());
    value.children().for_each(step_through);
}

/// Converts a value to the form in which equal JSON values compare equal (see [`exact::comparable`]), and charges the
/// work to the running validation.
pub(super) fn comparable(value: &Tree<'_>) -> Value {
    step_through(value);
    exact::comparable(value, false)
}

/// Copies a JSON value for a validation error, and charges the work to the running validation. A number that is no
/// 64-bit integer is rounded to the nearest double.
fn rounded(value: &Tree<'_>) -> Value {
    step_through(value);
    value.to_value(|number| Some(nearest(number))).unwrap_or_default()
}

fn nearest(number: &Number<'_>) -> serde_json::Number {
    let double = || serde_json::Number::from_f64(number.as_f64()?);
    (number.as_i64().map(Into::into).or_else(|| number.as_u64().map(Into::into)).or_else(double))
        .unwrap_or_else(|| 0.into())
}

fn equals(value: &Tree<'_>, expected: &Value) -> bool {
    step(value.own_bytes());
    match (value, expected) {
        (Tree::Null, Value::Null) => true,
        (Tree::Bool(flag), Value::Bool(other)) => flag == other,
        (Tree::String(text), Value::String(other)) => text == other,
        (Tree::Number(number), Value::Number(_)) => cmp::equal(&nearest(number).into(), expected),
        (Tree::Array(items), Value::Array(others)) => {
            items.len() == others.len() && items.iter().zip(others).all(|(item, other)| equals(item, other))
        }
        (Tree::Object(members), Value::Object(others)) => {
            let is_there = |(name, member): &Member<'_>| others.get(&**name).is_some_and(|other| equals(member, other));
            members.len() == others.len() && members.iter().all(is_there)
        }
        _ => false,
    }
}

impl JsonNumber for &Number<'_> {
    fn as_u64(&self) -> Option<u64> {
        self.text.parse().ok()
    }

    fn as_i64(&self) -> Option<i64> {
        self.text.parse().ok()
    }

    /// Returns the nearest finite double. A whole number just below `i64::MIN` stays below it, and is not rounded up.
    fn as_f64(&self) -> Option<f64> {
        let double = self.text.parse::<f64>().ok()?.clamp(f64::MIN, f64::MAX);
        let is_below_longs =
            self.text.len() == 20 && self.text.parse::<i128>().is_ok_and(|whole| whole < i64::MIN.into());
        Some(if is_below_longs { double.min((-(2_f64.powi(63))).next_down()) } else { double })
    }

    fn as_str(&self) -> Cow<'_, str> {
        Cow::Borrowed(&self.text)
    }

    fn to_number(&self) -> Cow<'_, serde_json::Number> {
        Cow::Owned(nearest(self))
    }

    fn is_integer(&self) -> bool {
        !self.text.contains(['.', 'e', 'E']) || Digits::parse(&self.text).is_some_and(|digits| digits.is_whole())
    }
}

pub(super) struct MeteredJson;

#[derive(Clone)]
pub(super) struct Metered<T>(pub(super) T);

impl Json for MeteredJson {
    type Node<'a> = Metered<&'a Tree<'a>>;
    type PreparedKey = String;
    type StringBuffer = ();
    const ACYCLIC: bool = true;

    fn prepare_key(key: &str) -> String {
        key.to_owned()
    }

    fn with_string_node<T>((): &mut (), string: &str, check: impl FnOnce(Self::Node<'_>) -> T) -> T {
        check(Metered(&Tree::String(string.into())))
    }
}

impl<'a> Node<'a, MeteredJson> for Metered<&'a Tree<'a>> {
    type Object = MeteredObject<'a>;
    type Array = Metered<&'a [Tree<'a>]>;
    type Number = &'a Number<'a>;

    fn as_object(&self) -> Option<Self::Object> {
        step(0);
        if let Tree::Object(members) = self.0 { Some(MeteredObject::new(members)) } else { None }
    }

    fn as_array(&self) -> Option<Self::Array> {
        step(0);
        if let Tree::Array(items) = self.0 { Some(Metered(items)) } else { None }
    }

    fn as_string(&self) -> Option<Cow<'a, str>> {
        let text = self.0.as_str();
        step(text.map_or(0, str::len));
        text.map(Cow::Borrowed)
    }

    fn as_number(&self) -> Option<Self::Number> {
        let number = if let Tree::Number(number) = self.0 { Some(number) } else { None };
        step(number.map_or(0, |number| number.text.len()));
        number
    }

    fn as_boolean(&self) -> Option<bool> {
        step(0);
        if let Tree::Bool(flag) = self.0 { Some(*flag) } else { None }
    }

    fn is_null(&self) -> bool {
        self.json_type() == JsonType::Null
    }

    fn json_type(&self) -> JsonType {
        step(0);
        match self.0 {
            Tree::Null => JsonType::Null,
            Tree::Bool(_) => JsonType::Boolean,
            Tree::Number(_) => JsonType::Number,
            Tree::String(_) => JsonType::String,
            Tree::Array(_) => JsonType::Array,
            Tree::Object(_) => JsonType::Object,
        }
    }

    fn equals_value(&self, expected: &Value) -> bool {
        equals(self.0, expected)
    }

    /// Copies the value for a validation error, and charges that error's cost. The library calls this for each error.
    fn to_value(&self) -> Cow<'a, Value> {
        step(ERROR_BYTES.get());
        Cow::Owned(rounded(self.0))
    }

    fn identity(&self) -> Option<NodeIdentity> {
        step(0);
        Some(NodeIdentity::new(std::ptr::from_ref(self.0).addr()))
    }
}

/// A JSON object for the validator, which builds an index of its members if it is wide and searched often.
/// `required` looks up each of its names, so scans alone would take quadratic time on a wide object.
pub(super) struct MeteredObject<'a> {
    members: &'a [Member<'a>],
    scans: Cell<usize>,
    index: OnceCell<HashMap<&'a str, &'a Tree<'a>>>,
}

impl<'a> MeteredObject<'a> {
    fn new(members: &'a [Member<'a>]) -> Self {
        Self { members, scans: Cell::new(0), index: OnceCell::new() }
    }

    fn scan(&self, key: &str) -> Option<&'a Tree<'a>> {
        self.scans.set(self.scans.get() + 1);
        step(key.len() + self.members.len() * (BYTES_PER_MEMBER + key.len() / BYTES_PER_VALUE));
        self.members.iter().find(|(name, _)| name == key).map(|(_, value)| value)
    }

    fn look_up(&self, key: &str) -> Option<&'a Tree<'a>> {
        let index = self.index.get_or_init(|| {
            step(self.members.iter().map(|(name, _)| name.len()).sum());
            self.members.iter().map(|(name, value)| (&**name, value)).collect()
        });
        step(key.len());
        index.get(key).copied()
    }
}

impl<'a> Object<'a, MeteredJson> for MeteredObject<'a> {
    type Node = Metered<&'a Tree<'a>>;
    type MemberName = &'a str;
    type MembersIter = Map<Iter<'a, Member<'a>>, fn(&'a Member<'a>) -> (&'a str, Self::Node)>;

    fn len(&self) -> usize {
        self.members.len()
    }

    fn get(&self, key: &String) -> Option<Self::Node> {
        let needs_index = self.members.len() > FEW_MEMBERS && self.scans.get() >= SCANS_BEFORE_INDEX;
        let found = if needs_index { self.look_up(key) } else { self.scan(key) };
        found.map(Metered)
    }

    fn members(&self) -> Self::MembersIter {
        self.members.iter().map(|(name, value)| {
            step(name.len().saturating_mul(NAME_WEIGHT.get()));
            (name, Metered(value))
        })
    }
}

impl<'a> Array<'a, MeteredJson> for Metered<&'a [Tree<'a>]> {
    type Node = Metered<&'a Tree<'a>>;
    type ElementsIter = Map<Iter<'a, Tree<'a>>, fn(&'a Tree<'a>) -> Self::Node>;

    fn len(&self) -> usize {
        self.0.len()
    }

    fn is_unique(&self) -> bool {
        let mut seen = HashSet::new();
        self.0.iter().all(|item| seen.insert(comparable(item)))
    }

    fn elements(&self) -> Self::ElementsIter {
        self.0.iter().map(|item| {
            step(0);
            Metered(item)
        })
    }
}
