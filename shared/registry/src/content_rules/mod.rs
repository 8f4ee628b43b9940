//! Content rules (`docs/guides/content-rules.md`): `manage` keeps them, `enforce` applies them to a schema.

mod affected_imports;
mod enforce;
mod error;
mod manage;
mod review;

pub use error::ContentRuleError;
