//! Sorts schema versions into groups that can be written in parallel, so that each version follows those that it
//! depends on.

use crate::inventory::Inventory;
use crate::version::VersionKey;
use std::collections::{BTreeSet, VecDeque};

/// Sorts the versions into waves, which are groups that can be written in parallel. A wave has at most one version of a
/// subject, and follows the waves of all versions that it refers to. The versions of a subject ascend, unless one
/// refers to a later one. Versions whose references lead into a circle are left out.
pub(crate) fn waves(inventory: &Inventory) -> Vec<Vec<&VersionKey>> {
    let queue_of = |subject| inventory.versions_of(subject).map(|(key, _)| key).collect();
    let mut queues: Vec<VecDeque<&VersionKey>> = inventory.subjects().into_iter().map(queue_of).collect();
    let mut waiting: BTreeSet<&VersionKey> = inventory.versions.keys().collect();
    let mut waves = Vec::new();
    loop {
        let is_ready =
            |key: &VersionKey| inventory.versions[key].content.targets(key).all(|target| !waiting.contains(&target));
        let mut wave: Vec<_> = queues.iter_mut().filter_map(|queue| queue.pop_front_if(|key| is_ready(key))).collect();
        // No subject's lowest version is ready, so a later one goes first, in case the lowest refers to it.
        if wave.is_empty() {
            wave.extend(
                queues.iter_mut().filter_map(|queue| queue.remove(queue.iter().position(|key| is_ready(key))?)),
            );
        }
        if wave.is_empty() {
            return waves;
        }
        for key in &wave {
            waiting.remove(key);
        }
        queues.retain(|queue| !queue.is_empty());
        waves.push(wave);
    }
}
