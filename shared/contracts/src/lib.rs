//! Data contracts: a schema with its tags and rules, and the fields that clients encrypt because of them. The server,
//! the commands and the web UI all ask here.
//!
//! For example, suppose that the metadata marks `hotel.Guest.passport` with the tag `PII`, and a rule encrypts that tag.
//! Renaming the field with an alias is compatible, but the path then matches nothing, and producers write plain text.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod branches;
mod cel;
mod contract;
mod coverage;
mod encryption;
mod encryption_change;
mod encryption_rules;
mod exposure;
mod hazard;
mod kafka;
mod pairing;
mod removed_fields;
mod review;
mod rules;
mod tagged_fields;
mod tags;

pub use contract::Contract;
pub use coverage::{
    FieldSet, SelectedField, find_selected_fields, has_unselected_tag, tags_by_full_name, why_rule_is_idle,
};
pub use encryption::{NewlyEncrypted, find_ended_encryption, find_newly_encrypted_fields};
pub use encryption_change::EncryptionChange;
pub use encryption_rules::{EncryptionRule, Obstacle, encryption_rules, has_type, is_encryption, rule_name, rule_tags};
pub use exposure::{ExposureSearch, PlainField, Since};
pub use hazard::{Hazard, HazardKind};
pub use review::{find_hazards, find_ignored_tags, find_misspelt_tags, find_newly_encrypted};
pub use rules::{ConfigRules, Rules};
