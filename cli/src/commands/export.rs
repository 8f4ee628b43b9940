//! `registrar export`: writes a registry's schemas and settings to a file or a folder (`docs/operate/backup-restore.md`).

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::WorkerFlags;
use crate::help::online;
use crate::output::{listed, note};
use clap::{ArgGroup, Args};
use registrar_transfer::Exported;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("form").required(true).multiple(true))]
#[command(after_help = online(&["registrar export --bundle backup.jsonl --url http://localhost:8081", "registrar export --folder schemas --replace"]))]
pub(crate) struct Export {
    /// Write one file of JSON Lines with checksums, for `registrar import --from-bundle`; `-` is stdout
    #[arg(long, value_name = "FILE", group = "form")]
    bundle: Option<PathBuf>,
    /// Include the hashes of API keys, the policy, and times and authors; needs an administrator, and is audited
    #[arg(long, requires = "bundle", conflicts_with = "folder")]
    complete: bool,
    /// PEM file of the Ed25519 key that signs the bundle
    #[arg(long, value_name = "FILE", requires = "bundle")]
    signing_key: Option<PathBuf>,
    /// Write a file for each version, for git and `registrar apply`
    #[arg(long, value_name = "DIR", group = "form")]
    folder: Option<PathBuf>,
    /// Replace the files of an earlier export in the folder; with --only, just those of the matching subjects
    #[arg(long, requires = "folder")]
    replace: bool,
    /// Also read a subject or context that has settings and no version; only a registrar lists these
    #[arg(long, value_name = "SCOPE")]
    also: Vec<String>,
    /// Take only these subjects and the versions that they refer to; `*` stands for any text within one context, and `:*:*` is every subject
    #[arg(long, alias = "subject", value_name = "GLOB", conflicts_with = "bundle")]
    only: Vec<String>,
    #[command(flatten)]
    workers: WorkerFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Export {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let Self { bundle, complete, signing_key, folder, replace, also, only, workers, server } = self;
        let export =
            registrar_transfer::Export { bundle, signing_key, folder, replace, extra_scopes: also, only, complete };
        let exported = export.run(&workers.open(&server.destination()?).await?, note).await?;
        let Exported { subjects, versions, settings, entries, findings, .. } = &exported;
        let start = format!("exported {subjects} subjects, {versions} versions, {settings} settings");
        let summary = entries.iter().fold(start, |text, (kind, count)| format!("{text}, {count} {kind}"));
        if export.uses_stdout() {
            listed(findings, &summary).lines().for_each(note);
        } else {
            server.output.print(&json!(exported), &listed(findings, &summary))?;
        }
        if findings.is_empty() {
            return Ok(());
        }
        Err(Exit::Finding.because(
            "these subjects cannot be imported from the export; if the registry was being written to, export again",
        ))
    }
}
