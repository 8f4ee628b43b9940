//! The `doctor` check that sends many reads at once, as a fleet of clients does at start-up, and names the limit that
//! refuses them.

use super::causes::refused;
use super::probe::{DoctorClient, millis};
use super::reading::cheapest;
use super::report::{CheckOutcome, DoctorReport, Problem};
use bytes::Bytes;
use futures_util::future::join_all;
use http::Response;
use registrar_client::RegistryClient;
use serde_json::Value;
use std::collections::BTreeMap;
use std::time::Instant;

const GATEWAY: &str = "the gateway: its rate or burst limit; on AWS, raise ThrottlingRate and ThrottlingBurst";
const CONCURRENCY: &str = "Lambda's concurrency: the account's quota, which may be 10 in a new account, or the reserved concurrency of \
     the function; outside AWS, the connections that a proxy allows";
const CONNECTIONS: &str =
    "the connections: this machine (ulimit -n), a firewall or REGISTRAR_MAX_CONNECTIONS limits their number";

pub(crate) struct Burst {
    /// The client that sends the burst of reads. It makes no retries.
    pub(crate) client: RegistryClient,
    pub(crate) count: u16,
}

impl Burst {
    /// Sends `count` reads at once. If any fail, it reports one failure for each likely cause, such as the gateway's
    /// rate limit.
    pub(super) async fn check(&self, report: &mut DoctorReport) {
        let began = Instant::now();
        let mut by_cause = BTreeMap::new();
        for problem in join_all((0..self.count).map(|_| self.read())).await.into_iter().filter_map(Result::err) {
            by_cause.entry(problem.cause).or_insert((0, problem)).0 += 1;
        }
        if by_cause.is_empty() {
            let detail = format!("{} reads at once were served in {}", self.count, millis(began.elapsed()));
            report.note("burst", CheckOutcome::Passed(detail));
        }
        for (failed, first) in by_cause.into_values() {
            let seen = format!("{failed} of {} reads failed: {}", self.count, first.seen);
            report.note("burst", CheckOutcome::Failed(Problem { seen, ..first }));
        }
    }

    async fn read(&self) -> Result<(), Problem> {
        let response = DoctorClient::new(&self.client).respond(&cheapest()).await;
        let response = response.map_err(|problem| Problem { cause: CONNECTIONS, ..problem })?;
        if response.status().is_success() {
            return Ok(());
        }
        let problem = refused(&response);
        if problem.body.is_some() && response.headers().contains_key("x-request-id") {
            return Err(problem);
        }
        Err(Problem { cause: limit_of_front(&response).unwrap_or(problem.cause), ..problem })
    }
}

/// Names the limit of the gateway or of Lambda that an error response points to. Single reads have just succeeded, so
/// such an error is caused by the load.
fn limit_of_front(response: &Response<Bytes>) -> Option<&'static str> {
    let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    match response.status().as_u16() {
        // A function URL passes on Lambda's own error, which has this member.
        429 if body["Reason"].is_string() => Some(CONCURRENCY),
        429 => Some(GATEWAY),
        500 | 502 | 503 => Some(CONCURRENCY),
        _ => None,
    }
}
