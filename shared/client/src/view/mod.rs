//! A registry as the commands and the web UI see it: the configuration and mode in force, the reason why something is
//! absent, and the data contract rules. Registries differ in how they report these, and the tools leave those
//! differences to this module. Only the check that ends an import has a reader of its own, because it judges this one.

mod absence;
mod check_config;
mod config_change;
pub(crate) mod inherited;
mod scope_config;
mod settings;
pub(crate) mod sources;
#[cfg(test)]
mod tests;

pub use absence::{Absence, is_refusal, is_unsupported, refuses_setting};
pub(crate) use absence::{unless_missing, unless_not_found};
pub use check_config::CheckConfig;
pub use config_change::{ConfigChange, KeptRules};
pub use inherited::{NOT_INHERITED, inherits_each_option, opts_out};
pub use registrar_contracts::{ConfigRules, EncryptionChange, Rules};
pub use registrar_contracts::{
    EncryptionRule, Obstacle, encryption_rules, has_type, is_encryption, rule_name, rule_tags,
};
pub use scope_config::ScopeConfig;
pub use settings::{alias_in, config_in_force, find_in_force, in_force, is_frozen, mode_in, read_in_force};
