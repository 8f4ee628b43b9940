//! JSON Web Tokens (RFC 7519, RFC 8725).
//!
//! ring checks the signatures. The crate `jsonwebtoken` would only split the token: it has no backend for ring, and its
//! check of claims reads the system's clock and knows only `aud` as the audience.

mod cache;
mod claims;
mod compact;
mod fetch;
mod issuer;
mod jwks;
mod key;
mod remote_keys;
mod sign_in;

pub use claims::is_about_claims;
pub use fetch::{JwksFetcher, JwksFuture};
pub use sign_in::{IssuerResponse, SignInAttempt, TokenExchange, TokenFuture};

use crate::{AuthenticationError, lock};
use cache::{RememberedTokens, VerifiedToken};
use compact::Token;
use issuer::{Issuer, IssuerSetting};
use registrar_access::Principal;
use ring::digest::{SHA256, digest};
use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::SystemTime;

/// The identity providers whose JSON Web Tokens are accepted as credentials.
pub struct Issuers {
    all: Vec<Arc<Issuer>>,
    remembered: Mutex<RememberedTokens>,
    /// A function that replaces the HTTPS request to an issuer's `tokenUrl`. `None` if that request is really sent.
    exchange: Option<TokenExchange>,
}

impl Issuers {
    /// Reads the value of `REGISTRAR_ISSUERS` and the files that it names. Nothing is fetched yet.
    pub fn parse(json: &str) -> Result<Self, String> {
        Self::parse_with(json, None)
    }

    /// Reads `REGISTRAR_ISSUERS` like [`Self::parse`]. If `fetch` is given, it replaces the HTTPS download of key sets.
    pub fn parse_with(json: &str, fetch: Option<&JwksFetcher>) -> Result<Self, String> {
        let settings: Vec<IssuerSetting> = serde_json::from_str(json).map_err(|error| error.to_string())?;
        let mut issuers: Vec<Arc<Issuer>> = Vec::new();
        for setting in settings {
            let new = Issuer::new(setting, fetch)?;
            if issuers.iter().any(|other| other.claims.name == new.claims.name || other.iss == new.iss) {
                return Err(format!("issuer '{}' repeats the name or issuer of another", new.claims.name));
            }
            issuers.push(Arc::new(new));
        }
        Ok(Self { all: issuers, remembered: Mutex::default(), exchange: None })
    }

    /// Returns the ARNs whose secrets the caller must give to [`Self::set_secret`] to verify tokens, each once.
    pub fn secret_arns(&self) -> Vec<String> {
        distinct(self.all.iter().filter_map(|issuer| issuer.secret_arn()))
    }

    /// Sets or replaces the value of the secret with this ARN: an OAuth client secret, or an HS256 key of at least 32
    /// bytes. Tokens that were signed with a replaced key are no longer accepted.
    pub fn set_secret(&self, arn: &str, secret: &[u8]) -> Result<(), String> {
        let mut issuers = self.all.iter().filter(|issuer| issuer.secret_arn() == Some(arn)).peekable();
        let clients = self.all.iter().filter_map(|issuer| issuer.sign_in.as_ref());
        let mut clients = clients.filter(|client| client.secret_arn() == Some(arn)).peekable();
        if issuers.peek().is_none() && clients.peek().is_none() {
            return Err(format!("no issuer has the secretArn or clientSecretArn {arn}"));
        }
        issuers.try_for_each(|issuer| issuer.set_secret(secret))?;
        clients.try_for_each(|client| client.set_secret(secret))
    }

    /// Verifies a bearer token, and returns its principal. It may have to wait for a download of the issuer's keys,
    /// which takes up to 5 seconds.
    pub async fn verify(&self, token: &str, now: SystemTime) -> Result<Principal, AuthenticationError> {
        let hash = digest(&SHA256, token.as_bytes());
        let known = lock(&self.remembered).get(&hash);
        if let Some(known) = known {
            known.lifetime.check(now)?;
            let keys = known.issuer.keys(None, now).await?;
            if known.keys.ptr_eq(&Arc::downgrade(&keys)) {
                return Ok(known.principal.clone());
            }
        }
        let verified = self.verify_anew(token, now).await?;
        let principal = verified.principal.clone();
        lock(&self.remembered).insert(&hash, verified, token.len());
        Ok(principal)
    }

    async fn verify_anew(&self, text: &str, now: SystemTime) -> Result<VerifiedToken, AuthenticationError> {
        let token = Token::parse(text)?;
        let issuer = self.all.iter().find(|issuer| token.claims["iss"] == issuer.iss);
        let issuer = Arc::clone(issuer.ok_or(AuthenticationError::Invalid("the issuer of the token is unknown"))?);
        let (keys, lifetime) = issuer.verify(&token, now).await?;
        Ok(VerifiedToken {
            principal: issuer.claims.principal(&token.claims)?,
            lifetime,
            keys: Arc::downgrade(&keys),
            issuer,
        })
    }
}

fn distinct<'a>(arns: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut arns: Vec<_> = arns.map(str::to_owned).collect();
    arns.sort();
    arns.dedup();
    arns
}

impl fmt::Debug for Issuers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.all.iter().map(|issuer| &issuer.claims.name)).finish()
    }
}
