//! Splits a text table into rows and cells. It reads CSV, and query results as database clients print them.

use csv::{ReaderBuilder, Trim};

/// How many lines at the start of a text are searched for a table's headings. Titles, prompts and echoed queries may
/// stand above them.
const MAX_TITLE_LINES: usize = 50;
const BARS: [char; 4] = ['|', '│', '║', '┃'];

/// The headings and rows of a text table, read from CSV or from the output of a database client.
pub struct Grid {
    /// The headings of the table's columns.
    pub headings: Vec<String>,
    /// The table's rows, without the headings. Empty rows and comments in CSV are left out.
    pub rows: Vec<Row>,
    /// Whether the table was read as CSV with commas, so that an unquoted `decimal(10,2)` was split into two cells.
    pub(super) has_commas: bool,
}

/// One row of a text table, such as CSV, with the number of its line.
pub struct Row {
    /// The number of the input line on which the row begins.
    pub line: usize,
    /// The text of each cell in the row, without surrounding white space.
    pub cells: Vec<String>,
}

/// Reads a table, as CSV or as a database client prints it. It starts at the first line whose cells `are_headings`
/// accepts. Returns `None` if there is no such line among the first 50.
pub fn with_headings(text: &str, are_headings: fn(&[String]) -> bool) -> Option<Result<Grid, String>> {
    if let Some(grid) = expanded(text).filter(|grid| are_headings(&grid.headings)) {
        return Some(Ok(grid));
    }
    let lines: Vec<&str> = text.lines().collect();
    for (index, line) in lines.iter().enumerate().take(MAX_TITLE_LINES) {
        let below = &lines[index + 1..];
        for delimiter in [b'\t', b',', b';'] {
            let first = read_csv(line, delimiter, 0).ok().and_then(|mut rows| rows.pop());
            let is_sql = || delimiter == b',' && creates_table(&lines[..=index].join("\n"));
            if let Some(Row { cells: headings, .. }) = first.filter(|row| are_headings(&row.cells) && !is_sql()) {
                let rows = read_csv(&below.join("\n"), delimiter, index + 1);
                return Some(rows.map(|rows| Grid { headings, rows, has_commas: delimiter == b',' }));
            }
        }
        let cutter = ColumnSplitter::of(line, below.first().copied().unwrap_or_default());
        let headings = cutter.cells(line);
        if are_headings(&headings) {
            return Some(cutter.rows(below, index + 2).map(|rows| Grid { headings, rows, has_commas: false }));
        }
    }
    None
}

/// Whether `text` has a `CREATE TABLE` statement. After one, a list such as `(id, name, type, size)` is part of the
/// SQL, and must not be taken for the headings of CSV.
fn creates_table(text: &str) -> bool {
    text.contains('(') && super::ddl::read(text).is_some()
}

/// Reads CSV that has no line of headings, and gives it these `headings`. The delimiter is the first tab, comma,
/// semicolon or bar in the text, since the column name in the first cell contains none of them.
pub(super) fn without_headings(text: &str, headings: &[&str]) -> Result<Grid, String> {
    let delimiter = text.bytes().find(|byte| b"\t,;|".contains(byte)).unwrap_or(b',');
    let headings = headings.iter().map(|&heading| heading.to_owned()).collect();
    let rows = read_csv(text, delimiter, 0)?;
    Ok(Grid { headings, rows, has_commas: delimiter == b',' })
}

/// Reads CSV with this `delimiter`, without empty rows, comments, Markdown fences and lines such as `(10 rows)`.
/// `lines_above` is the number of lines before `text` in its file.
fn read_csv(text: &str, delimiter: u8, lines_above: usize) -> Result<Vec<Row>, String> {
    let text = &*without_spaces_before_quotes(text, delimiter.into());
    let reader = ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .trim(Trim::All)
        .from_reader(text.as_bytes());

    let mut rows = Vec::new();
    for record in reader.into_records() {
        let record = record.map_err(|error| error.to_string())?;
        let line = record.position().map_or(Ok(1), |place| usize::try_from(place.line())).unwrap_or_default();
        let cells: Vec<String> = record.iter().map(str::to_owned).collect();

        // The CSV reader accepts a quote that is never closed, so check each cell of several lines against the text.
        let row_offset = record.position().and_then(|place| usize::try_from(place.byte()).ok());
        let text_from_row = row_offset.and_then(|row_offset| text.get(row_offset..)).unwrap_or(text);
        if cells.iter().any(|cell| cell.contains('\n') && !is_quoted_in(text_from_row, cell)) {
            return Err(format!(
                "line {}: a cell begins with a quote and does not end with one, so it takes in the rows below",
                lines_above + line
            ));
        }

        if is_data_row(&cells) {
            rows.push(Row { line: lines_above + line, cells });
        }
    }
    Ok(rows)
}

fn is_data_row(cells: &[String]) -> bool {
    let has_content = cells.iter().any(|cell| !cell.is_empty());
    has_content && !is_comment(cells) && !cells[0].starts_with("```") && !is_count(&cells[0])
}

/// Removes the blanks before a cell's opening quote. The CSV reader takes a quote for text unless it begins the cell.
fn without_spaces_before_quotes(text: &str, delimiter: char) -> String {
    let mut out = String::with_capacity(text.len());
    let mut is_quoted = false;
    for letter in text.chars() {
        if letter == '"' {
            let before = out.trim_end_matches(|blank| matches!(blank, ' ' | '\t') && blank != delimiter);
            let begins_cell = !is_quoted && (before.is_empty() || before.ends_with([delimiter, '\n']));
            if begins_cell {
                out.truncate(before.len());
            }
            is_quoted = begins_cell || (!is_quoted && out.ends_with('"'));
        }
        out.push(letter);
    }
    out
}

