//! Readers for the sources of an import: running registries, exports, dumps of the `_schemas` topic and AWS Glue. The
//! two export formats are also written here.

pub(crate) mod bundle;
pub(crate) mod catalog;
mod dump_lines;
pub(crate) mod folder;
pub(crate) mod glue;
mod karapace_signs;
pub(crate) mod one_subject;
mod other_products;
pub(crate) mod product_limits;
mod schema_list;
pub(crate) mod server;
pub(crate) mod server_entries;
mod server_settings;
pub(crate) mod signature;
pub(crate) mod topic_dump;
