//! The OpenAPI 3.1 document, which is made of the route table, the tables of requests and the types of `registrar-api`.
//!
//! `docs/reference/openapi.json` is the document as it is served. A test compares it with the result of [`document`] and says how to
//! write it anew. Nothing is made while the server runs.

mod prose;
mod render;
mod schemas;

pub use render::document;

/// The document as served and checked in.
pub const DOCUMENT: &str = include_str!("../../../../docs/reference/openapi.json");

#[cfg(test)]
mod tests;
