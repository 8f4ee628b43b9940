//! The checks of `registrar doctor`. They prove from outside what no test can: that the parts of one deployment fit
//! together.

mod burst;
mod causes;
mod encodings;
mod feed;
mod formats;
mod function;
mod idle;
mod invalidation;
mod lists;
mod lookups;
mod mode;
mod probe;
mod reading;
mod refusals;
mod report;
mod sample;
mod scratch;
mod web_ui;
mod writing;

pub(crate) use reading::write_problem;

pub(crate) use burst::Burst;
pub(crate) use idle::Idle;
pub(crate) use report::{CheckOutcome, DoctorReport};

use crate::client::Destination;
use probe::DoctorClient;
use registrar_client::RegistryClient;
use std::time::Duration;

/// The options of the checks that `doctor` runs only on request: `--write`, `--idle` and `--burst`.
pub(crate) struct OptionalChecks {
    /// The address and credentials of the registry, from which `--write` opens a second client with its temporary API
    /// key.
    pub(crate) destination: Destination,
    pub(crate) may_write: bool,
    /// How long to wait for each delayed effect: a change appearing in the feed, the webhooks catching up, and a
    /// refused request being stored in the table.
    pub(crate) patience: Duration,
    pub(crate) idle: Option<Idle>,
    pub(crate) burst: Option<Burst>,
}

/// Runs the checks in the order in which they depend on each other, and leaves out those whose prerequisite has failed.
///
/// If the registry has several addresses, `addresses` has a client for each.
pub(crate) async fn run(client: &RegistryClient, addresses: &[RegistryClient], extras: OptionalChecks) -> DoctorReport {
    let probe = DoctorClient::new(client);
    let mut report = DoctorReport::default();
    if !reading::check(&probe, addresses, &mut report).await {
        report.note(
            "the other checks",
            CheckOutcome::LeftOut("they need a registry that responds and accepts the credentials".to_owned()),
        );
        return report;
    }
    if extras.may_write {
        mode::check(&probe, &mut report).await;
        Box::pin(writing::check(&probe, &extras, &mut report)).await;
    } else {
        report.note("writes", CheckOutcome::LeftOut("--write checks them in a scratch context".to_owned()));
        if let Some(idle) = &extras.idle {
            report.add("idle", idle.check(&probe).await);
        }
    }
    // Last, because it may use up what the gateway allows.
    if let Some(burst) = extras.burst {
        burst.check(&mut report).await;
    }
    report
}
