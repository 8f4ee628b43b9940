//! Runs a program over a text, with a stack of its own and a limited number of steps.

use crate::ast::Assert;
use crate::fold::{CaseFolding, other_cases};
use crate::program::{Loop, MatchStep, Program};
use crate::set::{NamedClass, Set};

/// The value of a slot that has not been set.
const UNSET: usize = usize::MAX;

/// To copy so many slots costs a step.
const COPIED_PER_STEP: usize = 16;

/// Whether there is a match anywhere in `text`, and how many steps the search took.
pub(crate) fn search(program: &Program, text: &str, most_steps: usize) -> (bool, usize) {
    let text: Vec<char> = text.chars().collect();
    let mut matcher = Matcher { program, text: &text, slots: vec![UNSET; program.slots], steps: 0, most_steps };
    for start in 0..=text.len() {
        matcher.slots.fill(UNSET);
        matcher.steps += matcher.slots.len() / COPIED_PER_STEP;
        if matcher.run(0, start, None).is_some() {
            return (true, matcher.steps);
        }
        if matcher.steps >= most_steps {
            break;
        }
    }
    (false, matcher.steps)
}

/// Something to go back to when a match fails.
enum BacktrackPoint {
    /// Another way on: a step and a position in the text.
    Way(usize, usize),
    /// A slot and its value before.
    Slot(usize, usize),
}

struct Matcher<'a> {
    program: &'a Program,
    text: &'a [char],
    slots: Vec<usize>,
    steps: usize,
    most_steps: usize,
}

