//! Parses a JSON Web Token into its header, claims and signature (RFC 7515 §7.1), without verifying it.

use crate::AuthenticationError;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde_json::Value;

const MAX_TOKEN_BYTES: usize = 16 << 10;
const MALFORMED: AuthenticationError = AuthenticationError::Invalid("the token is malformed");

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub(super) enum Algorithm {
    Hs256,
    Rs256,
    Rs384,
    Rs512,
    Ps256,
    Ps384,
    Ps512,
    Es256,
    Es384,
    #[serde(rename = "EdDSA", alias = "Ed25519")]
    EdDsa,
}

/// A JSON Web Token that is parsed, but not yet verified. Of its header only `alg` and `kid` are kept, so `jku`, `x5u`,
/// `x5c` and `jwk` cannot name a key.
pub(super) struct Token<'a> {
    pub(super) algorithm: Algorithm,
    pub(super) kid: Option<String>,
    pub(super) claims: Value,
    pub(super) signed: &'a [u8],
    pub(super) signature: Vec<u8>,
}

impl<'a> Token<'a> {
    pub(super) fn parse(text: &'a str) -> Result<Self, AuthenticationError> {
        if text.len() > MAX_TOKEN_BYTES {
            return Err(MALFORMED);
        }

        let (signed, signature) = text.rsplit_once('.').ok_or(MALFORMED)?;
        let (header, claims) = signed.split_once('.').ok_or(MALFORMED)?;
        let (header, claims) = object(header).zip(object(claims)).ok_or(MALFORMED)?;
        if header.get("crit").is_some() {
            return Err(AuthenticationError::Invalid("the token demands an extension"));
        }

        let algorithm = if header["alg"].is_string() { Algorithm::deserialize(&header["alg"]).ok() } else { None };
        Ok(Self {
            algorithm: algorithm.ok_or(AuthenticationError::Invalid(
                "the algorithm of the token is not HS256, RS256/384/512, PS256/384/512, ES256/384 or EdDSA",
            ))?,
            kid: Option::deserialize(&header["kid"]).map_err(|_| MALFORMED)?,
            claims,
            signed: signed.as_bytes(),
            signature: decode(signature).ok_or(MALFORMED)?,
        })
    }
}

fn object(part: &str) -> Option<Value> {
    serde_json::from_slice(&decode(part)?).ok().filter(Value::is_object)
}

pub(super) fn decode(text: &str) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD.decode(text).ok()
}
