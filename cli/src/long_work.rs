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
//! trees exist as there are places (`docs/reference/limits.md` has the bound that is tested).

use http_body_util::Full;
use hyper::Response;
use hyper::body::Bytes;
use registrar_http::Transport;
use registrar_registry::Scheduler;
use std::cell::Cell;
use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Semaphore;
use tokio::task::JoinHandle;

/// The kind of a thread, or that its request asks to move.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ThreadMark {
    /// For requests that do not compute for long.
    Light,
    /// The request asks to move.
    Leaving,
    /// For requests that compute for long.
    Heavy,
}

thread_local! {
    static MARK: Cell<ThreadMark> = const { Cell::new(ThreadMark::Light) };
    /// The bytes that the request holds which asks to move.
    static HELD: Cell<usize> = const { Cell::new(0) };
}

/// The scheduler of `serve`. It knows a request by the thread that polls it.
#[derive(Debug)]
pub(crate) struct ThreadScheduler;

impl Scheduler for ThreadScheduler {
    fn admit(&self, held: usize) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        on(ThreadMark::Heavy, held)
    }

    fn leave(&self) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        on(ThreadMark::Light, 0)
    }
}

/// Completes on a thread with the wanted mark. On another thread it sets the mark `Leaving`: [`stay`] reads the mark and polls
/// the request again on the other kind of thread, so no waker is needed.
fn on(wanted: ThreadMark, held: usize) -> Pin<Box<dyn Future<Output = ()> + Send>> {
    Box::pin(poll_fn(move |_| {
        if MARK.get() == wanted {
            return Poll::Ready(());
        }
        MARK.set(ThreadMark::Leaving);
        HELD.set(HELD.get().saturating_add(held));
        Poll::Pending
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
            .on_thread_start(|| MARK.set(ThreadMark::Heavy))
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
            (work, held) = match stay(work, ThreadMark::Light).await {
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
                let stayed = stay(work, ThreadMark::Heavy).await;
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
async fn stay(mut work: Work, here: ThreadMark) -> StayEnd {
    let answer = poll_fn(|context| {
        HELD.set(0);
        let polled = work.as_mut().poll(context);
        let leaves = MARK.replace(here) == ThreadMark::Leaving;
        match polled {
            Poll::Ready(answer) => Poll::Ready(Some(answer)),
            Poll::Pending if leaves => Poll::Ready(None),
            Poll::Pending => Poll::Pending,
        }
    });
    match answer.await {
        Some(answer) => StayEnd::Answered(answer),
        None => StayEnd::Left(work, HELD.get()),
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
mod tests {
    use super::*;
    use tokio::sync::oneshot;

    fn thread_name() -> String {
        std::thread::current().name().unwrap_or_default().to_owned()
    }

    #[tokio::test]
    async fn a_request_moves_when_it_asks_to() {
        let threads = LongWork::new(&Transport { heavy_threads: 1, ..Transport::default() }, 0).unwrap();
        let (before, at_first) = oneshot::channel();
        let (after, at_last) = oneshot::channel();
        let work = async move {
            before.send(thread_name()).unwrap();
            futures(&ThreadScheduler).await;
            // Already on a heavy thread: ready at once.
            ThreadScheduler.admit(1).await;
            after.send(thread_name()).unwrap();
            std::future::pending().await
        };
        let run = threads.run(Box::pin(work), None, true);
        tokio::select! {
            _ = run => panic!("it does not end"),
            name = at_last => assert_eq!(name.unwrap(), "heavy"),
        }
        assert_ne!(at_first.await.unwrap(), "heavy");
        // The future is dropped here, and its place is free again.
        let place = Arc::clone(&threads.places).acquire_owned().await;
        assert!(place.is_ok());
        assert_eq!(threads.running.available_permits(), Transport::default().max_running);
    }

    /// Two calls at the same time, as reads side by side make them.
    async fn futures(threads: &ThreadScheduler) {
        tokio::join!(threads.admit(1), threads.admit(1));
    }

    #[tokio::test]
    async fn a_request_that_waits_for_another_leaves_its_place() {
        let threads = LongWork::new(&Transport { heavy_threads: 1, ..Transport::default() }, 0).unwrap();
        let (done, first_done) = oneshot::channel();
        let (parsed, second_parsed) = oneshot::channel();
        // The second request has the only place, and waits for the first request, which needs that place.
        let first: Work = Box::pin(async move {
            second_parsed.await.unwrap();
            ThreadScheduler.admit(1).await;
            done.send(thread_name()).unwrap();
            Response::default()
        });
        let second: Work = Box::pin(async move {
            ThreadScheduler.admit(1).await;
            parsed.send(()).unwrap();
            ThreadScheduler.leave().await;
            assert_eq!(first_done.await.unwrap(), "heavy");
            assert_ne!(thread_name(), "heavy");
            ThreadScheduler.admit(1).await;
            assert_eq!(thread_name(), "heavy");
            Response::default()
        });
        let (first, second) = tokio::join!(threads.run(first, None, true), threads.run(second, None, true));
        assert!(first.is_some() && second.is_some());
    }

    #[tokio::test]
    async fn a_restarted_request_holds_nothing_while_it_waits() {
        let threads = LongWork::new(&Transport { heavy_threads: 1, ..Transport::default() }, 0).unwrap();
        let place = Arc::clone(&threads.places).acquire_owned().await.unwrap();
        let held = Arc::new(());
        let (holder, seen) = (Arc::clone(&held), Arc::clone(&held));
        let first: Work = Box::pin(async move {
            ThreadScheduler.admit(1).await;
            drop(holder);
            panic!("it is restarted");
        });
        let restarted: Work = Box::pin(async move {
            assert_eq!(thread_name(), "heavy");
            Response::default()
        });
        let run = threads.run(first, Some(restarted), false);
        let watch = async move {
            while Arc::strong_count(&seen) > 2 {
                tokio::task::yield_now().await;
            }
            drop(place);
        };
        let (answer, ()) = tokio::join!(run, watch);
        assert!(answer.is_some() && Arc::strong_count(&held) == 1);
    }

    #[tokio::test]
    async fn a_read_is_restarted_only_if_it_waits_without_room() {
        let threads = LongWork::new(&Transport { heavy_threads: 1, ..Transport::default() }, 100).unwrap();
        let is_restarted = async |held| {
            let first: Work = Box::pin(async move {
                ThreadScheduler.admit(held).await;
                Response::default()
            });
            let again: Work = Box::pin(async { Response::builder().status(205).body(Full::default()).unwrap() });
            threads.run(first, Some(again), false).await.unwrap().status() == 205
        };
        assert!(!is_restarted(usize::MAX).await, "a place is free");
        let place = Arc::clone(&threads.places).acquire_owned().await.unwrap();
        let queued = tokio::join!(is_restarted(60), is_restarted(41), is_restarted(40), async { drop(place) });
        assert_eq!(queued, (false, true, false, ()));
        assert_eq!(threads.read_bytes.available_permits(), 100);
    }
}
