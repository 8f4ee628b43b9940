//! Refuses a write before its commit if its response would exceed the transport's size limit.

use super::answers::{show_associated, show_registered};
use crate::protocol::response_limit::ResponseRoom;
use registrar_api as api;
use registrar_model::{Config, ConfigUpdate, Update, Version};
use registrar_registry::{PendingResponse, Registry, RegistryError, ResponseCheck};
use std::sync::Arc;

/// Returns a registry that refuses a write before its commit if the response would not fit into `room`. `sent` is given
/// only for a configuration update, whose response repeats the texts that were sent.
pub(crate) fn limit_response_size(room: ResponseRoom, registry: Registry, sent: Option<SentTexts>) -> Registry {
    registry.with_response_check(Arc::new(RoomCheck { room, sent }))
}

/// Checks before a commit that the write's response fits the size limit, by serializing it as its handler would.
#[derive(Debug)]
struct RoomCheck {
    room: ResponseRoom,
    sent: Option<SentTexts>,
}

impl ResponseCheck for RoomCheck {
    fn check(&self, response: PendingResponse) -> Result<(), RegistryError> {
        let room = self.room;
        match response {
            PendingResponse::Registered(registered) => room.take(&show_registered(&registered)),
            PendingResponse::Versions(all) => room.take(&all.into_iter().map(Version::get).collect::<Vec<_>>()),
            PendingResponse::Associated(associated) => room.take(&show_associated(&associated)),
            PendingResponse::Config(config) => match self.sent.clone() {
                Some(sent) => room.take(&api::ConfigUpdateRequest::from(&sent.repeated_in(*config))),
                None => room.take(&api::Config::from(&*config)),
            },
        }
    }
}

/// The string members of a configuration update, as the client sent them. The response repeats them, even blank ones,
/// which are stored as unset.
#[derive(Clone, Debug)]
pub(crate) struct SentTexts {
    alias: Update<String>,
    alias_for_deks: Update<String>,
    compatibility_group: Update<String>,
}

impl SentTexts {
    pub(crate) fn of(update: &ConfigUpdate) -> Self {
        Self {
            alias: update.alias.clone(),
            alias_for_deks: update.alias_for_deks.clone(),
            compatibility_group: update.compatibility_group.clone(),
        }
    }

    /// Returns `config`, the configuration after the update, with its string members as the client sent them.
    pub(crate) fn repeated_in(self, config: Config) -> Config {
        Config {
            alias: self.alias.apply(config.alias),
            alias_for_deks: self.alias_for_deks.apply(config.alias_for_deks),
            compatibility_group: self.compatibility_group.apply(config.compatibility_group),
            ..config
        }
    }
}
