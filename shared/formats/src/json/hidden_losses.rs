//! The losses that a report leaves out because it has a break, or another loss of the same property.

use super::changes::dotted;
use super::counterparts::{Counterparts, LostBranches, Pair};
use super::harms::is_union;
use super::losses::{self, Listing, LossSearch, is_overlap, subject_named};
use super::lost_items::{LostItem, describe_loss, shared_tags};
use super::model::Graph;
use super::pair_losses::{self, element_of};
use super::undeclared;
use super::value_claims::ValueClaims;
use super::value_index::{ValueIndex, is_inside};
use super::written::DocumentCursor;
use crate::cause::{Cause, Direction, Probe, Step};
use crate::loss_kind::LossKind;
use crate::{Budget, Exceeded};
use registrar_model::Policy;
use std::collections::HashSet;

pub(super) fn find(
    new: &Graph,
    old: &Graph,
    direction: Direction,
    policy: Policy,
    reported: &[&Cause],
    budget: &mut Budget,
) -> Result<Vec<Cause>, Exceeded> {
    let (reader, writer) = direction.arrange(new, old);
    let mut counterparts = Counterparts::of(DocumentCursor::root(reader), DocumentCursor::root(writer), budget)?;
    let values = ValueIndex::of(std::mem::take(&mut counterparts.values), direction, budget)?;
    let listing = Listing::EachKeyword(&counterparts, reported);
    let search = LossSearch { new, old, former_reader: None, direction, policy: Policy::Lenient, listing };
    let mut found = violated_keywords(search, &counterparts, budget)?;

    // A report has one cause for a property, which need not be about the branches that it has lost.
    let lost = counterparts.lost.iter().filter(|lost| !is_reported_as_retyped(lost, reported));
    let lost = lost.filter_map(|lost| loss_of_branches(lost, direction));
    found.extend(lost.filter(|loss| reported.iter().any(|known| is_inside(&loss.name, &known.name))));

    // The check has one difference for a whole combination. A search by its policy would list each keyword of such a
    // property.
    if policy != Policy::Lenient {
        for pair in &counterparts.pairs {
            let members = undeclared::find(pair, budget)?;
            let losses = members.into_iter().map(|member| loss_of_undeclared(pair, member, direction));
            found.extend(losses.filter(|loss| !reported.iter().any(|known| is_part_of(known, loss))));
        }
    }

    // The cause at a property that both versions declare says only that it is required, and nothing of its keywords.
    for known in reported.iter().filter(|known| !counterparts.is_in_both(&known.site, direction)) {
        found.retain(|loss| !is_part_of(loss, known));
    }

    let mut claims = ValueClaims::new(new, old, values);
    let mut found = claims.confirm(found, reported, budget)?;
    add_missed(search, &counterparts, &mut claims, reported, &mut found, budget)?;
    Ok(found)
}

/// Adds the losses that the pairs of subschemas show, and for which the search has blamed nothing or something else.
fn add_missed(
    search: LossSearch<'_>,
    counterparts: &Counterparts<'_>,
    claims: &mut ValueClaims<'_>,
    reported: &[&Cause],
    found: &mut Vec<Cause>,
    budget: &mut Budget,
) -> Result<(), Exceeded> {
    let searched = found.len();
    pair_losses::add_removed_properties(counterparts, search.direction, found, budget)?;
    let mut missed = found.split_off(searched);
    let elements: HashSet<_> = reported.iter().map(|known| element_of(known)).collect();
    missed.retain(|loss| !elements.contains(&element_of(loss)));

    let known: Vec<_> = reported.iter().copied().chain(found.iter()).collect();
    missed.extend(pair_losses::find_limits(search, counterparts, &known, budget)?);
    missed.extend(claims.unnamed_losses(&known, budget)?);
    pair_losses::cut_long_list(&mut missed);

    // A pair does not show whether another branch around it accepts the record.
    let (reader, writer) = search.direction.arrange(search.new, search.old);
    if !missed.is_empty()
        && losses::may_refuse(&DocumentCursor::root(reader), &DocumentCursor::root(writer), None, budget)?
    {
        found.append(&mut missed);
    }
    Ok(())
}

