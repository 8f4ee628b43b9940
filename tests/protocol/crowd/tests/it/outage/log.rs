//! The warnings and errors that the current test has logged.

use std::cell::RefCell;
use std::io;
use std::sync::Once;
use tracing_subscriber::filter::LevelFilter;

thread_local! {
    static LINES: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

struct ThreadLog;

impl io::Write for ThreadLog {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        LINES.with_borrow_mut(|lines| lines.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Returns what was logged since the last call.
pub(super) fn take() -> String {
    static START: Once = Once::new();
    START.call_once(|| tracing_subscriber::fmt().with_max_level(LevelFilter::WARN).with_writer(|| ThreadLog).init());
    String::from_utf8(LINES.take()).unwrap()
}
