//! Reads of the settings of a scope.

use super::item::SettingsItem;
use crate::{FetchedItems, Key, Scope, StoreError};

impl FetchedItems {
    /// One copy of a scope's settings; nothing set where absent.
    pub fn settings(&self, scope: &Scope, copy: u8) -> Result<SettingsItem, StoreError> {
        SettingsItem::decode(self.item(&Key::Settings(scope.clone(), copy)), scope, &self.keys)
    }
}
