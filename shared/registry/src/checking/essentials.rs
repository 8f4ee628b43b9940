//! Compares a new schema with the *essentials* of a long Avro version: its text without documentation and custom
//! properties. They are cached by the hash in the version's row, so that a transitive check need not read the version.

use super::compare::ComparisonRules;
use crate::reading::ContentReader;
use crate::schema::{Candidate, Essentials, ReferenceCache};
use crate::{LIGHT_BYTES, Registry, RegistryError};
use registrar_formats::{Budget, avro};
use registrar_model::{ContextName, SchemaContent, SchemaType};
use registrar_store::VersionRow;
use std::sync::Arc;

impl Registry {
    /// Returns the essentials of a version, or `None` unless it is a long Avro schema. If they are not cached, this
    /// fills the row through `reader`.
    pub(super) async fn essentials_of(
        &self,
        context: &ContextName,
        row: &mut VersionRow,
        reader: &mut ContentReader,
    ) -> Result<Option<Arc<Essentials>>, RegistryError> {
        if let Some(cached) = self.schemas.essentials.get(&row.hash) {
            // The comparison may be as long as without the cache.
            self.admit(cached.whole_bytes).await;
            return Ok(Some(cached));
        }

        reader.fill(&self.store, context, row).await?;
        let is_long = |whole: &&SchemaContent| whole.text.len() > LIGHT_BYTES.max(self.settings.long_work_bytes);
        let Some(whole) = row.content.as_ref().filter(|whole| whole.schema_type == SchemaType::Avro).filter(is_long)
        else {
            return Ok(None);
        };
        self.admit_content(whole, 0).await;
        let Some(text) = avro::essentials(&whole.text) else { return Ok(None) };

        let references = whole.references.clone();
        let content = SchemaContent { schema_type: SchemaType::Avro, text, references, metadata: None, rule_set: None };
        let essentials = Arc::new(Essentials { content, whole_bytes: whole.text.len() });
        self.schemas.essentials.insert(row.hash, Arc::clone(&essentials), essentials.memory());
        Ok(Some(essentials))
    }

    /// Returns whether the candidate is compatible with the version that has these essentials. If not, the caller
    /// compares the whole version, whose text the messages quote.
    pub(super) async fn is_essentially_compatible(
        &self,
        context: &ContextName,
        candidate: &Candidate,
        essentials: &Essentials,
        rules: ComparisonRules,
        references: &mut ReferenceCache,
        budget: &mut Budget,
    ) -> Result<bool, RegistryError> {
        let stored = self.stored_with(context, &essentials.content, references).await;
        let (old, bytes) = match stored.and_then(|stored| Ok((stored.schema()?, stored.form.bytes()))) {
            Ok(parsed) => parsed,
            Err(RegistryError::InvalidSchema(_)) => return Ok(false),
            Err(error) => return Err(error),
        };

        // A check ends at its first conflict, so only one version is read twice, and that costs no steps.
        let mut left = *budget;
        left.spend_copying(essentials.whole_bytes.saturating_sub(essentials.content.text.len()))?;
        left.spend_reading(bytes)?;
        let is_compatible = rules.finds_compatible(&mut left, candidate.schema()?, &old)?;
        if is_compatible {
            *budget = left;
        }
        Ok(is_compatible)
    }
}
