//! Checks the claims of a JSON Web Token, such as its expiry and audience, and derives the principal with its groups
//! and roles from them.

use crate::AuthenticationError;
use registrar_access::{AuthMethod, Grant, Principal};
use serde_json::Value;
use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

const EXPIRED: &str = "the token has expired";
const NOT_YET_VALID: &str = "the token is not valid yet";
const MALFORMED_TIME: &str = "a time in the token is not a number";
const NO_EXPIRY: &str = "the token has no expiry";
const OTHER_AUDIENCE: &str = "the token is for another audience";
const NO_SUBJECT: &str = "the token has no valid subject";

/// Whether `cause`, the reason that a client has read from a 401 response, says that a token's claims are wrong. These
/// are the texts of [`AuthenticationError::InvalidClaims`]; the server itself matches on that variant instead.
pub fn is_about_claims(cause: &str) -> bool {
    [EXPIRED, NOT_YET_VALID, MALFORMED_TIME, NO_EXPIRY, OTHER_AUDIENCE, NO_SUBJECT].contains(&cause)
}

/// The rules for one issuer's tokens: which audience they must have, and which claims give the principal's name,
/// groups, attributes and roles.
pub(super) struct ClaimRules {
    /// The name that the settings give the issuer. It prefixes the names of its principals and groups.
    pub(super) name: String,
    pub(super) audiences: Vec<String>,
    pub(super) audience_claim: String,
    pub(super) subject_claim: String,
    pub(super) groups_claim: String,
    /// For each attribute of the principal, the name of the claim that supplies its value.
    pub(super) attributes: BTreeMap<String, String>,
    pub(super) scopes: BTreeMap<String, Vec<Grant>>,
    pub(super) skew_seconds: u32,
}

/// The period in which a token is valid, widened by the allowed clock skew. The times are seconds since 1970, and may
/// have fractions (RFC 7519 §2).
pub(super) struct Lifetime {
    from: f64,
    until: f64,
}

impl Lifetime {
    pub(super) fn check(&self, now: SystemTime) -> Result<(), AuthenticationError> {
        match now.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs_f64() {
            now if now >= self.until => Err(AuthenticationError::InvalidClaims(EXPIRED)),
            now if now < self.from => Err(AuthenticationError::InvalidClaims(NOT_YET_VALID)),
            _ => Ok(()),
        }
    }
}

impl ClaimRules {
    pub(super) fn lifetime(&self, claims: &Value) -> Result<Lifetime, AuthenticationError> {
        let start = |name| {
            claims.get(name).map_or(Some(0.0), Value::as_f64).ok_or(AuthenticationError::InvalidClaims(MALFORMED_TIME))
        };
        let end = claims["exp"].as_f64().ok_or(AuthenticationError::InvalidClaims(NO_EXPIRY))?;
        let skew = f64::from(self.skew_seconds);
        Ok(Lifetime { from: start("nbf")?.max(start("iat")?) - skew, until: end + skew })
    }

    pub(super) fn principal(&self, claims: &Value) -> Result<Principal, AuthenticationError> {
        if !texts(claim(claims, &self.audience_claim)).any(|named| self.audiences.iter().any(|own| own == named)) {
            return Err(AuthenticationError::InvalidClaims(OTHER_AUDIENCE));
        }
        let mut principal = self.identity(claims)?;
        principal.grants = self.grants(claims);
        Ok(principal)
    }

    /// Builds a principal from a token's claims, with groups and attributes but no roles. It does not check the
    /// audience, which is left to the caller.
    pub(super) fn identity(&self, claims: &Value) -> Result<Principal, AuthenticationError> {
        let prefixed = |name| format!("{}:{name}", self.name);
        let subject = claim(claims, &self.subject_claim).as_str().filter(|subject| !subject.is_empty());
        let mut principal = subject
            .and_then(|subject| Principal::new(AuthMethod::Jwt, &prefixed(subject)))
            .ok_or(AuthenticationError::InvalidClaims(NO_SUBJECT))?
            .in_groups(texts(claim(claims, &self.groups_claim)).map(prefixed));
        principal.attributes = self
            .attributes
            .iter()
            .filter_map(|(name, from)| Some((name.clone(), scalar(claim(claims, from))?)))
            .collect();
        Ok(principal)
    }

    fn grants(&self, claims: &Value) -> Vec<Grant> {
        let named: Vec<_> =
            texts(&claims["scope"]).chain(texts(&claims["scp"])).flat_map(|text| text.split(' ')).collect();
        self.scopes
            .iter()
            .filter(|(scope, _)| named.contains(&scope.as_str()))
            .flat_map(|(_, grants)| grants)
            .cloned()
            .collect()
    }
}

/// Returns the token's claim of this name, or null if it is missing. A name that begins with a slash is a JSON pointer.
fn claim<'a>(claims: &'a Value, name: &str) -> &'a Value {
    if name.starts_with('/') { claims.pointer(name).unwrap_or(&Value::Null) } else { &claims[name] }
}

/// Iterates over a claim that may be one string or a list of strings. Values of other types are skipped.
pub(super) fn texts(value: &Value) -> impl Iterator<Item = &str> {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice).iter().filter_map(Value::as_str)
}

fn scalar(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        _ => None,
    }
}
