//! Requests for API keys: bodies of our own.

use super::shape::Shape::{Integer, List, Map, Text};
use super::shape::{Type, always, names, sometimes};
use registrar_access::Action;

pub(crate) fn actions() -> Vec<&'static str> {
    names(Action::ALL, Action::name)
}

pub(crate) static KEY_REQUEST: Type = Type {
    name: "KeyRequest",
    meaning: "A key to create. Other members are refused.",
    members: &[
        always("principal", Text, "The name of the principal, without `key:`."),
        sometimes("roles", List(&Text), "Grants such as `developer=orders-*`."),
        sometimes("groups", List(&Text), "The groups of the principal, without `key:`."),
        sometimes("attributes", Map(&Text), "The tags of the principal in own policies."),
        sometimes("description", Text, "What the key is for."),
        sometimes("expiresInSeconds", Integer(1), "The lifetime; unlimited if absent."),
    ],
};

pub(crate) static ROTATION: Type = Type {
    name: "KeyRotation",
    meaning: "How to rotate a key. Other members are refused.",
    members: &[
        sometimes("graceSeconds", Integer(0), "How long the old secret stays valid; 0 if absent."),
        sometimes("expiresInSeconds", Integer(1), "The lifetime from now; the key keeps its end if absent."),
    ],
};
