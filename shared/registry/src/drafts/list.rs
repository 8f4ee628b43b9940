//! Lists the drafts (schemas that wait for approval) of all subjects.

use crate::access::PolicyFilter;
use crate::window::PageCollector;
use crate::{PageRequest, Paged, Registry, RegistryError};
use registrar_model::{Subject, SubjectPrefix};
use registrar_store::table::limits::MAX_READS;
use registrar_store::{DraftEntry, Key};

/// How many names one read takes from the index of the subjects that have drafts.
const INDEX_PAGE: usize = 1_000;

impl Registry {
    /// Lists the drafts that the caller may read, by subject and number. It reads only subjects that have drafts.
    pub async fn all_drafts(
        &self,
        prefix: &SubjectPrefix,
        window: &PageRequest,
    ) -> Result<Paged<(Subject, DraftEntry)>, RegistryError> {
        let mut page = PageCollector::new(window);
        let mut filter = PolicyFilter::new(self, window).await;
        let mut after = window.after_subject().cloned();
        // The previous page may have ended within this subject.
        let mut resumed = after.clone();
        loop {
            let indexed = self.store.drafted_subjects(after.as_ref(), INDEX_PAGE).await?;
            let is_last = indexed.len() < INDEX_PAGE;
            after = indexed.last().cloned();
            let mut visible = Vec::new();
            for subject in resumed.take().into_iter().chain(indexed).filter(|subject| prefix.names(subject)) {
                if filter.passes(&subject) {
                    visible.push(subject.clone());
                }
                if filter.is_spent() {
                    page.stop = Some((subject, u32::MAX));
                    break;
                }
            }
            self.collect_drafts(&visible, window, &mut page).await?;
            if is_last || page.wanted() == 0 || page.stop.is_some() {
                return Ok(page.finish(|(subject, entry)| (subject.clone(), position(entry))));
            }
        }
    }

    async fn collect_drafts(
        &self,
        subjects: &[Subject],
        window: &PageRequest,
        page: &mut PageCollector<(Subject, DraftEntry)>,
    ) -> Result<(), RegistryError> {
        for batch in subjects.chunks(page.wanted().clamp(1, MAX_READS)) {
            if page.wanted() == 0 {
                break;
            }
            let fetched = self.store.fetch(batch.iter().cloned().map(Key::Drafts).collect::<Vec<_>>()).await?;
            for subject in batch {
                let cursor = window.after.as_ref().filter(|cursor| cursor.subject == *subject);
                for entry in fetched.drafts(subject)?.entries {
                    if cursor.is_none_or(|cursor| position(&entry) > cursor.number) {
                        page.push((subject.clone(), entry));
                    }
                }
            }
        }
        Ok(())
    }
}

fn position(entry: &DraftEntry) -> u32 {
    u32::try_from(entry.number.0).unwrap_or(u32::MAX)
}
