//! The integration tests of `registrar-races`. They are one program, because each program takes seconds to link.

mod explore;
mod feed;
mod guards;
mod stale;
