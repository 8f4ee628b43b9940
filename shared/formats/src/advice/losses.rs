//! Finds the data losses that a new version introduces: valid records that fail or are read as other values, although
//! the change is compatible.
//!
//! Drift is a loss that needs three versions to show. Version 1 has `int64 grams = 2`, version 2 removes it, and
//! version 3 adds `int64 cents = 2`. Each step is harmless, but version 3 reads the grams of version 1 as cents. A new
//! version is blamed only for what the latest version does not do already.

use super::cause::Cause;
use super::causes::{PairAnalysis, Version};
use super::change_scope::ChangeScope;
use super::loss_kind::LossKind;
use crate::avro::advice::causes::OldNames;
use crate::avro::advice::measures::has_conflicting_measures;
use crate::avro::advice::step::{AvroStep, is_missing_field};
use crate::direction::Direction;
use crate::{Budget, Exceeded, Policy, ProtobufRules, Schema, compatibility_within};
use registrar_model::Level;
use std::collections::{HashMap, HashSet};

/// The name of the lint rule that reports data losses, which [`losses`] finds.
pub const DATA_LOSS_RULE: &str = "data-loss";

/// One way in which a schema change makes a reader refuse or misread valid records.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Loss {
    /// The schema change that causes the loss, with its place and a sentence that describes it.
    pub cause: Cause,
    /// Whether the loss occurs when the new version reads old records, or when an old version reads new ones.
    pub direction: Direction,
    /// The newest earlier version against which the data loss occurs, by its index or by the id that the caller gave
    /// it. It is `NO_VERSION` if the loss was found without an earlier version.
    pub earlier: usize,
}

impl Loss {
    /// Returns the type or field at which the loss occurs, such as `Order.total`. For JSON Schema it is the dotted name
    /// of the property.
    pub fn path(&self) -> String {
        self.cause.path()
    }

    /// Whether the analysis has neither shown nor ruled out that records are refused or misread.
    pub fn is_undecided(&self) -> bool {
        self.cause.loss_kind() == Some(LossKind::Undecided)
    }
}

/// The result of a search for data losses, the ways in which a schema change makes readers refuse or misread records.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Losses {
    /// The losses that were found. Those against the latest version come first.
    pub found: Vec<Loss>,
    /// The limit of work or memory that has ended the search early, if one has. There may be further losses then.
    pub exceeded: Option<Exceeded>,
}

/// Returns the data losses that `new` introduces against the `earlier` versions, which are ordered oldest first. That
/// includes the losses against versions before the latest.
///
/// Old records stay in a topic, so their losses are looked for at every level, apart from the loud failures that it allows.
/// Losses for old readers count if the
/// level checks forward, and for versions before the latest only if it is transitive too. An incompatibility with the
/// latest version is left to the compatibility check, and versions in other languages are skipped.
pub fn losses(new: Version<'_>, earlier: &[Version<'_>], level: Level, policy: Policy, budget: &mut Budget) -> Losses {
    let Some((latest, older)) = earlier.split_last() else { return Losses::default() };
    let mut search = LossSearch::new(new, latest.0.clone(), level, policy);
    let searched =
        search.compare_with_latest(older.len(), budget).and_then(|()| search.compare_with_all(older, budget));
    Losses { found: search.found, exceeded: searched.err() }
}

/// Whether a search for losses between two versions can find a [`Cause::misreading`]. It is much cheaper than that
/// search, and false only if the search would find none.
pub fn may_misread(new: &Schema, old: &Schema) -> bool {
    match (new, old) {
        (Schema::Avro(new), Schema::Avro(old)) => has_conflicting_measures(new, old),
        (Schema::Protobuf(new), Schema::Protobuf(old)) => new.may_renumber(old),
        _ => false,
    }
}

/// A search for data losses, which compares a new schema version with the latest one, and then with older ones from new
/// to old.
pub(super) struct LossSearch<'s> {
    new: Version<'s>,
    pub(super) latest: Schema,
    level: Level,
    policy: Policy,
    scope: Option<ChangeScope>,
    /// The older version that was compared last.
    previous: Option<Schema>,
    /// The Protobuf fields that were renamed, then removed, and now return under their most recent name. An older
    /// version that has their earlier name does not make their number count as reused.
    renamed_long_ago: HashSet<String>,
    pub(super) found: Vec<Loss>,
}

fn is_reuse(cause: &Cause) -> bool {
    cause.loss_kind() == Some(LossKind::NumberReused)
}

fn is_harm(cause: &Cause) -> bool {
    !cause.loss_kind().is_some_and(LossKind::is_hint)
}

fn is_read_as_other_member(cause: &Cause) -> bool {
    matches!(cause.loss_kind(), Some(LossKind::NumberReused | LossKind::SymbolChanged))
}

