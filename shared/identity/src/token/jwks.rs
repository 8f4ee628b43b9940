//! JSON Web Key Sets (RFC 7517).

use super::compact::{Algorithm, decode};
use super::key::{KeyMaterial, KeySet, VerifyingKey, of_algorithm};
use serde::Deserialize;
use serde_json::Value;

/// Parses a JSON Web Key Set, and returns its public keys for signatures, which may be none. Other keys are skipped
/// (RFC 7517 §5). So are symmetric keys, since a published key is no secret.
pub(super) fn parse(json: &[u8], only: Option<Algorithm>) -> Result<KeySet, String> {
    let set: Value = serde_json::from_slice(json).unwrap_or_default();
    let keys = set["keys"].as_array().ok_or("the key set is not a JSON object with a list 'keys'")?;
    Ok(of_algorithm(keys.iter().filter_map(key), only))
}

fn key(jwk: &Value) -> Option<VerifyingKey> {
    let material = material(jwk)?;
    let algorithm = jwk.get("alg").map(Algorithm::deserialize).transpose().ok()?;
    let verifies = jwk.get("use").is_none_or(|purpose| purpose == "sig")
        && jwk.get("key_ops").is_none_or(|all| all.as_array().is_some_and(|all| all.iter().any(|one| one == "verify")))
        && algorithm.is_none_or(|algorithm| material.is_for(algorithm));
    verifies.then(|| VerifyingKey { kid: jwk["kid"].as_str().map(str::to_owned), algorithm, material })
}

fn material(jwk: &Value) -> Option<KeyMaterial> {
    let bytes = |member: &str| decode(jwk[member].as_str()?.trim_end_matches('='));
    match (jwk["kty"].as_str()?, jwk["crv"].as_str()) {
        ("RSA", _) => KeyMaterial::rsa(&bytes("n")?, &bytes("e")?),
        ("EC", Some("P-256")) => [vec![4], bytes("x")?, bytes("y")?].concat().try_into().ok().map(KeyMaterial::P256),
        ("EC", Some("P-384")) => [vec![4], bytes("x")?, bytes("y")?].concat().try_into().ok().map(KeyMaterial::P384),
        ("OKP", Some("Ed25519")) => bytes("x")?.try_into().ok().map(KeyMaterial::Ed25519),
        _ => None,
    }
}
