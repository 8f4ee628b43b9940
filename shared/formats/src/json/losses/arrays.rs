//! Whether an array fits a list of constraints.

use super::formula::{ARRAY, Constraint, Literal};
use super::solver::{Solution, Solver, Witness};
use crate::Exceeded;
use crate::cause::Step;
use std::ops::Range;

impl Solver<'_, '_> {
    pub(super) fn find_array(&mut self, atoms: &[Literal]) -> Solution {
        let formulas = self.formulas;
        let mut sizes = self.sizes(ARRAY, atoms);
        // From this index on, all items have the same constraints.
        let mut tail = 0;
        for &atom in atoms {
            match (formulas.constraint(atom), atom.holds) {
                (Constraint::Item(index) | Constraint::ItemsFrom(index), false) => {
                    sizes.start = sizes.start.max(index + 1);
                }
                (Constraint::Contains(count), true) => sizes.start = sizes.start.max(*count),
                (Constraint::Unique, false) => sizes.start = sizes.start.max(2),
                _ => {}
            }
            match formulas.constraint(atom) {
                Constraint::Item(index) => tail = tail.max(index + 1),
                Constraint::ItemsFrom(index) => tail = tail.max(*index),
                _ => {}
            }
        }
        if sizes.is_empty() {
            return Ok(None);
        }

        let mut witness = Witness::default();
        for index in 0..sizes.start.min(tail + 1) {
            let Some((_, item)) = self.find_item(atoms, index..index + 1, &[])? else { return Ok(None) };
            if let Some(atom) =
                atoms.iter().find(|atom| !atom.holds && *formulas.constraint(**atom) == Constraint::Item(index))
            {
                witness.include(item, Step::Item(index), formulas.is_changed(atom.term));
            } else {
                witness.is_uncertain |= item.is_uncertain;
            }
        }

        let end = (sizes.end - 1).min(tail + 1);
        for &atom in atoms {
            let first = match (formulas.constraint(atom), atom.holds) {
                (Constraint::ItemsFrom(first), false) => *first,
                (Constraint::Contains(1..), true) => 0,
                (Constraint::Contains(count), false) if self.must_contain(atoms, atom, *count, end)? => {
                    return Ok(None);
                }
                _ => continue,
            };

            let wanted = Literal { term: formulas.operand(atom, 0), ..atom };
            let Some((index, mut item)) = self.find_item(atoms, first..end, &[wanted])? else { return Ok(None) };
            if atom.holds {
                item.violation = None;
            }
            witness.include(item, Step::Item(index), formulas.is_changed(atom.term));
        }
        Ok(Some(witness))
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

    /// Returns the first of the indexes at which an item can also satisfy `wanted`.
    fn find_item(
        &mut self,
        atoms: &[Literal],
        indexes: Range<usize>,
        wanted: &[Literal],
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
            if let Some(item) = self.find_value(literals.chain(wanted.iter().copied()).collect())? {
                return Ok(Some((index, item)));
            }
        }
        Ok(None)
    }
}
