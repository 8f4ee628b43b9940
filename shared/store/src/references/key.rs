//! The table keys of pins, which record a schema reference, and of intents, which list what an unfinished registration
//! has written.

use super::pin::PinKey;
use crate::protocol::key::NAME_END;
use registrar_model::{ContextName, SchemaId, Version};

pub(crate) const PIN_PREFIX: &str = "R#";

pub(crate) fn pin_prefix(version: Option<Version>) -> String {
    version.map_or_else(|| PIN_PREFIX.to_owned(), |version| format!("{PIN_PREFIX}{:010}#", version.get()))
}

/// Returns the prefix of the sort keys of the items (pins) which record that the schema `id` refers to `version`.
pub(crate) fn pins_of_id(version: Version, context: &ContextName, id: SchemaId) -> String {
    format!("{}{}{NAME_END}{:010}#", pin_prefix(Some(version)), context.as_str(), id.get())
}

pub(crate) fn pin_sk(pin: &PinKey) -> String {
    format!("{}{}", pins_of_id(pin.version, &pin.context, pin.id), pin.intent)
}

pub(crate) fn intent_pk(shard: u8) -> String {
    format!("INT/{shard}")
}
