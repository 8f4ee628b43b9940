//! The sender of a row's requests, and what the process knows of its key.

use registrar_harness::{InMemory, TestKey};
use registrar_http::{AccessMode, HttpOptions, HttpService};
use serde::Deserialize;

use crate::{Answer, Ask};

/// The key of every request. An open registry ignores it.
pub(crate) const ADMINISTRATOR: TestKey = TestKey::new(1, 1);
/// The key that rows rotate and revoke, or name as their sender.
pub(crate) const VIEWER: TestKey = TestKey::new(2, 2);

/// The sender of a request.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum Caller {
    /// Anybody: the registry is open.
    #[default]
    Anonymous,
    /// An administrator whose key is new to the process.
    New,
    /// An administrator whose key the process has read.
    Known,
    /// An administrator whose key was revoked after the process had read it.
    Revoked,
}

impl Caller {
    /// Returns the default options with the codecs, closed unless the caller is anonymous.
    pub fn options(self) -> HttpOptions {
        let mut options =
            HttpOptions { codecs: registrar_http_codecs::ON, records_usage: true, ..HttpOptions::default() };
        options.auth.mode = (self != Self::Anonymous).then_some(AccessMode::Keys);
        options
    }

    /// Writes the keys into an empty table.
    ///
    /// # Panics
    /// If the table fails.
    pub async fn create_keys(self, at: &InMemory) {
        if self != Self::Anonymous {
            at.registry.create_key(&ADMINISTRATOR.item(&["administrator"])).await.unwrap();
            at.registry.create_key(&VIEWER.item(&["viewer"])).await.unwrap();
        }
    }

    /// Lets a new process learn what it knows of this caller.
    ///
    /// # Panics
    /// If the key is refused.
    pub async fn meet(self, service: &HttpService, at: &InMemory) {
        if matches!(self, Self::Known | Self::Revoked) {
            assert_eq!(Answer::to(&Ask::Bare("GET /schemas/types".to_owned()), service).await.status, 200);
        }
        if self == Self::Revoked {
            at.registry.revoke_key(ADMINISTRATOR.id).await.unwrap();
        }
    }
}
