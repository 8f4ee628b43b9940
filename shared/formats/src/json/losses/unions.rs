//! Indexes the branches of a union by their tags, so that a value is compared only with the branches that it can match.
//!
//! A tag is a `const` or `enum` that tells branches apart: that of the branch itself, as in a list of codes, or that of a
//! property, such as `"kind": {"const": "refunded"}`. Once the solver has chosen the writer's branch for refunds, it needs
//! to look at one of the reader's 500 event types. Without the index, each pair of branches would be a problem.

use super::formula::{ANY_TYPE, Constraint, Formulas, Literal, OBJECT, Scalar, TermId, Types};
use super::solver::{Branch, Solver};
use crate::{Budget, Exceeded};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::rc::Rc;

/// With fewer branches, trying all of them is as quick.
const MIN_WIDE_BRANCHES: usize = 8;

/// Where a value has its tag.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum TagPlace<'a> {
    Value,
    Property(&'a str),
}

/// What some terms demand of every value that satisfies them all.
struct Demands<'s, 'a> {
    types: Types,
    tags: BTreeMap<TagPlace<'a>, &'s BTreeSet<Scalar<'a>>>,
    required: HashSet<&'a str>,
    /// The types of the values that can violate them.
    constrained_types: Types,
}

/// The operands of an `Any` or `AtMostOne`.
pub(super) struct UnionIndex<'s, 'a> {
    pub(super) classes: HashSet<usize>,
    place: TagPlace<'a>,
    by_tag: BTreeMap<&'s Scalar<'a>, Vec<TermId>>,
    untagged: Vec<TermId>,
    /// The types that any tagged operand allows.
    tagged_types: Types,
    is_tag_required: bool,
    /// Whether a value that is no object satisfies several operands.
    overlaps_outside_objects: bool,
}

/// Returns the terms that hold wherever this one does, apart from conjunctions and references themselves.
fn conjuncts(formulas: &Formulas<'_>, term: TermId, budget: &mut Budget) -> Result<Vec<TermId>, Exceeded> {
    let mut waiting = vec![term];
    let mut references = HashSet::new();
    let mut found = Vec::new();
    while let Some(id) = waiting.pop() {
        budget.spend(1)?;
        let term = &formulas.terms[id];
        match term.constraint {
            Constraint::Reference if !references.insert(id) => {}
            Constraint::All | Constraint::Reference => waiting.extend(&term.operands),
            _ => found.push(id),
        }
    }
    Ok(found)
}

/// Returns the only values that a subschema allows, if it lists them.
fn listed_values<'s, 'a>(formulas: &'s Formulas<'a>, subschema: TermId) -> Option<&'s BTreeSet<Scalar<'a>>> {
    /// A subschema with more keywords than this describes an object.
    const MAX_KEYWORDS: usize = 8;

    let id = formulas.skip_references(subschema);
    let term = &formulas.terms[id];
    let keywords = if term.constraint == Constraint::All { &term.operands[..] } else { &[id] };
    keywords.iter().take(MAX_KEYWORDS).find_map(|&keyword| match &formulas.terms[keyword].constraint {
        Constraint::Among(values) => Some(values),
        _ => None,
    })
}

impl<'s, 'a> Demands<'s, 'a> {
    fn of(formulas: &'s Formulas<'a>, terms: impl IntoIterator<Item = TermId>) -> Self {
        let mut demands =
            Self { types: ANY_TYPE, tags: BTreeMap::new(), required: HashSet::new(), constrained_types: 0 };
        for id in terms {
            let term = &formulas.terms[id];
            demands.constrained_types |= term.constraint.applies_to();
            match &term.constraint {
                Constraint::Type(types) => demands.types &= types,
                Constraint::Required(name) => demands.required.extend([name]),
                Constraint::Among(values) => demands.add_tag(TagPlace::Value, values),
                Constraint::Property(name) => {
                    if let Some(values) = listed_values(formulas, term.operands[0]) {
                        demands.add_tag(TagPlace::Property(name), values);
                    }
                }
                _ => {}
            }
        }
        demands
    }

    fn add_tag(&mut self, place: TagPlace<'a>, values: &'s BTreeSet<Scalar<'a>>) {
        if self.tags.get(&place).is_none_or(|known| values.len() < known.len()) {
            self.tags.insert(place, values);
        }
    }

    fn requires(&self, place: TagPlace<'a>) -> bool {
        matches!(place, TagPlace::Property(name) if self.required.contains(name))
    }
}

impl<'s, 'a> UnionIndex<'s, 'a> {
    fn build(formulas: &'s Formulas<'a>, operands: &[TermId], budget: &mut Budget) -> Result<Self, Exceeded> {
        let mut branches = Vec::new();
        let mut first_values = BTreeMap::<_, HashSet<_>>::new();
        for &operand in operands {
            let demands = Demands::of(formulas, conjuncts(formulas, operand, budget)?);
            for (&place, &values) in &demands.tags {
                first_values.entry(place).or_default().insert(values.first());
            }
            branches.push(demands);
        }

        // The tag is in the place where the branches differ most.
        let best = first_values.into_iter().max_by_key(|(_, values)| values.len());
        let only_for_objects = branches.iter().filter(|branch| branch.constrained_types & !OBJECT == 0);
        let mut index = Self {
            classes: operands.iter().map(|&operand| formulas.classes[operand]).collect(),
            place: best.map_or(TagPlace::Value, |(place, _)| place),
            by_tag: BTreeMap::new(),
            untagged: Vec::new(),
            tagged_types: 0,
            is_tag_required: true,
            overlaps_outside_objects: only_for_objects.count() > 1,
        };

        for (&operand, branch) in operands.iter().zip(&branches) {
            let Some(&values) = branch.tags.get(&index.place) else {
                index.untagged.push(operand);
                continue;
            };
            budget.spend(values.len())?;
            index.tagged_types |= branch.types;
            index.is_tag_required &= branch.requires(index.place);
            for value in values {
                index.by_tag.entry(value).or_default().push(operand);
            }
        }
        Ok(index)
    }

