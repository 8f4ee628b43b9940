//! Findings as text, for people, for logs and for GitHub.
//!
//! A finding has its cause, its line and an example. The best fix follows once for each file. Without `--verbose`, findings
//! that follow from one mistake are printed as one, and only the first few findings of a file have an example.

use super::finding::{Finding, Place};
use registrar_client::Reporter;
use registrar_explain::Advised;
use registrar_formats::review::Direction;
use registrar_text::printable_line;
use std::collections::HashMap;

/// How many findings of a file have an example.
const MAX_EXAMPLES: usize = 3;
/// How many files, fields or entries a line lists.
const MAX_LISTED: usize = 8;

pub(super) const RED: u8 = 31;
pub(super) const GREEN: u8 = 32;
const YELLOW: u8 = 33;
const CYAN: u8 = 36;

/// For whom a report is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Style {
    /// A file or a log.
    Plain,
    /// The same with colours.
    Coloured,
    /// A person. No script relies on this form, so the sentence of a finding comes before its code.
    Terminal {
        /// Whether it has colours.
        is_coloured: bool,
    },
    /// A workflow run, which makes annotations of the findings.
    Github,
}

impl Style {
    /// Returns the style of the reports that go to a reporter.
    pub fn of(reporter: &dyn Reporter) -> Self {
        if reporter.is_for_person() { Self::Terminal { is_coloured: false } } else { Self::Plain }
    }

    /// Returns whether lines that say nothing new may be left out.
    pub fn is_for_person(self) -> bool {
        matches!(self, Self::Terminal { .. })
    }

    pub(super) fn paint(self, colour: u8, text: &str) -> String {
        let text = printable_line(text);
        if matches!(self, Self::Coloured | Self::Terminal { is_coloured: true }) {
            format!("\x1b[{colour}m{text}\x1b[0m")
        } else {
            text.into_owned()
        }
    }
}

/// A finding with the lines that are printed for it.
struct Paragraph<'a> {
    finding: &'a Finding,
    sentence: String,
    details: Vec<String>,
}

impl<'a> Paragraph<'a> {
    fn new(finding: &'a Finding, has_example: bool, advice: &Advised) -> Self {
        let mut sentence = finding.message.clone();
        let mut details = Vec::new();
        if let Some(explanation) = &finding.explanation {
            sentence = explanation.sentence();
            // The line of an imported file shows that already.
            if finding.place.as_ref().is_none_or(|place| !place.is_in_import) {
                details.extend(explanation.reference_line());
            }
            if advice.is_verbose || (has_example && explanation.example.is_some()) {
                details.extend(explanation.example_lines());
            }
        }
        if advice.edits.is_empty() {
            details.extend(finding.remedy.clone());
        }
        if !finding.reaches.is_empty() {
            let files: Vec<_> = finding.reaches.iter().map(String::as_str).collect();
            details.push(format!("It also reaches {}.", list(&files, advice.is_verbose)));
        }
        Self { finding, sentence, details }
    }

    fn label(&self) -> &'static str {
        if self.finding.is_warning { "warning: " } else { "" }
    }

    /// A person needs the code for the name of a lint rule, or to see which comparison has found it.
    fn needs_code(&self) -> bool {
        let Some(explanation) = &self.finding.explanation else { return true };
        self.finding.kind != explanation.cause.kind
            || self.finding.is_against_older
            || (explanation.direction == Direction::Forward && explanation.example.is_none())
    }

    fn lines(mut self, style: Style, is_verbose: bool) -> Vec<String> {
        let finding = self.finding;
        let label = self.label();
        let colour = if finding.is_warning { YELLOW } else { RED };
        let heading = |text: &str| format!("  {}", style.paint(colour, &format!("{label}{text}")));
        if finding.hazard.is_some() && finding.is_warning && !is_verbose {
            return vec![heading(&self.sentence)];
        }
        let mut lines = Vec::new();
        if style.is_for_person() {
            if is_verbose || self.needs_code() {
                self.details.push(finding.code());
            }
            let names_its_field = finding.explanation.is_some() || finding.hazard.is_some();
            lines.push(match &finding.path {
                Some(path) if !names_its_field => heading(&format!("{path}: {}", self.sentence)),
                _ => heading(&self.sentence),
            });
        } else {
            lines.push(heading(&finding.code()));
            self.details.insert(0, self.sentence);
        }
        if let Some(Place { file, line, excerpt, .. }) = &finding.place {
            lines.push(format!("    {} {}", style.paint(CYAN, &format!("{file}:{line}:")), printable_line(excerpt)));
        }
        lines.extend(self.details.iter().map(|line| format!("    {}", printable_line(&line.replace('\n', " ")))));
        lines
    }

    fn annotation(&self, source: &str) -> String {
        let Finding { place, kind, is_warning, .. } = self.finding;
        let escape = |text: &str| text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
        let file = place.as_ref().map_or(source, |place| &place.file);
        let file = escape(file.trim_start_matches("./")).replace(':', "%3A").replace(',', "%2C");
        let line = place.as_ref().map(|place| format!(",line={}", place.line)).unwrap_or_default();
        let mut text = vec![format!("{}{}", self.label(), self.finding.code()), self.sentence.clone()];
        text.extend_from_slice(&self.details);
        let severity = if *is_warning { "warning" } else { "error" };
        printable_line(&format!("::{severity} file={file}{line},title={kind}::{}", escape(&text.join("\n  "))))
            .into_owned()
    }
}

