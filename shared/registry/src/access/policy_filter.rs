//! Filters a list of subjects by the caller's permissions, and limits how many subjects of one page are evaluated
//! against custom policies.

use crate::{PageRequest, Registry};
use registrar_model::Subject;
use std::time::Duration;

/// How many entries of a list are checked against the caller's permissions before a page may end early.
pub(super) const CANDIDATES: usize = 1_000;
/// The time that a request must have left for its page to check another `CANDIDATES` entries and still respond.
const RESERVE: Duration = Duration::from_secs(5);

/// Decides which subjects of a list's page the caller may see, and limits how many of them custom policies evaluate.
pub(crate) struct PolicyFilter<'a> {
    registry: &'a Registry,
    /// How many more subjects this page of a list may check against the caller's permissions. It is `None`, for no
    /// limit, unless custom policies are enforced.
    left: Option<usize>,
    /// Whether the request has a cursor, which shows that the client will ask for the next page if this one ends early.
    continues: bool,
}

impl<'a> PolicyFilter<'a> {
    pub(crate) async fn new(registry: &'a Registry, window: &PageRequest) -> Self {
        Self::resumed(registry, window.after.is_some()).await
    }

    /// Creates the filter for one page of a list. `continues` says whether the request has a cursor.
    pub(crate) async fn resumed(registry: &'a Registry, continues: bool) -> Self {
        let left = registry.enforced().and_then(|permissions| permissions.own.as_ref()).map(|_| CANDIDATES);
        if left.is_some() {
            registry.admit_browsing().await;
        }
        Self { registry, left, continues }
    }

    /// Returns how many subjects to read at first: `wanted`, or fewer if this page may not check that many.
    pub(crate) fn expected(&self, wanted: usize) -> usize {
        self.left.map_or(wanted, |left| left.min(wanted))
    }

    /// Returns whether the caller may see `subject` in a list, and counts this check against the page's limit.
    pub(crate) fn passes(&mut self, subject: &Subject) -> bool {
        self.left = self.left.map(|left| left.saturating_sub(1));
        if self.is_spent() && !self.continues && self.registry.store.time_left() >= RESERVE {
            self.left = Some(CANDIDATES);
        }
        self.registry.sees(subject)
    }

    /// Whether the page has checked as many subjects as it may, and so must end.
    pub(crate) fn is_spent(&self) -> bool {
        self.left == Some(0)
    }
}
