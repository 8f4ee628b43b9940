//! Random bytes for secrets.

use super::request_error::RequestError;
use ring::rand::{SecureRandom, SystemRandom};

/// Returns secure random bytes from the operating system. Secrets must not use the store's predictable generator.
pub(crate) fn random<const N: usize>() -> Result<[u8; N], RequestError> {
    let mut bytes = [0; N];
    SystemRandom::new()
        .fill(&mut bytes)
        .map_err(|_| RequestError::Internal("the system's random number generator failed".to_owned()))?;
    Ok(bytes)
}
