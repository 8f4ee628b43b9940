//! A webhook, which posts the registry's changes one by one to a receiver's URL, following the Standard Webhooks
//! specification.

mod receiver;
mod unconfigured;

pub use receiver::Receiver;
pub use unconfigured::note_unconfigured;

use crate::change::{WebhookNotes, show_change, test_change};
use crate::{Backlog, Consumer, DeliveryError, Lease, NextPoll, unread};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::header::CONTENT_TYPE;
use http::{Request, StatusCode};
use registrar_api::Change;
use registrar_net::{Cause, ClientOptions, HttpsClient, NoResponse, Trust, retry_after};
use registrar_registry::WEBHOOK;
use registrar_store::{DeadLetter, FeedEntry, Progress, Runtime, Store, StoreError};
use std::time::{Duration, Instant, UNIX_EPOCH};

const BATCH_SIZE: usize = 100;
/// How long a webhook keeps starting requests before it saves its cursor. After a crash, only the changes that were
/// sent in this time are sent again.
const STEP_TIME: Duration = Duration::from_secs(1);
/// When a webhook is polled again if another process holds its lease, or if the feed is off.
const POLL_LATER: NextPoll = NextPoll::After(Duration::from_secs(30));
/// The longest `Retry-After` that is obeyed, so that a wrong header cannot delay delivery until changes expire.
const MAX_RETRY_AFTER: Duration = Duration::from_hours(1);
const GAP_MESSAGE: &str = "changes are missing: they expired before they were sent, or the feed was off";

/// A consumer of the feed that posts each change to one receiver's URL, if it passes the receiver's filter.
#[derive(Debug)]
pub struct Webhook {
    receiver: Receiver,
    source: String,
    client: HttpsClient,
    lease: Lease,
}

/// Why a receiver has not taken a change.
struct DeliveryFailure {
    reason: String,
    /// Whether the receiver has responded with 410 Gone, and so wants no more changes.
    is_gone: bool,
    /// The pause that the receiver has asked for in `Retry-After`, at most `MAX_RETRY_AFTER`, or zero.
    retry_after: Duration,
}

/// The work that a webhook does next, before it saves its progress.
enum Batch {
    /// The changes after the cursor, including those that the receiver's filter excludes.
    Changes(Vec<FeedEntry>),
    /// The feed has lost changes, so the webhook must skip to this cursor.
    Gap(String),
    /// A user has asked to resend the changes that were given up.
    DeadLetters,
}

impl Webhook {
    /// Creates the webhook that sends changes to `receiver`. `source` names the registry in each change, and `is_alone`
    /// says that no other process uses the same data. Fails if the proxy or the CA certificates for the URL cannot be
    /// used.
    pub fn new(receiver: Receiver, source: &str, is_alone: bool) -> Result<Self, String> {
        let client = HttpsClient::new(ClientOptions {
            max_bytes: 64 << 10,
            ..ClientOptions::new(Trust::System, receiver.timeout)
        });
        let checked = client.check_proxy(&receiver.url).and_then(|()| client.check_trust(&receiver.url));
        checked.map_err(|why| format!("webhook '{}': {why}", receiver.name))?;
        let lease = Lease::new(WEBHOOK, &receiver.name, is_alone).lasting(receiver.timeout + 5 * STEP_TIME);
        Ok(Self { receiver, source: source.to_owned(), client, lease })
    }

    /// Reads the webhook's stored state, and creates it for a new webhook, which begins at the end of the feed. If the
    /// destination has changed, the failures of the old one are forgotten.
    async fn load_notes(&self, store: &Store) -> Result<(Progress, WebhookNotes), DeliveryError> {
        let destination = self.receiver.destination();
        let mut budget = store.retry_budget();
        loop {
            let mut progress = store.progress(WEBHOOK, &self.receiver.name).await?;
            let mut notes = WebhookNotes::of(&progress).map_err(DeliveryError::Progress)?;
            if notes.destination == destination && !notes.is_unconfigured {
                return Ok((progress, notes));
            }
            if notes.cursor.is_empty() {
                notes.cursor = store.feed().await?.last.to_string();
            }
            if notes.destination != destination {
                notes.destination.clone_from(&destination);
                reset_failures(&mut notes);
            }
            notes.is_unconfigured = false;
            if self.save_and_release_lease(store, &mut progress, &notes).await? {
                return Ok((progress, notes));
            }
            budget.conflict("note a webhook").await?;
        }
    }

