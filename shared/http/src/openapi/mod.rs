//! Generates the OpenAPI 3.1 document from the route table, the descriptions of request bodies and the types of
//! `registrar-api`.
//!
//! `docs/reference/openapi.json` is the document as it is served. A test compares it with the result of [`document`]
//! and says how to write it anew. Nothing is made while the server runs.

mod path_parameters;
mod prose;
mod render;
mod schemas;

pub use render::document;

#[cfg(test)]
mod tests;
