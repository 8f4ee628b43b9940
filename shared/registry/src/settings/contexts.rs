//! Lists, creates and deletes contexts, the namespaces of subjects (rest-api.md §2.2, §4.7). A context can have a
//! description, which Confluent's API lacks.

use super::SettingTarget;
use crate::audit_detail::{UNSET, shortened};
use crate::retry::Abort;
use crate::{ContextDescription, Registry, RegistryError};
use futures_util::future::try_join3;
use registrar_access::{Action, Resource};
use registrar_model::{ChangeKind, ContextName, JavaString, Subject, Update};
use registrar_store::{Effect, ProtocolStep, describe_context, remove_context};

/// The most bytes that the description of a context may have.
const MAX_DESCRIPTION_BYTES: usize = 4_096;

impl Registry {
    /// Lists the contexts that the caller may read, sorted by name, which puts the default context first.
    pub async fn contexts(&self) -> Result<Vec<ContextName>, RegistryError> {
        let mut contexts = self.all_contexts().await?;
        contexts.retain(|context| self.shows(Action::ReadContext, Resource::Context(context)));
        contexts.sort_by_cached_key(|context| JavaString(context.as_str().to_owned()));
        Ok(contexts)
    }

    /// Reads a context's description, and fails if the context does not exist. It does not find the default context.
    pub async fn context(&self, name: &ContextName) -> Result<ContextDescription, RegistryError> {
        let item = self.store.context(name).await?.ok_or_else(|| RegistryError::ContextNotFound(name.clone()))?;
        Ok(ContextDescription { name: name.clone(), description: item.description })
    }

    /// Creates a context other than the default one, or changes the description of an existing one.
    pub async fn create_context(
        &self,
        name: &ContextName,
        description: Update<String>,
    ) -> Result<ContextDescription, RegistryError> {
        self.require_permission(Action::ChangeContext, Resource::Context(name))?;
        let as_subject = Subject::new(name.clone(), "");
        if as_subject.check().is_err() {
            return Err(RegistryError::InvalidSubject(as_subject));
        }
        if matches!(&description, Update::Set(text) if text.len() > MAX_DESCRIPTION_BYTES) {
            return Err(RegistryError::DescriptionTooLong(MAX_DESCRIPTION_BYTES));
        }
        if description == Update::Keep
            && let Some(item) = self.store.context(name).await?
        {
            return Ok(ContextDescription { name: name.clone(), description: item.description });
        }
        let new = if let Update::Set(text) = &description { shortened(text) } else { UNSET.to_owned() };
        let write = || {
            self.commit_change(
                describe_context(name, &description),
                vec![Effect::new(&as_subject, ChangeKind::ContextDescribed).detailed(format!("description to {new}"))],
            )
        };
        self.retry("describe a context", write).await?;
        let description = if let Update::Set(text) = description { Some(text) } else { None };
        Ok(ContextDescription { name: name.clone(), description })
    }

    /// Deletes a context without versions; its settings stay. An unknown context counts as deleted.
    pub async fn delete_context(&self, name: &ContextName) -> Result<(), RegistryError> {
        self.retry("delete a context", || self.try_delete_context(name)).await
    }

    /// Makes one attempt to delete an empty context.
    ///
    /// No transaction can test that a context is empty. So this first raises the revision of the context's settings,
    /// which keeps running registrations from committing. It then checks that the context is empty, and removes the
    /// context's record. A later registration writes the new revision into that record, which makes the removal fail.
    async fn try_delete_context(&self, name: &ContextName) -> Result<(), Abort> {
        let target = SettingTarget::Context(Subject::new(name.clone(), ""));
        let record = async { Ok(self.store.context(name).await?) };
        let (record, settings, ()) = try_join3(record, self.scope_settings(&target), self.check_empty(name)).await?;
        let Some(record) = record else { return Ok(()) };
        let revision = settings.next_revision();
        if self.store.enabled(ProtocolStep::ContextMove) {
            self.change_scope(settings, Vec::new(), |_| {}).await?;
        }
        if self.store.enabled(ProtocolStep::ContextEmpty) {
            self.check_empty(name).await?;
        }
        let detail = record.description.map(|old| format!("description {} to {UNSET}", shortened(&old)));
        let effect = Effect { detail, ..Effect::new(&Subject::new(name.clone(), ""), ChangeKind::ContextDeleted) };
        self.commit_change(remove_context(name, revision), vec![effect]).await
    }

    /// The default context and all others, sorted.
    pub(crate) async fn all_contexts(&self) -> Result<Vec<ContextName>, RegistryError> {
        let mut contexts = vec![ContextName::default_context()];
        contexts.extend(self.store.contexts().await?.into_iter().filter(|context| !context.is_default()));
        Ok(contexts)
    }

    async fn check_empty(&self, name: &ContextName) -> Result<(), RegistryError> {
        if self.store.has_entry(name, |entry| entry.state.is_some()).await? {
            return Err(RegistryError::ContextNotEmpty(name.clone()));
        }
        Ok(())
    }
}
