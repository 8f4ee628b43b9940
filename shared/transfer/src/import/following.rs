//! The state that `import --watch` caches between its rounds if the source has a change feed, so that it reads only
//! what has changed.
//!
//! A round first reads the feed, and only then refreshes the cache. In the other order, the cache could still show a
//! version whose delete the feed has reported, and the watch would forget that delete.

use super::mapping::Mapping;
use super::preflight::ImportPlan;
use super::{ImportOptions, texts};
use crate::api::Api;
use crate::inventory::{Inventory, SettingKind, scope_of};
use crate::origins::one_subject;
use registrar_api::{Change, Changes};
use registrar_client::{Failure, Transport, calls};
use registrar_model::Subject;
use std::collections::{BTreeMap, BTreeSet};

/// The prefixes of the kinds of changes that `import --watch` ignores, because it copies those things only at its
/// beginning and end, or never.
const IGNORED: [&str; 6] = ["kek", "dek", "draft", "key", "exporter", "webhook"];

/// The cached inventories of source and target between the rounds of `import --watch`. It is empty for any other
/// import, and if the source has no change feed.
#[derive(Default)]
pub(super) struct WatchState {
    lacks_feed: bool,
    source: Option<CachedSource>,
    target: Option<CachedTarget>,
}

impl WatchState {
    /// Updates the cached source from its change feed. Returns `true` if `import --watch` has nothing to do in this
    /// round: both registries are cached, and no subject has changed or needs to be read again on the target.
    pub(super) async fn catch_up(&mut self, api: &Api, mapping: &Mapping) -> Result<bool, Failure> {
        let Some(source) = &mut self.source else { return Ok(false) };
        match (source.refresh(api, &|subject| mapping.skips(subject)).await?, &mut self.target) {
            (None, _) => self.source = None,
            (Some(changed), Some(target)) => target.stale.extend(changed.iter().map(|one| mapping.subject(one))),
            (Some(_), None) => {}
        }
        Ok(self.source.is_some() && self.target.as_ref().is_some_and(|target| target.stale.is_empty()))
    }

    /// Returns the cached inventory of the source, or awaits `read_whole` if `is_whole` is set or nothing is cached. A
    /// `--complete` import caches nothing, because the feed says nothing of the authors that it copies.
    pub(super) async fn source(
        &mut self,
        api: &Api,
        options: &ImportOptions,
        is_whole: bool,
        read_whole: impl Future<Output = Result<Inventory, Failure>>,
    ) -> Result<Inventory, Failure> {
        if !is_whole && let Some(cached) = &self.source {
            return Ok(cached.inventory.clone());
        }

        (self.source, self.target) = (None, None);
        if self.lacks_feed || options.watch.is_none() || options.complete {
            return read_whole.await;
        }

        // The cursor is taken first, so the feed has whatever changes during the read.
        let now = api.respond(&calls::changes(Some("now"))).await?;
        let cursor = serde_json::from_slice::<Changes>(now.body()).ok().map(|page| page.cursor);
        self.lacks_feed = cursor.is_none() && !now.status().is_server_error();

        let inventory = read_whole.await?;
        let without_entries = || Inventory { entries: BTreeMap::new(), ..inventory.clone() };
        self.source = cursor.map(|cursor| CachedSource { cursor, inventory: without_entries() });
        Ok(inventory)
    }

    /// Takes the cached inventory of the target, if there is one. It first reads again the subjects that have changed
    /// on the source, were written to the target, or were in conflict.
    pub(super) async fn target(&mut self, api: &Api) -> Result<Option<Inventory>, Failure> {
        let Some(CachedTarget { mut inventory, stale }) = self.target.take() else { return Ok(None) };
        one_subject::read_into(api, &stale, &mut inventory).await?;
        texts::canonicalize_foreign(&mut inventory);
        Ok(Some(inventory))
    }

    /// Drops the cached inventory of the target, so that the next round of `import --watch` reads the whole target.
    pub(super) fn forget_target(&mut self) {
        self.target = None;
    }

