//! The list of subjects (rest-api.md §4.1).

use super::entries::Entries;
use crate::window::PageCollector;
use crate::{PageRequest, Paged, Registry, RegistryError, SubjectFilter};
use registrar_model::{Subject, SubjectPrefix};
use registrar_store::{DirectoryEntry, ListedState, ResponseKind};

impl Registry {
    /// Lists one page of the subjects that match `prefix` and `filter`, sorted by their qualified names.
    pub async fn subjects(
        &self,
        prefix: &SubjectPrefix,
        filter: SubjectFilter,
        window: &PageRequest,
    ) -> Result<Paged<Subject>, RegistryError> {
        let mut page = PageCollector::new(window);
        let mut entries = Entries::open(self, prefix, window, false, page.wanted()).await?;
        while page.wanted() > 0
            && let Some(entry) = entries.next().await?
        {
            if filter.shows(&entry) {
                page.push(entry.subject);
            }
        }
        page.stop = entries.stop.map(|subject| (subject, 0));
        self.store.responds_with(ResponseKind::List);
        Ok(page.finish(|subject| (subject.clone(), 0)))
    }
}

impl SubjectFilter {
    pub(super) fn shows(self, entry: &DirectoryEntry) -> bool {
        match self {
            Self::Live => entry.state == Some(ListedState::Live),
            Self::WithDeleted => entry.state.is_some(),
            Self::OnlyDeleted => entry.state == Some(ListedState::OnlyDeleted),
        }
    }
}
