//! Keys that verify signatures. The type of a key decides the family of algorithms; a token can only agree with it.

use super::compact::{Algorithm, Token};
use ring::hmac;
use ring::signature::{
    self, ECDSA_P256_SHA256_FIXED, ECDSA_P384_SHA384_FIXED, ED25519, RsaParameters, RsaPublicKeyComponents,
    UnparsedPublicKey,
};
use rustls::pki_types::SubjectPublicKeyInfoDer;
use rustls::pki_types::pem::PemObject;
use std::sync::Arc;
use x509_cert::der::Decode;
use x509_cert::der::asn1::{ObjectIdentifier, UintRef};
use x509_cert::spki::SubjectPublicKeyInfoRef;

/// The shortest secret that is accepted for HS256 (RFC 7518 §3.2).
const MIN_SECRET_BYTES: usize = 32;

const OID_RSA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.1.1");
const OID_EC: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.10045.2.1");
const OID_P256: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.10045.3.1.7");
const OID_P384: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.132.0.34");
const OID_ED25519: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.101.112");

pub(super) type KeySet = Arc<[VerifyingKey]>;

pub(super) struct VerifyingKey {
    pub(super) kid: Option<String>,
    /// The only signature algorithm that this key may verify, if the key set or the settings name one.
    pub(super) algorithm: Option<Algorithm>,
    pub(super) material: KeyMaterial,
}

pub(super) enum KeyMaterial {
    Secret(hmac::Key),
    Rsa(RsaPublicKeyComponents<Vec<u8>>),
    /// An ECDSA public key on the curve P-256, as an uncompressed point.
    P256([u8; 65]),
    P384([u8; 97]),
    Ed25519([u8; 32]),
}

impl VerifyingKey {
    /// Whether a token that names the key id `kid` may have been signed with this key. That is so if the ids are equal,
    /// or if the key or the token has none.
    pub(super) fn fits(&self, kid: Option<&str>) -> bool {
        self.kid.as_deref().zip(kid).is_none_or(|(own, named)| own == named)
    }

    fn allows(&self, algorithm: Algorithm) -> bool {
        self.material.is_for(algorithm) && self.algorithm.is_none_or(|only| only == algorithm)
    }

    pub(super) fn has_signed(&self, token: &Token<'_>) -> bool {
        self.fits(token.kid.as_deref())
            && self.allows(token.algorithm)
            && self.material.verifies(token.algorithm, token.signed, &token.signature)
    }
}

impl KeyMaterial {
    /// Creates an RSA public key. Returns `None` unless the modulus has 256 to 1,024 bytes, as for keys of 2,048 to
    /// 8,192 bits.
    pub(super) fn rsa(modulus: &[u8], exponent: &[u8]) -> Option<Self> {
        // Some issuers write a zero as the sign, which ring refuses.
        let [n, e] =
            [modulus, exponent].map(|number| number.iter().copied().skip_while(|byte| *byte == 0).collect::<Vec<_>>());
        (256..=1024).contains(&n.len()).then_some(Self::Rsa(RsaPublicKeyComponents { n, e }))
    }

    fn from_der(der: &[u8]) -> Option<Self> {
        let info = SubjectPublicKeyInfoRef::from_der(der).ok()?;
        let key = info.subject_public_key.as_bytes()?;
        match info.algorithm.oids().ok()? {
            (OID_RSA, _) => {
                let [modulus, exponent] = Vec::<UintRef<'_>>::from_der(key).ok()?.try_into().ok()?;
                Self::rsa(modulus.as_bytes(), exponent.as_bytes())
            }
            (OID_EC, Some(OID_P256)) => key.try_into().ok().map(Self::P256),
            (OID_EC, Some(OID_P384)) => key.try_into().ok().map(Self::P384),
            (OID_ED25519, _) => key.try_into().ok().map(Self::Ed25519),
            _ => None,
        }
    }

    pub(super) fn is_for(&self, algorithm: Algorithm) -> bool {
        match self {
            Self::Secret(_) => algorithm == Algorithm::Hs256,
            Self::Rsa(_) => rsa_parameters(algorithm).is_some(),
            Self::P256(_) => algorithm == Algorithm::Es256,
            Self::P384(_) => algorithm == Algorithm::Es384,
            Self::Ed25519(_) => algorithm == Algorithm::EdDsa,
        }
    }

    fn verifies(&self, algorithm: Algorithm, message: &[u8], signature: &[u8]) -> bool {
        let verdict = match self {
            Self::Secret(key) => hmac::verify(key, message, signature),
            Self::Rsa(key) => {
                let Some(parameters) = rsa_parameters(algorithm) else { return false };
                key.verify(parameters, message, signature)
            }
            Self::P256(key) => UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, key).verify(message, signature),
            Self::P384(key) => UnparsedPublicKey::new(&ECDSA_P384_SHA384_FIXED, key).verify(message, signature),
            Self::Ed25519(key) => UnparsedPublicKey::new(&ED25519, key).verify(message, signature),
        };
        verdict.is_ok()
    }
}

fn rsa_parameters(algorithm: Algorithm) -> Option<&'static RsaParameters> {
    match algorithm {
        Algorithm::Rs256 => Some(&signature::RSA_PKCS1_2048_8192_SHA256),
        Algorithm::Rs384 => Some(&signature::RSA_PKCS1_2048_8192_SHA384),
        Algorithm::Rs512 => Some(&signature::RSA_PKCS1_2048_8192_SHA512),
        Algorithm::Ps256 => Some(&signature::RSA_PSS_2048_8192_SHA256),
        Algorithm::Ps384 => Some(&signature::RSA_PSS_2048_8192_SHA384),
        Algorithm::Ps512 => Some(&signature::RSA_PSS_2048_8192_SHA512),
        _ => None,
    }
}

pub(super) fn from_secret(secret: &[u8]) -> Result<KeySet, String> {
    if secret.len() < MIN_SECRET_BYTES {
        return Err(format!("the secret has fewer than {MIN_SECRET_BYTES} bytes"));
    }
    // With a public key as the secret, everybody could sign.
    if secret.trim_ascii_start().starts_with(b"-----BEGIN") {
        return Err("the secret is a PEM text; a public key belongs in pem or pemFile".to_owned());
    }
    Ok([VerifyingKey {
        kid: None,
        algorithm: None,
        material: KeyMaterial::Secret(hmac::Key::new(hmac::HMAC_SHA256, secret)),
    }]
    .into())
}

pub(super) fn from_pem(pem: &[u8], only: Option<Algorithm>) -> Result<KeySet, String> {
    let materials = SubjectPublicKeyInfoDer::pem_slice_iter(pem).filter_map(|der| KeyMaterial::from_der(&der.ok()?));
    let keys = of_algorithm(materials.map(|material| VerifyingKey { kid: None, algorithm: None, material }), only);
    at_least_one(keys).map_err(|error| format!("{error}, after a line BEGIN PUBLIC KEY"))
}

pub(super) fn of_algorithm(keys: impl Iterator<Item = VerifyingKey>, only: Option<Algorithm>) -> KeySet {
    let Some(algorithm) = only else { return keys.collect() };
    keys.filter(|key| key.allows(algorithm)).map(|key| VerifyingKey { algorithm: only, ..key }).collect()
}

pub(super) fn at_least_one(keys: KeySet) -> Result<KeySet, String> {
    if keys.is_empty() {
        return Err("no public key fits the algorithm: RSA of at least 2048 bits, P-256, P-384 or Ed25519".to_owned());
    }
    Ok(keys)
}
