//! The check of an ID token (OIDC Core, "ID Token Validation").

use super::is_same_secret;
use crate::AuthenticationError;
use crate::token::claims::texts;
use crate::token::compact::Token;
use crate::token::issuer::Issuer;
use registrar_access::Principal;
use serde_json::Value;
use std::time::SystemTime;

/// Verifies an ID token, and returns its principal. The token is kept out of the cache of verified tokens, where it
/// would be accepted as a bearer token.
pub(super) async fn principal(
    text: &str,
    issuer: &Issuer,
    client_id: &str,
    nonce: &str,
    now: SystemTime,
) -> Result<Principal, AuthenticationError> {
    let token = Token::parse(text)?;
    let claims = &token.claims;
    if claims["iss"] != issuer.iss {
        return Err(AuthenticationError::Invalid("the ID token comes from another issuer"));
    }
    issuer.verify(&token, now).await?;
    if claims.get("iat").is_none() {
        return Err(AuthenticationError::Invalid("the ID token has no time of issue"));
    }
    check_client(claims, client_id)?;
    if !claims["nonce"].as_str().is_some_and(|named| is_same_secret(named, nonce)) {
        return Err(AuthenticationError::Invalid("the nonce of the ID token belongs to another sign-in"));
    }
    issuer.claims.identity(claims)
}

fn check_client(claims: &Value, client_id: &str) -> Result<(), AuthenticationError> {
    if !texts(&claims["aud"]).any(|audience| audience == client_id) {
        return Err(AuthenticationError::Invalid("the ID token is for another audience"));
    }
    let has_several_audiences = claims["aud"].as_array().is_some_and(|all| all.len() > 1);
    if (has_several_audiences || claims.get("azp").is_some()) && claims["azp"] != client_id {
        return Err(AuthenticationError::Invalid("the ID token does not name this client in azp"));
    }
    Ok(())
}
