//! AWS credentials that a task renews, so that no call waits for their source or can cancel it.
//!
//! Each call is signed with the last credentials, also after their expiry, because AWS may still accept them while
//! their source is down. If the table refuses them, the task renews them ahead of its schedule.
//!
//! Each renewal builds the SDK's credential chain anew, because an existing chain would not notice that a credentials
//! file has changed. A Lambda function needs no such task, because its credentials never change.

use aws_credential_types::Credentials;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider, future};
use futures_util::TryFutureExt;
use registrar_net::aws::root_cause;
use registrar_store::table::{AttemptError, Observer, Operation, TableCall};
use registrar_store::{RefusalCause, StoreError};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, SystemTime};
use tokio::time::{sleep, timeout};

/// How often the task checks whether the credentials are due for renewal. It polls the wall clock, because
/// timers stand still while a machine is suspended.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const RENEWAL_MARGIN: Duration = Duration::from_mins(5);
/// The lifetime assumed for credentials without an expiry, since they may be rotated at their source.
const ASSUMED_LIFETIME: Duration = Duration::from_mins(20);
/// The shortest lifetime assumed for any credentials. It limits the calls to a source whose credentials are refused at
/// once, or seem to have expired by this machine's clock.
const MIN_LIFETIME: Duration = Duration::from_secs(4);
pub(crate) const SOURCE_TIMEOUT: Duration = Duration::from_mins(1);
/// After each run of this many failures to renew the AWS credentials, the pause before the next attempt grows by one
/// second, up to `LONGEST_PAUSE`. So a source that keeps failing, such as an ended SSO session, is asked less often.
const FAILURES_PER_SECOND_OF_PAUSE: u64 = 16;
const LONGEST_PAUSE: Duration = Duration::from_secs(10);
const OTHER_SOURCE: &str = "the credentials file is missing or empty, or the profile now names a role; \
                            restore the file, or restart the process to use the role";

/// AWS credentials that a background task renews. Clones share them, and the task ends when the last clone is dropped.
#[derive(Clone, Debug)]
pub(crate) struct RenewedCredentials(Arc<Mutex<CachedCredentials>>);

#[derive(Debug)]
struct CachedCredentials {
    credentials: Credentials,
    at: SystemTime,
    is_refused: bool,
}

impl CachedCredentials {
    fn new(credentials: Credentials) -> Self {
        Self { credentials, at: SystemTime::now(), is_refused: false }
    }

    fn end(&self) -> SystemTime {
        let stated = self.credentials.expiry().unwrap_or(self.at + ASSUMED_LIFETIME);
        (if self.is_refused { self.at } else { stated }).max(self.at + MIN_LIFETIME)
    }

    fn is_due(&self) -> bool {
        let lifetime = self.end().duration_since(self.at).unwrap_or_default();
        SystemTime::now() + RENEWAL_MARGIN.min(lifetime / 2) >= self.end()
    }
}

impl RenewedCredentials {
    /// Loads AWS credentials from `source`, and spawns the task that keeps renewing them.
    pub(crate) async fn start(source: SharedCredentialsProvider) -> Result<Self, CredentialsError> {
        let loaded = Arc::new(Mutex::new(CachedCredentials::new(source.provide_credentials().await?)));
        tokio::spawn(keep_renewing(source, Arc::downgrade(&loaded)));
        Ok(Self(loaded))
    }

    pub(crate) fn current(&self) -> Credentials {
        self.loaded().credentials.clone()
    }

    fn loaded(&self) -> MutexGuard<'_, CachedCredentials> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn renew(&self, source: &SharedCredentialsProvider) -> Result<(), CredentialsError> {
        let renewed = timeout(SOURCE_TIMEOUT, source.provide_credentials()).await;
        let renewed = renewed.map_err(|_| CredentialsError::provider_timed_out(SOURCE_TIMEOUT))??;

        // While a file is empty or missing, the chain goes on to the role of the container or instance, which is
        // another identity.
        if self.current().expiry().is_none() && renewed.expiry().is_some() {
            return Err(CredentialsError::provider_error(OTHER_SOURCE));
        }
        *self.loaded() = CachedCredentials::new(renewed);
        Ok(())
    }
}

impl ProvideCredentials for RenewedCredentials {
    fn provide_credentials<'a>(&'a self) -> future::ProvideCredentials<'a>
    where
        Self: 'a,
    {
        future::ProvideCredentials::ready(Ok(self.current()))
    }
}

impl Observer for RenewedCredentials {
    fn around<'a, T: Send + 'a>(&'a self, _: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(call.inspect_err(|error| {
            if refuses_credentials(error) {
                self.loaded().is_refused = true;
            }
        }))
    }
}

fn refuses_credentials(error: &AttemptError) -> bool {
    let AttemptError::Permanent(StoreError::Refused(cause, _)) = error else { return false };
    matches!(cause, RefusalCause::ExpiredCredentials | RefusalCause::InvalidCredentials)
}

async fn keep_renewing(source: SharedCredentialsProvider, shared: Weak<Mutex<CachedCredentials>>) {
    let mut failures = 0_u64;
    loop {
        sleep(POLL_INTERVAL).await;
        let Some(credentials) = shared.upgrade().map(RenewedCredentials) else { return };
        if !credentials.loaded().is_due() {
            continue;
        }

        match credentials.renew(&source).await {
            Ok(()) => failures = 0,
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

#[cfg(test)]
mod tests {
    use super::*;
    use aws_credential_types::credential_fn::provide_credentials_fn;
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

        let old = Arc::new(Mutex::new(CachedCredentials {
            at: SystemTime::UNIX_EPOCH,
            ..CachedCredentials::new(credentials("old"))
        }));
        tokio::spawn(keep_renewing(SharedCredentialsProvider::new(source), Arc::downgrade(&old)));
        sleep(outage + Duration::from_secs(12)).await;

        assert_eq!(RenewedCredentials(old).current().access_key_id(), "new");
        assert!(calls.load(Ordering::Relaxed) < outage.as_secs() / 8);
    }
}
