//! Reads the records (pins) of the schemas that refer to a subject or to one of its versions.

use super::key::pin_prefix;
use super::pin::{Pin, PinKey};
use crate::subjects::key::subject_pk;
use crate::table::Range;
use crate::{Key, Store, StoreError};
use registrar_model::{Subject, Version};

impl Store {
    /// Reads a page of the records (pins) of the references to a subject, or to one version of it, sorted by key. Fewer
    /// than `limit` results mean that none follow.
    pub async fn pins(
        &self,
        target: &Subject,
        version: Option<Version>,
        after: Option<PinKey>,
        limit: usize,
    ) -> Result<Vec<Pin>, StoreError> {
        let after = after.map(|after| Key::Pin(after).sk());
        let range = Range { after, limit: Some(limit), ..Range::all(subject_pk(target), pin_prefix(version)) };
        self.query(range).await?.iter().map(|item| Pin::decode(target, item)).collect()
    }
}
