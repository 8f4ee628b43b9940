//! Calls AWS services other than DynamoDB, for the Lambda functions and for `serve`. That includes decrypting the keys
//! for sensitive metadata with KMS.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod client;
pub mod data_keys;
pub mod kms;

pub use client::{AwsClient, AwsError, AwsIdentity, AwsService};
