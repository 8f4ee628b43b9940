//! The losses that a new version introduces: valid records that fail or are read as other values, although the change is accepted.
//!
//! Drift is a loss that needs three versions to show. Version 1 has `int64 grams = 2`, version 2 removes it, and version 3 adds
//! `int64 cents = 2`. Each step is harmless, but version 3 reads the grams of version 1 as cents. A new version is blamed only for
//! what the latest version does not do already.

use super::causes::{PairAnalysis, Version};
use super::pairing;
use crate::avro::causes::{OldName, OldNames};
use crate::cause::{Cause, Direction};
use crate::loss_kind::LossKind;
use crate::{Budget, Exceeded, Policy, ProtobufRules, Schema, compatibility_within};
use registrar_model::Level;
use std::collections::{HashMap, HashSet};

/// The name of the lint rule whose findings are those of [`losses`].
pub const DATA_LOSS_RULE: &str = "data-loss";

/// One way in which records are harmed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Loss {
    /// The change. Its sentence names the field and both readings.
    pub cause: Cause,
    /// Which version is the reader.
    pub direction: Direction,
    /// The index of the newest earlier version that shows it.
    pub earlier: usize,
}

impl Loss {
    /// The type or field as a lint names it. For JSON Schema it is the dotted name of the property.
    pub fn path(&self) -> String {
        let Cause { name, site, .. } = &self.cause;
        match &site.member {
            Some(member) => format!("{}.{member}", site.owner),
            None if name.is_empty() => "(schema)".to_owned(),
            None => name.clone(),
        }
    }

    /// Whether the analysis has neither shown nor ruled out the harm.
    pub fn is_undecided(&self) -> bool {
        self.cause.loss_kind() == Some(LossKind::Undecided)
    }
}

/// The result of a search for losses.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Losses {
    /// Those against the latest version come first.
    pub found: Vec<Loss>,
    /// The limit that has ended the search. There may be further losses then.
    pub exceeded: Option<Exceeded>,
}

/// Returns the losses that `new` introduces after `earlier`, whose oldest version is first, with their [`drift`].
///
/// Old records stay in a topic, so their losses count at every level. Those of old readers count if the level checks forward. An
/// incompatibility with the latest version is left to the compatibility check, and versions in other languages are skipped.
pub fn losses(new: Version<'_>, earlier: &[Version<'_>], level: Level, policy: Policy, budget: &mut Budget) -> Losses {
    let mut search = HistorySearch { new, earlier, level, policy, budget, found: Vec::new() };
    let exceeded = search.compare_with_latest().and_then(|()| search.compare_with_older()).err();
    Losses { found: search.found, exceeded }
}

/// Returns only those of the [`losses`] that concern versions before the latest.
pub fn drift(new: Version<'_>, earlier: &[Version<'_>], level: Level, policy: Policy, budget: &mut Budget) -> Losses {
    let mut search = HistorySearch { new, earlier, level, policy, budget, found: Vec::new() };
    let exceeded = search.compare_with_older().err();
    Losses { found: search.found, exceeded }
}

struct HistorySearch<'s> {
    new: Version<'s>,
    earlier: &'s [Version<'s>],
    level: Level,
    policy: Policy,
    budget: &'s mut Budget,
    found: Vec<Loss>,
}

fn is_reuse(cause: &Cause) -> bool {
    cause.loss_kind() == Some(LossKind::NumberReused)
}

fn is_harm(cause: &Cause) -> bool {
    !cause.loss_kind().is_some_and(LossKind::is_hint)
}

/// Whether two readers do the same harm to one writer. They may have different names for the field.
fn is_same_harm(one: &Cause, other: &Cause) -> bool {
    let has_same_probe = one.probe.type_name == other.probe.type_name && one.probe.route == other.probe.route;
    one.kind == other.kind && (one.name == other.name || has_same_probe)
}

