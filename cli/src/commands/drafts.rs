//! `registrar drafts`: schemas that wait for approval.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::SchemaFile;
use crate::help::online;
use crate::output::{lines, note};
use crate::sources::SubjectName;
use crate::views::{members, to_json};
use clap::{Args, Subcommand};
use registrar_client::calls::drafts;
use registrar_sources::registered::cause_first;
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar drafts list orders-value"]))]
pub(crate) struct Drafts {
    #[command(subcommand)]
    command: DraftsCommand,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Subcommand)]
enum DraftsCommand {
    /// List the drafts of a subject
    #[command(after_help = online(&["registrar drafts list orders-value"]))]
    List {
        /// Name of the subject
        subject: SubjectName,
    },
    /// Store a schema as a draft
    #[command(after_help = online(&["registrar drafts create orders-value order.avsc"]))]
    Create {
        /// Name of the subject
        subject: SubjectName,
        #[command(flatten)]
        schema: SchemaFile,
    },
    /// Print a draft with its author and its schema
    #[command(after_help = online(&["registrar drafts get orders-value 1"]))]
    Get(DraftName),
    /// Approve and register a draft that someone else wrote
    #[command(after_help = online(&["registrar drafts approve orders-value 1"]))]
    Approve {
        #[command(flatten)]
        name: DraftName,
        /// Use the normalized form of the schema
        #[arg(long)]
        normalize: bool,
        /// Skip the compatibility check
        #[arg(long)]
        force: bool,
    },
    /// Delete a draft
    #[command(after_help = online(&["registrar drafts discard orders-value 1"]))]
    Discard(DraftName),
}

#[derive(Debug, Args)]
struct DraftName {
    /// Name of the subject
    subject: SubjectName,
    /// Number of the draft, as in the list
    draft: u32,
}

impl Drafts {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let (client, output) = (self.server.open().await?, self.server.output);
        match self.command {
            DraftsCommand::List { subject } => {
                let columns = [("DRAFT", "draft"), ("TYPE", "schemaType"), ("AUTHOR", "createdBy"), ("CREATED", "ts")];
                output.rows(&client.extension(drafts::list(subject)).await?, columns)
            }
            DraftsCommand::Create { subject, schema } => {
                let (subject, body) = schema.request(&client, &subject).await?;
                output.members(&client.extension(drafts::create(subject, body)).await.map_err(cause_first)?)
            }
            DraftsCommand::Get(DraftName { subject, draft }) => {
                let json = to_json(&client.extension(drafts::get(subject, draft)).await?)?;
                let schema = lines(json["schema"].as_str().unwrap_or_default().lines());
                output.show(&json, &format!("{}\n\n{schema}", members(&json)))
            }
            DraftsCommand::Approve { name, normalize, force } => {
                let call = drafts::approve(name.subject, name.draft).flag("normalize", normalize).flag("force", force);
                let version = client.extension(call).await?;
                version.warnings.iter().for_each(|warning| note(&format!("warning: {warning}")));
                output.members(&version)
            }
            DraftsCommand::Discard(DraftName { subject, draft }) => {
                client.extension(drafts::discard(&subject, draft)).await?;
                output.show(&json!({"subject": subject, "draft": draft}), &format!("discarded: draft {draft}"))
            }
        }
    }
}
