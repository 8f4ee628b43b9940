//! Whether the answer of a write can be sent, decided before the commit.

use super::{AnswerLimit, base64_length, head_length, text_length};
use crate::call::{Answered, json};
use crate::dto::associations::show_associated;
use crate::dto::config::SentTexts;
use crate::dto::schema::show_registered;
use crate::reply::Reply;
use crate::{HttpOptions, encoding, media_type};
use bytes::Bytes;
use http::request::Parts;
use registrar_api as api;
use registrar_model::Version;
use registrar_registry::{AnswerCheck, ForeseenAnswer, Limit, Registry, RegistryError};
use serde::Serialize;
use std::sync::Arc;

/// Room that every write needs, for the answers that are not foreseen. The longest is a context: 960 bytes of name and 4,096 of
/// description, which escapes make at most seven times as long.
const SHORT_ANSWER_BYTES: usize = 36 << 10;
/// Room for what a foreseen answer lacks: the headers of compression, the default level of a configuration.
const SPARE_BYTES: usize = 512;
/// Another id changes how the text after it is compressed, so a compressed answer needs one part in so many to spare.
const GZIP_SPARE_PARTS: usize = 50;

/// The room for the body of one answer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AnswerRoom {
    pub(super) limit: usize,
    /// The limit without the headers.
    pub(super) bytes: usize,
    pub(super) compresses: bool,
}

impl AnswerRoom {
    /// Returns the room of a write; `None` if the request has no limit.
    ///
    /// # Errors
    /// 42209 if the headers leave no room for a short answer.
    pub(crate) fn of(parts: &Parts, options: &HttpOptions) -> Result<Option<Self>, RegistryError> {
        let Some(&AnswerLimit(limit)) = parts.extensions.get() else { return Ok(None) };
        let empty = Reply::ok(media_type::PREFERRED, Bytes::new()).response(parts, options);
        let bytes = limit.saturating_sub(head_length(empty.headers()) + SPARE_BYTES);
        let room = Self { limit, bytes, compresses: options.gzip && encoding::accepts_gzip(&parts.headers) };
        if bytes >= SHORT_ANSWER_BYTES { Ok(Some(room)) } else { Err(room.refusal()) }
    }

    /// Refuses a write that would have this answer, unless the answer fits.
    pub(crate) fn take(self, answer: &impl Serialize) -> Result<(), RegistryError> {
        let fits_compressed = |body: &Bytes| {
            let length = encoding::gzip(body).map(|compressed| base64_length(&compressed));
            length.is_some_and(|length| length + length / GZIP_SPARE_PARTS <= self.bytes)
        };
        let fits =
            |Answered { body, .. }| text_length(&body) <= self.bytes || (self.compresses && fits_compressed(&body));
        if json(answer).is_ok_and(fits) { Ok(()) } else { Err(self.refusal()) }
    }

    /// Returns a registry whose writes keep to this room. `sent` is of an update of a configuration.
    pub(crate) fn guard(self, registry: Registry, sent: Option<SentTexts>) -> Registry {
        registry.with_answer_check(Arc::new(RoomCheck { room: self, sent }))
    }

    pub(super) fn refusal(self) -> RegistryError {
        Limit::ForeseenBytes(self.limit).into()
    }
}

/// Writes a foreseen answer as its handler would.
#[derive(Debug)]
struct RoomCheck {
    room: AnswerRoom,
    sent: Option<SentTexts>,
}

impl AnswerCheck for RoomCheck {
    fn check(&self, answer: ForeseenAnswer) -> Result<(), RegistryError> {
        let room = self.room;
        match answer {
            ForeseenAnswer::Registered(registered) => room.take(&show_registered(&*registered)),
            ForeseenAnswer::Versions(all) => room.take(&all.into_iter().map(Version::get).collect::<Vec<_>>()),
            ForeseenAnswer::Associated(associated) => room.take(&show_associated(&associated)),
            ForeseenAnswer::Config(config) => match self.sent.clone() {
                Some(sent) => room.take(&api::ConfigUpdateRequest::from(&sent.repeated_in(*config))),
                None => room.take(&api::Config::from(&*config)),
            },
        }
    }
}
