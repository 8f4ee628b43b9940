//! Whether an array fits a list of constraints.

use super::formula::{ARRAY, Constraint, Literal};
use super::solver::{Solution, Solver, Witness};
use crate::Exceeded;
use crate::cause::Step;
use std::ops::Range;

impl Solver<'_, '_> {
    /// Looks for an array that satisfies all `atoms`, and returns `None` if there is none. Each atom says that one
    /// constraint must hold, or that it must fail.
    pub(super) fn find_array(&mut self, atoms: &[Literal]) -> Solution {
        let formulas = self.formulas;
        let sizes = self.array_sizes(atoms);
        if sizes.is_empty() {
            return Ok(None);
        }

        // All items from `tuple_length` on have the same constraints, so the first of them stands for the rest.
        let distinct_positions = self.tuple_length(atoms) + 1;

        // Each item of the shortest allowed array must have a possible value.
        let mut witness = Witness::default();
        for index in 0..sizes.start.min(distinct_positions) {
            let Some((_, item)) = self.find_item(atoms, index..index + 1, &[])? else { return Ok(None) };
            let violated_atom =
                atoms.iter().find(|atom| !atom.holds && *formulas.constraint(**atom) == Constraint::Item(index));
            if let Some(atom) = violated_atom {
                witness.include(item, Step::Item(index), formulas.is_changed(atom.term));
            } else {
                witness.is_uncertain |= item.is_uncertain;
            }
        }

        // A failing `items` needs an item that violates its subschema, and `contains` needs one that satisfies it.
        let search_end = (sizes.end - 1).min(distinct_positions);
        for &atom in atoms {
            let first_index = match (formulas.constraint(atom), atom.holds) {
                (Constraint::ItemsFrom(first_index), false) => *first_index,
                (Constraint::Contains(1..), true) => 0,
                (Constraint::Contains(count), false) if self.must_contain(atoms, atom, *count, search_end)? => {
                    return Ok(None);
                }
                _ => continue,
            };

            let item_demand = Literal { term: formulas.operand(atom, 0), ..atom };
            let Some((index, mut item)) = self.find_item(atoms, first_index..search_end, &[item_demand])? else {
                return Ok(None);
            };
            if atom.holds {
                item.violation = None;
            }
            witness.include(item, Step::Item(index), formulas.is_changed(atom.term));
        }
        Ok(Some(witness))
    }

    /// Returns the lengths that an array may have. Some atoms need items to exist: a failing `uniqueItems` needs two.
    fn array_sizes(&self, atoms: &[Literal]) -> Range<usize> {
        let mut sizes = self.sizes(ARRAY, atoms);
        for &atom in atoms {
            let needed_items = match (self.formulas.constraint(atom), atom.holds) {
                (Constraint::Item(index) | Constraint::ItemsFrom(index), false) => index + 1,
                (Constraint::Contains(count), true) => *count,
                (Constraint::Unique, false) => 2,
                _ => continue,
            };
            sizes.start = sizes.start.max(needed_items);
        }
        sizes
    }

    /// Returns the index from which all items have the same constraints.
    fn tuple_length(&self, atoms: &[Literal]) -> usize {
        let mut length = 0;
        for &atom in atoms {
            match self.formulas.constraint(atom) {
                Constraint::Item(index) => length = length.max(index + 1),
                Constraint::ItemsFrom(index) => length = length.max(*index),
                _ => {}
            }
        }
        length
    }

    /// Whether the other constraints force at least `count` items to satisfy the operand of `contains`.
    fn must_contain(
        &mut self,
        atoms: &[Literal],
        contains: Literal,
        count: usize,
        end: usize,
    ) -> Result<bool, Exceeded> {
        // That no item at all satisfies it is a constraint of each item.
        if count == 1 {
            return Ok(false);
        }
        let unmatched = Literal::failing(self.formulas.operand(contains, 0));
        for &atom in atoms.iter().filter(|atom| atom.holds) {
            let exception = match *self.formulas.constraint(atom) {
                Constraint::Contains(least) if least >= count => {
                    vec![unmatched, Literal::holding(self.formulas.operand(atom, 0))]
                }
                Constraint::MinSize(ARRAY, least) if least >= count => vec![unmatched],
                _ => continue,
            };
            if self.find_item(atoms, 0..end, &exception)?.is_none() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the first of the indexes at which an item can satisfy both the `atoms` of its array and `extra_demands`.
    fn find_item(
        &mut self,
        atoms: &[Literal],
        indexes: Range<usize>,
        extra_demands: &[Literal],
    ) -> Result<Option<(usize, Witness)>, Exceeded> {
        let formulas = self.formulas;
        for index in indexes {
            self.budget.spend(atoms.len())?;
            let applies = |atom: &&Literal| match *formulas.constraint(**atom) {
                Constraint::Item(at) => at == index,
                Constraint::ItemsFrom(first) => atom.holds && first <= index,
                Constraint::Contains(1) => !atom.holds,
                _ => false,
            };
            let literals =
                atoms.iter().filter(applies).map(|&atom| Literal { term: formulas.operand(atom, 0), ..atom });
            if let Some(item) = self.find_value(literals.chain(extra_demands.iter().copied()).collect())? {
                return Ok(Some((index, item)));
            }
        }
        Ok(None)
    }
}
