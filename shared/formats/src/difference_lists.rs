//! Stores the differences that a compatibility check finds, in one list for each pair of types. A pair that is reached
//! by many paths is stored once, and a path's text is built only for a difference that is reported.

/// A handle to the differences between one pair of types, which are stored in [`DifferenceLists`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct List(Option<usize>);

impl List {
    /// The empty list, for a pair of types that have no differences.
    pub(crate) const EMPTY: Self = Self(None);
}

/// An entry in the list of differences between two types: one difference of those types themselves, or the whole list
/// of two types nested in them. `S` is the step that the entry adds to the path.
#[derive(Clone, Copy, Debug)]
pub(crate) enum DifferenceEntry<D, S> {
    Own(D, S),
    Below(List, S),
}

/// The differences that a comparison has found, as one list for each pair of types that differ.
pub(crate) struct DifferenceLists<D, S> {
    lists: Vec<Vec<DifferenceEntry<D, S>>>,
    entries: usize,
}

/// What [`DifferenceLists::walk`] passes to its callback: a difference, or the start or end of a nested list.
pub(crate) enum Visit<'l, D, S> {
    Difference(&'l D, &'l S),
    /// The walk enters the differences of a nested pair of types, which this step of the path leads to.
    Enter(&'l S),
    /// The walk has reached the end of a list of differences. This also comes for the outermost list, which has no
    /// `Enter`.
    Leave,
}

impl<D, S> DifferenceLists<D, S> {
    pub(crate) fn new() -> Self {
        Self { lists: Vec::new(), entries: 0 }
    }

    /// Returns the total number of entries in all stored lists of differences, as a measure of memory.
    pub(crate) fn entries(&self) -> usize {
        self.entries
    }

    pub(crate) fn keep(&mut self, entries: Vec<DifferenceEntry<D, S>>) -> List {
        if entries.is_empty() {
            return List::EMPTY;
        }
        self.entries += entries.len();
        self.lists.push(entries);
        List(Some(self.lists.len() - 1))
    }

    /// Passes the differences in `list` to `visit` in order, including those of nested types. It stops early if `visit`
    /// returns false for a difference or for the start of a nested list.
    pub(crate) fn walk(&self, list: List, mut visit: impl FnMut(Visit<'_, D, S>) -> bool) {
        let mut stack: Vec<(usize, usize)> = list.0.into_iter().map(|list| (list, 0)).collect();
        while let Some((list, next)) = stack.last_mut() {
            let Some(entry) = self.lists[*list].get(*next) else {
                stack.pop();
                visit(Visit::Leave);
                continue;
            };
            *next += 1;
            let goes_on = match entry {
                DifferenceEntry::Below(List(None), _) => true,
                DifferenceEntry::Below(List(Some(below)), step) => {
                    stack.push((*below, 0));
                    visit(Visit::Enter(step))
                }
                DifferenceEntry::Own(difference, step) => visit(Visit::Difference(difference, step)),
            };
            if !goes_on {
                return;
            }
        }
    }
}
