//! A registry as the commands and the web UI see it: the configuration and mode in force, the reason why something is
//! absent, and the data contract rules. Registries differ in their responses, and only this module interprets them.

mod absence;
mod check_config;
mod config_change;
mod encryption;
mod encryption_change;
mod rules;
mod settings;
#[cfg(test)]
mod tests;

pub use absence::Absence;
pub(crate) use absence::{unless_missing, unless_not_found};
pub use check_config::CheckConfig;
pub use config_change::{ConfigChange, KeptRules};
pub use encryption::{EncryptionRule, Obstacle, encryption_rules, has_type, is_encryption, rule_name, rule_tags};
pub use encryption_change::EncryptionChange;
pub use rules::{ConfigRules, Rules};
pub use settings::{
    ScopeConfig, alias_in, config_in_force, find_in_force, in_force, is_frozen, mode_in, read_in_force,
};
