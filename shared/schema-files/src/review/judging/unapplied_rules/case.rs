//! `Case`, which finds the fields of one schema that a declared encryption rule leaves as plain text.

use crate::files::text::LinkedSchema;
use registrar_client::view::{ConfigRules, Rules};
use registrar_explain::hazards::{Contract, UnappliedRule, find_unapplied_rules};
use registrar_model::{Metadata, Rule};
use registrar_text::Command;

/// One schema with everything that decides which data contract rules it gets: the rules that are sent with it, and
/// those of the subject's configuration.
pub(super) struct Case<'a> {
    pub(super) schema: &'a LinkedSchema,
    /// The rules that are sent with the schema.
    pub(super) own: &'a Rules,
    pub(super) config: &'a ConfigRules,
    /// The metadata and rules that a new version of the schema would get, including inherited ones.
    pub(super) expected: &'a Rules,
    /// The metadata and rules that producers get. They differ from those of a new version (`expected`) only if the
    /// schema gets no new version.
    pub(super) in_force: &'a Rules,
    /// The command that gives the subject a new version of the schema, if it is known.
    pub(super) register: Option<&'a Command>,
}

impl Case<'_> {
    /// Returns the rules of `declared` that would encrypt a field which the rules `actual` leave as plain text.
    pub(super) fn unapplied(&self, declared: &Rules, actual: &Rules) -> Vec<(Rule, Vec<String>)> {
        let declared_rules = declared.client_encryption();
        let running_rules = actual.client_encryption();
        let are_all_running = declared_rules.iter().all(|rule| running_rules.contains(rule));
        if declared_rules.is_empty() || (are_all_running && actual.metadata == self.expected.metadata) {
            return Vec::new();
        }
        self.plain_fields(declared, self.expected.metadata.as_ref(), actual)
    }

    /// Returns each rule of `declared` with the fields that it would encrypt under the tags of `metadata`, and that the
    /// rules and tags of `actual` leave as plain text.
    pub(super) fn plain_fields(
        &self,
        declared: &Rules,
        metadata: Option<&Metadata>,
        actual: &Rules,
    ) -> Vec<(Rule, Vec<String>)> {
        // A schema that cannot be parsed or analysed has a report of its own.
        let Ok(schema) = self.schema.parsed() else { return Vec::new() };
        let contract = Contract::new(&schema, &[]);
        let wanted = Contract { metadata, ..contract.with_rules(declared) };
        let found = find_unapplied_rules(wanted, contract.with_rules(actual)).unwrap_or_default();
        found.into_iter().map(|UnappliedRule { rule, plain_fields }| (rule.clone(), plain_fields)).collect()
    }
}
