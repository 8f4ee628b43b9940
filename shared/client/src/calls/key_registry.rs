//! Requests for the key encryption keys (KEKs) and data encryption keys (DEKs) of field encryption.

use crate::Call;
use crate::text::encoded;
use http::Method;
use registrar_api::{Dek, Kek};
use serde::de::IgnoredAny;
use serde_json::Value;
use std::fmt::Display;

const KEKS: &str = "/dek-registry/v1/keks";

fn kek_path(name: impl Display) -> String {
    format!("{KEKS}/{}", encoded(name))
}

/// Returns the URL path of a subject's data encryption key (DEK), or of one version of it if `version` is given.
fn dek_path(kek: impl Display, subject: impl Display, version: Option<impl Display>) -> String {
    let version = version.map(|version| format!("/versions/{}", encoded(version))).unwrap_or_default();
    format!("{}/deks/{}{version}", kek_path(kek), encoded(subject))
}

/// Reads a key encryption key (KEK) by its name.
pub fn kek(name: impl Display) -> Call<Kek<'static>> {
    Call::new(Method::GET, kek_path(name), None)
}

/// Creates a key encryption key (KEK).
pub fn create_kek(body: Value) -> Call<Kek<'static>> {
    Call::new(Method::POST, KEKS, Some(body))
}

/// Updates a key encryption key (KEK). The JSON members that `body` lacks stay as they are.
pub fn update_kek(name: impl Display, body: Value) -> Call<Kek<'static>> {
    Call::new(Method::PUT, kek_path(name), Some(body))
}

/// Tests whether the registry can encrypt and decrypt with a shared key encryption key (KEK) through its KMS.
pub fn test_kek(name: impl Display) -> Call<Kek<'static>> {
    Call::new(Method::POST, kek_path(name) + "/test", None)
}

/// Soft-deletes a key encryption key (KEK).
pub fn delete_kek(name: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, kek_path(name), None)
}

/// Restores a soft-deleted key encryption key (KEK).
pub fn undelete_kek(name: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::POST, kek_path(name) + "/undelete", None)
}

/// Lists the subjects that have a data encryption key (DEK) under this key encryption key (KEK).
pub fn dek_subjects(kek: impl Display) -> Call<Vec<String>> {
    Call::new(Method::GET, kek_path(kek) + "/deks", None)
}

/// Lists the version numbers of a subject's data encryption key (DEK).
pub fn dek_versions(kek: impl Display, subject: impl Display) -> Call<Vec<u32>> {
    Call::new(Method::GET, dek_path(kek, subject, None::<u32>) + "/versions", None)
}

/// Reads one version of a subject's data encryption key (DEK). `version` is a number or `latest`.
pub fn dek(kek: impl Display, subject: impl Display, version: impl Display) -> Call<Dek<'static>> {
    Call::new(Method::GET, dek_path(kek, subject, Some(version)), None)
}

/// Creates a version of a subject's data encryption key (DEK).
pub fn create_dek(kek: impl Display, subject: impl Display, body: Value) -> Call<Dek<'static>> {
    Call::new(Method::POST, dek_path(kek, subject, None::<u32>), Some(body))
}

/// Soft-deletes one version of a subject's data encryption key (DEK), or all versions if `version` is `None`.
pub fn delete_dek(kek: impl Display, subject: impl Display, version: Option<u32>) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, dek_path(kek, subject, version), None)
}

/// Restores one soft-deleted version of a subject's data encryption key (DEK), or all versions if `version` is `None`.
pub fn undelete_dek(kek: impl Display, subject: impl Display, version: Option<u32>) -> Call<IgnoredAny> {
    Call::new(Method::POST, dek_path(kek, subject, version) + "/undelete", None)
}
