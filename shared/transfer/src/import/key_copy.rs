//! Copies key encryption keys (KEKs) and wrapped data encryption keys (DEKs) to another registry, for exporters.

use super::entry_plan::EntryPlan;
use crate::api::Api;
use crate::entries::{EntryKey, EntryKind};
use crate::finding::Finding;
use crate::inventory::Inventory;
use crate::origins::server_entries;
use futures_util::future::LocalBoxFuture;
use registrar_client::Failure;
use registrar_model::Subject;

/// Copies all key encryption keys (KEKs) from `source` to `target`, and the data keys (DEKs) of the subjects for which
/// `rename` returns a name on the target. Soft deletes and undeletes are copied too, but no key is replaced or
/// destroyed. Returns the conflicts, and the writes that the target has refused.
pub fn copy_keys<'a>(
    source: &'a Api,
    target: &'a Api,
    rename: &'a dyn Fn(&Subject) -> Option<Subject>,
) -> LocalBoxFuture<'a, Result<Vec<Finding>, Failure>> {
    Box::pin(read_and_write_keys(source, target, rename))
}

async fn read_and_write_keys(
    source: &Api,
    target: &Api,
    rename: &dyn Fn(&Subject) -> Option<Subject>,
) -> Result<Vec<Finding>, Failure> {
    let mut wanted = Inventory::default();
    server_entries::read_key_registry(source, &mut wanted, &|subject| rename(subject).is_none(), false).await?;
    let renamed = wanted.entries.into_iter().filter_map(|(key, entry)| {
        let scope = if key.kind == EntryKind::Dek { rename(&key.scope)? } else { key.scope };
        Some((EntryKey { scope, ..key }, entry))
    });
    wanted.entries = renamed.collect();
    let mut found = Inventory::default();
    server_entries::read_target(target, &mut found, &wanted, false).await?;
    let mut plan = EntryPlan::new(&wanted, &found, true);
    plan.spare_taken_over(target).await?;
    let refused = plan.write(target, &wanted, &[EntryKind::Kek, EntryKind::Dek]).await?;
    Ok([plan.conflicts, refused].concat())
}