    async fn save_and_release_lease(
        &self,
        store: &Store,
        progress: &mut Progress,
        notes: &WebhookNotes,
    ) -> Result<bool, DeliveryError> {
        progress.state = serde_json::to_string(notes).map_err(|error| DeliveryError::Progress(error.to_string()))?;
        Ok(self.lease.release(store, progress).await?)
    }

    /// Sends the receiver its next batch, and returns when to call again. The batch has the new changes of the feed,
    /// or, if a user has asked for a resend, the dead letters, which are the changes that were given up earlier.
    ///
    /// The webhook's stored notes have its cursor and its failures. A lease keeps two processes from sending at once.
    async fn deliver_next_batch(&self, store: &Store) -> Result<NextPoll, DeliveryError> {
        let (mut progress, mut notes) = self.load_notes(store).await?;
        begin_resend_if_requested(&progress, &mut notes);
        if let Some(next_poll) = self.wait_before_next_attempt(&notes, store.runtime().now_millis()) {
            return Ok(next_poll);
        }

        let is_resending = notes.resent.is_some();
        let batch = if is_resending {
            Batch::DeadLetters
        } else {
            match unread(store, &notes.cursor, BATCH_SIZE).await? {
                Backlog::Off => return Ok(POLL_LATER),
                Backlog::Changes(changes) if changes.is_empty() => return Ok(NextPoll::Idle),
                Backlog::Changes(changes) => Batch::Changes(changes),
                Backlog::Gap(cursor) => Batch::Gap(cursor.to_string()),
            }
        };

        // A batch that only moves the cursor does not have to take the lease.
        let will_send = self.has_anything_to_send(&batch);
        if !self.lease.is_free(store, &progress) {
            return Ok(POLL_LATER);
        }
        if will_send && !self.lease.take(store, &mut progress).await? {
            return Ok(NextPoll::Again);
        }

        // The connection of the last step may have died since, which would count as a failure of the receiver.
        self.client.reconnect();
        match batch {
            Batch::Changes(changes) => self.send_changes(store, &changes, &mut notes).await?,
            Batch::Gap(cursor) => {
                tracing::error!(webhook = self.receiver.name, "{GAP_MESSAGE}");
                note_failure(&mut notes, store, GAP_MESSAGE);
                advance_cursor(&mut notes, cursor);
            }
            Batch::DeadLetters => self.send_dead_letters(store, &mut notes).await?,
        }

        // If another process has saved meanwhile, the next step goes on from its cursor.
        self.save_and_release_lease(store, &mut progress, &notes).await?;
        Ok(NextPoll::Again)
    }

    fn has_anything_to_send(&self, batch: &Batch) -> bool {
        match batch {
            Batch::Changes(changes) => changes.iter().any(|entry| self.receiver.wants(&entry.event.effect)),
            Batch::Gap(_) => false,
            Batch::DeadLetters => true,
        }
    }

    /// Returns how long to wait before the next attempt at delivery, or `None` if one is due now. Returns `Idle` if the
    /// receiver has stopped the delivery with 410 Gone.
    fn wait_before_next_attempt(&self, notes: &WebhookNotes, now: u64) -> Option<NextPoll> {
        if notes.is_stopped {
            return Some(NextPoll::Idle);
        }
        let left = Duration::from_millis(notes.next_attempt?.checked_sub(now).filter(|&left| left > 0)?);
        // A longer time comes of a clock that was ahead, or of other settings.
        let pause = self.receiver.pauses.get(notes.attempts.checked_sub(1)?)?;
        (left <= Duration::from_secs(notes.retry_after).max(*pause)).then_some(NextPoll::After(left))
    }

