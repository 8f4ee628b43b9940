//! Configurations, modes and contexts (rest-api.md §4.5 to §4.7).

mod clear_for_import;
mod config;
mod contexts;
mod delete_unnamed_subject;
mod earlier_release;
mod effects;
mod mode;
mod overrides;
mod precondition;
mod scope_settings;
mod stored;
mod target;

pub use overrides::ContextOverrides;
pub use precondition::{Precondition, SettingStamp, SettingStates};
pub(crate) use scope_settings::ScopeSettings;
pub(crate) use target::SettingTarget;
