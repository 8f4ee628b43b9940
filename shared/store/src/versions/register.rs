//! The transaction that registers a new version of a subject.
//!
//! It writes the subject's *head*, which holds its state, and the version's *row*. A *lookup row* finds the version by
//! its content, and a *usage* finds it by its id. `docs/internals/storage.md#terms` explains pins, intents, chunks and
//! shares.

use super::delete::LookupAfter;
use super::lookup::{Lookup, SEVERAL};
use super::row::{
    BODY, CREATED_AT_REVISION, CREATED_BY, DELETED, DISCRIMINATOR, EQUALITY, FIRST_WRITTEN, GUID, HASH, ID, IN_SHARE,
    INLINED, KEEPS_FEATURES, NUMBER, REFS_REVISION, STATE_NOTE, TARGETS, Target, WRITTEN, encode_discriminator,
};
use super::state;
use crate::Gauge;
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan, PlanError};
use crate::references::codec::encode_targets;
use crate::references::intent::{CLOSED, INTENT, Intent};
use crate::references::plans::{ReferenceTarget, check_latest, release};
use crate::response_cache::epochs::EpochUpdate;
use crate::schemas::body::Body;
use crate::schemas::item::Chunks;
use crate::schemas::uses::{ContentIds, DeletedRow, UseLedger};
use crate::subjects::head::{HAS_REFERENCES, HIGHEST, LATEST, LIVE, TOTAL};
use crate::subjects::snapshot::{SubjectSnapshot, set_version};
use crate::table::attributes::{binary, number, text};
use crate::table::{Change, Condition, Edit, Value};
use registrar_model::{DatedState, Guid, MetadataDiscriminator, SchemaId, SchemaType, Sha256Hash, Version};

/// The hashes by which a schema is stored and found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContentKeys {
    /// The hash of the schema's exact content: its type, text, references, metadata and rules.
    pub hash: Sha256Hash,
    /// The hash of the form in which lookups compare schemas. A subject's version is found by it.
    pub equality: Sha256Hash,
    /// Distinguishes contents with one `equality` hash that differ in `confluent:version` or in having empty metadata.
    pub discriminator: MetadataDiscriminator,
    /// The `equality` hash computed with an empty list of references. It is `None` if the content has no references.
    pub inlined: Option<Sha256Hash>,
    /// The guid, which identifies the content in all contexts.
    pub guid: Guid,
}

/// A validated registration of a new version, with what its transaction needs.
#[derive(Debug)]
pub struct NewVersion<'a> {
    /// The subject that gets the version, with its state as the operation has read it.
    pub seen: SubjectSnapshot<'a>,
    /// The number the version gets.
    pub version: Version,
    /// The schema id that the version gets.
    pub id: SchemaId,
    /// The schema's content, encoded for storage.
    pub body: &'a Body,
    /// Whether the schema is Avro, JSON Schema or Protobuf.
    pub schema_type: SchemaType,
    /// The hashes of the schema's content.
    pub keys: &'a ContentKeys,
    /// The time of the registration, in milliseconds since the epoch.
    pub written: u64,
    /// The time at which the version was first registered, if it is overwritten or restored.
    pub first_written: Option<u64>,
    /// The principal that registers the version, if that is known.
    pub created_by: Option<&'a str>,
    /// The ids that the schema already has in the context, if any, with the counts of their uses.
    pub ids: &'a ContentIds,
    /// The index entry that finds a version of the subject by this schema, as it was read, if it exists.
    pub lookup: Option<&'a Lookup>,
    /// Soft-deleted versions of the subject with the same schema id, which the transaction deletes permanently
    /// (rest-api.md §6.1 C15).
    pub replaced: &'a [DeletedRow],
    /// The existing version with the same number, if an import overwrites one.
    pub overwritten: Option<&'a Overwritten>,
    /// The versions that the schema refers to.
    pub targets: &'a [ReferenceTarget],
    /// The list of the items that were written ahead of the transaction: the records of the schema's references, and
    /// the chunks of a large schema. `None` if there are none.
    pub intent: Option<&'a Intent>,
    /// The most pins (records of references) of replaced versions that the transaction removes. The rest are removed
    /// after the commit.
    pub pins_per_commit: usize,
}

/// A version that an import writes over.
#[derive(Clone, Debug)]
pub struct Overwritten {
    /// The overwritten version, with the ids of its schema and the counts of their uses.
    pub row: DeletedRow,
    /// Whether the overwritten version was live.
    pub was_live: bool,
    /// How the index entry that finds a version by the overwritten schema changes. It is ignored if the new schema has
    /// the same entry.
    pub lookup: LookupAfter,
}