    /// Sends the changes that the receiver wants, in order, and moves the cursor in `notes` past each change.
    ///
    /// It stops when the step's time is up, when the receiver responds with 410 Gone, or when a failed change is to be
    /// retried later. A change that has no retry left is stored as a dead letter, and the next one is sent.
    async fn send_changes(
        &self,
        store: &Store,
        changes: &[FeedEntry],
        notes: &mut WebhookNotes,
    ) -> Result<(), StoreError> {
        let began = Instant::now();
        for entry in changes {
            if self.receiver.wants(&entry.event.effect)
                && let Err(failure) = self.attempt_delivery(store, entry, notes).await
            {
                if failure.is_gone {
                    return Ok(());
                }

                let now = store.runtime().now_millis();
                if let Some(pause) = self.pause_before_retry(entry, notes, now) {
                    let pause = pause.max(failure.retry_after);
                    notes.retry_after = failure.retry_after.as_secs();
                    notes.attempts += 1;
                    notes.next_attempt = Some(now.saturating_add(u64::try_from(pause.as_millis()).unwrap_or(u64::MAX)));
                    return Ok(());
                }

                let letter = DeadLetter { entry: entry.clone(), error: failure.reason, failed: now };
                store.put_dead_letter(&self.receiver.name, &letter).await?;
                tracing::error!(webhook = self.receiver.name, event_id = %entry.event.id, "a change is a dead letter");
                notes.has_given_up = true;
            }

            advance_cursor(notes, entry.cursor.to_string());
            if began.elapsed() >= STEP_TIME {
                break;
            }
        }
        Ok(())
    }

    /// Returns the pause before a failed change is retried, or `None` if it is given up. After one change was given up,
    /// those that are older than all pauses together get only one attempt each. Otherwise the changes for a dead
    /// receiver would expire in the feed.
    fn pause_before_retry(&self, entry: &FeedEntry, notes: &WebhookNotes, now: u64) -> Option<Duration> {
        let age = Duration::from_millis(now.saturating_sub(entry.event.id.micros / 1_000));
        let has_waited = notes.has_given_up && age >= self.receiver.pauses.iter().sum::<Duration>();
        if has_waited { None } else { self.receiver.pauses.get(notes.attempts).copied() }
    }

    /// Sends the next dead letters (changes that were given up) once more, and removes those that are delivered. It
    /// stops after one batch, when the step's time is up, or at 410 Gone, and leaves its position in `notes`.
    async fn send_dead_letters(&self, store: &Store, notes: &mut WebhookNotes) -> Result<(), StoreError> {
        let name = &self.receiver.name;
        let began = Instant::now();
        let letters = store.dead_letters(name, notes.resent.take().unwrap_or(0), BATCH_SIZE).await?;
        for letter in letters {
            notes.resent = Some(letter.entry.cursor.position);
            match self.attempt_delivery(store, &letter.entry, notes).await {
                Ok(()) => store.remove_dead_letters(name, &[letter]).await?,
                Err(DeliveryFailure { reason, .. }) => {
                    let letter = DeadLetter { error: reason, failed: store.runtime().now_millis(), ..letter };
                    store.put_dead_letter(name, &letter).await?;
                }
            }
            if notes.is_stopped || began.elapsed() >= STEP_TIME {
                break;
            }
        }
        Ok(())
    }

