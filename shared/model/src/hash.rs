//! The types of a schema's hashes: its guid, and a SHA-256 digest.

use std::fmt;
use uuid::Uuid;

/// An id of 16 bytes, printed as a UUID. A schema's guid is an MD5 hash of its content, and so is the same in every
/// context (rest-api.md §6.0). An association's guid is random.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Guid(pub [u8; 16]);

impl Guid {
    /// Reads UUID text or 32 hex digits, in any case; `None` for anything else.
    pub fn parse(text: &str) -> Option<Self> {
        // `Uuid` would also accept braces and `urn:uuid:`, which are longer.
        if text.len() > 36 {
            return None;
        }
        let uuid = Uuid::try_parse(text).ok()?;
        Some(Self(uuid.into_bytes()))
    }
}

impl fmt::Display for Guid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&Uuid::from_bytes(self.0), f)
    }
}

/// A SHA-256 digest, such as the hash of a schema's content by which the table finds that schema.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Sha256Hash(pub [u8; 32]);

impl Sha256Hash {
    /// Reads 64 hex digits; `None` for anything else.
    pub fn parse(text: &str) -> Option<Self> {
        let mut bytes = [0; 32];
        hex::decode_to_slice(text, &mut bytes).ok()?;
        Some(Self(bytes))
    }
}

impl fmt::Display for Sha256Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Keys of items have it, and formatting 32 numbers takes longer than reading an item.
        let digits = self.0.map(|byte| [byte >> 4, byte & 15].map(|half| b"0123456789abcdef"[usize::from(half)]));
        f.write_str(str::from_utf8(digits.as_flattened()).map_err(|_| fmt::Error)?)
    }
}

impl fmt::Debug for Sha256Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn guid_texts() {
        let text = "095d71cf-1255-6b9d-5e33-0ad575b3df5d";
        let guid = Guid::parse(text).unwrap();
        assert_eq!(guid.to_string(), text);
        assert_eq!(Guid::parse("095D71CF12556B9D5E330AD575B3DF5D"), Some(guid));
        for bad in [
            "",
            "095d71cf",
            "095d71cf-1255-6b9d-5e33-0ad575b3df5g",
            "095d71cf-12556b9d-5e33-0ad575b3df5d-",
            "{095d71cf-1255-6b9d-5e33-0ad575b3df5d}",
            "urn:uuid:095d71cf-1255-6b9d-5e33-0ad575b3df5d",
            "ßßßßßßßßßßßßßßßß",
        ] {
            assert_eq!(Guid::parse(bad), None, "{bad}");
        }
    }

    #[test]
    fn sha_texts() {
        let text = "00".repeat(31) + "ff";
        assert_eq!(Sha256Hash::parse(&text).map(|h| h.to_string()), Some(text));
        assert_eq!(Sha256Hash::parse("00"), None);
    }
}
