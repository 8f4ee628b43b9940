//! `registrar state`: shows or changes whether a version is enabled, deprecated or disabled.

use crate::batch::states::{self, NewState};
use crate::batch::{BatchFlags, SELECTING_FLAGS};
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::{AcceptFlag, AliasFlag};
use crate::help::online;
use crate::output::note;
use crate::review::hints;
use crate::review::writing::clear_exposures;
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, VersionName};
use crate::subjects::{no_effect, producers};
use clap::Args;
use registrar_api::VersionState;
use registrar_client::{RegistryClient, calls};
use registrar_explain::affected;
use registrar_explain::exposure::LatestChange;
use registrar_model::Subject;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar state orders-value --version 1 --set deprecated --note 'Use version 3'", "registrar state --subject 'legacy.*' --set deprecated"]))]
pub(crate) struct State {
    /// Name of the subject, or SUBJECT@VERSION
    #[arg(required_unless_present_any = SELECTING_FLAGS, conflicts_with_all = SELECTING_FLAGS)]
    subject: Option<SubjectArgument>,
    /// A number, or latest; the change of one subject needs it [default for a selection: all versions]
    #[arg(long)]
    version: Option<VersionName>,
    /// Give the version this state
    #[arg(long, value_name = "STATE", ignore_case = true, value_parser = ["enabled", "deprecated", "disabled"])]
    set: Option<String>,
    /// What its users and importers are told, such as its successor and the day of its removal; an empty text removes it
    #[arg(long, value_name = "TEXT", requires = "set")]
    note: Option<String>,
    #[command(flatten)]
    batch: BatchFlags,
    #[command(flatten)]
    alias: AliasFlag,
    #[command(flatten)]
    accept: AcceptFlag,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl State {
    /// Prints the state of a version, after changing it if `--set` is given. A change can make another version the
    /// latest, so it also reports what that does to the subject's producers.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let new_state = self.new_state()?;
        let (Some(given), false) = (&self.subject, self.batch.is_given()?) else {
            let new_state = new_state.ok_or_else(|| Exit::Usage.because("a selection needs --set"))?;
            let subjects = self.batch.select(&client, &self.project).await?;
            let plan = Box::pin(states::plan(&client, &subjects, self.version, new_state)).await?;
            return plan.run(&self.accept.approvals(), self.server.output).await;
        };

        let resolver = self.project.resolver(&client)?;
        let resolver = if self.set.is_some() { resolver.managing() } else { resolver };
        let (subject, version) = resolver.versioned(given, self.version).await?;
        if self.set.is_some() {
            no_effect::refuse_pattern(&client, subject.as_str()).await?;
        }
        if self.set.is_some() && version.is_none() {
            return Err(Exit::Usage.because("--set needs --version, or SUBJECT@VERSION"));
        }
        let version = version.unwrap_or_default();

        let disables = self.set.as_ref().is_some_and(|state| state.eq_ignore_ascii_case("disabled"));
        if disables {
            self.alias.check(&client, &subject).await?;
        }

        let mut state = subject.or_suggest(&client, client.extension(calls::state(&subject, version)).await).await?;
        if let Some(new_state) = new_state {
            let change = Box::pin(predict(&client, &subject, &state, new_state)).await?;
            clear_exposures(&change.exposures, &self.accept.approvals(), self.server.output)?;
            let call = new_state.call(&subject, state.version);
            state = client.extension(change.permit(call)).await?;
            producers::report(&change);
        }

        if !state.state.eq_ignore_ascii_case("enabled") && self.set.is_some() {
            note_importers(&client, &state.subject, state.version, disables).await;
        }
        if disables {
            note(
                "warning: consoles and Spring Cloud Stream's consumers fail on a disabled version; \
                 to only warn its users, run this command with --set deprecated",
            );
        }
        self.server.output.members(&state)
    }

    /// Returns the state and the note that the flags ask for, or `None` without `--set`.
    fn new_state(&self) -> Result<Option<NewState<'_>>, Failure> {
        let Some(state) = self.set.as_deref().and_then(registrar_model::VersionState::parse) else { return Ok(None) };
        if state == registrar_model::VersionState::Enabled && self.note.is_some() {
            return Err(Exit::Usage.because("only a deprecated or disabled version can have a note"));
        }
        Ok(Some(NewState { state, note: self.note.as_deref() }))
    }
}

/// Predicts what happens to encryption if the version in the `current` state gets the `new` one.
async fn predict(
    client: &RegistryClient,
    subject: &SubjectName,
    current: &VersionState<'_>,
    new: NewState<'_>,
) -> Result<LatestChange, Failure> {
    let new_state = &new.state.name().to_lowercase();
    if current.state.eq_ignore_ascii_case(new_state) {
        if new.keeps(current.note.as_deref()) {
            note(&format!("nothing changes, because version {} is {new_state} already", current.version));
        }
        return Ok(LatestChange::default());
    }
    LatestChange::by_state(client, &Subject::parse(subject.as_str()), current.version, new_state).await
}

/// Says how many subjects import a version that has been deprecated or disabled, and what that means for them.
async fn note_importers(client: &RegistryClient, subject: &str, version: u32, is_disabled: bool) {
    let importers = affected::referrers(client, &Subject::parse(subject), Some(version.to_string()), false).await;
    let sentences = hints::or_noted("who imports this version", importers);
    for sentence in &sentences {
        note(sentence);
    }
    if is_disabled && !sentences.is_empty() {
        note(&format!("warning: {}", affected::DISABLED_IMPORT));
    }
}
