//! Tracks what `import --watch` has seen of its source, and which deletes the source has reported. It is part of the
//! state file.

use super::evidence::{DeleteEvent, DeleteEvidence, Part};
use super::following::read_feed;
use super::mapping::Mapping;
use super::preflight::scopes_around;
use crate::api::Api;
use crate::files::checksum;
use crate::inventory::{IMPORT, Inventory, SettingKind, scope_of};
use crate::origins::catalog::Catalog;
use crate::version::VersionKey;
use registrar_api::Changes;
use registrar_client::{Failure, Transport, calls};
use registrar_model::{ContextName, Subject};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// A version, configuration or association that the source has shown, with its subject's name there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Observed {
    subject: String,
    part: Part,
    /// The checksum of a version's schema with its references, metadata and rules. It is empty for a setting.
    content: String,
}

impl Observed {
    fn id(&self) -> Option<(ContextName, u32)> {
        let Part::Version { id, .. } = self.part else { return None };
        Some((Subject::parse(&self.subject).context().clone(), id))
    }
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct SourceHistory {
    /// The position up to which the source's change feed has been read. It is `None` before the first read, if the
    /// source has no such feed, and after the source has refused the last cursor.
    cursor: Option<String>,
    /// The start of the source's range of ids for new schemas, as last read. A change suggests that the source was
    /// restored. It is read only for a source without a change feed.
    first_id: Option<u32>,
    /// The versions and settings that the source has shown since the last gap in its history, such as a lost cursor.
    observed: BTreeSet<Observed>,
    /// The versions that the source listed as soft-deleted in the last read.
    soft_deleted: BTreeSet<Observed>,
    /// The versions and settings that the source had before a gap in its history, or dropped without evidence of a
    /// delete, and has not shown since. No later delete applies to these.
    lost: BTreeSet<Observed>,
    /// The versions and settings that the source has deleted or replaced on purpose.
    ended: BTreeSet<Observed>,
}

impl SourceHistory {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    pub(super) fn evidence(&self, mapping: &Mapping, is_ordered: bool) -> DeleteEvidence {
        let ended = self.ended.iter().map(|one| (mapping.subject(&Subject::parse(&one.subject)), one.part.clone()));
        DeleteEvidence { ended: ended.collect(), is_ordered }
    }

    /// Clears the history, so that the next read accepts the source as it is.
    pub(super) fn forget(&mut self) {
        *self = Self::default();
    }

    /// Records the deletes in the source's change feed, or takes a first cursor. Call it before the source is read:
    /// whatever that read still shows was not deleted after all, or is back.
    pub(super) async fn before_read(&mut self, api: &Api) -> Result<(), Failure> {
        self.follow_feed(api).await?;
        if self.cursor.is_none() {
            let now = api.respond(&calls::changes(Some("now"))).await?;
            self.cursor = serde_json::from_slice::<Changes>(now.body()).ok().map(|page| page.cursor);
            if self.cursor.is_some() {
                self.note_break();
            }
        }
        Ok(())
    }

    /// Updates the history with a new read of the source. Returns a reason if the source's ids show that it was wiped
    /// or restored. The caller must then discard the updated history.
    pub(super) async fn after_read(&mut self, api: &Api, source: &Inventory) -> Result<Option<String>, Failure> {
        let (shown, soft_deleted) = observe(source);
        self.ended.retain(|one| !shown.contains(one));
        self.lost.retain(|one| !shown.contains(one));
        self.observed.extend(shown.iter().cloned());
        if self.cursor.is_none() {
            // A counter never falls, whatever was deleted.
            if let Some(why) = self.fallen_id(source, |context| source.counted.contains(context)) {
                return Ok(Some(why));
            }
            self.infer_endings(api, source, &shown).await?;
        } else if !self.observed.is_subset(&shown) {
            self.follow_feed(api).await?;
        }
        self.soft_deleted = soft_deleted;
        // A feed without a break explains the rest later.
        let is_whole = self.cursor.is_some() && self.lost.is_empty();
        // A key that may not read every subject sees neither the counter nor all ids.
        let hides_ids = source.catalog.as_ref().is_some_and(|all| all.hidden_subjects > 0);
        let fallen = || self.fallen_id(source, |context| !(is_whole || hides_ids) || source.counted.contains(context));
        Ok(self.reused_id(&shown).or_else(fallen))
    }

