//! The calls to AWS KMS. They decrypt the keys for sensitive metadata, and wrap and unwrap the data encryption keys
//! (DEKs) of those key encryption keys that are shared with the registry.

use crate::{AwsClient, AwsError, AwsService};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use registrar_settings::declared;
use serde_json::{Value, json};

/// How requests address AWS KMS: its service name, its `X-Amz-Target` prefix and the variable for its endpoint.
pub const SERVICE: AwsService =
    AwsService { name: "kms", target: "TrentService", endpoint_variable: declared::REGISTRAR_KMS_ENDPOINT.name() };

/// The encryption context of a data key (`--encryption-context registrar=metadata`). KMS decrypts no ciphertext that
/// was made with another context, and a policy can require this one.
const CONTEXT: (&str, &str) = ("registrar", "metadata");

/// The result of the KMS operation `Decrypt`. The type has no `Debug`, since it holds a key in clear.
pub struct Decrypted {
    /// The bytes of the key that KMS has decrypted.
    pub plaintext: Vec<u8>,
    /// The ARN of the KMS key that has decrypted the ciphertext.
    pub key_arn: String,
}

/// Decrypts a data key with KMS. `ciphertext` is in base64, as `GenerateDataKey` returns it.
pub(crate) async fn decrypt(kms: &AwsClient, ciphertext: &str) -> Result<Decrypted, AwsError> {
    decrypted(&kms.call("Decrypt", &body(ciphertext)).await?)
}

/// Encrypts a DEK with the KMS key `key_arn`. Like the registry's clients, it sends no encryption context.
pub async fn wrap(kms: &AwsClient, key_arn: &str, dek: &[u8]) -> Result<Vec<u8>, AwsError> {
    let response = kms.call("Encrypt", &json!({ "KeyId": key_arn, "Plaintext": STANDARD.encode(dek) })).await?;
    key_in(&response, "CiphertextBlob")
}

/// Decrypts a DEK with the KMS key `key_arn`. A client cannot use this to decrypt the registry's own data keys: those
/// belong to another KMS key, and need an encryption context that this call does not send.
pub async fn unwrap(kms: &AwsClient, key_arn: &str, wrapped: &[u8]) -> Result<Decrypted, AwsError> {
    decrypted(&kms.call("Decrypt", &json!({ "KeyId": key_arn, "CiphertextBlob": STANDARD.encode(wrapped) })).await?)
}

fn decrypted(response: &Value) -> Result<Decrypted, AwsError> {
    let key_arn = response["KeyId"].as_str().unwrap_or_default().to_owned();
    Ok(Decrypted { plaintext: key_in(response, "Plaintext")?, key_arn })
}

fn key_in(answer: &Value, member: &str) -> Result<Vec<u8>, AwsError> {
    let key = answer[member].as_str().and_then(|text| STANDARD.decode(text).ok());
    key.ok_or_else(|| AwsError::Permanent("the response holds no key".to_owned()))
}

fn body(ciphertext: &str) -> Value {
    let (context, value) = CONTEXT;
    json!({ "CiphertextBlob": ciphertext, "EncryptionContext": { context: value } })
}

#[cfg(test)]
mod tests;
