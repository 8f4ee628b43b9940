//! Decodes the configuration and mode of the registry or of a context from items that were fetched from the table.

use super::item::SettingsItem;
use crate::{FetchedItems, Key, Scope, StoreError};

impl FetchedItems {
    /// Returns one copy of the settings of the registry or of a context from the fetched items. If that copy is
    /// missing, the result has nothing set.
    pub fn settings(&self, scope: &Scope, copy: u8) -> Result<SettingsItem, StoreError> {
        SettingsItem::decode(self.item(&Key::Settings(scope.clone(), copy)), scope, &self.keys)
    }
}
