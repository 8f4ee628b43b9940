//! Checks that a table is in a state that the registry may leave it in (`docs/internals/storage.md`).
//!
//! Everything is read twice: through the store, and by a plain scan, which also finds items that should not exist.

mod access;
mod associations;
mod content_rules;
mod drafts;
mod ids;
mod key_registry;

pub use ids::comes_of_imports;

use std::collections::{BTreeMap, BTreeSet};

use crate::{COPIES, Head, Intent, Key, ListedState, Scope, Store, StoreError, VersionRow};
use registrar_model::{ContextName, Sha256Hash, Subject, Version};

use super::Items;
use crate::census::{self, Census, Tally};
use crate::key::{SHARDS, intent_pk};
use crate::search_hints::hinted_subject;
use crate::table::Range;

/// The checks of a table on which no operation runs.
pub(super) struct Invariants<'a> {
    pub(super) store: &'a Store,
    /// Whether a sweep or an intent that a process has not finished is a violation.
    pub(super) is_strict: bool,
}

type Address = (String, String);

/// One subject's items.
struct SubjectItems {
    subject: Subject,
    head: Head,
    rows: Vec<VersionRow>,
    /// Whether the rows belong to a sweep that may stay unfinished.
    is_swept: bool,
}

/// The items read, and the violations found.
#[derive(Default)]
pub(super) struct Report {
    expected: BTreeSet<Address>,
    /// Items that may exist or not.
    tolerated: BTreeSet<Address>,
    pub(super) violations: Vec<String>,
    pub(super) unfinished: Vec<String>,
}

impl Report {
    fn require(&mut self, holds: bool, violation: impl FnOnce() -> String) {
        if !holds {
            self.violations.push(violation());
        }
    }

    fn need(&mut self, key: &Key) {
        self.expected.insert(address(key));
    }
}

fn address(key: &Key) -> Address {
    (key.pk(), key.sk())
}

