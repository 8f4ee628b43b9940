//! Fetches the schema that a Kafka record names by id or guid, with the context in which its references are resolved.

use crate::{Failure, RegistryClient, Transport, Whole, calls};
use registrar_api::SchemaString;
use registrar_model::{ContextName, Guid, SchemaId};

impl RegistryClient {
    /// Reads the schema of an id, in the context of `subject` if there is one.
    pub async fn schema_of_id(
        &self,
        id: SchemaId,
        subject: Option<&str>,
    ) -> Result<Whole<SchemaString<'static>>, Failure> {
        let mut found = self.schema(calls::schema_by_id(id.get()).with_each("subject", subject)).await?;
        found.typed.subject = found.typed.subject.or(subject.map(|name| name.to_owned().into()));
        Ok(found)
    }

    /// Reads the schema that has a guid, and the first id that the registry lists for it. That takes two requests,
    /// because the response by guid has neither the id nor the context.
    pub async fn schema_of_guid(
        &self,
        guid: Guid,
    ) -> Result<(Whole<SchemaString<'static>>, Option<SchemaId>), Failure> {
        let mut found = self.schema(calls::schema_by_guid(guid)).await?;
        let first = self.call(calls::ids_of_guid(guid)).await?.into_iter().next();
        let context = first.as_ref().and_then(|first| ContextName::parse_lenient(&first.context));
        found.typed.subject = context.map(|context| context.qualified().into());
        found.typed.guid = Some(guid.to_string().into());
        Ok((found, first.and_then(|first| SchemaId::new(first.id.into()))))
    }
}
