//! Finds the schemas that refer to a version. It reads the stored records of references (pins) page by page, and
//! verifies each against the referring version.

use crate::registry::SIDE_BY_SIDE;
use crate::retry::{Abort, restart_unless};
use crate::{Registry, RegistryError};
use futures_util::future::try_join_all;
use registrar_model::{Subject, Version};
use registrar_store::{Head, Key, Pin, PinKey, StoreError, Target, VersionRow};

/// How many pins, the records of references to a version, a delete reads at first. The first one usually decides.
const FIRST_PINS: usize = 2;
/// How many pins, the records of references, one batch read can verify. Each takes two items: the referring version,
/// and the state of its subject.
pub(crate) const MOST_PINS: usize = 50;

/// A stored record of a schema reference (a pin), with the state of the version that makes the reference.
#[derive(Clone, Debug)]
pub(crate) struct Referrer {
    pub(crate) pin: Pin,
    /// Whether the referring version exists and still has this reference. It may be soft-deleted.
    is_there: bool,
    is_live: bool,
    /// Whether a committed version owns this record of a reference. The record is written before the commit, so if no
    /// version owns it, the registration that wrote it may still commit.
    is_held: bool,
    /// The version that owns this record and has the reference, if there is one.
    pub(crate) holder: Option<Holder>,
}

/// The version that owns the stored record of a schema reference.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Holder {
    pub(crate) version: Version,
    pub(crate) is_live: bool,
    /// Whether the version is the latest of its subject.
    pub(crate) is_latest: bool,
}

/// The result of searching for schemas that refer to some versions, before a change such as their delete.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReferrerScan {
    /// The lowest referenced version whose referring schema forbids the change, such as a delete, or `None` if none
    /// does.
    pub(crate) blocked: Option<Version>,
    unheld: Vec<Pin>,
}

impl Referrer {
    /// Whether the referring version is live. With `deleted`, a soft-deleted one counts too.
    pub(crate) fn counts(&self, deleted: bool) -> bool {
        if deleted { self.is_there } else { self.is_live }
    }

    fn look_at(&mut self, row: &VersionRow, head: &Head) {
        let key = &self.pin.key;
        let is_target = |target: &Target| target.subject == key.target && target.version == key.version;
        let is_unswept = head.purge_revision.is_some_and(|purged| row.created_at_revision < purged);
        let refers = row.id == key.id && row.targets.iter().any(is_target) && !is_unswept;
        self.is_there |= refers;
        self.is_live |= refers && row.is_live(head);

        let holds = row.intent == Some(key.intent);
        self.is_held |= holds;
        if holds && refers {
            let is_live = row.is_live(head);
            let is_latest = is_live && head.latest == Some(row.version);
            self.holder = Some(Holder { version: row.version, is_live, is_latest });
        }
    }
}

impl Registry {
    /// Reads up to `limit` references to one version of `target`, or to any of its versions, starting behind `after`.
    /// Fewer than `limit` results mean that there are no more.
    pub(crate) async fn referrers(
        &self,
        target: &Subject,
        version: Option<Version>,
        after: Option<PinKey>,
        limit: usize,
    ) -> Result<Vec<Referrer>, StoreError> {
        let pins = self.store.pins(target, version, after, limit).await?;
        let keys = |pin: &Pin| [Key::Head(pin.subject.clone()), Key::Version(pin.subject.clone(), pin.expected)];
        let fetched = self.store.fetch(pins.iter().flat_map(keys)).await?;
        let mut referrers = Vec::new();
        for pin in pins {
            let head = fetched.head(&pin.subject)?;
            let row = fetched.version(&pin.subject, pin.expected)?;
            let mut referrer = Referrer { pin, is_there: false, is_live: false, is_held: false, holder: None };
            row.inspect(|row| referrer.look_at(row, &head));
            referrers.push(referrer);
        }
        let mut unheld: Vec<&mut Referrer> = referrers.iter_mut().filter(|referrer| !referrer.is_held).collect();
        for group in unheld.chunks_mut(SIDE_BY_SIDE) {
            try_join_all(group.iter_mut().map(|referrer| self.look_by_id(referrer))).await?;
        }
        Ok(referrers)
    }

    /// Finds the referring version by its schema id, and stores its state in `referrer`. The record of a reference is
    /// written before the commit, so the version may have got another number than that record names.
    async fn look_by_id(&self, referrer: &mut Referrer) -> Result<(), StoreError> {
        let rows = self.store.versions_with(&referrer.pin.subject, referrer.pin.key.id).await?;
        if !rows.is_empty() {
            let head = self.store.head(&referrer.pin.subject).await?;
            for row in &rows {
                referrer.look_at(row, &head);
            }
        }
        Ok(())
    }

    /// Searches the schemas that refer to a version for one that `blocks` a change. The commit must have the condition
    /// `VersionRefs`, which fails if the version has got a new reference since `row` was read.
    pub(crate) async fn version_referred(
        &self,
        subject: &Subject,
        row: &VersionRow,
        blocks: impl Fn(&Referrer) -> bool,
    ) -> Result<ReferrerScan, StoreError> {
        if row.refs_revision == 0 {
            return Ok(ReferrerScan::default());
        }
        Box::pin(self.referred(subject, Some(row.version), blocks)).await
    }

    /// Searches the schemas that refer to any version of a subject for one that `blocks` a change. The commit must have
    /// the condition `SubjectRefs`, which fails if the subject has got a new reference since its state `head` was read.
    pub(crate) async fn subject_referred(
        &self,
        subject: &Subject,
        head: &Head,
        blocks: impl Fn(&Referrer) -> bool,
    ) -> Result<ReferrerScan, StoreError> {
        if head.incoming_references_revision == 0 {
            return Ok(ReferrerScan::default());
        }
        Box::pin(self.referred(subject, None, blocks)).await
    }

    async fn referred(
        &self,
        target: &Subject,
        version: Option<Version>,
        blocks: impl Fn(&Referrer) -> bool,
    ) -> Result<ReferrerScan, StoreError> {
        let mut unheld = Vec::new();
        let mut after = None;
        let mut limit = FIRST_PINS;
        loop {
            let page = self.referrers(target, version, after, limit).await?;
            let blocked = page.iter().find(|referrer| blocks(referrer)).map(|referrer| referrer.pin.key.version);
            after = if page.len() >= limit { page.last().map(|last| last.pin.key.clone()) } else { None };
            unheld.extend(page.into_iter().filter(|referrer| !referrer.is_held).map(|referrer| referrer.pin));
            if blocked.is_some() || after.is_none() {
                return Ok(ReferrerScan { blocked, unheld });
            }
            limit = MOST_PINS;
        }
    }

    /// Cancels the unfinished registrations that the search `referred` has found, so that they cannot commit their
    /// references. It returns `Abort::Conflict` if one has committed already. Call it after all checks, so that a
    /// refused request cancels none.
    pub(crate) async fn settle(&self, referred: &ReferrerScan) -> Result<(), Abort> {
        restart_unless(referred.unheld.is_empty() || Box::pin(self.store.settle(&referred.unheld)).await?)
    }
}

impl ReferrerScan {
    /// Fails with error 42206 if the search has found a referring schema that forbids the change.
    pub(crate) fn check(&self, subject: &Subject) -> Result<(), RegistryError> {
        self.blocked.map_or(Ok(()), |version| Err(RegistryError::Referenced(subject.clone(), version)))
    }
}
