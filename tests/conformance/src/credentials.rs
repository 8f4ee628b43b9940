//! The way into a closed registry. No file has a secret: the runner is an issuer of tokens, and remembers the keys in answers.
//!
//! | word | where | stands for |
//! |---|---|---|
//! | `@issuer` | a setting | the runner, as a value of `REGISTRAR_ISSUERS` |
//! | `@token` | a header | a token of the administrator `jwt:test:root` |
//! | `@key`, `@keyId`, `@basic` | a header, a path | the last key that was answered: whole, its id, as credentials of HTTP Basic |
//! | `@oldKey` | a header | the key before the last one |

use crate::Result;
use crate::case::Environment;
use crate::entry::Session;
use crate::exchange::{Reply, Request};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use ring::rand::{SystemRandom, generate};
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::json;
use std::sync::LazyLock;

/// The beginning of the year 2100, in seconds.
const TOKEN_END: u64 = 4_102_444_800;

struct Issuer {
    setting: String,
    token: String,
}

impl Issuer {
    fn generate() -> Option<Self> {
        let seed: [u8; 32] = generate(&SystemRandom::new()).ok()?.expose();
        let pair = Ed25519KeyPair::from_seed_unchecked(&seed).ok()?;
        let key = json!({"kty": "OKP", "crv": "Ed25519", "x": URL_SAFE_NO_PAD.encode(pair.public_key())});
        let setting = json!([{
            "name": "test", "issuer": "runner", "audience": "registrar",
            "jwks": {"keys": [key]}, "scopes": {"all": ["administrator"]},
        }]);
        let claims = json!({"iss": "runner", "aud": "registrar", "sub": "root", "scope": "all", "exp": TOKEN_END});
        let signed = [json!({"alg": "EdDSA"}), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let signature = URL_SAFE_NO_PAD.encode(pair.sign(signed.as_bytes()));
        Some(Self { setting: setting.to_string(), token: format!("{signed}.{signature}") })
    }
}

fn issuer() -> Result<&'static Issuer> {
    static ISSUER: LazyLock<Option<Issuer>> = LazyLock::new(Issuer::generate);
    ISSUER.as_ref().ok_or_else(|| "no key pair could be made".to_owned())
}

/// The setting with which a server behaves as the reference does, where its default is safer.
pub(crate) fn exact() -> Environment {
    Environment::from([("REGISTRAR_EXACT_CONFLUENT".to_owned(), "true".to_owned())])
}

/// Returns the settings for a case: [`exact`], unless the case says otherwise, and its own with `@issuer` replaced.
pub(crate) fn settings_of_case(environment: &Environment) -> Result<Environment> {
    let setting = &issuer()?.setting;
    let own = environment.iter().map(|(name, value)| (name.clone(), value.replace("@issuer", setting)));
    Ok(exact().into_iter().chain(own).collect())
}

/// Adds the settings of a closed registry that trusts the runner.
pub(crate) fn closed(environment: &Environment) -> Result<Environment> {
    let added = [("REGISTRAR_ACCESS", "keys"), ("REGISTRAR_ISSUERS", &issuer()?.setting)];
    Ok(environment.clone().into_iter().chain(added.map(|(name, value)| (name.to_owned(), value.to_owned()))).collect())
}

/// Whether a case with these settings chooses the mode of access, and so sends credentials of its own.
pub(crate) fn sets_access(environment: &Environment) -> bool {
    environment.contains_key("REGISTRAR_ACCESS")
}

/// Adds the administrator's token to a request. An open registry ignores it.
pub(crate) fn as_root(request: Request) -> Result<Request> {
    Ok(request.bearing(&issuer()?.token))
}

/// Creates a key in a registry that trusts the runner.
pub(crate) fn create_key(session: &mut dyn Session, principal: &str, roles: &[String]) -> Result<String> {
    let body = json!({"principal": principal, "roles": roles}).to_string();
    let reply = session.send(&as_root(Request::new("POST", "/x/keys", Some(body)))?)?;
    key_in(&reply).ok_or_else(|| format!("no key for {principal}: {}", reply.text()))
}

fn key_in(reply: &Reply) -> Option<String> {
    Some(reply.json().ok()?.get("key")?.text()?.to_owned())
}

/// The last two keys that a registry has answered.
#[derive(Default)]
pub(crate) struct AnsweredKeys {
    last: String,
    old: String,
}

impl AnsweredKeys {
    /// Sends a request with its words replaced, and remembers the key in the answer.
    pub(crate) fn send(&mut self, session: &mut dyn Session, request: &Request) -> Result<Reply> {
        let reply = session.send(&self.fill(request.clone())?)?;
        if request.target.starts_with("/x/keys")
            && let Some(key) = key_in(&reply)
        {
            self.old = std::mem::replace(&mut self.last, key);
        }
        Ok(reply)
    }

    fn fill(&self, mut request: Request) -> Result<Request> {
        let (id, secret) = self.last.trim_start_matches("rk_").split_once('_').unwrap_or_default();
        let (basic, token) = (STANDARD.encode(format!("{id}:{secret}")), &issuer()?.token);
        let words =
            [("@keyId", id), ("@key", &self.last), ("@oldKey", &self.old), ("@basic", &basic), ("@token", token)];
        for text in request.headers.iter_mut().map(|(_, value)| value).chain([&mut request.target]) {
            for (word, value) in words {
                *text = text.replace(word, value);
            }
        }
        Ok(request)
    }
}
