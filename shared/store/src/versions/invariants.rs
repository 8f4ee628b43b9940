//! The consistency check of the index that finds a subject's version by its schema. Its entries (lookup rows) must
//! agree with the versions.

use crate::verify::report::{Invariants, Report, SubjectItems};
use crate::{Key, StoreError};
use registrar_model::Sha256Hash;
use std::collections::BTreeSet;

impl Invariants<'_> {
    /// Checks that each distinct schema of a subject has an index entry (lookup row) that names a version with that
    /// schema. If one of those versions is live, the entry must name a live one.
    pub(crate) async fn check_lookups(&self, items: &SubjectItems, report: &mut Report) -> Result<(), StoreError> {
        let subject = &items.subject;
        let contents: BTreeSet<Sha256Hash> = items.rows.iter().map(|row| row.equality).collect();
        let keys = contents.iter().map(|&content| Key::Lookup(subject.clone(), content));
        let fetched = self.store.fetch(keys).await?;
        for content in contents {
            report.need(&Key::Lookup(subject.clone(), content));
            let Some(lookup) = fetched.lookup(subject, content)? else { continue };
            let means = items.rows.iter().find(|row| row.version == lookup.version && row.equality == content);
            report.require(
                means.is_some_and(|row| row.created_at_revision == lookup.created_at_revision && row.id == lookup.id),
                || format!("{subject}: the lookup row of version {} means no row", lookup.version),
            );
            report.require(means.is_none_or(|row| row.state == lookup.state), || {
                format!("{subject}: version {} and its lookup row disagree on the state", lookup.version)
            });
            let live = items.rows.iter().any(|row| row.equality == content && row.is_live(&items.head));
            report.require(live == lookup.is_live(&items.head), || {
                format!("{subject}: the lookup row of version {} and its rows disagree on being live", lookup.version)
            });
        }
        Ok(())
    }
}
