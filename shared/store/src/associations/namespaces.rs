//! The hint that a namespace has resources, which is written before the change that makes it true.

use crate::protocol::key::Key;
use crate::table::Change;
use crate::{ProtocolStep, Store, StoreError};

impl Store {
    /// Notes that a namespace may come to have resources. Idempotent; an empty one does no harm.
    pub async fn put_namespace(&self, namespace: &str) -> Result<(), StoreError> {
        if self.enabled(ProtocolStep::NamespaceHint) {
            self.update(Key::Namespace(namespace.to_owned()), Change::Put(Vec::new()), None).await?;
        }
        Ok(())
    }
}