/// Whether the loss `own` is nothing new, because the loss `known` already affects the same written values. The two
/// come from different readers, which may name a field differently, so the writer's names are compared too.
fn is_covered_by(own: &Cause, known: &Cause) -> bool {
    let is_same_type = own.probe.type_name == known.probe.type_name;
    if own.kind == known.kind && (own.name == known.name || (is_same_type && own.probe.route == known.probe.route)) {
        return true;
    }

    if is_reuse(known) && own.name == known.name {
        return true;
    }
    // A value that was only dropped does new harm once it shows up in another field.
    if is_read_as_other_member(own) && !is_read_as_other_member(known) {
        return false;
    }
    is_same_type && !known.probe.route.is_empty() && own.probe.route.starts_with(&known.probe.route)
}

fn harms(pair: PairAnalysis<'_>, old_names: &OldNames, budget: &mut Budget) -> Result<Vec<Cause>, Exceeded> {
    budget.spend_reading(pair.new.0.text().len() / 4)?;
    let mut causes = Vec::new();
    pair.find_harms(old_names, budget, &mut causes)?;
    causes.retain(is_harm);
    Ok(causes)
}

/// Removes from `causes` the problems that also occur between the two versions of `pair`, and returns the removed ones.
fn subtract(
    causes: &mut Vec<Cause>,
    pair: PairAnalysis<'_>,
    is_same: fn(&Cause, &Cause) -> bool,
    budget: &mut Budget,
) -> Result<Vec<Cause>, Exceeded> {
    if causes.is_empty() {
        return Ok(Vec::new());
    }
    let others = harms(pair, &OldNames::new(), budget)?;
    budget.spend(causes.len() * others.len())?;
    Ok(causes.extract_if(.., |own| others.iter().any(|other| is_same(own, other))).collect())
}

/// If the compatibility check refuses the two versions, removes from `causes` those that the check reports itself.
fn drop_incompatibilities(
    pair: PairAnalysis<'_>,
    causes: &mut Vec<Cause>,
    budget: &mut Budget,
) -> Result<(), Exceeded> {
    let is_checked = |cause: &Cause| cause.loss_kind().is_none_or(LossKind::is_incompatibility);
    let (reader, writer) = pair.direction.arrange(pair.new.0, pair.old.0);
    if causes.iter().any(is_checked)
        && !compatibility_within(budget, pair.policy, ProtobufRules::default(), reader, writer)?.is_empty()
    {
        causes.retain(|cause| !is_checked(cause));
    }
    Ok(())
}

impl<'s> LossSearch<'s> {
    pub(super) fn new(new: Version<'s>, latest: Schema, level: Level, policy: Policy) -> Self {
        let renamed_long_ago = HashSet::new();
        Self { new, latest, level, policy, scope: None, previous: None, renamed_long_ago, found: Vec::new() }
    }

