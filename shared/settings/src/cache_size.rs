//! Sizes the response cache from the memory that the process may use.

use crate::Values;
use crate::declared::REGISTRAR_RESPONSE_CACHE_BYTES;

/// The response cache takes one of this many parts of the memory. The others are for the other caches and for large
/// requests.
const PARTS: u64 = 8;
/// The largest size that the response cache gets by itself, which holds about 200,000 small responses. Other programs
/// may need the memory of a large machine.
const MOST_BYTES: usize = 256_000_000;

impl Values {
    /// Returns the size of the response cache in a process that may use `memory_bytes`. A size that is set wins, and
    /// the setting's default applies if the memory is unknown.
    pub fn response_cache_bytes(&self, memory_bytes: Option<u64>) -> usize {
        match (self.origin(&REGISTRAR_RESPONSE_CACHE_BYTES), memory_bytes) {
            (None, Some(memory)) => usize::try_from(memory / PARTS).map_or(MOST_BYTES, |share| share.min(MOST_BYTES)),
            _ => self.get(&REGISTRAR_RESPONSE_CACHE_BYTES),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Origin;

    #[test]
    fn the_size_follows_the_memory_unless_it_is_set() {
        let memories = [None, Some(128_000_000), Some(1_000_000_000), Some(u64::MAX)];
        let mut values = Values::default();
        let sizes = memories.map(|memory| values.response_cache_bytes(memory));
        assert_eq!(sizes, [64_000_000, 16_000_000, 125_000_000, 256_000_000]);

        for bytes in [0, 900_000_000] {
            values.set(&REGISTRAR_RESPONSE_CACHE_BYTES, &bytes.to_string(), Origin::Flag).unwrap();
            assert_eq!(memories.map(|memory| values.response_cache_bytes(memory)), [bytes; 4]);
        }
    }
}
