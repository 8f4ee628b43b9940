//! Wraps a Tokio runtime so that it can be blocked on and dropped from any thread. Tokio itself forbids both on the
//! threads of another runtime.

use std::io;
use std::thread;
use tokio::runtime::{Builder, Handle, Runtime};

pub(crate) struct Threads {
    pub(crate) handle: Handle,
    runtime: Option<Runtime>,
}

impl Threads {
    pub(crate) fn start() -> io::Result<Self> {
        let runtime = Builder::new_multi_thread().worker_threads(2).thread_name("registrar").enable_all().build()?;
        Ok(Self { handle: runtime.handle().clone(), runtime: Some(runtime) })
    }

    pub(crate) fn wait_for<T: Send>(&self, work: impl AsyncFnOnce() -> T + Send) -> T {
        apart(|| self.handle.block_on(work()))
    }
}

impl Drop for Threads {
    /// Shuts the Tokio runtime down, and waits until its tasks are dropped, so that the registry's port is closed and
    /// its data folder is free afterwards.
    fn drop(&mut self) {
        let runtime = self.runtime.take();
        apart(|| drop(runtime));
    }
}

fn apart<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    thread::scope(|scope| scope.spawn(work).join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
}
