//! Reads the schema versions that a registry lists at `GET /schemas`.

use crate::api::Api;
use crate::inventory::{Inventory, shown};
use crate::version::{NamedVersion, StoredVersion, VersionKey};
use registrar_client::{Failure, Whole, calls};
use registrar_model::Subject;
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// One version in the response of `GET /schemas`.
pub(super) struct ListedVersion {
    pub(super) key: VersionKey,
    pub(super) stored: StoredVersion,
    /// Whether the entry says if the version is soft-deleted. Many releases of Confluent 8 do not.
    has_delete_mark: bool,
}

impl ListedVersion {
    /// Parses an entry of `GET /schemas`. Returns `None` if it has an unexpected shape. That version is then read with
    /// a request of its own.
    pub(super) fn parse(entry: Value) -> Option<Self> {
        let has_delete_mark = entry["deleted"].is_boolean();
        let named = Whole::deserialize(entry).and_then(NamedVersion::answered).ok()?;
        Some(Self { key: named.key(), stored: named.stored, has_delete_mark })
    }
}

#[derive(Default)]
pub(super) struct SchemaList {
    pub(super) inventory: Inventory,
    /// The subjects for which `GET /schemas` does not say whether a version is soft-deleted, so that one which seems
    /// live may not be.
    pub(super) without_delete_marks: BTreeSet<Subject>,
}

impl SchemaList {
    /// Reads all versions that `GET /schemas` lists for one subject.
    pub(super) async fn of_subject(api: &Api, subject: &Subject, with_deleted: bool) -> Result<Self, Failure> {
        let mut list = Self::default();
        let call = calls::schemas().flag("deleted", with_deleted).with("subjectPrefix", shown(subject));
        api.each_schema(call, |entry| list.add_if_of(subject, entry)).await?;
        Ok(list)
    }

    pub(super) fn add(&mut self, version: ListedVersion) {
        if !version.has_delete_mark {
            self.without_delete_marks.insert(version.key.subject.clone());
        }
        self.inventory.insert(version.key, version.stored);
    }

    /// Adds an entry of `GET /schemas` if it is a version of `subject`. The list for a subject also has other subjects
    /// whose names begin with the same text.
    pub(super) fn add_if_of(&mut self, subject: &Subject, entry: Value) {
        if let Some(version) = ListedVersion::parse(entry)
            && version.key.subject == *subject
        {
            self.add(version);
        }
    }

    pub(super) fn versions_of(&self, subject: &Subject) -> BTreeMap<VersionKey, StoredVersion> {
        self.inventory.versions_of(subject).map(|(key, version)| (key.clone(), version.clone())).collect()
    }

    /// Returns the versions that `GET /schemas` lists for a subject that is an alias or has an empty name. Requests
    /// below `/subjects/{subject}` cannot reach those versions.
    pub(super) async fn hidden_versions(
        &self,
        api: &Api,
        subject: &Subject,
    ) -> Result<BTreeMap<VersionKey, StoredVersion>, Failure> {
        let mut versions = self.versions_of(subject);
        if self.without_delete_marks.contains(subject) {
            let live = Self::of_subject(api, subject, false).await?.inventory;
            for (key, version) in &mut versions {
                version.deleted = !live.versions.contains_key(key);
            }
        }
        Ok(versions)
    }
}
