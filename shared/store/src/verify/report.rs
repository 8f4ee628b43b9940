//! Checks that a table is in a state that the registry may leave it in (`docs/internals/storage.md`).
//!
//! Everything is read twice: through the store, and by a plain scan, which also finds items that should not exist.

use super::Items;
use crate::content_rules::invariants::check_content_rules;
use crate::counts::invariants::check_counts;
use crate::protocol::key::SHARDS;
use crate::protocol::parse_key::Partition;
use crate::references::invariants::check_references;
use crate::references::key::intent_pk;
use crate::settings::invariants::{check_config, check_copies};
use crate::table::Range;
use crate::{COPIES, Head, Intent, Key, Layout, Scope, Store, StoreError, VersionRow, counts, layout};
use registrar_model::{ContextName, Subject};
use std::collections::BTreeSet;

/// The checks of a table on which no operation runs.
pub(crate) struct Invariants<'a> {
    pub(crate) store: &'a Store,
    /// Whether it is a violation if a sweep or an intent is unfinished, or if a content has a second id, as an import
    /// can give it.
    pub(crate) is_strict: bool,
}

pub(crate) type Address = (String, String);

/// One subject's items.
pub(crate) struct SubjectItems {
    pub(crate) subject: Subject,
    pub(crate) head: Head,
    pub(crate) rows: Vec<VersionRow>,
    /// Whether the rows belong to a sweep that may stay unfinished.
    pub(crate) is_swept: bool,
}

/// The items read, and the violations found.
#[derive(Default)]
pub(crate) struct Report {
    pub(crate) expected: BTreeSet<Address>,
    /// Items that may exist or not.
    pub(crate) tolerated: BTreeSet<Address>,
    pub(crate) violations: Vec<String>,
    pub(crate) unfinished: Vec<String>,
}

impl Report {
    pub(crate) fn require(&mut self, holds: bool, violation: impl FnOnce() -> String) {
        if !holds {
            self.violations.push(violation());
        }
    }

    pub(crate) fn need(&mut self, key: &Key) {
        self.expected.insert(address(key));
    }
}

pub(crate) fn address(key: &Key) -> Address {
    (key.pk(), key.sk())
}

impl Invariants<'_> {
    pub(crate) async fn report(&self, subjects: &[Subject], found: &Items) -> Result<Report, StoreError> {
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
            let in_context = all.iter().filter(|items| items.subject.context() == context);
            let rows: Vec<_> =
                in_context.flat_map(|items| items.rows.iter().map(|row| (&items.subject, row))).collect();
            self.check_ids(context, &rows, &mut report).await?;
            self.check_directory(context, &all, &mut report).await?;
        }

        self.check_key_registry(found, &mut report).await?;
        self.check_access(found, &mut report).await?;
        self.check_drafts(found, &mut report)?;
        Self::check_presence(&all, found, &mut report);
        if self.is_strict {
            check_counts(found, &mut report)?;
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

    /// Every necessary item exists, and no other: a delete or an unfinished registration leaves no item behind.
    fn check_presence(all: &[SubjectItems], found: &Items, report: &mut Report) {
        if !found.is_empty() {
            report.need(&Key::Layout);
        }
        if found.get(&address(&Key::Layout)).is_some_and(|item| layout::decode(item) == Ok(Layout::Current)) {
            (0..COPIES).for_each(|shard| report.need(&Key::ResponseEpoch(shard)));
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
            .chain(counts::keys())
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

        check_content_rules(found, report);
        for key in found.keys().filter(|key| !report.expected.contains(key) && !allowed.contains(*key)) {
            if !stands_alone(key) {
                report.violations.push(format!("left over: {key:?}"));
            }
        }
    }
}

/// Whether an item may exist although no other item calls for it.
fn stands_alone((pk, sk): &Address) -> bool {
    match Partition::parse(pk) {
        // Hints may exist before and after they are true, but only in their own shard.
        Some(hints @ (Partition::Namespaces | Partition::SearchHints(_))) => {
            hints.key(sk).is_some_and(|key| key.pk() == *pk)
        }
        Some(
            Partition::KeyUses
            | Partition::EventsCopied(_)
            | Partition::Feed(_)
            | Partition::Exporters
            | Partition::ExportMarks(_)
            | Partition::Notes(_),
        ) => true,
        _ => false,
    }
}
