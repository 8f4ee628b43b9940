//! A clock that costs no time, and random numbers that repeat.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use aws_smithy_async::rt::sleep::{AsyncSleep, SharedAsyncSleep, Sleep};
use aws_smithy_async::time::{SharedTimeSource, TimeSource};
use registrar_store::{Entropy, Runtime};

use crate::database::is_elsewhere;

/// When the clock starts: 2024-01-01T00:00:00Z.
const START: Duration = Duration::from_hours(473_352);
/// How far each reading of the clock moves it.
const TICK: Duration = Duration::from_micros(10);
/// A sleep of at least this length is a time-out. It never ends, because faults are injected and not waited for.
const TIMEOUT: Duration = Duration::from_secs(1);
/// The longest wait if the database is another process.
const LONGEST_WAIT: Duration = Duration::from_millis(20);

/// A runtime for tests. Each reading of its clock moves it a little. A wait lets other tasks run and ends at once, but
/// time-outs (of a second or more) never end. Random numbers follow from the seed. If the database is another process,
/// a wait takes a few milliseconds.
pub fn instant_runtime(seed: u64) -> Runtime {
    runtime_ahead(seed, Duration::ZERO)
}

/// As [`instant_runtime`], with a clock that is ahead of the others.
pub fn runtime_ahead(seed: u64, ahead: Duration) -> Runtime {
    Runtime {
        clock: SharedTimeSource::new(TickingClock { ahead, ..TickingClock::default() }),
        sleep: SharedAsyncSleep::new(InstantSleep),
        entropy: Arc::new(SeededEntropy(AtomicU64::new(seed))),
    }
}

/// A clock that moves only when the test says so. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Clock(Arc<Mutex<Duration>>);

impl Clock {
    /// As [`instant_runtime`], with this clock.
    pub fn runtime(&self, seed: u64) -> Runtime {
        Runtime { clock: SharedTimeSource::new(self.clone()), ..instant_runtime(seed) }
    }

    /// Lets time pass.
    pub fn advance(&self, time: Duration) {
        *self.0.lock().unwrap() += time;
    }
}

impl TimeSource for Clock {
    fn now(&self) -> SystemTime {
        UNIX_EPOCH + START + *self.0.lock().unwrap()
    }
}

#[derive(Debug, Default)]
struct TickingClock {
    looks: AtomicU64,
    ahead: Duration,
}

impl TimeSource for TickingClock {
    fn now(&self) -> SystemTime {
        let looks = u32::try_from(self.looks.fetch_add(1, Ordering::Relaxed)).unwrap_or(u32::MAX);
        UNIX_EPOCH + START + self.ahead + TICK * looks
    }
}

#[derive(Debug)]
struct InstantSleep;

impl AsyncSleep for InstantSleep {
    fn sleep(&self, duration: Duration) -> Sleep {
        if duration >= TIMEOUT {
            Sleep::new(std::future::pending())
        } else if is_elsewhere() {
            // A server under load needs real time.
            Sleep::new(tokio::time::sleep(duration.min(LONGEST_WAIT)))
        } else {
            Sleep::new(tokio::task::yield_now())
        }
    }
}

/// `SplitMix64`: every seed is good.
#[derive(Debug)]
struct SeededEntropy(AtomicU64);

impl Entropy for SeededEntropy {
    fn next(&self) -> u64 {
        const STEP: u64 = 0x9e37_79b9_7f4a_7c15;
        let state = self.0.fetch_add(STEP, Ordering::Relaxed).wrapping_add(STEP);
        let mixed = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }
}
