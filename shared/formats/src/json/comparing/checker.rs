//! The state of a compatibility check of two JSON Schemas, which remembers the outcome for each pair of subschemas.
//!
//! Pairs of nodes are compared once and remembered. A pair whose children are not known yet notes them as needed and is
//! looked at again later, so that depth costs no stack.

use std::collections::{HashMap, HashSet};

use registrar_java_regex::Pattern;
use registrar_model::Policy;

use super::difference_kind::JsonDifferenceKind;
use super::differences::{FoundDifferences, FoundEntry, Graphs, NodePair, PathStep};
use crate::budget::{Budget, Exceeded};
use crate::difference::Difference;
use crate::difference_lists::{DifferenceEntry, List};
use crate::fast_map::FastMap;
use crate::json::model::NodeId;

/// The most pairs of subschemas that one compatibility check may compare, over all its passes. This bounds its memory.
pub const MAX_PAIRS: usize = 400_000;

/// The cost that the check's work budget is charged for starting to compare two subschemas and storing the outcome.
const PAIR_STEPS: usize = 4;

/// What a search with a regular expression costs the check's work budget. The cost is the first number, plus the
/// instructions that the matcher has run divided by the second number.
const PATTERN_COST: (usize, usize) = (4, 2);

/// Whether a comparison reports all differences, or only the incompatible ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DifferenceFilter {
    /// Only the differences that keep the reader from reading the writer's data are reported.
    Incompatible,
    All,
}

/// The result of comparing two subschemas: their differences, and whether they are compatible.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PairOutcome {
    pub(crate) list: List,
    pub(crate) compatible: bool,
}

/// Whether the comparison of two subschemas is in progress, or has finished with an outcome.
enum PairState {
    Open,
    Done(PairOutcome),
}

/// The state of a compatibility check of two JSON Schemas, which remembers the outcome for each pair of subschemas.
pub(crate) struct Checker<'a> {
    pub(crate) graphs: Graphs<'a>,
    policy: Policy,
    pub(crate) wanted: DifferenceFilter,
    memo: FastMap<NodePair, PairState>,
    /// The pairs of subschemas that earlier passes over both schemas found incompatible, with their outcomes.
    failing: FastMap<NodePair, PairOutcome>,
    /// The recursive pairs of subschemas that were met again during their own comparison, and assumed to be compatible.
    assumed: HashSet<NodePair>,
    /// The pairs of subschemas that must be compared before the current pair can be finished.
    needs: Vec<NodePair>,
    findings: FoundDifferences<'a>,
    /// Regular expressions by their text; `None` for an invalid one.
    patterns: HashMap<&'a str, Option<Pattern>>,
    pairs: usize,
    budget: &'a mut Budget,
    /// The error that the check's work budget gave when it ran out, or `None` while it lasts.
    exceeded: Option<Exceeded>,
    /// The text of a `$ref` that has led back to itself, which ends the check.
    cyclic_reference: Option<&'a str>,
}

/// Collects the differences between two subschemas while they are compared, and whether they are still compatible.
pub(crate) struct PairReport<'a> {
    entries: Vec<FoundEntry<'a>>,
    compatible: bool,
    policy: Policy,
    wanted: DifferenceFilter,
}

impl<'a> PairReport<'a> {
    pub(crate) fn add(&mut self, kind: JsonDifferenceKind, step: PathStep<'a>) {
        let incompatible = kind.is_incompatible(self.policy);
        self.compatible &= !incompatible;
        if incompatible || self.wanted == DifferenceFilter::All {
            self.entries.push(DifferenceEntry::Own(kind, step));
        }
    }

    /// Adds the differences and the verdict of a nested pair of subschemas, which the path reaches by `step`.
    pub(crate) fn include(&mut self, outcome: PairOutcome, step: PathStep<'a>) {
        self.compatible &= outcome.compatible;
        if outcome.list != List::EMPTY {
            self.entries.push(DifferenceEntry::Below(outcome.list, step));
        }
    }
}

impl<'a> Checker<'a> {
    pub(crate) fn new(graphs: Graphs<'a>, policy: Policy, wanted: DifferenceFilter, budget: &'a mut Budget) -> Self {
        Self {
            graphs,
            policy,
            wanted,
            memo: FastMap::default(),
            failing: FastMap::default(),
            assumed: HashSet::new(),
            needs: Vec::new(),
            findings: FoundDifferences::new(),
            patterns: HashMap::new(),
            pairs: 0,
            budget,
            exceeded: None,
            cyclic_reference: None,
        }
    }

    /// Marks the comparison of two subschemas as in progress. Returns `None` if the check has exceeded a limit.
    pub(crate) fn begin(&mut self, pair: NodePair) -> Option<()> {
        self.pairs += 1;
        self.spend(PAIR_STEPS);
        self.memo.insert(pair, PairState::Open);
        (self.pairs <= MAX_PAIRS && !self.is_exhausted()).then_some(())
    }

    /// Whether the comparison of two subschemas has begun or finished in the current pass over the schemas.
    pub(crate) fn is_begun(&self, pair: NodePair) -> bool {
        self.memo.contains_key(&pair)
    }

    /// Marks a pair of subschemas as compared, and stores the verdict and the differences of its `report`.
    pub(crate) fn finish(&mut self, pair: NodePair, report: PairReport<'a>) {
        let outcome = PairOutcome { compatible: report.compatible, list: self.findings.keep(report.entries) };
        self.memo.insert(pair, PairState::Done(outcome));
    }

    /// Returns the outcome of comparing two subschemas, or `None` if the current pass has not finished that comparison.
    pub(crate) fn outcome_of(&self, pair: NodePair) -> Option<PairOutcome> {
        match self.memo.get(&pair) {
            Some(PairState::Done(outcome)) => Some(*outcome),
            _ => None,
        }
    }

