//! Registering: one more version of a subject.

use super::delete::LookupAfter;
use super::lookup::{Lookup, SEVERAL};
use super::row::{
    BODY, CREATED_AT_REVISION, CREATED_BY, DELETED, DISCRIMINATOR, EQUALITY, GUID, HASH, ID, IN_SHARE, INLINED,
    KEEPS_FEATURES, NUMBER, REFS_REVISION, TARGETS, Target, WRITTEN, encode_discriminator,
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

/// The hashes of a content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContentKeys {
    /// Of the exact content.
    pub hash: Sha256Hash,
    /// The hash of the form in which lookups compare contents. It is the key of the lookup row.
    pub equality: Sha256Hash,
    /// Tells its metadata apart from others with the same `equality`.
    pub discriminator: MetadataDiscriminator,
    /// The `equality` hash computed with an empty list of references. It is `None` if the content has no references.
    pub inlined: Option<Sha256Hash>,
    /// The guid, which identifies the content in all contexts.
    pub guid: Guid,
}

/// A registration that has been decided.
#[derive(Debug)]
pub struct NewVersion<'a> {
    /// The subject as it was read.
    pub seen: SubjectSnapshot<'a>,
    /// The number the version gets.
    pub version: Version,
    /// The id it gets.
    pub id: SchemaId,
    /// The content.
    pub body: &'a Body,
    /// Its language.
    pub schema_type: SchemaType,
    /// Its hashes.
    pub keys: &'a ContentKeys,
    /// Now, in milliseconds since the epoch.
    pub written: u64,
    /// The principal that registers it, if it is known.
    pub created_by: Option<&'a str>,
    /// Its ids, as read.
    pub ids: &'a ContentIds,
    /// The subject's lookup row of this content, as read.
    pub lookup: Option<&'a Lookup>,
    /// Soft-deleted versions with the same id, which this one replaces (rest-api.md §6.1 C15).
    pub replaced: &'a [DeletedRow],
    /// The version of the same number that an import writes over.
    pub overwritten: Option<&'a Overwritten>,
    /// The targets of the content's references.
    pub targets: &'a [ReferenceTarget],
    /// The open intent, if the content has references or its chunks are new.
    pub intent: Option<&'a Intent>,
    /// Most pins that the transaction removes itself.
    pub pins_per_commit: usize,
}

/// A version that an import writes over.
#[derive(Clone, Debug)]
pub struct Overwritten {
    /// The row and its content's ids.
    pub row: DeletedRow,
    /// Whether it was live.
    pub was_live: bool,
    /// The change of its content's lookup row, unless that is the new content's, too.
    pub lookup: LookupAfter,
}

