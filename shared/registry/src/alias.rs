//! Aliases (rest-api.md §2.5): the configuration of a subject may name another subject, which then gets its requests.
//!
//! An operation finds the alias of its subject in the head, which it reads anyway. It then answers `Aliased` and does
//! nothing else. The caller asks again about the other subject, through [`Registry::without_aliases`]: one hop at most.

use crate::{Registry, RegistryError};
use registrar_model::{JavaString, Subject};
use registrar_store::{DirectoryEntry, Head};
use std::collections::BTreeMap;

/// Maps a subject to the subjects that are aliases of it.
pub(crate) type Aliases = BTreeMap<Subject, Vec<Subject>>;

impl Registry {
    /// Returns the error `Aliased` if the subject is an alias and this request follows aliases.
    pub(crate) fn check_alias(&self, subject: &Subject, head: &Head) -> Result<(), RegistryError> {
        match head.alias() {
            Some(alias) if self.follows_aliases => Err(RegistryError::Aliased(subject.alias_target(alias))),
            _ => Ok(()),
        }
    }

    /// Fails with `RegistryError::Aliased` if the subject is an alias and this request follows aliases. Unlike
    /// `check_alias`, it reads the subject's state from the table itself.
    pub(crate) async fn check_alias_of(&self, subject: &Subject) -> Result<(), RegistryError> {
        if !self.follows_aliases || subject.is_context() {
            return Ok(());
        }
        self.check_alias(subject, &self.store.head(subject).await?)
    }

    /// Replaces an "invalid schema" or "invalid subject" error with `Aliased` if the subject is an alias. The request
    /// may succeed for the alias's target, whose name may be allowed, and in whose context the references may resolve.
    pub(crate) async fn aliased_or(&self, subject: &Subject, error: RegistryError) -> RegistryError {
        if !matches!(error, RegistryError::InvalidSchema(_) | RegistryError::InvalidSubject(_)) {
            return error;
        }
        self.check_alias_of(subject).await.err().unwrap_or(error)
    }
}

/// Returns the subjects among `entries` that are aliases, grouped by the subject that they lead to.
pub(crate) fn among(entries: &[DirectoryEntry]) -> Aliases {
    let mut aliases = Aliases::new();
    for entry in entries {
        if let Some(alias) = &entry.alias {
            aliases.entry(entry.subject.alias_target(alias)).or_default().push(entry.subject.clone());
        }
    }
    for aliases in aliases.values_mut() {
        aliases.sort_by_cached_key(|alias| JavaString(alias.to_string()));
    }
    aliases
}
