//! Counts how many versions use an id. The schema is created with the first of them and removed with the last.
//!
//! A *fingerprint* maps a content to its current id. A *share* counts the uses of that id in a sixteenth of the
//! subjects.
//!
//! All subjects that register the same schema would conflict on a single counter. So the fingerprint counts only the
//! first use, and each further use goes to one of 16 *shares*, chosen by subject. The fingerprint is written again only
//! when a share appears or disappears.
//!
//! A registration that finds its share *open* knows that the share's id exists, and is the schema's current id. An
//! import that gives the schema another id therefore marks all its shares as *closed*.

use super::fingerprint::{Fingerprint, OPEN_SHARES, Share, TYPE, USES};
use super::item::Chunks;
use super::share::ShareChange;
use crate::protocol::key::{COPIES, Key, Scope};
use crate::protocol::plan::{Guard, GuardName, Plan, PlanError};
use crate::references::intent::INTENT;
use crate::table::attributes::{binary, number, text};
use crate::table::{Change, Condition, Edit};
use crate::versions::row::{GUID, ID, VersionRow};
use crate::{FetchedItems, Gauge, StoreError};
use registrar_model::{ContextName, Guid, SchemaId, SchemaType, Sha256Hash, Subject};
use std::collections::BTreeMap;

/// The ids that a schema has in a context, and the counts of their uses, as an operation on one subject has read them.
#[derive(Clone, Debug, Default)]
pub struct ContentIds {
    /// The item with the id that new versions of the schema get, and with the count of that id's uses. `None` if the
    /// schema has no such id.
    pub fingerprint: Option<Fingerprint>,
    /// The item of the requested id, if the schema has that id besides its current one. Only imports cause that.
    other: Option<Fingerprint>,
    /// The item that counts the id's uses in this subject's sixteenth of the subjects, if it exists and was read.
    pub share: Option<Share>,
}

impl ContentIds {
    /// Returns the keys to fetch for [`ContentIds::read`]. `id` is the id of a stored version, or the one that an
    /// import asks for. The key of the subject's `Share` item is left out, since a new schema has no such item.
    pub fn keys(subject: &Subject, hash: Sha256Hash, id: Option<SchemaId>) -> Vec<Key> {
        let mut keys = vec![Key::Fingerprint(subject.context().clone(), hash)];
        keys.extend(id.map(|id| Key::OtherId(subject.context().clone(), hash, id)));
        keys
    }

    /// Decodes the ids of a content from the items that were fetched with the keys of `ContentIds::keys`.
    pub fn read(
        fetched: &FetchedItems,
        subject: &Subject,
        hash: Sha256Hash,
        id: Option<SchemaId>,
    ) -> Result<Self, StoreError> {
        let other = id.map(|id| fetched.other_id(subject.context(), hash, id)).transpose()?.flatten();
        Ok(Self {
            fingerprint: fetched.fingerprint(subject.context(), hash)?,
            other,
            share: fetched.share(subject, hash)?,
        })
    }

    /// Returns the id that new versions of the schema get, or `None` if the schema has no such id in this context.
    pub fn current(&self) -> Option<SchemaId> {
        self.fingerprint.as_ref().map(|fingerprint| fingerprint.id)
    }

    /// Whether the context already stores the schema, under its current id or under the requested one.
    pub fn is_known(&self) -> bool {
        self.known().next().is_some()
    }

    /// Whether `id` is among the ids that the reads have found for the schema.
    pub fn has(&self, id: SchemaId) -> bool {
        self.known().any(|known| known.id == id)
    }

    /// Whether the schema is already stored, and is so large that it is split into chunks.
    pub fn has_chunks(&self) -> bool {
        self.known().any(|known| known.chunks.is_some())
    }

    fn known(&self) -> impl Iterator<Item = &Fingerprint> {
        self.fingerprint.iter().chain(&self.other)
    }
}

/// A version that a transaction deletes permanently or overwrites, with the counts of uses of its schema id.
#[derive(Clone, Debug)]
pub struct DeletedRow {
    /// The version row that is deleted.
    pub row: VersionRow,
    /// The ids of the deleted version's content, with their counts of uses.
    pub ids: ContentIds,
}

impl DeletedRow {
    /// Returns the keys of the items that count the uses of a version's schema id, which [`DeletedRow::read`] needs.
    pub fn keys(subject: &Subject, row: &VersionRow) -> Vec<Key> {
        let mut keys = ContentIds::keys(subject, row.hash, Some(row.id));
        if row.in_share {
            keys.push(Key::share(subject, row.hash));
        }
        keys
    }

    /// Combines a version that is to be deleted with the counts of its schema id's uses. `fetched` must have been read
    /// after the version, with the keys from `DeletedRow::keys`.
    pub fn read(fetched: &FetchedItems, subject: &Subject, row: VersionRow) -> Result<Self, StoreError> {
        Ok(Self { ids: ContentIds::read(fetched, subject, row.hash, Some(row.id))?, row })
    }
}

