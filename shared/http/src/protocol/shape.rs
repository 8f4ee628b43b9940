//! The shapes of values, as data. `docs/reference/openapi.json` is made from them, and messages about a body of the
//! wrong shape have their names. They convert and check no value: the readers of each feature do that for bodies, and
//! handlers for parameters.

/// A JSON value, or the text of a parameter.
pub(crate) enum Shape {
    /// Any text.
    Text,
    /// One of these texts.
    Choice(fn() -> Vec<&'static str>),
    /// A whole number of 32 bits, with the lower bound that the document names. The handler checks the bound.
    Integer(i32),
    /// Milliseconds since 1970.
    Time,
    /// `true` or `false`.
    Flag,
    /// Texts of one kind in order.
    List(&'static Self),
    /// An object with any members, all of one shape.
    Map(&'static Self),
    /// Anything.
    Any,
    /// An object of this type.
    Object(&'static Type),
    /// An object of the type of `registrar-api` that has this `NAME`.
    Named(&'static str),
}

/// An object that only requests have.
pub(crate) struct Type {
    /// The name. Messages about a request of the wrong shape have the same name.
    pub(crate) name: &'static str,
    /// What the object is, in a sentence.
    pub(crate) meaning: &'static str,
    pub(crate) members: &'static [Member],
}

/// A member of an object.
pub(crate) struct Member {
    pub(crate) name: &'static str,
    pub(crate) shape: Shape,
    pub(crate) presence: Presence,
    /// What it means, in a sentence.
    pub(crate) meaning: &'static str,
}

/// Whether a member is there.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Presence {
    /// Always.
    Always,
    /// If it has a value.
    Sometimes,
    /// It may be missing, and it may be `null`.
    Nullable,
}

/// The names of constants.
pub(crate) fn names<T: Copy>(constants: &[T], name: fn(T) -> &'static str) -> Vec<&'static str> {
    constants.iter().copied().map(name).collect()
}

/// A member that is always there.
pub(crate) const fn always(name: &'static str, shape: Shape, meaning: &'static str) -> Member {
    Member { name, shape, presence: Presence::Always, meaning }
}

/// A member that may be missing.
pub(crate) const fn sometimes(name: &'static str, shape: Shape, meaning: &'static str) -> Member {
    Member { name, shape, presence: Presence::Sometimes, meaning }
}

/// A member that may be missing or `null`.
pub(crate) const fn nullable(name: &'static str, shape: Shape, meaning: &'static str) -> Member {
    Member { name, shape, presence: Presence::Nullable, meaning }
}
