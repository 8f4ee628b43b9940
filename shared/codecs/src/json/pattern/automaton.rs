//! Matches the regular expressions of a JSON Schema with an automaton over characters (an NFA) that counts its steps,
//! so that the work can be limited.
//!
//! The `regex` crate works on bytes, so each repetition of a class such as `\p{L}` takes 60 KB there, and it cannot end
//! a search early. Here a class is kept once, and a repetition takes two states.

use crate::json::metered::step;
use regex_automata::util::look::{Look, LookMatcher};
use regex_syntax::hir::{Class, ClassUnicode, Hir, HirKind, Repetition};
use std::collections::HashMap;
use std::sync::Arc;

/// What a search is charged for visiting one state, in bytes of text, towards a validation's limit of work.
const BYTES_PER_VISIT: usize = 4;
const MATCH: usize = 0;

/// A state of a regular expression's NFA. Each number is the index of a following state.
enum State {
    Match,
    Letter(char, usize),
    Class(Arc<ClassUnicode>, usize),
    Look(Look, usize),
    Either(usize, usize),
}

pub(super) struct Automaton {
    states: Vec<State>,
    start: usize,
    is_anchored: bool,
    /// The estimated memory, in bytes, of the compiled regular expression and of one search with it.
    pub(super) bytes: usize,
}

impl Automaton {
    /// Compiles a parsed pattern. Returns `None` if the automaton needs more than `most` bytes.
    pub(super) fn new(pattern: &Hir, most: usize) -> Option<Self> {
        let mut builder = Builder { states: vec![State::Match], classes: HashMap::new(), left: most };
        let start = builder.compile(pattern, MATCH)?;
        let is_anchored = pattern.properties().look_set_prefix().contains(regex_syntax::hir::Look::Start);
        Some(Self { states: builder.states, start, is_anchored, bytes: most - builder.left })
    }

    pub(super) fn size(&self) -> usize {
        self.states.len()
    }

    /// Returns whether the pattern matches anywhere in `text`. This simulates the NFA: all states that can be reached
    /// at an offset advance together, so nothing is tried twice. `step` charges the work to the running validation.
    pub(super) fn is_in(&self, text: &str) -> bool {
        step(self.states.len());
        // For each state, one more than the offset at which it was visited last.
        let mut last_visits = vec![0; self.states.len()];
        let mut current_states = Vec::new();
        let mut next_states = Vec::new();
        let mut uncharged_visits = 0;
        let look_matcher = LookMatcher::new();

        let letters = text.char_indices().map(|(offset, letter)| (offset, Some(letter)));
        for (offset, letter) in letters.chain([(text.len(), None)]) {
            std::mem::swap(&mut current_states, &mut next_states);
            if offset == 0 || !self.is_anchored {
                current_states.push(self.start);
            }
            if current_states.is_empty() {
                break;
            }

            while let Some(state) = current_states.pop() {
                uncharged_visits += 1;
                // The work is charged in batches.
                if uncharged_visits == 256 {
                    step(std::mem::take(&mut uncharged_visits) * BYTES_PER_VISIT);
                }
                if std::mem::replace(&mut last_visits[state], offset + 1) == offset + 1 {
                    continue;
                }

                match &self.states[state] {
                    State::Match => return true,
                    State::Letter(expected, next) if letter == Some(*expected) => next_states.push(*next),
                    State::Class(class, next) if letter.is_some_and(|letter| has(class, letter)) => {
                        next_states.push(*next);
                    }
                    State::Look(look, next) if look_matcher.matches(*look, text.as_bytes(), offset) => {
                        current_states.push(*next);
                    }
                    State::Either(first, second) => current_states.extend([*first, *second]),
                    _ => {}
                }
            }
        }
        false
    }
}

fn has(class: &ClassUnicode, letter: char) -> bool {
    let ranges = class.ranges();
    ranges.get(ranges.partition_point(|range| range.end() < letter)).is_some_and(|range| range.start() <= letter)
}

/// Builds the NFA of a regular expression, from the pattern's end to its start. Its methods return `None` once the
/// memory limit is reached.
struct Builder {
    states: Vec<State>,
    /// The character classes built so far, by their address in the pattern, so that all repetitions share one copy.
    classes: HashMap<*const Class, Arc<ClassUnicode>>,
    left: usize,
}

impl Builder {
    fn spend(&mut self, bytes: usize) -> Option<()> {
        self.left.checked_sub(bytes).map(|left| self.left = left)
    }

    fn add(&mut self, state: State) -> Option<usize> {
        self.spend(2 * size_of::<State>() + 3 * size_of::<usize>())?;
        self.states.push(state);
        Some(self.states.len() - 1)
    }

    /// Adds the states that match `part` and then continue at the state `next`, and returns the first of them. So a
    /// pattern is built from its end. Returns `None` if the memory limit is reached. The parser bounds the depth.
    fn compile(&mut self, part: &Hir, next: usize) -> Option<usize> {
        // A part without a state takes time, too.
        self.spend(1)?;
        match part.kind() {
            HirKind::Empty => Some(next),
            HirKind::Literal(literal) => {
                let mut letters = str::from_utf8(&literal.0).ok()?.chars().rev();
                letters.try_fold(next, |next, letter| self.add(State::Letter(letter, next)))
            }
            HirKind::Class(class) => {
                let class = self.class(class)?;
                self.add(State::Class(class, next))
            }
            HirKind::Look(look) => self.add(State::Look(Look::from_repr(look.as_repr())?, next)),
            HirKind::Repetition(repetition) => self.repetition(repetition, next),
            HirKind::Capture(group) => self.compile(&group.sub, next),
            HirKind::Concat(parts) => parts.iter().rev().try_fold(next, |next, part| self.compile(part, next)),
            HirKind::Alternation(branches) => {
                let (first, others) = branches.split_first()?;
                let first = self.compile(first, next)?;
                others.iter().try_fold(first, |earlier, branch| {
                    let branch = self.compile(branch, next)?;
                    self.add(State::Either(earlier, branch))
                })
            }
        }
    }

    fn repetition(&mut self, Repetition { min, max, sub, .. }: &Repetition, next: usize) -> Option<usize> {
        let optional = if let Some(max) = max {
            (*min..*max).try_fold(next, |further, _| {
                let once = self.compile(sub, further)?;
                self.add(State::Either(once, next))
            })?
        } else {
            let again = self.add(State::Match)?;
            self.states[again] = State::Either(self.compile(sub, again)?, next);
            again
        };
        (0..*min).try_fold(optional, |next, _| self.compile(sub, next))
    }

    fn class(&mut self, class: &Class) -> Option<Arc<ClassUnicode>> {
        if let Some(known) = self.classes.get(&std::ptr::from_ref(class)) {
            return Some(Arc::clone(known));
        }
        let letters = Arc::new(match class {
            Class::Unicode(letters) => letters.clone(),
            Class::Bytes(ascii) => ascii.to_unicode_class()?,
        });
        self.spend(2 * size_of::<ClassUnicode>() + size_of_val(letters.ranges()))?;
        self.classes.insert(class, Arc::clone(&letters));
        Some(letters)
    }
}
