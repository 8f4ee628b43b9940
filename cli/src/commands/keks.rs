//! `registrar keks`: manages the key encryption keys (KEKs) of field encryption.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::KeyDeletion;
use crate::flags::values::{name, pair, without_nulls};
use crate::help::online;
use clap::{Args, Subcommand};
use registrar_client::calls::key_registry as keys;
use registrar_client::{Transport, calls};
use serde_json::{Value, json};
use std::collections::BTreeMap;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar keks list"]))]
pub(crate) struct Keks {
    #[command(subcommand)]
    command: KeksCommand,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Subcommand)]
enum KeksCommand {
    /// List the names of the KEKs
    #[command(after_help = online(&["registrar keks list --deleted"]))]
    List {
        /// Include soft-deleted keys
        #[arg(long)]
        deleted: bool,
    },
    /// Print a KEK
    #[command(after_help = online(&["registrar keks get orders"]))]
    Get {
        #[command(flatten)]
        kek: KekName,
        /// Include soft-deleted keys
        #[arg(long)]
        deleted: bool,
    },
    /// Create a KEK that names a key in a KMS
    #[command(after_help = online(&["registrar keks create orders --kms-type aws-kms --kms-key-id arn:aws:kms:eu-west-1:111122223333:key/1234"]))]
    Create {
        #[command(flatten)]
        kek: KekName,
        /// Kind of the KMS, such as aws-kms, azure-kms, gcp-kms or hcvault
        #[arg(long, value_name = "TYPE")]
        kms_type: String,
        /// Name of the key in that KMS
        #[arg(long, value_name = "ID")]
        kms_key_id: String,
        #[command(flatten)]
        details: KekFlags,
    },
    /// Change the description, the properties or the sharing of a KEK
    #[command(after_help = online(&["registrar keks update orders --shared true"]))]
    Update {
        #[command(flatten)]
        kek: KekName,
        #[command(flatten)]
        details: KekFlags,
    },
    /// Check that the registry can use a shared KEK
    #[command(after_help = online(&["registrar keks test orders"]))]
    Test(KekName),
    /// Delete a KEK that has no DEKs
    #[command(after_help = online(&["registrar keks delete orders"]))]
    Delete {
        #[command(flatten)]
        kek: KekName,
        #[command(flatten)]
        deletion: KeyDeletion,
    },
    /// Restore a soft-deleted KEK
    #[command(after_help = online(&["registrar keks undelete orders"]))]
    Undelete(KekName),
}

#[derive(Debug, Args)]
struct KekName {
    /// Name of the KEK
    #[arg(value_parser = name)]
    name: String,
}

#[derive(Debug, Args)]
struct KekFlags {
    /// What the KEK is for
    #[arg(long, value_name = "TEXT")]
    doc: Option<String>,
    /// Property for the clients of the KMS; may be repeated; the given properties replace all existing ones
    #[arg(long = "kms-property", value_name = "NAME=VALUE", value_parser = pair)]
    kms_properties: Vec<(String, String)>,
    /// Whether the registry itself wraps and unwraps DEKs with this KEK
    #[arg(long)]
    shared: Option<bool>,
}

impl Keks {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let output = self.server.output;
        let call = match self.command {
            KeksCommand::List { deleted } => {
                return output.list(client.list(calls::keks().flag("deleted", deleted)).await?);
            }
            KeksCommand::Delete { kek, deletion } => {
                return deletion.send(&client, keys::delete_kek(kek.name), output).await;
            }
            KeksCommand::Get { kek, deleted } => keys::kek(kek.name).flag("deleted", deleted),
            KeksCommand::Create { kek, kms_type, kms_key_id, details } => keys::create_kek(
                details.added_to(json!({"name": kek.name, "kmsType": kms_type, "kmsKeyId": kms_key_id})),
            ),
            KeksCommand::Update { kek, details } => keys::update_kek(kek.name, details.added_to(json!({}))),
            KeksCommand::Test(kek) => keys::test_kek(kek.name),
            KeksCommand::Undelete(kek) => {
                client.call(keys::undelete_kek(&kek.name)).await?;
                keys::kek(kek.name)
            }
        };
        output.members(&client.call(call).await?)
    }
}

impl KekFlags {
    fn added_to(self, mut body: Value) -> Value {
        body["doc"] = json!(self.doc);
        body["kmsProps"] = json!(Some(BTreeMap::from_iter(self.kms_properties)).filter(|all| !all.is_empty()));
        body["shared"] = json!(self.shared);
        without_nulls(body)
    }
}
