//! What a setting or a pattern covers now, for the commands and the web UI.

mod patterns;
mod settings;

pub use patterns::{PatternPlace, count_subjects, rule_covers};
pub use settings::SettingCoverage;