    /// Makes one attempt to deliver a change, and records its success or failure in `notes`.
    async fn attempt_delivery(
        &self,
        store: &Store,
        entry: &FeedEntry,
        notes: &mut WebhookNotes,
    ) -> Result<(), DeliveryFailure> {
        let sent =
            store.untimed(self.send(&show_change(entry, &self.source), store.runtime().now_millis() / 1_000)).await;
        match &sent {
            Ok(()) => (notes.last_success, notes.has_given_up) = (Some(store.runtime().now_millis()), false),
            Err(DeliveryFailure { reason, is_gone, .. }) => {
                tracing::warn!(webhook = self.receiver.name, event_id = %entry.event.id, reason, "a change was not delivered");
                note_failure(notes, store, reason);
                notes.is_stopped = *is_gone;
            }
        }
        sent
    }

    /// Sends one event of the type `registrar.test`, whatever the filter. Returns the reason if the receiver does not
    /// take it.
    pub async fn send_test(&self, runtime: &Runtime) -> Result<(), String> {
        let change = test_change(runtime, &self.source);
        self.send(&change, runtime.now_millis() / 1_000).await.map_err(|refused| refused.reason)
    }

    async fn send(&self, change: &Change, seconds: u64) -> Result<(), DeliveryFailure> {
        let failed = |reason: String| DeliveryFailure { reason, is_gone: false, retry_after: Duration::ZERO };
        let body = serde_json::to_string(change).map_err(|error| failed(error.to_string()))?;
        let request = Request::post(&self.receiver.url)
            .header(CONTENT_TYPE, "application/cloudevents+json")
            .header("webhook-id", &change.id)
            .header("webhook-timestamp", seconds)
            .header("webhook-signature", self.receiver.signatures(&change.id, seconds, &body));
        let mut request = request.body(Bytes::from(body)).map_err(|error| failed(error.to_string()))?;
        request.headers_mut().extend(self.receiver.headers.clone());
        let now = UNIX_EPOCH + Duration::from_secs(seconds);
        let (status, asked) = match self.client.send(request).await {
            Ok(response) => (response.status(), retry_after(response.headers(), now)),
            Err(NoResponse { cause: Cause::TooLong(status), .. }) => (status, None),
            Err(failure) => return Err(failed(failure.reason)),
        };
        if status.is_success() {
            return Ok(());
        }
        let hint = if status.is_redirection() { "; redirects are not followed" } else { "" };
        Err(DeliveryFailure {
            reason: format!("the receiver returned {status}{hint}"),
            is_gone: status == StatusCode::GONE,
            retry_after: asked.unwrap_or_default().min(MAX_RETRY_AFTER),
        })
    }
}

impl Consumer for Webhook {
    fn name(&self) -> String {
        format!("webhook {}", self.receiver.name)
    }

    fn begin<'a>(&'a self, store: &'a Store) -> BoxFuture<'a, Result<(), DeliveryError>> {
        Box::pin(async move { self.load_notes(store).await.map(drop) })
    }

    fn step<'a>(&'a self, store: &'a Store) -> BoxFuture<'a, Result<NextPoll, DeliveryError>> {
        Box::pin(self.deliver_next_batch(store))
    }
}

/// Forgets a webhook's failures, so that its next attempt is due at once and counts as the first for its change.
fn reset_failures(notes: &mut WebhookNotes) {
    notes.attempts = 0;
    notes.next_attempt = None;
    notes.is_stopped = false;
    notes.has_given_up = false;
}

/// Starts again at the first dead letter if a user has asked for a resend since the notes were last saved.
fn begin_resend_if_requested(progress: &Progress, notes: &mut WebhookNotes) {
    if progress.asked != notes.answered {
        notes.answered = progress.asked;
        notes.resent = Some(0);
        reset_failures(notes);
    }
}

/// Sets the webhook's cursor, and resets its count of attempts and its retry time for the next change.
fn advance_cursor(notes: &mut WebhookNotes, cursor: String) {
    notes.cursor = cursor;
    notes.attempts = 0;
    notes.next_attempt = None;
}

fn note_failure(notes: &mut WebhookNotes, store: &Store, reason: &str) {
    (notes.last_failure, notes.last_error) = (Some(store.runtime().now_millis()), Some(reason.to_owned()));
}

#[cfg(test)]
mod tests;
