//! Why a registry refuses or does not find a schema, and what fixes that. The commands and the web UI show these
//! values.
//!
//! [`assess`] finds the problems of a write to a subject. It shows the earlier versions to the [`judge`], which gives
//! each break and loss its [`Explanation`]. An [`AdviceRequest`] tries edits and other
//! settings, and returns those that pass as [`Advice`]. [`missing`] and [`affected`] search a [`RegistryAccess`] with the
//! caller's own permissions.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod accept_advice;
mod advice;
pub mod affected;
pub mod assess;
mod closed_all_of;
mod contract_changes;
mod declarations;
pub mod deprecations;
mod edits;
mod example_text;
mod explanation;
pub mod exposure;
mod fix;
mod fix_search;
pub mod hazards;
pub mod judge;
mod language;
pub mod missing;
mod order;
mod places;
mod planned_edit;
mod proof;
mod refusal_text;
mod registry;
mod rename;
mod renamed_properties;
mod request;
mod safe_steps;
pub mod shape;
pub mod strict_contract;
pub mod violations;

pub use accept_advice::{AcceptEntry, AcceptForm};
pub use advice::{Advice, REGISTRY_FLAGS, SOURCE_FLAGS, Suggestions, for_caller};
pub use contract_changes::{Contract, contract_changes};
pub use declarations::Declarations;
pub use explanation::{Example, ExampleSearch, Explanation, Explanations, Version};
pub use fix::{Fix, FixCaveat, with_line_breaks};
pub use language::recognize_language;
pub use order::{UpgradeOrder, UpgradeSafety};
pub use refusal_text::cause_first;
pub use registrar_client::view::CheckConfig;
pub use registry::RegistryAccess;
pub use rename::Rename;
pub use request::{AdviceRequest, ApprovedCauses, SettingPlace, SettingSources};

#[cfg(test)]
mod tests;
