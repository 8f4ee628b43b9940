//! The bound on the candidates of a list that custom policies judge one by one.

use crate::{PageRequest, Registry};
use registrar_model::Subject;
use std::time::Duration;

/// How many candidates a page looks at before it may end.
pub(super) const CANDIDATES: usize = 1_000;
/// The time for the rest of the page and the response.
const RESERVE: Duration = Duration::from_secs(5);

/// Judges the candidates of one page, and counts them.
pub(crate) struct PolicyFilter<'a> {
    registry: &'a Registry,
    /// How many more it judges; `None` without custom policies.
    left: Option<usize>,
    /// Whether the client has shown that it follows cursors.
    continues: bool,
}

impl<'a> PolicyFilter<'a> {
    pub(crate) async fn new(registry: &'a Registry, window: &PageRequest) -> Self {
        let left = registry.enforced().and_then(|permissions| permissions.own.as_ref()).map(|_| CANDIDATES);
        if left.is_some() {
            registry.admit_browsing().await;
        }
        Self { registry, left, continues: window.after.is_some() }
    }

    /// How many candidates to read at first, for a page that takes `wanted`.
    pub(crate) fn expected(&self, wanted: usize) -> usize {
        self.left.map_or(wanted, |left| left.min(wanted))
    }

    /// Whether the caller sees a candidate.
    pub(crate) fn passes(&mut self, subject: &Subject) -> bool {
        self.left = self.left.map(|left| left.saturating_sub(1));
        if self.is_spent() && !self.continues && self.registry.store.time_left() >= RESERVE {
            self.left = Some(CANDIDATES);
        }
        self.registry.sees(subject)
    }

    /// Whether the page ends after the last candidate.
    pub(crate) fn is_spent(&self) -> bool {
        self.left == Some(0)
    }
}
