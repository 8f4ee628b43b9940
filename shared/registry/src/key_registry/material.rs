//! `KeyMaterial`, the unencrypted bytes of a data encryption key (DEK), and the generation of a new key.

use registrar_model::DekAlgorithm;
use ring::rand::{SecureRandom, SystemRandom};
use std::fmt;

/// A DEK in clear. It has no `Display`, and its `Debug` shows no byte.
#[derive(Clone, PartialEq, Eq)]
pub struct KeyMaterial(Vec<u8>);

impl KeyMaterial {
    /// Takes the bytes that a KMS has unwrapped.
    pub fn new(bytes: Vec<u8>) -> Self {
        Self(bytes)
    }

    /// Returns the bytes, for the KMS and for a caller who may read them.
    pub fn reveal(&self) -> &[u8] {
        &self.0
    }

    /// Generates a random DEK, in the form that the clients read: Tink's Protobuf message `AesGcmKey`, whose field 3 is
    /// the key, or `AesSivKey`, whose field 2 is. Returns `None` if the operating system gives no random bytes.
    pub(super) fn generate(algorithm: DekAlgorithm) -> Option<Self> {
        const LENGTH_DELIMITED: u8 = 2;
        let (field, length): (u8, u8) = match algorithm {
            DekAlgorithm::Aes128Gcm => (3, 16),
            DekAlgorithm::Aes256Gcm => (3, 32),
            DekAlgorithm::Aes256Siv => (2, 64),
        };
        let mut key = vec![0; length.into()];
        SystemRandom::new().fill(&mut key).ok()?;
        Some(Self([&[field << 3 | LENGTH_DELIMITED, length], &key[..]].concat()))
    }
}

impl fmt::Debug for KeyMaterial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("KeyMaterial(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_has_the_form_of_its_algorithm_and_is_never_printed() {
        for (&algorithm, head) in DekAlgorithm::ALL.iter().zip([[0x1a, 16], [0x1a, 32], [0x12, 64]]) {
            let key = KeyMaterial::generate(algorithm).unwrap();
            assert_eq!((&key.reveal()[..2], key.reveal().len()), (&head[..], usize::from(head[1]) + 2));
            assert_ne!(key, KeyMaterial::generate(algorithm).unwrap());
            assert_eq!(format!("{key:?}"), "KeyMaterial(…)");
        }
    }
}
