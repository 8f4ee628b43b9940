//! Random bytes for secrets.

use super::failure::Failure;
use ring::rand::{SecureRandom, SystemRandom};

/// Bytes from the operating system. The randomness of the store can be predicted.
pub(crate) fn random<const N: usize>() -> Result<[u8; N], Failure> {
    let mut bytes = [0; N];
    SystemRandom::new()
        .fill(&mut bytes)
        .map_err(|_| Failure::Internal("the system's random number generator failed".to_owned()))?;
    Ok(bytes)
}