impl Invariants<'_> {
    pub(super) async fn report(&self, subjects: &[Subject], found: &Items) -> Result<Report, StoreError> {
        let mut all = Vec::new();
        for subject in subjects {
            let head = self.store.fetch([Key::Head(subject.clone())]).await?.head(subject)?;
            let rows = self.store.versions(subject).await?;
            let is_swept = !self.is_strict && head.purge_revision.is_some();
            all.push(SubjectItems { subject: subject.clone(), head, rows, is_swept });
        }
        let mut report = Report::default();
        if !self.is_strict {
            self.tolerate_unfinished(&all, &mut report).await?;
        }
        for items in all.iter().filter(|items| !items.is_swept) {
            items.check_head(&mut report);
            self.check_lookups(items, &mut report).await?;
        }
        check_references(&all, &mut report);
        self.check_associations(&all, &mut report).await?;
        let contexts: BTreeSet<&ContextName> = subjects.iter().map(Subject::context).collect();
        for context in contexts {
            let within = all.iter().filter(|items| items.subject.context() == context);
            let rows: Vec<_> = within.flat_map(|items| items.rows.iter().map(|row| (&items.subject, row))).collect();
            self.check_ids(context, &rows, &mut report).await?;
            self.check_directory(context, &all, &mut report).await?;
        }
        self.check_key_registry(found, &mut report).await?;
        self.check_access(found, &mut report).await?;
        self.check_drafts(found, &mut report)?;
        Self::check_presence(&all, found, &mut report);
        if self.is_strict {
            check_census(found, &mut report)?;
        }
        Ok(report)
    }

    /// Notes what a process may leave when it dies. Later writers remove it.
    async fn tolerate_unfinished(&self, all: &[SubjectItems], report: &mut Report) -> Result<(), StoreError> {
        let mut keys = Vec::new();
        for shard in 0..SHARDS {
            for item in self.store.query(Range::all(intent_pk(shard), "")).await? {
                let intent = Intent::decode(&item)?;
                report.unfinished.push(format!("{}: pins or chunks that no version holds", intent.subject));
                keys.extend(intent.pins().into_iter().chain([intent.key()]));
                keys.extend(intent.stored_chunks().into_iter().flat_map(|chunks| chunks.keys(intent.hash)));
            }
        }
        for SubjectItems { subject, rows, .. } in all.iter().filter(|items| items.is_swept) {
            report.unfinished.push(format!("{subject}: a permanent delete has {} rows to sweep", rows.len()));
            keys.push(Key::Directory(subject.clone()));
            for row in rows {
                report.need(&Key::Version(subject.clone(), row.version));
                report.need(&Key::Usage(subject.clone(), row.id, row.version));
                keys.push(Key::Lookup(subject.clone(), row.equality));
                keys.extend(Intent::of_row(subject, row).iter().flat_map(Intent::pins));
            }
        }
        report.tolerated.extend(keys.iter().map(address));
        Ok(())
    }

    /// The items behind lists agree with the heads.
    async fn check_directory(
        &self,
        context: &ContextName,
        all: &[SubjectItems],
        report: &mut Report,
    ) -> Result<(), StoreError> {
        let within = all.iter().filter(|items| items.subject.context() == context);
        let heads: BTreeMap<_, _> = within.map(|items| (&items.subject, &items.head)).collect();
        for entry in self.store.directory(context, "").await? {
            let Some((subject, head)) = heads.get_key_value(&entry.subject) else {
                continue;
            };
            let state = match (head.live, head.total) {
                (0, 0) => None,
                (0, _) => Some(ListedState::OnlyDeleted),
                _ => Some(ListedState::Live),
            };
            let says = (entry.state, entry.has_mode, entry.alias.as_deref());
            let is = (state, head.mode.is_some(), head.alias());
            report.require(says == is, || format!("{subject}: directory {says:?}, head {is:?} (state, mode, alias)"));
            report.require(entry.is_disabled == (head.live > 0 && head.latest.is_none()), || {
                format!("{subject}: directory and head disagree on whether all live versions are disabled")
            });
        }
        Ok(())
    }

    /// Each content of a subject has a lookup row that names one of its versions; a live version, if there is one.
    async fn check_lookups(&self, items: &SubjectItems, report: &mut Report) -> Result<(), StoreError> {
        let subject = &items.subject;
        let contents: BTreeSet<Sha256Hash> = items.rows.iter().map(|row| row.equality).collect();
        let keys = contents.iter().map(|&content| Key::Lookup(subject.clone(), content));
        let fetched = self.store.fetch(keys).await?;
        for content in contents {
            report.need(&Key::Lookup(subject.clone(), content));
            let Some(lookup) = fetched.lookup(subject, content)? else { continue };
            let means = items.rows.iter().find(|row| row.version == lookup.version && row.equality == content);
            report.require(
                means.is_some_and(|row| row.created_at_revision == lookup.created_at_revision && row.id == lookup.id),
                || format!("{subject}: the lookup row of version {} means no row", lookup.version),
            );
            report.require(means.is_none_or(|row| row.state == lookup.state), || {
                format!("{subject}: version {} and its lookup row disagree on the state", lookup.version)
            });
            let live = items.rows.iter().any(|row| row.equality == content && row.is_live(&items.head));
            report.require(live == lookup.is_live(&items.head), || {
                format!("{subject}: the lookup row of version {} and its rows disagree on being live", lookup.version)
            });
        }
        Ok(())
    }

    /// Every necessary item exists, and no other: a delete or an unfinished registration leaves no item behind.
    fn check_presence(all: &[SubjectItems], found: &Items, report: &mut Report) {
        if !found.is_empty() {
            report.need(&Key::Layout);
        }
        for key in &report.expected {
            if !found.contains_key(key) {
                report.violations.push(format!("missing: {key:?}"));
            }
        }
        let contexts = all.iter().map(|items| items.subject.context());
        let mut allowed: BTreeSet<Address> = contexts
            .clone()
            .map(|context| Key::Context(context.clone()))
            .chain(
                all.iter().flat_map(|items| [Key::Head(items.subject.clone()), Key::Namesake(items.subject.clone())]),
            )
            .chain(census::keys())
            .map(|key| address(&key))
            .collect();
        allowed.append(&mut report.tolerated);
        for SubjectItems { subject, .. } in all {
            allowed.insert(check_config(
                &Key::Head(subject.clone()),
                &Key::SubjectConfig(subject.clone()),
                found,
                report,
            ));
        }
        for scope in contexts.map(Scope::of).chain([Scope::Shared]).collect::<BTreeSet<_>>() {
            allowed.insert(check_config(
                &Key::Settings(scope.clone(), 0),
                &Key::ScopeConfig(scope.clone()),
                found,
                report,
            ));
            allowed.extend(check_copies(&scope, found, report));
        }
        content_rules::check(found, report);
        for key in found.keys().filter(|key| !report.expected.contains(key) && !allowed.contains(*key)) {
            // Hints may exist before and after they are true.
            if !is_namespace(key) && hinted_subject(key).is_none() && !access::is_note(key) {
                report.violations.push(format!("left over: {key:?}"));
            }
        }
    }
}

