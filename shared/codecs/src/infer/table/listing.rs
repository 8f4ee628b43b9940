//! Reads the columns of a SQL table from a listing with one row for each column, such as a query of
//! `information_schema.columns`.

use super::built_in::Dialect;
use super::column::{Column, Description};
use super::grid::{Grid, Row};
use super::tokens::{Token, tokens};
use crate::infer::MAX_SAMPLE_DEPTH;
use serde_json::Value;

// Headings in lower case, without spaces and punctuation. Of several, the first counts.
const NAME: &str = "columnname colname column fieldname field attname attribute name";
const TYPE: &str = "columntype fulldatatype datatype fieldtype formattype typename type udtname";
const NULLABLE: &str = "isnullable nullable null nulls isnull allownull allownulls allowsnull allowsnulls nullallowed nullsallowed \
    nullability optional isoptional mode modifiers";
const REQUIRED: &str = "notnull isnotnull attnotnull notnullable nonnull nn required isrequired mandatory";
const PRECISION: &str = "numericprecision dataprecision precision prec columnsize size length";
const SCALE: &str = "numericscale datascale scale decimaldigits decimalplaces decimals";
const LENGTH: &str = "charactermaximumlength";
const TIME_PRECISION: &str = "datetimeprecision";

const YES: [&str; 5] = ["yes", "y", "true", "t", "1"];
const NO: [&str; 6] = ["no", "n", "false", "f", "0", "[ ]"];
/// The check marks that mean yes in a cell. In a listing that uses them, an empty cell means no.
const TICKS: [&str; 6] = ["x", "[x]", "[v]", "✓", "✔", "checked"];

fn position(headings: &[String], names: &str) -> Option<usize> {
    let plain: Vec<String> = headings
        .iter()
        .map(|heading| heading.to_lowercase().replace(|mark: char| !mark.is_alphanumeric(), ""))
        .collect();
    names.split(' ').find_map(|name| plain.iter().position(|heading| heading == name))
}

pub(super) fn are_headings(cells: &[String]) -> bool {
    // A client may echo the query above its result.
    let is_query = cells.first().is_some_and(|first| first.to_lowercase().contains("select "));
    !is_query && position(cells, NAME).is_some() && position(cells, TYPE).is_some()
}

/// Which cell holds the name, the type and so on, in a listing that has one row for each column of a SQL table.
struct CellIndexes {
    name: usize,
    sql_type: usize,
    nullable: Option<usize>,
    /// Whether yes in the cell at `nullable` means that the column is required, as under the heading `not_null`.
    yes_means_required: bool,
    has_ticks: bool,
    precision: Option<usize>,
    scale: Option<usize>,
    length: Option<usize>,
    /// The index of the cell that says how many digits a time type has for the fraction of a second.
    time_precision: Option<usize>,
    /// The index of the cell `udt_name`, where Postgres names a type that it lists as `ARRAY` or `USER-DEFINED`.
    inner_type: Option<usize>,
    table: [Option<usize>; 2],
}

/// Reads a listing with one row for each column of a SQL table, such as `information_schema.columns`. The headings tell
/// which cell of a row holds the name, the type and so on, and sometimes which database printed it.
pub(super) fn read(Grid { headings, mut rows, has_commas }: Grid) -> Result<Description, String> {
    let heading_index = |names| position(&headings, names);
    let (name, sql_type) =
        heading_index(NAME).zip(heading_index(TYPE)).ok_or("the headings name no column and no type")?;
    if has_commas {
        for row in &mut rows {
            rejoin_split_type(row, sql_type);
        }
    }

    let nullable = heading_index(NULLABLE).or(heading_index(REQUIRED));
    let cell_indexes = CellIndexes {
        name,
        sql_type,
        nullable,
        yes_means_required: heading_index(NULLABLE).is_none(),
        has_ticks: rows.iter().any(|row| TICKS.contains(&&*cell(row, nullable).to_lowercase())),
        precision: heading_index(PRECISION),
        scale: heading_index(SCALE),
        length: heading_index(LENGTH),
        time_precision: heading_index(TIME_PRECISION),
        inner_type: heading_index("udtname"),
        table: [heading_index("tableschema"), heading_index("tablename")],
    };

    let dialect = if heading_index("mode").is_some() {
        Some(Dialect::BigQuery)
    } else if heading_index("dfltvalue").is_some() {
        Some(Dialect::Sqlite)
    } else {
        None
    };
    let mut description = Description { dialect, ..Description::default() };

    // Drop repeated headings, and the rows without a name and a type, in which a cell of several lines goes on.
    let has_name_or_type = |row: &Row| !cell(row, Some(name)).is_empty() || !cell(row, Some(sql_type)).is_empty();
    rows.retain(|row| row.cells != headings && has_name_or_type(row));
    for row in &rows {
        let column = cell_indexes.column(row).map_err(|problem| format!("line {}: {problem}", row.line))?;
        description.columns.push(column);
    }

    if nullable.is_none()
        && let Some(heading) = headings.iter().find(|heading| heading.to_lowercase().contains("null"))
    {
        return Err(format!("the heading {heading:?} is not known; call it nullable or not_null"));
    }
    description.notes.extend(nullability_note(&rows, nullable, &description.columns));
    Ok(description)
}

