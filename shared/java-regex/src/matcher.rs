//! Runs a compiled regular expression over a text, with a backtracking stack of its own and a limited number of steps.

use crate::ast::Assert;
use crate::fold::{CaseFolding, other_cases};
use crate::program::{Loop, MatchStep, Program};
use crate::set::{NamedClass, Set};

/// The initial value of the matcher's slots, which hold the bounds of capturing groups and the state of repetitions.
const UNSET: usize = usize::MAX;

/// Copying or resetting this many of the matcher's saved positions and counters counts as one instruction towards the
/// work limit of a search.
const COPIED_PER_STEP: usize = 16;

/// Returns whether a match was found anywhere in `text`, and the work done in steps, which are about one instruction
/// each. The search gives up without a match once it reaches `max_steps`.
pub(crate) fn search(program: &Program, text: &str, max_steps: usize) -> (bool, usize) {
    let text: Vec<char> = text.chars().collect();
    let mut matcher = Matcher { program, text: &text, slots: vec![UNSET; program.slots], steps_taken: 0, max_steps };
    for start in 0..=text.len() {
        matcher.slots.fill(UNSET);
        matcher.steps_taken += matcher.slots.len() / COPIED_PER_STEP;
        if matcher.run(0, start, None).is_some() {
            return (true, matcher.steps_taken);
        }
        if matcher.steps_taken >= max_steps {
            break;
        }
    }
    (false, matcher.steps_taken)
}

/// An entry of the backtracking stack: an alternative to try, or a change to undo, when a match fails.
enum BacktrackPoint {
    /// An alternative that has not been tried yet: the instruction index and the text position at which to resume.
    Alternative(usize, usize),
    /// A change to undo when the matcher backtracks: the index of a slot (a group's bound, or a repetition's state)
    /// that was overwritten, and its previous value.
    Slot(usize, usize),
}

struct Matcher<'a> {
    program: &'a Program,
    text: &'a [char],
    slots: Vec<usize>,
    steps_taken: usize,
    max_steps: usize,
}

