//! The flags that select the subjects of a change.

use crate::failure::Failure;
use crate::flags::level_parser;
use crate::subjects::criteria::{Criteria, SelectionFlags, mode_parser};
use crate::subjects::{ProjectFlags, rights};
use clap::Args;
use registrar_access::Action;
use registrar_browse::Details;
use registrar_client::RegistryClient;
use registrar_client::calls::subject_lists;
use registrar_model::{Level, Mode};

/// The ids of the flags that select subjects, and so take the place of a subject's name.
pub(crate) const SELECTING_FLAGS: [&str; 8] =
    ["prefix", "patterns", "where", "own", "schema_type", "state", "if_level", "if_mode"];

#[derive(Debug, Args)]
pub(crate) struct BatchFlags {
    #[command(flatten)]
    selection: SelectionFlags,
    /// Only subjects for which this compatibility level is in force
    #[arg(long, value_name = "LEVEL", ignore_case = true, value_parser = level_parser())]
    if_level: Option<Level>,
    /// Only subjects for which this mode is in force
    #[arg(long, value_name = "MODE", ignore_case = true, value_parser = mode_parser())]
    if_mode: Option<Mode>,
}

impl BatchFlags {
    /// Whether the command is for a selection of subjects. Fails for a flag that only narrows or widens a missing one.
    pub(crate) fn is_given(&self) -> Result<bool, Failure> {
        let is_given = self.selection.selects() || self.if_level.is_some() || self.if_mode.is_some();
        if !is_given && self.selection.adjusts() {
            return Err(crate::failure::Exit::Usage
                .because("--deleted and --hide-internal need a selection, such as --subject GLOB"));
        }
        Ok(is_given)
    }

    /// Returns the details of the selected subjects.
    pub(crate) async fn select(
        &self,
        client: &RegistryClient,
        project: &ProjectFlags,
    ) -> Result<Vec<Details>, Failure> {
        self.select_by(client, project, self.criteria()).await
    }

    /// Returns the details of the selected subjects, including the soft-deleted ones.
    pub(crate) async fn select_with_deleted(
        &self,
        client: &RegistryClient,
        project: &ProjectFlags,
    ) -> Result<Vec<Details>, Failure> {
        self.select_by(client, project, Criteria { with_deleted: true, ..self.criteria() }).await
    }

    fn criteria(&self) -> Criteria<'_> {
        Criteria { flags: &self.selection, word: None, level: self.if_level, mode: self.if_mode, with_deleted: false }
    }

    async fn select_by(
        &self,
        client: &RegistryClient,
        project: &ProjectFlags,
        criteria: Criteria<'_>,
    ) -> Result<Vec<Details>, Failure> {
        let resolver = project.resolver(client)?.managing();
        if !self.selection.names_contexts() {
            resolver.checked_scope()?;
        }
        // Another product would fail only at the details, after a search that it lacks too.
        client.extension(subject_lists::details().with("limit", 1)).await?;

        let selection = criteria.select(client, &resolver).await?;
        let details = criteria.details(client, &selection, subject_lists::details_with_owners()).await?;
        rights::note_if_limited(client, Action::ReadSubject).await;
        if resolver.chosen().is_none() {
            criteria.note_other_contexts(client, &selection).await;
        }
        // From here on, each subject is named in full.
        client.keep_to_default_context();
        Ok(details)
    }
}
