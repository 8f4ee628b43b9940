//! The `doctor` check that a registration appears in the change feed, and that each webhook catches up with it.

use super::function::StackFunction;
use super::probe::DoctorClient;
use super::report::{CheckOutcome, DoctorReport, Problem};
use registrar_api::{ErrorCode, Webhook};
use registrar_client::calls;
use std::time::Duration;
use tokio::time::{Instant, sleep};

pub(super) const PAUSE: Duration = Duration::from_millis(250);
const NO_WORKER: &str = "the function for changes: the table's stream does not invoke it, it cannot start, or its role may not write; see its log";

/// Returns the cursor at the current end of the registry's change feed, or `None` if it has no feed or the feed is off.
pub(super) async fn end(probe: &DoctorClient<'_>) -> Result<Option<String>, Problem> {
    match probe.optional(calls::changes(Some("now"))).await {
        Err(problem) if problem.code() == Some(ErrorCode::FeedOff) => Ok(None),
        page => Ok(page?.map(|page| page.cursor)),
    }
}

/// Checks that a change of `subject` appears in the feed after `cursor`, and then that the webhooks catch up. Each of
/// the two waits takes at most `patience`.
pub(super) async fn check(
    probe: &DoctorClient<'_>,
    cursor: String,
    subject: &str,
    patience: Duration,
    report: &mut DoctorReport,
) {
    if report.add("feed", arrival(probe, cursor, subject, patience).await)
        && let Some(result) = webhooks(probe, patience).await.transpose()
    {
        report.add("webhooks", result);
    }
}

async fn arrival(
    probe: &DoctorClient<'_>,
    mut cursor: String,
    subject: &str,
    patience: Duration,
) -> Result<CheckOutcome, Problem> {
    let began = Instant::now();
    loop {
        let page = probe.call(calls::changes(Some(&cursor)).with("limit", 1_000)).await?;
        if page.changes.iter().any(|change| change.subject.as_deref() == Some(subject)) {
            return Ok(CheckOutcome::Passed("a registration has arrived in the feed".to_owned()));
        }
        if began.elapsed() >= patience {
            let seen = format!("a registration is not in the feed after {patience:?}");
            return Err(Problem::wrong(seen, NO_WORKER).in_function(StackFunction::Changes));
        }
        cursor = page.cursor;
        sleep(PAUSE).await;
    }
}

/// Waits for all webhooks to reach the end of the feed, and warns of those that fail or stay behind. Returns `None` if
/// there are no webhooks. The warning has only their names, because the address of a receiver may be a secret.
async fn webhooks(probe: &DoctorClient<'_>, patience: Duration) -> Result<Option<CheckOutcome>, Problem> {
    let began = Instant::now();
    loop {
        let all = match probe.call(calls::webhooks()).await {
            Err(problem) if problem.error().is_denied() => {
                return Ok(Some(CheckOutcome::LeftOut("the principal may not list them".to_owned())));
            }
            all => all?,
        };
        let has_failed = |webhook: &Webhook| webhook.last_failure > webhook.last_success;
        let behind: Vec<_> = all.iter().filter(|webhook| webhook.lag > 0 || has_failed(webhook)).collect();
        if behind.is_empty() {
            return Ok(
                (!all.is_empty()).then(|| CheckOutcome::Passed("each has reached the end of the feed".to_owned()))
            );
        }
        if began.elapsed() >= patience || behind.iter().copied().all(has_failed) {
            let names = behind.iter().map(|webhook| webhook.name.as_str()).collect::<Vec<_>>().join(", ");
            return Ok(Some(CheckOutcome::Warning(format!(
                "failing or behind: {names}; `registrar webhooks list` says why"
            ))));
        }
        sleep(PAUSE).await;
    }
}
