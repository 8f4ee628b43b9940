//! A fleet that reads with one key, through the gates of many processes.

use std::time::Duration;

use http::Request;
use registrar_harness::TestKey;
use registrar_harness::schemas::{record, request};
use registrar_http::{AccessMode, HttpOptions, HttpService, service};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::{Answer, Crowd};

const KEY: TestKey = TestKey::new(1, 1);
const PROCESSES: usize = 50;
/// So many that no subject's partition is the limit.
const SUBJECTS: usize = 100;

impl Crowd {
    /// Reads `rate` versions a second for the time `length`, in an open loop. The processes start cold. Every answer must be 200.
    pub async fn read_with_one_key(&self, rate: u32, length: Duration) -> Vec<Answer> {
        self.direct.registry.begin_policy([1; 32]).await.unwrap();
        self.direct.registry.create_key(&KEY.item(&["viewer"])).await.unwrap();
        for number in 0..SUBJECTS {
            self.given(format!("s-{number}"), request(record(number))).await;
        }
        let mut options = HttpOptions::default();
        options.auth.mode = Some(AccessMode::Keys);
        let services: Vec<_> = (0..PROCESSES).map(|_| service(self.process().registry, options.clone())).collect();
        let (began, mut readers) = (Instant::now(), JoinSet::new());
        for due in (0..u64::MAX).map(|sent| Duration::from_secs(sent) / rate).take_while(|due| *due < length) {
            sleep_until(began + due).await;
            readers.spawn(read(services[readers.len() % PROCESSES].clone(), readers.len() % SUBJECTS));
        }
        readers.join_all().await
    }
}

async fn read(service: HttpService, subject: usize) -> Answer {
    let began = Instant::now();
    let request = Request::get(format!("/subjects/s-{subject}/versions/1")).header("x-api-key", KEY.header());
    let answer = Box::pin(service.respond(request.body("".into()).unwrap())).await;
    assert_eq!(answer.status(), 200, "{answer:?}");
    Answer { began, took: began.elapsed(), error: None }
}
