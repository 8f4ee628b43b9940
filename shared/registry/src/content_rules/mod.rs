//! Content rules, which are checks that the operator sets for new schemas (`docs/guides/content-rules.md`). `manage`
//! stores them, and `enforce` applies them to a schema.

mod affected_imports;
mod enforce;
mod error;
mod manage;
mod patterns;
mod review;
mod trial;

pub use error::ContentRuleError;
pub use trial::RuleTrial;