    /// Whether a value with these demands has a tag if it satisfies a tagged operand. Other values ignore `properties`.
    fn is_tag_present(&self, value: &Demands<'s, 'a>) -> bool {
        let is_object = self.tagged_types & value.types & !OBJECT == 0;
        self.place == TagPlace::Value || (is_object && (self.is_tag_required || value.requires(self.place)))
    }

    /// Returns the operands without those that have another tag; `None` if the value's tag is not known.
    fn operands_for(&self, value: &Demands<'s, 'a>) -> Option<Vec<TermId>> {
        let tagged = value.tags.get(&self.place)?.iter().filter_map(|tag| self.by_tag.get(tag)).flatten();
        let operands: BTreeSet<_> = tagged.chain(&self.untagged).copied().collect();
        Some(operands.into_iter().collect())
    }
}

impl<'s, 'a> Solver<'s, 'a> {
    pub(super) fn is_wide(&self, union: TermId) -> bool {
        self.formulas.terms[union].operands.len() >= MIN_WIDE_BRANCHES
    }

    pub(super) fn union_index(&mut self, union: TermId) -> Result<Rc<UnionIndex<'s, 'a>>, Exceeded> {
        // The two terms of a `oneOf` have the same operands, and share an index.
        let formulas = self.formulas;
        let operands = &formulas.terms[union].operands;
        let key = [operands.first().copied(), operands.last().copied(), Some(operands.len())];
        if let Some(index) = self.unions.get(&key) {
            return Ok(Rc::clone(index));
        }

        let index = Rc::new(UnionIndex::build(formulas, operands, self.budget)?);
        self.unions.insert(key, Rc::clone(&index));
        Ok(index)
    }

    fn demands_of(&mut self, branch: &Branch<'a>) -> Result<Demands<'s, 'a>, Exceeded> {
        self.budget.spend(branch.literals.len() / 4)?;
        let formulas = self.formulas;
        let holding = || branch.literals.iter().filter(|literal| literal.holds).map(|literal| literal.term);
        let mut demands = Demands::of(formulas, holding());

        for term in holding().filter(|&term| formulas.terms[term].constraint == Constraint::AtMostOne) {
            if self.is_wide(term) && self.union_index(term)?.overlaps_outside_objects {
                demands.types &= OBJECT;
            }
        }
        Ok(demands)
    }

    /// Returns the operands of a wide union that the value of a branch can satisfy; `None` if that may be any of them.
    pub(super) fn possible_operands(
        &mut self,
        branch: &Branch<'a>,
        union: TermId,
    ) -> Result<Option<Vec<TermId>>, Exceeded> {
        if !self.is_wide(union) {
            return Ok(None);
        }
        let index = self.union_index(union)?;
        let value = self.demands_of(branch)?;
        self.budget.spend(value.tags.get(&index.place).map_or(0, |tags| tags.len()))?;
        Ok(if index.is_tag_present(&value) { index.operands_for(&value) } else { None })
    }

    /// Returns groups of the operands of a union. Two operands can both hold only if some group has both.
    pub(super) fn overlapping_groups(
        &mut self,
        branch: &Branch<'a>,
        union: TermId,
    ) -> Result<Vec<Vec<TermId>>, Exceeded> {
        if let Some(operands) = self.possible_operands(branch, union)? {
            return Ok(vec![operands]);
        }
        if self.is_wide(union) {
            let index = self.union_index(union)?;
            let is_mostly_tagged = index.untagged.len() < MIN_WIDE_BRANCHES && !index.by_tag.is_empty();
            if is_mostly_tagged && index.is_tag_present(&self.demands_of(branch)?) {
                return Ok(index.by_tag.values().map(|tagged| [&tagged[..], &index.untagged].concat()).collect());
            }
        }
        Ok(vec![self.formulas.terms[union].operands.clone()])
    }

    /// Returns the operands of a union that describe the same kind of record as a branch does.
    pub(super) fn operands_of_kind(&mut self, branch: &Branch<'a>, union: TermId) -> Result<Vec<TermId>, Exceeded> {
        let formulas = self.formulas;
        let term = &formulas.terms[union];

        // A `then` describes another kind of record if its `if` asks for a tag and is not met.
        if let ("then", &[unmet, _]) = (term.keyword.name, &term.operands[..])
            && branch.literals.contains(&Literal::holding(unmet))
            && let [condition] = formulas.terms[unmet].operands[..]
            && !Demands::of(formulas, conjuncts(formulas, condition, self.budget)?).tags.is_empty()
        {
            return Ok(vec![unmet]);
        }

        let index = self.union_index(union)?;
        Ok(index.operands_for(&self.demands_of(branch)?).unwrap_or_else(|| term.operands.clone()))
    }
}
