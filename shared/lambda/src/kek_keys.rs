//! Wraps and unwraps data encryption keys with AWS KMS, for key encryption keys (KEKs) that are shared with the
//! registry. A function uses only the KMS keys that its operator has listed.

use registrar_aws::{AwsClient, AwsError, kms};
use registrar_registry::{KeyMaterial, KeyProvider, KmsCall, KmsError};
use registrar_settings::declared;
use std::collections::BTreeMap;

/// The variable that lists the ARNs of the KMS keys which shared KEKs may use, separated by commas.
pub(crate) const VARIABLE: &str = declared::REGISTRAR_KEK_KMS_KEY_ARNS.name();

/// The KMS keys that the settings allow for shared KEKs, by ARN. Each has a client for its region, which uses the
/// function's role.
#[derive(Debug)]
pub(crate) struct KekKeys(BTreeMap<String, AwsClient>);

/// The region and the key id in the ARN of a KMS key.
struct KeyArn<'a> {
    region: &'a str,
    /// The id of the key, which is the same for all replicas of a multi-region key.
    id: &'a str,
}

impl<'a> KeyArn<'a> {
    /// Parses the ARN of a KMS key. Returns `None` for wildcards, and for an alias, which can be moved to another key.
    fn parse(text: &'a str) -> Option<Self> {
        let ["arn", partition, "kms", region, account, resource] = text.split(':').collect::<Vec<_>>()[..] else {
            return None;
        };
        let id = resource.strip_prefix("key/")?;
        let is_word = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
        [partition, region, account, id].into_iter().all(is_word).then_some(Self { region, id })
    }
}

impl KekKeys {
    /// Parses the list of the KMS keys that shared KEKs may use, and returns `None` if it is empty. It fails for an
    /// invalid ARN, and for a key among `metadata_keys`, the KMS keys that protect the registry's sensitive metadata.
    pub(crate) fn read(
        value: Option<&str>,
        metadata_keys: &[String],
        kms: impl Fn() -> Result<AwsClient, String>,
    ) -> Result<Option<Self>, String> {
        let mut clients = BTreeMap::new();
        for text in value.unwrap_or_default().split(',').map(str::trim).filter(|text| !text.is_empty()) {
            let arn = KeyArn::parse(text)
                .ok_or_else(|| format!("'{text}' is not arn:PARTITION:kms:REGION:ACCOUNT:key/ID"))?;
            if metadata_keys.iter().any(|other| other.rsplit('/').next() == Some(arn.id)) {
                return Err(format!("'{text}' encrypts the registry's own metadata; take another key for KEKs"));
            }
            clients.insert(text.to_owned(), kms()?.in_region(arn.region));
        }
        Ok((!clients.is_empty()).then_some(Self(clients)))
    }

    fn client(&self, arn: &str) -> Result<&AwsClient, KmsError> {
        self.0.get(arn).ok_or_else(|| KmsError::Denied(format!("{arn} is not in {VARIABLE}")))
    }
}

impl KeyProvider for KekKeys {
    fn has(&self, kms_type: &str, key_id: &str) -> bool {
        kms_type == "aws-kms" && self.0.contains_key(key_id)
    }

    fn wrap<'a>(&'a self, arn: &'a str, material: &'a KeyMaterial) -> KmsCall<'a, Vec<u8>> {
        Box::pin(async move { kms::wrap(self.client(arn)?, arn, material.reveal()).await.map_err(kms_error) })
    }

    fn unwrap<'a>(&'a self, arn: &'a str, wrapped: &'a [u8]) -> KmsCall<'a, KeyMaterial> {
        Box::pin(async move {
            let decrypted = kms::unwrap(self.client(arn)?, arn, wrapped).await.map_err(kms_error)?;
            // KMS checks this itself. The ciphertext is a client's, so the function does not rely on that alone.
            if decrypted.key_arn != arn {
                return Err(KmsError::Foreign("another key has wrapped this DEK".to_owned()));
            }
            Ok(KeyMaterial::new(decrypted.plaintext))
        })
    }
}

