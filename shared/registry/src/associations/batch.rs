//! Reads or changes the associations (links between topics and subjects) of several topics in one call. Each request in
//! the batch gets its own result or error, in order.

use super::{AssociationGet, AssociationRequest, ResourceAssociations};
use crate::registry::SIDE_BY_SIDE;
use crate::{Registry, RegistryError};
use futures_util::future::join_all;

/// The most requests that one batch of association reads or changes may have. A client waits for all of them.
const MAX_BATCH: usize = 1_000;

impl Registry {
    /// Reads the associations of several resources.
    ///
    /// # Errors
    /// 42212 for a batch without requests, or with too many.
    pub async fn get_associations_batch(
        &self,
        gets: &[AssociationGet],
        with_schemas: bool,
    ) -> Result<Vec<Result<ResourceAssociations, RegistryError>>, RegistryError> {
        check_batch_size(gets.len())?;
        let mut answers = Vec::with_capacity(gets.len());
        for gets in gets.chunks(SIDE_BY_SIDE) {
            answers.extend(join_all(gets.iter().map(|get| self.get_associations(get, with_schemas))).await);
        }
        Ok(answers)
    }

    /// Changes the associations of several resources, one after the other.
    ///
    /// # Errors
    /// 42212 for a batch without requests, or with too many.
    pub async fn change_associations_batch(
        &self,
        requests: &[AssociationRequest],
        dry_run: bool,
    ) -> Result<Vec<Result<ResourceAssociations, RegistryError>>, RegistryError> {
        check_batch_size(requests.len())?;
        let mut answers = Vec::with_capacity(requests.len());
        for request in requests {
            answers.push(self.change_in_batch(request, dry_run).await);
        }
        Ok(answers)
    }
}

/// Refuses a batch without requests, or with too many (42212).
pub fn check_batch_size(requests: usize) -> Result<(), RegistryError> {
    match requests {
        0 => Err(RegistryError::empty_association_member("requests")),
        1..=MAX_BATCH => Ok(()),
        _ => Err(RegistryError::association("requests", format!("cannot be more than {MAX_BATCH}"))),
    }
}
