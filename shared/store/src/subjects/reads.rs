//! Reads a subject's stored state (its head), and finds the subjects of the same name in other contexts.

use super::codec::decode_versions;
use super::head::{Head, PURGED};
use super::key::namesake_pk;
use crate::codec::MetadataCipher;
use crate::contexts::reads::context_name;
use crate::keyring::SealPlace;
use crate::table::Range;
use crate::table::attributes::Attributes;
use crate::{FetchedItems, Key, Store, StoreError};
use registrar_model::{Subject, Version};

impl FetchedItems {
    /// Returns a subject's state (its head) from the fetched items. A subject without that item gets the empty state.
    pub fn head(&self, subject: &Subject) -> Result<Head, StoreError> {
        let vault = MetadataCipher { keys: &self.keys, place: SealPlace::Subject(subject) };
        Head::decode(self.item(&Key::Head(subject.clone())), &vault)
    }

    /// Returns the versions that an unfinished permanent delete of the subject has deleted, so that a repeated request
    /// can report them. Returns `None` if no such list is stored, as after the cleanup has ended.
    pub fn purged(&self, subject: &Subject) -> Result<Option<Vec<Version>>, StoreError> {
        let Some(head) = self.item(&Key::Head(subject.clone())) else { return Ok(None) };
        Attributes::of(head).optional_binary(PURGED)?.map(decode_versions).transpose()
    }
}

impl Store {
    /// Reads a subject's state (its head) in one round trip. A subject that was never written gets the empty state.
    pub async fn head(&self, subject: &Subject) -> Result<Head, StoreError> {
        let item = self.get(&Key::Head(subject.clone())).await?;
        Head::decode(item.as_ref(), &MetadataCipher { keys: self.keys(), place: SealPlace::Subject(subject) })
    }

    /// Reads the subjects with this name that have ever had a version, in all contexts but the default one, sorted by
    /// context.
    pub async fn namesakes(&self, name: &str) -> Result<Vec<Subject>, StoreError> {
        let items = self.query(Range::all(namesake_pk(name), ".")).await?;
        items.iter().map(|item| Ok(Subject::new(context_name(item.sort_key())?, name))).collect()
    }
}
