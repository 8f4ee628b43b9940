//! Builds the two OAuth requests of a sign-in to the web UI: the address of the issuer's authorization page, and the
//! request that trades the code for tokens.

use super::SignInAttempt;
use crate::lock;
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, USER_AGENT};
use http::{HeaderValue, Request, Uri};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_encode};
use ring::digest::{SHA256, digest};
use rustls::RootCertStore;
use std::sync::Mutex;

/// The parameters that a sign-in adds to `authorizationUrl`.
pub(super) const PARAMETERS: [&str; 8] = [
    "response_type",
    "client_id",
    "redirect_uri",
    "scope",
    "state",
    "nonce",
    "code_challenge",
    "code_challenge_method",
];

/// The characters to percent-encode: all but the unreserved ones (RFC 3986 §2.3). This suits both a query and a form.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

pub(in crate::token) struct SignInClient {
    pub(super) id: String,
    pub(super) authorization_url: Uri,
    pub(super) token_url: Uri,
    pub(super) scope: String,
    pub(super) secret: ClientSecret,
    /// The CA certificates that are trusted for `token_url`. `None` if those of the system are used.
    pub(super) roots: Option<RootCertStore>,
}

pub(super) enum ClientSecret {
    /// The client has no secret. OAuth calls this a public client.
    Absent,
    Fixed(Vec<u8>),
    Stored {
        arn: String,
        secret: Mutex<Option<Vec<u8>>>,
    },
}

impl SignInClient {
    pub(in crate::token) fn secret_arn(&self) -> Option<&str> {
        if let ClientSecret::Stored { arn, .. } = &self.secret { Some(arn) } else { None }
    }

    pub(in crate::token) fn set_secret(&self, new: &[u8]) -> Result<(), String> {
        if let ClientSecret::Stored { arn, secret } = &self.secret {
            // As in a file. A secret that was piped into Secrets Manager ends so.
            let new = new.strip_suffix(b"\n").unwrap_or(new);
            if new.is_empty() {
                return Err(format!("{arn}: the client secret is empty"));
            }
            *lock(secret) = Some(new.to_vec());
        }
        Ok(())
    }

    pub(super) fn authorization_address(&self, attempt: &SignInAttempt, redirect_uri: &str) -> String {
        let challenge = URL_SAFE_NO_PAD.encode(digest(&SHA256, attempt.verifier.as_bytes()));
        let values = ["code", &self.id, redirect_uri, &self.scope, &attempt.state, &attempt.nonce, &challenge, "S256"];
        let separator = match self.authorization_url.query() {
            None => "?",
            Some("") => "",
            Some(_) => "&",
        };
        format!("{}{separator}{}", self.authorization_url, form(PARAMETERS.into_iter().zip(values)))
    }

    /// Returns the request that trades a code for tokens (RFC 6749 §4.1.3).
    pub(super) fn token_request(
        &self,
        attempt: &SignInAttempt,
        code: &str,
        redirect_uri: &str,
    ) -> Result<Request<String>, String> {
        let mut request = Request::post(&self.token_url)
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
            .header(ACCEPT, "application/json")
            .header(USER_AGENT, "registrar");
        let mut fields = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", redirect_uri),
            ("code_verifier", &attempt.verifier),
        ];
        match self.current_secret()? {
            Some(secret) => request = request.header(AUTHORIZATION, self.basic(&secret)?),
            None => fields.push(("client_id", &self.id)),
        }
        request.body(form(fields)).map_err(|error| error.to_string())
    }

    fn current_secret(&self) -> Result<Option<Vec<u8>>, &'static str> {
        match &self.secret {
            ClientSecret::Absent => Ok(None),
            ClientSecret::Fixed(secret) => Ok(Some(secret.clone())),
            ClientSecret::Stored { secret, .. } => {
                lock(secret).clone().map(Some).ok_or("the client secret has not been read")
            }
        }
    }

    /// Returns the header of `client_secret_basic`, in which both parts are form-encoded (RFC 6749 §2.3.1).
    fn basic(&self, secret: &[u8]) -> Result<HeaderValue, String> {
        let pair = format!("{}:{}", percent_encode(self.id.as_bytes(), ESCAPED), percent_encode(secret, ESCAPED));
        let header = HeaderValue::try_from(format!("Basic {}", STANDARD.encode(pair)));
        let mut header = header.map_err(|error| error.to_string())?;
        header.set_sensitive(true);
        Ok(header)
    }
}

fn form<'a>(fields: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let field = |(name, value): (&str, &str)| format!("{name}={}", percent_encode(value.as_bytes(), ESCAPED));
    fields.into_iter().map(field).collect::<Vec<_>>().join("&")
}
