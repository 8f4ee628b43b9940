//! What `check` and `lint` share. `registrar_formats::review` judges; `sources` finds the schemas.

pub(crate) mod history;
pub(crate) mod report;
pub(crate) mod verdict;
