//! Refuses a new version in which a field that stays is no longer encrypted (`docs/guides/field-encryption.md`).
//!
//! A producer that registers its own schema sends no rules, and inherits those of the latest version. Without its tags,
//! it would end the encryption for every producer of the topic.

use super::registration::Registration;
use crate::encryption::{contract, has_running_rule};
use crate::retry::Abort;
use crate::{ClientRules, Registry, RegistryError};
use registrar_contracts::{EncryptionRule, HazardKind, encryption_rules, find_ended_encryption, find_misspelt_tags};

/// The most fields that a refusal describes.
const MAX_DESCRIBED: usize = 20;
const WAY_THROUGH: &str = "{remedy: 'If plain text is intended, register this version with allowPlain=true; \
     `registrar why` prints the commands'}";

fn describe(kind: HazardKind, sentence: &str) -> String {
    format!("{{errorType:'{}', description:'{sentence}', additionalInfo:''}}", kind.name())
}

impl Registry {
    /// Refuses a version that ends the encryption of a field, or for which that cannot be ruled out, and one whose
    /// own rule misses a field by a spelling. It must have its inherited metadata and rules already.
    pub(super) async fn refuse_plain_text(&self, registration: &Registration<'_>) -> Result<(), Abort> {
        let Registration { request, state, candidate, incoming, options, latest, .. } = registration;
        let is_exempt = options.allow_plain || state.mode().takes_ids() || self.settings.exact_confluent;
        if is_exempt {
            return Ok(());
        }
        if options.client_rules == ClientRules::Skipped {
            self.refuse_new_version_without_rules(&state.subject, candidate.schema()?, &candidate.content)?;
        }

        let withdrawn = if latest.is_none() { Box::pin(self.last_latest_content(state)).await? } else { None };
        let old = match latest.as_ref().or(withdrawn.as_ref()).filter(|old| has_running_rule(old)) {
            Some(old) => Some((Box::pin(self.stored(state.subject.context(), old)).await?.schema()?, old)),
            None => None,
        };
        let sends_rule = encryption_rules(request.rule_set.as_ref()).iter().any(EncryptionRule::runs_in_clients);
        if old.is_none() && !sends_rule {
            return Ok(());
        }

        let old = old.as_ref().map(|(schema, content)| contract(schema, content));
        let new = contract(candidate.schema()?, &candidate.content);
        let mut found = old.map_or(Ok(Vec::new()), |old| find_ended_encryption(old, new));
        // A producer that inherits its rules is not stopped for a field that has never been encrypted.
        if found.as_ref().is_ok_and(Vec::is_empty) && sends_rule {
            found = Ok(find_misspelt_tags(old, new));
        }
        let mut messages = match found {
            Ok(found) if found.is_empty() => return Ok(()),
            Ok(found) if self.sees(&state.subject) => {
                found.iter().take(MAX_DESCRIBED).map(|hazard| describe(hazard.kind, &hazard.message)).collect()
            }
            Ok(found) => vec![describe(found[0].kind, "A field would not be encrypted; the details need readSubject.")],
            Err(why) => {
                vec![describe(
                    HazardKind::EncryptionEnds,
                    &format!("The encrypted fields cannot be compared, because {why}."),
                )]
            }
        };
        messages.push(WAY_THROUGH.to_owned());

        self.confirm_unchanged(state).await?;
        self.confirm_latest(&incoming.resolved).await?;
        Err(RegistryError::Incompatible(state.subject.clone(), messages).into())
    }
}
