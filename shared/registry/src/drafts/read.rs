//! Reads the drafts of one subject, which are schemas that wait for approval.

use super::DraftError;
use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::{DeniedOperation, Registry, RegistryError};
use registrar_model::Subject;
use registrar_store::{Draft, DraftEntry, DraftList, DraftNumber, FetchedItems, Key};

/// A subject's state and its list of drafts, read together before a draft is created, approved or discarded.
pub(crate) struct DraftsRead {
    pub(crate) state: SubjectState,
    pub(crate) list: DraftList,
    pub(crate) fetched: FetchedItems,
}

impl Registry {
    /// Lists the drafts of a subject as they were at one moment, by number. A subject without drafts has an empty list.
    pub async fn drafts(&self, subject: &Subject) -> Result<Vec<DraftEntry>, RegistryError> {
        let fetched = self.store.fetch([Key::Head(subject.clone()), Key::Drafts(subject.clone())]).await?;
        self.check_alias(subject, &fetched.head(subject)?)?;
        Ok(fetched.drafts(subject)?.entries)
    }

    /// Reads one draft with its content.
    pub async fn draft(&self, subject: &Subject, number: DraftNumber) -> Result<Draft, RegistryError> {
        self.retry("read a draft", || async {
            let keys = [Key::Head(subject.clone()), Key::Drafts(subject.clone()), Key::Draft(subject.clone(), number)];
            let fetched = self.store.fetch(keys).await?;
            self.check_alias(subject, &fetched.head(subject)?)?;
            self.listed_draft(subject, &fetched.drafts(subject)?, &fetched, number)
        })
        .await
    }

    /// Reads a subject's state, settings and list of drafts, and also the content of the draft that `with` names.
    pub(crate) async fn read_drafts(&self, subject: &Subject, with: Option<DraftNumber>) -> Result<DraftsRead, Abort> {
        let mut keys = SubjectState::keys(subject);
        keys.push(Key::Drafts(subject.clone()));
        keys.extend(with.map(|number| Key::Draft(subject.clone(), number)));
        let fetched = self.store.fetch_with_configs(keys).await?;
        let state = SubjectState::read(subject, &fetched, &self.settings)?;
        self.check_alias(subject, &state.head)?;
        Ok(DraftsRead { state, list: fetched.drafts(subject)?, fetched })
    }

    /// Returns the draft of this number with its content. If the list has the draft but its content was not found, the
    /// two were read at different moments, and the attempt restarts.
    pub(crate) fn listed_draft(
        &self,
        subject: &Subject,
        list: &DraftList,
        fetched: &FetchedItems,
        number: DraftNumber,
    ) -> Result<Draft, Abort> {
        let entry = list.entry(number).ok_or_else(|| DraftError::NotFound(subject.clone(), number))?;
        self.store.draft(fetched, subject, entry)?.ok_or(Abort::Conflict)
    }

    /// Refuses a change of drafts if the subject is read-only.
    pub(crate) async fn check_drafts_mode(&self, state: &SubjectState) -> Result<(), Abort> {
        if !state.mode().is_read_only() {
            return Ok(());
        }
        self.confirm_unchanged(state).await?;
        Err(DeniedOperation::ReadOnly(Some(state.subject.clone())).into())
    }
}