    fn note_break(&mut self) {
        self.lost.append(&mut self.observed);
    }

    async fn follow_feed(&mut self, api: &Api) -> Result<(), Failure> {
        let Some(cursor) = &self.cursor else { return Ok(()) };
        let Some((changes, cursor)) = read_feed(api, cursor).await? else {
            self.cursor = None;
            self.note_break();
            return Ok(());
        };
        let mut endings: BTreeMap<String, Vec<DeleteEvent>> = BTreeMap::new();
        for change in changes {
            let ending = DeleteEvent::of(change.kind.trim_start_matches("registrar."), change.data.version);
            let subject = Subject::parse(change.subject.as_deref().unwrap_or_default());
            // Whether the top level shows a configuration of its own depends on `:.__GLOBAL:` too.
            let top = subject.context().is_global().then(String::new);
            for name in top.into_iter().chain([subject.to_string()]) {
                endings.entry(name).or_default().extend(ending);
            }
        }
        let has_ended =
            |one: &Observed| endings.get(&one.subject).into_iter().flatten().any(|ending| ending.covers(&one.part));
        self.ended.extend(self.observed.extract_if(.., has_ended));
        self.cursor = Some(cursor);
        Ok(())
    }

    /// Decides, for a source without a feed of changes, what became of each version or setting that it showed earlier
    /// and that is not among the `current_parts`.
    ///
    /// A part moves to `ended` if there is evidence that it was deleted or replaced on purpose, which allows deleting
    /// its copy. Otherwise it moves to `lost`, and its copy stays.
    async fn infer_endings(
        &mut self,
        api: &Api,
        source: &Inventory,
        current_parts: &BTreeSet<Observed>,
    ) -> Result<(), Failure> {
        let absent_parts: Vec<_> = self.observed.difference(current_parts).cloned().collect();
        if absent_parts.is_empty() && self.first_id.is_some() {
            return Ok(());
        }

        // A restore raises the first id of the source's range.
        let first_id = match super::reservation::range(api).await {
            Ok(range) => Some(range.first().get()),
            // Without the range a restore cannot be told from a delete.
            Err(error) if error.is_denied() => return Ok(()),
            Err(error) => return Err(error),
        };
        let is_restored = self.first_id != first_id;
        self.first_id = first_id;

        let mut judge = AbsenceJudge {
            api,
            source,
            visible_scopes: scopes_around(source.subjects()),
            no_id_is_reused: self.reused_id(current_parts).is_none(),
            shows_all_subjects: None,
        };
        for absent in absent_parts {
            let was_soft_deleted = self.soft_deleted.contains(&absent);
            let has_ended = !is_restored && judge.has_ended(&absent, was_soft_deleted).await?;

            self.observed.remove(&absent);
            if has_ended {
                self.ended.insert(absent);
            } else {
                self.lost.insert(absent);
            }
        }
        Ok(())
    }

    /// Returns a message if an id now has another schema on the source than before. An id that was deleted or replaced
    /// in any subject does not count, because it may have been imported again.
    fn reused_id(&self, shown: &BTreeSet<Observed>) -> Option<String> {
        let now: BTreeMap<_, _> = shown.iter().filter_map(|one| Some((one.id()?, &one.content))).collect();
        let freed: BTreeSet<_> = self.ended.iter().map(|one| (one.id(), &one.content)).collect();
        self.observed.iter().chain(&self.lost).filter(|one| !shown.contains(one)).find_map(|one| {
            let id = one.id()?;
            let is_reused = *now.get(&id)? != &one.content && !freed.contains(&(one.id(), &one.content));
            is_reused.then(|| {
                format!(
                    "id {} of {} now has another schema on the source, and no import explains that",
                    id.1, one.subject
                )
            })
        })
    }

