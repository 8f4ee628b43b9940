//! The signals that end the server: SIGINT (Ctrl-C) and SIGTERM.

use std::io;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// SIGXFSZ, on Linux and macOS.
const FILE_TOO_LARGE: i32 = 25;

/// Watches for SIGINT and SIGTERM from the moment it is created, so that a signal during startup is not missed.
pub struct Signals {
    interrupt: Signal,
    terminate: Signal,
    /// A write beyond the limit on file sizes (`ulimit -f`) raises this signal, which by default ends the process.
    /// While it is watched, the write fails as on a full disk.
    _file_too_large: Signal,
}

impl Signals {
    /// Begins to watch for the signals.
    pub fn new() -> io::Result<Self> {
        Ok(Self {
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
            _file_too_large: signal(SignalKind::from_raw(FILE_TOO_LARGE))?,
        })
    }

    /// Returns at the first signal.
    pub async fn wait(&mut self) {
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
        }
    }
}
