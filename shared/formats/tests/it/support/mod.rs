//! Helpers that the tests of the three languages share.

#![allow(clippy::unwrap_used, clippy::print_stdout, reason = "tests")]

pub(crate) mod messages;
pub(crate) mod rows;
pub(crate) mod small_stack;
pub(crate) mod tags;
pub(crate) mod vector_files;
pub(crate) mod vectors;

use std::fmt::Debug;

/// Fails with both values unless they are equal.
pub(crate) fn same<T: PartialEq + Debug + ?Sized>(what: &str, actual: &T, expected: &T) -> Result<(), String> {
    if actual == expected {
        return Ok(());
    }
    Err(format!("{what}\n  is       {actual:?}\n  expected {expected:?}"))
}
