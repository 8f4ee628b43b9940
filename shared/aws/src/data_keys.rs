//! The data keys that encrypt sensitive metadata. They are configured as ciphertexts, which AWS KMS decrypts.

use crate::kms::{self, Decrypted};
use crate::{AwsClient, AwsError, AwsIdentity};
use registrar_settings::declared;
use registrar_store::{DataKey, Keyring, RetryBudget, Store};

/// The environment variable that lists the keys for sensitive metadata as `NAME:CIPHERTEXT`, separated by commas or
/// white space. The first key encrypts, and all of them decrypt.
pub const VARIABLE: &str = declared::REGISTRAR_KMS_DATA_KEYS.name();

/// The decrypted data keys, which encrypt sensitive metadata, and the KMS keys that have decrypted them.
#[derive(Debug, Default)]
pub struct DataKeys {
    /// The decrypted data keys, with which the registry encrypts and decrypts sensitive metadata.
    pub keyring: Keyring,
    /// For each data key, the ARN of the KMS key that has decrypted it.
    pub kms_key_arns: Vec<String>,
}

/// Why the data keys cannot be read. The text is one line, and never shows a key.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{VARIABLE}: {0}")]
pub struct DataKeyError(String);

/// Reads the data keys for sensitive metadata from `REGISTRAR_KMS_DATA_KEYS`, and decrypts them with KMS, with the
/// retries that `store` allows. A process that cannot read its keys must not start, because it would store sensitive
/// values unencrypted.
pub async fn read(
    store: &Store,
    identity: &AwsIdentity,
    lookup: &impl Fn(&str) -> Option<String>,
) -> Result<DataKeys, DataKeyError> {
    let kms = || AwsClient::new(kms::SERVICE, identity, lookup);
    decrypt_all(lookup(VARIABLE).as_deref(), kms, || store.retry_budget()).await.map_err(DataKeyError)
}

/// Decrypts the `NAME:CIPHERTEXT` data keys in `value` with KMS, and retries transient failures. It takes them one by
/// one, since there are several only while keys are being changed. Without a value there are no keys and no calls.
pub(crate) async fn decrypt_all<'a>(
    value: Option<&str>,
    kms: impl Fn() -> Result<AwsClient, String>,
    budget: impl Fn() -> RetryBudget<'a>,
) -> Result<DataKeys, String> {
    let parts = value.unwrap_or_default().split([',', ' ', '\t', '\n', '\r']).filter(|part| !part.is_empty());
    let mut keys = Vec::new();
    let mut kms_key_arns = Vec::new();
    for part in parts {
        let (name, ciphertext) = part.split_once(':').ok_or("not NAME:CIPHERTEXT")?;
        let secret = decrypt(&kms()?, ciphertext, budget()).await.map_err(|error| format!("key '{name}': {error}"))?;
        keys.push(DataKey::new(name, &secret.plaintext).map_err(|error| error.to_string())?);
        kms_key_arns.push(secret.key_arn);
    }
    if keys.is_empty() {
        return Ok(DataKeys::default());
    }
    Ok(DataKeys { keyring: Keyring::new(keys).map_err(|error| error.to_string())?, kms_key_arns })
}

async fn decrypt(kms: &AwsClient, ciphertext: &str, mut budget: RetryBudget<'_>) -> Result<Decrypted, String> {
    loop {
        match kms::decrypt(kms, ciphertext).await {
            Ok(secret) => return Ok(secret),
            Err(AwsError::Permanent(why) | AwsError::Refused { why, .. }) => return Err(why),
            Err(AwsError::Transient(why)) => {
                // Logged at each attempt, because init may end before the last one.
                tracing::warn!(%why, "the request to KMS is retried");
                budget.transient(&why).await.map_err(|error| error.to_string())?;
            }
        }
    }
}
