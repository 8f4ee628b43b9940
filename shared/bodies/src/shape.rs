//! Describes the members of request bodies and the types of parameters. `docs/reference/openapi.json` is made from
//! these descriptions, and messages about a body of the wrong shape have their names. They convert and check no value.

/// The type of a JSON value or of a parameter, as the OpenAPI document describes it.
pub enum Shape {
    /// Any string.
    Text,
    /// One of the strings that the function returns.
    Choice(fn() -> Vec<&'static str>),
    /// A whole number of 32 bits, with a lower bound that only the OpenAPI document uses.
    Integer(i32),
    /// A time, as a 64-bit number of milliseconds since 1970.
    Time,
    /// `true` or `false`.
    Flag,
    /// An array whose items all have this shape.
    List(&'static Self),
    /// An object with any members, all of one shape.
    Map(&'static Self),
    /// A JSON value of any type.
    Any,
    /// A JSON object of this request type.
    Object(&'static Type),
    /// A JSON object of a type in the crate `registrar-api`, given by that type's constant `NAME`.
    Named(&'static str),
}

/// The description of a JSON object type that occurs only in request bodies.
pub struct Type {
    /// The type's name in the OpenAPI document, and in error messages about a body of the wrong shape.
    pub name: &'static str,
    /// The type's description in the OpenAPI document.
    pub meaning: &'static str,
    /// The members that a request may have.
    pub members: &'static [Member],
}

/// The declaration of one member of a JSON object in a request body, with its description for the OpenAPI document.
pub struct Member {
    /// The member's key in the JSON object.
    pub name: &'static str,
    /// The type of the member's value.
    pub shape: Shape,
    /// Whether the member may be missing or `null`.
    pub presence: Presence,
    /// The member's description in the OpenAPI document.
    pub meaning: &'static str,
}

/// Whether a member of a JSON object is required, optional or nullable.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    /// The member is required.
    Always,
    /// The member may be missing, but is not `null`.
    Sometimes,
    /// The member may be missing or `null`.
    Nullable,
}

/// Returns the name of each constant of an enum, for a `Shape::Choice`.
pub fn names<T: Copy>(constants: &[T], name: fn(T) -> &'static str) -> Vec<&'static str> {
    constants.iter().copied().map(name).collect()
}

/// Declares a required member of a JSON object.
pub const fn always(name: &'static str, shape: Shape, meaning: &'static str) -> Member {
    Member { name, shape, presence: Presence::Always, meaning }
}

/// Declares a member of a JSON object that may be missing, but is not documented as nullable.
pub const fn sometimes(name: &'static str, shape: Shape, meaning: &'static str) -> Member {
    Member { name, shape, presence: Presence::Sometimes, meaning }
}

/// Declares a member of a JSON object that may be missing or `null`.
pub const fn nullable(name: &'static str, shape: Shape, meaning: &'static str) -> Member {
    Member { name, shape, presence: Presence::Nullable, meaning }
}

impl Shape {
    /// Whether this shape is a 32-bit integer. `Shape::Time`, which has 64 bits, does not count.
    pub fn is_number(&self) -> bool {
        matches!(self, Self::Integer(_))
    }
}
