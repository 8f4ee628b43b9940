//! The integration tests of `registrar-http`. They are one program, because each program takes seconds to link.

mod access;
mod kms_failures;
mod layout;
mod response_cache;
mod service;
mod settings;
