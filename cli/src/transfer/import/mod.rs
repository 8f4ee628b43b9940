//! `registrar import`: `docs/guides/migrate.md`.

mod journal;
mod mapping;
mod modes;
mod preflight;
mod report;
mod reservation;
mod session;
mod source;
mod writer;

use super::api::Api;
use super::finding::listed;
use super::workers::Workers;
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::output::{Output, note};
use crate::shutdown::Signals;
use clap::Args;
use journal::JournalFile;
use mapping::Mapping;
use preflight::ImportPlan;
use registrar_model::Subject;
use serde_json::json;
use session::{Round, Session};
use source::SourceFlags;
use std::path::PathBuf;
use std::time::{Duration, Instant};

const DEFAULT_STATE: &str = "registrar-import.json";

#[derive(Debug, Args)]
pub(crate) struct Import {
    /// Run the preflight, and write nothing
    #[arg(long)]
    dry_run: bool,
    /// Follow the source until Ctrl-C or SIGTERM, with this pause between two rounds [default: 5]
    #[arg(long, value_name = "SECONDS", num_args = 0..=1, default_missing_value = "5", value_parser = seconds)]
    watch: Option<Duration>,
    /// The file that keeps the old modes until the import has ended
    #[arg(long, value_name = "FILE", default_value = DEFAULT_STATE)]
    state: PathBuf,
    /// Give up an unfinished import: give the old modes back, and copy nothing more
    #[arg(long, group = "origin", conflicts_with_all = ["dry_run", "watch"])]
    abandon: bool,
    #[command(flatten)]
    workers: Workers,
    #[command(flatten)]
    source: SourceFlags,
    #[command(flatten)]
    mapping: Mapping,
    #[command(flatten)]
    target: ServerFlags,
}

fn seconds(text: &str) -> Result<Duration, &'static str> {
    text.parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok()).ok_or("give a number of seconds")
}

impl Import {
    pub(super) fn of_folder(folder: PathBuf, dry_run: bool, workers: Workers, target: ServerFlags) -> Self {
        let (source, mapping) = (SourceFlags::of_folder(folder), Mapping::default());
        Self { dry_run, watch: None, state: DEFAULT_STATE.into(), abandon: false, workers, source, mapping, target }
    }

    pub(crate) async fn run(mut self) -> Result<(), Failure> {
        self.mapping.read_skip_file()?;
        let api = Api::open(&self.target.destination()?, self.workers).await?;
        let (file, mut journal) = JournalFile::open(&self.state, &api.name)?;
        if self.abandon {
            for name in &journal.placeholders {
                reservation::remove(&api, &Subject::parse(name)).await?;
            }
            let held = journal.held();
            modes::release(&api, &mut journal, &held).await?;
            file.remove()?;
            return self
                .target
                .output
                .print(&json!({ "released": held.len() }), &format!("{} subjects have their old mode", held.len()));
        }
        let source = self.source.open(self.workers).await?;
        journal.begin(&format!("{} {:?}", source.name(), self.mapping));
        let mut session = Session::new(&self, api, source, file, journal);
        let outcome = Box::pin(self.copy(&mut session)).await;
        if session.held() > 0 {
            note(&format!(
                "up to {} subjects stay in IMPORT ({}); the same command goes on, `import --abandon` gives their modes back",
                session.held(),
                self.state.display()
            ));
        }
        outcome
    }

    async fn copy(&self, session: &mut Session<'_>) -> Result<(), Failure> {
        let began = Instant::now();
        let mut round = session.read().await?;
        session.check_range(&round).await?;
        // A watch that has begun goes on beside its conflicts, also after a restart.
        let is_resumed_watch = self.watch.is_some() && session.held() > 0;
        if self.dry_run || !(round.plan.conflicts.is_empty() || is_resumed_watch) {
            return print_preflight(self.target.output, &round.plan);
        }
        if let Some(pause) = self.watch {
            round = Box::pin(watch(session, round, pause)).await?;
        } else if let Err(failure) = session.write(&mut round).await {
            if let Err(also) = session.release_finished(&mut round).await {
                note(&also.message);
            }
            return Err(failure);
        }
        session.finish(round).await?.print(self.target.output, session.written, began.elapsed())
    }
}

/// Returns the round that begins after the signal. A second signal ends the command at once.
async fn watch(session: &mut Session<'_>, mut first: Round, pause: Duration) -> Result<Round, Failure> {
    let mut signals = Signals::new().map_err(|error| format!("cannot watch for signals: {error}"))?;
    session.write(&mut first).await?;
    drop(first);
    note("following the source; stop its writers, then press Ctrl-C");
    while tokio::time::timeout(pause, signals.wait()).await.is_err() {
        match follow(session).await {
            Err(failure) if failure.exit == Exit::Usage => return Err(failure),
            Err(failure) => note(&format!("this round failed: {failure}")),
            Ok(_) => {}
        }
    }
    tokio::select! {
        last = follow(session) => last,
        () = signals.wait() => Err("stopped by a second signal".into()),
    }
}

async fn follow(session: &mut Session<'_>) -> Result<Round, Failure> {
    let mut round = session.read().await?;
    session.check_range(&round).await?;
    let changes = round.plan.changes();
    session.write(&mut round).await?;
    if changes > 0 {
        note(&format!("changes copied: {changes}"));
    }
    Ok(round)
}

fn print_preflight(output: Output, plan: &ImportPlan) -> Result<(), Failure> {
    let (versions, deletes, settings) = (
        plan.writes.len() + plan.undeletes.len(),
        plan.soft_deletes.len() + plan.removals.len(),
        plan.settings.len() + plan.modes.len(),
    );
    let summary = format!(
        "to write: {versions} versions, {deletes} deletes, {settings} settings; conflicts: {}",
        plan.conflicts.len()
    );
    let answer = json!({ "versions": versions, "deletes": deletes, "settings": settings, "conflicts": plan.conflicts });
    output.print(&answer, &listed(&plan.conflicts, &summary))?;
    if plan.conflicts.is_empty() {
        return Ok(());
    }
    Err(Exit::Finding
        .because("nothing is written; ways out: --map-context, --rename, --skip, --keep-config, --keep-mode"))
}
