//! What `check`, `lint` and `push` share: earlier versions, verdicts, and findings with their places.

mod finding;
mod fix;
mod history;
mod locate;
mod pairing;
mod past;
mod refusals;
mod report;
mod revision;
mod subject;
mod succession;
mod verdict;

pub use finding::{Finding, Place, Style};
pub(crate) use finding::{explained_lines, merge_causes};
pub use fix::FixError;
pub use history::{Histories, History, Purpose, against_sets};
pub(crate) use locate::place_of_import;
pub use refusals::refusals;
pub use report::{SchemaReport, Verdict};
pub use revision::Revision;
pub use subject::SubjectCheck;
pub(crate) use subject::{is_incompatible, level_in};
pub use verdict::Review;
