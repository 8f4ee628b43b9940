//! Signs a user in to the web UI with OIDC: the client's side of the authorization code flow (OIDC Core §3.1), with
//! PKCE (RFC 7636).

mod client;
mod exchange;
mod id_token;
mod setting;

pub use exchange::{TokenExchange, TokenFuture};

pub(super) use client::SignInClient;
pub(super) use setting::SignInSetting;

use super::Issuers;
use super::issuer::Issuer;
use crate::AuthenticationError;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use registrar_access::Principal;
use ring::rand::{SecureRandom, SystemRandom};
use serde::{Deserialize, Serialize};
use std::time::SystemTime;
use subtle::ConstantTimeEq;
use tokio::time::Instant;

/// The state of an OIDC sign-in that has begun. The caller binds it to one browser, protects it from changes, and
/// limits its age.
///
/// It has no `Debug`, because its values are secrets.
#[derive(Serialize, Deserialize)]
pub struct SignInAttempt {
    /// The name that the settings give the issuer at which the user signs in.
    pub issuer: String,
    state: String,
    nonce: String,
    verifier: String,
}

/// The decoded query parameters with which the issuer redirects the browser back to the registry after a sign-in.
#[derive(Clone, Copy)]
pub struct IssuerResponse<'a> {
    /// The authorization code.
    pub code: &'a str,
    /// The OAuth parameter `state`, which must equal the random value that the sign-in has sent to the issuer.
    pub state: &'a str,
    /// The issuer's identifier in its redirect (RFC 9207). `None` if the issuer does not name itself.
    pub iss: Option<&'a str>,
}

impl Issuers {
    /// Returns the short names of the issuers with `signIn`, in the order of the setting.
    pub fn sign_in_names(&self) -> Vec<&str> {
        self.with_sign_in().map(|(issuer, _)| issuer.claims.name.as_str()).collect()
    }

    /// Returns the ARNs of the secrets that the caller must pass to [`Self::set_secret`] before a sign-in, each once.
    /// They hold the client secrets and signing keys of the issuers with `signIn`.
    pub fn sign_in_secret_arns(&self) -> Vec<String> {
        let arns = self.with_sign_in().flat_map(|(issuer, client)| [issuer.secret_arn(), client.secret_arn()]);
        super::distinct(arns.flatten())
    }

    /// Returns these issuers, changed so that `exchange` handles each request to a `tokenUrl` instead of an HTTPS
    /// client.
    #[must_use]
    pub fn with_exchange(self, exchange: TokenExchange) -> Self {
        Self { exchange: Some(exchange), ..self }
    }

    /// Begins a sign-in at the issuer called `name`. Returns the state for finishing it, and the issuer's URL to which
    /// the browser must be sent.
    pub fn begin_sign_in(
        &self,
        name: &str,
        redirect_uri: &str,
    ) -> Result<(SignInAttempt, String), AuthenticationError> {
        let (_, client) = self.sign_in_named(name)?;
        let attempt = SignInAttempt {
            issuer: name.to_owned(),
            state: random_text()?,
            nonce: random_text()?,
            verifier: random_text()?,
        };
        let address = client.authorization_address(&attempt, redirect_uri);
        Ok((attempt, address))
    }

    /// Finishes a sign-in: trades the issuer's code for an ID token, verifies that, and returns its principal.
    /// `redirect_uri` must be the one that began the attempt.
    ///
    /// It may wait 5 seconds for the ID token, and 5 more for the keys of the issuer.
    pub async fn finish_sign_in(
        &self,
        attempt: &SignInAttempt,
        response: IssuerResponse<'_>,
        redirect_uri: &str,
        now: SystemTime,
    ) -> Result<Principal, AuthenticationError> {
        let (issuer, client) = self.sign_in_named(&attempt.issuer)?;
        response.check(attempt, issuer)?;
        let started = Instant::now();
        let describe = |cause: String| format!("issuer '{}' gives no ID token: {cause}", attempt.issuer);
        let unavailable = |cause| AuthenticationError::Unavailable(describe(cause));
        let request = client.token_request(attempt, response.code, redirect_uri).map_err(unavailable)?;
        let token = exchange::id_token(request, self.exchange.as_ref(), client, describe).await?;
        // The token is issued after `now`. With a small skew it would not be valid yet.
        id_token::principal(&token, issuer, &client.id, &attempt.nonce, now + started.elapsed()).await
    }

    fn with_sign_in(&self) -> impl Iterator<Item = (&Issuer, &SignInClient)> {
        self.all.iter().filter_map(|issuer| Some((issuer.as_ref(), issuer.sign_in.as_ref()?)))
    }

    fn sign_in_named(&self, name: &str) -> Result<(&Issuer, &SignInClient), AuthenticationError> {
        let found = self.with_sign_in().find(|(issuer, _)| issuer.claims.name == name);
        found.ok_or(AuthenticationError::Invalid("no issuer of this name offers a sign-in"))
    }
}

impl IssuerResponse<'_> {
    fn check(&self, attempt: &SignInAttempt, issuer: &Issuer) -> Result<(), AuthenticationError> {
        if !is_same_secret(self.state, &attempt.state) {
            return Err(AuthenticationError::Invalid("the state of the response belongs to another sign-in"));
        }
        if self.iss.is_some_and(|iss| iss != issuer.iss) {
            return Err(AuthenticationError::Invalid("the response comes from another issuer"));
        }
        if self.code.is_empty() {
            return Err(AuthenticationError::Invalid("the response has no code"));
        }
        Ok(())
    }
}

/// Returns 256 random bits as 43 characters of base64url, which is also the form of a PKCE verifier (RFC 7636 §4.1).
fn random_text() -> Result<String, AuthenticationError> {
    let mut bytes = [0; 32];
    let filled = SystemRandom::new().fill(&mut bytes);
    filled.map_err(|_| AuthenticationError::Unavailable("the system's random number generator failed".to_owned()))?;
    Ok(URL_SAFE_NO_PAD.encode(bytes))
}

/// Whether two secrets are equal. The time that it takes does not reveal where they differ.
fn is_same_secret(given: &str, own: &str) -> bool {
    given.as_bytes().ct_eq(own.as_bytes()).into()
}
