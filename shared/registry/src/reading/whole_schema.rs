//! Reads a schema together with the texts of all schemas that it refers to, as encoding or decoding a message needs.

use crate::schema::{ReferenceCache, broken};
use crate::{Forbidden, IdQuery, Registry, RegistryError, VersionOptions};
use registrar_access::{Action, Resource};
use registrar_formats::NamedText;
use registrar_model::{ContextName, Guid, SchemaContent, SchemaId, Subject, VersionSpec};

/// Names a stored schema by its id, its guid, or a subject and version.
#[derive(Clone, Debug)]
pub enum SchemaAddress {
    /// Names a schema by its id, with an optional subject or context in which to look for it, as in
    /// [`IdQuery::subject`].
    Id(SchemaId, Option<String>),
    /// Names a schema by its guid.
    Guid(Guid),
    /// Names a schema by a subject and one of its live versions.
    Version(Subject, VersionSpec),
}

/// A schema together with the texts of all schemas that it refers to.
#[derive(Clone, Debug)]
pub struct WholeSchema {
    /// The schema's id in the context where it was found.
    pub id: SchemaId,
    /// The hash that identifies the schema in all contexts.
    pub guid: Guid,
    /// The schema's type, text, references, metadata and rules.
    pub content: SchemaContent,
    /// The texts of the schemas that this schema refers to, directly or not, with dependencies first.
    pub referenced: Vec<NamedText>,
}

impl Registry {
    /// Reads a schema by id, guid or version, with the texts of all schemas that it refers to. Besides the permission
    /// for the schema itself, the caller needs `readSubject` on each referenced subject.
    pub async fn whole_schema(&self, address: SchemaAddress) -> Result<WholeSchema, RegistryError> {
        match address {
            SchemaAddress::Id(id, subject) => self.whole_by_id(id, subject).await,
            SchemaAddress::Guid(guid) => {
                for (context, id) in self.ids_of_guid(guid).await? {
                    if let Some(schema) = self.store.schema(&context, id).await? {
                        return self.with_referenced(&context, id, guid, schema.content).await;
                    }
                }
                Err(RegistryError::SchemaIdNotFound(guid.to_string()))
            }
            SchemaAddress::Version(subject, version) => {
                self.require_permission(Action::ReadSubject, Resource::Subject(&subject))?;
                let found = self.version(&subject, version, &VersionOptions::default()).await?;
                self.with_referenced(found.subject.context(), found.id, found.guid, found.content).await
            }
        }
    }

    async fn whole_by_id(&self, id: SchemaId, subject: Option<String>) -> Result<WholeSchema, RegistryError> {
        let found = self.find_by_number(id, &IdQuery { subject, ..IdQuery::default() }).await?;
        self.with_referenced(found.scope.context(), id, found.schema.guid, found.schema.content).await
    }

    async fn with_referenced(
        &self,
        context: &ContextName,
        id: SchemaId,
        guid: Guid,
        content: SchemaContent,
    ) -> Result<WholeSchema, RegistryError> {
        let refusal = |details| broken(context, &content, details);
        let mut cache = ReferenceCache::default();
        let (referenced, is_readable) =
            Box::pin(self.texts_of(context, &content.references, &mut cache, refusal)).await?;
        if !is_readable {
            return Err(RegistryError::Forbidden(Forbidden {
                own_context: None,
                action: Action::ReadSubject,
                resource: None,
                grants: Vec::new(),
            }));
        }
        Ok(WholeSchema { id, guid, content, referenced })
    }
}
