//! Threads for requests that compute for long, a few at a time, so that they do not hold up the others.
//!
//! A server cannot recognise such a request before it begins: it shows while a schema is parsed or compared. So every
//! request begins on the thread that it arrives on. When it is about to compute for long ([`Scheduler::admit`]), its
//! future moves: it stops there, waits for a place (one of a limited number of permits), and goes on in another
//! runtime. Before a request waits for another request ([`Scheduler::leave`]), it gives up its place and moves back:
//! the other request may need the place.
//!
//! A place bounds memory, and reserves no thread: while its request waits for the table, the threads work for the
//! others. Each [`Lane`] has places of its own. For example, while one list waits for the table and seven more queue
//! behind it, a consumer's fetch of a schema of 45 KB takes a free place of another lane and is answered at once.
//!
//! A request only moves to a higher lane, or gives up all its places. So no two requests can wait for each other's
//! place.
//!
//! Every connection may have a read in the queue, so the bytes that these reads hold are bounded. A read for which
//! there is no room drops what it has read, and is restarted when it has a place.
//!
//! Why the future moves, and not only the computation: a parsed schema takes many times the memory of its text, and a
//! check holds two parsed schemas. In a queue of computations, each waiting request would hold all that it has read and
//! parsed. Here a request has a place before it parses, and keeps the place until it is answered or leaves. So at most
//! as many large trees exist as there are places (`docs/internals/verification.md` has the bound that is tested).

use http_body_util::Full;
use hyper::Response;
use hyper::body::Bytes;
use registrar_http::ConnectionLimits;
use registrar_registry::{MODERATE_BYTES, Scheduler};
use std::cell::RefCell;
use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Poll, Waker};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, SemaphorePermit};
use tokio::task::JoinHandle;

/// How many requests with a body may work on moderately large texts ([`Lane::Moderate`]) at a time, for each thread of
/// CPU-heavy work. The same number of requests without a body may do so too.
const MODERATE_PLACES: usize = 4;

/// A class of work, which decides on which threads a request runs and for which permit it waits. A request with a
/// permit of one lane may also do the CPU-heavy work of the lanes that are declared before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Lane {
    /// Short work, which runs on the thread that the request arrived on. Every request starts in this lane.
    Light,
    /// CPU-heavy work on texts of up to [`MODERATE_BYTES`], which covers nearly all schemas of serializers.
    Moderate,
    /// The CPU-heavy work of lists, searches and web UI pages.
    Browsing,
    /// Work on texts of more than `MODERATE_BYTES`, and work that is heavy whatever its size, such as decoding.
    Large,
}

impl Lane {
    fn satisfies(self, wanted: Self) -> bool {
        if wanted == Self::Light { self == Self::Light } else { self >= wanted }
    }
}

/// The lane (class of work, with its own queue) to which a request asks to move, and the memory it holds meanwhile.
#[derive(Clone, Copy)]
struct LaneChange {
    to: Lane,
    /// About how many bytes of memory the request holds while it queues for CPU-heavy work; `usize::MAX` if unknown.
    held_bytes: usize,
}

/// The moves to another lane (class of work, with its own queue) that the futures of one request ask for in one poll.
struct PollRequests {
    here: Lane,
    /// The wakers of the futures that ask for another lane (class of work). A combinator such as `buffered` polls a
    /// future again only after its waker was called.
    movers: Vec<Waker>,
    /// The heaviest class of work that a future of the request asks for, and the bytes that all asking futures hold.
    change: LaneChange,
}

thread_local! {
    /// The lane (class of work) of the request that [`poll_in_lane`] is polling on this thread, and the changes of lane
    /// that the request asks for. `None` outside such a poll.
    static POLLED: RefCell<Option<PollRequests>> = const { RefCell::new(None) };
}

/// The scheduler with which `serve` moves a request to other threads before CPU-heavy work. It finds the current
/// request through a thread-local variable.
#[derive(Debug)]
pub(crate) struct ThreadScheduler;

impl Scheduler for ThreadScheduler {
    fn admit(&self, held_bytes: usize) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        on(if held_bytes <= MODERATE_BYTES { Lane::Moderate } else { Lane::Large }, held_bytes)
    }

    fn admit_browsing(&self) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        on(Lane::Browsing, usize::MAX)
    }

    fn leave(&self) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        on(Lane::Light, 0)
    }
}

