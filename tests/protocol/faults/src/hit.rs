//! What can happen to a call.

use registrar_harness::{Fault, Point, TestTable};
use registrar_store::table::Operation;

/// An event at a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hit {
    /// The call fails once.
    Once(Fault),
    /// The call and all calls after it fail, until the client has its answer.
    Outage(Fault),
    /// The process dies during the call.
    Death(Point),
}

impl Hit {
    /// Every event that can happen to a kind of table, in the order of the matrix.
    pub fn all(table: TestTable) -> Vec<Self> {
        let errors = [Fault::Busy, Fault::Throttled, Fault::TimeoutBefore, Fault::TimeoutAfter, Fault::InternalError];
        let outages = errors.into_iter().chain([Fault::Unprocessed, Fault::EmptyPage]);
        // No operation creates a table; `store::start` in the harness tests the start.
        let once = Fault::all().filter(|fault| *fault != Fault::NotSeenYet).map(Self::Once);
        let can_happen =
            |hit: &Self| matches!(hit, Self::Once(fault) | Self::Outage(fault) if fault.can_happen_to(table));
        let deaths = [Point::Before, Point::After].map(Self::Death);
        once.chain(outages.map(Self::Outage)).filter(can_happen).chain(deaths).collect()
    }

    /// The head of its column.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Once(Fault::Failed) => "failed",
            Self::Once(Fault::Busy) => "busy",
            Self::Outage(Fault::Busy) => "all-busy",
            Self::Once(Fault::Refused) => "refused",
            Self::Once(Fault::InternalError) => "500",
            Self::Once(Fault::InternalErrorAfter) => "500-done",
            Self::Once(Fault::Throttled) => "throttled",
            Self::Once(Fault::CancelledForLoad) => "cancelled",
            Self::Once(Fault::Conflict) => "conflict",
            Self::Once(Fault::TimeoutBefore) => "lost",
            Self::Once(Fault::TimeoutAfter) => "lost-done",
            Self::Outage(Fault::Throttled) => "all-throttled",
            Self::Outage(Fault::TimeoutAfter) => "all-lost-done",
            Self::Once(Fault::HalfUnprocessed) => "partial",
            Self::Once(Fault::Unprocessed) => "unprocessed",
            Self::Once(Fault::ShortPage) => "short-page",
            Self::Once(Fault::EmptyPage) => "empty-page",
            Self::Once(Fault::NotSeenYet) => "not-seen",
            Self::Once(Fault::Overtaken) => "overtaken",
            Self::Once(Fault::Silence | Fault::Stall) => "silent",
            Self::Outage(Fault::InternalError) => "all-500",
            Self::Outage(Fault::Unprocessed) => "all-unprocessed",
            Self::Outage(Fault::EmptyPage) => "all-empty-page",
            Self::Outage(_) => "all-lost",
            Self::Death(Point::Before) => "death",
            Self::Death(Point::After) => "death-done",
        }
    }

    /// Whether it can happen to such a call.
    pub fn can_strike(self, call: Operation) -> bool {
        match self {
            Self::Once(fault) | Self::Outage(fault) => fault.can_hit(call),
            Self::Death(Point::Before) => true,
            Self::Death(Point::After) => Fault::TimeoutAfter.can_hit(call),
        }
    }

    /// Whether it only cuts a page short.
    pub const fn cuts_a_page(self) -> bool {
        matches!(self, Self::Once(Fault::ShortPage | Fault::EmptyPage) | Self::Outage(Fault::EmptyPage))
    }

    /// Whether no later call succeeds. Concurrent calls that succeed may be enough for the answer.
    pub(crate) const fn is_of_all_calls(self) -> bool {
        matches!(self, Self::Outage(fault) if !fault.is_partial())
    }

    /// Whether the operation succeeds without the client, because it tries again.
    pub(crate) const fn passes(self) -> bool {
        matches!(self, Self::Once(fault) if !fault.is_final())
    }
}
