//! Warns of the subjects that switching the default context to IMPORT mode has permanently deleted. Unlike the mode
//! itself, that delete reaches every context.

use crate::failure::Failure;
use crate::output::note;
use registrar_client::{RegistryClient, calls};
use registrar_text::name_some;
use std::collections::BTreeSet;

/// All subjects, even soft-deleted ones, as they were before the default context was switched to the mode IMPORT.
pub(crate) struct EarlierSubjects(Result<BTreeSet<String>, Failure>);

impl EarlierSubjects {
    pub(crate) async fn read(client: &RegistryClient) -> Self {
        let names = client.list(calls::subjects().with("subjectPrefix", ":*:").flag("deleted", true)).await;
        Self(names.map(BTreeSet::from_iter))
    }

    /// Warns of the subjects that the switch to IMPORT has deleted permanently. Returns whether it has warned.
    pub(crate) async fn note_deleted(self, client: &RegistryClient) -> bool {
        let deleted = match (self.0, Self::read(client).await.0) {
            (Ok(before), Ok(after)) if before.is_subset(&after) => return false,
            (Ok(before), Ok(after)) => name_some(&before.difference(&after).collect::<Vec<_>>()),
            (Err(why), _) | (_, Err(why)) => format!("it is unknown whether there were any ({why})"),
        };
        note(&format!(
            "warning: the mode holds only in the default context, but the switch has permanently deleted the soft-deleted \
             subjects of every context, with their ids: {deleted}"
        ));
        true
    }
}