/// The transaction.
pub fn new_version(new: &NewVersion<'_>) -> Result<Plan, PlanError> {
    let mut plan = Plan::new(PlanName::Register);
    if new.overwritten.is_some() {
        plan.epoch_update = EpochUpdate::Subjects;
    }
    write_head(&mut plan, new);
    let in_share = count_uses(&mut plan, new)?;
    write_row(&mut plan, new, in_share);
    write_lookup(&mut plan, new);
    for gone in new.replaced {
        plan.push(Key::Version(new.seen.subject.clone(), gone.row.version), Change::Delete, no_new_pin(gone));
        plan.push(Key::Usage(new.seen.subject.clone(), gone.row.id, gone.row.version), Change::Delete, Vec::new());
    }
    if let Some(old) = new.overwritten.filter(|old| old.row.row.id != new.id) {
        plan.push(Key::Usage(new.seen.subject.clone(), old.row.row.id, new.version), Change::Delete, Vec::new());
    }
    if let Some(intent) = new.intent {
        plan.push(intent.key(), Change::Delete, vec![Guard::new(GuardName::IntentOpen, Condition::Unset(CLOSED))]);
    }
    check_latest(&mut plan, new.seen.subject, new.targets);
    release(&mut plan, new.seen.subject, new.gone().map(|gone| &gone.row), new.pins_per_commit);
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

/// An update, never a put: an import may write over a row that has pins, and their revision stays.
fn write_row(plan: &mut Plan, new: &NewVersion<'_>, in_share: bool) {
    let targets: Vec<Target> = new.targets.iter().map(|target| target.target.clone()).collect();
    let mut edits = vec![
        Edit::Set(NUMBER, number(new.version.get())),
        Edit::Set(ID, number(new.id.get())),
        Edit::Set(HASH, binary(new.keys.hash.0)),
        Edit::Set(EQUALITY, binary(new.keys.equality.0)),
        Edit::Set(GUID, binary(new.keys.guid.0)),
        Edit::Set(CREATED_AT_REVISION, number(new.seen.next_revision())),
        Edit::Set(WRITTEN, number(new.written)),
        Edit::Remove(DELETED),
        new.created_by.map_or(Edit::Remove(CREATED_BY), |name| Edit::Set(CREATED_BY, text(name.to_owned()))),
        if in_share { Edit::Set(IN_SHARE, Value::Flag(true)) } else { Edit::Remove(IN_SHARE) },
        new.intent
            .filter(|_| !targets.is_empty())
            .map_or(Edit::Remove(INTENT), |intent| Edit::Set(INTENT, intent.id.value())),
    ];
    let optional = [
        (INLINED, new.keys.inlined.map(|hash| hash.0.to_vec())),
        (TARGETS, (!targets.is_empty()).then(|| encode_targets(&targets))),
        (BODY, new.body.fits_inline().then(|| new.body.0.clone())),
    ];
    let discriminator = encode_discriminator(&new.keys.discriminator);
    edits.push(
        discriminator
            .map_or(Edit::Remove(DISCRIMINATOR), |discriminator| Edit::Set(DISCRIMINATOR, text(discriminator))),
    );
    for (name, value) in optional {
        edits.push(value.map_or(Edit::Remove(name), |bytes| Edit::Set(name, binary(bytes))));
    }
    edits.extend((new.schema_type == SchemaType::Protobuf).then_some(Edit::Set(KEEPS_FEATURES, Value::Flag(true))));
    edits.extend(new.overwritten.into_iter().flat_map(|_| state::edits(DatedState::Enabled)));
    let guards = new.overwritten.map(|old| no_new_pin(&old.row)).unwrap_or_default();
    plan.push(Key::Version(new.seen.subject.clone(), new.version), Change::Update(edits), guards);
    let usage = Key::Usage(new.seen.subject.clone(), new.id, new.version);
    plan.push(usage, Change::Put(vec![(WRITTEN, number(new.written))]), Vec::new());
}

fn write_lookup(plan: &mut Plan, new: &NewVersion<'_>) {
    let goes = |version: Version| version == new.version || new.replaced.iter().any(|gone| gone.row.version == version);
    let mut item = vec![
        (NUMBER, number(new.version.get())),
        (ID, number(new.id.get())),
        (HASH, binary(new.keys.hash.0)),
        (CREATED_AT_REVISION, number(new.seen.next_revision())),
    ];
    item.extend(
        encode_discriminator(&new.keys.discriminator).map(|discriminator| (DISCRIMINATOR, text(discriminator))),
    );
    if new.lookup.is_some_and(|lookup| lookup.several || !goes(lookup.version)) {
        item.push((SEVERAL, Value::Flag(true)));
    }
    plan.push(Key::Lookup(new.seen.subject.clone(), new.keys.equality), Change::Put(item), Vec::new());
    if let Some(old) = new.overwritten.filter(|old| old.row.row.equality != new.keys.equality) {
        old.lookup.write(plan, new.seen.subject, old.row.row.equality);
    }
}

/// Returns whether the use of the new version is counted in a share.
fn count_uses(plan: &mut Plan, new: &NewVersion<'_>) -> Result<bool, PlanError> {
    let mut uses = UseLedger::new(new.seen.subject);
    // The new version takes its id before others release theirs. Otherwise an id that moves between versions would be deleted
    // and created again.
    let in_share = uses.content(new.keys.hash, new.ids).take(new.id, new.keys.guid, new.chunks(), new.schema_type);
    new.gone().try_for_each(|gone| uses.release(gone))?;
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

fn no_new_pin(gone: &DeletedRow) -> Vec<Guard> {
    vec![Guard::new(GuardName::VersionRefs, Condition::Counts(REFS_REVISION, gone.row.refs_revision))]
}

impl NewVersion<'_> {
    fn gone(&self) -> impl Iterator<Item = &DeletedRow> {
        self.replaced.iter().chain(self.overwritten.map(|old| &old.row))
    }

    fn chunks(&self) -> Option<Chunks> {
        self.intent.and_then(Intent::stored_chunks)
    }
}
