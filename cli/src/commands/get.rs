//! `registrar get`: prints a schema, by id, by guid, or by subject and version.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::lines;
use crate::review::hints;
use crate::subjects::{ProjectFlags, SubjectArgument, VersionName};
use clap::Args;
use registrar_client::{Whole, calls};
use registrar_formats::json_text::indented;
use std::io::IsTerminal;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar get orders-value --version 2", "registrar get --id 7 --output json"]))]
pub(crate) struct Get {
    /// Name of the subject, or SUBJECT@VERSION; with --id it chooses the context
    #[arg(required_unless_present_any = ["id", "guid"])]
    subject: Option<SubjectArgument>,
    /// A number, or latest [default: latest]
    #[arg(long, conflicts_with_all = ["id", "guid"])]
    version: Option<VersionName>,
    /// Find the schema by the id that records carry
    #[arg(long)]
    id: Option<u32>,
    /// Find the schema by its guid
    #[arg(long, conflicts_with_all = ["id", "subject"])]
    guid: Option<String>,
    /// Also find a soft-deleted version
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Get {
    /// Prints the schema of an id, a version or a guid. With an id, the subject only chooses the context. If an id or a
    /// subject is not found, the error may suggest what was meant.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let resolver = self.project.resolver(&client)?;
        let (subject, version) = match &self.subject {
            Some(name) => {
                let (subject, version) = resolver.versioned(name, self.version).await?;
                (Some(subject), version)
            }
            None if self.id.is_some() => (resolver.scope(), None),
            None => (None, None),
        };

        let Whole { typed, json } = if let Some(id) = self.id {
            match client.schema(calls::schema_by_id(id).with_each("subject", subject.as_ref())).await {
                Ok(schema) => schema,
                Err(failure) => {
                    let scope = subject.as_ref().map(ToString::to_string);
                    return Err(hints::about_id(&client.uncounted(), scope, id, failure).await);
                }
            }
        } else if let Some(subject) = subject {
            let call = calls::version(&subject, version.unwrap_or_default()).with("deleted", self.deleted);
            subject.or_suggest(&client, client.schema(call.read_as()).await).await?
        } else {
            client.schema(calls::schema_by_guid(self.guid.unwrap_or_default())).await?
        };
        show_text(self.server.output, &json, &typed.schema)
    }
}

/// Prints a schema. A file or pipe gets the exact text, with a final line feed added if it has none. A terminal gets
/// JSON indented, and no control characters. With `--output json`, the response `json` is printed instead.
pub(super) fn show_text(output: crate::output::Output, json: &serde_json::Value, text: &str) -> Result<(), Failure> {
    if std::io::stdout().is_terminal() {
        let text = if text.starts_with(['{', '[']) { indented(text) } else { text.to_owned() };
        return output.show(json, &lines(text.lines()));
    }
    output.show(json, text.strip_suffix('\n').unwrap_or(text))
}
