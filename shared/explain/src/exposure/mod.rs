//! The one rule for encryption: in a subject that carries records, a field is exposed if it is sensitive and its clients
//! would not encrypt it. A write that adds an exposure is refused until it is approved, and an exposure that exists
//! already gets a warning (`docs/guides/field-encryption.md`).
//!
//! - [`Sensitivity`] judges a new version, with the [`Surroundings`] that a registry and a project give it.
//! - [`LatestChange`] judges a write that makes another stored version the latest.
//! - [`by_configuration`] judges a change of a configuration, also of its alias.

mod configuration;
mod keks;
mod key_ids;
mod latest;
mod lost_tags;
mod reason;
mod rule_layer;
mod sensitivity;
mod surroundings;

pub use configuration::{by_configuration, by_narrower_rules};
pub use keks::{KEK_NAME, find_other_keks, find_unnamed_keks, may_create_kek, writes_plain_on_failure};
pub(crate) use latest::encrypted_in;
pub use latest::{LatestChange, encryption_reminder};
pub use reason::UnappliedReason;
pub use rule_layer::RuleLayer;
pub use sensitivity::{EarlierContract, Exposures, Sensitivity, StandingExposure, SubjectUse};
pub use surroundings::{ForeignOwner, ForeignRules, Surroundings};
