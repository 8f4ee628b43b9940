//! Decides how the lookup row, which maps a schema to its version in a subject, changes when a version is deleted or
//! overwritten.

use crate::{Registry, RegistryError};
use registrar_model::Subject;
use registrar_store::{Head, Lookup, LookupAfter, VersionRow};

impl Registry {
    /// Decides what happens to the lookup row, which maps a schema to a version, when `row` is deleted or overwritten.
    /// If the lookup row names `row`, it moves to the newest other version with an equal schema, preferably a live one,
    /// or else is removed.
    pub(crate) async fn lookup_without(
        &self,
        head: &Head,
        subject: &Subject,
        row: &VersionRow,
        lookup: Option<&Lookup>,
    ) -> Result<LookupAfter, RegistryError> {
        let Some(lookup) = lookup.filter(|lookup| lookup.version == row.version) else { return Ok(LookupAfter::Keep) };
        if !lookup.several {
            return Ok(LookupAfter::Gone);
        }
        let rows = self.store.versions(subject).await?;
        let same = |other: &&VersionRow| {
            other.version != row.version && other.equality == row.equality && other.created_at_revision <= head.revision
        };
        let newest = |live: bool| -> Option<&VersionRow> {
            rows.iter().rev().filter(same).find(|other| other.is_live(head) == live)
        };
        let heir = newest(true).or_else(|| newest(false));
        Ok(heir.map_or(LookupAfter::Gone, |heir| LookupAfter::Means(Box::new(heir.clone()))))
    }
}
