//! Adds a namespace, such as a Kafka cluster, to the stored list of namespaces that have associated topics. The entry
//! is written before the first association commits, so a listed namespace may be empty.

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
