//! Faults that come and go under mixed load, while a second process deletes versions and revokes keys.
//!
//! With a healthy table, each response is that of a process without a cache. During an outage, each success is the last response that
//! this process gave to that request, for a key that it has accepted and not seen revoked. No acknowledged write is lost.
//!
//! Dead connections are no outage, nor are slow calls, slow new connections or a slow process. Slow credentials are
//! one.
//!
//! A key that calls only during outages stays covered, whatever happens to the grants of others. A
//! process that wakes after an outage sends nothing old. Each failure has its cause in the log.

use super::*;
use fastrand::Rng;
use futures_util::future::join_all;
use registrar_harness::is_long_run;
use std::collections::{BTreeMap, BTreeSet};

const SUBJECTS: usize = 3;
const STEPS: usize = 300;
/// Its role is in the key, so no edit of the policy concerns it.
const QUIET: TestKey = TestKey::new(1_000, 4);
/// Its only role comes from the policy.
const GRANTED: TestKey = TestKey::new(1_001, 5);
const UNCHANGING: &str = "GET /subjects/unchanging/versions/1";

struct Run {
    random: Rng,
    scene: Scene,
    process: HttpService,
    keys: Vec<TestKey>,
    /// `None` during a fault.
    healthy_since: Option<Instant>,
    last_given: BTreeMap<String, Bytes>,
    accepted_keys: BTreeSet<u64>,
    /// The subject and the mark of each acknowledged registration.
    written: Vec<(usize, usize)>,
    stale: usize,
    has_grant: bool,
}

impl Run {
    fn is_healthy(&self) -> bool {
        self.healthy_since.is_some_and(|since| since.elapsed() >= 5 * SECOND)
    }

    async fn confirm_quiet_keys(&mut self) {
        let registry = self.scene.other.registry();
        registry.create_key(&QUIET.item(&["viewer"])).await.unwrap();
        let mut granted = GRANTED.item(&[]);
        granted.principal = "granted".into();
        registry.create_key(&granted).await.unwrap();
        must(&self.scene.other, OWNER, &posting("/subjects/unchanging/versions", "unchanging")).await;
        self.toggle_grant().await;
        for key in [QUIET, GRANTED] {
            must(&self.process, key, UNCHANGING).await;
        }
    }

