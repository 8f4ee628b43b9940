//! Reading versions, schemas and lists (rest-api.md §4.1 to §4.3).

mod all_schemas;
mod content_reader;
mod contents;
mod cross_context;
mod entries;
mod existence;
mod fetches_of_principal;
mod find_tags;
mod for_readers;
mod importers;
mod latest;
mod listed_rows;
mod lookup;
mod miss;
mod referenced_by;
mod render;
mod schema_by_id;
mod search;
mod searched_imports;
mod subject_details;
mod subjects;
mod usage;
mod version;
mod versions;
mod versions_of_id;
mod whole_schema;

pub(crate) use content_reader::ContentReader;
pub(crate) use content_reader::unless_locked;
pub(crate) use contents::no_content;
pub use fetches_of_principal::{PrincipalUsage, SchemaUse, UsingVersion};
pub use importers::{Importer, ImporterCursor, ImporterPage, ImportersQuery, ImportingVersions};
pub use search::{FoundVersion, SearchQuery};
pub use subject_details::{ListedOwners, OwnSettings, SubjectDetails};
pub use usage::UsedVersion;
pub use whole_schema::{SchemaAddress, WholeSchema};