/// Adds up how a transaction on one subject changes the number of versions that use each schema id, so that each item
/// with such a count is written only once.
pub(crate) struct UseLedger<'a> {
    subject: &'a Subject,
    contents: BTreeMap<Sha256Hash, Content>,
}

/// The ids of one schema, and how many versions use each, before and after the transaction that is being built.
pub(crate) struct Content {
    before: Option<Fingerprint>,
    current: Option<SchemaId>,
    /// The count of uses of each of the schema's ids, before and after the transaction.
    ids: BTreeMap<SchemaId, IdUses>,
    share: ShareChange,
}

struct IdUses {
    before: u64,
    after: u64,
    guid: Guid,
    chunks: Option<Chunks>,
    schema_type: Option<SchemaType>,
}

impl<'a> UseLedger<'a> {
    pub(crate) fn new(subject: &'a Subject) -> Self {
        Self { subject, contents: BTreeMap::new() }
    }

    /// Returns the counts of uses for the schema with this hash, after adding those from `ids` that are not known yet.
    /// If an item was read twice, the first reading counts.
    pub(crate) fn content(&mut self, hash: Sha256Hash, ids: &ContentIds) -> &mut Content {
        let content = self.contents.entry(hash).or_insert_with(|| Content {
            before: ids.fingerprint.clone(),
            current: ids.current(),
            ids: BTreeMap::new(),
            share: ShareChange::of(ids.share),
        });
        for known in ids.known() {
            content.ids.entry(known.id).or_insert_with(|| IdUses::of(known));
        }
        content
    }

    /// Subtracts a deleted version from the uses of its id. Fails if the items that were read do not count that use.
    pub(crate) fn release(&mut self, DeletedRow { row, ids }: &DeletedRow) -> Result<(), PlanError> {
        let content = self.content(row.hash, ids);
        if row.in_share {
            content.share.release(row.id)?;
            if content.share.exists() {
                return Ok(());
            }
        }

        let uses = content.ids.get_mut(&row.id).ok_or(PlanError::Inconsistent)?;
        uses.after = uses.after.checked_sub(1).ok_or(PlanError::Inconsistent)?;
        Ok(())
    }

    pub(crate) fn write(self, plan: &mut Plan) {
        let copy = Scope::copy_for(self.subject);
        for (hash, content) in self.contents {
            content.write(plan, self.subject.context(), hash, copy);
        }
    }
}

impl Content {
    /// Counts a new version as a use of `id`, which becomes the schema's current id. Returns whether the use is counted
    /// in a `Share` item, which covers a sixteenth of the subjects, rather than in the schema's `Fingerprint` item.
    pub(crate) fn take(&mut self, id: SchemaId, guid: Guid, chunks: Option<Chunks>, schema_type: SchemaType) -> bool {
        let had_share = self.share.exists();
        let in_share = self.current == Some(id) && self.share.take(id);
        self.current = Some(id);

        // A share counts as one use of the id, however many versions it has.
        if !(in_share && had_share) {
            let unused = IdUses { before: 0, after: 0, guid, chunks, schema_type: Some(schema_type) };
            self.ids.entry(id).or_insert(unused).after += 1;
        }
        in_share
    }

    fn write(self, plan: &mut Plan, context: &ContextName, hash: Sha256Hash, copy: u8) {
        let after = self.current.filter(|id| self.ids.get(id).is_some_and(|uses| uses.after > 0));
        self.write_fingerprint(plan, Key::Fingerprint(context.clone(), hash), after, copy);
        self.write_shares(plan, context, hash, copy);

        let before = self.before.as_ref().map(|fingerprint| fingerprint.id);
        for (&id, uses) in &self.ids {
            let was_other_id = before != Some(id) && uses.before > 0;
            let is_other_id = after != Some(id) && uses.after > 0;
            write_other_id(plan, Key::OtherId(context.clone(), hash, id), id, uses, was_other_id, is_other_id);
            if uses.before > 0 && uses.after == 0 {
                forget_schema(plan, context, hash, id, uses);
            }
        }
    }

