//! Computes the time limit of a request from the deadline of its Lambda invocation.

use registrar_store::TimeLimit;
use std::time::{Duration, SystemTime};

/// The longest time limit of a request, whatever the function's own timeout is, since clients and gateways give up
/// after 29 seconds.
pub(crate) const LONGEST: Duration = Duration::from_secs(20);

/// The time that is set aside at the end of an invocation, to write the response before Lambda's timeout.
const RESERVE: Duration = Duration::from_secs(2);

/// Returns the time limit of a request in an invocation that began `now` and that Lambda ends at `deadline`. The limit
/// is a fixed moment, which commits do not extend. A deadline in the past is ignored: only `cargo lambda watch` sends
/// one, because it sends a duration in place of a point in time.
pub(crate) fn limit(now: SystemTime, deadline: SystemTime) -> TimeLimit {
    if deadline <= now {
        return TimeLimit::Until(now + LONGEST);
    }
    let reserved = deadline.checked_sub(RESERVE).unwrap_or(deadline);
    TimeLimit::Until(reserved.min(now + LONGEST))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::UNIX_EPOCH;

    #[test]
    fn two_seconds_before_the_end_and_at_most_twenty() {
        let now = UNIX_EPOCH + Duration::from_hours(1);
        for (left, limit) in [(3, 1), (10, 8), (22, 20), (25, 20), (900, 20)] {
            let deadline = now + Duration::from_secs(left);
            let expected = now + Duration::from_secs(limit);
            assert_eq!(super::limit(now, deadline), TimeLimit::Until(expected), "{left} s left");
        }
    }

    #[test]
    fn a_deadline_in_the_past_is_ignored() {
        let now = UNIX_EPOCH + Duration::from_hours(1);
        for passed in [now, now - Duration::from_secs(1), UNIX_EPOCH + Duration::from_mins(10)] {
            assert_eq!(super::limit(now, passed), TimeLimit::Until(now + LONGEST));
        }
    }
}
