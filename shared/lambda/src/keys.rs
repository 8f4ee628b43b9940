//! The keys of a function for sensitive metadata: data keys, encrypted by AWS KMS.

use crate::aws::{AwsClient, AwsError};
use crate::kms::{self, Decrypted};
use registrar_settings::declared;
use registrar_store::{DataKey, Keyring, RetryBudget};

/// A list of `NAME:CIPHERTEXT`, separated by commas or blanks. The first key encrypts, all decrypt.
pub(crate) const VARIABLE: &str = declared::REGISTRAR_KMS_DATA_KEYS.name();

/// The data keys, and the KMS keys that have decrypted them.
#[derive(Debug, Default)]
pub(crate) struct DataKeys {
    pub(crate) keyring: Keyring,
    pub(crate) kms_key_arns: Vec<String>,
}

/// Decrypts each key with one call of KMS, one after the other: there are several only while keys are being changed. An
/// error is one line and never shows a key. Without a value there are no keys and no calls.
pub(crate) async fn read<'a>(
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
