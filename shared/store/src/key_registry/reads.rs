//! Strongly consistent reads of key encryption keys (KEKs) and data encryption keys (DEKs).

use super::key::{KEKS_PK, deks_pk};
use super::{DekItem, KekItem};
use crate::table::Range;
use crate::{FetchedItems, Key, Store, StoreError};
use registrar_model::{DekName, KekName};

impl FetchedItems {
    /// Returns the key encryption key (KEK) with this name from the fetched items, even if it is soft-deleted.
    pub fn kek(&self, name: &KekName) -> Result<Option<KekItem>, StoreError> {
        self.item(&Key::Kek(name.clone())).map(KekItem::decode).transpose()
    }
}

impl Store {
    /// Reads the key encryption key (KEK) with this name, even if it is soft-deleted.
    pub async fn kek(&self, name: &KekName) -> Result<Option<KekItem>, StoreError> {
        self.get(&Key::Kek(name.clone())).await?.as_ref().map(KekItem::decode).transpose()
    }

    /// Reads the KEKs whose names follow `after`, in ascending order. Fewer than `limit` results mean that none follow.
    pub async fn keks(&self, after: Option<&KekName>, limit: usize) -> Result<Vec<KekItem>, StoreError> {
        let after = after.map(ToString::to_string);
        let range = Range { after, limit: Some(limit), ..Range::all(KEKS_PK.to_owned(), "") };
        self.query(range).await?.iter().map(KekItem::decode).collect()
    }

    /// Reads all versions of a data encryption key (DEK). If the DEK does not exist, the result has no versions.
    pub async fn dek(&self, name: &DekName) -> Result<DekItem, StoreError> {
        match self.get(&Key::Dek(name.clone())).await? {
            Some(item) => DekItem::decode(&name.kek, &item),
            None => Ok(DekItem { name: name.clone(), versions: Vec::new() }),
        }
    }

    /// Reads a page of a KEK's DEKs whose subjects begin with `prefix`, sorted by subject and algorithm. The page
    /// starts after the DEK `after`. Fewer than `limit` results mean that none follow.
    pub async fn deks(
        &self,
        kek: &KekName,
        prefix: &str,
        after: Option<&DekName>,
        limit: usize,
    ) -> Result<Vec<DekItem>, StoreError> {
        // No subject has a control character, but the key has one after the subject.
        if prefix.contains(char::is_control) {
            return Ok(Vec::new());
        }
        let after = after.map(|after| Key::Dek(after.clone()).sk());
        let range = Range { after, limit: Some(limit), ..Range::all(deks_pk(kek), prefix) };
        self.query(range).await?.iter().map(|item| DekItem::decode(kek, item)).collect()
    }
}
