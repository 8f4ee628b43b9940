//! What lets a process keep answers (`docs/internals/kept-answers.md`).

pub(crate) mod epochs;