    fn fallen_id(&self, source: &Inventory, is_judged: impl Fn(&ContextName) -> bool) -> Option<String> {
        let is_wiped = self.cursor.is_some()
            && source.versions.is_empty()
            && source.catalog.as_ref().is_none_or(|all| all.hidden_subjects == 0);
        let ids: BTreeSet<_> = self.observed.iter().chain(&self.lost).filter_map(Observed::id).collect();
        ids.into_iter().rev().filter(|(context, _)| is_judged(context)).find_map(|(context, id)| {
            let highest = source.highest_ids.get(&context).copied().or(is_wiped.then_some(0))?;
            (highest < id).then(|| {
                format!(
                    "the highest id of the source has fallen from {id} to {highest} in context {}",
                    context.as_str()
                )
            })
        })
    }
}

/// Tells whether a source without a feed has removed a version or setting on purpose, or may have lost or hidden it.
struct AbsenceJudge<'a> {
    api: &'a Api,
    source: &'a Inventory,
    /// The subjects that the source shows with versions, their contexts, and the global context.
    visible_scopes: BTreeSet<Subject>,
    /// Whether every id of the source still has the schema that it had. An import never gives a used id to another
    /// schema, so a reused id means that the source has lost data.
    no_id_is_reused: bool,
    /// Whether the source hides no subject from these credentials. `None` until first needed, since it costs a request.
    shows_all_subjects: Option<bool>,
}

impl AbsenceJudge<'_> {
    /// Returns whether there is evidence that the source has deleted or replaced `absent` on purpose, and has not
    /// lost or hidden it. `absent` is a version or setting that the source showed earlier.
    async fn has_ended(&mut self, absent: &Observed, was_soft_deleted: bool) -> Result<bool, Failure> {
        let subject = Subject::parse(&absent.subject);
        match absent.part {
            Part::Version { number, .. } => {
                self.has_version_ended(&VersionKey::new(&subject, number), was_soft_deleted).await
            }
            // The source shows the scope, and has responded that it has no configuration.
            Part::Config => Ok(self.visible_scopes.contains(&subject)),
            Part::Association { .. } => Ok(false),
        }
    }

    async fn has_version_ended(&mut self, key: &VersionKey, was_soft_deleted: bool) -> Result<bool, Failure> {
        let is_replaced = self.source.versions.contains_key(key);
        if is_replaced {
            let may_be_imported = self.no_id_is_reused && self.source.mode(&key.subject) == IMPORT;
            return Ok(was_soft_deleted || may_be_imported);
        }

        // A permanent delete is plausible only after a soft delete.
        if !was_soft_deleted || !self.would_show(&key.subject).await {
            return Ok(false);
        }
        // A list may have been cut short, so the version is asked for by itself.
        Ok(self.api.version(key).await?.is_none())
    }

    /// Returns whether the source would show the versions of a subject to these credentials.
    async fn would_show(&mut self, subject: &Subject) -> bool {
        if self.shows_all_subjects.is_none() {
            self.shows_all_subjects = Some(hides_nothing(self.api).await && !self.source.versions.is_empty());
        }
        self.visible_scopes.contains(subject)
            || (self.shows_all_subjects == Some(true) && has_context(self.source, subject.context()))
    }
}

/// Returns whether a registry is believed to hide no subject from these credentials. Only a registrar tells what it
/// hides, so any other product counts as hiding nothing. A failed request counts as hiding something.
pub(super) async fn hides_nothing(api: &Api) -> bool {
    Catalog::read(api, false).await.is_ok_and(|catalog| catalog.is_none_or(|catalog| catalog.hidden_subjects == 0))
}

fn has_context(source: &Inventory, context: &ContextName) -> bool {
    context.is_default() || source.setting(SettingKind::Context, &scope_of(context)).is_some()
}

/// Returns all versions, configurations and associations of a source, and separately its soft-deleted versions.
fn observe(source: &Inventory) -> (BTreeSet<Observed>, BTreeSet<Observed>) {
    let mut shown = BTreeSet::new();
    let mut soft_deleted = BTreeSet::new();
    for (key, version) in &source.versions {
        let part = Part::Version { number: key.number, id: version.id };
        let one =
            Observed { subject: key.subject.to_string(), part, content: checksum(&json!(version.content).to_string()) };
        if version.deleted {
            soft_deleted.insert(one.clone());
        }
        shown.insert(one);
    }
    let setting = |subject: &Subject, part| Observed { subject: subject.to_string(), part, content: String::new() };
    shown.extend(source.settings_of(SettingKind::Config).map(|(scope, _)| setting(scope, Part::Config)));
    for (subject, list) in source.settings_of(SettingKind::Associations) {
        shown.extend(list.as_array().into_iter().flatten().map(|one| setting(subject, Part::association(one))));
    }
    (shown, soft_deleted)
}
