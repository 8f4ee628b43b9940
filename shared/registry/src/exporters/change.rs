//! Creating, changing and deleting exporters.

use super::{EXPORTER_URL, ExporterError, ExporterRequest, MAX_EXPORTERS};
use crate::audit_detail::{changes, detail};
use crate::{Registry, RegistryError};
use registrar_model::{ChangeKind, Subject};
use registrar_store::{Effect, ExporterItem, ExporterState, remove_exporter, set_exporter};

const MAX_NAME_BYTES: usize = 249;

/// What a client does to an exporter.
#[derive(Clone)]
pub enum ExporterChange {
    /// Sets members. It must be paused.
    Update(Box<ExporterRequest>),
    /// Pauses it, also if it is paused: Terraform's provider pauses before every change.
    Pause,
    /// Lets a paused one go on.
    Resume,
    /// Makes a paused one compare everything again.
    Reset,
}

impl Registry {
    /// Creates an exporter, which starts by itself, and turns on the feed that drives it.
    pub async fn create_exporter(&self, name: &str, request: ExporterRequest) -> Result<(), RegistryError> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
        if !name.bytes().all(is_plain) || name.len() > MAX_NAME_BYTES || name.trim_matches('.').is_empty() {
            return Err(ExporterError::InvalidName.into());
        }

        let blank = ExporterItem {
            name: name.to_owned(),
            instance: self.store.runtime().entropy.next() | 1,
            revision: 1,
            pass: 1,
            run: 1,
            subjects: vec!["*".to_owned()],
            context_type: "AUTO".to_owned(),
            ..ExporterItem::default()
        };
        let exporter = self.applied(&blank, request)?;

        self.retry("create an exporter", || async {
            let all = self.store.exporters().await?;
            if all.iter().any(|other| other.name == name) {
                return Err(ExporterError::Exists(name.to_owned()).into());
            }
            if all.len() >= MAX_EXPORTERS {
                return Err(ExporterError::TooMany.into());
            }

            self.switch_feed(true).await?;
            self.commit_change(
                set_exporter(&exporter),
                effect(&exporter, ChangeKind::ExporterCreated, &changes(None, Some(&exporter))),
            )
            .await
        })
        .await
    }

    /// Changes an exporter or its state.
    pub async fn change_exporter(&self, name: &str, change: ExporterChange) -> Result<(), RegistryError> {
        self.retry("change an exporter", || async {
            let old = self.store.exporter(name).await?.ok_or_else(|| ExporterError::NotFound(name.to_owned()))?;
            let is_paused = self.store.exporter_progress(old.instance).await?.state(&old) == ExporterState::Paused;

            let before = old.clone();
            let (new, outcome) = match change.clone() {
                ExporterChange::Pause if old.is_paused => return Ok(()),
                ExporterChange::Pause => (ExporterItem { is_paused: true, ..old }, ChangeKind::ExporterPaused),
                ExporterChange::Resume if !is_paused => return Err(ExporterError::Running(old.name).into()),
                ExporterChange::Resume => {
                    (ExporterItem { is_paused: false, run: old.run + 1, ..old }, ChangeKind::ExporterResumed)
                }
                _ if !is_paused => return Err(ExporterError::NotPaused(old.name).into()),
                ExporterChange::Reset => (
                    ExporterItem { is_paused: true, pass: old.pass + 1, run: old.run + 1, ..old },
                    ChangeKind::ExporterReset,
                ),
                ExporterChange::Update(request) => {
                    let new = self.applied(&old, *request)?;
                    if new == old {
                        return Ok(());
                    }
                    let pass = old.pass + u64::from(!copies_alike(&old, &new));
                    (ExporterItem { is_paused: true, pass, ..new }, ChangeKind::ExporterChanged)
                }
            };

            if !new.is_paused {
                self.switch_feed(true).await?;
            }

            let new = ExporterItem { revision: new.revision + 1, ..new };
            self.commit_change(set_exporter(&new), effect(&new, outcome, &changes(Some(&before), Some(&new)))).await
        })
        .await
    }

    /// Deletes an exporter. What it has copied stays at the destination.
    pub async fn delete_exporter(&self, name: &str) -> Result<(), RegistryError> {
        self.retry("delete an exporter", || async {
            let old = self.store.exporter(name).await?.ok_or_else(|| ExporterError::NotFound(name.to_owned()))?;
            self.commit_change(
                remove_exporter(&old),
                effect(&old, ChangeKind::ExporterDeleted, &changes(Some(&old), None)),
            )
            .await
        })
        .await
    }
}

/// Whether both bring the same subjects to the same place, so that the copy need not begin again.
fn copies_alike(old: &ExporterItem, new: &ExporterItem) -> bool {
    old.setting(EXPORTER_URL) == new.setting(EXPORTER_URL)
        && (&old.subjects, &old.context_type, &old.context) == (&new.subjects, &new.context_type, &new.context)
        && old.subject_rename_format == new.subject_rename_format
        && (old.copies_keys(), old.deletes_missing()) == (new.copies_keys(), new.deletes_missing())
}

fn effect(exporter: &ExporterItem, outcome: ChangeKind, changes: &[String]) -> Vec<Effect> {
    let name = format!("exporter {} to {}", exporter.name, exporter.setting(EXPORTER_URL).unwrap_or_default());
    vec![Effect::new(&Subject::parse(""), outcome).detailed(detail(name, changes))]
}
