//! Validates a parsed schema, for example that its types resolve (rest-api.md §6.1 C6, §7.5).

use super::candidate::Candidate;
use super::incoming_schema::IncomingSchema;
use super::reference_cache::ReferenceCache;
use crate::protocol::SubjectState;
use crate::reading::ContentReader;
use crate::{Registry, RegistryError};

impl Registry {
    /// Validates a parsed schema: its types must resolve, and `validateFields` adds the strict checks. An import is not
    /// validated. A schema that only earlier releases accepted still passes if its context already has it, or if its
    /// subject has another such schema.
    pub(crate) async fn validate_schema(
        &self,
        incoming: &IncomingSchema,
        candidate: &Candidate,
        state: &SubjectState,
    ) -> Result<(), RegistryError> {
        if state.mode().takes_ids() {
            return Ok(());
        }
        let strict = state.effective(&self.settings).validate_fields;
        let Err(error) = candidate.form.validate(strict) else { return Ok(()) };
        if candidate.schema()?.is_only_tolerated(strict) && Box::pin(self.has_precedent(candidate, state)).await? {
            return Ok(());
        }
        Err(incoming.unsound(error.to_string()))
    }

    /// Whether the context already has this schema, or the subject has a version that only earlier releases accepted as
    /// valid. Successors of such a version usually keep its ids and references. This is rare, so it may read every
    /// version.
    async fn has_precedent(&self, candidate: &Candidate, state: &SubjectState) -> Result<bool, RegistryError> {
        let context = state.subject.context();
        if self.store.fingerprint(context, candidate.keys().hash).await?.is_some() {
            return Ok(true);
        }
        let mut references = ReferenceCache::default();
        let mut rows = self.store.versions(&state.subject).await?;
        rows.reverse();
        let mut reader = ContentReader::for_history(context, &rows);
        for mut row in rows {
            reader.fill(&self.store, context, &mut row).await?;
            let Some(content) = row.content.filter(|old| old.schema_type == candidate.content.schema_type) else {
                continue;
            };
            match self.stored_with(context, &content, &mut references).await.and_then(|stored| stored.schema()) {
                Ok(schema) if schema.is_only_tolerated(false) => return Ok(true),
                // An import may have stored a text that cannot be read at all.
                Ok(_) | Err(RegistryError::InvalidSchema(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(false)
    }
}
