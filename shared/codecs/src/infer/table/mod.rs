//! An Avro schema from the description of a table.
//!
//! `grid` finds rows and cells, `listing` reads them by their headings, and `ddl` reads `CREATE TABLE`. Both give
//! columns, whose types `sql_type` translates.

mod built_in;
mod column;
mod ddl;
pub(super) mod grid;
mod listing;
mod sql_type;
mod tokens;

pub use built_in::Dialect;

use super::{Inferred, MAX_TYPES, avro};
use crate::error::{CodecError, Result};
use crate::limits::MAX_SCHEMA_BYTES;
use column::Description;
use serde_json::Value;
use sql_type::Translator;

/// The heading below which `DESCRIBE` of Hive and Spark names some columns again.
const PARTITION_HEADING: &str = "# Partition Information";

/// The options for inferring a schema from a SQL table: its dialect, its name, and replacements for types.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct TableOptions {
    /// The SQL dialect, which decides the meaning of type names on which databases disagree. `None` lets it be guessed.
    pub dialect: Option<Dialect>,
    /// The table to read, if the description has several.
    pub table: Option<String>,
    /// Names of SQL types, each with the type to use: a name of Avro, a schema in JSON, or a built-in SQL type.
    pub types: Vec<(String, String)>,
}

/// Returns an Avro record with one field for each column in `description`, in their order.
///
/// The description is `CREATE TABLE`, a schema of `BigQuery` in JSON, or a row for each column, as CSV or as `psql` and
/// `mysql` print it. Without headings, its cells are name, type and nullable. If it does not say whether a column is
/// nullable, the column is.
pub fn from_table(name: &str, description: &str) -> Result<Value> {
    Ok(from_table_with(name, description, &TableOptions::default())?.schema)
}

/// Like [`from_table`], with options and notes.
pub fn from_table_with(name: &str, description: &str, options: &TableOptions) -> Result<Inferred> {
    avro::check_full_name(name)?;
    if description.len() > MAX_SCHEMA_BYTES {
        return Err(CodecError::new(format_args!("the description has more than {MAX_SCHEMA_BYTES} bytes")));
    }
    let text = description.trim_start_matches('\u{feff}').replace('\u{a0}', " ");
    let mut description = read(&text).map_err(CodecError::new)?;
    if text.contains(PARTITION_HEADING) {
        description.drop_repetitions();
    }
    description.keep_table(options.table.as_deref()).map_err(CodecError::new)?;
    if description.columns.is_empty() || description.columns.len() > MAX_TYPES {
        return Err(CodecError::new(format_args!("a table needs 1 to {MAX_TYPES} columns")));
    }
    let mut translator = Translator::new(options, &description).map_err(CodecError::new)?;
    let schema = translator.record(name, &description.columns, 0).map_err(CodecError::new)?;
    description.notes.extend(translator.into_notes());
    Ok(Inferred { schema, notes: description.notes })
}

fn read(text: &str) -> std::result::Result<Description, String> {
    if let Some(description) = listing::of_json(text) {
        return description;
    }
    if let Some(grid) = grid::with_headings(text, listing::are_headings) {
        return listing::read(grid?);
    }
    let third = if text.contains(PARTITION_HEADING) { "comment" } else { "nullable" };
    ddl::read(text).unwrap_or_else(|| listing::read(grid::without_headings(text, &["name", "type", third])?))
}
