//! Calls of AWS services other than DynamoDB, for the functions and for `serve`, and the data keys that KMS decrypts.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod client;
pub mod data_keys;
pub mod kms;

pub use client::{AwsClient, AwsError, AwsIdentity, AwsService};
