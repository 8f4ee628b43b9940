//! Keys, the policy and events: all copies of each exist and are equal.

use crate::verify::Items;
use crate::verify::report::{Address, Invariants, Report, address};
use crate::{COPIES, EventRange, KEY_COPIES, Key, KeyId, StoreError};

impl Invariants<'_> {
    pub(crate) async fn check_access(&self, found: &Items, report: &mut Report) -> Result<(), StoreError> {
        // Most tables of the explorer have none of these. If only other items of them exist, they count as left over.
        if !found.keys().any(|(pk, _)| ["EV/", "KEY", "POL"].iter().any(|start| pk.starts_with(start))) {
            return Ok(());
        }
        let mut groups: Vec<Vec<Key>> = Vec::new();
        for event in self.store.events(&EventRange::default(), found.len()).await? {
            groups.push(vec![Key::EventByTime(event.id), Key::Event(event.effect.subject, event.id)]);
        }
        for (key, _) in self.store.access_keys().await? {
            groups
                .push((0..KEY_COPIES).map(|copy| Key::KeyCopy(key.id, copy)).chain([Key::ListedKey(key.id)]).collect());
        }
        let epoch = self.store.policy().await?.epoch;
        if epoch.number > 0 {
            groups.extend([vec![Key::Policy], (0..COPIES).map(Key::Epoch).collect()]);
            report.require(self.store.access_items(None).await?.epoch == epoch, || {
                "the policy has another epoch".to_owned()
            });
        }
        let stored = |key| found.get(&address(key)).map(crate::table::Item::packed);
        for (first, key) in groups.iter().flat_map(|keys| keys.iter().map(|key| (&keys[0], key))) {
            report.need(key);
            report.require(stored(key) == stored(first), || format!("{key:?} differs from {first:?}"));
        }
        Ok(())
    }
}

/// Whether an item notes the last use of a key, which may be revoked, or the progress of a sink.
pub(crate) fn is_note((pk, _): &Address) -> bool {
    *pk == Key::KeyUse(KeyId(0)).pk() || pk.starts_with(&Key::EventsCopied(String::new()).pk())
}
