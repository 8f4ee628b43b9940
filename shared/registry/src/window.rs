//! Pagination of lists: cursors, offsets and limits, and the collector that fills one page.

use registrar_model::Subject;

/// The position of an entry in a list, after which the next page begins. It stays valid if the entry is deleted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cursor {
    /// The subject of the list entry after which the next page begins. In a list of referring schema ids, it stands for
    /// the id's context.
    pub subject: Subject,
    /// The position within the cursor's subject, such as a version, a draft's number or a referring schema's id. It is
    /// 0 in a list of subjects, and in the list of an id's versions.
    pub number: u32,
    /// How many entries the next page must still skip, if this page ended before it had reached the requested offset.
    pub skips: usize,
}

/// The page of a list that a request asks for, by cursor, offset and limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageRequest {
    /// The cursor after which the page begins, or `None` for the start of the list.
    pub after: Option<Cursor>,
    /// How many entries to skip after the cursor, or from the start of the list.
    pub offset: usize,
    /// The most entries to return.
    pub limit: usize,
}

/// One page of a list, with the cursor for the next.
#[derive(Clone, Debug)]
pub struct Paged<T> {
    /// The entries of this page, in the order of the list.
    pub items: Vec<T>,
    /// The cursor for the next page, or `None` if the list ends here.
    pub next: Option<Cursor>,
}

impl PageRequest {
    /// A request for the whole list as one page.
    pub const ALL: Self = Self { after: None, offset: 0, limit: usize::MAX };

    pub(crate) fn after_subject(&self) -> Option<&Subject> {
        self.after.as_ref().map(|after| &after.subject)
    }
}

/// Takes the entries of a list in order, and keeps those of the requested page. It takes one entry beyond the page, to
/// learn whether there is a next page.
pub(crate) struct PageCollector<T> {
    skips: usize,
    limit: usize,
    items: Vec<T>,
    /// The position after which the next page begins, if this page ends early. That happens when it has reached its
    /// limit of permission checks or, in a search, of work.
    pub(crate) stop: Option<(Subject, u32)>,
}

impl<T> PageCollector<T> {
    pub(crate) fn new(window: &PageRequest) -> Self {
        Self {
            skips: window.offset.saturating_add(window.after.as_ref().map_or(0, |after| after.skips)),
            stop: None,
            limit: window.limit,
            items: Vec::new(),
        }
    }

    /// Returns how many more entries the page needs, including those to skip and one that shows if a next page exists.
    pub(crate) fn wanted(&self) -> usize {
        self.skips.saturating_add(self.limit.saturating_add(1) - self.items.len())
    }

    /// Whether the next entry of the list lies before the page's offset, and so is skipped.
    pub(crate) fn is_skipping(&self) -> bool {
        self.skips > 0
    }

    /// Skips the next `count` entries of the list if all of them lie before the page's offset, and returns whether it
    /// did. The caller then need not read them.
    pub(crate) fn skips(&mut self, count: usize) -> bool {
        self.skips.checked_sub(count).map(|left| self.skips = left).is_some()
    }

    pub(crate) fn push(&mut self, item: T) {
        if !self.skips(1) && self.wanted() > 0 {
            self.items.push(item);
        }
    }

    pub(crate) fn finish(mut self, position: impl Fn(&T) -> (Subject, u32)) -> Paged<T> {
        let has_more = self.items.len() > self.limit;
        self.items.truncate(self.limit);
        let next = match self.items.last() {
            Some(last) if has_more => Some(position(last)),
            _ => self.stop,
        };
        Paged { next: next.map(|(subject, number)| Cursor { subject, number, skips: self.skips }), items: self.items }
    }
}

impl<T> Paged<T> {
    pub(crate) fn map<U>(self, change: impl FnMut(T) -> U) -> Paged<U> {
        Paged { items: self.items.into_iter().map(change).collect(), next: self.next }
    }
}
