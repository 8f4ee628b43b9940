//! The hint that a namespace has resources, which is written before the change that makes it true.

use crate::protocol::key::Key;
use crate::table::Change;
use crate::{ProtocolStep, Store, StoreError};

impl Store {
    /// Adds a namespace to the list of namespaces, before a resource is created in it. The call can be repeated, and a
    /// listed namespace that never gets a resource does no harm.
    pub async fn put_namespace(&self, namespace: &str) -> Result<(), StoreError> {
        if self.enabled(ProtocolStep::NamespaceHint) {
            self.update(Key::Namespace(namespace.to_owned()), Change::Put(Vec::new()), None).await?;
        }
        Ok(())
    }
}
