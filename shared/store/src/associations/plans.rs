//! Builds the transaction that creates, changes or removes the associations between a resource, such as a topic, and
//! subjects.

use super::codec::encode_resource;
use super::item::{BODY, ResourceItem};
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::response_cache::epochs::EpochUpdate;
use crate::subjects::delete::{purge, unreferenced};
use crate::subjects::directory;
use crate::subjects::head::{ASSOCIATIONS, STRONG};
use crate::subjects::snapshot::SubjectSnapshot;
use crate::table::attributes::{binary, number};
use crate::table::{Change, Condition, Edit, Value};
use registrar_model::{Association, Lifecycle, Resource, Subject};

/// A validated change of the associations between a resource, such as a topic, and subjects, ready to be written.
#[derive(Debug)]
pub struct AssociationChange<'a> {
    /// The resource, such as a topic, whose associations change.
    pub resource: &'a Resource,
    /// The stored resource before the change, or `None` if it is new.
    pub before: Option<&'a ResourceItem>,
    /// The resource's associations after the change, at most one of each type. Without any, the resource is deleted.
    pub after: &'a [Association],
    /// The subjects of all associations that are created, deleted or changed, each once.
    pub subjects: &'a [AssociatedSubject<'a>],
}

/// A subject whose associations change.
#[derive(Clone, Copy, Debug)]
pub struct AssociatedSubject<'a> {
    /// The subject as it was read.
    pub seen: SubjectSnapshot<'a>,
    /// Whether the change also deletes the subject permanently. Later transactions remove the items of its versions.
    pub deletes_subject: bool,
}

/// Builds the transaction that changes a resource's associations. It writes all copies of the resource, and the
/// state of every affected subject.
pub fn change_associations(change: &AssociationChange<'_>) -> Plan {
    let mut plan = Plan::new(PlanName::Associate);
    if change.subjects.iter().any(|subject| subject.deletes_subject) {
        plan.epoch_update = EpochUpdate::Subjects;
    }
    write_resource(&mut plan, change);
    write_associations(&mut plan, change);
    for subject in change.subjects {
        write_subject(&mut plan, change, *subject);
    }
    check_settings(&mut plan, change.subjects);
    plan
}

impl AssociationChange<'_> {
    fn before(&self) -> &[Association] {
        self.before.map_or(&[], |item| &item.associations)
    }
}

/// Adds the writes of the three items that store a resource with its associations, on the condition that the resource
/// is unchanged. The condition compares the bytes that were read, so that it notices a resource that was deleted and
/// created again.
fn write_resource(plan: &mut Plan, change: &AssociationChange<'_>) {
    let seen = change.before.map_or(Condition::Absent, |item| {
        Condition::Is(BODY, binary(encode_resource(&item.resource, &item.associations)))
    });
    let guard = Guard::new(GuardName::ResourceSeen, seen);
    let new = || item(change.resource, change.after);
    let write = || if change.after.is_empty() { Change::Delete } else { Change::Put(new()) };
    plan.push(Key::Resource(change.resource.id.clone()), write(), vec![guard]);
    plan.push(Key::ResourceByName(change.resource.clone()), write(), Vec::new());
    plan.push(Key::ResourceByNamespace(change.resource.clone()), write(), Vec::new());
}

/// Adds a write for each association that changes, to its item in the partition of its subject.
fn write_associations(plan: &mut Plan, change: &AssociationChange<'_>) {
    let key = |association: &Association| {
        Key::Association(association.subject.clone(), change.resource.id.clone(), association.association_type)
    };
    for old in change.before() {
        if !change.after.iter().any(|new| key(new) == key(old)) {
            plan.push(key(old), Change::Delete, Vec::new());
        }
    }
    for new in change.after.iter().filter(|&new| !change.before().contains(new)) {
        plan.push(key(new), Change::Put(item(change.resource, std::slice::from_ref(new))), Vec::new());
    }
}

fn item(resource: &Resource, associations: &[Association]) -> Vec<(&'static str, Value<'static>)> {
    vec![(BODY, binary(encode_resource(resource, associations)))]
}

fn write_subject(plan: &mut Plan, change: &AssociationChange<'_>, subject: AssociatedSubject<'_>) {
    let seen = subject.seen;
    let head = seen.head;
    let (all_before, strong_before) = counts(change.before(), seen.subject);
    let (all_after, strong_after) = counts(change.after, seen.subject);
    let associations = (head.associations + all_after).saturating_sub(all_before);
    let strong = (head.strong + strong_after).saturating_sub(strong_before);
    let mut edits = if subject.deletes_subject { purge(plan, seen) } else { Vec::new() };
    edits.extend([count(ASSOCIATIONS, associations), count(STRONG, strong)]);
    if (associations > 0) != (head.associations > 0) {
        let change = if associations > 0 { directory::put_live() } else { Change::Delete };
        plan.push(Key::Associated(seen.subject.clone()), change, Vec::new());
    }
    // A subject with a STRONG association has no referrers, nor has a subject that is deleted.
    let alone = subject.deletes_subject || strong_after > strong_before;
    seen.write_only_head(plan, edits, if alone { unreferenced(seen) } else { Vec::new() });
    if subject.deletes_subject {
        seen.unlist(plan);
    }
}

/// Returns how many of the `associations` are with `subject`, and how many of those are STRONG.
fn counts(associations: &[Association], subject: &Subject) -> (u64, u64) {
    let with = || associations.iter().filter(|association| association.subject == *subject);
    let strong = with().filter(|association| association.lifecycle == Lifecycle::Strong);
    (with().count() as u64, strong.count() as u64)
}

fn count(name: &'static str, count: u64) -> Edit {
    if count == 0 { Edit::Remove(name) } else { Edit::Set(name, number(count)) }
}

/// Adds the conditions that the settings which were read are unchanged. Settings that subjects share are checked once.
fn check_settings(plan: &mut Plan, subjects: &[AssociatedSubject<'_>]) {
    let mut checked = Vec::new();
    for seen in subjects.iter().flat_map(|subject| subject.seen.settings) {
        if !checked.contains(&seen) {
            seen.check(plan);
            checked.push(seen);
        }
    }
}
