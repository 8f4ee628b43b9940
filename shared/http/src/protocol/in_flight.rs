//! Limits the total memory that a server's request bodies and responses take at one time.

use bytes::Bytes;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Counts and limits the memory that the bodies of current requests and of long responses take. Clones share the count.
#[derive(Clone, Debug)]
pub(crate) struct InFlight {
    used: Arc<AtomicUsize>,
    limit: usize,
}

/// The bytes that one request body or response counts against the server's memory limit for all requests. Dropping the
/// permit releases them.
#[derive(Debug)]
pub(crate) struct BytePermit {
    of: InFlight,
    bytes: usize,
}

impl InFlight {
    pub(crate) fn new(limit: usize) -> Self {
        Self { used: Arc::default(), limit }
    }

    /// Returns an empty permit, with which one request body or response can then claim bytes of the memory limit.
    pub(crate) fn hold(&self) -> BytePermit {
        BytePermit { of: self.clone(), bytes: 0 }
    }

    /// Counts a response body against the memory limit until its last byte is sent. Returns `None` if it does not fit.
    pub(crate) fn keep(&self, answer: Bytes) -> Option<Bytes> {
        let mut hold = self.hold();
        hold.grow(answer.len()).then(|| Bytes::from_owner(CountedBody { answer, _hold: hold }))
    }
}

/// A response body with the permit that counts it against the memory limit until it is dropped.
struct CountedBody {
    answer: Bytes,
    _hold: BytePermit,
}

impl AsRef<[u8]> for CountedBody {
    fn as_ref(&self) -> &[u8] {
        &self.answer
    }
}

impl BytePermit {
    /// Adds bytes to the permit, or returns false if they do not fit. As many bytes must stay free as the permit then
    /// has, so that a few large bodies leave room for small ones. It always succeeds if no other permit has bytes.
    #[must_use]
    pub(crate) fn grow(&mut self, more: usize) -> bool {
        let others = |used: usize| used.saturating_sub(self.bytes);
        let wanted = self.bytes.saturating_add(more);
        let fits = |used: usize| others(used) == 0 || self.of.limit.saturating_sub(others(used)) / 2 >= wanted;
        let grown = self
            .of
            .used
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, |used| fits(used).then(|| used.saturating_add(more)));
        if grown.is_ok() {
            self.bytes = wanted;
        }
        grown.is_ok()
    }

    /// Empties this permit, so that its bytes no longer count against the memory limit.
    pub(crate) fn release(&mut self) {
        self.of.used.fetch_sub(std::mem::take(&mut self.bytes), Ordering::Relaxed);
    }
}

impl Drop for BytePermit {
    fn drop(&mut self) {
        self.release();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_ones_leave_room_for_small_ones() {
        let all = InFlight::new(100);
        let mut first = all.hold();
        assert!(first.grow(60), "alone");
        let mut second = all.hold();
        assert!(second.grow(20) && !second.grow(1), "as much stays free as it holds");
        let mut third = all.hold();
        assert!(third.grow(10) && !third.grow(1));
        assert!(all.hold().grow(5));
        drop(first);
        assert!(third.grow(30));
        drop((second, third));
        let answer = all.keep(Bytes::from_static(b"answer")).unwrap();
        assert_eq!((&answer[..], all.used.load(Ordering::Relaxed)), (&b"answer"[..], 6));
        drop(answer);
        assert_eq!(all.used.load(Ordering::Relaxed), 0);
        assert!(all.hold().grow(1_000), "alone");
    }
}
