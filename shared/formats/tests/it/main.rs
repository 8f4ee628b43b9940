//! The integration tests of `registrar-formats`. They are one program, because each program takes seconds to link.

mod avro;
mod budget;
mod cached;
mod change_scope;
mod fuzz_corpus;
mod json;
mod json_text;
mod losses;
mod misreading;
mod protobuf;
mod support;