/// Returns a note if columns are taken as nullable only because their cell at the index `nullable` is empty.
fn nullability_note(rows: &[Row], nullable: Option<usize>, columns: &[Column]) -> Option<String> {
    let is_blank = |row: &Row| cell(row, nullable).is_empty();
    if rows.iter().all(is_blank) && !columns.iter().any(|column| column.is_required) {
        return Some("no column is marked as required, so all fields are nullable".to_owned());
    }

    let says_yes_or_no = |row: &Row| YES.iter().chain(&NO).any(|word| cell(row, nullable).eq_ignore_ascii_case(word));
    if !rows.iter().any(says_yes_or_no) {
        return None;
    }
    let blank_row = rows.iter().find(|row| is_blank(row))?;
    Some(format!("line {}: a column that is not said to be required is nullable", blank_row.line))
}

/// Rejoins the CSV cells into which an unquoted type such as `decimal(10,2)` was split. The type begins in cell `at`.
fn rejoin_split_type(row: &mut Row, at: usize) {
    let is_open = |text: &String| text.matches(['(', '<']).count() > text.matches([')', '>']).count();
    while at + 1 < row.cells.len() && is_open(&row.cells[at]) {
        let next = row.cells.remove(at + 1);
        row.cells[at].extend([",", &next]);
    }
}

fn cell(row: &Row, at: Option<usize>) -> &str {
    at.and_then(|at| row.cells.get(at)).map_or("", String::as_str)
}

/// Returns the whole number in a cell, or `None` if the cell is missing, empty or NULL.
fn number_in(row: &Row, index: Option<usize>) -> Result<Option<i32>, String> {
    let text = cell(row, index);
    if matches!(text, "" | "NULL" | "null" | "[NULL]" | "\\N") {
        return Ok(None);
    }
    let digits = text.strip_suffix(".0").unwrap_or(text);
    digits.parse::<i32>().map(Some).map_err(|_| format!("{text:?} is not a whole number"))
}

impl CellIndexes {
    fn column(&self, row: &Row) -> Result<Column, String> {
        let name = cell(row, Some(self.name)).to_owned();
        let mut column = Column::defined(format!("line {}", row.line), name, &tokens(&self.type_text(row)?));
        let table: Vec<_> = self.table.iter().map(|&at| cell(row, at)).filter(|part| !part.is_empty()).collect();
        column.table = table.join(".");
        let nullable_cell = cell(row, self.nullable).to_lowercase();
        column.is_required = match nullable_cell.as_str() {
            "" if self.has_ticks => !self.yes_means_required,
            "" => column.is_required,
            "null" | "nullable" | "optional" => false,
            "required" | "not_null" => true,
            "repeated" => {
                column.sql_type.extend([Token::Mark('['), Token::Mark(']')]);
                true
            }
            word if word.starts_with("not null") => true,
            word if word.starts_with("default ") => false,
            word if YES.contains(&word) || TICKS.contains(&word) => self.yes_means_required,
            word if NO.contains(&word) || word == "unchecked" => !self.yes_means_required,
            other => return Err(format!("nullable is yes or no, not {other:?}")),
        };
        Ok(column)
    }

    /// Returns the SQL type of a row as `CREATE TABLE` would write it, such as `decimal(10,2)`. Many listings have the
    /// precision, scale or length in separate cells.
    fn type_text(&self, row: &Row) -> Result<String, String> {
        let type_cell = cell(row, Some(self.sql_type));
        // Snowflake's SHOW COLUMNS has JSON in this cell.
        if let Ok(Value::Object(parts)) = serde_json::from_str(type_cell) {
            return Ok(match parts.get("type").and_then(Value::as_str).unwrap_or(type_cell) {
                "FIXED" => with_digits("number", &parts.into()),
                time if has_seconds(time) && parts.contains_key("scale") => format!("{time}({})", parts["scale"]),
                type_name => type_name.to_owned(),
            });
        }

        let (name, suffix) = type_cell.split_at(type_cell.find([' ', '[']).unwrap_or(type_cell.len()));
        Ok(match name.to_lowercase().as_str() {
            "array" | "user-defined" if suffix.is_empty() && self.inner_type.is_some() => {
                cell(row, self.inner_type).to_owned()
            }
            "decimal" | "numeric" | "number" | "dec" | "bignumeric" if !suffix.trim_start().starts_with('(') => {
                match self.decimal_arguments(row)? {
                    Some(arguments) => format!("{name}({arguments}){suffix}"),
                    None => type_cell.to_owned(),
                }
            }
            "bit" if suffix.is_empty() => {
                let length = number_in(row, self.length)?;
                let precision = number_in(row, self.precision)?;
                format!("bit({})", length.or(precision).unwrap_or(1))
            }
            time if has_seconds(time) && !type_cell.contains('(') => match number_in(row, self.time_precision)? {
                Some(digits) => format!("{name}({digits}){suffix}"),
                None => type_cell.to_owned(),
            },
            _ => type_cell.to_owned(),
        })
    }