/// Returns a future that completes once the current request runs in a lane (class of work) that allows the work of
/// `wanted`. Until then, it asks [`poll_in_lane`] to have the request moved. Outside of a request it completes at once,
/// since nothing would move it.
fn on(wanted: Lane, held_bytes: usize) -> Pin<Box<dyn Future<Output = ()> + Send>> {
    Box::pin(poll_fn(move |context| {
        POLLED.with_borrow_mut(|polled| match polled {
            Some(polled) if !polled.here.satisfies(wanted) => {
                polled.movers.push(context.waker().clone());
                polled.change.to = polled.change.to.max(wanted);
                polled.change.held_bytes = polled.change.held_bytes.saturating_add(held_bytes);
                Poll::Pending
            }
            _ => Poll::Ready(()),
        })
    }))
}

/// The future of a request's response.
pub(crate) type Work = Pin<Box<dyn Future<Output = Response<Full<Bytes>>> + Send>>;

/// The threads to which requests move for CPU-heavy work, such as parsing a large schema, and the semaphores that limit
/// how many requests run and queue there.
#[derive(Debug)]
pub(crate) struct LongWork {
    heavy: Option<Runtime>,
    /// Limits how many requests without a body work on moderately large schemas ([`Lane::Moderate`]) at a time. They
    /// have their own permits, so that a consumer's fetch does not queue behind compatibility checks.
    moderate_reads: Arc<Semaphore>,
    /// Limits how many requests with a body work on moderately large schemas ([`Lane::Moderate`]) at a time.
    moderate_bodies: Arc<Semaphore>,
    /// Limits how many lists, searches and web UI pages ([`Lane::Browsing`]) are built at a time: one for each thread
    /// of CPU-heavy work.
    browsing: Arc<Semaphore>,
    /// Limits how many requests do the heaviest work ([`Lane::Large`]), such as parsing a very large schema, at a time:
    /// one for each thread of CPU-heavy work.
    large: Arc<Semaphore>,
    /// Limits how many requests with a body run at a time on the server's ordinary threads, outside CPU-heavy work.
    running: Semaphore,
    /// Limits how many requests with a body queue to begin CPU-heavy work. While no permit of this semaphore is
    /// free, a request keeps its `running` permit, so that no new request with a body begins.
    waiting: Semaphore,
    /// Limits the memory that read requests hold while they queue for CPU-heavy work. Each permit is one byte.
    read_bytes: Semaphore,
}

impl LongWork {
    /// Starts as many threads for CPU-heavy work as `limits` says. The read requests that queue for those threads may
    /// hold `read_bytes` bytes of memory together.
    pub(crate) fn new(limits: &ConnectionLimits, read_bytes: usize) -> io::Result<Self> {
        let threads = limits.heavy_threads;
        let heavy = Builder::new_multi_thread()
            .worker_threads(threads)
            .max_blocking_threads(threads)
            .thread_name("heavy")
            .enable_all()
            .build()?;
        let running = limits.max_running.min(Semaphore::MAX_PERMITS);
        Ok(Self {
            heavy: Some(heavy),
            moderate_reads: Arc::new(Semaphore::new(MODERATE_PLACES * threads)),
            moderate_bodies: Arc::new(Semaphore::new(MODERATE_PLACES * threads)),
            browsing: Arc::new(Semaphore::new(threads)),
            large: Arc::new(Semaphore::new(threads)),
            running: Semaphore::new(running),
            waiting: Semaphore::new(running),
            read_bytes: Semaphore::new(read_bytes.min(Semaphore::MAX_PERMITS)),
        })
    }

    /// Drives a request to its response. Returns `None` if its task on the threads for CPU-heavy work does not
    /// complete, because the process is ending or the task has panicked.
    ///
    /// The request starts on the current thread. Before it computes for long, it asks to move to a lane (class of
    /// work). It then waits for a permit of that lane, and goes on in the runtime for heavy work.
    ///
    /// `fresh_copy` is a copy of a read request that has not begun. If the request would hold too much memory while it
    /// queues, it is dropped, and the copy runs in its place.
    pub(crate) async fn run(
        &self,
        mut work: Work,
        mut fresh_copy: Option<Work>,
        has_body: bool,
    ) -> Option<Response<Full<Bytes>>> {
        let mut lane = Lane::Light;
        let mut lane_permits = Vec::new();
        loop {
            // Only a limited number of requests with a body may run in the light lane.
            let running_permit = if has_body && lane == Lane::Light { self.running.acquire().await.ok() } else { None };
            let outcome = match lane {
                Lane::Light => poll_in_lane(work, lane).await,
                _ => self.poll_on_heavy_threads(work, lane, &mut lane_permits).await?,
            };
            let (paused_work, change) = match outcome {
                LaneOutcome::Answered(response) => return Some(response),
                LaneOutcome::WantsToMove(paused_work, change) => (paused_work, change),
            };
            work = paused_work;
            lane = change.to;

            // Permits bound memory, so a request that moves to the large lane keeps its old permit for what it has
            // parsed. Any other request frees its permits, so that it blocks nobody while it queues.
            if lane != Lane::Large {
                lane_permits.clear();
            }

            // The light lane has no semaphore.
            let Some(semaphore) = self.semaphore_of(lane, has_body) else { continue };
            if let Ok(permit) = Arc::clone(semaphore).try_acquire_owned() {
                lane_permits.push(permit);
                continue;
            }

            // The lane is full. A read must reserve the bytes that it holds while it queues, or else start over.
            let may_restart = lane_permits.is_empty() && fresh_copy.is_some();
            let reserved_bytes = if may_restart { self.reserve_queued_bytes(change.held_bytes) } else { None };
            if may_restart && reserved_bytes.is_none() {
                work = fresh_copy.take().unwrap_or(work);
            }
            lane_permits.push(self.queue_for(semaphore, running_permit).await?);
        }
    }

