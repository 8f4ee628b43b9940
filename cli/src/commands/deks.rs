//! `registrar deks`: manages the data encryption keys (DEKs) of field encryption. No key is printed unencrypted.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::AliasFlag;
use crate::flags::KeyDeletion;
use crate::flags::values::{name, text_file, without_nulls};
use crate::help::online;
use crate::subjects::{ProjectFlags, SubjectArgument, VersionName};
use clap::{Args, Subcommand};
use registrar_api::Dek;
use registrar_client::calls::key_registry as keys;
use registrar_client::{Call, Transport};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar deks list orders"]))]
pub(crate) struct Deks {
    #[command(subcommand)]
    command: DeksCommand,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Subcommand)]
enum DeksCommand {
    /// List the subjects that have a DEK under a KEK
    #[command(after_help = online(&["registrar deks list orders"]))]
    List {
        /// Name of the KEK
        #[arg(value_parser = name)]
        kek: String,
        /// Include soft-deleted keys
        #[arg(long)]
        deleted: bool,
    },
    /// List the versions of a DEK
    #[command(after_help = online(&["registrar deks versions orders orders-value"]))]
    Versions {
        #[command(flatten)]
        dek: DekName,
        /// Include soft-deleted keys
        #[arg(long)]
        deleted: bool,
    },
    /// Print a DEK in its wrapped form
    #[command(after_help = online(&["registrar deks get orders orders-value --version 1"]))]
    Get {
        #[command(flatten)]
        dek: DekName,
        /// A number, or latest
        #[arg(long, default_value = "latest")]
        version: VersionName,
        /// Include soft-deleted keys
        #[arg(long)]
        deleted: bool,
    },
    /// Store a wrapped DEK, or let the registry make one under a shared KEK
    #[command(after_help = online(&["registrar deks create orders orders-value --version 2"]))]
    Create {
        #[command(flatten)]
        dek: DekName,
        /// Number of the new version [default: 1]
        #[arg(long)]
        version: Option<u32>,
        /// File with the wrapped key in base64, or - for stdin
        #[arg(long, value_name = "FILE")]
        wrapped: Option<PathBuf>,
    },
    /// Delete a DEK, or one of its versions
    #[command(after_help = online(&["registrar deks delete orders orders-value --version 1"]))]
    Delete {
        #[command(flatten)]
        dek: DekName,
        /// Number of one version [default: all]
        #[arg(long)]
        version: Option<u32>,
        #[command(flatten)]
        deletion: KeyDeletion,
        #[command(flatten)]
        alias: AliasFlag,
    },
    /// Restore a soft-deleted DEK, or one of its versions
    #[command(after_help = online(&["registrar deks undelete orders orders-value"]))]
    Undelete {
        #[command(flatten)]
        dek: DekName,
        /// Number of one version [default: all]
        #[arg(long)]
        version: Option<u32>,
    },
}

#[derive(Debug, Args)]
struct DekName {
    /// Name of the KEK
    #[arg(value_parser = name)]
    kek: String,
    /// Name of the subject
    subject: SubjectArgument,
    /// Algorithm of the DEK; a subject can have one DEK for each
    #[arg(long, value_name = "NAME", default_value = "AES256_GCM", value_parser = ["AES128_GCM", "AES256_GCM", "AES256_SIV"])]
    algorithm: String,
}

impl Deks {
    /// Runs a subcommand on data encryption keys. `get` and `create` print the key, but only in its encrypted form.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let output = self.server.output;
        let resolver = self.project.resolver(&client)?;
        let subject_to_read = async |dek: &DekName| resolver.subject(&dek.subject).await;
        let subject_to_change = async |dek: &DekName| self.project.resolver(&client)?.managing().literal(&dek.subject);

        let call = match self.command {
            DeksCommand::List { kek, deleted } => {
                return output.list(client.list(keys::dek_subjects(kek).flag("deleted", deleted)).await?);
            }
            DeksCommand::Versions { dek, deleted } => {
                let call = dek
                    .with_algorithm(keys::dek_versions(&dek.kek, subject_to_read(&dek).await?))
                    .flag("deleted", deleted);
                return output.list(client.list(call).await?);
            }
            DeksCommand::Delete { dek, version, deletion, alias } => {
                let subject = subject_to_change(&dek).await?;
                alias.check_for_deks(&client, &subject).await?;
                return deletion
                    .send(&client, dek.with_algorithm(keys::delete_dek(&dek.kek, &subject, version)), output)
                    .await;
            }
            DeksCommand::Undelete { dek, version } => {
                client
                    .call(dek.with_algorithm(keys::undelete_dek(&dek.kek, subject_to_change(&dek).await?, version)))
                    .await?;
                return output.show(&json!({"deleted": false}), "undeleted");
            }
            DeksCommand::Get { dek, version, deleted } => {
                dek.with_algorithm(keys::dek(&dek.kek, subject_to_read(&dek).await?, version)).flag("deleted", deleted)
            }
            DeksCommand::Create { dek, version, wrapped } => {
                let wrapped = wrapped.map(|file| text_file(&file)).transpose()?;
                let wrapped = wrapped.map(|text| text.split_whitespace().collect::<String>());
                let body = json!({"algorithm": dek.algorithm, "version": version, "encryptedKeyMaterial": wrapped});
                keys::create_dek(&dek.kek, subject_to_change(&dek).await?, without_nulls(body))
            }
        };
        // A terminal or the log of a build is no place for a key in clear.
        output.members(&Dek { key_material: None, ..client.call(call).await? })
    }
}

impl DekName {
    fn with_algorithm<T>(&self, call: Call<T>) -> Call<T> {
        call.with("algorithm", &self.algorithm)
    }
}
