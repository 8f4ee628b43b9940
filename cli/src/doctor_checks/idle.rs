//! The `doctor` check that reads after a pause, in which Lambda, DynamoDB or a NAT gateway may have closed the server's
//! idle connections.

use super::probe::{DoctorClient, millis};
use super::reading::cheapest;
use super::report::{CheckOutcome, Problem};
use crate::output::note;
use registrar_client::{RegistryClient, calls};
use serde::de::IgnoredAny;
use std::time::{Duration, Instant};

const DEAD_CONNECTIONS: &str = "idle connections: the server or a proxy has used one that was closed during the pause";

pub(crate) struct Idle {
    /// The client with which `doctor --idle` reads after its pause. It makes no retries, and opens no connection to the
    /// registry before the pause has ended.
    pub(crate) client: RegistryClient,
    pub(crate) pause: Duration,
}

impl Idle {
    pub(super) async fn check(&self, probe: &DoctorClient<'_>) -> Result<CheckOutcome, Problem> {
        // The server reads such a list in parallel, which fills its pool of connections.
        probe.call(calls::schemas().with("subjectPrefix", ":*:").with("limit", 20).read_as::<IgnoredAny>()).await?;
        let seconds = self.pause.as_secs();
        note(&format!("staying idle for {seconds} s"));
        tokio::time::sleep(self.pause).await;
        let began = Instant::now();
        match DoctorClient::new(&self.client).call(cheapest()).await {
            Ok(_) => {
                Ok(CheckOutcome::Passed(format!("the first read after {seconds} s took {}", millis(began.elapsed()))))
            }
            Err(problem) if problem.error().is_transient() => Err(Problem { cause: DEAD_CONNECTIONS, ..problem }),
            Err(problem) => Err(problem),
        }
    }
}
