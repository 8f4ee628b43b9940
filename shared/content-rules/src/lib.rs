//! Checks schemas against content rules, such as naming conventions and required fields
//! (`docs/guides/content-rules.md`). Pure computation.
//!
//! Rules and schemas both come from clients. So all work is counted in steps, which makes a verdict independent of the
//! machine, and everything that recurses has a bound and runs on a stack of its own.
//!
//! | to change | look in |
//! |---|---|
//! | a type of rule: its `config`, its demand | `check.rs`; `cel_rule.rs`, `lint.rs`, `json_schema/` |
//! | what rules see of a schema | `view.rs`, and `view_json.rs` for CEL and JSON Schema |
//! | the order of rules, and what follows if one has no verdict | `evaluation.rs` |
//! | a preset | `presets.rs` |
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod cel_meter;
mod cel_rule;
mod check;
mod config;
mod evaluation;
mod input;
mod json_schema;
mod lint;
mod pattern;
mod presets;
mod view;
mod view_json;
mod violation;

pub use evaluation::{RuleResults, evaluate, verify};
pub use input::RuleInput;
pub use lint::{ReviewedChange, checks_for};
pub use presets::{PRESETS, Preset};
pub use violation::Violation;
