//! An issuer that signs whatever a test asks for.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::hmac;
use ring::rand::SystemRandom;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};

pub(crate) const EXPIRY: u64 = 1_000_000;

pub(crate) struct Signer {
    kid: &'static str,
    pair: Ed25519KeyPair,
}

impl Signer {
    pub(crate) fn new(kid: &'static str) -> Self {
        let document = Ed25519KeyPair::generate_pkcs8(&SystemRandom::new()).unwrap();
        Self { kid, pair: Ed25519KeyPair::from_pkcs8(document.as_ref()).unwrap() }
    }

    pub(crate) fn public_key(&self) -> &[u8] {
        self.pair.public_key().as_ref()
    }

    pub(crate) fn jwk(&self) -> Value {
        json!({"kty": "OKP", "crv": "Ed25519", "kid": self.kid, "x": encode(self.public_key())})
    }

    pub(crate) fn token(&self) -> String {
        self.with_reservations(&json!({}))
    }

    pub(crate) fn with_reservations(&self, changes: &Value) -> String {
        self.sign(&unsigned(&json!({"alg": "EdDSA", "kid": self.kid}), changes))
    }

    pub(crate) fn with_header(&self, changes: &Value) -> String {
        self.sign(&unsigned(&changed(json!({"alg": "EdDSA", "kid": self.kid}), changes), &json!({})))
    }

    fn sign(&self, text: &str) -> String {
        format!("{text}.{}", encode(self.pair.sign(text.as_bytes())))
    }
}

pub(crate) fn signed_with_secret(secret: &[u8]) -> String {
    let text = unsigned(&json!({"alg": "HS256"}), &json!({}));
    format!("{text}.{}", encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), text.as_bytes())))
}

pub(crate) fn unsigned(header: &Value, changes: &Value) -> String {
    let claims =
        changed(json!({"iss": "https://corp.example", "aud": "registry", "sub": "ann", "exp": EXPIRY}), changes);
    format!("{}.{}", encode(header.to_string()), encode(claims.to_string()))
}

pub(crate) fn setting(changes: &Value) -> Value {
    changed(json!({"name": "corp", "issuer": "https://corp.example", "audience": "registry"}), changes)
}

/// Sets members of an object; null removes one.
pub(crate) fn changed(mut object: Value, changes: &Value) -> Value {
    let members = object.as_object_mut().unwrap();
    members.extend(changes.as_object().unwrap().clone());
    members.retain(|_, value| !value.is_null());
    object
}

pub(crate) fn encode(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}
