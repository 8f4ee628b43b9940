//! Hints, which are written before the change that makes them true: that a schema may refer to a version, and that a
//! namespace has resources.

use crate::items::Target;
use crate::key::Key;
use crate::table::Change;
use crate::{ProtocolStep, Store, StoreError};
use futures_util::future::try_join_all;
use registrar_model::{ContextName, SchemaId};

impl Store {
    /// Notes that the schema `id` may come to refer to each target. Idempotent, and harmless if the registration fails:
    /// a reader of a hint verifies it.
    pub async fn put_referrers(
        &self,
        context: &ContextName,
        id: SchemaId,
        targets: &[Target],
    ) -> Result<(), StoreError> {
        if !self.enabled(ProtocolStep::ReferrerHint) {
            return Ok(());
        }
        let puts = targets.iter().map(|target| {
            self.put_hint(Key::Referrer {
                target: target.subject.clone(),
                version: target.version,
                context: context.clone(),
                id,
            })
        });
        try_join_all(puts).await.map(drop)
    }

    /// Notes that a namespace may come to have resources. Idempotent; an empty one does no harm.
    pub async fn put_namespace(&self, namespace: &str) -> Result<(), StoreError> {
        if !self.enabled(ProtocolStep::NamespaceHint) {
            return Ok(());
        }
        self.put_hint(Key::Namespace(namespace.to_owned())).await
    }

    async fn put_hint(&self, key: Key) -> Result<(), StoreError> {
        self.update(key, Change::Put(Vec::new()), None).await?;
        Ok(())
    }
}