/// Builds the transaction of a registration.
pub fn new_version(new: &NewVersion<'_>) -> Result<Plan, PlanError> {
    let mut plan = Plan::new(PlanName::Register);
    if new.overwritten.is_some() {
        // An import replaces a version, so the cached responses about the subject become outdated.
        plan.epoch_update = EpochUpdate::Subjects;
    }

    write_head(&mut plan, new);
    let in_share = count_uses(&mut plan, new)?;
    write_row(&mut plan, new, in_share);
    write_lookup(&mut plan, new);

    // Remove the soft-deleted versions that the new one replaces, and the usage of an overwritten id.
    for removed in new.replaced {
        plan.push(Key::Version(new.seen.subject.clone(), removed.row.version), Change::Delete, no_new_pin(removed));
        plan.push(
            Key::Usage(new.seen.subject.clone(), removed.row.id, removed.row.version),
            Change::Delete,
            Vec::new(),
        );
    }
    if let Some(old) = new.overwritten
        && old.row.row.id != new.id
    {
        plan.push(Key::Usage(new.seen.subject.clone(), old.row.row.id, new.version), Change::Delete, Vec::new());
    }

    // The version takes over the pins and chunks that were written ahead under the intent, unless another writer has
    // closed it.
    if let Some(intent) = new.intent {
        plan.push(intent.key(), Change::Delete, vec![Guard::new(GuardName::IntentOpen, Condition::Unset(CLOSED))]);
    }
    check_latest(&mut plan, new.seen.subject, new.targets);
    release(&mut plan, new.seen.subject, new.removed_rows().map(|removed| &removed.row), new.pins_per_commit);

    Ok(plan)
}

fn write_head(plan: &mut Plan, new: &NewVersion<'_>) {
    let head = new.seen.head;
    let replaced = new.replaced.len() as u64;
    let overwritten = u64::from(new.overwritten.is_some());
    let overwritten_live = u64::from(new.overwritten.is_some_and(|old| old.was_live));
    let mut edits = vec![
        set_version(HIGHEST, head.highest.max(Some(new.version))),
        set_version(LATEST, head.latest.max(Some(new.version))),
        Edit::Set(LIVE, number((head.live + 1).saturating_sub(overwritten_live))),
        Edit::Set(TOTAL, number((head.total + 1).saturating_sub(replaced + overwritten))),
    ];
    if !new.targets.is_empty() {
        edits.push(Edit::Set(HAS_REFERENCES, Value::Flag(true)));
    }
    new.seen.write_head(plan, edits, Vec::new());

    new.seen.list_as(plan, head.live + 1, Some(new.version));
    if head.total == 0 && !new.seen.subject.context().is_default() {
        plan.push(Key::Namesake(new.seen.subject.clone()), Change::Put(Vec::new()), Vec::new());
    }
}

/// Adds the writes of the version's row, and of the item that finds the version by its schema id.
///
/// The row is updated rather than put, because an import may overwrite a version that others refer to, and its counter
/// of incoming references must survive. So each optional attribute without a value is removed.
fn write_row(plan: &mut Plan, new: &NewVersion<'_>, in_share: bool) {
    let targets: Vec<Target> = new.targets.iter().map(|target| target.target.clone()).collect();
    let (intent_id, encoded_targets) = if targets.is_empty() {
        (None, None)
    } else {
        (new.intent.map(|intent| intent.id.value()), Some(binary(encode_targets(&targets))))
    };
    let inline_body = new.body.fits_inline().then(|| binary(new.body.0.clone()));

    let mut edits = vec![
        Edit::Set(NUMBER, number(new.version.get())),
        Edit::Set(ID, number(new.id.get())),
        Edit::Set(HASH, binary(new.keys.hash.0)),
        Edit::Set(EQUALITY, binary(new.keys.equality.0)),
        Edit::Set(GUID, binary(new.keys.guid.0)),
        Edit::Set(CREATED_AT_REVISION, number(new.seen.next_revision())),
        Edit::Set(WRITTEN, number(new.written)),
        Edit::Remove(DELETED),
        set_or_remove(CREATED_BY, new.created_by.map(|name| text(name.to_owned()))),
        set_or_remove(IN_SHARE, in_share.then_some(Value::Flag(true))),
        set_or_remove(INTENT, intent_id),
        set_or_remove(DISCRIMINATOR, encode_discriminator(&new.keys.discriminator).map(text)),
        set_or_remove(INLINED, new.keys.inlined.map(|hash| binary(hash.0))),
        set_or_remove(TARGETS, encoded_targets),
        set_or_remove(BODY, inline_body),
    ];
    edits.extend(new.first_written.map(|time| Edit::Set(FIRST_WRITTEN, number(time))));
    if new.schema_type == SchemaType::Protobuf {
        edits.push(Edit::Set(KEEPS_FEATURES, Value::Flag(true)));
    }

    let mut guards = Vec::new();
    if let Some(old) = new.overwritten {
        edits.extend(state::edits(DatedState::Enabled));
        edits.push(Edit::Remove(STATE_NOTE));
        guards = no_new_pin(&old.row);
    }
    plan.push(Key::Version(new.seen.subject.clone(), new.version), Change::Update(edits), guards);

    let usage = Key::Usage(new.seen.subject.clone(), new.id, new.version);
    plan.push(usage, Change::Put(vec![(WRITTEN, number(new.written))]), Vec::new());
}

