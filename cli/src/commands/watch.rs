//! `registrar watch`: prints a registry's changes as they happen.

use crate::client::ClientFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::{Output, lines, note};
use crate::subjects::ProjectFlags;
use clap::Args;
use http::StatusCode;
use registrar_api::{Change, Changes};
use registrar_client::{RegistryClient, Transport, Whole, calls};
use registrar_model::{NamePattern, SubjectPattern, outcome_pattern};
use registrar_server::Signals;
use registrar_store::FeedCursor;
use registrar_text::{FilePermissions, replace_file};
use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

/// The longest time for which `watch` lets the server hold a request while there is no new change (a long poll).
const WAIT_SECONDS: u64 = 10;
/// The pause of `watch` after a failed poll, and the least time between two polls that return no change.
const POLL: Duration = Duration::from_secs(1);

#[derive(Debug, Args)]
#[command(after_help = online(&[
    "registrar watch --subject 'orders-*'",
    "registrar watch --cursor-file changes.cursor --once --output json",
]))]
pub(crate) struct Watch {
    /// Resume after the cursor in this file, and save the cursor there after each printed page
    #[arg(long, value_name = "FILE")]
    cursor_file: Option<PathBuf>,
    /// Where to begin if there is no saved cursor: now, oldest, or a cursor
    #[arg(long, value_name = "PLACE", default_value = "now", value_parser = place)]
    from: String,
    /// Only changes of this subject; it may end with *, and may be repeated
    #[arg(long = "subject", value_name = "PATTERN", value_parser = |text: &str| SubjectPattern::parse(text).map(|_| text.to_owned()))]
    patterns: Vec<String>,
    #[arg(skip)]
    subjects: Vec<SubjectPattern>,
    /// Only changes of this type, such as registered; it may end with *, and may be repeated
    #[arg(long = "type", value_name = "PATTERN", value_parser = outcome_pattern)]
    types: Vec<NamePattern>,
    /// Stop at the end of the feed
    #[arg(long)]
    once: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    flags: ClientFlags,
}

impl Watch {
    pub(crate) async fn run(mut self) -> Result<(), Failure> {
        let mut signals = Signals::new().map_err(|error| format!("cannot watch for signals: {error}"))?;
        let destination = self.flags.destination()?;
        let client = destination.open().await?;

        let resolver = self.project.resolver(&client)?;
        if self.patterns.is_empty() && resolver.of_environment().is_some() {
            self.patterns.push("*".to_owned());
        }
        for pattern in &self.patterns {
            let subject = resolver.subject(&pattern.parse()?).await?;
            self.subjects.push(SubjectPattern::parse(subject.as_str())?);
        }

        // A request that is held for as long as the timeout would look like an outage.
        let hold = destination.timeout()?.map_or(WAIT_SECONDS, |timeout| WAIT_SECONDS.min(timeout.as_secs() / 2));
        tokio::select! {
            done = self.follow(&client, hold) => done,
            () = signals.wait() => Ok(()),
        }
    }

    /// Prints the feed of changes page by page, and saves the cursor after each page. With `--once` it stops at the end
    /// of the feed.
    ///
    /// Otherwise each request after the first is a long poll, which the server may hold for `hold_seconds`. Only long
    /// polls are retried during an outage, so a server that never responds fails the command.
    async fn follow(&self, client: &RegistryClient, hold_seconds: u64) -> Result<(), Failure> {
        let mut saved_cursor = match self.cursor_file.as_deref() {
            Some(file) => read_cursor(file)?,
            None => None,
        };
        let mut request_cursor = saved_cursor.clone();
        if request_cursor.is_none() && self.from != "oldest" {
            request_cursor = Some(self.from.clone());
        }
        let mut has_answered = false;
        let mut is_down = false;

        loop {
            let began = Instant::now();
            let is_long_poll = has_answered && !self.once;
            let wait = is_long_poll.then_some(hold_seconds);
            let page = match self.page(client, request_cursor.as_deref(), wait).await {
                Err(failure) if failure.exit() == Exit::Unavailable && is_long_poll => {
                    if !is_down {
                        is_down = true;
                        note(&format!("{failure}; trying again"));
                    }
                    sleep(POLL).await;
                    continue;
                }
                page => page?,
            };
            has_answered = true;
            is_down = false;

            match self.print(&page) {
                // The reader has not seen this page, so the cursor stays before it.
                Err(error) if error.kind() == ErrorKind::BrokenPipe => return Ok(()),
                printed => printed.map_err(|error| format!("cannot print the changes: {error}"))?,
            }

            let Changes { changes, cursor, position, latest } = page.typed;
            if let Some(file) = self.cursor_file.as_deref()
                && saved_cursor.as_ref() != Some(&cursor)
            {
                save_cursor(file, &cursor).map_err(|error| format!("cannot write {}: {error}", file.display()))?;
                saved_cursor = Some(cursor.clone());
            }
            request_cursor = Some(cursor);

            let is_at_end = position >= latest;
            if is_at_end && self.once {
                return Ok(());
            }
            // The server may have responded at once, so keep a pause between two empty polls.
            if is_at_end && changes.is_empty() && is_long_poll {
                sleep_until(began + POLL).await;
            }
        }
    }