    /// Returns the precision and scale of a decimal, such as `10,2`, or `None` if the cells of `row` do not give them.
    fn decimal_arguments(&self, row: &Row) -> Result<Option<String>, String> {
        let precision_cell = cell(row, self.precision);
        if precision_cell.contains(',') {
            return Ok(Some(precision_cell.to_owned()));
        }

        let has_scale_heading = self.scale.is_some();
        Ok(match (number_in(row, self.precision)?, number_in(row, self.scale)?) {
            (Some(precision), Some(scale)) => Some(format!("{precision},{scale}")),
            (Some(precision), None) if has_scale_heading => Some(precision.to_string()),
            _ => None,
        })
    }
}

/// Whether a type is a time or a timestamp, whose brackets hold the digits of the fraction of a second.
fn has_seconds(name: &str) -> bool {
    let name = name.to_lowercase();
    matches!(&*name, "time" | "datetime" | "datetime2") || name.starts_with("timestamp")
}

/// Returns a SQL type such as `numeric(10,2)` from its `name` and the members `precision` and `scale` of the JSON
/// `object`. Without a precision, it returns `name` alone.
fn with_digits(name: &str, object: &Value) -> String {
    let digits = |key| object.get(key).map(|digits| digits.to_string().replace('"', ""));
    digits("precision")
        .map_or_else(|| name.to_owned(), |all| format!("{name}({all},{})", digits("scale").unwrap_or("0".into())))
}

/// Reads the columns of a `BigQuery` table from the JSON that `bq show` prints. Returns `None` if the text is not JSON,
/// or has no list of fields.
pub(super) fn of_json(text: &str) -> Option<Result<Description, String>> {
    let json: Value = serde_json::from_str(text).ok()?;
    let fields = [&json, &json["fields"], &json["schema"]["fields"]].into_iter().find_map(Value::as_array)?;
    let columns = fields.iter().map(|field| {
        let (name, definition) = json_column(field, 0)?;
        Ok(Column::defined(format!("the field {name}"), name.to_owned(), &tokens(&definition)))
    });
    let columns = columns.collect::<Result<_, String>>();
    // Other tools, such as Spark, write `nullable` for the mode, and do not mean the types of BigQuery.
    let dialect = fields.iter().all(|field| field.get("nullable").is_none()).then_some(Dialect::BigQuery);
    Some(columns.map(|columns| Description { columns, dialect, ..Description::default() }))
}

/// Converts a `field` of a `BigQuery` schema in JSON to its name and its SQL definition, such as `STRING not null`.
fn json_column(field: &Value, depth: usize) -> Result<(&str, String), String> {
    let named = if depth <= MAX_SAMPLE_DEPTH { field["name"].as_str().zip(field["type"].as_str()) } else { None };
    let (name, kind) =
        named.ok_or("a description in JSON must be a schema of BigQuery: fields with name, type and mode")?;

    let kind = match field["fields"].as_array() {
        Some(fields) => {
            let inner =
                fields.iter().map(|field| json_column(field, depth + 1).map(|(name, of)| format!("`{name}` {of}")));
            format!("struct<{}>", inner.collect::<Result<Vec<_>, _>>()?.join(","))
        }
        None => with_digits(kind, field),
    };

    let without_mode = match &field["nullable"] {
        Value::Null | Value::Bool(true) => "NULLABLE",
        Value::Bool(false) => "REQUIRED",
        other => return Err(format!("the field {name}: nullable is true or false, not {other}")),
    };
    match field["mode"].as_str().unwrap_or(without_mode).to_uppercase().as_str() {
        "REPEATED" => Ok((name, format!("array<{kind}> not null"))),
        "REQUIRED" => Ok((name, format!("{kind} not null"))),
        "NULLABLE" => Ok((name, kind)),
        other => Err(format!("the field {name} has the unknown mode {other:?}")),
    }
}
