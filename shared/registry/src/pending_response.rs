//! Checks the size of a write's response before the commit, for transports such as Lambda that limit the size of
//! responses.

use crate::{Registered, Registry, RegistryError, ResourceAssociations};
use registrar_model::{Config, Version};
use std::fmt;
use std::sync::Arc;

/// The response that a write will have, built before the commit so that its size can be checked. Responses that are
/// always short have no variant.
#[derive(Debug)]
pub enum PendingResponse {
    /// The response to a registration or an approval. A new version has the highest possible id here, because its real
    /// id is not assigned yet.
    Registered(Box<Registered>),
    /// The response to the delete of a subject: the numbers of the deleted versions.
    Versions(Vec<Version>),
    /// The response to a change of a configuration: the new configuration or, for a delete, the removed one.
    Config(Box<Config>),
    /// The longest possible response to a change of associations: all that the resource will have, with the schemas
    /// that came with the request. The real response may have fewer.
    Associated(ResourceAssociations),
}

/// Checks before a write commits that the transport can send its response.
pub trait ResponseCheck: Send + Sync + fmt::Debug {
    /// Returns the error that ends the write, if the response cannot be sent.
    fn check(&self, response: PendingResponse) -> Result<(), RegistryError>;
}

impl Registry {
    /// Returns a handle whose writes pass their future responses to `check` before they commit, so that it can refuse
    /// one that is too large to send.
    #[must_use]
    pub fn with_response_check(mut self, check: Arc<dyn ResponseCheck>) -> Self {
        self.response_check = Some(check);
        self
    }

    /// Fails if the transport could not send the response of a write. Call it in each attempt, before the first write.
    /// Without a `ResponseCheck`, the response is not built.
    pub(crate) fn check_response_size(
        &self,
        response: impl FnOnce() -> Result<PendingResponse, RegistryError>,
    ) -> Result<(), RegistryError> {
        self.response_check.as_ref().map_or(Ok(()), |check| check.check(response()?))
    }

    /// As [`Registry::check_response_size`], for a change of a configuration.
    pub(crate) fn check_config_response_size(
        &self,
        old: Option<&Config>,
        new: Option<&Config>,
    ) -> Result<(), RegistryError> {
        self.check_response_size(|| Ok(PendingResponse::Config(Box::new(new.or(old).cloned().unwrap_or_default()))))
    }
}