    async fn page(
        &self,
        client: &RegistryClient,
        after: Option<&str>,
        wait: Option<u64>,
    ) -> Result<Whole<Changes>, Failure> {
        let call = calls::changes(after).with_each("wait", wait).whole();
        let response = client.respond(&call).await?;
        client.read(&call, &response).map_err(|failure| match &self.cursor_file {
            // The server's remedy does not work here, because a saved cursor takes precedence over --from.
            Some(file) if response.status() == StatusCode::GONE && file.exists() => {
                failure.kind.because(format!("{failure}; to get a new cursor, delete {}", file.display()))
            }
            _ => failure,
        })
    }

    /// Prints one line of text or JSON for each change that passes the filters `--subject` and `--type`.
    fn print(&self, Whole { typed, json }: &Whole<Changes>) -> io::Result<()> {
        let mut out = io::stdout().lock();
        for (at, change) in typed.changes.iter().enumerate().filter(|(_, change)| self.wants(change)) {
            match self.flags.server.output {
                Output::Json => writeln!(out, "{}", registrar_text::printable(&json["changes"][at].to_string()))?,
                Output::Table => writeln!(out, "{}", lines([describe(change)]))?,
            }
        }
        out.flush()
    }

    fn wants(&self, change: &Change) -> bool {
        let subject = change.subject.as_deref().unwrap_or_default();
        let outcome = outcome(&change.kind);
        (self.subjects.is_empty() || self.subjects.iter().any(|one| one.matches(subject)))
            && (self.types.is_empty() || self.types.iter().any(|one| one.matches(outcome)))
    }
}

/// Formats an event of the change feed as one line: its time, type, subject, version, schema id and principal, as far
/// as it has them.
pub(crate) fn describe(change: &Change) -> String {
    let data = &change.data;
    let mut words = vec![change.time.clone(), outcome(&change.kind).to_owned()];
    words.extend(change.subject.clone());
    words.extend(data.version.map(|version| format!("version {version}")));
    words.extend(data.id.map(|id| format!("id {id}")));
    words.push(format!("by {}", data.principal));
    words.join("  ")
}

fn outcome(kind: &str) -> &str {
    kind.strip_prefix("registrar.").unwrap_or(kind)
}

/// Validates `--from`: `now`, `oldest` or a cursor. An empty value, as from an unset variable, is refused, because the
/// server would read it as the oldest change.
fn place(text: &str) -> Result<String, &'static str> {
    let is_known = matches!(text, "now" | "oldest") || FeedCursor::parse(text).is_some();
    if is_known { Ok(text.to_owned()) } else { Err("not now, oldest or a cursor of the feed") }
}

/// Reads the saved cursor, or returns `None` if its file is missing or empty. Any other content than a cursor is
/// refused, so that no unrelated file is overwritten.
fn read_cursor(file: &Path) -> Result<Option<String>, String> {
    let text = match fs::read_to_string(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        read => read.map_err(|error| format!("cannot read {}: {error}", file.display()))?,
    };
    let cursor = text.trim();
    if cursor.is_empty() || FeedCursor::parse(cursor).is_some() {
        Ok(Some(cursor.to_owned()).filter(|cursor| !cursor.is_empty()))
    } else {
        Err(format!("{} holds no cursor", file.display()))
    }
}

/// Writes the cursor to its file atomically, so that a crash leaves the old cursor or the new one.
fn save_cursor(file: &Path, cursor: &str) -> io::Result<()> {
    replace_file(file, format!("{cursor}\n").as_bytes(), FilePermissions::Kept)
}
