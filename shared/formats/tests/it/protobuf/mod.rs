//! Tests of Protobuf: `rows` and `tags` run the tables of `tests/data`, `limits` has hostile schemas, `vectors` compares with
//! answers of the reference implementation.

#![allow(clippy::unwrap_used, clippy::print_stdout, reason = "tests")]

mod limits;
mod read_back;
mod rows;
mod shared_imports;
mod tags;
mod vectors;