impl Matcher<'_> {
    /// Runs one block of the compiled pattern from the position `start` of the text, with backtracking. If
    /// `required_end` is given, the match must end there.
    ///
    /// Returns the end of the match, or `None` if there is no match or the limit of steps is reached.
    fn run(&mut self, block: usize, start: usize, required_end: Option<usize>) -> Option<usize> {
        let program = self.program;
        let steps = program.blocks.get(block)?;
        let mut backtrack_stack: Vec<BacktrackPoint> = Vec::new();
        let mut step_index = 0;
        let mut position = start;

        loop {
            self.steps_taken += 1;
            if self.steps_taken >= self.max_steps {
                return None;
            }

            // The next step and position in the text, or `None` if this step fails and the matcher must backtrack.
            let next = match &steps[step_index] {
                MatchStep::Done if required_end.is_none_or(|end| end == position) => return Some(position),
                MatchStep::Done => None,
                MatchStep::Jump(target) => Some((*target, position)),
                MatchStep::Split(first, second) => {
                    backtrack_stack.push(BacktrackPoint::Alternative(*second, position));
                    Some((*first, position))
                }
                MatchStep::Save(slot) => {
                    self.set_slot(*slot, position, &mut backtrack_stack);
                    Some((step_index + 1, position))
                }
                MatchStep::Clear(slot) => {
                    self.set_slot(*slot, 0, &mut backtrack_stack);
                    Some((step_index + 1, position))
                }
                MatchStep::Enter { counter, mark } => {
                    self.set_slot(*counter, self.slots[*counter] + 1, &mut backtrack_stack);
                    self.set_slot(*mark, position, &mut backtrack_stack);
                    Some((step_index + 1, position))
                }
                MatchStep::Loop(repetition) => {
                    Some((self.next_round(repetition, position, &mut backtrack_stack), position))
                }
                MatchStep::Look { block, negative, behind } => {
                    let is_match = self.matches_lookaround(*block, position, *behind, &mut backtrack_stack, *negative);
                    (is_match != *negative).then_some((step_index + 1, position))
                }
                MatchStep::Atomic(block) => {
                    let saved_slots = self.copy_slots();
                    let end = self.run(*block, position, None);
                    self.record_slot_changes(&saved_slots, &mut backtrack_stack);
                    end.map(|end| (step_index + 1, end))
                }
                MatchStep::Char(c, fold) => {
                    let is_match = self.text.get(position).is_some_and(|actual| same(*c, *actual, *fold));
                    is_match.then_some((step_index + 1, position + 1))
                }
                MatchStep::Set(set, cost) => {
                    self.steps_taken += cost;
                    let is_match = self.text.get(position).is_some_and(|c| set.contains(*c));
                    is_match.then_some((step_index + 1, position + 1))
                }
                MatchStep::Assert(assert) => self.holds(*assert, position).then_some((step_index + 1, position)),
                MatchStep::Back(group, fold) => {
                    self.match_back_reference(*group, *fold, position).map(|end| (step_index + 1, end))
                }
            };

            (step_index, position) = match next {
                Some(next) => next,
                None => self.backtrack(&mut backtrack_stack)?,
            };
        }
    }

    fn set_slot(&mut self, slot: usize, value: usize, backtrack_stack: &mut Vec<BacktrackPoint>) {
        backtrack_stack.push(BacktrackPoint::Slot(slot, self.slots[slot]));
        self.slots[slot] = value;
    }

    /// Backtracks to the latest untried alternative, and restores the slots that were set since. Returns its
    /// instruction index and text position, or `None` if no alternative is left.
    fn backtrack(&mut self, backtrack_stack: &mut Vec<BacktrackPoint>) -> Option<(usize, usize)> {
        loop {
            match backtrack_stack.pop()? {
                BacktrackPoint::Alternative(at, position) => return Some((at, position)),
                BacktrackPoint::Slot(slot, value) => self.slots[slot] = value,
            }
        }
    }

    fn copy_slots(&mut self) -> Vec<usize> {
        self.steps_taken += self.slots.len() / COPIED_PER_STEP;
        self.slots.clone()
    }

    /// Decides whether a repetition runs its body again or ends, and returns the index of the next instruction. If both
    /// are allowed, the other choice is pushed on the backtracking stack.
    fn next_round(&self, repetition: &Loop, position: usize, backtrack_stack: &mut Vec<BacktrackPoint>) -> usize {
        let count = self.slots[repetition.counter];
        // A round that matched nothing is the last.
        let idle = count > repetition.min && self.slots[repetition.mark] == position;
        if count >= repetition.max || idle {
            return repetition.after;
        }
        if count < repetition.min {
            return repetition.body;
        }
        let (first, second) =
            if repetition.greedy { (repetition.body, repetition.after) } else { (repetition.after, repetition.body) };
        backtrack_stack.push(BacktrackPoint::Alternative(second, position));
        first
    }

    fn matches_lookaround(
        &mut self,
        block: usize,
        position: usize,
        behind: Option<(usize, usize)>,
        backtrack_stack: &mut Vec<BacktrackPoint>,
        negative: bool,
    ) -> bool {
        let before = self.copy_slots();
        let found = match behind {
            None => self.run(block, position, None).is_some(),
            Some((min, max)) => {
                (min..=max.min(position)).any(|length| self.run(block, position - length, Some(position)).is_some())
            }
        };
        if negative || !found {
            self.slots = before;
        } else {
            self.record_slot_changes(&before, backtrack_stack);
        }
        found
    }

    /// Pushes onto the backtracking stack the old value of each slot (a group's bound, or a repetition's state) that
    /// differs from the snapshot `before`, so that backtracking restores it.
    fn record_slot_changes(&self, before: &[usize], backtrack_stack: &mut Vec<BacktrackPoint>) {
        for (slot, (old, new)) in before.iter().zip(&self.slots).enumerate() {
            if old != new {
                backtrack_stack.push(BacktrackPoint::Slot(slot, *old));
            }
        }
    }

    fn match_back_reference(&self, group: usize, fold: CaseFolding, position: usize) -> Option<usize> {
        let start = *self.slots.get(2 * group)?;
        let end = *self.slots.get(2 * group + 1)?;
        let captured = self.text.get(start..end)?;
        let here = self.text.get(position..position + captured.len())?;
        captured.iter().zip(here).all(|(left, right)| same(*left, *right, fold)).then_some(position + captured.len())
    }

    fn holds(&self, assert: Assert, position: usize) -> bool {
        let length = self.text.len();
        let terminator = |c: &char| Set::Named(NamedClass::Terminator).contains(*c);
        let before = position.checked_sub(1).and_then(|index| self.text.get(index));
        let here = self.text.get(position);
        let in_line_break = before == Some(&'\r') && here == Some(&'\n');
        match assert {
            Assert::Start => position == 0,
            Assert::End => position == length,
            Assert::LineStart => {
                position == 0 || (position < length && before.is_some_and(terminator) && !in_line_break)
            }
            Assert::LineEnd => position == length || (here.is_some_and(terminator) && !in_line_break),
            Assert::LastLineEnd => {
                let line_break = &self.text[position.min(length)..];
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
