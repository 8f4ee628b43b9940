//! Faults that come and go under mixed load, while a second process deletes versions and revokes keys.
//!
//! With a healthy table, each response is that of a process without a cache. During an outage, each success is the last response that
//! this process gave to that request, for a key that it has accepted and not seen revoked. No acknowledged write is lost.

use super::*;
use fastrand::Rng;
use futures_util::future::join_all;
use registrar_harness::is_long_run;
use std::collections::{BTreeMap, BTreeSet};

const SUBJECTS: usize = 3;
const STEPS: usize = 300;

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
}

impl Run {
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
        let is_healthy = self.healthy_since.is_some_and(|since| since.elapsed() >= 5 * SECOND);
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
                    OUTAGES[self.random.usize(..3)]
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
        };
        for subject in 0..SUBJECTS {
            run.register(subject, subject, false).await;
        }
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
