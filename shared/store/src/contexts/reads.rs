//! Reads the names of all schema contexts from the table.

use super::key::CONTEXTS_PK;
use crate::table::Range;
use crate::{Store, StoreError};
use registrar_model::ContextName;

impl Store {
    /// Returns the sorted names of all contexts that have a record, even empty ones. The default context has none.
    pub async fn contexts(&self) -> Result<Vec<ContextName>, StoreError> {
        let items = self.query(Range::all(CONTEXTS_PK.to_owned(), ".")).await?;
        items.iter().map(|item| context_name(item.sort_key())).collect()
    }
}

pub(crate) fn context_name(text: &str) -> Result<ContextName, StoreError> {
    ContextName::parse(text).ok_or_else(|| StoreError::Broken(format!("context {text}")))
}