    /// The process makes the edit itself, or learns of it by a request with a valid or an unknown key.
    async fn toggle_grant(&mut self) {
        self.has_grant = !self.has_grant;
        let grant = if self.has_grant { r#""key:granted":["viewer"]"# } else { "" };
        let line = format!(r#"PUT /x/policy {{"grants":{{{grant}}}}}"#);
        if self.random.bool() {
            must(&self.process, OWNER, &line).await;
        } else {
            must(&self.scene.other, OWNER, &line).await;
            ask(&self.process, if self.random.bool() { OWNER } else { TestKey::new(999, 9) }, "GET /config").await;
        }
    }

    async fn read_with_quiet_keys(&self) {
        assert!(is_stale(&ask(&self.process, QUIET, UNCHANGING).await));
        assert_eq!(ask(&self.process, GRANTED, UNCHANGING).await.status() == 200, self.has_grant);
    }

    fn kill_connections(&mut self) {
        let time = if self.random.bool() { ROUND_TRIP } else { 5 * SECOND };
        *self.scene.table.dead.lock().unwrap() = vec![time; self.random.usize(20..60)];
    }

    async fn read_over_dead_connections(&mut self) {
        self.kill_connections();
        must(&self.process, OWNER, UNCHANGING).await;
    }

    async fn burst_while_slow(&mut self) {
        let mut up_to = |millis| Duration::from_millis(if self.random.bool() { self.random.u64(..millis) } else { 0 });
        let slowness = Slowness { call: up_to(900), new_connection: up_to(1_200), process: up_to(15) };
        *self.scene.table.slowness.lock().unwrap() = slowness;
        log::take();

        let line = "GET /subjects/unchanging/versions";
        for response in join_all((0..self.random.usize(1..150)).map(|_| ask_server(&self.process, OWNER, line))).await {
            assert_eq!(text(&response), "[1]", "{slowness:?}");
        }
        assert_eq!(log::take(), "", "{slowness:?}");
        *self.scene.table.slowness.lock().unwrap() = Slowness::default();
    }

    /// During the pause, the table returns, a key is revoked, and the connections die.
    async fn pause_until_recovery(&mut self) {
        self.read_with_quiet_keys().await;
        self.scene.is_paused.store(true, Ordering::Relaxed);
        sleep(SECOND).await;
        self.scene.network.set(Failing::Not);
        self.healthy_since = Some(Instant::now());
        self.replace_key().await;
        sleep(self.random.u32(7..100) * SECOND).await;
        self.kill_connections();
        self.scene.is_paused.store(false, Ordering::Relaxed);
        let store = self.process.registry().store().clone();
        if self.random.bool() {
            // The timer of a server fires before the requests are read.
            tokio::spawn(async move { store.probe_if_failing().await });
            tokio::task::yield_now().await;
        }
        self.read_side_by_side().await;
    }

    async fn fail_one_operation(&mut self, mark: usize) {
        let operation = if self.random.bool() { Operation::Commit } else { Operation::Batch };
        let (failing, cause) = if self.random.bool() {
            (Failing::LosesOnly(operation), "InternalServerError")
        } else {
            (Failing::ThrottlesOnly(operation), "throttled")
        };
        self.scene.network.set(failing);
        log::take();
        let response = ask(&self.process, OWNER, &posting("/subjects/failing/versions", mark)).await;
        let logged = log::take();
        assert!(response.status().is_server_error() && logged.contains(cause), "{failing:?}: {response:?} {logged}");
        self.scene.network.set(Failing::Not);
    }

    fn any_read(&mut self) -> (TestKey, String) {
        let (subject, number) = (self.random.usize(..SUBJECTS), self.random.usize(1..4));
        let line = match self.random.u8(..4) {
            0 => format!("GET /schemas/ids/{number}"),
            1 => format!("GET /subjects/s{subject}/versions/{number}"),
            2 => format!("GET /subjects/s{subject}/versions/latest"),
            _ => posting(&format!("/subjects/s{subject}"), subject),
        };
        (self.keys[self.random.usize(self.keys.len().saturating_sub(2)..self.keys.len())], line)
    }

    async fn read_side_by_side(&mut self) {
        let reads: Vec<_> = (0..4).map(|_| self.any_read()).collect();
        let is_healthy = self.is_healthy();
        let responses = join_all(reads.iter().map(|(key, line)| ask(&self.process, *key, line))).await;
        let (unconfirmed, fresh): (Vec<_>, Vec<_>) =
            reads.into_iter().zip(responses).partition(|(_, response)| is_stale(response) || response.status() == 503);
        for ((key, line), response) in unconfirmed {
            assert!(!is_healthy, "{line}: {response:?}");
            if is_stale(&response) {
                assert!(self.accepted_keys.contains(&key.id.0), "{line} for {key:?}");
                assert_eq!(self.last_given.get(&line), Some(response.body()), "{line}");
                self.stale += 1;
            }
        }
        for ((key, line), response) in fresh {
            assert!(self.healthy_since.is_some(), "{line}: {response:?}");
            assert_eq!(response.body(), ask(&self.scene.other, key, &line).await.body(), "{line}");
            if response.status() == 401 {
                self.accepted_keys.remove(&key.id.0);
            } else {
                self.accepted_keys.insert(key.id.0);
                self.last_given.insert(line, response.into_body());
            }
        }
    }

    /// A fault may begin or end in the middle of it.
    async fn register(&mut self, subject: usize, mark: usize, switches: bool) {
        let line = posting(&format!("/subjects/s{subject}/versions"), mark);
        let process = self.process.clone();
        let switch = async {
            if switches {
                sleep(ROUND_TRIP * self.random.u32(..6)).await;
                self.healthy_since = self.healthy_since.is_none().then(Instant::now);
                self.scene.network.set(if self.healthy_since.is_some() {
                    Failing::Not
                } else {
                    OUTAGES[self.random.usize(..OUTAGES.len())]
                });
            }
        };
        let (response, ()) = tokio::join!(ask(&process, OWNER, &line), switch);
        assert!(matches!(response.status().as_u16(), 200 | 503) && !is_stale(&response), "{response:?}");
        self.written.extend((response.status() == 200).then_some((subject, mark)));
    }

    async fn replace_key(&mut self) {
        let old = self.keys[self.keys.len() - 1];
        must(&self.scene.other, OWNER, &format!("DELETE /x/keys/{}", old.id)).await;
        let new = TestKey::new(old.id.0 + 1, 7);
        let registry = self.scene.other.registry().clone().with_store(|store| store.for_step());
        registry.create_key(&new.item(&["developer"])).await.unwrap();
        self.keys.push(new);
    }

    async fn step(&mut self, mark: usize) {
        let subject = self.random.usize(..SUBJECTS);
        match self.random.u8(..40) {
            0..2 => self.register(subject, mark, true).await,
            2..5 => self.register(subject, mark, false).await,
            5 => drop(ask(&self.scene.other, OWNER, &format!("DELETE /subjects/s{subject}/versions/latest")).await),
            6 => self.replace_key().await,
            7..13 => sleep(Duration::from_millis(self.random.u64(..6_000))).await,
            13..15 if self.is_healthy() => self.toggle_grant().await,
            15 if self.is_healthy() => self.read_over_dead_connections().await,
            16 if self.is_healthy() => self.fail_one_operation(mark).await,
            17 if self.is_healthy() => self.burst_while_slow().await,
            13..16 if self.healthy_since.is_none() => self.read_with_quiet_keys().await,
            16 if self.healthy_since.is_none() => self.pause_until_recovery().await,
            _ => self.read_side_by_side().await,
        }
    }
}

#[tokio::test(start_paused = true)]
async fn no_response_is_stale_outside_an_outage_and_none_is_invented_within() {
    let mut stale = 0;
    for seed in 0..if is_long_run() { 60 } else { 4 } {
        let scene = Scene::new(seed).await;
        let process = if seed % 2 == 0 { scene.server(options()).await } else { scene.function(options()).await };
        let (last_given, accepted_keys, written) = Default::default();
        let (random, healthy_since) = (Rng::with_seed(seed), Some(Instant::now()));
        let mut run = Run {
            random,
            scene,
            process,
            keys: vec![CLIENT],
            healthy_since,
            last_given,
            accepted_keys,
            written,
            stale,
            has_grant: false,
        };
        for subject in 0..SUBJECTS {
            run.register(subject, subject, false).await;
        }
        run.confirm_quiet_keys().await;
        for mark in SUBJECTS..STEPS {
            Box::pin(run.step(mark)).await;
        }
        for (subject, mark) in run.written {
            must(&run.scene.other, OWNER, &posting(&format!("/subjects/s{subject}?deleted=true"), mark)).await;
        }
        stale = run.stale;
    }
    assert!(stale > 100, "only {stale} responses were sent during outages");
}
