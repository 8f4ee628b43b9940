//! The request for a context.

use super::shape::Shape::Text;
use super::shape::{Type, always, nullable};

pub(crate) static CONTEXT_REQUEST: Type = Type {
    name: "ContextCreateRequest",
    meaning: "A context to create or to describe.",
    members: &[
        always("name", Text, "The name, with or without its dot."),
        nullable("description", Text, "The description."),
    ],
};
