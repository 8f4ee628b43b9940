//! The consistency check of API keys, the access policy and audit events. Each is stored in several copies, which must
//! all exist and be equal.

use crate::protocol::parse_key::Partition;
use crate::verify::Items;
use crate::verify::report::{Invariants, Report, address};
use crate::{COPIES, EventRange, KEY_COPIES, Key, StoreError};

impl Invariants<'_> {
    /// Checks that each audit event, each API key and the access policy's revision is stored in all its copies, and
    /// that those copies are equal.
    pub(crate) async fn check_access(&self, table_items: &Items, report: &mut Report) -> Result<(), StoreError> {
        // Most tables of the race tests have none of these partitions. Without them, any other item of access control
        // is reported as left over.
        let is_access_partition =
            |partition| matches!(partition, Partition::Events | Partition::ApiKeys | Partition::Policy);
        if !table_items.keys().filter_map(|(pk, _)| Partition::parse(pk)).any(is_access_partition) {
            return Ok(());
        }

        // The items of each group are copies, which must be equal.
        let mut groups: Vec<Vec<Key>> = Vec::new();
        for event in self.store.events(&EventRange::default(), table_items.len()).await? {
            groups.push(vec![Key::EventByTime(event.id), Key::Event(event.effect.subject, event.id)]);
        }
        for (key, _) in self.store.access_keys().await? {
            let copies = (0..KEY_COPIES).map(|copy| Key::KeyCopy(key.id, copy));
            groups.push(copies.chain([Key::ListedKey(key.id)]).collect());
        }

        let epoch = self.store.policy().await?.epoch;
        if epoch.number > 0 {
            groups.push(vec![Key::Policy]);
            groups.push((0..COPIES).map(Key::Epoch).collect());
            report.require(self.store.access_items(None).await?.epoch == epoch, || {
                "the policy has another epoch".to_owned()
            });
        }

        let stored_bytes = |key| table_items.get(&address(key)).map(crate::table::Item::packed);
        for keys in &groups {
            let first = &keys[0];
            for key in keys {
                report.need(key);
                report.require(stored_bytes(key) == stored_bytes(first), || format!("{key:?} differs from {first:?}"));
            }
        }
        Ok(())
    }
}
