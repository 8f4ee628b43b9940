//! Content rules (`docs/guides/content-rules.md`): `manage` keeps them, `enforce` applies them to a schema.

mod enforce;
mod error;
mod manage;

pub use error::ContentRuleError;
