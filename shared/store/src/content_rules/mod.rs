//! Stores the content rules, which registered schemas must satisfy, as part of the registry-wide settings.

mod codec;
pub(crate) mod invariants;
pub(crate) mod item;
