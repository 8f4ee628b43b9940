//! `encode`, `decode` and `infer` (`docs/guides/codecs.md`). They compute here and only fetch schemas, so any registry will do.

mod decode;
mod encode;
mod infer;
mod schemas;
mod streams;

pub(crate) use decode::Decode;
pub(crate) use encode::Encode;
pub(crate) use infer::Infer;