/// If edited keywords explain every refused record, no others are listed: a record also violates the branches that it
/// never had.
fn violated_keywords(
    search: LossSearch<'_>,
    counterparts: &Counterparts<'_>,
    budget: &mut Budget,
) -> Result<Vec<Cause>, Exceeded> {
    let mut edits = Vec::new();
    losses::find(LossSearch { listing: Listing::EditsOfKeptBranches(counterparts), ..search }, budget, &mut edits)?;

    if !counterparts.has_unpaired_branch() {
        let is_decided = |edit: &Cause| edit.loss_kind() != Some(LossKind::Undecided);
        if edits.iter().all(is_decided) {
            return Ok(edits);
        }
        // The search below covers the same records, and says itself what it cannot decide.
        edits.retain(is_decided);
    }

    let mut found = Vec::new();
    losses::find(search, budget, &mut found)?;
    edits.retain(|edit| !found.iter().any(|loss| loss.site == edit.site && loss.name == edit.name));
    found.append(&mut edits);
    Ok(found)
}

fn is_reported_as_retyped(lost: &LostBranches<'_>, reported: &[&Cause]) -> bool {
    let is_reported = |item: &DocumentCursor<'_>| reported.iter().any(|known| known.site == item.child("type").site());
    lost.has_as_many_branches && lost.items.iter().all(is_reported)
}

/// Returns `None` if the new version has no union there, since its remaining keywords then say what is allowed.
fn loss_of_branches(lost: &LostBranches<'_>, direction: Direction) -> Option<Cause> {
    let (new_item, _) = direction.arrange(lost.item_of_reader.as_ref(), lost.items.first());
    let mut site = new_item?.site();
    site.owner.truncate(site.owner.rfind('/')?);
    if !is_union(&site) {
        return None;
    }

    let shared = shared_tags(lost.items.iter().cloned());
    let branches: Vec<_> = lost.items.iter().map(|item| LostItem::branch(item, &shared)).collect();
    let name = dotted(&lost.route);
    let sentence = format!("{} {}.", subject_named(&name), describe_loss(&branches, direction));
    let probe = Probe { route: lost.route.clone(), ..Probe::default() };
    Some(Cause { kind: LossKind::ValueDoesNotFit.name(), sentence, name, site, probe, ..Cause::default() })
}

fn loss_of_undeclared(pair: &Pair<'_>, member: &str, direction: Direction) -> Cause {
    let (in_new, _) = direction.arrange(&pair.reader, &pair.writer);
    let (reader, writer) = direction.arrange("new", "old");
    let route = [&pair.route[..], &[Step::Member(member.to_owned())]].concat();
    let name = dotted(&route);
    let sentence = format!(
        "{} is declared only in the {reader} version, and the {writer} one allows any value under its name.",
        subject_named(&name)
    );

    let (site, probe) = (in_new.child("properties").child(member).site(), Probe { route, ..Probe::default() });
    Cause { kind: LossKind::RecordRefused.name(), sentence, name, site, probe, ..Cause::default() }
}

fn is_part_of(loss: &Cause, known: &Cause) -> bool {
    let Some(rest) = loss.site.owner.strip_prefix(&known.site.owner) else { return false };
    // One `required` or `additionalProperties` is about many properties.
    let is_shared = known.difference.is_none() && loss.name != known.name;
    // The cause at a union is about the branches that it has lost, and not about edits or overlaps of the others.
    let is_within = if rest.is_empty() {
        is_overlap(loss) == is_overlap(known)
    } else {
        rest.starts_with('/') && !is_union(&known.site)
    };
    loss.site.reference == known.site.reference && !is_shared && is_within
}
