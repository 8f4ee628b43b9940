//! The consistency check of key encryption keys (KEKs) and data encryption keys (DEKs). Each must be readable, each DEK
//! must have its KEK, and each KEK must count the versions of its DEKs correctly.

use super::key::KEKS_PK;
use crate::verify::Items;
use crate::verify::report::{Invariants, Report};
use crate::{DekItem, Key, StoreError};

impl Invariants<'_> {
    /// Checks that each KEK counts the versions of its DEKs correctly, and that those versions are in order. A DEK
    /// without its KEK is reported as left over.
    pub(crate) async fn check_key_registry(&self, found: &Items, report: &mut Report) -> Result<(), StoreError> {
        if !found.keys().any(|(pk, _)| pk == KEKS_PK) {
            return Ok(());
        }
        for item in self.store.keks(None, found.len()).await? {
            let name = &item.kek.name;
            report.need(&Key::Kek(name.clone()));
            let deks = self.store.deks(name, "", None, found.len()).await?;
            for DekItem { name, versions } in &deks {
                report.need(&Key::Dek(name.clone()));
                let is_ordered = !versions.is_empty() && versions.is_sorted_by(|a, b| a.version < b.version);
                report.require(is_ordered, || format!("{name:?} has no versions, or they are out of order"));
            }
            let sum = |count: fn(&DekItem) -> usize| deks.iter().map(count).sum::<usize>() as u64;
            let counted = (sum(DekItem::live), sum(|dek| dek.versions.len()));
            let stored = (item.live, item.total);
            report.require(counted == stored, || {
                format!("KEK {name} counts {stored:?} live and all versions of DEKs, and has {counted:?}")
            });
        }
        Ok(())
    }
}
