//! Clients that start together, served by a model of Lambda: each instance takes one request at a time, and begins with empty caches.

use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use http::Request;
use registrar_harness::TestKey;
use registrar_harness::schemas::{record_of, request};
use registrar_http::{AccessMode, HttpOptions, HttpService, ResponseCacheOptions, service};
use registrar_model::Subject;
use registrar_settings::Values;
use registrar_settings::declared::REGISTRAR_RESPONSE_CACHE_BYTES;
use registrar_store::{Concurrency, StoreError, TimeLimit};
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::{Answer, Assumptions, Crowd, DEADLINE, Report};

const KEY: TestKey = TestKey::new(1, 1);
/// The default quota of an account, which is also what a function may add in ten seconds.
const CONCURRENCY: usize = 1_000;
/// The start of an instance, before its first read.
const COLD_START: Duration = Duration::from_millis(100);

/// The subjects of a cluster that restarts.
const SUBJECTS: usize = 100;

/// What each client does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// It fetches the one id that has just been registered.
    FetchNewId,
    /// It registers the same new schema as all others.
    RegisterNewSchema,
    /// As on the cost page: it registers 5 schemas again, reads 5 latest versions, and fetches 20 ids.
    Start,
}

/// Clients with one API key. None retries, so each ends at its first refusal.
#[derive(Clone, Copy, Debug)]
pub struct Fleet {
    /// What each does.
    pub work: Work,
    /// Their number.
    pub clients: u32,
    /// They begin evenly within this time.
    pub within: Duration,
    /// The size of each schema.
    pub kilobytes: usize,
}

/// The figures of a fleet.
#[derive(Debug)]
pub struct FleetReport {
    /// The requests that have reached an instance.
    pub served: Report,
    /// The clients that have met Lambda's quota.
    pub refused: usize,
    /// The instances that were started.
    pub instances: usize,
}

#[derive(Default)]
struct Instances {
    /// Those of the read function, and those of the write function.
    idle: [Vec<HttpService>; 2],
    busy: usize,
    started: usize,
    refused: usize,
}

struct Deployment {
    crowd: Crowd,
    instances: Mutex<Instances>,
    /// For each subject, the body that registers its schema.
    bodies: Vec<Bytes>,
}

/// A third of the text is random, so it is stored in a quarter of its size.
fn schema(kilobytes: usize, number: usize) -> String {
    let text = record_of(kilobytes * 1_000 / 3, number);
    let padding = "x".repeat(kilobytes * 1_000 - text.len());
    text.replace(r#""doc":""#, &format!(r#""doc":"{padding}"#))
}

impl Fleet {
    /// Runs the fleet against a new table, with no instance running.
    pub async fn run(self, seed: u64, assumptions: Assumptions) -> FleetReport {
        let deployment = Arc::new(self.deploy(Crowd::new(seed, assumptions).await).await);
        let mut clients = JoinSet::new();
        for number in 0..self.clients {
            let deployment = Arc::clone(&deployment);
            clients.spawn(async move {
                sleep(self.within * number / self.clients).await;
                Box::pin(deployment.client(self.work, number as usize)).await
            });
        }
        let answers = clients.join_all().await.into_iter().flatten().collect();
        let name = format!("{:?}: {} in {:?}, {} KB", self.work, self.clients, self.within, self.kilobytes);
        let served = deployment.crowd.report(&name, answers).await;
        let instances = deployment.instances.lock().unwrap();
        FleetReport { served, refused: instances.refused, instances: instances.started }
    }

    async fn deploy(self, crowd: Crowd) -> Deployment {
        crowd.model.limit_as_new().await;
        crowd.direct.registry.begin_policy([1; 32]).await.unwrap();
        crowd.direct.registry.create_key(&KEY.item(&["developer"])).await.unwrap();
        let mut bodies = Vec::new();
        for number in 0..if self.work == Work::Start { SUBJECTS } else { 1 } {
            let text = schema(self.kilobytes, number);
            bodies.push(json!({ "schema": text }).to_string().into());
            if self.work == Work::RegisterNewSchema {
                crowd.subjects.lock().unwrap().insert(Subject::parse("s-0"));
            } else {
                crowd.given(format!("s-{number}"), request(text)).await;
            }
        }
        Deployment { crowd, instances: Mutex::default(), bodies }
    }
}

impl Deployment {
    async fn client(&self, work: Work, number: usize) -> Vec<Answer> {
        let mut answers = Vec::new();
        for step in 0..if work == Work::Start { 30 } else { 1 } {
            let at = (number * 37 + step) % self.bodies.len();
            let (request, body) = match (work, step) {
                (Work::RegisterNewSchema, _) | (Work::Start, 0..5) => {
                    (Request::post(format!("/subjects/s-{at}/versions")), self.bodies[at].clone())
                }
                (Work::Start, 5..10) => (Request::get(format!("/subjects/s-{at}/versions/latest")), Bytes::new()),
                _ => (Request::get(format!("/schemas/ids/{}?subject=s-{at}", at + 1)), Bytes::new()),
            };
            let request = request.header("x-api-key", KEY.header()).header("content-type", "application/json");
            let Some(answer) = self.invoke(request.body(body).unwrap()).await else { break };
            answers.push(answer);
        }
        answers
    }

    /// Returns `None` if Lambda refuses the request.
    async fn invoke(&self, request: Request<Bytes>) -> Option<Answer> {
        let began = Instant::now();
        let writes = !request.body().is_empty();
        let idle = {
            let mut instances = self.instances.lock().unwrap();
            if instances.busy == CONCURRENCY {
                instances.refused += 1;
                return None;
            }
            instances.busy += 1;
            instances.idle[usize::from(writes)].pop()
        };
        let instance = match idle {
            Some(instance) => instance,
            None => self.start(writes).await,
        };
        let end = instance.registry().store().runtime().clock.now() + DEADLINE;
        let response = instance.respond_within(request, TimeLimit::Until(end)).await;
        let mut instances = self.instances.lock().unwrap();
        instances.busy -= 1;
        instances.idle[usize::from(writes)].push(instance);
        let error = (response.status() != 200).then(|| StoreError::Exhausted(format!("{response:?}")).into());
        Some(Answer { began, took: began.elapsed(), error })
    }

    /// Makes the reads of `init` in `shared/lambda/src/run.rs`.
    async fn start(&self, writes: bool) -> HttpService {
        self.instances.lock().unwrap().started += 1;
        sleep(COLD_START).await;
        let registry =
            self.crowd.process().registry.with_store(|store| store.with_outage_watch("crowd", Concurrency::OneRequest));
        registry.store().check_layout(writes).await.unwrap();
        let mut options = HttpOptions {
            access: if writes { registrar_http::RouteSet::All } else { registrar_http::RouteSet::ReadsOnly },
            response_cache: ResponseCacheOptions {
                bytes: Values::default().get(&REGISTRAR_RESPONSE_CACHE_BYTES),
                ..ResponseCacheOptions::default()
            },
            ..HttpOptions::default()
        };
        options.auth.mode = Some(AccessMode::Keys);
        let instance = service(registry, options);
        instance.prepare().await;
        instance
    }
}

impl fmt::Display for FleetReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\n{}", Report::HEADING, self.served)?;
        write!(f, "{} instances, {} clients refused by Lambda", self.instances, self.refused)
    }
}