    /// Lists the differences of an outcome with their paths, up to the limits on their number and size.
    pub(crate) fn differences(&self, outcome: PairOutcome) -> Vec<Difference> {
        self.findings.report(outcome.list)
    }

    /// Creates an empty report for the differences between two subschemas, with this check's policy and filter.
    pub(crate) fn new_report(&self) -> PairReport<'a> {
        PairReport { entries: Vec::new(), compatible: true, policy: self.policy, wanted: self.wanted }
    }

    /// Removes and returns the pairs of subschemas that must be compared before the current pair can be finished.
    pub(crate) fn take_needs(&mut self) -> Vec<NodePair> {
        std::mem::take(&mut self.needs)
    }

    /// Returns the error of the work budget, if it has run out. Exceeding `MAX_PAIRS` is not reported here.
    pub(crate) fn exceeded(&self) -> Option<Exceeded> {
        self.exceeded
    }

    /// Whether every recursive pair of subschemas that was assumed to be compatible has turned out to be so.
    pub(crate) fn assumptions_hold(&self) -> bool {
        !self.assumed.iter().any(|pair| self.has_failed(pair))
    }

    fn has_failed(&self, pair: &NodePair) -> bool {
        matches!(self.memo.get(pair), Some(PairState::Done(outcome)) if !outcome.compatible)
    }

    /// Prepares another pass over both schemas: forgets all outcomes, except those of incompatible pairs of subschemas.
    pub(crate) fn next_round(&mut self) {
        self.assumed.clear();
        self.failing.extend(self.memo.drain().filter_map(|(pair, memo)| match memo {
            PairState::Done(outcome) if !outcome.compatible => Some((pair, outcome)),
            _ => None,
        }));
    }

    /// Returns the outcome of comparing two subschemas. If their comparison has not begun, it is queued, and the result
    /// is `None`. One that is still in progress counts as compatible, unless it failed in an earlier pass.
    pub(crate) fn ask(&mut self, original: NodeId, update: NodeId, swapped: bool) -> Option<PairOutcome> {
        self.spend(1);
        let pair = self.pair_behind_references(original, update, swapped)?;
        match self.memo.get(&pair) {
            Some(PairState::Done(outcome)) => Some(*outcome),
            Some(PairState::Open) => Some(self.failing.get(&pair).copied().unwrap_or_else(|| {
                self.assumed.insert(pair);
                PairOutcome { list: List::EMPTY, compatible: true }
            })),
            None => {
                self.needs.push(pair);
                None
            }
        }
    }

    /// Returns the subschemas that two nodes stand for, or `None` if the check must stop.
    pub(crate) fn pair_behind_references(
        &mut self,
        original: NodeId,
        update: NodeId,
        swapped: bool,
    ) -> Option<NodePair> {
        if self.is_exhausted() {
            return None;
        }
        let (left, right) = self.graphs.sides(swapped);
        match left.follow(original).and_then(|original| Ok((original, right.follow(update)?))) {
            Ok(((original, left_hops), (update, right_hops))) => {
                self.spend(left_hops.saturating_sub(1) + right_hops.saturating_sub(1));
                Some(NodePair { original, update, swapped })
            }
            Err(reference) => {
                self.cyclic_reference = Some(&reference.text);
                None
            }
        }
    }

    /// Returns the text of the `$ref` that has ended the check by leading back to itself, if one has.
    pub(crate) fn cyclic_reference(&self) -> Option<&'a str> {
        self.cyclic_reference
    }

    /// Compares two optional subschemas into `report`. If only one exists, it is reported as added or removed.
    pub(crate) fn ask_about(
        &mut self,
        original: Option<NodeId>,
        update: Option<NodeId>,
        swapped: bool,
        step: PathStep<'a>,
        report: &mut PairReport<'a>,
    ) {
        match (original, update) {
            (None, None) => {}
            (None, Some(_)) => report.add(JsonDifferenceKind::SchemaAdded, step),
            (Some(_), None) => report.add(JsonDifferenceKind::SchemaRemoved, step),
            (Some(original), Some(update)) => self.include(original, update, swapped, step, report),
        }
    }

    /// Adds the differences of two subschemas to `report`. If they have not been compared yet, they are queued instead.
    pub(crate) fn include(
        &mut self,
        original: NodeId,
        update: NodeId,
        swapped: bool,
        step: PathStep<'a>,
        report: &mut PairReport<'a>,
    ) {
        if let Some(outcome) = self.ask(original, update, swapped) {
            report.include(outcome, step);
        }
    }

    /// Whether the regular expression `text` matches within `name`. It is also false if the expression is invalid, or
    /// if the search or the whole check has reached its work limit.
    pub(crate) fn finds(&mut self, text: &'a str, name: &str) -> bool {
        if self.is_exhausted() {
            return false;
        }
        let pattern = self.patterns.entry(text).or_insert_with(|| Pattern::compile(text).ok());
        let search = pattern.as_ref().map(|pattern| pattern.search(name));
        self.spend(PATTERN_COST.0 + search.map_or(0, |search| search.steps) / PATTERN_COST.1);
        search.is_some_and(|search| search.found)
    }

    /// Whether nested pairs of subschemas must be compared before the current pair can be finished.
    pub(crate) fn needs_more(&self) -> bool {
        !self.needs.is_empty()
    }

    /// Whether the check must stop, because its budget has run out, too many pairs wait, or a `$ref` is cyclic.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.exceeded.is_some() || self.needs.len() > MAX_PAIRS || self.cyclic_reference.is_some()
    }

    pub(crate) fn spend(&mut self, steps: usize) {
        if let Err(what) = self.budget.spend(steps) {
            self.exceeded.get_or_insert(what);
        }
    }
}
