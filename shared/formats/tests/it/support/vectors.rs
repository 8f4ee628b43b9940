//! Test helpers that run a check on each row of a file of test vectors, and read the rows' members.

use registrar_formats::NamedText;
use serde_json::Value;

use super::vector_files::exceptions;

/// Checks every row, prints the counts, and fails if one is not equal or an excepted one is.
pub(crate) fn check_all(file: &str, rows: &[Value], check: impl Fn(&Value) -> Result<(), String>) {
    let mut excepted = exceptions(file);
    let (mut run, mut equal, mut left_out) = (0, 0, 0);
    let mut failures = Vec::new();
    for row in rows {
        let id = text(row, "id");
        let outcome = check(row);
        if excepted.remove(id).is_some() {
            left_out += 1;
            if outcome.is_ok() {
                failures.push(format!("{id}: excepted, but equal"));
            }
            continue;
        }
        run += 1;
        match outcome {
            Ok(()) => equal += 1,
            Err(difference) => failures.push(format!("{id}: {difference}")),
        }
    }
    println!("{file}: run {run} equal {equal} excepted {left_out} of {}", rows.len());
    failures.extend(excepted.keys().map(|id| format!("{id}: excepted, but there is no such row")));
    assert!(failures.is_empty(), "{} of {file} differ:\n{}", failures.len(), failures.join("\n"));
}

/// The text of a member that must be there.
pub(crate) fn text<'a>(row: &'a Value, key: &str) -> &'a str {
    row[key].as_str().unwrap_or_else(|| panic!("no {key} in {row}"))
}

/// The items of a member that may be missing.
pub(crate) fn items<'a>(row: &'a Value, key: &str) -> &'a [Value] {
    row[key].as_array().map(Vec::as_slice).unwrap_or_default()
}

/// The strings of a member that may be missing.
pub(crate) fn strings(row: &Value, key: &str) -> Vec<String> {
    items(row, key).iter().map(|item| item.as_str().unwrap().to_owned()).collect()
}

/// The referenced schemas that a member lists.
pub(crate) fn references(row: &Value, key: &str) -> Vec<NamedText> {
    items(row, key)
        .iter()
        .map(|one| NamedText { name: text(one, "name").to_owned(), text: text(one, "schema").to_owned() })
        .collect()
}

/// The texts in order, for lists whose order says nothing.
pub(crate) fn sorted(list: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut list: Vec<String> = list.into_iter().collect();
    list.sort();
    list
}
