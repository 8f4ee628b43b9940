//! Builds the transactions that create, change and delete key encryption keys (KEKs) and data encryption keys (DEKs).

use super::codec::{encode_dek_times, encode_deks, encode_kek};
use super::items::{DekItem, KekItem, LIVE, TOTAL};
use crate::audit::fingerprint;
use crate::subjects::head::REVISION;
use crate::table::attributes::{binary, number};
use crate::table::{Change, Condition, Edit};
use crate::versions::row::{BODY, HASH, WRITTEN};
use crate::{Guard, GuardName, Key, Plan, PlanName};
use registrar_model::Kek;

/// Builds the transaction that creates a KEK, or replaces it if it is still as `seen`. With `needs_no_live_dek`, as for
/// a soft delete, it commits only if the KEK has no live DEK.
pub fn set_kek(seen: Option<&Kek>, kek: &Kek, written: u64, needs_no_live_dek: bool) -> Plan {
    let mut guards = vec![kek_seen(seen)];
    guards.extend(needs_no_live_dek.then(|| Guard::new(GuardName::KekUnused, Condition::Counts(LIVE, 0))));
    let edits = vec![
        Edit::Set(BODY, binary(encode_kek(kek))),
        Edit::Set(HASH, binary(KekItem::hash_of(kek).0)),
        Edit::Set(WRITTEN, number(written)),
        Edit::Add(REVISION, 1),
    ];
    let mut plan = Plan::new(PlanName::SetKek);
    plan.push(Key::Kek(kek.name.clone()), Change::Update(edits), guards);
    plan
}

/// Builds the transaction that deletes a KEK permanently. It commits only if the KEK is still as `seen` and has no DEK.
pub fn remove_kek(seen: &Kek) -> Plan {
    let guards = vec![kek_seen(Some(seen)), Guard::new(GuardName::KekUnused, Condition::Counts(TOTAL, 0))];
    let mut plan = Plan::new(PlanName::RemoveKek);
    plan.push(Key::Kek(seen.name.clone()), Change::Delete, guards);
    plan
}

/// Builds the transaction that replaces the versions of a DEK, if they are still as `seen`. It adjusts the KEK's counts
/// of versions without a condition on those counts, so a write of another DEK does not make it start again.
pub fn set_deks(kek: &Kek, seen: &DekItem, changed: &DekItem) -> Plan {
    let mut plan = Plan::new(PlanName::SetDeks);
    let counts = vec![
        Edit::Add(LIVE, growth(seen.live(), changed.live())),
        Edit::Add(TOTAL, growth(seen.versions.len(), changed.versions.len())),
    ];
    plan.push(Key::Kek(kek.name.clone()), Change::Update(counts), vec![kek_seen(Some(kek))]);
    let hash = |item: &DekItem| binary(fingerprint(&encode_deks(&item.versions)).0);
    let change = match &changed.versions[..] {
        [] => Change::Delete,
        versions => Change::Put(vec![
            (BODY, binary(encode_deks(versions))),
            (HASH, hash(changed)),
            (WRITTEN, binary(encode_dek_times(versions))),
        ]),
    };
    let test = if seen.versions.is_empty() { Condition::Absent } else { Condition::Is(HASH, hash(seen)) };
    plan.push(Key::Dek(seen.name.clone()), change, vec![Guard::new(GuardName::DekSeen, test)]);
    plan
}

/// Returns the condition that a KEK is as it was read. It compares a hash, because the revision starts over when a
/// removed KEK is created again.
fn kek_seen(seen: Option<&Kek>) -> Guard {
    Guard::new(
        GuardName::KekSeen,
        seen.map_or(Condition::Absent, |kek| Condition::Is(HASH, binary(KekItem::hash_of(kek).0))),
    )
}

/// Returns `after - before` as a signed number. It cannot overflow, since an item holds far too few versions.
fn growth(before: usize, after: usize) -> i64 {
    let signed = |count| i64::try_from(count).unwrap_or(i64::MAX);
    signed(after) - signed(before)
}
