//! `registrar contexts`: lists, describes and deletes contexts, the namespaces of subjects.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::values::{name, without_nulls};
use crate::help::online;
use clap::{Args, Subcommand};
use registrar_api::Context;
use registrar_client::{Transport, calls};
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
                client.call(calls::delete_context(&name)).await?;
                output.show(&json!({"name": name, "deleted": true}), "deleted")
            }
        }
    }
}