fn list(names: &[&str], is_verbose: bool) -> String {
    if is_verbose || names.len() <= MAX_LISTED {
        return names.join(", ");
    }
    format!("{} and {} more", names[..MAX_LISTED].join(", "), names.len() - MAX_LISTED)
}

/// Returns a paragraph for each finding, or one for all that have a common cause.
fn paragraphs<'a>(findings: &[&'a Finding], advice: &Advised) -> Vec<Paragraph<'a>> {
    let mut paragraphs = Vec::new();
    // For each common cause, the position of its paragraph and the names of its fields.
    let mut groups = HashMap::<_, (usize, Vec<&str>)>::new();
    for &finding in findings {
        if !advice.is_verbose
            && let Some(cause) = finding.cause()
            && let Some(common) = advice.common_cause(cause)
        {
            // LENIENT fixes several kinds of change, and each has its own sentence.
            let kind = advice.is_fixed_by_lenient.then_some(cause.kind);
            let (position, names) = groups.entry((common, kind)).or_insert((paragraphs.len(), Vec::new()));
            let name = cause.site.member.as_deref().unwrap_or(&cause.name);
            if !names.contains(&name) {
                names.push(name);
            }
            if *position < paragraphs.len() {
                continue;
            }
        }
        paragraphs.push(Paragraph::new(finding, paragraphs.len() < MAX_EXAMPLES, advice));
    }
    for ((common, _), (position, names)) in groups {
        if names.len() > 1 {
            paragraphs[position].details.push(format!("{common} {}.", list(&names[1..], false)));
        }
    }
    paragraphs
}

fn advice_lines(findings: &[&Finding], advice: &Advised) -> Vec<String> {
    let mut lines = advice.lines();
    let entries: Vec<_> = findings.iter().flat_map(|finding| finding.accept_entries.clone()).collect();
    let shown = if advice.is_verbose { entries.len() } else { entries.len().min(MAX_LISTED) };
    if shown > 0 {
        lines.push(Advised::acceptance_line(&entries[..shown]));
    }
    if shown < entries.len() {
        lines.push(format!("{} files need an entry; --verbose prints all entries.", entries.len()));
    }
    lines.extend(advice.further_lines());
    lines
}

/// Returns the lines that stand below the name of the schema `source`, which are none if all its causes are shown elsewhere.
pub(crate) fn explained_lines<'a>(
    source: &str,
    findings: impl Iterator<Item = &'a Finding>,
    advice: &Advised,
    style: Style,
) -> Vec<String> {
    let findings: Vec<_> = findings.filter(|finding| !finding.is_repeat).collect();
    let mut paragraphs = paragraphs(&findings, advice);
    let Some(first) = paragraphs.first_mut() else { return Vec::new() };
    let advice_lines = advice_lines(&findings, advice);
    if style == Style::Github {
        first.details.extend(advice_lines);
        return paragraphs.iter().map(|paragraph| paragraph.annotation(source)).collect();
    }
    let mut lines: Vec<_> =
        paragraphs.into_iter().flat_map(|paragraph| paragraph.lines(style, advice.is_verbose)).collect();
    lines.extend(advice_lines.iter().map(|line| format!("  {}", printable_line(&line.replace('\t', "    ")))));
    lines
}
