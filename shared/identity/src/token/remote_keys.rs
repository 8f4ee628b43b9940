//! Caches the signing keys that a token issuer publishes at its `jwksUrl`, and decides when to fetch them again.

use super::compact::Algorithm;
use super::fetch::JwksFetcher;
use super::jwks;
use super::key::KeySet;
use crate::{age, lock};
use http::Uri;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

/// The age at which a token issuer's keys are fetched again. A key that the issuer has removed is accepted for this
/// long, or longer if the fetch fails.
const REFRESH_AGE: Duration = Duration::from_mins(5);
/// The pause after a successful fetch of a token issuer's keys, so that invented key ids cannot flood the issuer. A key
/// that the issuer adds during the pause is refused until the pause ends.
const PAUSE: Duration = Duration::from_secs(5);
/// The pause after a failed fetch of the keys, before a token whose key is unknown causes another fetch.
const PAUSE_WITHOUT_KEY: Duration = Duration::from_secs(10);
/// The pause after a failed fetch of the keys, before a token whose key is known causes another fetch. It is long,
/// because that token's request would wait for an issuer that is down.
const PAUSE_WITH_KEY: Duration = Duration::from_mins(1);
const TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct RemoteKeys {
    url: Uri,
    fetch: JwksFetcher,
    algorithm: Option<Algorithm>,
    max_age: Duration,
    history: Mutex<FetchHistory>,
    /// The lock that is held while the issuer's keys are downloaded, so that only one download runs at a time.
    flight: Arc<tokio::sync::Mutex<()>>,
}

#[derive(Default)]
struct FetchHistory {
    good: Option<(KeySet, SystemTime)>,
    attempted: Option<SystemTime>,
    failure: String,
}

impl RemoteKeys {
    pub(super) fn new(url: Uri, fetch: JwksFetcher, algorithm: Option<Algorithm>, max_age: Duration) -> Arc<Self> {
        Arc::new(Self { url, fetch, algorithm, max_age, history: Mutex::default(), flight: Arc::default() })
    }

    /// Returns the token issuer's keys, and may first fetch them again if they are old or lack `kid`. Without keys
    /// younger than `max_age`, it returns why the last fetch has failed.
    ///
    /// The request that starts a refresh waits for it, since Lambda stops a task after the response. Other requests
    /// wait only if they lack their key.
    pub(super) async fn keys(self: &Arc<Self>, kid: Option<&str>, now: SystemTime) -> Result<KeySet, String> {
        let fitting = |max_age| self.younger_than(max_age, now).filter(|keys| keys.iter().any(|key| key.fits(kid)));
        if let Some(keys) = fitting(REFRESH_AGE) {
            return Ok(keys);
        }

        let flight = Arc::clone(&self.flight);
        let has_key = fitting(self.max_age).is_some();
        let flight = if has_key { flight.try_lock_owned().ok() } else { Some(flight.lock_owned().await) };
        if let Some(flight) = flight
            && self.is_pause_over(has_key, now)
        {
            // The fetch has its own task, so that a caller who hangs up cannot cancel it and start the pause.
            let this = Arc::clone(self);
            let task = tokio::spawn(async move {
                this.refresh(now).await;
                drop(flight);
            });
            task.await.map_err(|error| error.to_string())?;
        }

        self.younger_than(self.max_age, now).ok_or_else(|| lock(&self.history).failure.clone())
    }

    fn younger_than(&self, max_age: Duration, now: SystemTime) -> Option<KeySet> {
        lock(&self.history).good.clone().filter(|(_, fetched)| age(*fetched, now) < max_age).map(|(keys, _)| keys)
    }

    fn is_pause_over(&self, has_key: bool, now: SystemTime) -> bool {
        let history = lock(&self.history);
        let Some(attempted) = history.attempted else { return true };

        let has_succeeded = history.good.as_ref().is_some_and(|(_, fetched)| *fetched == attempted);
        let pause = match (has_succeeded, has_key) {
            (true, _) => PAUSE,
            (false, false) => PAUSE_WITHOUT_KEY,
            (false, true) => PAUSE_WITH_KEY,
        };
        age(attempted, now) >= pause
    }

    async fn refresh(&self, now: SystemTime) {
        lock(&self.history).attempted = Some(now);
        let body = tokio::time::timeout(TIMEOUT, (self.fetch)(self.url.clone())).await;
        let body = body.unwrap_or_else(|_| Err(format!("jwksUrl did not respond within {TIMEOUT:?}")));
        match body.and_then(|body| jwks::parse(&body, self.algorithm)) {
            Ok(keys) => lock(&self.history).good = Some((keys, now)),
            Err(cause) => {
                tracing::warn!(host = self.url.host(), cause, "cannot fetch the keys of an issuer");
                lock(&self.history).failure = cause;
            }
        }
    }
}
