//! The KEKs and DEKs of field encryption.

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

/// The path of all versions of a DEK, or of one.
fn dek_path(kek: impl Display, subject: impl Display, version: Option<impl Display>) -> String {
    let version = version.map(|version| format!("/versions/{}", encoded(version))).unwrap_or_default();
    format!("{}/deks/{}{version}", kek_path(kek), encoded(subject))
}

/// Reads a KEK.
pub fn kek(name: impl Display) -> Call<Kek<'static>> {
    Call::new(Method::GET, kek_path(name), None)
}

/// Creates a KEK.
pub fn create_kek(body: Value) -> Call<Kek<'static>> {
    Call::new(Method::POST, KEKS, Some(body))
}

/// Changes the members of a KEK that the body has.
pub fn update_kek(name: impl Display, body: Value) -> Call<Kek<'static>> {
    Call::new(Method::PUT, kek_path(name), Some(body))
}

/// Lets the registry wrap and unwrap a key with a shared KEK.
pub fn test_kek(name: impl Display) -> Call<Kek<'static>> {
    Call::new(Method::POST, kek_path(name) + "/test", None)
}

/// Deletes a KEK.
pub fn delete_kek(name: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, kek_path(name), None)
}

/// Takes the soft delete of a KEK back.
pub fn undelete_kek(name: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::POST, kek_path(name) + "/undelete", None)
}

/// Lists the subjects that have a DEK under a KEK.
pub fn dek_subjects(kek: impl Display) -> Call<Vec<String>> {
    Call::new(Method::GET, kek_path(kek) + "/deks", None)
}

/// Lists the versions of a DEK.
pub fn dek_versions(kek: impl Display, subject: impl Display) -> Call<Vec<u32>> {
    Call::new(Method::GET, dek_path(kek, subject, None::<u32>) + "/versions", None)
}

/// Reads a version of a DEK by its number, or `latest`.
pub fn dek(kek: impl Display, subject: impl Display, version: impl Display) -> Call<Dek<'static>> {
    Call::new(Method::GET, dek_path(kek, subject, Some(version)), None)
}

/// Creates a version of a DEK.
pub fn create_dek(kek: impl Display, subject: impl Display, body: Value) -> Call<Dek<'static>> {
    Call::new(Method::POST, dek_path(kek, subject, None::<u32>), Some(body))
}

/// Deletes one version of a DEK, or all.
pub fn delete_dek(kek: impl Display, subject: impl Display, version: Option<u32>) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, dek_path(kek, subject, version), None)
}

/// Takes the soft delete of one version of a DEK back, or that of all.
pub fn undelete_dek(kek: impl Display, subject: impl Display, version: Option<u32>) -> Call<IgnoredAny> {
    Call::new(Method::POST, dek_path(kek, subject, version) + "/undelete", None)
}
