//! The serializers against a registry in the process, and the codecs against the two libraries.

#![expect(clippy::unwrap_used, reason = "the helpers of tests fail by panicking")]

mod oracles;
mod records;
