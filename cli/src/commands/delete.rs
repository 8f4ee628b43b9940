//! `registrar delete`.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::plain;
use crate::sources::{SubjectName, VersionName};
use clap::Args;
use registrar_client::{Transport, calls};
use serde_json::{Value, json};
use std::io::{IsTerminal, Write};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar delete orders-value --version 2", "registrar delete orders-value --permanent --yes"]))]
pub(crate) struct Delete {
    /// Name of the subject
    subject: SubjectName,
    /// A number, or latest [default: all versions]
    #[arg(long)]
    version: Option<VersionName>,
    /// Delete permanently after the soft delete; records with these ids may become unreadable
    #[arg(long)]
    permanent: bool,
    /// Do not ask before a permanent delete
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    server: ServerFlags,
}

impl Delete {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let (client, subject) = (self.server.open().await?.uncounted(), &self.subject);
        let version = match self.version {
            // After the soft delete, `latest` would be another version.
            Some(latest @ VersionName::Latest) => {
                Some(client.call(calls::version(subject, latest).whole()).await?.typed.version)
            }
            Some(VersionName::Number(number)) => Some(number.get()),
            None => None,
        };
        let (call, what) = match version {
            Some(version) => {
                (calls::delete_version(subject, version).read_as::<Value>(), format!("version {version} of {subject}"))
            }
            None => (calls::delete_subject(subject).read_as(), format!("all versions of {subject}")),
        };
        super::usage::warn_of_recent_use(&client, subject, version).await;
        if self.permanent && !self.yes {
            confirm(&what)?;
        }
        let mut deleted = client.call(call.clone()).await;
        // What is soft-deleted already counts as not found.
        if self.permanent && deleted.as_ref().err().is_none_or(|failure| failure.exit == Exit::NotFound) {
            deleted = client.call(call.flag("permanent", true)).await.map_err(|failure| {
                let done = if deleted.is_ok() { "only the soft delete is done: " } else { "" };
                failure.exit.because(format!("{done}{failure}"))
            });
        }
        let versions = deleted.map(|answer| if answer.is_array() { answer } else { json!([answer]) })?;
        let how = if self.permanent { "permanently deleted" } else { "soft-deleted" };
        let text = format!("{how}: {subject}, version {}", plain(&versions));
        self.server.output.show(&json!({"subject": subject, "versions": versions, "permanent": self.permanent}), &text)
    }
}

fn confirm(what: &str) -> Result<(), Failure> {
    if !std::io::stdin().is_terminal() {
        return Err(Exit::Usage.because("a permanent delete needs --yes if there is no terminal to ask on"));
    }
    let (what, mut answer) = (registrar_text::printable_line(what), String::new());
    write!(std::io::stderr(), "Permanently delete {what}? Records may become unreadable. [y/N] ")
        .and_then(|()| std::io::stdin().read_line(&mut answer))
        .map_err(|error| format!("cannot ask: {error}"))?;
    if matches!(answer.trim().to_lowercase().as_str(), "y" | "yes") { Ok(()) } else { Err("nothing is deleted".into()) }
}