/// Whether the CSV text `written` contains `cell` properly quoted: with its own quotes doubled, and a closing quote
/// after it. The CSV reader checks neither.
fn is_quoted_in(written: &str, cell: &str) -> bool {
    written.split_once(&cell.replace('"', "\"\"")).is_some_and(|(_, after)| after.trim_start().starts_with('"'))
}

/// Whether a CSV row is a comment, which begins with `#`. If the first cell is just `#` and other cells are filled, the
/// row is no comment, since that is the heading of a column of row numbers.
fn is_comment(cells: &[String]) -> bool {
    cells[0].starts_with('#') && (cells[0] != "#" || cells[1..].iter().all(String::is_empty))
}

/// Whether `line` is the row count that a database client prints below a result, such as `(10 rows)` or
/// `10 rows in set`.
fn is_count(line: &str) -> bool {
    let mut words = line.trim_start_matches('(').split(' ');
    words.next().is_some_and(|count| count.parse::<u64>().is_ok())
        && words.next().is_some_and(|word| word.to_lowercase().starts_with("row"))
}

fn is_rule(line: &str) -> bool {
    line.contains(['-', '─', '═', '━', '='])
        && line.chars().all(|mark| "-+|=: ".contains(mark) || ('─'..='╿').contains(&mark))
}

/// Splits the lines of an aligned text table into cells, at the positions where its line of headings is divided.
/// Splitting at each `|` would be wrong, since a cell may contain one.
struct ColumnSplitter {
    /// The positions in a line, counted in characters, at which one cell ends and the next begins.
    cuts: Vec<usize>,
    has_bars: bool,
}

impl ColumnSplitter {
    fn of(headings: &str, next: &str) -> Self {
        let has_bars = headings.contains(BARS);
        let cuts = if has_bars {
            headings.chars().enumerate().filter(|(_, mark)| BARS.contains(mark)).map(|(at, _)| at).collect()
        } else if is_rule(next) {
            let rule: Vec<char> = next.chars().collect();
            rule.windows(2).enumerate().filter(|(_, pair)| pair[0] == ' ' && pair[1] != ' ').map(|(at, _)| at).collect()
        } else {
            Vec::new()
        };
        Self { cuts, has_bars }
    }

    fn cells(&self, line: &str) -> Vec<String> {
        let letters: Vec<char> = line.chars().collect();
        let is_aligned = self.cuts.iter().all(|&at| letters.get(at).is_some_and(|mark| BARS.contains(mark)));
        if self.has_bars && !is_aligned {
            return line.split(BARS).map(|cell| cell.trim().to_owned()).collect();
        }
        let mut start = 0;
        let cell = |end: usize| {
            let letters = letters.iter().take(end).skip(std::mem::replace(&mut start, end + 1));
            letters.collect::<String>().trim().to_owned()
        };
        self.cuts.iter().copied().chain([letters.len()]).map(cell).collect()
    }

    /// Splits the lines below the headings into rows of cells, up to the first line that is no row, such as `Indexes:`.
    fn rows(&self, lines: &[&str], first_line: usize) -> Result<Vec<Row>, String> {
        let is_row = |line: &str| if self.has_bars { line.contains(BARS) } else { !line.is_empty() && !is_count(line) };
        let mut lines = lines
            .iter()
            .zip(first_line..)
            .filter(|(line, _)| !is_rule(line) && (!self.has_bars || !line.trim().is_empty()));
        let rows = lines
            .by_ref()
            .take_while(|(line, _)| is_row(line))
            .map(|(text, line)| Row { line, cells: self.cells(text) });
        let rows = rows.collect();
        match lines.find(|(line, _)| {
            self.has_bars && !line.starts_with("    ") && line.matches(BARS).count() == self.cuts.len()
        }) {
            Some((_, line)) => Err(format!(
                "line {line}: more rows follow the end of the table; describe one table, without line wrapping"
            )),
            None => Ok(rows),
        }
    }
}

/// Reads a query result that is printed vertically, with a heading and its value on each line, as by `\x` of `psql` and
/// `\G` of `mysql`. Returns `None` if `text` has no record in that form.
fn expanded(text: &str) -> Option<Grid> {
    let mut grid = Grid { headings: Vec::new(), rows: Vec::new(), has_commas: false };
    for (text, line) in text.lines().zip(1..) {
        if text.starts_with("-[ RECORD ") || (text.starts_with("****") && text.contains(". row ")) {
            grid.rows.push(Row { line, cells: Vec::new() });
        } else if let Some((heading, cell)) =
            text.split_once(['|', ':']).filter(|(heading, _)| !heading.trim().is_empty())
        {
            let is_first = grid.rows.len() == 1;
            let Some(row) = grid.rows.last_mut() else { continue };
            grid.headings.extend(is_first.then(|| heading.trim().to_owned()));
            if grid.headings.get(row.cells.len()).is_some_and(|expected| expected == heading.trim()) {
                row.cells.push(cell.trim().to_owned());
            }
        }
    }
    (!grid.rows.is_empty()).then_some(grid)
}
