//! The signals that end the server: SIGINT (Ctrl-C) and SIGTERM.

use std::io;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// The number of SIGXFSZ on Linux and macOS. A process gets that signal if it writes beyond its limit on file sizes.
const FILE_TOO_LARGE: i32 = 25;

/// Watches for SIGINT and SIGTERM from the moment it is created, so that a signal during startup is not missed.
pub struct Signals {
    interrupt: Signal,
    terminate: Signal,
    /// Watches for SIGXFSZ, which a write beyond the limit on file sizes (`ulimit -f`) raises, and which by default
    /// ends the process. While the signal is watched, the write fails as on a full disk.
    _file_too_large: Signal,
}

impl Signals {
    /// Begins to watch for SIGINT and SIGTERM. It also catches SIGXFSZ, so that a write beyond the limit on file sizes
    /// fails instead of ending the process.
    pub fn new() -> io::Result<Self> {
        Ok(Self {
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
            _file_too_large: signal(SignalKind::from_raw(FILE_TOO_LARGE))?,
        })
    }

    /// Waits until the process has received SIGINT or SIGTERM.
    pub async fn wait(&mut self) {
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
        }
    }
}
