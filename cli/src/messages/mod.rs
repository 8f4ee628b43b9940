//! What `encode`, `decode` and `infer` share (`docs/guides/codecs.md`). They compute here and only fetch schemas, so any registry
//! will do.

pub(crate) mod schemas;
pub(crate) mod streams;
