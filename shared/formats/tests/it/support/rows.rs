//! Reads the tables of `tests/data`: a row is a line, its first column names the rule that the row shows, the others are
//! divided by tabs. `¶` stands for a line end, a column that is `=` repeats the one before, lines with `#` are comments.

/// Runs `check` on the columns of every row and fails with all rows that do not hold.
pub(crate) fn each_row(table: &str, check: impl Fn(&[&str]) -> Result<(), String>) {
    let rows: Vec<Vec<String>> =
        rows(table).map(|line| line.split('\t').map(|column| column.replace('¶', "\n")).collect()).collect();
    let failures: Vec<String> = rows
        .iter()
        .map(|row| row.iter().map(String::as_str).collect::<Vec<_>>())
        .filter_map(|row| check(&row[1..]).err().map(|difference| format!("{}: {difference}", row[0])))
        .collect();
    assert!(!rows.is_empty());
    assert!(failures.is_empty(), "{} rows:\n{}", failures.len(), failures.join("\n"));
}

/// The lines of a table that are rows.
pub(crate) fn rows(table: &str) -> impl Iterator<Item = &str> {
    table.lines().filter(|line| !line.starts_with('#'))
}

/// A column, where `=` repeats the one before.
pub(crate) fn column<'a>(row: &[&'a str], index: usize) -> &'a str {
    match row[index] {
        "=" => column(row, index - 1),
        text => text,
    }
}

/// Fails with both texts, written as in a table, unless they are equal.
pub(crate) fn same_text(what: &str, actual: &str, expected: &str) -> Result<(), String> {
    if actual == expected {
        return Ok(());
    }
    let shown = |text: &str| text.replace('\n', "¶");
    Err(format!("{what}\n  is       {}\n  expected {}", shown(actual), shown(expected)))
}
