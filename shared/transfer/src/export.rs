//! The export of a registry to a bundle or a folder: `docs/guides/export.md`.

use crate::api::Api;
use crate::finding::Finding;
use crate::sources::signature::SigningKey;
use crate::sources::{bundle, folder, server};
use crate::{Note, files, soundness};
use registrar_client::{Failure, calls};
use registrar_model::Subject;
use serde::Serialize;
use serde_json::Value;
use std::path::PathBuf;

/// What an export writes.
#[derive(Debug)]
pub struct Export {
    /// The file of the bundle.
    pub bundle: Option<PathBuf>,
    /// The PEM file of the key that signs the bundle.
    pub signing_key: Option<PathBuf>,
    /// The folder that gets a file for each version.
    pub folder: Option<PathBuf>,
    /// Whether the files of an earlier export in the folder are replaced.
    pub replace: bool,
    /// The scopes that are read even if no list has them.
    pub also: Vec<String>,
}

/// What was written.
#[derive(Debug, Serialize)]
pub struct Exported {
    /// The number of subjects.
    pub subjects: usize,
    /// The number of versions.
    pub versions: usize,
    /// The number of settings.
    pub settings: usize,
    /// What an import would refuse.
    pub findings: Vec<Finding>,
}

impl Export {
    /// Reads the registry, and writes the files.
    pub async fn run(&self, api: &Api, note: Note) -> Result<Exported, Failure> {
        let key = self.signing_key.as_deref().map(SigningKey::read).transpose()?;
        let inventory = server::read(api, &self.also.iter().map(|name| Subject::parse(name)).collect()).await?;
        if let Some(path) = &self.folder {
            folder::write(&inventory, path, self.replace)?;
        }
        if let Some(path) = &self.bundle {
            files::replace(path, &bundle::write(&inventory, key.as_ref()))?;
        }
        for text in &inventory.notes {
            note(text);
        }
        let of_configs =
            inventory.settings.values().flat_map(|one| [&one["defaultMetadata"], &one["overrideMetadata"]]);
        let mut metadata =
            inventory.versions.values().filter_map(|one| one.content.metadata.as_ref()).chain(of_configs);
        if metadata.any(|one| one.get("sensitive").is_some()) {
            note("warning: the export has sensitive metadata, and is not encrypted");
        }
        match api.find_if_supported(calls::keks().flag("deleted", true).with("limit", 1).read_as::<Value>()).await {
            Ok(keks) if keks.as_ref().and_then(|keks| keks.get(0)).is_none() => {}
            Ok(_) => note("warning: the export lacks the KEKs and DEKs, without which encrypted fields cannot be read"),
            Err(why) => {
                note(&format!("warning: the export has no KEKs and DEKs, and the registry may have some: {why}"));
            }
        }
        Ok(Exported {
            subjects: inventory.subjects().len(),
            versions: inventory.versions.len(),
            settings: inventory.settings.len(),
            findings: soundness::check(&inventory),
        })
    }
}
