//! Tests of JSON Schema: `rows` and `tags` run the tables of `tests/data`, `limits` has hostile schemas, `vectors` compares with
//! answers of the reference implementation.

#![allow(clippy::unwrap_used, clippy::print_stdout, reason = "tests")]

mod duplicates;
mod limits;
mod rows;
mod tags;
mod vectors;