impl<'s> HistorySearch<'s> {
    fn pair(&self, new: Version<'s>, old: Version<'s>, direction: Direction) -> PairAnalysis<'s> {
        PairAnalysis { new, old, direction, policy: self.policy }
    }

    fn compare_with_latest(&mut self) -> Result<(), Exceeded> {
        let Some((&latest, older)) = self.earlier.split_last() else { return Ok(()) };
        let forward = self.level.checks_forward().then_some(Direction::Forward);
        for direction in std::iter::once(Direction::Backward).chain(forward) {
            let pair = self.pair(self.new, latest, direction);
            let mut causes = Vec::new();
            let searched = pair.find_harms(&pair.guess_renames(), self.budget, &mut causes);
            causes.retain(|cause| cause.difference.is_none() && is_harm(cause) && !is_reuse(cause));
            let checked = self.drop_incompatibilities(pair, &mut causes);
            self.add(causes, direction, older.len());
            searched.and(checked)?;
        }
        Ok(())
    }

    fn compare_with_older(&mut self) -> Result<(), Exceeded> {
        let Some((&latest, older)) = self.earlier.split_last() else { return Ok(()) };
        let forward = (self.level.checks_forward() && self.level.is_transitive()).then_some(Direction::Forward);
        for direction in std::iter::once(Direction::Backward).chain(forward) {
            for index in (0..older.len()).rev() {
                let causes = self.find_drift(latest, index, direction)?;
                self.add(causes.into_iter().map(as_drift).collect(), direction, index);
            }
        }
        Ok(())
    }

    fn find_drift(&mut self, latest: Version<'s>, index: usize, direction: Direction) -> Result<Vec<Cause>, Exceeded> {
        let old = self.earlier[index];
        let pair = self.pair(self.new, old, direction);
        let mut causes = self.harms(pair, &aliases_of_latest(self.new.0, latest.0, old.0))?;
        causes.retain(|cause| self.found.iter().all(|known| known.cause.name != cause.name));
        self.subtract(&mut causes, self.pair(latest, old, direction), is_same_harm)?;
        self.subtract(&mut causes, self.pair(self.new, latest, direction), |own, other| {
            own.name == other.name && own.kind == other.kind
        })?;
        // A field may return under a name that it was given before it was removed.
        for &between in &self.earlier[index + 1..] {
            if causes.iter().any(is_reuse) {
                self.subtract(&mut causes, self.pair(between, old, direction), |own, other| {
                    is_reuse(own) && is_reuse(other) && own.name == other.name
                })?;
            }
        }
        // A transitive level reports these itself, and a level that does not check backward allows them.
        if self.level.is_transitive() || !self.level.checks_backward() {
            self.drop_incompatibilities(pair, &mut causes)?;
        }
        Ok(causes)
    }

    fn harms(&mut self, pair: PairAnalysis<'_>, old_names: &OldNames) -> Result<Vec<Cause>, Exceeded> {
        self.budget.spend_reading(pair.new.0.text().len())?;
        let mut causes = Vec::new();
        pair.find_harms(old_names, self.budget, &mut causes)?;
        causes.retain(is_harm);
        Ok(causes)
    }

    /// Removes the causes that another pair of versions has too.
    fn subtract(
        &mut self,
        causes: &mut Vec<Cause>,
        pair: PairAnalysis<'_>,
        is_same: fn(&Cause, &Cause) -> bool,
    ) -> Result<(), Exceeded> {
        if !causes.is_empty() {
            let others = self.harms(pair, &OldNames::new())?;
            self.budget.spend(causes.len() * others.len())?;
            causes.retain(|own| !others.iter().any(|other| is_same(own, other)));
        }
        Ok(())
    }

    /// Removes what the compatibility check reports, if it refuses the pair.
    fn drop_incompatibilities(&mut self, pair: PairAnalysis<'_>, causes: &mut Vec<Cause>) -> Result<(), Exceeded> {
        let is_checked = |cause: &Cause| cause.loss_kind().is_none_or(LossKind::is_incompatibility);
        let (reader, writer) = pair.direction.arrange(pair.new.0, pair.old.0);
        if causes.iter().any(is_checked)
            && !compatibility_within(self.budget, self.policy, ProtobufRules::default(), reader, writer)?.is_empty()
        {
            causes.retain(|cause| !is_checked(cause));
        }
        Ok(())
    }

    /// Each field is reported once.
    fn add(&mut self, causes: Vec<Cause>, direction: Direction, earlier: usize) {
        let mut names: HashSet<_> = self.found.iter().map(|loss| loss.cause.name.clone()).collect();
        let unreported = causes.into_iter().filter(|cause| names.insert(cause.name.clone()));
        self.found.extend(unreported.map(|cause| Loss { cause, direction, earlier }));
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

/// Returns the fields of `old` that `latest` reads through an alias. Guessing renames over several versions would take any new
/// field for one that was removed long ago.
fn aliases_of_latest(new: &Schema, latest: &Schema, old: &Schema) -> OldNames {
    let mut old_names = OldNames::new();
    let (Schema::Avro(new), Schema::Avro(latest), Schema::Avro(old)) = (new, latest, old) else { return old_names };
    let (Ok(new), Ok(latest), Ok(old)) = (new.outline(), latest.outline(), old.outline()) else { return old_names };
    let mut aliases = HashMap::new();
    for (before, owner) in pairing::types(&old, &latest).kept {
        let renamed = pairing::fields(before, owner).kept.into_iter().filter(|(from, to)| from.name != to.name);
        aliases.extend(renamed.map(|(from, to)| ((&owner.head.name, &to.name), &from.name)));
    }
    for (before, owner) in pairing::types(&latest, &new).kept {
        for (from, to) in pairing::fields(before, owner).kept {
            if let Some(&name) = aliases.get(&(&before.head.name, &from.name)) {
                old_names.insert(
                    (owner.head.name.clone(), Some(to.name.clone())),
                    OldName { name: name.clone(), is_doubtful: false },
                );
            }
        }
    }
    old_names
}
