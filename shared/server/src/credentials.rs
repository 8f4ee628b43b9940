//! AWS credentials that a task renews before they expire, so that no call waits for their source or can cancel it.

use aws_credential_types::Credentials;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider, future};
use std::error::Error;
use std::time::{Duration, SystemTime};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// The wall clock is polled, because timers stand still while a machine is suspended.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const RENEWAL_MARGIN: Duration = Duration::from_mins(5);
/// Credentials without an expiry may be rotated at their source.
const ASSUMED_LIFETIME: Duration = Duration::from_mins(20);
/// Credentials that seem to have expired on arrival are tried, since this machine's clock may be wrong.
const MIN_LIFETIME: Duration = Duration::from_secs(4);
const SOURCE_TIMEOUT: Duration = Duration::from_mins(1);
/// A source that keeps failing, such as an ended SSO session, is asked ever less often.
const FAILURES_PER_SECOND_OF_PAUSE: u64 = 16;
const LONGEST_PAUSE: Duration = Duration::from_secs(10);
const EXPIRED: &str = "the AWS credentials have expired, and their source has not renewed them yet";

#[derive(Debug)]
pub(crate) struct RenewedCredentials(watch::Receiver<Loaded>);

#[derive(Debug)]
struct Loaded {
    credentials: Credentials,
    at: SystemTime,
}

impl Loaded {
    async fn from(source: &SharedCredentialsProvider) -> Result<Self, CredentialsError> {
        Ok(Self { credentials: source.provide_credentials().await?, at: SystemTime::now() })
    }

    fn end(&self) -> SystemTime {
        self.credentials.expiry().unwrap_or(self.at + ASSUMED_LIFETIME).max(self.at + MIN_LIFETIME)
    }

    fn is_valid(&self) -> bool {
        self.credentials.expiry().is_none() || SystemTime::now() < self.end()
    }

    fn is_due(&self) -> bool {
        let lifetime = self.end().duration_since(self.at).unwrap_or_default();
        SystemTime::now() + RENEWAL_MARGIN.min(lifetime / 2) >= self.end()
    }
}

impl RenewedCredentials {
    /// Loads the first credentials. The task ends when the result is dropped.
    pub(crate) async fn start(source: SharedCredentialsProvider) -> Result<Self, CredentialsError> {
        let (sender, receiver) = watch::channel(Loaded::from(&source).await?);
        tokio::spawn(keep_renewing(source, sender));
        Ok(Self(receiver))
    }

    /// Gives up before the circuit breaker opens, so that it knows the cause.
    async fn wait_for_renewal(&self) -> Result<Credentials, CredentialsError> {
        match timeout(POLL_INTERVAL, self.0.clone().wait_for(Loaded::is_valid)).await {
            Ok(Ok(loaded)) => Ok(loaded.credentials.clone()),
            _ => Err(CredentialsError::provider_error(EXPIRED)),
        }
    }
}

impl ProvideCredentials for RenewedCredentials {
    fn provide_credentials<'a>(&'a self) -> future::ProvideCredentials<'a>
    where
        Self: 'a,
    {
        let loaded = self.0.borrow();
        if loaded.is_valid() {
            future::ProvideCredentials::ready(Ok(loaded.credentials.clone()))
        } else {
            future::ProvideCredentials::new(self.wait_for_renewal())
        }
    }
}

async fn keep_renewing(source: SharedCredentialsProvider, current: watch::Sender<Loaded>) {
    let mut failures = 0_u64;
    while !current.is_closed() {
        sleep(POLL_INTERVAL).await;
        if !current.borrow().is_due() {
            continue;
        }

        let renewed = timeout(SOURCE_TIMEOUT, Loaded::from(&source)).await;
        match renewed.unwrap_or_else(|_| Err(CredentialsError::provider_timed_out(SOURCE_TIMEOUT))) {
            Ok(loaded) => {
                current.send_replace(loaded);
                failures = 0;
            }
            Err(error) => {
                failures += 1;
                if failures.is_power_of_two() {
                    tracing::warn!(cause = root_cause(&error), failures, "the AWS credentials were not renewed");
                }
                sleep(Duration::from_secs(failures / FAILURES_PER_SECOND_OF_PAUSE).min(LONGEST_PAUSE)).await;
            }
        }
    }
}

pub(crate) fn root_cause(error: &dyn Error) -> String {
    std::iter::successors(Some(error), |&error| error.source()).last().unwrap_or(error).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use aws_credential_types::credential_fn::provide_credentials_fn;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU64, Ordering};
    use tokio::time::Instant;

    #[tokio::test(start_paused = true)]
    async fn a_failing_source_is_asked_seldom_and_its_recovery_is_noticed_soon() {
        let outage = Duration::from_hours(1);
        let recovery = Instant::now() + outage;
        let credentials = |name| Credentials::new(name, "made-up", None, None, "test");
        let calls = Arc::new(AtomicU64::new(0));
        let counted = Arc::clone(&calls);
        let source = provide_credentials_fn(move || {
            counted.fetch_add(1, Ordering::Relaxed);
            let is_down = Instant::now() < recovery;
            std::future::ready(if is_down {
                Err(CredentialsError::provider_error("down"))
            } else {
                Ok(credentials("new"))
            })
        });

        let (sender, current) = watch::channel(Loaded { credentials: credentials("old"), at: SystemTime::UNIX_EPOCH });
        tokio::spawn(keep_renewing(SharedCredentialsProvider::new(source), sender));
        sleep(outage + Duration::from_secs(12)).await;

        assert_eq!(current.borrow().credentials.access_key_id(), "new");
        assert!(calls.load(Ordering::Relaxed) < outage.as_secs() / 8);
    }
}