    /// Caches the target's inventory for the next round, unless the plan writes more than the versions and
    /// configurations of subjects. Nor is it cached if the source is not, or if `source` has entries such as KEKs.
    pub(super) fn keep_target(&mut self, source: &Inventory, target: &Inventory, plan: &ImportPlan) {
        let versions =
            plan.changed_versions().chain(&plan.removals).chain(&plan.deferred_removals).map(|key| &key.subject);
        let settings = plan.settings.iter().map(|key| &key.1);
        let conflicts = plan.conflicts.iter().map(|conflict| &conflict.subject);
        let stale: BTreeSet<_> = versions.chain(settings).chain(conflicts).chain(&plan.switches).cloned().collect();
        let is_narrow = plan.settings.iter().all(|key| key.0 == SettingKind::Config)
            && plan.dissociations.is_empty()
            && !stale.iter().any(Subject::is_context);
        self.target = (is_narrow && self.source.is_some() && source.entries.is_empty())
            .then(|| CachedTarget { inventory: target.clone(), stale });
    }
}

struct CachedTarget {
    inventory: Inventory,
    /// The subjects to read again from the target, because they were written there, are in conflict, or have changed
    /// on the source.
    stale: BTreeSet<Subject>,
}

/// The source's versions and settings as `import --watch` has cached them, with the cursor of the source's change feed
/// from which to look for later changes.
struct CachedSource {
    cursor: String,
    inventory: Inventory,
}

impl CachedSource {
    /// Updates the cached source with the subjects that its change feed names as changed, and returns those subjects.
    /// Returns `None` if the whole source must be read again: the cursor is refused, or a change may affect more than
    /// one subject. After a failure, the next call sees the same changes.
    async fn refresh(
        &mut self,
        api: &Api,
        skips: &dyn Fn(&Subject) -> bool,
    ) -> Result<Option<BTreeSet<Subject>>, Failure> {
        let Some((changes, cursor)) = read_feed(api, &self.cursor).await? else { return Ok(None) };
        let mut changed = BTreeSet::new();
        for change in changes.iter().filter(|change| !IGNORED.iter().any(|kind| is(change, kind))) {
            let Some(subject) = self.only_subject(change) else { return Ok(None) };
            changed.extend(Some(subject).filter(|subject| !skips(subject)));
        }
        one_subject::read_into(api, &changed, &mut self.inventory).await?;
        self.cursor = cursor;
        Ok(Some(changed))
    }

    /// Returns the one subject that a change affects, or `None` if it may affect more. For example, the first subject
    /// of a context also creates the context's record.
    fn only_subject(&self, change: &Change) -> Option<Subject> {
        let subject = Subject::parse(change.subject.as_deref()?);
        let context = subject.context();
        let is_known =
            context.is_default() || self.inventory.setting(SettingKind::Context, &scope_of(context)).is_some();
        // The removal of a STRONG association shows as the delete of its subject.
        let cascades =
            is(change, "subjectDeleted") && self.inventory.setting(SettingKind::Associations, &subject).is_some();
        (is_known && !subject.is_context() && !is(change, "associations") && !cascades).then_some(subject)
    }
}

/// Reads the source's change feed from `cursor` to its end, and returns the changes and the new cursor. Returns `None`
/// if the source refuses the request with 400, 403, 404 or 410, as it does for an expired cursor.
pub(super) async fn read_feed(api: &Api, cursor: &str) -> Result<Option<(Vec<Change>, String)>, Failure> {
    let mut cursor = cursor.to_owned();
    let mut changes = Vec::new();
    loop {
        let call = calls::changes(Some(&cursor)).with("limit", 1_000);
        let response = api.respond(&call).await?;
        if matches!(response.status().as_u16(), 400 | 403 | 404 | 410) {
            return Ok(None);
        }
        let page = api.read(&call, &response)?;
        changes.extend(page.changes);
        if page.position >= page.latest || page.cursor == cursor {
            return Ok(Some((changes, page.cursor)));
        }
        cursor = page.cursor;
    }
}

fn is(change: &Change, kind: &str) -> bool {
    change.kind.strip_prefix("registrar.").is_some_and(|outcome| outcome.starts_with(kind))
}
