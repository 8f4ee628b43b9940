//! Encodes an ascending list of version numbers for storage, and decodes it. Each run of consecutive numbers is stored
//! as its first number and its length.

use crate::StoreError;
use crate::codec::{Reader, Writer};
use registrar_model::Version;

/// The most versions in a decoded list, so that damaged bytes cannot fill the memory. No subject has so many.
const MOST: u64 = 1 << 24;

pub(crate) fn encode_versions(versions: &[Version]) -> Vec<u8> {
    let runs: Vec<&[Version]> = versions.chunk_by(|a, b| a.next() == Some(*b)).collect();
    let mut w = Writer::new();
    w.list(runs.into_iter(), |w, run| {
        w.number(run[0].get().into());
        w.number(run.len() as u64);
    });
    w.finish()
}

pub(crate) fn decode_versions(bytes: &[u8]) -> Result<Vec<Version>, StoreError> {
    let broken = || StoreError::Broken("a stored list of versions".to_owned());
    let runs: Vec<(u64, u64)> = Reader::new(bytes)?.list(|r| Ok((r.number()?, r.number()?)))?;
    // Check the total length before the runs are expanded, since damaged bytes could claim billions of versions.
    runs.iter().try_fold(MOST, |left, (_, length)| left.checked_sub(*length)).ok_or_else(broken)?;
    let numbers = runs.into_iter().flat_map(|(first, length)| first..first.saturating_add(length));
    numbers.map(|number| number.try_into().ok().and_then(Version::new).ok_or_else(broken)).collect()
}