fn set_or_remove(name: &'static str, value: Option<Value<'static>>) -> Edit {
    match value {
        Some(value) => Edit::Set(name, value),
        None => Edit::Remove(name),
    }
}

fn write_lookup(plan: &mut Plan, new: &NewVersion<'_>) {
    let is_replaced =
        |version: Version| version == new.version || new.replaced.iter().any(|removed| removed.row.version == version);
    let mut item = vec![
        (NUMBER, number(new.version.get())),
        (ID, number(new.id.get())),
        (HASH, binary(new.keys.hash.0)),
        (CREATED_AT_REVISION, number(new.seen.next_revision())),
    ];

    if let Some(discriminator) = encode_discriminator(&new.keys.discriminator) {
        item.push((DISCRIMINATOR, text(discriminator)));
    }
    if new.lookup.is_some_and(|lookup| lookup.several || !is_replaced(lookup.version)) {
        item.push((SEVERAL, Value::Flag(true)));
    }
    plan.push(Key::Lookup(new.seen.subject.clone(), new.keys.equality), Change::Put(item), Vec::new());

    if let Some(old) = new.overwritten
        && old.row.row.equality != new.keys.equality
    {
        old.lookup.write(plan, new.seen.subject, old.row.row.equality);
    }
}

/// Counts the new version as a use of its schema id, subtracts the versions that it replaces, and stores the schema if
/// the id is new. Returns whether the new use is counted in a `Share` item.
fn count_uses(plan: &mut Plan, new: &NewVersion<'_>) -> Result<bool, PlanError> {
    let mut uses = UseLedger::new(new.seen.subject);
    // The new version takes its id before others release theirs. Otherwise an id that moves between versions would be
    // deleted and created again.
    let in_share = uses.content(new.keys.hash, new.ids).take(new.id, new.keys.guid, new.chunks(), new.schema_type);
    new.removed_rows().try_for_each(|removed| uses.release(removed))?;
    uses.write(plan);
    if !new.ids.has(new.id) {
        create_schema(plan, new);
    }
    Ok(in_share)
}

fn create_schema(plan: &mut Plan, new: &NewVersion<'_>) {
    plan.counts[Gauge::of(new.schema_type)] += 1;
    let context = new.seen.subject.context();

    let mut item = vec![(HASH, binary(new.keys.hash.0)), (GUID, binary(new.keys.guid.0))];
    match new.chunks() {
        Some(chunks) => item.extend(chunks.attributes()),
        None => item.push((BODY, binary(new.body.0.clone()))),
    }
    plan.push(
        Key::Schema(context.clone(), new.id),
        Change::Put(item),
        vec![Guard::new(GuardName::IdAbsent, Condition::Absent)],
    );

    plan.push(Key::Guid(new.keys.guid, context.clone(), new.id), Change::Put(Vec::new()), Vec::new());
}

fn no_new_pin(removed: &DeletedRow) -> Vec<Guard> {
    vec![Guard::new(GuardName::VersionRefs, Condition::Counts(REFS_REVISION, removed.row.refs_revision))]
}

impl NewVersion<'_> {
    fn removed_rows(&self) -> impl Iterator<Item = &DeletedRow> {
        self.replaced.iter().chain(self.overwritten.map(|old| &old.row))
    }

    fn chunks(&self) -> Option<Chunks> {
        self.intent.and_then(Intent::stored_chunks)
    }
}
