//! What content rules are applied to.

use crate::lint::ReviewedChange;
use registrar_formats::Schema;
use registrar_model::{SchemaContent, Subject};

/// The schema that content rules are applied to, with what they need to know about its registration.
#[derive(Clone, Copy, Debug)]
pub struct RuleInput<'a> {
    /// The subject under which the schema would be registered.
    pub subject: &'a Subject,
    /// The option `owner` in force for the subject.
    pub owner: Option<&'a str>,
    /// Whether the subject has no version yet, not even a soft-deleted one.
    pub is_first_version: bool,
    /// The schema's text, references, metadata and rule set, as they would be stored.
    pub content: &'a SchemaContent,
    /// The schema that the rules check, in parsed form.
    pub schema: &'a Schema,
    /// The lint warnings and data losses from comparing the schema with the subject's earlier versions. Only `Lint`
    /// rules use them.
    pub change: &'a ReviewedChange,
    /// Whether the schema is being registered with `force`, which turns the errors of a `Lint` rule into warnings if
    /// the rule has `allow_force`.
    pub is_forced: bool,
}
