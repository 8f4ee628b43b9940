//! What `check` and `lint` found, for people, for scripts and for GitHub.

use super::locate;
use crate::text::SchemaText;
use registrar_text::printable_line;
use serde::Serialize;

/// The characters of a source line that are shown. A generated schema is often one line.
const MAX_EXCERPT: usize = 160;

/// For whom a report is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Style {
    /// A file or a log.
    Plain,
    /// A terminal.
    Coloured,
    /// A workflow run, which makes annotations of the findings.
    Github,
}

/// The verdict on one schema.
#[derive(Default, Serialize)]
pub struct SchemaReport {
    /// The label of the schema.
    pub source: String,
    /// One word, such as `compatible`.
    pub verdict: &'static str,
    /// The level that it was judged by.
    pub level: Option<&'static str>,
    /// Who must be upgraded first.
    pub upgrade: Option<UpgradeOrder>,
    /// Why it fails.
    pub findings: Vec<Finding>,
}

/// One reason why a schema fails.
#[derive(Default, Serialize)]
pub struct Finding {
    /// The kind of the difference, or the lint rule.
    pub kind: &'static str,
    /// Where it is in the schema.
    pub path: Option<String>,
    /// The names on the path, for Avro.
    pub field: Option<String>,
    /// The label of the earlier version.
    pub against: Option<String>,
    /// `backward` or `forward`.
    pub direction: Option<&'static str>,
    /// What is wrong.
    pub message: String,
    /// What would be accepted.
    pub remedy: Option<String>,
    /// Where it is in a file.
    #[serde(flatten)]
    pub place: Option<Place>,
}

/// A line of a file.
#[derive(Serialize)]
pub struct Place {
    file: String,
    line: usize,
    #[serde(skip)]
    excerpt: String,
}

/// The safe order of upgrades.
#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum UpgradeOrder {
    /// Each version reads the other.
    Any,
    /// Only the new version reads the other.
    ConsumersFirst,
    /// Only the old version reads the other.
    ProducersFirst,
    /// Neither reads the other.
    None,
}

impl UpgradeOrder {
    fn sentence(self) -> &'static str {
        match self {
            Self::Any => "Upgrade consumers and producers in any order.",
            Self::ConsumersFirst => "Upgrade consumers first, then producers.",
            Self::ProducersFirst => "Upgrade producers first, then consumers once they have read all old records.",
            Self::None => "No order of upgrades is safe: change the schema, or use a new topic.",
        }
    }
}

const RED: u8 = 31;
const GREEN: u8 = 32;
const CYAN: u8 = 36;

impl Style {
    fn paint(self, colour: u8, text: &str) -> String {
        let text = printable_line(text);
        if self == Self::Coloured { format!("\x1b[{colour}m{text}\x1b[0m") } else { text.into_owned() }
    }
}

impl Finding {
    pub(crate) fn new(kind: &'static str, message: impl Into<String>) -> Self {
        Self { kind, message: message.into(), ..Self::default() }
    }

    fn head(&self) -> String {
        let parts = [
            Some(self.kind.to_owned()),
            self.path.as_ref().map(|path| format!(" at {path}")),
            self.field.as_ref().map(|field| format!(" ({field})")),
            self.against.as_ref().map(|old| format!(", against {old}")),
            self.direction.map(|direction| format!(", {direction}")),
        ];
        parts.into_iter().flatten().collect()
    }

    fn details(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.message).chain(&self.remedy)
    }

    /// Returns the lines that stand below the name of the schema `source`.
    pub(crate) fn lines(&self, source: &str, style: Style) -> Vec<String> {
        if style == Style::Github {
            return vec![self.annotation(source)];
        }
        let mut all = vec![format!("  {}", style.paint(RED, &self.head()))];
        all.extend(self.place.as_ref().map(|Place { file, line, excerpt }| {
            format!("    {} {}", style.paint(CYAN, &format!("{file}:{line}:")), printable_line(excerpt))
        }));
        all.extend(self.details().map(|line| format!("    {}", printable_line(&line.replace('\n', " ")))));
        all
    }

    fn annotation(&self, source: &str) -> String {
        let escaped = |text: &str| text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
        let file = self.place.as_ref().map_or(source, |place| &place.file);
        let file = escaped(file.trim_start_matches("./")).replace(':', "%3A").replace(',', "%2C");
        let line = self.place.as_ref().map(|place| format!(",line={}", place.line)).unwrap_or_default();
        let text = self.details().fold(self.head(), |text, detail| format!("{text}\n  {detail}"));
        printable_line(&format!("::error file={file}{line},title={}::{}", self.kind, escaped(&text))).into_owned()
    }
}

impl SchemaReport {
    /// Returns the report of a schema that no registry would take.
    pub fn invalid(schema: &SchemaText, why: &str) -> Self {
        Self::failed(&schema.label, "invalid", Finding::new("INVALID_SCHEMA", why)).located_in(schema)
    }

    pub(crate) fn failed(source: &str, verdict: &'static str, finding: Finding) -> Self {
        Self { source: source.to_owned(), verdict, findings: vec![finding], ..Self::default() }
    }

    /// Gives each finding its line, if the schema is from a file.
    #[must_use]
    pub fn located_in(mut self, schema: &SchemaText) -> Self {
        let Some(file) = schema.file.as_ref().filter(|_| !self.findings.is_empty()) else { return self };
        let source = locate::Source::new(schema, &file.text);
        for finding in &mut self.findings {
            let line = source.line_of(finding);
            let whole = file.text.lines().nth(line - 1).unwrap_or_default().trim().replace('\t', " ");
            let cut = if whole.chars().nth(MAX_EXCERPT).is_some() { "..." } else { "" };
            let excerpt = whole.chars().take(MAX_EXCERPT).chain(cut.chars()).collect();
            finding.place = Some(Place { file: file.label.clone(), line, excerpt });
        }
        self
    }

    /// Returns the report as text that is safe for a terminal.
    pub fn lines(&self, style: Style) -> Vec<String> {
        let level = self.level.map(|level| format!(" ({level})")).unwrap_or_default();
        // GitHub would obey the name of a file that starts with `::`.
        let start = if style == Style::Github { "checked " } else { "" };
        let verdict = style.paint(if self.findings.is_empty() { GREEN } else { RED }, self.verdict);
        let mut all = vec![format!("{start}{}: {verdict}{level}", printable_line(&self.source))];
        all.extend(self.findings.iter().flat_map(|finding| finding.lines(&self.source, style)));
        all.extend(self.upgrade.map(|order| format!("  {}", order.sentence())));
        all
    }
}
