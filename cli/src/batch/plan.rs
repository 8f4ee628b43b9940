//! Prints the plan of a change of many subjects, and carries it out if `--accept` has its id.

use super::step::{Outcome, Step, WORKERS, Write};
use crate::failure::{Exit, Failure};
use crate::output::{Output, lines, note, table};
use registrar_client::coverage::count_subjects;
use registrar_client::{RegistryClient, Transport};
use registrar_explain::judge::Approvals;
use registrar_server::Signals;
use serde_json::{Value, json};
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

/// What a command would do to each selected subject.
pub(crate) struct Plan<'a> {
    client: &'a RegistryClient,
    /// The change that was asked for, whichever subjects it reaches.
    request: String,
    steps: Vec<Step>,
    /// What the change does not achieve, although the user may expect it.
    caveat: Option<&'static str>,
}

/// What has happened to the steps of a plan so far.
#[derive(Default)]
struct Progress<'a> {
    written: RefCell<BTreeSet<&'a str>>,
    refused: RefCell<BTreeMap<&'a str, Failure>>,
    is_stopping: Cell<bool>,
}

impl<'a> Plan<'a> {
    pub(super) fn new(client: &'a RegistryClient, request: String, steps: Vec<Step>) -> Self {
        Self { client, request, steps, caveat: None }
    }

    pub(super) fn with_caveat(self, caveat: Option<&'static str>) -> Self {
        Self { caveat, ..self }
    }

    fn writes(&self) -> impl Iterator<Item = &Step> {
        self.steps.iter().filter(|step| step.write().is_some())
    }

    fn staying_count(&self) -> usize {
        self.steps.iter().filter(|step| matches!(step.outcome, Outcome::Stays(_))).count()
    }

