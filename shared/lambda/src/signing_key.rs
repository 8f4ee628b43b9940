//! The key that signs the sessions of the web UI, from Secrets Manager. It is read when a page needs it.

use crate::secrets;
use futures_util::future::BoxFuture;
use registrar_aws::AwsClient;
use registrar_http::SigningKey;
use registrar_settings::declared;
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::sync::Mutex;

pub(crate) const VARIABLE: &str = declared::REGISTRAR_UI_KEY_ARN.name();

/// How long the signing key is cached. An older value is never used, so a rotation takes effect even while Secrets
/// Manager fails.
const MAX_AGE: Duration = Duration::from_mins(1);
/// How long Secrets Manager is not called after a failure, since any stranger can cause calls by requesting a page.
const PAUSE: Duration = Duration::from_secs(2);
const MIN_BYTES: usize = 32;

type Read = Result<Arc<[u8]>, String>;

pub(crate) struct SecretKey {
    client: AwsClient,
    arn: String,
    /// The outcome of the last read of the signing key from Secrets Manager, and when that read began.
    last: Mutex<Option<(Read, SystemTime)>>,
}

impl SecretKey {
    pub(crate) fn new(client: AwsClient, arn: String) -> Self {
        Self { client, arn, last: Mutex::default() }
    }

    async fn at(&self, now: SystemTime) -> Read {
        let mut last = self.last.lock().await;
        let counts = |(read, began): &&(Read, SystemTime)| {
            now.duration_since(*began).is_ok_and(|age| age < if read.is_ok() { MAX_AGE } else { PAUSE })
        };
        if let Some((read, _)) = last.as_ref().filter(counts) {
            return read.clone();
        }
        let read = match secrets::value(&self.client, &self.arn).await {
            Ok(key) if key.len() >= MIN_BYTES => Ok(key.into()),
            Ok(_) => Err(format!("{VARIABLE}: the secret has fewer than {MIN_BYTES} bytes")),
            Err(why) => Err(format!("{VARIABLE}: {why}")),
        };
        last.insert((read, now)).0.clone()
    }
}

impl SigningKey for SecretKey {
    fn read(&self) -> BoxFuture<'_, Read> {
        Box::pin(self.at(self.client.runtime().clock.now()))
    }
}

impl fmt::Debug for SecretKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.arn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::aws_test::client;
    use registrar_harness::scripted_server;
    use serde_json::json;

    #[tokio::test]
    async fn a_value_counts_for_a_minute_and_no_longer() {
        let answer = |letter: &str, length| (200, json!({ "SecretString": letter.repeat(length) }).to_string());
        let (endpoint, asked) =
            scripted_server(vec![answer("a", 32), (500, String::new()), answer("b", 31), answer("c", 32)]);
        let key = SecretKey::new(client(secrets::SERVICE, &endpoint), "arn:a".to_owned());
        for (seconds, expected) in
            [(0, Some(b'a')), (59, Some(b'a')), (60, None), (61, None), (62, None), (64, Some(b'c'))]
        {
            let read = key.at(SystemTime::UNIX_EPOCH + Duration::from_secs(seconds)).await;
            assert_eq!(read.ok().map(|key| key[0]), expected, "at {seconds} s");
        }
        assert_eq!(asked.join().unwrap().len(), 4);
    }
}
