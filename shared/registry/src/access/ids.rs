//! Decides whether a caller may read a schema by its id. The permission comes from the id's context, or from a readable
//! subject that uses the schema.

use super::policy_filter::CANDIDATES;
use crate::response_cache::PermissionTest::{Forbid, Permit};
use crate::{HiddenId, Registry, RegistryError};
use registrar_access::{Action, EffectivePermissions, Resource};
use registrar_model::{ContextName, NamePattern, SchemaId, Subject};
use registrar_store::{StoreError, Usage};

/// How many of the subject patterns in a caller's grants are searched, at most, for a readable subject that has a
/// given schema id. Each costs one table read.
const MOST_PATTERNS: usize = 100;

fn reads_every_subject(permissions: &EffectivePermissions, context: &ContextName) -> bool {
    permissions.own.is_none() && permissions.candidates(context) == [NamePattern::ALL]
}

impl Registry {
    /// Checks that the caller may fetch schemas by id in this context. With `REGISTRAR_IDS_BY=subject`, only a policy's
    /// explicit `forbid` refuses here, and [`Registry::may_read_id`] decides once a subject with the id is known.
    pub(crate) fn demand_ids(&self, context: &ContextName) -> Result<(), RegistryError> {
        let resource = Resource::Context(context);
        let is_forbidden = || {
            self.permissions()
                .is_some_and(|permissions| self.ask(&permissions.effective, Forbid, Action::ReadById, resource))
        };
        if self.settings.ids_by_subject && !is_forbidden() {
            Ok(())
        } else {
            self.require_permission(Action::ReadById, resource)
        }
    }

    /// Whether the caller may read a schema that was found by its id. `usage` is a version with that id, as
    /// [`Registry::readable_usage`] has chosen it. A custom policy that permits `readById` needs no such version.
    pub(crate) fn may_read_id(&self, context: &ContextName, usage: Option<&Usage>) -> bool {
        let lacks_usage = self.settings.ids_by_subject
            && self.permissions().is_some_and(|permissions| {
                !usage.is_some_and(|usage| self.is_readable(usage))
                    && !self.ask(&permissions.effective, Permit, Action::ReadById, Resource::Context(context))
            });
        self.demand_ids(context).is_ok() && (!lacks_usage || self.deny(Action::ReadSubject, None).is_ok())
    }

    /// Whether the caller may read an id. Unlike [`Registry::may_read_id`], it searches for a readable subject itself.
    pub(crate) async fn is_id_readable(&self, context: &ContextName, id: SchemaId) -> Result<bool, StoreError> {
        if self.permissions().is_some_and(|permissions| reads_every_subject(&permissions.effective, context)) {
            return Ok(self.demand_ids(context).is_ok());
        }

        let usage = if self.settings.ids_by_subject { self.search_usages(context, id).await? } else { None };
        if self.may_read_id(context, usage.as_ref()) {
            return Ok(true);
        }
        if let Some(hidden) = self.store.any_usage(context, id).await? {
            self.note_hidden_id(id, hidden.subject);
        }
        Ok(false)
    }

    /// Records for the list of refusals that the caller was not given `id`, which `subject` uses.
    pub(crate) fn note_hidden_id(&self, id: SchemaId, subject: Subject) {
        if let Some(permissions) = self.permissions() {
            let grant = self.missing_grants(Action::ReadSubject, Resource::Subject(&subject)).into_iter().next();
            permissions.hidden_id.get_or_init(|| HiddenId { id, subject, grant });
        }
    }

    /// Whether the caller may learn the highest schema id of a context, which reveals how many schemas it has.
    pub(crate) fn may_count_ids(&self, context: &ContextName) -> bool {
        !self.settings.ids_by_subject
            || self.enforced().is_none_or(|permissions| reads_every_subject(permissions, context))
    }

    /// Chooses the subject and version that a response names for a schema id. That is `found` if the caller may read
    /// its subject, and otherwise another version with this id that the caller may read. If there is none, the result
    /// is `None`, or `found` if permissions are not enforced.
    pub(crate) async fn readable_usage(&self, id: SchemaId, found: Option<Usage>) -> Result<Option<Usage>, StoreError> {
        let Some(hidden) = found.as_ref().filter(|usage| !self.is_readable(usage)) else { return Ok(found) };
        let readable = Box::pin(self.search_usages(hidden.subject.context(), id)).await?;
        if self.enforced().is_some() {
            return Ok(readable);
        }
        Ok(readable.or(found))
    }

    async fn search_usages(&self, context: &ContextName, id: SchemaId) -> Result<Option<Usage>, StoreError> {
        let Some(permissions) = self.permissions().map(|permissions| &permissions.effective) else { return Ok(None) };
        self.cache_for_this_caller_only();
        let limit = if permissions.own.is_some() { CANDIDATES } else { 1 };
        for names in permissions.candidates(context).iter().rev().take(MOST_PATTERNS) {
            let usages = self.store.last_usages(context, id, names, limit).await?;
            if let Some(usage) = usages.into_iter().take(limit).find(|usage| self.is_readable(usage)) {
                return Ok(Some(usage));
            }
        }
        Ok(None)
    }

    fn is_readable(&self, usage: &Usage) -> bool {
        self.has_right(Action::ReadSubject, Resource::Subject(&usage.subject))
    }
}
