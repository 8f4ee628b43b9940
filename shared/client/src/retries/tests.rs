//! Tests retries against a simulated gateway that limits requests, in virtual time.

use super::*;
use futures_util::{StreamExt, stream};
use std::cell::{Cell, RefCell};
use std::time::Duration;
use tokio::time::{Instant, sleep};

#[derive(Default)]
struct Gateway {
    /// The requests a second that the simulated gateway allows, with bursts of up to one second's worth.
    rate: Option<f64>,
    instances: Option<u32>,
    latency: Duration,
    retry_after: Option<u64>,
    /// A rate limit: how many requests pass in each period, the period, and the status that further requests get.
    quota: Option<(usize, Duration, u16)>,
    spent: Cell<f64>,
    running: Cell<u32>,
    arrivals: RefCell<Vec<Instant>>,
    notes: Cell<u32>,
}

impl Gateway {
    async fn status(&self) -> u16 {
        let since = self.arrivals.borrow().last().map(Instant::elapsed).unwrap_or_default();
        self.arrivals.borrow_mut().push(Instant::now());
        if let Some((most, period, status)) = self.quota {
            let arrivals = self.arrivals.borrow();
            let number = |time: Instant| (time - arrivals[0]).as_millis() / period.as_millis();
            if arrivals.iter().rev().nth(most).is_some_and(|&time| number(time) == number(Instant::now())) {
                return status;
            }
        }
        if let Some(rate) = self.rate {
            self.spent.update(|spent| (spent - rate * since.as_secs_f64()).max(0.0));
            if self.spent.get() + 1.0 > rate {
                return 429;
            }
            self.spent.update(|spent| spent + 1.0);
        }
        if self.instances == Some(self.running.get()) {
            return 502;
        }
        self.running.update(|running| running + 1);
        sleep(self.latency).await;
        self.running.update(|running| running - 1);
        200
    }

    async fn respond(&self) -> Result<Attempt, Failure> {
        let mut response = Response::builder().status(self.status().await);
        sleep(Duration::from_millis(1)).await;
        if let Some(seconds) = self.retry_after {
            response = response.header("retry-after", seconds);
        }
        Ok(Ok(response.body(Bytes::new()).unwrap()))
    }

    /// Sends `calls` requests through the simulated gateway, `workers` at a time. Returns how many have failed, and the
    /// total time.
    async fn serve(&self, retries: &Retries, calls: u32, workers: usize, is_idempotent: bool) -> (usize, Duration) {
        let began = Instant::now();
        let call = |_| retries.run(is_idempotent, || self.respond(), || self.notes.update(|notes| notes + 1));
        let ended: Vec<_> = stream::iter(0..calls).map(call).buffer_unordered(workers).collect().await;
        let statuses = ended.into_iter().map(|attempt| attempt.unwrap().unwrap().status());
        (statuses.filter(|status| !status.is_success()).count(), began.elapsed())
    }

    fn requests(&self) -> usize {
        self.arrivals.borrow().len()
    }
}

fn gateway(rate: Option<f64>, instances: Option<u32>) -> Gateway {
    Gateway { rate, instances, latency: Duration::from_millis(19), ..Gateway::default() }
}

