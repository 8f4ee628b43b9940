//! Questions about many subjects, which the commands and the web UI answer alike: which names match a text, which
//! subjects have a level or state, who imports a subject, and in which versions a search finds something.
//!
//! Each list here is whole, or says that more may follow.

mod details;
mod found;
mod importers;
mod names;
mod paged;
mod version_ranges;

pub use details::{
    Details, DetailsFilter, ListedState, OwnSetting, SortColumn, details_by_name, details_by_prefix, naming_subjects,
};
pub use found::{FoundSubject, SchemaSearch};
pub use importers::{
    ImportStatus, ImporterOwners, ImportingSubject, OwnerCount, by_subject, importers_call, latest_imports,
};
pub use names::{NameMatch, NameQuery, first_segment, is_streams_internal, name_sort_key};
pub use paged::{ListPart, read_list, read_list_if_offered};
pub use version_ranges::VersionRanges;
