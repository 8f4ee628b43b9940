//! The losses between two enums.

use super::TypePair;
use crate::cause::{Cause, Direction};
use crate::loss_kind::LossKind;
use crate::protobuf::model::Enum;
use crate::{Budget, Exceeded};
use std::collections::{HashMap, HashSet};

impl TypePair<'_, '_> {
    pub(super) fn compare_enums(self, new: &Enum, old: &Enum, budget: &mut Budget) -> Result<Vec<Cause>, Exceeded> {
        self.spend(new.constants.len() + old.constants.len(), &new.reserved, budget)?;
        let direction = self.search.direction;
        let (reader, writer) = direction.arrange(new, old);
        let reader_numbers: HashMap<_, _> =
            reader.constants.iter().map(|constant| (&*constant.name, constant.number)).collect();
        let reader_names: HashMap<_, _> =
            reader.constants.iter().rev().map(|constant| (constant.number, &*constant.name)).collect();

        // With `allow_alias`, a number keeps its meaning as long as it keeps one of its names.
        let kept =
            writer.constants.iter().filter(|constant| reader_numbers.get(&*constant.name) == Some(&constant.number));
        let mut handled_numbers: HashSet<_> = kept.map(|constant| constant.number).collect();

        let mut losses = Vec::new();
        for constant in &writer.constants {
            let written = constant.name.as_str();
            let number = constant.number;
            match (reader_numbers.get(written), reader_names.get(&number).copied()) {
                (Some(&moved), read) if moved != number => {
                    let (after, before) = direction.arrange(moved, number);
                    losses.push(self.number_change(written, after, before, read));
                    if let (Some(read), Direction::Backward) = (read, direction) {
                        losses.push(self.number_reuse(read, written, number, "renumbered constant"));
                    }
                }
                _ if !handled_numbers.insert(number) => {}
                (_, Some(read)) => {
                    let (after, before) = direction.arrange(read, written);
                    losses.push(self.loss(LossKind::SymbolChanged, after, &[written], |name| {
                        format!("{name} has the number {number} of {before}, so {written} is read as {read}.")
                    }));
                }
                _ if direction == Direction::Forward => {
                    losses.push(self.loss(LossKind::UnknownSymbol, written, &[written], |name| {
                        format!("{name} is new, and old readers do not know its number {number}.")
                    }));
                }
                _ => {
                    if self.new.is_closed {
                        losses.push(self.loss(LossKind::SymbolReadAsDefault, written, &[written], |name| {
                            format!(
                                "{name} is removed from a closed enum, so a field with {written} is read as not set."
                            )
                        }));
                    }
                    losses.extend(self.missing_reservation(written, number, &new.reserved));
                }
            }
        }
        Ok(losses)
    }

    /// The first constant of an enum is the value of a field that is not set.
    pub(super) fn first_constant_change(self) -> Option<Cause> {
        let after = self.new.definition.as_enum()?.constants.first()?;
        let before = self.old.definition.as_enum()?.constants.first()?;
        // An open enum begins with zero, although normalizing sorts negative constants before it.
        let default = |is_closed, first| if is_closed { first } else { 0 };
        if default(self.new.is_closed, after.number) == default(self.old.is_closed, before.number)
            || after.name == before.name
        {
            return None;
        }
        Some(self.loss(LossKind::DefaultChanged, &after.name, &[], |name| {
            format!(
                "{name} replaces {} as the first constant, so a field that is not set reads differently.",
                before.name
            )
        }))
    }
}