#[tokio::test(start_paused = true)]
async fn under_any_limit_all_calls_succeed_and_few_requests_are_refused() {
    for seed in 0..100 {
        fastrand::seed(seed);
        let rate = f64::from(fastrand::u32(3..200));
        let instances = fastrand::u32(1..20);
        let workers = fastrand::u8(1..=64);
        let latency = Duration::from_millis(fastrand::u64(2..200));
        let gateway = Gateway { latency, ..gateway(Some(rate), Some(instances)) };
        let (failed, time) = gateway.serve(&Retries::new(3), 1_000, workers.into(), true).await;
        let capacity = rate.min(f64::from(instances.min(workers.into())) / latency.as_secs_f64());
        assert_eq!(failed, 0, "seed {seed}");
        assert!(gateway.requests() <= 1_250, "seed {seed}: {} requests", gateway.requests());
        assert!(time.as_secs_f64() < 5.0 * 1_000.0 / capacity, "seed {seed}: {time:?} at {capacity} a second");
        assert_eq!(gateway.notes.get(), u32::from(gateway.requests() > 1_000), "seed {seed}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_quota_for_a_period_is_waited_out() {
    for seed in 0..60 {
        fastrand::seed(seed);
        let status = [429, 502, 503][fastrand::usize(..3)];
        let seconds = fastrand::u16(1..=if status == 429 { 60 } else { 8 });
        let quota = Some((usize::from(seconds) * fastrand::usize(2..30), Duration::from_secs(seconds.into()), status));
        let gateway = Gateway { quota, ..gateway(None, None) };
        assert_eq!(gateway.serve(&Retries::new(3), 1_000, fastrand::usize(1..=32), true).await.0, 0, "seed {seed}");
        assert!(gateway.requests() <= 3_000, "seed {seed}: {} requests", gateway.requests());
    }
}

#[tokio::test(start_paused = true)]
async fn a_registry_that_stops_accepting_ends_each_call_in_bounded_time() {
    for (status, seconds) in [(429, 90), (503, 30)] {
        let gateway = Gateway { quota: Some((8, Duration::MAX, status)), ..gateway(None, None) };
        let (failed, time) = gateway.serve(&Retries::new(3), 40, 32, true).await;
        assert!(failed == 32 && time < Duration::from_secs(seconds), "{failed} in {time:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn without_refusals_nothing_waits() {
    assert_eq!(gateway(None, None).serve(&Retries::new(3), 320, 32, false).await, (0, Duration::from_millis(200)));
}

#[tokio::test(start_paused = true)]
async fn a_registry_that_refuses_everything_ends_each_call_after_its_retries() {
    for retries in [0, 1, 3] {
        let asking = Gateway { retry_after: Some(2), ..gateway(Some(0.0), None) };
        for gateway in [gateway(Some(0.0), None), gateway(None, Some(0)), asking] {
            let (failed, time) = gateway.serve(&Retries::new(retries), 32, 32, true).await;
            assert_eq!((failed, gateway.requests(), gateway.notes.get()), (32, 32 * usize::from(retries + 1), 0));
            assert!(time < Duration::from_secs(10), "{time:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn retry_after_holds_back_the_other_workers_too() {
    let gateway = Gateway { retry_after: Some(5), ..gateway(Some(7.0), None) };
    assert_eq!(gateway.serve(&Retries::new(3), 12, 8, true).await.0, 0);
    let arrivals = gateway.arrivals.borrow();
    assert!(arrivals[8] - arrivals[7] >= Duration::from_secs(5));
}

#[tokio::test(start_paused = true)]
async fn a_call_that_is_unsafe_to_repeat_is_sent_once_and_alone_after_a_refusal() {
    let gateway = gateway(None, Some(4));
    let retries = Retries::new(3);
    assert_eq!(gateway.serve(&retries, 32, 32, false).await.0, 28);
    assert_eq!(gateway.requests(), 32);
    assert_eq!(gateway.serve(&retries, 5_000, 32, false).await.0, 0);
}

#[test]
fn only_what_cannot_take_effect_twice_is_repeated() {
    let status = |status: u16| Ok(Response::builder().status(status).body(Bytes::new()).unwrap());
    let failure = |cause| Err(NoResponse { cause, symptom: None, reason: String::new() });
    for (method, path, attempt, expected) in [
        ("GET", "/subjects", status(503), true),
        ("GET", "/subjects", status(501), false),
        ("GET", "/subjects", failure(Cause::ProxySetting), false),
        ("POST", "/subjects/a/versions", failure(Cause::Lost), true),
        ("POST", "/subjects/a/versions", status(409), false),
        ("DELETE", "/mode/a", status(502), true),
        ("DELETE", "/subjects/mode", status(502), false),
        ("POST", "/x/keys", status(502), false),
        ("POST", "/x/keys", status(429), true),
        ("DELETE", "/subjects/a/versions/latest", failure(Cause::Lost), false),
        ("DELETE", "/subjects/a/versions/latest", failure(Cause::NotSent), true),
    ] {
        let request = Request::builder().method(method).uri(path).body(Bytes::new()).unwrap();
        assert_eq!(may_repeat(is_idempotent(&request), &attempt), expected, "{method} {path} {attempt:?}");
    }
}
