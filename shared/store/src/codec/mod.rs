//! How contents, settings and reference targets are written as bytes: tagged by a format number, every text and list
//! with its length in front, so that any value of the model survives, whatever characters it holds.

mod access_key;
mod config;
mod content;
mod content_rules;
mod drafts;
mod key_registry;
mod reader;
mod resource;
mod rules;
mod sealing;
mod targets;
mod versions;
mod writer;

pub(crate) use access_key::{decode_key, encode_key};
pub(crate) use config::{decode_config, encode_config};
pub(crate) use content::{decode_content, decode_schema_type, encode_content};
pub(crate) use content_rules::{decode_content_rules, encode_content_rules};
pub(crate) use drafts::{decode_drafts, encode_drafts};
pub(crate) use key_registry::{decode_deks, decode_kek, encode_dek_times, encode_deks, encode_kek};
pub(crate) use resource::{decode_resource, encode_resource};
pub(crate) use targets::{decode_targets, encode_targets};
pub(crate) use versions::{decode_versions, encode_versions};

pub(crate) use sealing::Vault;

use reader::Reader;
use writer::Writer;

/// The format of values without a seal. Readers refuse a format that they do not know; a new member needs a new number.
const FORMAT: u8 = 1;
/// The format in which each metadata property says whether its value is sealed. Versions of registrar without seals refuse
/// it.
const SEALED_FORMAT: u8 = 2;