    /// Returns the id of the `writes` in this registry. It covers the values that they replace, so it never approves
    /// overwriting a later change. The rest of an interrupted run therefore has an id of its own.
    fn id_of<'s>(&self, writes: impl IntoIterator<Item = &'s Step>) -> String {
        let mut hasher = DefaultHasher::new();
        (self.client.name(), &self.request).hash(&mut hasher);
        for step in writes {
            (&step.subject, &step.binding, step.write().map(|write| &write.what)).hash(&mut hasher);
        }
        format!("{:012x}", hasher.finish() >> 16)
    }

    /// Prints the plan, and writes nothing.
    pub(crate) fn show(&self, output: Output) -> Result<(), Failure> {
        if self.steps.is_empty() {
            return Err(Exit::NotFound.because("no subject is selected"));
        }
        output.show(&self.to_json(&Progress::default()), &self.to_text())?;
        if let Some(caveat) = self.caveat {
            note(caveat);
        }
        let write_count = self.writes().count();
        let staying = self.staying_count();
        let done = self.steps.len() - write_count - staying;
        note(&format!("to change: {write_count}, already so: {done}, cannot be changed: {staying}"));
        if write_count > 0 {
            note(&format!("to carry out this plan, repeat the command with --accept {}", self.id_of(self.writes())));
        }
        Ok(())
    }

    /// Carries the plan out if `approvals` has its id. Otherwise it prints the plan, and fails with the exit status 3.
    pub(crate) async fn run(&self, approvals: &Approvals, output: Output) -> Result<(), Failure> {
        let has_id = approvals.words().next().is_some();
        if self.steps.is_empty() && has_id {
            note("no subject is selected, so nothing is left to change");
            return output.show(&self.to_json(&Progress::default()), "");
        }
        if self.writes().next().is_none() {
            self.show(output)?;
            return self.fail_if_some_stay();
        }

        if !approvals.contains(&self.id_of(self.writes())) {
            self.show(output)?;
            let why = if has_id { "the plan has changed since that id was printed" } else { "this is only the plan" };
            return Err(Exit::Finding.because(format!("{why}; nothing is written")));
        }

        let progress = Progress::default();
        let end = self.write_until_stopped(&progress).await;
        output.show(&self.to_json(&progress), &self.to_text())?;
        self.report(&progress, end)
    }

    /// Writes the steps. After a signal it waits only for the running requests, and after a second one for nothing.
    async fn write_until_stopped<'s>(&'s self, progress: &Progress<'s>) -> Result<(), Failure> {
        let mut signals = Signals::new().map_err(|error| format!("cannot watch for signals: {error}"))?;
        let mut waves = BTreeMap::<_, Vec<_>>::new();
        for step in &self.steps {
            if let Some(write) = step.write() {
                waves.entry(write.wave).or_default().push((step.subject.as_str(), write));
            }
        }

        let write = async |(subject, write)| self.write_one(subject, write, progress).await;
        let interrupt = async {
            signals.wait().await;
            progress.is_stopping.set(true);
            note("waiting for the running requests; a second signal ends at once");
            signals.wait().await;
        };
        tokio::select! {
            end = WORKERS.in_waves("writing", waves.into_values().collect(), write) => end.map(drop),
            () = interrupt => Err(interrupted()),
        }
    }

    /// Sends the requests of one step. It fails only if the whole run must end; a refusal is recorded.
    async fn write_one<'s>(&self, subject: &'s str, write: &Write, progress: &Progress<'s>) -> Result<(), Failure> {
        for call in &write.calls {
            if progress.is_stopping.get() {
                return Err(interrupted());
            }
            match self.client.call(call.clone()).await {
                Ok(_) => {}
                Err(failure) if failure.exit() == Exit::Unavailable => return Err(failure),
                Err(failure) => {
                    progress.refused.borrow_mut().insert(subject, failure);
                    return Ok(());
                }
            }
        }
        progress.written.borrow_mut().insert(subject);
        Ok(())
    }

    /// Says what is written and what is left. Fails unless every selected subject is as it should be.
    fn report(&self, progress: &Progress<'_>, end: Result<(), Failure>) -> Result<(), Failure> {
        let written = progress.written.borrow();
        let refused = progress.refused.borrow();
        let left: Vec<_> = self.writes().filter(|step| !written.contains(step.subject.as_str())).collect();
        for step in &left {
            let why = refused.get(step.subject.as_str()).map(|why| format!(": {why}")).unwrap_or_default();
            note(&format!("left: {}{why}", step.subject));
        }
        note(&format!("changed: {}, left: {}", written.len(), left.len()));
        if left.is_empty() {
            return self.fail_if_some_stay();
        }

        let cause = end.err().or_else(|| refused.values().next().cloned()).unwrap_or_else(interrupted);
        Err(cause
            .kind
            .because(format!("{cause}; to change the rest, repeat the command with --accept {}", self.id_of(left))))
    }

    fn fail_if_some_stay(&self) -> Result<(), Failure> {
        match self.staying_count() {
            0 => Ok(()),
            count => Err(format!("the change leaves out {} that cannot be changed", count_subjects(count)).into()),
        }
    }

    /// Returns a table of the subjects that change or cannot, followed by the warnings.
    fn to_text(&self) -> String {
        let mut rows = Vec::new();
        let mut warnings = Vec::new();
        for step in &self.steps {
            match &step.outcome {
                Outcome::Done => continue,
                Outcome::Stays(why) => rows.push([lines([&step.subject]), lines([format!("stays: {why}")])]),
                Outcome::Write(write) => rows.push([lines([&step.subject]), lines([&write.what])]),
            }
            warnings.extend(step.warnings.iter().map(|warning| format!("warning: {}: {warning}", step.subject)));
        }
        if rows.is_empty() {
            return String::new();
        }
        rows.insert(0, ["SUBJECT", "CHANGE"].map(String::from));
        format!("{}\n{}", table(&rows), lines(warnings)).trim_end().to_owned()
    }

    fn to_json(&self, progress: &Progress<'_>) -> Value {
        let written = progress.written.borrow();
        let entry = |step: &Step| {
            let (action, detail) = match &step.outcome {
                Outcome::Done => ("none", None),
                Outcome::Stays(why) => ("stays", Some(why)),
                Outcome::Write(write) => ("change", Some(&write.what)),
            };
            let is_written = written.contains(step.subject.as_str());
            json!({"subject": step.subject, "action": action, "detail": detail, "warnings": step.warnings, "written": is_written})
        };
        let left: Vec<_> = self.writes().filter(|step| !written.contains(step.subject.as_str())).collect();
        let accept = (!left.is_empty()).then(|| self.id_of(left));
        json!({"plan": self.steps.iter().map(entry).collect::<Vec<_>>(), "written": written.len(), "accept": accept})
    }
}

fn interrupted() -> Failure {
    "the run was interrupted".into()
}
