//! Keys, the policy and events: all copies of each exist and are equal.

use crate::protocol::parse_key::Partition;
use crate::verify::Items;
use crate::verify::report::{Invariants, Report, address};
use crate::{COPIES, EventRange, KEY_COPIES, Key, StoreError};

impl Invariants<'_> {
    pub(crate) async fn check_access(&self, found: &Items, report: &mut Report) -> Result<(), StoreError> {
        // Most tables of the race tests have none of these partitions. Without them, any other item of access control
        // is reported as left over.
        let is_of_access = |partition| matches!(partition, Partition::Events | Partition::ApiKeys | Partition::Policy);
        if !found.keys().filter_map(|(pk, _)| Partition::parse(pk)).any(is_of_access) {
            return Ok(());
        }

        // The items of each group are copies, which must be equal.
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
