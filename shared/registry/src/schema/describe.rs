//! Parses a stored schema to derive what the repair of a table needs when the row of its version is lost.

use super::candidate::{content_keys, keys_of};
use super::references::pointers;
use crate::{Registry, RegistryError};
use futures_util::future::BoxFuture;
use registrar_model::{ContextName, SchemaContent};
use registrar_store::{ContentKeys, RowDescriber, StoreError, Target};

impl RowDescriber for Registry {
    fn describe<'a>(
        &'a self,
        context: &'a ContextName,
        content: &'a SchemaContent,
    ) -> BoxFuture<'a, Result<(ContentKeys, Vec<Target>), StoreError>> {
        Box::pin(async move {
            let registry = self.clone().with_store(|store| store.for_step());
            let keys = match registry.stored(context, content).await.and_then(|stored| stored.schema()) {
                Ok(schema) => content_keys(&schema, content),
                Err(RegistryError::Store(error)) if !matches!(error, StoreError::Broken(_)) => return Err(error),
                // What it refers to is damaged too. Its id stays readable, but a lookup may miss it.
                Err(_) => keys_of(&content.text, content),
            };
            let targets = pointers(context, &content.references).into_iter();
            Ok((keys, targets.map(|(subject, version)| Target { subject, version }).collect()))
        })
    }
}
