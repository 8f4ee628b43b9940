//! Reads the secrets of token issuers from AWS Secrets Manager. They are read when a token needs them, so neither the
//! cold start nor a request with an API key waits for them.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http::HeaderMap;
use http::header::AUTHORIZATION;
use registrar_aws::{AwsClient, AwsService};
use registrar_identity::Issuers;
use registrar_settings::declared;
use serde_json::json;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::sync::Mutex;
use tokio::time::timeout;

pub(crate) const SERVICE: AwsService = AwsService {
    name: "secretsmanager",
    target: "secretsmanager",
    endpoint_variable: declared::REGISTRAR_SECRETS_ENDPOINT.name(),
};

/// How long the secrets of issuers are cached before they are read again.
const MAX_AGE: Duration = Duration::from_mins(5);
/// How long Secrets Manager is not called after a failure, since any stranger can cause calls by sending tokens.
const PAUSE: Duration = Duration::from_secs(10);
const TIMEOUT: Duration = Duration::from_secs(3);

/// Reads the secrets of token issuers from Secrets Manager when a request needs them, and refreshes them when they are
/// old.
pub(crate) struct Secrets {
    client: AwsClient,
    issuers: Arc<Issuers>,
    /// Whether the secrets for signing in to the web UI are read, rather than those that verify bearer tokens.
    are_for_pages: bool,
    next_read: Mutex<SystemTime>,
}

impl Secrets {
    pub(crate) fn new(client: AwsClient, issuers: Arc<Issuers>, are_for_pages: bool) -> Self {
        Self { client, issuers, are_for_pages, next_read: Mutex::new(SystemTime::UNIX_EPOCH) }
    }

    /// Reads the token issuers' secrets if the request needs them and they were not read recently. The web UI needs
    /// them to end a sign-in, and the API for a JWT, which has a dot that API keys and Basic credentials lack.
    pub(crate) async fn read_for(&self, target: &str, headers: &HeaderMap) {
        let has_jwt = || headers.get(AUTHORIZATION).is_some_and(|value| value.as_bytes().contains(&b'.'));
        let needs_them = if self.are_for_pages { target.starts_with("/ui/callback") } else { has_jwt() };
        if needs_them {
            self.read_if_due(self.client.runtime().clock.now()).await;
        }
    }

    async fn read_if_due(&self, now: SystemTime) {
        let mut next_read = self.next_read.lock().await;
        if now < *next_read {
            return;
        }
        *next_read = now + MAX_AGE;
        for arn in arns(&self.issuers, self.are_for_pages) {
            if let Err(why) = value(&self.client, &arn).await.and_then(|secret| self.issuers.set_secret(&arn, &secret))
            {
                tracing::error!(%arn, %why, "the secret of an issuer could not be read");
                *next_read = now + PAUSE;
            }
        }
    }
}

/// Returns the ARNs of the issuers' secrets that a function needs. Only the web UI's function may read client secrets.
pub(crate) fn arns(issuers: &Issuers, are_for_pages: bool) -> Vec<String> {
    if are_for_pages { issuers.sign_in_secret_arns() } else { issuers.secret_arns() }
}

/// Reads the current value of a secret, in one attempt.
pub(crate) async fn value(client: &AwsClient, arn: &str) -> Result<Vec<u8>, String> {
    let answer = timeout(TIMEOUT, client.call("GetSecretValue", &json!({ "SecretId": arn }))).await;
    let answer = answer.map_err(|_| "no response in time")?.map_err(|error| error.to_string())?;
    let binary = || STANDARD.decode(answer["SecretBinary"].as_str()?).ok();
    Ok(answer["SecretString"].as_str().map(Vec::from).or_else(binary).ok_or("the response holds no secret")?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::aws_test::client;
    use registrar_harness::scripted_server;

    #[tokio::test]
    async fn a_secret_is_read_again_after_five_minutes_and_a_failure_after_ten_seconds() {
        let answer = |member: &str, length| (200, json!({ member: "A".repeat(length) }).to_string());
        let answers = vec![
            (500, String::new()),
            answer("SecretString", 32),
            answer("SecretBinary", 32),
            answer("SecretBinary", 44),
        ];
        let (endpoint, asked) = scripted_server(answers);
        let issuers = Issuers::parse(r#"[{"name": "a", "issuer": "a", "audience": "a", "secretArn": "arn:a"}]"#);
        let secrets = Secrets::new(client(SERVICE, &endpoint), Arc::new(issuers.unwrap()), false);
        let at = |seconds| SystemTime::UNIX_EPOCH + Duration::from_secs(seconds);
        // The third answer has only 24 bytes.
        for (now, next_read) in [(0, 10), (9, 10), (10, 310), (309, 310), (310, 320), (320, 620)] {
            secrets.read_if_due(at(now)).await;
            assert_eq!(*secrets.next_read.lock().await, at(next_read), "at {now} s");
        }
        assert!(asked.join().unwrap().iter().all(|request| request.ends_with(r#"{"SecretId":"arn:a"}"#)));
    }
}
