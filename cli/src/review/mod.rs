//! The flags that `check`, `lint` and `push` share. `registrar_schema_files::review` does the work.

pub(crate) mod hints;
pub(crate) mod history;
pub(crate) mod report;
pub(crate) mod unblock;
