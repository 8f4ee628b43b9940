//! The credentials that a client sends with its requests, and their redaction from error responses.

use crate::{Failure, TokenSource};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::header::{AUTHORIZATION, HeaderName, HeaderValue};
use http::{HeaderMap, Request, Response};

/// The shortest secret that is redacted from error responses. A shorter text may be part of any error by chance.
const SHORTEST_SECRET: usize = 8;
const REDACTED: &str = "(secret)";

/// The credentials that a client sends with every request. They have no `Debug`, since they hold secrets.
pub enum Credentials {
    /// An API key or a token, sent as `Authorization: Bearer`.
    Bearer(String),
    /// An API key that is sent as the whole value of the named HTTP header.
    Header(HeaderName, String),
    /// HTTP basic authentication, given as `USER:PASSWORD`.
    Basic(String),
    /// Bearer tokens that are fetched from an OAuth server with the client credentials grant.
    Oauth(Box<TokenSource>),
    /// AWS Signature Version 4, with which each request is signed.
    #[cfg(feature = "aws")]
    Sigv4(Box<crate::Signer>),
}

impl Credentials {
    /// Returns whether these credentials sign the request's path, so that its exact percent-encoding matters.
    pub(crate) fn signs_paths(&self) -> bool {
        match self {
            #[cfg(feature = "aws")]
            Self::Sigv4(_) => true,
            _ => false,
        }
    }

    pub(crate) async fn apply(&self, request: &mut Request<Bytes>) -> Result<(), Failure> {
        let text = match self {
            Self::Bearer(token) => format!("Bearer {}", token.trim()),
            Self::Header(_, key) => key.trim().to_owned(),
            Self::Basic(user_info) => format!("Basic {}", STANDARD.encode(user_info)),
            Self::Oauth(source) => format!("Bearer {}", source.token().await?),
            #[cfg(feature = "aws")]
            Self::Sigv4(signer) => return signer.sign(request).await,
        };
        let mut value = HeaderValue::try_from(text).map_err(|_| "the key or token is not one line of text")?;
        value.set_sensitive(true);
        let name = if let Self::Header(name, _) = self { name.clone() } else { AUTHORIZATION };
        request.headers_mut().insert(name, value);
        Ok(())
    }
}

/// Returns the keys and tokens in a request's headers, so that they can be redacted from an error response. Those
/// shorter than `SHORTEST_SECRET` are left out.
pub(crate) fn secrets_in(headers: &HeaderMap) -> Vec<String> {
    let secret = headers.iter().filter(|(name, value)| value.is_sensitive() || *name == "x-amz-security-token");
    let words = secret.filter_map(|(_, value)| value.to_str().ok()?.rsplit(' ').next());
    words.filter(|word| word.len() >= SHORTEST_SECRET).map(str::to_owned).collect()
}

/// Replaces the `secrets` in the body of an error response. Gateways quote the header that they refuse, and errors end
/// up in logs and bug reports.
pub(crate) fn redact_secrets(response: Response<Bytes>, secrets: &[String]) -> Response<Bytes> {
    if response.status().is_success() || secrets.is_empty() {
        return response;
    }
    response.map(|body| {
        let mut text = String::from_utf8_lossy(&body).into_owned();
        for secret in secrets {
            text = text.replace(secret, REDACTED).replace(&secret.replace('/', "\\/"), REDACTED);
        }
        text.into()
    })
}
