//! Reads a data encryption key (DEK) and its versions, together with the key encryption key (KEK) that wraps it.

use super::keks::in_scope;
use super::{KeyMaterial, KeyRegistryError as Error};
use crate::retry::{Abort, restart_unless};
use crate::{Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{ChangeKind, Dek, DekName, Kek, VersionSpec};
use registrar_store::{DekItem, Effect, Key, ProtocolStep, set_deks};

/// One version of a DEK in a response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownDek {
    /// The KEK, subject and algorithm that identify the DEK.
    pub name: DekName,
    /// The stored version of the DEK, with its number and its wrapped key.
    pub dek: Dek,
    /// The key in clear; `None` unless the server may use the KEK and the caller has `readKeyMaterial`.
    pub material: Option<KeyMaterial>,
}

/// A KEK and all versions of one of its DEKs.
pub(super) struct DekState {
    pub(super) kek: Kek,
    pub(super) item: DekItem,
}

impl DekState {
    /// Returns the DEK's versions numbered 1 or higher, ascending; soft-deleted ones only with `deleted`.
    pub(super) fn listed(&self, deleted: bool) -> impl Iterator<Item = &Dek> {
        self.item.versions.iter().filter(move |dek| dek.version > 0 && (deleted || !dek.deleted))
    }

    pub(super) fn find(&self, version: VersionSpec, deleted: bool) -> Result<&Dek, Error> {
        let found = match version {
            VersionSpec::Latest => self.listed(deleted).last(),
            VersionSpec::Number(number) => self.listed(deleted).find(|dek| dek.version.unsigned_abs() == number.get()),
        };
        found.ok_or_else(|| Error::NotFound(self.subject()))
    }

    /// Returns the DEK's subject, by which error messages name the DEK.
    pub(super) fn subject(&self) -> String {
        self.item.name.subject.as_str().to_owned()
    }
}

impl Registry {
    /// Reads one version of a DEK. With `deleted` the version and its KEK may be soft-deleted.
    pub async fn dek(&self, name: &DekName, version: VersionSpec, deleted: bool) -> Result<ShownDek, RegistryError> {
        let state = self.retry("read a DEK", || self.dek_state(name, deleted)).await?;
        let dek = state.find(version, deleted)?.clone();
        let material = match self.usable(&state.kek) {
            Ok(kek) if self.may_read_material(name) => Some(kek.open(&dek.encrypted_material).await?),
            // The client unwraps the key itself, if it can.
            _ => None,
        };
        Ok(self.shown_dek(name, dek, material))
    }

    /// Lists the DEK's version numbers from 1 upwards. With `deleted`, the versions and their KEK may be soft-deleted.
    pub async fn dek_versions(&self, name: &DekName, deleted: bool) -> Result<Vec<i32>, RegistryError> {
        let state = self.retry("list the versions of a DEK", || self.dek_state(name, deleted)).await?;
        Ok(state.listed(deleted).map(|dek| dek.version).collect())
    }

    /// Reads all versions of a DEK together with its KEK. The KEK is read twice, and the attempt restarts if it has
    /// changed in between. A soft-deleted KEK is found only with `deleted`.
    pub(super) async fn dek_state(&self, name: &DekName, deleted: bool) -> Result<DekState, Abort> {
        let subject = name.subject.subject();
        let head = (self.follows_aliases && !subject.is_context()).then(|| Key::Head(subject.clone()));
        let fetched = self.store.fetch_with_configs(head.into_iter().chain([Key::Kek(name.kek.clone())])).await?;
        // rest-api.md §2.5. A head that was not read has no configuration.
        let config = fetched.head(&subject)?.config;
        if let Some(other) = config.as_deref().and_then(|config| config.alias_for_deks.as_deref().or(config.alias())) {
            return Err(RegistryError::Aliased(subject.alias_target(other)).into());
        }
        let before = in_scope(fetched.kek(&name.kek)?, &name.kek, deleted)?;
        let item = self.store.dek(name).await?;
        if self.store.enabled(ProtocolStep::KekAgain) {
            restart_unless(self.store.kek(&name.kek).await?.is_some_and(|after| before.is_unchanged(&after)))?;
        }
        Ok(DekState { kek: before.kek, item })
    }

    /// Commits `changed` as the DEK's new list of versions. `versions` describes the changed ones for the audit event.
    pub(super) async fn write_deks(
        &self,
        DekState { kek, item }: &DekState,
        changed: &DekItem,
        outcome: ChangeKind,
        versions: &str,
    ) -> Result<(), Abort> {
        let detail = format!("KEK {}, {}, {versions}", kek.name, item.name.algorithm.name());
        let effect = Effect::new(&item.name.subject.subject(), outcome).detailed(detail);
        self.commit_change(set_deks(kek, item, changed), vec![effect]).await
    }

    /// Builds a DEK's response, with the unwrapped key only if the caller may read it, which is logged. This is the
    /// only place where a key in clear gets into a response.
    pub(super) fn shown_dek(&self, name: &DekName, dek: Dek, mut material: Option<KeyMaterial>) -> ShownDek {
        if material.is_some() && !self.may_read_material(name) {
            material = None;
        }

        if material.is_some() {
            let principal = self.principal();
            let kek = name.kek.as_str();
            let subject = name.subject.as_str();
            tracing::info!(target: "registrar::access", principal, kek, subject, version = dek.version, "a DEK is unwrapped");
        }
        ShownDek { name: name.clone(), dek, material }
    }

    /// Whether the caller may read the DEK's unwrapped key. `report-only` does not waive this permission.
    fn may_read_material(&self, name: &DekName) -> bool {
        self.has_right(Action::ReadKeyMaterial, Resource::Subject(&name.subject.subject()))
    }
}
