//! When a key set is fetched.

use crate::at;
use crate::signer::{Signer, setting};
use futures_util::FutureExt;
use futures_util::future::join_all;
use registrar_identity::{AuthenticationError, Issuers, JwksFetcher};
use serde_json::json;
use std::sync::{Arc, Mutex};

const URL: &str = "https://corp.example/keys";

#[derive(Default)]
struct KeyServer {
    /// `None` if it never answers.
    body: Option<String>,
    asked: Vec<String>,
}

struct Scene {
    issuers: Issuers,
    server: Arc<Mutex<KeyServer>>,
}

impl Scene {
    fn new(signer: &Signer) -> Self {
        let server = Arc::<Mutex<KeyServer>>::default();
        let shared = Arc::clone(&server);
        let fetch: JwksFetcher = Arc::new(move |url| {
            let mut server = shared.lock().unwrap();
            server.asked.push(url.to_string());
            match server.body.clone() {
                Some(body) => tokio::task::yield_now().map(|()| Ok(body.into())).boxed(),
                None => std::future::pending().boxed(),
            }
        });
        let issuers = Issuers::parse_with(&json!([setting(&json!({"jwksUrl": URL}))]).to_string(), Some(&fetch));
        let scene = Self { issuers: issuers.unwrap(), server };
        scene.publish(&[signer]);
        scene
    }

    fn publish(&self, signers: &[&Signer]) {
        let keys: Vec<_> = signers.iter().map(|signer| signer.jwk()).collect();
        self.server.lock().unwrap().body = Some(json!({"keys": keys}).to_string());
    }

    /// Returns the status of the answer, and the number of fetches so far.
    async fn send(&self, token: &str, seconds: u64) -> (u16, usize) {
        let status = match self.issuers.verify(token, at(seconds)).await {
            Ok(_) => 200,
            Err(AuthenticationError::Invalid(_) | AuthenticationError::InvalidClaims(_)) => 401,
            Err(AuthenticationError::Busy) => 429,
            Err(AuthenticationError::Unavailable(_) | AuthenticationError::ClientRefused(_)) => 503,
        };
        (status, self.server.lock().unwrap().asked.len())
    }
}

#[tokio::test(start_paused = true)]
async fn keys_are_fetched_once_when_first_needed_also_if_the_first_sender_hangs_up() {
    let own = Signer::new("a");
    let (scene, token) = (Scene::new(&own), own.token());
    assert_eq!(scene.send(&own.with_reservations(&json!({"iss": "https://evil.example"})), 0).await, (401, 0));
    assert_eq!(scene.send(&token, 0).now_or_never(), None);
    assert_eq!(join_all((0..20).map(|_| scene.send(&token, 0))).await, [(200, 1); 20]);
}

#[tokio::test(start_paused = true)]
async fn a_token_cannot_name_the_address_of_its_keys() {
    let (scene, evil) = (Scene::new(&Signer::new("a")), "https://evil.example/keys");
    let token = Signer::new(evil).with_header(&json!({"jku": evil, "x5u": evil}));
    assert_eq!(scene.send(&token, 0).await, (401, 1));
    assert_eq!(scene.server.lock().unwrap().asked, [URL]);
}

#[tokio::test(start_paused = true)]
async fn unknown_kids_cause_one_fetch_in_five_seconds() {
    let (old, new, forger) = (Signer::new("a"), Signer::new("b"), Signer::new("c"));
    let scene = Scene::new(&old);
    assert_eq!(scene.send(&old.token(), 0).await, (200, 1));
    scene.publish(&[&new]);
    for (signer, now, expected) in
        [(&new, 4, (401, 1)), (&new, 5, (200, 2)), (&old, 6, (401, 2)), (&forger, 9, (401, 2)), (&forger, 10, (401, 3))]
    {
        assert_eq!(scene.send(&signer.token(), now).await, expected, "{now}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_removed_key_ends_its_remembered_tokens_within_five_minutes() {
    let own = Signer::new("a");
    let scene = Scene::new(&own);
    assert_eq!(scene.send(&own.token(), 0).await, (200, 1));
    scene.publish(&[]);
    assert_eq!(scene.send(&own.token(), 299).await, (200, 1));
    assert_eq!(scene.send(&own.token(), 300).await, (401, 2));
}

#[tokio::test(start_paused = true)]
async fn the_last_good_keys_count_for_a_day_of_failures() {
    for body in [None, Some("<html>".to_owned())] {
        let own = Signer::new("a");
        let (scene, token) = (Scene::new(&own), own.token());
        assert_eq!(scene.send(&token, 0).await, (200, 1));
        scene.server.lock().unwrap().body = body;
        for (now, expected) in [(300, (200, 2)), (359, (200, 2)), (86_399, (200, 3)), (86_400, (503, 3))] {
            assert_eq!(scene.send(&token, now).await, expected, "{now}");
        }
        scene.publish(&[&own]);
        assert_eq!(scene.send(&token, 86_409).await, (200, 4));
    }
}

#[tokio::test(start_paused = true)]
async fn only_one_request_waits_for_a_refresh() {
    let own = Signer::new("a");
    let (scene, token) = (Scene::new(&own), own.token());
    scene.send(&token, 0).await;
    assert_eq!(scene.send(&token, 300).now_or_never(), None);
    assert_eq!(scene.send(&token, 300).now_or_never(), Some((200, 1)));
}
