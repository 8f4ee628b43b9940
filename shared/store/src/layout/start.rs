//! Gives a new registry a first schema id from the clock, so that it does not give the ids of a registry that it replaces
//! to other schemas (`docs/operate/serve.md`).

use super::ids::{FLOOR, START};
use crate::table::attributes::number;
use crate::table::{Change, Condition, Edit};
use crate::{Key, Store, StoreError};

/// The start of 2026 in UTC, in seconds since 1970.
const EPOCH: u64 = 1_767_225_600;
/// The seconds from `EPOCH` to the date of this release, 2027-01-10. A clock that shows less is wrong.
const LOWEST: u64 = 32_313_600;
/// The highest first id. It leaves room below 1,000,000,000, where the ranges of standbys begin.
const HIGHEST: u64 = 900_000_000;

fn first_id_at(now_millis: u64) -> u64 {
    (now_millis / 1000).saturating_sub(EPOCH).clamp(LOWEST, HIGHEST)
}

impl Store {
    /// Stores the registry's first id, unless it has one. Call it before an id is assigned, imported or reserved.
    ///
    /// A registry that has ids or was restored goes on counting. It stores 1, so that no process has to look again.
    pub async fn choose_first_id(&self) -> Result<(), StoreError> {
        let stored = self.stored_ids();
        if stored.start.is_some() {
            return Ok(());
        }

        let edits = if stored.floor.is_some() || self.has_counters().await? {
            vec![Edit::Set(START, number(1_u64))]
        } else {
            // An older release knows only the floor of a restore, so that gets the same value.
            let first = first_id_at(self.runtime().now_millis());
            [START, FLOOR].map(|name| Edit::Set(name, number(first))).into()
        };

        // Of several processes, the first decides. It does so before it creates a counter.
        self.update(Key::Layout, Change::Update(edits), Some(Condition::Below(START, 1))).await?;
        self.check_layout(false).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_id_follows_the_clock_within_its_bounds() {
        assert_eq!(first_id_at(0), LOWEST);
        assert_eq!(first_id_at((EPOCH + 50_000_000) * 1000), 50_000_000);
        assert_eq!(first_id_at(u64::MAX), HIGHEST);
    }
}
