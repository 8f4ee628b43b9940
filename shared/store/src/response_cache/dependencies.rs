//! Records what a cached response depends on, and checks whether the response is still valid.
//!
//! Two values in the table show that it is not. A subject's *revision* grows with each write to that subject. A *cache
//! epoch* belongs to a group of subjects (a shard), and a writer replaces it to invalidate all their responses. A *round*
//! is the process's own count of its reads, by which it knows whether it saw an epoch before it read a response.

use super::observed_epochs::{ReadAt, Shards};
use super::shared_read::ValidationSnapshot;
use super::trace::subject_bytes;
use super::write_clock::Group;
use super::{CacheValidator, RESPONSE_LIFETIME, is_within, lock};
use crate::{AccessItems, Store, StoreError};
use futures_util::future::try_join;
use registrar_model::Subject;

/// What must be unchanged for a cached response to stay valid: the revisions of its subjects, and their cache epochs,
/// which are values that writers replace to invalidate responses.
#[derive(Debug)]
pub struct CacheDependencies {
    /// When the response was last known to be true.
    pub(super) read: ReadAt,
    /// When the reads that produced the cached response began, in milliseconds since the epoch.
    pub(super) read_started_millis: u64,
    /// The groups of subjects whose cache epochs must be unchanged.
    pub(super) shards: Shards,
    /// The subjects whose revisions must be unchanged for the response to stay valid, with those revisions. It is empty
    /// for a list, and for a response that no registration can change.
    pub(super) heads: Vec<(Subject, u64)>,
    /// The partitions that the response was read from. It is empty for a table without a write clock.
    pub(super) groups: Box<[Group]>,
    /// Whether a later read can confirm that the cached response is still true. That needs the values which show a
    /// change of its subjects to have been known for `SETTLING` before the response was read. Otherwise the response is
    /// valid only as long as `Store::is_valid_without_read` says so.
    pub(super) is_provable: bool,
}

impl CacheDependencies {
    /// Returns when the cached response was last known to be true, in milliseconds since the epoch.
    pub fn confirmed_at(&self) -> u64 {
        self.read.millis()
    }

    /// Returns roughly how many bytes these dependencies of a cached response take on the heap.
    pub fn memory(&self) -> usize {
        let heads = self.heads.iter().map(|(subject, _)| size_of::<(Subject, u64)>() + subject_bytes(subject));
        heads.sum::<usize>() + size_of_val(&*self.groups)
    }

    fn is_expired(&self, now: u64) -> bool {
        !is_within(RESPONSE_LIFETIME, self.read_started_millis, now)
    }

    /// Whether `snapshot`, a new read, shows that the cached response is still true: its subjects must have the same
    /// revisions and the same cache epochs (values that writers replace). `round` tells when the response was read.
    fn are_unchanged_in(&self, snapshot: &ValidationSnapshot, round: u64) -> bool {
        snapshot.epochs.cover(self.shards, round)
            && self.heads.iter().all(|(subject, revision)| snapshot.heads.get(subject) == Some(revision))
    }
}

impl CacheValidator {
    /// Whether the data of an earlier `read` was known to be current within the allowed staleness. Either the read is
    /// that recent itself, or a recent check has found no invalidation of the groups of subjects in `shards`.
    fn is_recent(&self, read: &ReadAt, shards: Shards, now: u64) -> bool {
        if is_within(self.staleness, read.millis(), now) {
            return true;
        }
        let epochs = lock(&self.epochs);
        epochs.cover(shards, read.round()) && epochs.are_recent(shards, self.staleness, now)
    }
}

impl Store {
    /// Whether a cached response, and the API key and policy of its caller, are known to be valid without a read. They
    /// are if only this process can write to the table, and it has since written nothing that they were read from. With
    /// `may_be_stale`, a confirmation within the configured staleness suffices too. An expired response is never valid.
    /// `now` is in milliseconds.
    pub fn is_valid_without_read(
        &self,
        dependencies: &CacheDependencies,
        access: Option<&AccessItems>,
        may_be_stale: bool,
        now: u64,
    ) -> bool {
        let Some(cache_validator) = self.shared.cache_validator.as_deref() else { return false };
        if dependencies.is_expired(now) {
            return false;
        }

        let clock = self.shared.table.write_clock();
        // A list has no epochs. It also says what does not exist, which the bound does not cover.
        let has_bound =
            may_be_stale && !cache_validator.staleness.is_zero() && dependencies.shards != Shards::default();
        let holds = |read: &ReadAt, groups: &[Group], shards| {
            read.has_no_later_write(clock, groups) || (has_bound && cache_validator.is_recent(read, shards, now))
        };

        let epochs_suffice = dependencies.is_provable && dependencies.heads.is_empty();
        let shards = if epochs_suffice { dependencies.shards } else { Shards::default() };
        holds(&dependencies.read, &dependencies.groups, shards)
            && access.is_none_or(|access| holds(&access.read, &[], dependencies.shards))
    }

    /// Returns whether a cached response can be shown to be still true. That takes at most one round trip, which begins
    /// after this call.
    ///
    /// A write that outdates a response either raises its subject's revision or replaces the *epoch*, a random value
    /// that a sixteenth of the subjects share. So this reads those items again. A change of an API key or of the policy
    /// replaces every epoch, so the epochs also confirm the request's authorization, if that was read after they had
    /// their present values.
    pub async fn confirm(&self, dependencies: &CacheDependencies, may_be_stale: bool) -> Result<bool, StoreError> {
        let Some(cache_validator) = &self.shared.cache_validator else { return Ok(false) };
        let moment = self.moment();
        let access = self.authorizing_items();
        if self.is_valid_without_read(dependencies, access, may_be_stale, moment.millis) {
            self.accept_authorization();
            return Ok(true);
        }

        // Save the read if this process knows already that it could not confirm the response.
        let response_round = dependencies.read.round();
        let access_round = access.map_or(u64::MAX, |access| access.read.round());
        let (is_response_covered, is_access_covered) = {
            let epochs = lock(&cache_validator.epochs);
            (epochs.cover(dependencies.shards, response_round), epochs.cover(dependencies.shards, access_round))
        };
        if !dependencies.is_provable || !is_response_covered || dependencies.is_expired(moment.millis) {
            return Ok(false);
        }

        // If the caller's API key was read before the epoch had settled, it is read again in parallel with the epoch.
        let authorization_read =
            async { if is_access_covered { Ok(true) } else { Box::pin(self.authorization_holds()).await } };
        let (snapshot, _) = try_join(self.shared_read(cache_validator, dependencies), authorization_read).await?;
        if !dependencies.are_unchanged_in(&snapshot, response_round) {
            return Ok(false);
        }

        // The response is confirmed. So is the authorization, if the epochs cover its read too.
        dependencies.read.renew(moment);
        if let Some(access) = access
            && snapshot.epochs.cover(dependencies.shards, access_round)
        {
            access.read.renew(moment);
            self.accept_authorization();
        }
        Ok(true)
    }
}
