//! Lists the key encryption keys (KEKs), and the subjects that have a data encryption key (DEK) under one. Each entry
//! is consistent in itself, but a list is not a snapshot.

use crate::{Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{DekSubject, KekName};
use registrar_store::KekItem;

/// How many items the first read of a list of keys takes, and the most that any read takes. Each further read takes
/// four times as many as the one before.
const PAGE_ITEMS: (usize, usize) = (16, 1_024);

impl Registry {
    /// Lists the first `count` KEKs by name; soft-deleted ones only with `deleted`. With `prefixes` it lists only those
    /// with a readable DEK whose subject begins with one of them; then `deleted` is about that DEK, and not about the
    /// KEK.
    pub async fn kek_names(
        &self,
        prefixes: &[&str],
        deleted: bool,
        count: usize,
    ) -> Result<Vec<KekName>, RegistryError> {
        let mut names = Vec::new();
        let mut after = None;
        let mut limit = first_page(count);
        loop {
            let page = self.store.keks(after.as_ref(), limit).await?;
            for item in &page {
                let is_listed = match prefixes {
                    [] => deleted || !item.kek.deleted,
                    _ => self.has_dek(item, prefixes, deleted).await?,
                };
                if is_listed {
                    names.push(item.kek.name.clone());
                }
                if names.len() >= count {
                    return Ok(names);
                }
            }

            match page.last() {
                Some(last) if page.len() >= limit => after = Some(last.kek.name.clone()),
                _ => return Ok(names),
            }
            limit = next_page(limit);
        }
    }

    /// Lists the first `count` readable subjects that have a DEK wrapped by `kek`. With `deleted`, the KEK and the DEKs
    /// may be soft-deleted.
    pub async fn dek_subjects(
        &self,
        kek: &KekName,
        deleted: bool,
        count: usize,
    ) -> Result<Vec<DekSubject>, RegistryError> {
        self.kek_item(kek, deleted).await?;
        self.subjects_from(kek, "", deleted, count).await
    }

    async fn has_dek(&self, item: &KekItem, prefixes: &[&str], deleted: bool) -> Result<bool, RegistryError> {
        if item.live == 0 && (!deleted || item.total == 0) {
            return Ok(false);
        }
        for prefix in prefixes {
            if !self.subjects_from(&item.kek.name, prefix, deleted, 1).await?.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn subjects_from(
        &self,
        kek: &KekName,
        prefix: &str,
        deleted: bool,
        count: usize,
    ) -> Result<Vec<DekSubject>, RegistryError> {
        let mut subjects = Vec::new();
        let mut after = None;
        let mut limit = first_page(count);
        loop {
            let page = self.store.deks(kek, prefix, after.as_ref(), limit).await?;
            for subject in page.iter().filter(|item| deleted || item.live() > 0).map(|item| &item.name.subject) {
                if subjects.last() != Some(subject)
                    && self.shows(Action::ReadDek, Resource::Subject(&subject.subject()))
                {
                    subjects.push(subject.clone());
                }
                if subjects.len() >= count {
                    return Ok(subjects);
                }
            }

            match page.last() {
                Some(last) if page.len() >= limit => after = Some(last.name.clone()),
                _ => return Ok(subjects),
            }
            limit = next_page(limit);
        }
    }
}

fn first_page(count: usize) -> usize {
    count.clamp(PAGE_ITEMS.0, PAGE_ITEMS.1)
}

fn next_page(limit: usize) -> usize {
    first_page(4 * limit)
}