    fn pair<'p>(&self, old: &'p Schema, direction: Direction) -> PairAnalysis<'p>
    where
        's: 'p,
    {
        PairAnalysis { new: self.new, old: (old, &[]), direction, policy: self.policy }
    }

    /// Returns the test of which older versions the change can affect. It is built on first use, since most searches
    /// have no older version.
    pub(super) fn scope(&mut self, budget: &mut Budget) -> &mut ChangeScope {
        self.scope.get_or_insert_with(|| ChangeScope::with_imports(self.new.0, &self.latest, budget))
    }

    pub(super) fn needs_older(&mut self, budget: &mut Budget) -> bool {
        !self.scope(budget).is_empty()
    }

    pub(super) fn compare_with_latest(&mut self, id: usize, budget: &mut Budget) -> Result<(), Exceeded> {
        let forward = self.level.checks_forward().then_some(Direction::Forward);
        for direction in std::iter::once(Direction::Backward).chain(forward) {
            let pair = self.pair(&self.latest, direction);
            let mut causes = Vec::new();
            let searched = pair.find_harms(&pair.guess_renames(), budget, &mut causes);
            let may_be_rename = |cause: &Cause| is_reuse(cause) && !cause.replaces_deprecated;
            causes.retain(|cause| cause.difference.is_none() && is_harm(cause) && !may_be_rename(cause));
            let checked = drop_incompatibilities(pair, &mut causes, budget);
            self.add(causes, direction, id);
            searched.and(checked)?;
        }
        Ok(())
    }

    fn compare_with_all(&mut self, older: &[Version<'_>], budget: &mut Budget) -> Result<(), Exceeded> {
        if !older.is_empty() && self.needs_older(budget) {
            for (index, (old, _)) in older.iter().enumerate().rev() {
                self.compare_with_older(index, old, budget)?;
            }
        }
        Ok(())
    }

    /// Records the data losses against `old`, a version before the latest. Returns every way in which the change newly
    /// refuses or misreads the records of `old`, even those that the compatibility check reports itself.
    pub(super) fn compare_with_older(
        &mut self,
        id: usize,
        old: &Schema,
        budget: &mut Budget,
    ) -> Result<Vec<Cause>, Exceeded> {
        let of_old_records = self.find_added_harms(old, Direction::Backward, budget)?;
        self.add_drift(of_old_records.clone(), id, self.pair(old, Direction::Backward), budget)?;
        if self.level.checks_forward() && self.level.is_transitive() {
            let of_old_readers = self.find_added_harms(old, Direction::Forward, budget)?;
            self.add_drift(of_old_readers, id, self.pair(old, Direction::Forward), budget)?;
        }

        self.previous = Some(old.clone());
        Ok(of_old_records)
    }

    /// Returns the ways in which records are refused or misread between `old` and the new version, except for those
    /// that already occur between `old` and the latest version.
    fn find_added_harms(
        &mut self,
        old: &Schema,
        direction: Direction,
        budget: &mut Budget,
    ) -> Result<Vec<Cause>, Exceeded> {
        // For JSON Schema, the solver can look directly for an old record that only the new version refuses.
        if let (Schema::Json(new), Schema::Json(latest), Schema::Json(old)) = (self.new.0, &self.latest, old)
            && direction == Direction::Backward
        {
            let mut causes = Vec::new();
            new.find_losses(old, Some(latest), direction, self.policy, budget, &mut causes)?;
            return Ok(causes);
        }

        let pair = self.pair(old, direction);
        let mut causes = harms(pair, &aliases_of_latest(self.new.0, &self.latest, old), budget)?;
        subtract(&mut causes, PairAnalysis { new: (&self.latest, &[]), ..pair }, is_covered_by, budget)?;

        causes.retain(|cause| !is_reuse(cause) || !self.renamed_long_ago.contains(&cause.name));
        if let Some(previous) = &self.previous
            && causes.iter().any(is_reuse)
        {
            let is_rename = |own: &Cause, other: &Cause| is_reuse(own) && is_reuse(other) && own.name == other.name;
            let renames = subtract(&mut causes, PairAnalysis { new: (previous, &[]), ..pair }, is_rename, budget)?;
            self.renamed_long_ago.extend(renames.into_iter().map(|cause| cause.name));
        }
        Ok(causes)
    }

    fn add_drift(
        &mut self,
        mut causes: Vec<Cause>,
        id: usize,
        pair: PairAnalysis<'_>,
        budget: &mut Budget,
    ) -> Result<(), Exceeded> {
        causes.retain(|cause| self.found.iter().all(|known| known.cause.name != cause.name));
        let is_of_step =
            |own: &Cause, other: &Cause| own.name == other.name && (own.kind == other.kind || !is_reuse(other));
        subtract(&mut causes, self.pair(&self.latest, pair.direction), is_of_step, budget)?;

        // A transitive level reports these itself, and a level that does not check backward allows them.
        if self.level.is_transitive() || !self.level.checks_backward() {
            drop_incompatibilities(pair, &mut causes, budget)?;
        }

        if causes.iter().any(is_missing_field)
            && let Some(step) = AvroStep::new(self.new.0, &self.latest)
        {
            step.correct_new_fields(&mut causes);
        }
        self.add(causes.into_iter().map(as_drift).collect(), pair.direction, id);
        Ok(())
    }

    /// Records `causes` as losses against the version `earlier`, and skips each field that already has a loss.
    fn add(&mut self, mut causes: Vec<Cause>, direction: Direction, earlier: usize) {
        causes.retain(|cause| !cause.is_allowed_by(self.level, direction));
        let mut places: HashMap<_, _> = self.found.iter().map(|loss| loss.cause.name.clone()).zip(0..).collect();

        for cause in causes {
            let place = *places.entry(cause.name.clone()).or_insert(self.found.len());
            match self.found.get_mut(place) {
                None => self.found.push(Loss { cause, direction, earlier }),
                // The server refuses by the misreading, so it must not be lost with a skipped cause.
                Some(first) if first.earlier == earlier && first.cause.misreading.is_none() => {
                    first.cause.misreading = cause.misreading;
                }
                Some(_) => {}
            }
        }
    }
}

fn as_drift(cause: Cause) -> Cause {
    Cause {
        kind: cause.loss_kind().unwrap_or(LossKind::RecordRefused).name(),
        difference: None,
        sentence: format!("{} This concerns a version before the latest.", cause.sentence),
        ..cause
    }
}

/// Returns the names of the Avro fields of `old` that `latest` reads through an alias which `new` lacks. Renames from
/// `latest` to `new` are not guessed here, because the comparison of those two reports them.
fn aliases_of_latest(new: &Schema, latest: &Schema, old: &Schema) -> OldNames {
    if !matches!(latest, Schema::Avro(latest) if latest.has_field_aliases()) {
        return OldNames::new();
    }

    let mut old_names = AvroStep::new(new, latest).map(|step| step.names_in(old)).unwrap_or_default();
    old_names.retain(|(_, field), _| field.is_some());
    old_names
}
