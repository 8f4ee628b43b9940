//! The interface to a key management service (KMS), with which the server wraps and unwraps data encryption keys
//! (DEKs).

use super::{KeyMaterial, KeyRegistryError};
use crate::Registry;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use registrar_model::{DekAlgorithm, Kek};
use std::fmt;
use std::pin::Pin;

/// The future of one attempt to wrap or unwrap a key with a KMS.
pub type KmsCall<'a, T> = Pin<Box<dyn Future<Output = Result<T, KmsError>> + Send + 'a>>;

/// Wraps and unwraps DEKs with the KMS keys that the operator lets the server use. A provider never sees a KEK's
/// `kmsProps`, so no client chooses a role, an endpoint or credentials.
pub trait KeyProvider: fmt::Debug + Send + Sync {
    /// Whether this provider can wrap and unwrap DEKs with the KMS key of this type and id.
    fn has(&self, kms_type: &str, key_id: &str) -> bool;

    /// Encrypts a DEK without associated data, as the clients do.
    fn wrap<'a>(&'a self, key_id: &'a str, material: &'a KeyMaterial) -> KmsCall<'a, Vec<u8>>;

    /// Decrypts a wrapped DEK with the KMS key `key_id`. It must fail if another key has wrapped the DEK.
    fn unwrap<'a>(&'a self, key_id: &'a str, wrapped: &'a [u8]) -> KmsCall<'a, KeyMaterial>;
}

/// Why a call of a KMS failed. The text is for the log, and holds no key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KmsError {
    /// The KMS call has failed for a temporary reason, so a retry may succeed.
    Transient(String),
    /// The KMS denies the server the permission to use the key.
    Denied(String),
    /// The bytes to unwrap were not encrypted with this KMS key.
    Foreign(String),
    /// The KMS call has failed for a reason that has no variant of its own, and is not retried.
    Failed(String),
}

/// A shared KEK whose KMS key the server may use.
pub(super) struct UsableKek<'a> {
    registry: &'a Registry,
    provider: &'a dyn KeyProvider,
    kek: &'a Kek,
}

impl Registry {
    /// Returns a handle that wraps and unwraps DEKs with the KEK's KMS key. Every KMS call goes through one. It fails
    /// if the KEK is not shared, or if no provider has its key.
    pub(super) fn usable<'a>(&'a self, kek: &'a Kek) -> Result<UsableKek<'a>, KeyRegistryError> {
        if !kek.shared {
            return Err(KeyRegistryError::Invalid("shared"));
        }
        let provider = self.settings.key_providers.iter().find(|one| one.has(&kek.kms_type, &kek.kms_key_id));
        let provider = provider.ok_or_else(|| KeyRegistryError::KmsKeyNotListed(kek.name.clone()))?;
        Ok(UsableKek { registry: self, provider: &**provider, kek })
    }
}

impl UsableKek<'_> {
    pub(super) fn generate(&self, algorithm: DekAlgorithm) -> Result<KeyMaterial, KeyRegistryError> {
        KeyMaterial::generate(algorithm).ok_or_else(|| self.failed("no random bytes"))
    }

    /// Encrypts a DEK with the KEK's KMS key, and returns the result in base64.
    pub(super) async fn wrap(&self, material: &KeyMaterial) -> Result<String, KeyRegistryError> {
        let wrapped = self.call(|| self.provider.wrap(&self.kek.kms_key_id, material)).await;
        wrapped.map(|bytes| STANDARD.encode(bytes)).map_err(|error| self.error(error))
    }

    /// Unwraps the material of a stored DEK.
    pub(super) async fn open(&self, encrypted: &str) -> Result<KeyMaterial, KeyRegistryError> {
        self.unwrap(encrypted).await.map_err(|error| self.error(error))
    }

    /// Decrypts a wrapped DEK that a client has sent. If another KMS key has wrapped it, the request counts as invalid.
    pub(super) async fn open_sent(&self, encrypted: &str) -> Result<KeyMaterial, KeyRegistryError> {
        self.unwrap(encrypted).await.map_err(|error| match error {
            KmsError::Foreign(_) => KeyRegistryError::Invalid("encryptedKeyMaterial"),
            error => self.error(error),
        })
    }

    /// Tests the KEK's KMS key by wrapping and unwrapping a random key.
    pub(super) async fn test(&self) -> Result<(), KeyRegistryError> {
        let material = self.generate(DekAlgorithm::default())?;
        let opened = self.open(&self.wrap(&material).await?).await?;
        if opened == material { Ok(()) } else { Err(self.failed("the KMS has unwrapped another key")) }
    }

    async fn unwrap(&self, encrypted: &str) -> Result<KeyMaterial, KmsError> {
        let wrapped = STANDARD.decode(encrypted).map_err(|_| KmsError::Foreign("not base64".to_owned()))?;
        self.call(|| self.provider.unwrap(&self.kek.kms_key_id, &wrapped)).await
    }

    /// Makes a KMS call, and retries it after temporary failures until the request's retry budget is spent.
    async fn call<'a, T>(&self, call: impl Fn() -> KmsCall<'a, T>) -> Result<T, KmsError> {
        let mut budget = self.registry.store.retry_budget();
        loop {
            let waited = match budget.within("no response from the KMS", call()).await {
                Ok(Err(KmsError::Transient(why))) => budget.transient(&why).await,
                Ok(answer) => return answer,
                Err(spent) => Err(spent),
            };
            waited.map_err(|spent| KmsError::Failed(spent.to_string()))?;
        }
    }

    fn error(&self, error: KmsError) -> KeyRegistryError {
        match error {
            KmsError::Denied(why) => KeyRegistryError::KmsDenied(self.kek.name.clone(), why),
            KmsError::Transient(why) | KmsError::Foreign(why) | KmsError::Failed(why) => self.failed(&why),
        }
    }

    fn failed(&self, why: &str) -> KeyRegistryError {
        KeyRegistryError::KmsFailed(self.kek.name.clone(), why.to_owned())
    }
}

impl fmt::Display for KmsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Transient(why) | Self::Denied(why) | Self::Foreign(why) | Self::Failed(why)) = self;
        f.write_str(why)
    }
}

impl std::error::Error for KmsError {}
