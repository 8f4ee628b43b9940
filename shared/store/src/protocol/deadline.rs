//! The deadline of a request: how long it may wait for the table and for other writers, and how much of that time it
//! has used.

use crate::{Runtime, Store};
use aws_smithy_async::rt::sleep::AsyncSleep;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// How long one request may wait for the table and for other writers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimeLimit {
    /// The request may wait this long for the table. Each commit restarts the time, so that work of many commits can
    /// finish. Time in a queue for a thread does not count, and computing time counts only towards retries after a
    /// conflict.
    Within(Duration),
    /// The request must end at this moment, whatever it does, because the process gets no more time.
    Until(SystemTime),
}

impl TimeLimit {
    fn left(self, spent: Duration, now: SystemTime) -> Duration {
        match self {
            Self::Within(time) => time.saturating_sub(spent),
            Self::Until(end) => end.duration_since(now).unwrap_or_default(),
        }
    }
}

/// The deadline of one request. Clones share it.
#[derive(Clone, Debug)]
pub struct Deadline {
    limit: TimeLimit,
    clock: Arc<Mutex<RequestClock>>,
}

/// The time that a request has spent waiting and computing since its start or its last commit.
#[derive(Debug)]
struct RequestClock {
    waited: Duration,
    computed: Duration,
    /// How many calls or pauses the request is waiting for. While there are none, its time counts as computing time.
    waits: usize,
    /// How many attempts got no response or a server error, summed over the request's unfinished calls.
    lost: u32,
    /// The moment up to which time has been added to `waited` or `computed`, or skipped.
    counted_until: SystemTime,
    /// When the request last committed. [`Store::overdue`] takes this value, to restart its timer from that moment.
    committed: Option<SystemTime>,
}

impl RequestClock {
    fn count_until(&mut self, now: SystemTime) {
        let passed = now.duration_since(self.counted_until).unwrap_or_default();
        let sum = if self.waits > 0 { &mut self.waited } else { &mut self.computed };
        *sum += passed;
        self.counted_until = now;
    }
}

impl Deadline {
    /// Creates the deadline of a request. Its time starts to run with [`Store::for_request`].
    pub fn new(limit: TimeLimit) -> Self {
        let waited = Duration::ZERO;
        let computed = Duration::ZERO;
        let clock = RequestClock { waited, computed, waits: 0, lost: 0, counted_until: UNIX_EPOCH, committed: None };
        Self { limit, clock: Arc::new(Mutex::new(clock)) }
    }

    /// Returns how long the request may still wait for calls to the table, or zero once its time is over.
    pub(crate) fn left(&self, now: SystemTime) -> Duration {
        self.limit.left(self.counted(now, |clock| clock.waited), now)
    }

    /// The time left for retrying an operation after another writer has committed first. Computing time counts here,
    /// because the limits on computing apply to one attempt, and other writers may be faster every time.
    pub(crate) fn left_for_attempt(&self, now: SystemTime) -> Duration {
        self.limit.left(self.counted(now, |clock| clock.waited + clock.computed), now)
    }

    /// Counts the request's time as waiting time until the returned value is dropped.
    pub(crate) fn wait<'a>(&'a self, runtime: &'a Runtime) -> RequestWait<'a> {
        self.counted(runtime.now(), |clock| clock.waits += 1);
        RequestWait { deadline: self, runtime }
    }

    /// Returns a counter for the attempts at one call that get a server error or no response. They count towards the
    /// request's total of such attempts until the counter is dropped.
    pub(crate) fn lost_attempts(&self) -> FailedAttempts<'_> {
        FailedAttempts { deadline: self, of_call: 0 }
    }

    /// Resets the time that the request has used, because it has made progress, such as a commit.
    pub(crate) fn renew(&self, now: SystemTime) {
        self.counted(now, |clock| {
            (clock.waited, clock.computed, clock.committed) = (Duration::ZERO, Duration::ZERO, Some(now));
        });
    }

    /// Returns `limit` minus the time since the request's last commit. Returns `None` if the request has not committed
    /// since this method was last called.
    fn extension(&self, limit: Duration, now: SystemTime) -> Option<Duration> {
        let committed = self.with(|clock| clock.committed.take())?;
        Some(limit.saturating_sub(now.duration_since(committed).unwrap_or_default()))
    }

    /// Starts the request's clock when the request begins or leaves a queue. The time since the clock was last updated
    /// is not counted against the deadline.
    pub(crate) fn resume(&self, now: SystemTime) {
        self.with(|clock| clock.counted_until = now);
    }

    fn counted<T>(&self, now: SystemTime, work: impl FnOnce(&mut RequestClock) -> T) -> T {
        self.with(|clock| {
            clock.count_until(now);
            work(clock)
        })
    }

    /// Runs `work` on the locked clock. A poisoned lock is ignored, because a panic would leave the sums correct.
    fn with<T>(&self, work: impl FnOnce(&mut RequestClock) -> T) -> T {
        work(&mut self.clock.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Counts the attempts at one call to the table that got a server error or no response.
pub(crate) struct FailedAttempts<'a> {
    deadline: &'a Deadline,
    of_call: u32,
}

impl FailedAttempts<'_> {
    pub(crate) fn add(&mut self) {
        self.of_call += 1;
        self.deadline.with(|clock| clock.lost += 1);
    }

    pub(crate) fn any(&self) -> bool {
        self.of_call > 0
    }

    /// Returns how many attempts at this call got a server error or no response. Once there are two, such failures of
    /// the request's concurrent calls are added. Until then they are not, since many calls may each fail just once.
    pub(crate) fn counted(&self) -> u32 {
        if self.of_call > 1 { self.deadline.with(|clock| clock.lost) } else { self.of_call }
    }
}

