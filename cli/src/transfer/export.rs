//! `registrar export`: `docs/guides/export.md`.

use super::api::Api;
use super::finding::listed;
use super::sources::signature::SigningKey;
use super::sources::{bundle, folder, server};
use super::workers::Workers;
use super::{files, soundness};
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::output::note;
use clap::{ArgGroup, Args};
use registrar_model::Subject;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("form").required(true).multiple(true))]
pub(crate) struct Export {
    /// Write one file of JSON Lines with checksums, for `registrar import --from-bundle`
    #[arg(long, value_name = "FILE", group = "form")]
    bundle: Option<PathBuf>,
    /// PEM file of the Ed25519 key that signs the bundle
    #[arg(long, value_name = "FILE", requires = "bundle")]
    signing_key: Option<PathBuf>,
    /// Write a file for each version, for git and `registrar apply`
    #[arg(long, value_name = "DIR", group = "form")]
    folder: Option<PathBuf>,
    /// Replace the files of an earlier export in the folder
    #[arg(long, requires = "folder")]
    replace: bool,
    /// Also read a subject or context that has settings and no version; no registry lists these
    #[arg(long, value_name = "SCOPE")]
    also: Vec<String>,
    #[command(flatten)]
    workers: Workers,
    #[command(flatten)]
    server: ServerFlags,
}

impl Export {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let key = self.signing_key.as_deref().map(SigningKey::read).transpose()?;
        let api = Api::open(&self.server.destination()?, self.workers).await?;
        let inventory = server::read(&api, &self.also.iter().map(|name| Subject::parse(name)).collect()).await?;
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
        match api.find_if_supported("/dek-registry/v1/keks?deleted=true&limit=1").await {
            Ok(keks) if keks.as_ref().and_then(|keks| keks.get(0)).is_none() => {}
            Ok(_) => note("warning: the export lacks the KEKs and DEKs, without which encrypted fields cannot be read"),
            Err(why) => {
                note(&format!("warning: the export has no KEKs and DEKs, and the registry may have some: {why}"));
            }
        }
        let findings = soundness::check(&inventory);
        let (subjects, versions, settings) =
            (inventory.subjects().len(), inventory.versions.len(), inventory.settings.len());
        let answer = json!({ "subjects": subjects, "versions": versions, "settings": settings, "findings": findings });
        let summary = format!("exported {subjects} subjects, {versions} versions, {settings} settings");
        self.server.output.print(&answer, &listed(&findings, &summary))?;
        if findings.is_empty() {
            return Ok(());
        }
        Err(Exit::Finding
            .because("an import will refuse these subjects; if the registry was being written to, export again"))
    }
}
