//! Finds what a registration changes in its subject beside the schema: its references, and the metadata and
//! rules that it had before a delete.

use super::exposures::RegistryRules;
use super::subject_check::SubjectCheck;
use crate::files::text::LinkedSchema;
use crate::project::config::contract::VERSION_PROPERTY;
use registrar_client::Failure;
use registrar_client::view::{Rules, rule_name};
use registrar_explain::judge::{Overreach, Problem};
use registrar_formats::succession::Availability;
use registrar_model::{Metadata, SchemaType};

/// Returns the parts of `deleted`, in words, that a version with the `expected` metadata and rules lacks. A part that
/// is `sent` replaces the former one on purpose.
fn lost_parts(deleted: &Rules, sent: &Rules, expected: &Rules) -> Vec<String> {
    let mut lost = Vec::new();
    if sent.rule_set.is_none() {
        let rules = deleted.all().filter(|rule| expected.namesake(rule).is_none());
        lost.extend(rules.map(|rule| format!("the rule {}", rule_name(rule))));
    }

    let kept = expected.metadata.clone().unwrap_or_default();
    let has_more = |metadata: &Metadata| {
        metadata.properties.keys().any(|name| name.as_str() != VERSION_PROPERTY && !kept.properties.contains_key(name))
            || metadata.tags.keys().any(|path| !kept.tags.contains_key(path))
    };
    if sent.metadata.is_none() && deleted.metadata.as_ref().is_some_and(has_more) {
        lost.push("its metadata".to_owned());
    }
    lost
}

impl SubjectCheck<'_> {
    /// Returns the problems of what the registration of `new` would do beside adding a schema.
    pub(super) async fn find_overreach(
        &self,
        new: &LinkedSchema,
        rules: Option<&RegistryRules>,
    ) -> Result<Vec<Problem>, Failure> {
        let mut found = Vec::new();
        let may_embed = self.settings.inline == Some(true) || self.neighbourhood.keeps_references;
        match &self.state.latest_response {
            Ok(Some(latest))
                if !latest.typed.references.is_empty() && new.own.schema_type == SchemaType::Avro && !may_embed =>
            {
                found = Overreach::references_lost(&latest.typed.schema, &new.own.text);
            }
            Ok(None) if self.neighbourhood.predecessor.is_none() => found.extend(self.find_lost_contract(rules).await?),
            _ => {}
        }
        Ok(found.into_iter().map(Problem::Target).collect())
    }

    /// Returns the problem of a deleted subject that would come back without its metadata or rules.
    async fn find_lost_contract(&self, rules: Option<&RegistryRules>) -> Result<Option<Overreach>, Failure> {
        let versions = self.state.versions(self.client, self.state.level(&self.settings)).await?;
        let deleted = versions.read.first().filter(|newest| newest.availability == Availability::Deleted);
        let Some((deleted, rules)) = deleted.zip(rules) else { return Ok(None) };

        let lost = lost_parts(&deleted.rules, &self.settings.own_rules()?, &rules.expected);
        Ok((!lost.is_empty()).then(|| Overreach::contract_lost(&self.state.asked, &lost.join(" and "))))
    }
}
