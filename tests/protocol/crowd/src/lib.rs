//! Many writers at once over a model of DynamoDB (`docs/internals/verification.md#contention`).
//!
//! [`ModelTable`] adds latency, conflicts and throttling to a table. A [`Crowd`] runs processes over it, and a [`Report`] has
//! their figures. Everything runs on one thread in the time of a paused tokio runtime, so a seed decides every figure.

#![expect(
    clippy::unwrap_used,
    clippy::missing_panics_doc,
    reason = "only tests depend on this crate, and they fail by panicking"
)]

mod capacity;
mod counts;
mod crowd;
mod fleet;
mod readers;
mod report;
mod table;

pub use counts::Counts;
pub use crowd::{Answer, Crowd, DEADLINE, Process, paused_runtime};
pub use fleet::{Fleet, FleetReport, Work};
pub use report::Report;
pub use table::{Assumptions, ModelTable};
