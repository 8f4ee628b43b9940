//! Refuses a new version in which a field that stays is no longer encrypted (`docs/guides/field-encryption.md`).
//!
//! A producer that registers its own schema sends no rules, and inherits those of the latest version. Without its tags,
//! it would end the encryption for every producer of the topic.

use super::registration::Registration;
use crate::retry::Abort;
use crate::{Registry, RegistryError};
use registrar_contracts::{Contract, EncryptionRule, encryption_rules, find_ended_encryption};
use registrar_formats::Schema;
use registrar_model::SchemaContent;

/// The most fields that a refusal describes.
const MAX_DESCRIBED: usize = 20;
const WAY_THROUGH: &str = "{remedy: 'If plain text is intended, register this version with allowPlain=true; \
     `registrar why` prints the commands'}";

fn contract<'a>(schema: &'a Schema, content: &'a SchemaContent) -> Contract<'a> {
    Contract { metadata: content.metadata.as_ref(), rule_set: content.rule_set.as_ref(), ..Contract::new(schema, &[]) }
}

fn describe(sentence: &str) -> String {
    format!("{{errorType:'ENCRYPTION_ENDS', description:'{sentence}', additionalInfo:''}}")
}

impl Registry {
    /// Refuses a version that ends the encryption of a field, or for which that cannot be ruled out. It must have its
    /// inherited metadata and rules already.
    pub(super) async fn refuse_plain_text(&self, registration: &Registration<'_>) -> Result<(), Abort> {
        let Registration { state, candidate, incoming, options, latest, .. } = registration;
        let is_exempt = options.allow_plain || state.mode().takes_ids() || self.settings.exact_confluent;
        let Some(latest) = latest.as_ref().filter(|_| !is_exempt) else { return Ok(()) };
        if !encryption_rules(latest.rule_set.as_ref()).iter().any(EncryptionRule::runs_anywhere) {
            return Ok(());
        }

        let old_schema = Box::pin(self.stored(state.subject.context(), latest)).await?.schema()?;
        let new = contract(candidate.schema()?, &candidate.content);
        let mut messages = match find_ended_encryption(contract(&old_schema, latest), new) {
            Ok(ended) if ended.is_empty() => return Ok(()),
            Ok(ended) if self.sees(&state.subject) => {
                ended.iter().take(MAX_DESCRIBED).map(|hazard| describe(&hazard.message)).collect()
            }
            Ok(_) => vec![describe("A field would no longer be encrypted; the details need readSubject.")],
            Err(why) => vec![describe(&format!("The encrypted fields cannot be compared, because {why}."))],
        };
        messages.push(WAY_THROUGH.to_owned());

        self.confirm_unchanged(state).await?;
        self.confirm_latest(&incoming.resolved).await?;
        Err(RegistryError::Incompatible(state.subject.clone(), messages).into())
    }
}
