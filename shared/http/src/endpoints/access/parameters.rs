//! The query parameters of `GET /x/explain`, which explains an access decision.

use super::bodies::actions;
use crate::protocol::parameters::{Parameter, text, texts};
use crate::protocol::shape::Shape;

pub(crate) static ACTION: Parameter =
    Parameter { name: "action", shape: Shape::Choice(actions), meaning: "The action; `readServer` if absent." };
pub(crate) static RESOURCE: Parameter =
    text("resource", "A subject, or a context as `:.context:`; the registry if absent.");
pub(crate) static KEY_ID: Parameter =
    text("keyId", "The key whose permissions are explained, instead of the caller's.");
pub(crate) static PRINCIPAL: Parameter = text(
    "principal",
    "The principal whose permissions are explained, such as `jwt:corp:ann`. For `key:NAME`, each key of that name counts.",
);
pub(crate) static GROUP: Parameter = texts("group", "The groups of that principal, such as `jwt:corp:orders`.");
