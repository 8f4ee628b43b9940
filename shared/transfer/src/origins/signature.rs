//! Signs and verifies export files (bundles) with Ed25519, using keys as OpenSSL writes them.

use crate::files::{self, at};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ring::signature::{ED25519, Ed25519KeyPair, UnparsedPublicKey};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{PrivatePkcs8KeyDer, SubjectPublicKeyInfoDer};
use std::path::Path;

/// The DER bytes that precede the 32 bytes of an Ed25519 public key (RFC 8410, section 4).
const PUBLIC_KEY_PREFIX: [u8; 12] = [0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00];

pub(crate) struct SigningKey(Ed25519KeyPair);

impl SigningKey {
    pub(crate) fn read(path: &Path) -> Result<Self, String> {
        let der = PrivatePkcs8KeyDer::from_pem_slice(files::read(path)?.as_bytes()).ok();
        let pair = der.and_then(|der| Ed25519KeyPair::from_pkcs8_maybe_unchecked(der.secret_pkcs8_der()).ok());
        pair.map(Self).ok_or_else(|| at(path)("no Ed25519 private key; `openssl genpkey -algorithm ed25519` makes one"))
    }

    pub(super) fn sign(&self, text: &str) -> String {
        STANDARD.encode(self.0.sign(text.as_bytes()))
    }
}

/// Verifies the base64-encoded Ed25519 `signature` of `text` with the public key in the PEM file at `path`.
pub(super) fn verify(path: &Path, text: &str, signature: &str) -> Result<(), String> {
    let der = SubjectPublicKeyInfoDer::from_pem_slice(files::read(path)?.as_bytes()).ok();
    let key = der.as_ref().and_then(|der| der.strip_prefix(&PUBLIC_KEY_PREFIX));
    let key = key.ok_or_else(|| at(path)("no Ed25519 public key; `openssl pkey -pubout` makes one"))?;
    let is_valid = |bytes: Vec<u8>| UnparsedPublicKey::new(&ED25519, key).verify(text.as_bytes(), &bytes).is_ok();
    if STANDARD.decode(signature).is_ok_and(is_valid) {
        return Ok(());
    }
    Err(format!("the signature does not match the key in {}", path.display()))
}
