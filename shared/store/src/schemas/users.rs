//! Reads the subjects that use a schema id, page by page.

use super::key::{schema_pk, usage_prefix, usages_of};
use super::usage::Usage;
use crate::protocol::key::Key;
use crate::protocol::names::RangeReader;
use crate::{Store, StoreError};
use registrar_model::{ContextName, NamePattern, SchemaId, Subject, Version};

/// Reads the subjects that use a schema id, page by page.
#[derive(Debug)]
pub struct UsageReader {
    context: ContextName,
    names: RangeReader,
}

impl UsageReader {
    /// Creates a reader of the subjects that use `id`, match `among` and sort after `after`. `expected` estimates how
    /// many of them the caller will take. Nothing is read yet.
    pub fn new(
        context: &ContextName,
        id: SchemaId,
        among: &[NamePattern],
        after: Option<&Subject>,
        expected: usize,
    ) -> Self {
        let after = after.map(|after| Key::Usage(after.clone(), id, Version::MAX).sk());
        let keys = among.iter().map(|names| NamePattern::Prefix(usages_of(names)));
        Self { context: context.clone(), names: RangeReader::new(schema_pk(context, id), keys, after, expected) }
    }

    /// Reads the next `count` subjects that use the schema id, each with its most recently written version that has the
    /// id. A shorter result means that none follow.
    pub async fn take(&mut self, store: &Store, count: usize) -> Result<Vec<Usage>, StoreError> {
        let mut users = Vec::new();
        while users.len() < count {
            self.names.fill(store).await?;
            let Some(first) = self.names.ready.pop_front() else { break };
            let same = usage_prefix(&Usage::decode(&self.context, &first)?.subject);
            let next = || self.names.ready.pop_front_if(|next| next.sort_key().starts_with(&same));
            let items: Vec<_> = std::iter::once(first).chain(std::iter::from_fn(next)).collect();
            users.extend(store.written_last(&self.context, &items).await?);
        }
        Ok(users)
    }
}