fn kms_error(error: AwsError) -> KmsError {
    match error {
        AwsError::Transient(why) => KmsError::Transient(why),
        AwsError::Permanent(why) => KmsError::Failed(why),
        AwsError::Refused { name, why } => match name.as_str() {
            "AccessDeniedException" => KmsError::Denied(why),
            // The last is the response to a ciphertext that is empty or too long.
            "InvalidCiphertextException" | "IncorrectKeyException" | "ValidationException" => KmsError::Foreign(why),
            _ => KmsError::Failed(why),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::aws_test::client;
    use registrar_harness::scripted_server;
    use serde_json::{Value, json};

    const ARN: &str = "arn:aws:kms:us-west-2:111122223333:key/mrk-1";

    fn listed(value: &str, metadata_key: &str, endpoint: &str) -> Result<Option<KekKeys>, String> {
        KekKeys::read(Some(value), &[metadata_key.to_owned()], || Ok(client(kms::SERVICE, endpoint)))
    }

    #[test]
    fn only_listed_keys_are_used() {
        assert!(listed(" , ", "", "").unwrap().is_none());
        let keys = listed(&format!("{ARN}, {ARN}2"), "arn:aws:kms:us-west-2:111122223333:key/1", "").unwrap().unwrap();
        assert!(keys.has("aws-kms", ARN) && keys.has("aws-kms", &format!("{ARN}2")));
        assert!(!keys.has("gcp-kms", ARN) && !keys.has("aws-kms", &format!("{ARN}3")) && !keys.has("aws-kms", "mrk-1"));
    }

    #[test]
    fn aliases_wildcards_and_the_key_of_the_metadata_are_refused() {
        for text in ["mrk-1", &ARN.replace("key/", "alias/"), &ARN.replace("mrk-1", "*"), &ARN.replace("us-", "a.b/")] {
            assert!(listed(text, "", "").unwrap_err().contains("is not arn:"), "{text}");
        }
        for metadata_key in [ARN, &ARN.replace("us-west-2", "eu-west-1")] {
            assert!(listed(ARN, metadata_key, "").unwrap_err().contains("encrypts the registry's own metadata"));
        }
    }

    #[tokio::test]
    async fn a_call_names_the_key_and_its_region_and_has_no_context() {
        let answers = [json!({ "CiphertextBlob": "Qg==" }), json!({ "KeyId": ARN, "Plaintext": "QQ==" })];
        let (endpoint, asked) = scripted_server(answers.map(|response| (200, response.to_string())).into());
        let keys = listed(ARN, "", &endpoint).unwrap().unwrap();
        let material = KeyMaterial::new(b"A".into());
        assert_eq!(keys.wrap(ARN, &material).await, Ok(b"B".into()));
        assert_eq!(keys.unwrap(ARN, b"B").await, Ok(material));
        let bodies = [json!({ "KeyId": ARN, "Plaintext": "QQ==" }), json!({ "KeyId": ARN, "CiphertextBlob": "Qg==" })];
        for (request, expected) in asked.join().unwrap().iter().zip(bodies) {
            let (head, body) = request.split_once("\r\n\r\n").unwrap();
            assert!(head.contains("/us-west-2/kms/aws4_request"), "{head}");
            assert_eq!(serde_json::from_str::<Value>(body).unwrap(), expected);
        }
    }

    #[tokio::test]
    async fn failures_are_told_apart() {
        let error = |name: &str| (400, json!({ "__type": name }));
        for ((status, body), expected) in [
            (error("AccessDeniedException"), "Denied"),
            (error("InvalidCiphertextException"), "Foreign"),
            (error("IncorrectKeyException"), "Foreign"),
            (error("DisabledException"), "Failed"),
            (error("ThrottlingException"), "Transient"),
            ((200, json!({ "KeyId": format!("{ARN}2"), "Plaintext": "QQ==" })), "Foreign"),
        ] {
            let (endpoint, asked) = scripted_server(vec![(status, body.to_string())]);
            let error = listed(ARN, "", &endpoint).unwrap().unwrap().unwrap(ARN, b"B").await.unwrap_err();
            assert!(format!("{error:?}").starts_with(expected), "{body}: {error:?}");
            asked.join().unwrap();
        }
    }
}
