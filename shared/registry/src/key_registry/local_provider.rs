//! A stand-in for a key management service (KMS), for development and tests. It wraps data encryption keys with a
//! secret that the process holds.

use super::{KeyMaterial, KeyProvider, KmsCall, KmsError};
use ring::aead::{AES_128_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::hkdf::{HKDF_SHA256, Salt};
use ring::rand::{SecureRandom, SystemRandom};
use std::fmt;
use std::future::ready;

/// Wraps the DEKs of every shared KEK of the type `local-kms` as the clients' driver of that name does: with
/// AES-128-GCM, under a key that HKDF-SHA256 derives from a secret. It is no KMS: it has one key for all key ids, and
/// no rotation.
pub struct LocalKeyProvider(LessSafeKey);

impl LocalKeyProvider {
    /// Creates the provider from the `secret` that the clients' `local-kms` driver is configured with. Returns `None`
    /// if no key can be derived from it.
    pub fn new(secret: &str) -> Option<Self> {
        let derived = Salt::new(HKDF_SHA256, &[]).extract(secret.as_bytes());
        Some(Self(LessSafeKey::new(UnboundKey::from(derived.expand(&[], &AES_128_GCM).ok()?))))
    }

    /// Encrypts a DEK, and returns the nonce, the ciphertext and the tag, one after the other.
    fn seal(&self, material: &KeyMaterial) -> Option<Vec<u8>> {
        let mut nonce = [0; NONCE_LEN];
        let mut sealed = material.reveal().to_vec();
        SystemRandom::new().fill(&mut nonce).ok()?;
        self.0.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::empty(), &mut sealed).ok()?;
        Some([&nonce[..], &sealed].concat())
    }

    fn open(&self, wrapped: &[u8]) -> Option<KeyMaterial> {
        let (nonce, sealed) = wrapped.split_first_chunk::<NONCE_LEN>()?;
        let mut sealed = sealed.to_vec();
        let opened = self.0.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), &mut sealed).ok()?;
        Some(KeyMaterial::new(opened.to_vec()))
    }
}

impl KeyProvider for LocalKeyProvider {
    fn has(&self, kms_type: &str, _: &str) -> bool {
        kms_type == "local-kms"
    }

    fn wrap<'a>(&'a self, _: &'a str, material: &'a KeyMaterial) -> KmsCall<'a, Vec<u8>> {
        Box::pin(ready(self.seal(material).ok_or_else(|| KmsError::Failed("no random bytes".to_owned()))))
    }

    fn unwrap<'a>(&'a self, _: &'a str, wrapped: &'a [u8]) -> KmsCall<'a, KeyMaterial> {
        let foreign = || KmsError::Foreign("the local secret has not wrapped this DEK".to_owned());
        Box::pin(ready(self.open(wrapped).ok_or_else(foreign)))
    }
}

impl fmt::Debug for LocalKeyProvider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LocalKeyProvider")
    }
}