/// A census that claims to be exact is.
fn check_census(found: &Items, report: &mut Report) -> Result<(), StoreError> {
    let mut tally = Tally::default();
    found.iter().try_for_each(|((pk, _), item)| tally.note(pk, item))?;
    let Census { counts, needs_recount, .. } = Census::of(census::keys().filter_map(|key| found.get(&address(&key))))?;
    report.require(needs_recount || counts == tally.counts, || {
        format!("the census has {counts:?}, the items give {:?}", tally.counts)
    });
    Ok(())
}

fn is_namespace((pk, sk): &Address) -> bool {
    sk.strip_prefix('=').is_some_and(|name| address(&Key::Namespace(name.to_owned())).0 == *pk)
}

/// All copies of a scope's settings exist and are equal, or no copy exists. A hold is on each copy by itself.
fn check_copies(scope: &Scope, found: &Items, report: &mut Report) -> Vec<Address> {
    let copies: Vec<Address> = (0..COPIES).map(|copy| address(&Key::Settings(scope.clone(), copy))).collect();
    let contents: Vec<_> = copies
        .iter()
        .map(|key| found.get(key).map(|item| item.with("hu", None)).filter(|item| !item.packed().is_empty()))
        .collect();
    report.require(contents.windows(2).all(|pair| pair[0] == pair[1]), || format!("copies of {scope:?} differ"));
    copies
}

impl SubjectItems {
    /// The head agrees with the rows.
    fn check_head(&self, report: &mut Report) {
        let Self { subject, head, rows, .. } = self;
        let live: Vec<&VersionRow> = rows.iter().filter(|row| row.is_live(head)).collect();
        let says = (head.total, head.live, head.highest, head.latest, head.purge_revision);
        let highest = rows.iter().map(|row| row.version).max();
        let latest = live.iter().filter(|row| row.may_be_latest(head)).map(|row| row.version).max();
        let is = (rows.len() as u64, live.len() as u64, highest, latest, None);
        report.require(says == is, || format!("{subject}: head {says:?}, rows {is:?} (total, live, highest, latest)"));
        let is_told = head.has_disabled || !rows.iter().any(|row| row.state.is_disabled());
        report.require(is_told, || format!("{subject}: the head does not say that a version is disabled"));
        for row in rows {
            report.require(row.created_at_revision <= head.revision, || {
                format!("{subject} {}: created after the head's revision", row.version)
            });
            report.need(&Key::Version(subject.clone(), row.version));
            report.need(&Key::Usage(subject.clone(), row.id, row.version));
        }
        if !rows.is_empty() || head.mode.is_some() || head.alias().is_some() {
            report.need(&Key::Directory(subject.clone()));
        }
        if !rows.is_empty() && !subject.context().is_default() {
            report.need(&Key::Context(subject.context().clone()));
            report.need(&Key::Namesake(subject.clone()));
        }
        if head.associations > 0 {
            report.need(&Key::Associated(subject.clone()));
        }
    }
}

/// Each reference has its pin, and a target that was told of it.
fn check_references(all: &[SubjectItems], report: &mut Report) {
    let rows = || all.iter().flat_map(|items| items.rows.iter().map(move |row| (items, row)));
    let told = rows().filter(|(items, row)| row.refs_revision > 0 && items.head.incoming_references_revision > 0);
    let told: BTreeSet<(&Subject, Version)> = told.map(|(items, row)| (&items.subject, row.version)).collect();
    for (SubjectItems { subject, .. }, row) in rows().filter(|(items, _)| !items.is_swept) {
        report.require(row.intent.is_some() != row.targets.is_empty(), || {
            format!("{subject} {}: intent {:?}", row.version, row.intent)
        });
        for pin in Intent::of_row(subject, row).iter().flat_map(Intent::pins) {
            report.need(&pin);
        }
        for target in &row.targets {
            report.require(told.contains(&(&target.subject, target.version)), || {
                format!("{subject} {}: {target:?} is gone, or knows of no pin", row.version)
            });
        }
    }
}

/// A head or guard item with a stamp has an item of configurations with the same.
fn check_config(holder: &Key, config: &Key, found: &Items, report: &mut Report) -> Address {
    let stamp = |key| found.get(&address(key)).and_then(|item| item.get("ca"));
    report.require(stamp(holder) == stamp(config), || format!("{config:?} does not have the stamp of {holder:?}"));
    address(config)
}