    /// Adds the write of the fingerprint item, which holds the content's current id and counts the uses of that id.
    /// `id_after` is the current id after the transaction, or `None` if no version uses it any more. `copy` is the
    /// number of the subject's share.
    fn write_fingerprint(&self, plan: &mut Plan, key: Key, id_after: Option<SchemaId>, copy: u8) {
        let after = id_after.and_then(|id| self.ids.get(&id).map(|uses| (id, uses)));
        let Some(before) = &self.before else {
            // The content has no fingerprint yet.
            if let Some((id, uses)) = after {
                plan.push(key, uses.put(id), vec![Guard::new(GuardName::FingerprintAbsent, Condition::Absent)]);
            }
            return;
        };

        let mut guards = vec![Guard::new(GuardName::FingerprintSeen, Condition::Is(ID, number(before.id.get())))];
        if let Some((id, uses)) = after
            && id == before.id
        {
            self.update_fingerprint_counts(plan, key, uses, copy, guards);
            return;
        }

        // The item is deleted or gets another id, so its counts must still be exactly as they were read.
        guards.extend(IdUses::of(before).unchanged_guards());
        guards.push(Guard::new(GuardName::FingerprintUses, Condition::Counts(OPEN_SHARES, before.open_shares.into())));
        let change = match after {
            Some((id, uses)) => uses.put(id),
            None => Change::Delete,
        };
        plan.push(key, change, guards);
    }

    /// Adds the update of a schema's `Fingerprint` item if its id stays the same. It writes only what changes: the
    /// count of uses, and the bit that says whether this subject's `Share` item, number `copy`, accepts uses.
    fn update_fingerprint_counts(&self, plan: &mut Plan, key: Key, uses: &IdUses, copy: u8, mut guards: Vec<Guard>) {
        let added_uses = uses.after.wrapping_sub(uses.before).cast_signed();
        let mut edits = Vec::new();
        for (name, added) in [(USES, added_uses), (OPEN_SHARES, self.share.opened() << copy)] {
            if added != 0 {
                edits.push(Edit::Add(name, added));
            }
        }

        if uses.after < uses.before {
            // A use must remain even after concurrent deletes, because this plan does not remove the schema.
            guards.push(Guard::new(GuardName::FingerprintUses, Condition::Above(USES, uses.before - uses.after)));
        }
        if !edits.is_empty() {
            plan.push(key, Change::Update(edits), guards);
        }
    }

    /// Adds the write of the `Share` item number `own`, which counts this subject's uses of the schema id. If the
    /// schema gets another id, all its `Share` items are marked as closed, so that they accept no new uses.
    fn write_shares(&self, plan: &mut Plan, context: &ContextName, hash: Sha256Hash, own: u8) {
        let replaced = self.before.as_ref().filter(|before| self.current != Some(before.id));
        let closes = |copy: u8| replaced.is_some_and(|before| before.open_shares >> copy & 1 == 1);
        self.share.write(plan, Key::Share(context.clone(), hash, own), closes(own));
        for copy in (0..COPIES).filter(|&copy| copy != own && closes(copy)) {
            ShareChange::of(None).write(plan, Key::Share(context.clone(), hash, copy), true);
        }
    }
}

impl IdUses {
    fn of(known: &Fingerprint) -> Self {
        let Fingerprint { uses, guid, chunks, schema_type, .. } = *known;
        Self { before: uses, after: uses, guid, chunks, schema_type }
    }

    fn put(&self, id: SchemaId) -> Change {
        let mut item = vec![(ID, number(id.get())), (USES, number(self.after)), (GUID, binary(self.guid.0))];
        item.extend(self.schema_type.map(|schema_type| (TYPE, text(schema_type.name()))));
        item.extend(self.chunks.into_iter().flat_map(Chunks::attributes));
        Change::Put(item)
    }

    /// Returns the conditions that the id's item still has the count and the chunks that were read. The chunks reveal
    /// an id that was deleted and imported again.
    fn unchanged_guards(&self) -> Vec<Guard> {
        let chunks = self.chunks.map(|chunks| Condition::Is(INTENT, chunks.intent.value()));
        let conditions = chunks.into_iter().chain([Condition::Counts(USES, self.before)]);
        conditions.map(|test| Guard::new(GuardName::FingerprintUses, test)).collect()
    }
}

/// Adds the write of the item that counts the uses of an id which is not the content's current one.
fn write_other_id(plan: &mut Plan, key: Key, id: SchemaId, uses: &IdUses, existed_before: bool, exists_after: bool) {
    match (existed_before, exists_after) {
        (false, false) => {}
        (false, true) => plan.push(key, uses.put(id), Vec::new()),
        (true, false) => plan.push(key, Change::Delete, uses.unchanged_guards()),
        (true, true) if uses.before == uses.after => {}
        (true, true) => {
            plan.push(key, Change::Update(vec![Edit::Set(USES, number(uses.after))]), uses.unchanged_guards());
        }
    }
}

fn forget_schema(plan: &mut Plan, context: &ContextName, hash: Sha256Hash, id: SchemaId, uses: &IdUses) {
    plan.counts[uses.schema_type.map_or(Gauge::UntypedSchemas, Gauge::of)] -= 1;
    let chunks = uses.chunks.into_iter().flat_map(|chunks| chunks.keys(hash));
    for key in chunks.chain([Key::Schema(context.clone(), id), Key::Guid(uses.guid, context.clone(), id)]) {
        plan.push(key, Change::Delete, Vec::new());
    }
}
