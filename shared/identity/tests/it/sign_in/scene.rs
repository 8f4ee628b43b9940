//! A sign-in that has begun, with a stand-in for `tokenUrl`.

use crate::at;
use crate::signer::{Signer, changed, setting};
use futures_util::FutureExt;
use http::{Request, Response};
use percent_encoding::percent_decode_str;
use registrar_access::Principal;
use registrar_identity::{AuthenticationError, IssuerResponse, Issuers, SignInAttempt};
use serde_json::{Value, json};
use std::sync::{Arc, Mutex};
use std::time::Duration;

pub(super) const CALLBACK: &str = "https://registry.example/ui/callback";
pub(super) const CODE: &str = "the code+&=/é";
pub(super) const NOW: u64 = 1000;

pub(super) struct TokenServer {
    /// The status and the body, or the cause of a failure.
    pub(super) answer: Result<(u16, String), String>,
    pub(super) delay: Duration,
    pub(super) asked: Vec<Request<String>>,
}

pub(super) struct Scene {
    pub(super) issuers: Issuers,
    pub(super) own: Signer,
    /// The key of the second issuer, `other`.
    pub(super) other: Signer,
    pub(super) attempt: SignInAttempt,
    pub(super) address: String,
    pub(super) server: Arc<Mutex<TokenServer>>,
}

impl Scene {
    /// Begins a sign-in with changes to the issuer and to its `signIn`. The server answers with a valid ID token.
    pub(super) fn new(issuer: &Value, client: &Value) -> Self {
        let (own, other) = (Signer::new("a"), Signer::new("a"));
        let first = changed(setting(&json!({"jwks": {"keys": [own.jwk()]}, "signIn": sign_in(client)})), issuer);
        let second = json!({"name": "other", "issuer": "https://other.example", "jwks": {"keys": [other.jwk()]}});
        let server = TokenServer { answer: Err(String::new()), delay: Duration::ZERO, asked: Vec::new() };
        let server = Arc::new(Mutex::new(server));
        let shared = Arc::clone(&server);
        let issuers = Issuers::parse(&json!([first, setting(&second)]).to_string()).unwrap();
        let issuers = issuers.with_exchange(Arc::new(move |request| {
            let mut server = shared.lock().unwrap();
            server.asked.push(request);
            let answer = server.answer.clone();
            let answer = answer.map(|(status, body)| Response::builder().status(status).body(body.into()).unwrap());
            tokio::time::sleep(server.delay).map(|()| answer).boxed()
        }));
        let (attempt, address) = issuers.begin_sign_in("corp", CALLBACK).unwrap();
        let scene = Self { issuers, own, other, attempt, address, server };
        scene.issue(&scene.id_token(&scene.own, &json!({})));
        scene
    }

    pub(super) fn plain() -> Self {
        Self::new(&json!({}), &json!({}))
    }

    /// Returns the parameters of the address for the browser.
    pub(super) fn query(&self) -> Value {
        fields(self.address.split_once('?').unwrap().1)
    }

    pub(super) fn id_token(&self, signer: &Signer, changes: &Value) -> String {
        signer.with_reservations(&changed(json!({"aud": "pages", "iat": NOW, "nonce": self.query()["nonce"]}), changes))
    }

    pub(super) fn issue(&self, token: &str) {
        self.server.lock().unwrap().answer = Ok((200, json!({"id_token": token}).to_string()));
    }

    pub(super) async fn finish(&self) -> Result<Principal, AuthenticationError> {
        let query = self.query();
        self.finish_with(IssuerResponse { code: CODE, state: query["state"].as_str().unwrap(), iss: None }).await
    }

    /// The attempt goes through JSON, as in a cookie. `boxed` takes only a future that is `Send`.
    pub(super) async fn finish_with(&self, answer: IssuerResponse<'_>) -> Result<Principal, AuthenticationError> {
        let attempt = serde_json::from_value(json!(self.attempt)).unwrap();
        self.issuers.finish_sign_in(&attempt, answer, CALLBACK, at(NOW)).boxed().await
    }

    pub(super) fn requests(&self) -> Vec<Request<String>> {
        std::mem::take(&mut self.server.lock().unwrap().asked)
    }
}

pub(super) fn sign_in(changes: &Value) -> Value {
    let (authorization, token) = ("https://corp.example/authorize", "https://corp.example/token?v=2");
    changed(json!({"clientId": "pages", "authorizationUrl": authorization, "tokenUrl": token}), changes)
}

pub(super) fn fields(form: &str) -> Value {
    let decode = |text: &str| percent_decode_str(&text.replace('+', " ")).decode_utf8().unwrap().into_owned();
    form.split('&').map(|field| field.split_once('=').unwrap()).map(|(name, value)| (name, decode(value))).collect()
}
