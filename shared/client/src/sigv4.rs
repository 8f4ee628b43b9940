//! Signs requests with AWS Signature Version 4, for example for a registry behind API Gateway or a Lambda function URL
//! that requires IAM.

use crate::{ErrorKind, Failure};
use aws_credential_types::Credentials;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider};
use bytes::Bytes;
use http::Request;
use registrar_net::aws::{EndedSignIn, PROFILE_ADVICE, Signing, root_cause};
use std::time::{Duration, SystemTime};
use tokio::sync::Mutex;

/// How long before their expiry the cached AWS credentials are renewed.
const MARGIN: Duration = Duration::from_mins(2);

/// Signs requests with AWS Signature Version 4, for one service in one region.
pub struct Signer {
    service: String,
    /// The AWS region for which requests are signed.
    pub region: String,
    source: SharedCredentialsProvider,
    last: Mutex<Option<Credentials>>,
}

impl Signer {
    /// Creates a signer that gets AWS credentials from `source` at its first use, and again when they are about to
    /// expire.
    pub fn new(service: &str, region: String, source: SharedCredentialsProvider) -> Self {
        Self { service: service.to_owned(), region, source, last: Mutex::new(None) }
    }

    pub(crate) async fn sign(&self, request: &mut Request<Bytes>) -> Result<(), Failure> {
        Ok(self.signing().await?.sign(request)?)
    }

    pub(crate) async fn signing(&self) -> Result<Signing<'_>, Failure> {
        let credentials = self.credentials().await?;
        Ok(Signing { service: &self.service, region: &self.region, credentials, time: SystemTime::now() })
    }

    async fn credentials(&self) -> Result<Credentials, Failure> {
        let mut last = self.last.lock().await;
        let lasts = |known: &Credentials| known.expiry().is_none_or(|end| SystemTime::now() + MARGIN < end);
        if let Some(known) = last.clone().filter(lasts) {
            return Ok(known);
        }
        match self.source.provide_credentials().await {
            Ok(fresh) => Ok(last.insert(fresh).clone()),
            Err(error) => Err(ErrorKind::NoAwsCredentials.because(match EndedSignIn::among(&error) {
                Some(ended) => format!("no AWS credentials: {ended}"),
                None => format!("no AWS credentials: {}. {PROFILE_ADVICE}", root_cause(&error)),
            })),
        }
    }
}
