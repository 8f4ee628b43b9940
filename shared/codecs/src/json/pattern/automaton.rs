//! A pattern as an automaton over characters, whose search counts its steps.
//!
//! The `regex` crate works on bytes, so each repetition of a class such as `\p{L}` takes 60 KB there, and it cannot end
//! a search early. Here a class is kept once, and a repetition takes two states.

use crate::json::metered::step;
use regex_automata::util::look::{Look, LookMatcher};
use regex_syntax::hir::{Class, ClassUnicode, Hir, HirKind, Repetition};
use std::collections::HashMap;
use std::sync::Arc;

/// A visit of a state counts as so many bytes of text.
const BYTES_PER_VISIT: usize = 4;
const MATCH: usize = 0;

/// Each number is the position of a following state.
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
    /// The memory of the automaton and of a search.
    pub(super) bytes: usize,
}

impl Automaton {
    /// `None` if it needs more than `most` bytes.
    pub(super) fn new(pattern: &Hir, most: usize) -> Option<Self> {
        let mut builder = Builder { states: vec![State::Match], classes: HashMap::new(), left: most };
        let start = builder.before(pattern, MATCH)?;
        let is_anchored = pattern.properties().look_set_prefix().contains(regex_syntax::hir::Look::Start);
        Some(Self { states: builder.states, start, is_anchored, bytes: most - builder.left })
    }

    pub(super) fn size(&self) -> usize {
        self.states.len()
    }

    /// Whether there is a match anywhere in the text. All ways are followed side by side, so none is tried twice.
    pub(super) fn is_in(&self, text: &str) -> bool {
        step(self.states.len());
        // For each state, one more than the offset at which it was visited last.
        let mut visited = vec![0; self.states.len()];
        let mut open = Vec::new();
        let mut following = Vec::new();
        let mut visits = 0;
        let looks = LookMatcher::new();

        let letters = text.char_indices().map(|(at, letter)| (at, Some(letter)));
        for (at, letter) in letters.chain([(text.len(), None)]) {
            std::mem::swap(&mut open, &mut following);
            if at == 0 || !self.is_anchored {
                open.push(self.start);
            }
            if open.is_empty() {
                break;
            }

            while let Some(state) = open.pop() {
                visits += 1;
                if visits == 256 {
                    step(std::mem::take(&mut visits) * BYTES_PER_VISIT);
                }
                if std::mem::replace(&mut visited[state], at + 1) == at + 1 {
                    continue;
                }

                match &self.states[state] {
                    State::Match => return true,
                    State::Letter(own, next) if letter == Some(*own) => following.push(*next),
                    State::Class(class, next) if letter.is_some_and(|one| has(class, one)) => following.push(*next),
                    State::Look(look, next) if looks.matches(*look, text.as_bytes(), at) => open.push(*next),
                    State::Either(one, other) => open.extend([*one, *other]),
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

/// Builds from the end of a pattern to its start. Each method returns `None` if the bytes are used up.
struct Builder {
    states: Vec<State>,
    /// By their address in the pattern, which all repetitions share.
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

    /// Returns the state that matches `part` and then goes on at `next`. The parser bounds the depth.
    fn before(&mut self, part: &Hir, next: usize) -> Option<usize> {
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
            HirKind::Capture(group) => self.before(&group.sub, next),
            HirKind::Concat(parts) => parts.iter().rev().try_fold(next, |next, part| self.before(part, next)),
            HirKind::Alternation(branches) => {
                let (first, others) = branches.split_first()?;
                let first = self.before(first, next)?;
                others.iter().try_fold(first, |earlier, branch| {
                    let branch = self.before(branch, next)?;
                    self.add(State::Either(earlier, branch))
                })
            }
        }
    }

    fn repetition(&mut self, Repetition { min, max, sub, .. }: &Repetition, next: usize) -> Option<usize> {
        let optional = if let Some(max) = max {
            (*min..*max).try_fold(next, |further, _| {
                let once = self.before(sub, further)?;
                self.add(State::Either(once, next))
            })?
        } else {
            let again = self.add(State::Match)?;
            self.states[again] = State::Either(self.before(sub, again)?, next);
            again
        };
        (0..*min).try_fold(optional, |next, _| self.before(sub, next))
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