impl Matcher<'_> {
    /// Matches a block from `start`, up to `end` if that is given, and returns the end of the match.
    fn run(&mut self, block: usize, start: usize, end: Option<usize>) -> Option<usize> {
        let program = self.program;
        let steps = program.blocks.get(block)?;
        let mut choices: Vec<BacktrackPoint> = Vec::new();
        let mut step_index = 0;
        let mut position = start;

        loop {
            self.steps += 1;
            if self.steps >= self.most_steps {
                return None;
            }

            // The next step and position in the text, or `None` if this step fails and the matcher must backtrack.
            let next = match &steps[step_index] {
                MatchStep::Done if end.is_none_or(|end| end == position) => return Some(position),
                MatchStep::Done => None,
                MatchStep::Jump(to) => Some((*to, position)),
                MatchStep::Split(first, second) => {
                    choices.push(BacktrackPoint::Way(*second, position));
                    Some((*first, position))
                }
                MatchStep::Save(slot) => {
                    self.set(*slot, position, &mut choices);
                    Some((step_index + 1, position))
                }
                MatchStep::Clear(slot) => {
                    self.set(*slot, 0, &mut choices);
                    Some((step_index + 1, position))
                }
                MatchStep::Enter { counter, mark } => {
                    self.set(*counter, self.slots[*counter] + 1, &mut choices);
                    self.set(*mark, position, &mut choices);
                    Some((step_index + 1, position))
                }
                MatchStep::Loop(around) => Some((self.next_round(around, position, &mut choices), position)),
                MatchStep::Look { block, negative, behind } => {
                    let found = self.look(*block, position, *behind, &mut choices, *negative);
                    (found != *negative).then_some((step_index + 1, position))
                }
                MatchStep::Atomic(block) => {
                    let before = self.copy_slots();
                    let end = self.run(*block, position, None);
                    self.keep_undo(&before, &mut choices);
                    end.map(|end| (step_index + 1, end))
                }
                MatchStep::Char(c, fold) => {
                    let is_match = self.text.get(position).is_some_and(|other| same(*c, *other, *fold));
                    is_match.then_some((step_index + 1, position + 1))
                }
                MatchStep::Set(set, cost) => {
                    self.steps += cost;
                    let is_match = self.text.get(position).is_some_and(|c| set.contains(*c));
                    is_match.then_some((step_index + 1, position + 1))
                }
                MatchStep::Assert(assert) => self.holds(*assert, position).then_some((step_index + 1, position)),
                MatchStep::Back(group, fold) => self.repeats(*group, *fold, position).map(|end| (step_index + 1, end)),
            };

            (step_index, position) = match next {
                Some(next) => next,
                None => self.go_back(&mut choices)?,
            };
        }
    }

    fn set(&mut self, slot: usize, value: usize, choices: &mut Vec<BacktrackPoint>) {
        choices.push(BacktrackPoint::Slot(slot, self.slots[slot]));
        self.slots[slot] = value;
    }

    /// Restores the slots set since the last choice, and returns the other way on.
    fn go_back(&mut self, choices: &mut Vec<BacktrackPoint>) -> Option<(usize, usize)> {
        loop {
            match choices.pop()? {
                BacktrackPoint::Way(at, place) => return Some((at, place)),
                BacktrackPoint::Slot(slot, value) => self.slots[slot] = value,
            }
        }
    }

    fn copy_slots(&mut self) -> Vec<usize> {
        self.steps += self.slots.len() / COPIED_PER_STEP;
        self.slots.clone()
    }

    /// The step after a round of a loop: its body or the step past it.
    fn next_round(&self, around: &Loop, place: usize, choices: &mut Vec<BacktrackPoint>) -> usize {
        let count = self.slots[around.counter];
        // A round that matched nothing is the last.
        let idle = count > around.min && self.slots[around.mark] == place;
        if count >= around.max || idle {
            return around.after;
        }
        if count < around.min {
            return around.body;
        }
        let (first, second) = if around.greedy { (around.body, around.after) } else { (around.after, around.body) };
        choices.push(BacktrackPoint::Way(second, place));
        first
    }

    fn look(
        &mut self,
        block: usize,
        place: usize,
        behind: Option<(usize, usize)>,
        choices: &mut Vec<BacktrackPoint>,
        negative: bool,
    ) -> bool {
        let before = self.copy_slots();
        let found = match behind {
            None => self.run(block, place, None).is_some(),
            Some((min, max)) => {
                (min..=max.min(place)).any(|length| self.run(block, place - length, Some(place)).is_some())
            }
        };
        if negative || !found {
            self.slots = before;
        } else {
            self.keep_undo(&before, choices);
        }
        found
    }

    /// Adds the changes of slots since `before` to those that going back restores.
    fn keep_undo(&self, before: &[usize], choices: &mut Vec<BacktrackPoint>) {
        for (slot, (old, new)) in before.iter().zip(&self.slots).enumerate() {
            if old != new {
                choices.push(BacktrackPoint::Slot(slot, *old));
            }
        }
    }

    fn repeats(&self, group: usize, fold: CaseFolding, place: usize) -> Option<usize> {
        let start = *self.slots.get(2 * group)?;
        let end = *self.slots.get(2 * group + 1)?;
        let captured = self.text.get(start..end)?;
        let here = self.text.get(place..place + captured.len())?;
        captured.iter().zip(here).all(|(left, right)| same(*left, *right, fold)).then_some(place + captured.len())
    }

    fn holds(&self, assert: Assert, place: usize) -> bool {
        let length = self.text.len();
        let terminator = |c: &char| Set::Named(NamedClass::Terminator).contains(*c);
        let before = place.checked_sub(1).and_then(|index| self.text.get(index));
        let here = self.text.get(place);
        let in_line_break = before == Some(&'\r') && here == Some(&'\n');
        match assert {
            Assert::Start => place == 0,
            Assert::End => place == length,
            Assert::LineStart => place == 0 || (place < length && before.is_some_and(terminator) && !in_line_break),
            Assert::LineEnd => place == length || (here.is_some_and(terminator) && !in_line_break),
            Assert::LastLineEnd => {
                let line_break = &self.text[place.min(length)..];
                let ends = matches!(line_break, []) || matches!(line_break, [c] if terminator(c));
                (ends && !in_line_break) || line_break == ['\r', '\n']
            }
            Assert::WordBoundary => is_word(before) != is_word(here),
            Assert::NoWordBoundary => is_word(before) == is_word(here),
        }
    }
}

fn is_word(c: Option<&char>) -> bool {
    c.is_some_and(|c| c.is_alphanumeric() || *c == '_')
}

fn same(left: char, right: char, fold: CaseFolding) -> bool {
    left == right || other_cases(left, fold).contains(&right)
}
