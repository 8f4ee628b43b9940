//! Collects the differences that a compatibility check reports, up to a limit on their number and size. The verdict
//! does not depend on these limits.

use crate::difference::Difference;

/// The most differences that a compatibility check reports for two schemas.
pub const MAX_DIFFERENCES: usize = 10_000;

/// The limit on the total bytes of `path` and `info` in the differences that a compatibility check reports. The last
/// reported difference may go beyond it.
pub const MAX_DIFFERENCE_BYTES: usize = 2 << 20;

/// Collects the differences of a comparison, and tells when their number or size has reached the limit.
#[derive(Default)]
pub(crate) struct DifferenceCollector {
    differences: Vec<Difference>,
    bytes: usize,
}

impl DifferenceCollector {
    /// Adds a difference, and counts `bytes`, the size of its texts, towards the limit `MAX_DIFFERENCE_BYTES`.
    pub(crate) fn add(&mut self, difference: Difference, bytes: usize) {
        self.bytes += bytes;
        self.differences.push(difference);
    }

    pub(crate) fn is_full(&self) -> bool {
        self.differences.len() >= MAX_DIFFERENCES || self.bytes >= MAX_DIFFERENCE_BYTES
    }

    pub(crate) fn into_vec(self) -> Vec<Difference> {
        self.differences
    }
}
