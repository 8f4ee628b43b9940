//! A view of a value that counts how often the validator looks at it.
//!
//! `jsonschema` has no way to end a check early. So the view unwinds when the steps are used up. That runs no panic hook.

use crate::limits::{BYTES_PER_VALUE, STACK_BYTES, children, own_bytes};
use jsonschema::JsonType;
use jsonschema::json::{Array, Json, Node, NodeIdentity, Object, SerdeJson, cmp, unique};
use serde_json::{Map, Number, Value};
use std::borrow::Cow;
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// Most stack of a check. At each `$ref` the library looks through all that are open, so this bounds the time of a step, too.
const CHECK_STACK_BYTES: usize = 2 << 20;

thread_local! {
    /// Not in the view, because the library also makes views from nothing but a name.
    static STEPS_LEFT: Cell<usize> = const { Cell::new(0) };
    static ERROR_BYTES: Cell<usize> = const { Cell::new(0) };
    static NAME_WEIGHT: Cell<usize> = const { Cell::new(1) };
}

/// The payload of the unwinding.
struct Exhausted;

/// Returns the result of `check`; `None` if it needs more steps or stack. Each error that it makes counts as a text of
/// `error_bytes`, and each byte of the name of a member counts `name_weight` times. Call this on the deep stack.
pub(super) fn within<T>(steps: usize, error_bytes: usize, name_weight: usize, check: impl FnOnce() -> T) -> Option<T> {
    STEPS_LEFT.set(steps);
    ERROR_BYTES.set(error_bytes);
    NAME_WEIGHT.set(name_weight);
    match catch_unwind(AssertUnwindSafe(check)) {
        Err(panic) if !panic.is::<Exhausted>() => resume_unwind(panic),
        result => result.ok(),
    }
}

/// Takes a step over so many bytes of text.
pub(super) fn step(bytes: usize) {
    let has_stack = stacker::remaining_stack().is_none_or(|left| left > STACK_BYTES - CHECK_STACK_BYTES);
    match STEPS_LEFT.get().checked_sub(1 + bytes / BYTES_PER_VALUE) {
        Some(left) if has_stack => STEPS_LEFT.set(left),
        _ => resume_unwind(Box::new(Exhausted)),
    }
}

fn step_through(value: &Value) {
    step(size_of::<Value>() + own_bytes(value));
    children(value).for_each(step_through);
}

pub(super) struct MeteredJson;

#[derive(Clone)]
pub(super) struct Metered<T>(pub(super) T);

impl Json for MeteredJson {
    type Node<'a> = Metered<&'a Value>;
    type PreparedKey = String;
    type StringBuffer = ();
    const ACYCLIC: bool = true;

    fn prepare_key(key: &str) -> String {
        key.to_owned()
    }

    fn with_string_node<T>((): &mut (), string: &str, check: impl FnOnce(Self::Node<'_>) -> T) -> T {
        check(Metered(&string.into()))
    }
}

impl<'a> Node<'a, MeteredJson> for Metered<&'a Value> {
    type Object = Metered<&'a Map<String, Value>>;
    type Array = Metered<&'a [Value]>;
    type Number = &'a Number;

    fn as_object(&self) -> Option<Self::Object> {
        step(0);
        self.0.as_object().map(Metered)
    }

    fn as_array(&self) -> Option<Self::Array> {
        step(0);
        self.0.as_array().map(|items| Metered(&items[..]))
    }

    fn as_string(&self) -> Option<Cow<'a, str>> {
        let text = self.0.as_str();
        step(text.map_or(0, str::len));
        text.map(Cow::Borrowed)
    }

    fn as_number(&self) -> Option<&'a Number> {
        step(0);
        self.0.as_number()
    }

    fn as_boolean(&self) -> Option<bool> {
        step(0);
        self.0.as_bool()
    }

    fn is_null(&self) -> bool {
        self.json_type() == JsonType::Null
    }

    fn json_type(&self) -> JsonType {
        step(0);
        Node::<SerdeJson>::json_type(&self.0)
    }

    fn equals_value(&self, expected: &Value) -> bool {
        step_through(expected);
        cmp::equal(self.0, expected)
    }

    /// The library calls this for each error.
    fn to_value(&self) -> Cow<'a, Value> {
        step(ERROR_BYTES.get());
        step_through(self.0);
        Cow::Borrowed(self.0)
    }

    fn identity(&self) -> Option<NodeIdentity> {
        step(0);
        Node::<SerdeJson>::identity(&self.0)
    }
}

impl<'a> Object<'a, MeteredJson> for Metered<&'a Map<String, Value>> {
    type Node = Metered<&'a Value>;
    type MemberName = &'a str;
    type MembersIter = Box<dyn Iterator<Item = (&'a str, Self::Node)> + 'a>;

    fn len(&self) -> usize {
        self.0.len()
    }

    fn get(&self, key: &String) -> Option<Self::Node> {
        step(key.len());
        self.0.get(key).map(Metered)
    }

    fn members(&self) -> Self::MembersIter {
        let members = self.0.iter().inspect(|(name, _)| step(name.len().saturating_mul(NAME_WEIGHT.get())));
        Box::new(members.map(|(name, value)| (&**name, Metered(value))))
    }
}

impl<'a> Array<'a, MeteredJson> for Metered<&'a [Value]> {
    type Node = Metered<&'a Value>;
    type ElementsIter = Box<dyn Iterator<Item = Self::Node> + 'a>;

    fn len(&self) -> usize {
        self.0.len()
    }

    fn is_unique(&self) -> bool {
        self.0.iter().for_each(step_through);
        unique::is_unique(self.0)
    }

    fn elements(&self) -> Self::ElementsIter {
        Box::new(self.0.iter().inspect(|_| step(0)).map(Metered))
    }
}
