//! The findings of a comparison, with paths that are made only for what is reported.

use super::difference_kind::JsonDifferenceKind;
use super::model::{Combined, Graph, NodeId};
use crate::difference::Difference;
use crate::difference_lists::{DifferenceEntry, DifferenceLists, List, Visit};
use crate::reported::DifferenceCollector;

/// Two nodes that are compared; neither is a reference, except for a reference to a reference.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct NodePair {
    pub(super) original: NodeId,
    pub(super) update: NodeId,
    /// Within `not` the schemas change sides: `original` is then a node of the new schema.
    pub(super) swapped: bool,
}

/// One step of a path: words, and a name or a number.
#[derive(Clone, Copy, Debug)]
pub(super) enum PathStep<'a> {
    Here,
    Word(&'static str),
    Name(&'static str, &'a str),
    Index(&'static str, usize),
}

/// How many entries are remembered; beyond them one of each list, for the verdict.
const MAX_REMEMBERED: usize = 500_000;

/// An entry of the list of a pair.
pub(super) type FindingEntry<'a> = DifferenceEntry<JsonDifferenceKind, PathStep<'a>>;

/// Everything found so far.
pub(super) struct Findings<'a> {
    lists: DifferenceLists<JsonDifferenceKind, PathStep<'a>>,
}

impl<'a> Findings<'a> {
    pub(super) fn new() -> Self {
        Self { lists: DifferenceLists::new() }
    }

    pub(super) fn keep(&mut self, mut entries: Vec<FindingEntry<'a>>) -> List {
        if self.lists.entries() > MAX_REMEMBERED {
            entries.truncate(1);
            entries.shrink_to_fit();
        }
        self.lists.keep(entries)
    }

    /// All differences of a list in order, up to the limits.
    pub(super) fn report(&self, list: List) -> Vec<Difference> {
        let mut reported = DifferenceCollector::default();
        let mut path = Path::default();
        let mut starts = Vec::new();
        self.lists.walk(list, |visit| {
            match visit {
                Visit::Enter(step) => starts.push(path.push(*step)),
                Visit::Leave => path.cut(starts.pop().unwrap_or_default()),
                Visit::Difference(kind, step) => {
                    let start = path.push(*step);
                    reported.add(Difference::at(*kind, path.print()), path.text.len());
                    path.cut(start);
                }
            }
            !reported.is_full()
        });
        reported.into_vec()
    }
}

/// A path under construction.
#[derive(Default)]
struct Path {
    text: String,
}

impl Path {
    /// Adds a step and returns where to [`cut`](Self::cut) it off again.
    fn push(&mut self, step: PathStep<'_>) -> usize {
        let start = self.text.len();
        match step {
            PathStep::Here => {}
            PathStep::Word(word) => self.text.extend(["/", word]),
            PathStep::Name(word, name) => self.text.extend(["/", word, "/", name]),
            PathStep::Index(word, index) => self.text.extend(["/", word, "/", &index.to_string()]),
        }
        start
    }

    fn cut(&mut self, start: usize) {
        self.text.truncate(start);
    }

    fn print(&self) -> String {
        if self.text.is_empty() { "#/".to_owned() } else { format!("#{}", self.text) }
    }
}

/// The step to a branch in a path.
pub(super) fn branch_step(combined: &Combined, index: usize) -> PathStep<'static> {
    PathStep::Index(combined.criterion.word(), index)
}

/// The graphs of the two schemas.
pub(super) struct Graphs<'a> {
    pub(super) original: &'a Graph,
    pub(super) update: &'a Graph,
}

impl<'a> Graphs<'a> {
    /// The graphs of the two sides of a pair.
    pub(super) fn sides(&self, swapped: bool) -> (&'a Graph, &'a Graph) {
        if swapped { (self.update, self.original) } else { (self.original, self.update) }
    }
}
