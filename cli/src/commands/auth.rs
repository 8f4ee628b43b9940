//! `registrar auth`: explains whether a principal may take an action, and why.

use super::keys::checked_id;
use crate::client::ClientFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::{plain, table};
use crate::subjects::ProjectFlags;
use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use registrar_access::Action;
use registrar_api::Explanation;
use registrar_client::{Call, Transport, Whole, calls};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar auth explain --action registerSchema --resource orders-value"]))]
pub(crate) struct Auth {
    #[command(subcommand)]
    command: AuthCommand,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    flags: ClientFlags,
}

#[derive(Debug, Subcommand)]
enum AuthCommand {
    /// Say whether an action is allowed, and why; the exit status is 0 for either verdict
    #[command(after_help = online(&["registrar auth explain --action registerSchema --resource orders-value"]))]
    Explain(ExplainFlags),
}

#[derive(Debug, Args)]
struct ExplainFlags {
    /// What the principal wants to do
    #[arg(long, value_parser = PossibleValuesParser::new(Action::ALL.iter().map(|action| action.name())))]
    action: String,
    /// A subject, or a context such as :.team: [default: the registry]
    #[arg(long, alias = "subject", value_name = "SUBJECT")]
    resource: Option<String>,
    /// Ask about this key instead of yourself; for administrators
    #[arg(long, value_name = "ID", conflicts_with_all = ["principal", "groups"])]
    key_id: Option<String>,
    /// Ask about this principal, such as key:ci, or jwt:corp:ann without the roles of its token; for administrators
    #[arg(long, value_name = "NAME")]
    principal: Option<String>,
    /// Group of that principal, such as jwt:corp:orders; may be repeated
    #[arg(long = "group", value_name = "NAME", requires = "principal")]
    groups: Vec<String>,
}

impl Auth {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let AuthCommand::Explain(mut question) = self.command;
        let client = self.flags.open().await?;
        if let Some(Ok(given)) = question.resource.as_deref().map(str::parse) {
            question.resource = Some(self.project.resolver(&client)?.subject(&given).await?.to_string());
        }

        let Whole { typed, json } = client.call(question.call()?.whole()).await?;
        let facts = [
            ("allowed", json!(typed.allowed)),
            ("principal", json!(typed.principal)),
            ("groups", json!(typed.groups)),
            ("roles", json!(typed.roles)),
        ];
        let reasons = typed.reasons.iter().map(|reason| ("reason", json!(reason)));
        let rows: Vec<_> =
            facts.into_iter().chain(reasons).map(|(name, value)| [name.to_owned(), plain(&value)]).collect();
        self.flags.server.output.print(&json, &table(&rows))
    }
}

impl ExplainFlags {
    fn call(self) -> Result<Call<Explanation<'static>>, Failure> {
        Ok(calls::explain(&self.action)
            .with_each("resource", self.resource)
            .with_each("keyId", self.key_id.as_deref().map(checked_id).transpose()?)
            .with_each("principal", self.principal)
            .with_each("group", self.groups))
    }
}
