//! Why a registry refuses or does not find a schema, and what cures that. The commands and the web UI show these values.
//!
//! An [`Explainer`] turns the differences of a check into [`Explanation`]s. A [`Question`] tries edits and other settings, and
//! returns those that pass as [`Advice`]. [`missing`] and [`affected`] search a [`Registry`] with the caller's own permissions.

mod advice;
pub mod affected;
mod cure;
mod declarations;
mod edits;
mod example_text;
mod explanation;
mod fix;
pub mod hazards;
pub mod missing;
mod order;
mod question;
mod registry;
mod rename;
mod tokens;
mod trial;

pub use advice::{Advice, Advised, REGISTRY_FLAGS, SOURCE_FLAGS, for_caller};
pub use declarations::Declarations;
pub use explanation::{Example, ExampleSearch, Explained, Explainer, Explanation, Version};
pub use fix::{Fix, Objection, with_line_breaks};
pub use order::{Safety, UpgradeOrder};
pub use question::{Question, SettingPlace, Situation};
pub use registry::Registry;
pub use rename::Rename;
pub use tokens::{Token, tokens};

#[cfg(test)]
mod tests;
