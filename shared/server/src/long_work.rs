//! Threads for requests that compute for long, a few at a time, so that they do not hold up the others.
//!
//! A server cannot recognise such a request before it begins: it shows while a schema is parsed or compared. So every request
//! begins on the thread that it arrives on. When it is about to compute for long ([`Scheduler::admit`]), its future moves:
//! it stops there, waits for a place, and goes on in another runtime. Before a request waits for another request
//! ([`Scheduler::leave`]), it gives up its place and moves back: the other request may need the place.
//!
//! Every connection may have a read in the queue, so the bytes that these reads hold are bounded. A read for which there is no
//! room drops what it has read, and is restarted when it has a place.
//!
//! Why the future moves, and not only the computation: a parsed schema takes many times the memory of its text, and a check
//! holds two parsed schemas. In a queue of computations, each waiting request would hold all that it has read and parsed.
//! Here a request has a place before it parses, and keeps the place until it is answered or leaves. So at most as many large
//! trees exist as there are places (`docs/internals/verification.md` has the bound that is tested).

use http_body_util::Full;
use hyper::Response;
use hyper::body::Bytes;
use registrar_http::Transport;
use registrar_registry::Scheduler;
use std::cell::RefCell;
use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Poll, Waker};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Semaphore;
use tokio::task::JoinHandle;

/// The kind of a thread.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ThreadKind {
    /// For requests that do not compute for long.
    Light,
    /// For requests that compute for long.
    Heavy,
}

/// What the parts of a request ask for during one poll.
struct Polled {
    here: ThreadKind,
    /// The parts that ask to move. A combinator such as `buffered` polls a part again only after its waker was called.
    movers: Vec<Waker>,
    /// The bytes that these parts hold.
    held: usize,
}

thread_local! {
    /// `None` unless [`stay`] is polling a request on this thread.
    static POLLED: RefCell<Option<Polled>> = const { RefCell::new(None) };
}

/// The scheduler of `serve`. It knows a request by the thread that polls it.
#[derive(Debug)]
pub(crate) struct ThreadScheduler;

impl Scheduler for ThreadScheduler {
    fn admit(&self, held: usize) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        on(ThreadKind::Heavy, held)
    }

    fn leave(&self) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        on(ThreadKind::Light, 0)
    }
}

/// Completes on the wanted kind of thread. On the other kind it leaves its waker for [`stay`], which moves the request.
/// Outside of a request it completes at once, since nothing would move it.
fn on(wanted: ThreadKind, held: usize) -> Pin<Box<dyn Future<Output = ()> + Send>> {
    Box::pin(poll_fn(move |context| {
        POLLED.with_borrow_mut(|polled| match polled {
            Some(polled) if polled.here != wanted => {
                polled.movers.push(context.waker().clone());
                polled.held = polled.held.saturating_add(held);
                Poll::Pending
            }
            _ => Poll::Ready(()),
        })
    }))
}

/// The future of a request's answer.
pub(crate) type Work = Pin<Box<dyn Future<Output = Response<Full<Bytes>>> + Send>>;

/// The threads for long work, and the queue in front of them.
#[derive(Debug)]
pub(crate) struct LongWork {
    heavy: Option<Runtime>,
    /// One place for each thread. A request has it from its move until it is answered or leaves, because it holds memory all
    /// that time.
    places: Arc<Semaphore>,
    /// Permits of the requests with a body that run on the light threads.
    running: Semaphore,
    /// Permits of the requests that wait for a place. While no `waiting` permit is free, a request keeps its `running` permit,
    /// so that no new one begins.
    waiting: Semaphore,
    /// A permit for each byte that reads may hold while they wait for a place.
    read_bytes: Semaphore,
}

impl LongWork {
    /// With as many threads for long work as the limits say. Reads in the queue may hold `read_bytes` together.
    pub(crate) fn new(limits: &Transport, read_bytes: usize) -> io::Result<Self> {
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
            places: Arc::new(Semaphore::new(threads)),
            running: Semaphore::new(running),
            waiting: Semaphore::new(running),
            read_bytes: Semaphore::new(read_bytes.min(Semaphore::MAX_PERMITS)),
        })
    }

    /// Returns the answer of a request; `None` if the process ends first. `restarted` is the same request from its start. It
    /// replaces a request that has to wait, if there is no room for what that one holds.
    pub(crate) async fn run(
        &self,
        mut work: Work,
        mut restarted: Option<Work>,
        has_body: bool,
    ) -> Option<Response<Full<Bytes>>> {
        loop {
            let running = if has_body { self.running.acquire().await.ok() } else { None };
            let held;
            (work, held) = match stay(work, ThreadKind::Light).await {
                StayEnd::Answered(answer) => return Some(answer),
                StayEnd::Left(work, held) => (work, held),
            };
            let place = if let Ok(place) = Arc::clone(&self.places).try_acquire_owned() {
                drop(running);
                place
            } else {
                let room =
                    restarted.as_ref().and_then(|_| self.read_bytes.try_acquire_many(held.try_into().ok()?).ok());
                if room.is_none() {
                    work = restarted.take().unwrap_or(work);
                }
                let _waiting = self.waiting.acquire().await;
                drop(running);
                Arc::clone(&self.places).acquire_owned().await.ok()?
            };
            let task = self.heavy.as_ref()?.spawn(async move {
                let stayed = stay(work, ThreadKind::Heavy).await;
                drop(place);
                stayed
            });
            work = match Running(task).await? {
                StayEnd::Answered(answer) => return Some(answer),
                StayEnd::Left(work, _) => work,
            };
        }
    }
}

/// The end of a request's stay on one kind of thread.
enum StayEnd {
    Answered(Response<Full<Bytes>>),
    /// The request, and the bytes that it holds.
    Left(Work, usize),
}

/// Polls a request on this kind of thread until it is answered or asks to move.
async fn stay(mut work: Work, here: ThreadKind) -> StayEnd {
    let end = poll_fn(|context| {
        POLLED.set(Some(Polled { here, movers: Vec::new(), held: 0 }));
        let answer = work.as_mut().poll(context);
        match (answer, POLLED.take()) {
            (Poll::Ready(answer), _) => Poll::Ready(Ok(answer)),
            (Poll::Pending, Some(Polled { movers, held, .. })) if !movers.is_empty() => {
                // Nothing polls the request until it has moved, and then these parts are due.
                movers.into_iter().for_each(Waker::wake);
                Poll::Ready(Err(held))
            }
            (Poll::Pending, _) => Poll::Pending,
        }
    });
    match end.await {
        Ok(answer) => StayEnd::Answered(answer),
        Err(held) => StayEnd::Left(work, held),
    }
}

impl Drop for LongWork {
    /// Dropping a runtime waits for its threads, which is not allowed on a thread of another runtime.
    fn drop(&mut self) {
        if let Some(heavy) = self.heavy.take() {
            heavy.shutdown_background();
        }
    }
}

/// A task that is aborted when this is dropped, which happens when the client has gone.
struct Running<T>(JoinHandle<T>);

impl<T> Future for Running<T> {
    type Output = Option<T>;

    fn poll(mut self: Pin<&mut Self>, context: &mut std::task::Context<'_>) -> Poll<Option<T>> {
        Pin::new(&mut self.0).poll(context).map(Result::ok)
    }
}

impl<T> Drop for Running<T> {
    fn drop(&mut self) {
        self.0.abort();
    }
}

#[cfg(test)]
mod tests;
