//! Runs a test on a thread whose stack is as small as that of a request.

/// The stack in bytes of a worker thread of the async runtime that answers requests.
const STACK: usize = 2 << 20;

/// Runs `test` on such a thread and fails if it panics.
pub(crate) fn on_small_stack(test: impl FnOnce() + Send + 'static) {
    std::thread::Builder::new().stack_size(STACK).spawn(test).unwrap().join().unwrap();
}