    /// Polls a request on the threads for CPU-heavy work, until it has its response or asks for another lane (class of
    /// work). Returns `None` if its task there is cancelled or panics.
    async fn poll_on_heavy_threads(
        &self,
        work: Work,
        lane: Lane,
        lane_permits: &mut Vec<OwnedSemaphorePermit>,
    ) -> Option<LaneOutcome> {
        // The task owns the permits meanwhile, because it may still be computing when the client has gone.
        let permits = std::mem::take(lane_permits);
        let task = self.heavy.as_ref()?.spawn(async move { (poll_in_lane(work, lane).await, permits) });
        let (outcome, permits) = AbortOnDrop(task).await?;
        *lane_permits = permits;
        Some(outcome)
    }

    fn semaphore_of(&self, lane: Lane, has_body: bool) -> Option<&Arc<Semaphore>> {
        match lane {
            Lane::Light => None,
            Lane::Moderate if has_body => Some(&self.moderate_bodies),
            Lane::Moderate => Some(&self.moderate_reads),
            Lane::Browsing => Some(&self.browsing),
            Lane::Large => Some(&self.large),
        }
    }

    fn reserve_queued_bytes(&self, bytes: usize) -> Option<SemaphorePermit<'_>> {
        self.read_bytes.try_acquire_many(bytes.try_into().ok()?).ok()
    }

    async fn queue_for(
        &self,
        places: &Arc<Semaphore>,
        running: Option<SemaphorePermit<'_>>,
    ) -> Option<OwnedSemaphorePermit> {
        let _waiting = if running.is_some() { self.waiting.acquire().await.ok() } else { None };
        drop(running);
        Arc::clone(places).acquire_owned().await.ok()
    }
}

/// Why polling a request in one lane (class of work) has stopped: it has its response, or it asks for another lane.
enum LaneOutcome {
    Answered(Response<Full<Bytes>>),
    WantsToMove(Work, LaneChange),
}

/// Polls a request in the lane (class of work) `here`, until it has its response or asks for another lane.
async fn poll_in_lane(mut work: Work, here: Lane) -> LaneOutcome {
    let end = poll_fn(|context| {
        POLLED.set(Some(PollRequests {
            here,
            movers: Vec::new(),
            change: LaneChange { to: Lane::Light, held_bytes: 0 },
        }));
        let response = work.as_mut().poll(context);
        match (response, POLLED.take()) {
            (Poll::Ready(response), _) => Poll::Ready(Ok(response)),
            (Poll::Pending, Some(PollRequests { movers, change, .. })) if !movers.is_empty() => {
                // Nothing polls the request until it has moved, and then these parts are due.
                movers.into_iter().for_each(Waker::wake);
                Poll::Ready(Err(change))
            }
            (Poll::Pending, _) => Poll::Pending,
        }
    });
    match end.await {
        Ok(response) => LaneOutcome::Answered(response),
        Err(change) => LaneOutcome::WantsToMove(work, change),
    }
}

impl Drop for LongWork {
    /// Shuts down the runtime for long work without waiting. Dropping it would wait for its threads, which is not
    /// allowed on a thread of another runtime.
    fn drop(&mut self) {
        if let Some(heavy) = self.heavy.take() {
            heavy.shutdown_background();
        }
    }
}

/// A handle that aborts its task when it is dropped, as when the client has gone or the request's time is up.
struct AbortOnDrop<T>(JoinHandle<T>);

impl<T> Future for AbortOnDrop<T> {
    type Output = Option<T>;

    fn poll(mut self: Pin<&mut Self>, context: &mut std::task::Context<'_>) -> Poll<Option<T>> {
        Pin::new(&mut self.0).poll(context).map(Result::ok)
    }
}

impl<T> Drop for AbortOnDrop<T> {
    fn drop(&mut self) {
        self.0.abort();
    }
}

#[cfg(test)]
mod tests;
