//! `registrar locate`: finds where a schema is registered, by its id, guid or metadata.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::values::{name, pair};
use crate::help::online;
use crate::subjects::{ProjectFlags, SubjectArgument};
use clap::Args;
use registrar_client::{Transport, calls};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar locate --id 7", "registrar locate orders-value --property owner=payments"]))]
pub(crate) struct Locate {
    /// With --property, the subject to look in; with --id, it chooses the context
    subject: Option<SubjectArgument>,
    /// List the versions that have this id
    #[arg(long, required_unless_present_any = ["guid", "properties"])]
    id: Option<u32>,
    /// List the id that the schema with this guid has in each context
    #[arg(long, value_parser = name, conflicts_with_all = ["id", "subject", "deleted"])]
    guid: Option<String>,
    /// Find the latest version whose metadata have this property; may be repeated
    #[arg(long = "property", value_name = "NAME=VALUE", value_parser = pair, requires = "subject", conflicts_with_all = ["id", "guid"])]
    properties: Vec<(String, String)>,
    /// Include soft-deleted versions
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Locate {
    /// Runs `registrar locate`. It prints the subjects and versions that have the schema of `--id`, or a subject's
    /// latest version with the metadata of `--property`, or the id that the schema of `--guid` has in each context.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let output = self.server.output;
        let subject_column = ("SUBJECT", "subject");
        let version_column = ("VERSION", "version");
        let resolver = self.project.resolver(&client)?;
        let subject = match &self.subject {
            Some(given) => Some(resolver.subject(given).await?),
            None => resolver.scope(),
        };

        let subject = if self.guid.is_some() { None } else { subject };
        match (self.id, subject) {
            (Some(id), subject) => {
                let call =
                    calls::versions_of_id(id).with_each("subject", subject.as_ref()).flag("deleted", self.deleted);
                match client.list(call).await {
                    Ok(versions) => output.rows(&versions, [subject_column, version_column]),
                    Err(failure) => Err(crate::review::hints::about_id(
                        &client.uncounted(),
                        subject.map(|name| name.to_string()),
                        id,
                        failure,
                    )
                    .await),
                }
            }
            (None, Some(subject)) => {
                let call = calls::version_with(subject, &self.properties).flag("deleted", self.deleted);
                output.rows(&[client.schema(call).await?.json], [subject_column, version_column, ("ID", "id")])
            }
            (None, None) => {
                let guid = self.guid.unwrap_or_default();
                let ids = client.call(calls::ids_of_guid(&guid)).await?;
                if ids.is_empty() {
                    return Err(Exit::NotFound.because(format!("no schema has the guid {guid}")));
                }
                output.rows(&ids, [("CONTEXT", "context"), ("ID", "id")])
            }
        }
    }
}