impl Drop for FailedAttempts<'_> {
    fn drop(&mut self) {
        if self.any() {
            self.deadline.with(|clock| clock.lost -= self.of_call);
        }
    }
}

/// A guard that counts a request's time as waiting time, rather than computing time, until it is dropped.
pub(crate) struct RequestWait<'a> {
    deadline: &'a Deadline,
    runtime: &'a Runtime,
}

impl Drop for RequestWait<'_> {
    fn drop(&mut self) {
        self.deadline.counted(self.runtime.now(), |clock| clock.waits -= 1);
    }
}

impl Store {
    /// Returns a handle on the table for one request, whose calls end by `deadline`. Handles with the same deadline
    /// share its time, so a request that is restarted gets no more.
    #[must_use]
    pub fn for_request(&self, deadline: &Deadline) -> Self {
        deadline.resume(self.runtime().now());
        Self {
            deadline: deadline.clone(),
            shared: Arc::clone(&self.shared),
            pending_authorization: None,
            trace: None,
            read_set: None,
            author: None,
        }
    }

    /// Returns the time that the request has left, counting both its waits for the table and its own computing.
    pub fn time_left(&self) -> Duration {
        self.deadline.left_for_attempt(self.runtime().now())
    }

    /// Completes when the request of `deadline` has gone on for `limit` without progress, such as a commit. All time
    /// counts, whether the request waits or computes.
    pub async fn overdue(&self, deadline: &Deadline, limit: Duration) {
        let mut wait = Some(limit);
        while let Some(time) = wait {
            self.runtime().sleep.sleep(time).await;
            wait = deadline.extension(limit, self.runtime().now());
        }
    }

    /// Awaits `work` without counting its time against the request's deadline. It is for waits that are not calls
    /// to the table, such as for a thread, a new change or a webhook's receiver.
    pub async fn untimed<T>(&self, work: impl Future<Output = T>) -> T {
        self.deadline.counted(self.runtime().now(), |_| {});
        let done = work.await;
        self.deadline.resume(self.runtime().now());
        done
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn second(number: u64) -> SystemTime {
        UNIX_EPOCH + Duration::from_secs(number)
    }

    fn seconds_left(deadline: &Deadline, now: u64) -> (u64, u64) {
        (deadline.left(second(now)).as_secs(), deadline.left_for_attempt(second(now)).as_secs())
    }

    #[test]
    fn waits_count_and_computing_counts_only_for_another_attempt() {
        let deadline = Deadline::new(TimeLimit::Within(Duration::from_secs(15)));
        deadline.resume(second(100));
        assert_eq!(seconds_left(&deadline, 110), (15, 5), "10 seconds of computing");
        // Two calls side by side, of 3 and 4 seconds.
        deadline.counted(second(110), |clock| clock.waits = 2);
        deadline.counted(second(113), |clock| clock.waits = 1);
        deadline.counted(second(114), |clock| clock.waits = 0);
        assert_eq!(seconds_left(&deadline, 114), (11, 1));
        deadline.resume(second(200));
        assert_eq!(seconds_left(&deadline, 200), (11, 1), "the request was queued");
        assert_eq!(seconds_left(&deadline, 300), (11, 0));
        deadline.renew(second(300));
        assert_eq!(seconds_left(&deadline, 300), (15, 15));
    }

    #[test]
    fn only_commits_extend_the_limit_of_the_wall_clock() {
        let deadline = Deadline::new(TimeLimit::Within(Duration::ZERO));
        let limit = Duration::from_mins(1);
        deadline.resume(second(50));
        assert_eq!(deadline.extension(limit, second(60)), None);
        deadline.renew(second(20));
        deadline.renew(second(45));
        assert_eq!(deadline.extension(limit, second(60)), Some(Duration::from_secs(45)));
        assert_eq!(deadline.extension(limit, second(105)), None);
        deadline.renew(second(900));
        assert_eq!(deadline.extension(limit, second(200)), Some(limit), "the clock was set back");
    }

    #[test]
    fn a_process_that_ends_gives_no_more_time() {
        let deadline = Deadline::new(TimeLimit::Until(second(20)));
        deadline.resume(second(0));
        assert_eq!(seconds_left(&deadline, 8), (12, 12));
        deadline.renew(second(10));
        deadline.resume(second(12));
        assert_eq!(seconds_left(&deadline, 12), (8, 8));
        assert_eq!(seconds_left(&deadline, 21), (0, 0));
    }
}
