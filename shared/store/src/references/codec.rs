//! Encodes the list of versions that a schema refers to, and decodes it. The list is stored with the referring version,
//! so that a delete can release the references without reading the schema.

use crate::StoreError;
use crate::codec::{Reader, Writer};
use crate::versions::row::Target;
use registrar_model::{Subject, Version};

pub(crate) fn encode_targets(targets: &[Target]) -> Vec<u8> {
    let mut w = Writer::new();
    w.list(targets.iter(), |w, target| {
        w.text(&target.subject.to_string());
        w.number(u64::from(target.version.get()));
        // Layout 1 counted the references to each target here.
        w.number(1);
    });
    w.finish()
}

pub(crate) fn decode_targets(bytes: &[u8]) -> Result<Vec<Target>, StoreError> {
    let mut r = Reader::new(bytes)?;
    r.list(|r| {
        let subject = Subject::parse(&r.text()?);
        let number = i64::try_from(r.number()?).unwrap_or(0);
        let version = Version::new(number).ok_or_else(|| StoreError::Broken(format!("stored version {number}")))?;
        // Skip the count of references, which only layout 1 used.
        r.number()?;
        Ok(Target { subject, version })
    })
}
