//! Builds the transactions that add and remove a draft, which is a proposed schema that is not a version yet.

use super::index::entry_for;
use super::items::DRAFTS_REVISION;
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::subjects::head::REVISION;
use crate::subjects::snapshot::SubjectSnapshot;
use crate::table::attributes::binary;
use crate::table::{Change, Condition};
use crate::versions::row::BODY;
use crate::{Body, DraftEntry, DraftList, DraftNumber};
use registrar_model::Subject;

/// Builds the transaction that adds a draft to a subject. It commits only if the subject, its settings and its list of
/// drafts (`read`) are unchanged.
pub fn add_draft(seen: SubjectSnapshot<'_>, read: &DraftList, entry: &DraftEntry, body: &Body) -> Plan {
    let mut plan = beside(seen);
    let mut list = DraftList { last: entry.number, ..read.clone() };
    list.entries.push(entry.clone());
    write_list(&mut plan, seen.subject, list);
    let item = vec![(BODY, binary(body.0.clone()))];
    plan.push(Key::Draft(seen.subject.clone(), entry.number), Change::Put(item), Vec::new());
    plan
}

/// Builds the transaction that discards a draft, without registering it as a version.
pub fn remove_draft(seen: SubjectSnapshot<'_>, read: &DraftList, number: DraftNumber) -> Plan {
    let mut plan = beside(seen);
    take_draft(&mut plan, seen.subject, read, number);
    plan
}

/// Adds to `plan` the three writes that remove a draft, on the condition that the subject's drafts are still as `read`.
pub fn take_draft(plan: &mut Plan, subject: &Subject, read: &DraftList, number: DraftNumber) {
    let mut list = read.clone();
    list.entries.retain(|entry| entry.number != number);
    write_list(plan, subject, list);
    plan.push(Key::Draft(subject.clone(), number), Change::Delete, Vec::new());
}

/// Starts a plan that changes drafts, on the condition that the subject and its settings are unchanged. It does not
/// raise the subject's revision, so a change of drafts does not force a concurrent registration to retry.
fn beside(seen: SubjectSnapshot<'_>) -> Plan {
    let mut plan = Plan::new(PlanName::SetDrafts);
    let guard = Guard::new(GuardName::HeadRevision, Condition::Counts(REVISION, seen.head.revision));
    plan.push(Key::Head(seen.subject.clone()), Change::Check, vec![guard]);
    seen.settings.iter().for_each(|settings| settings.check(&mut plan));
    plan
}

/// Adds the writes of a subject's list of drafts and of its index entry. `list` must have the revision that was read.
fn write_list(plan: &mut Plan, subject: &Subject, mut list: DraftList) {
    let guard = Guard::new(GuardName::DraftsRevision, Condition::Counts(DRAFTS_REVISION, list.revision));
    list.revision += 1;
    plan.push(Key::Drafts(subject.clone()), list.put(), vec![guard]);
    plan.push(Key::drafted(subject), entry_for(subject, &list), Vec::new());
}
