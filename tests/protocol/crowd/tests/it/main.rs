//! The integration tests of `registrar-crowd`. They are one program, because each program takes seconds to link.

mod crowd;
mod model;
mod outage;
