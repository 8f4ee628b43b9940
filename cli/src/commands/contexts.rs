//! `registrar contexts`: lists, describes and deletes contexts, the namespaces of subjects.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::values::{name, without_nulls};
use crate::help::online;
use crate::output::note;
use crate::subjects::no_effect::command;
use clap::{Args, Subcommand};
use registrar_api::Context;
use registrar_client::{RegistryClient, Transport, calls};
use registrar_model::ContextName;
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar contexts --url http://localhost:8081"]))]
pub(crate) struct Contexts {
    #[command(subcommand)]
    command: Option<ContextsCommand>,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Subcommand)]
enum ContextsCommand {
    /// List the contexts, which is also the default
    #[command(after_help = online(&["registrar contexts list"]))]
    List,
    /// Print the description of a context
    #[command(after_help = online(&["registrar contexts get .team"]))]
    Get {
        /// Name of the context, such as .team
        #[arg(value_parser = name)]
        name: String,
    },
    /// Create a context, or describe one that exists
    #[command(after_help = online(&["registrar contexts create .team --description Payments"]))]
    Create {
        /// Name of the context, such as .team
        #[arg(value_parser = name)]
        name: String,
        /// What the context is for
        #[arg(long, value_name = "TEXT")]
        description: Option<String>,
    },
    /// Delete a context that has no subjects
    #[command(after_help = online(&["registrar contexts delete .team"]))]
    Delete {
        /// Name of the context, such as .team
        #[arg(value_parser = name)]
        name: String,
    },
}

impl Contexts {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let output = self.server.output;
        match self.command {
            None | Some(ContextsCommand::List) => output.list(client.list(calls::contexts()).await?),
            Some(ContextsCommand::Get { name }) => output.members(&client.extension(calls::context(name)).await?),
            Some(ContextsCommand::Create { name, description }) => {
                let call = calls::create_context(without_nulls(json!({"name": name, "description": description})));
                output.members(&client.extension(call.read_as::<Context<'_>>()).await?)
            }
            Some(ContextsCommand::Delete { name }) => {
                if let Err(failure) = client.call(calls::delete_context(&name)).await {
                    note_remaining_subjects(&client, &name).await;
                    return Err(failure);
                }
                output.show(&json!({"name": name, "deleted": true}), "deleted")
            }
        }
    }
}

/// Says how to delete the subjects of a context, if it has any.
async fn note_remaining_subjects(client: &RegistryClient, name: &str) {
    let Some(context) = ContextName::parse_lenient(name).filter(|context| !context.is_default()) else { return };
    let prefix = context.qualified();
    let list = calls::subjects().with("subjectPrefix", &prefix).flag("deleted", true).with("limit", 1);
    if client.call(list).await.is_ok_and(|subjects| !subjects.is_empty()) {
        let delete = command("delete", &[]).flag("--prefix", &prefix).flags(["--permanent"]);
        note(&format!("to plan the permanent delete of its subjects, run: {delete}"));
    }
}
