//! What `check`, `lint` and `push` share: earlier versions, verdicts, and findings with their places.

mod finding;
mod fix;
mod hazards;
mod history;
mod history_reader;
mod lint;
mod locate;
mod losses;
mod moved_types;
mod pairing;
mod printing;
mod refusals;
mod repair;
mod report;
mod revision;
mod subject;
mod subject_match;
mod successive;
mod verdict;

pub(crate) use finding::merge_causes;
pub use finding::{Finding, Place};
pub use fix::FixError;
pub use hazards::find_subject_hazards;
pub use history::{Histories, History, Purpose, against_sets};
pub use lint::Linter;
pub(crate) use locate::place_of_import;
pub use losses::find_losses;
pub use printing::Style;
pub(crate) use printing::explained_lines;
pub use refusals::refusals;
pub use report::{SchemaReport, SchemaResult};
pub use revision::Revision;
pub use subject::SubjectCheck;
pub(crate) use subject::{is_incompatible, level_in};
pub use successive::SuccessiveVersions;
pub use verdict::Review;
