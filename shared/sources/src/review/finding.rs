//! One finding or warning, for people, for scripts and for GitHub.

use crate::text::SourceFile;
use registrar_client::Reporter;
use registrar_explain::{Advised, Explanation};
use registrar_formats::review::Site;
use registrar_text::{printable_line, shorten};
use serde::Serialize;
use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;

/// The characters of a source line that are shown. A generated schema is often one line.
const MAX_EXCERPT: usize = 160;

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

/// One reason why a schema fails, or loses values.
#[derive(Default, Serialize)]
pub struct Finding {
    /// The kind of the difference or loss, or the lint rule.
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
    /// The cause in plain words, with an example.
    #[serde(flatten)]
    pub explanation: Option<Explanation>,
    /// The other schemas that have this cause. Only one of their findings lists them.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub reaches: BTreeSet<String>,
    /// The further comparisons of this schema that have found it.
    #[serde(skip)]
    pub also: BTreeSet<String>,
    /// Whether the text of another finding stands for it.
    #[serde(skip)]
    pub is_repeat: bool,
}

/// A line of a file.
#[derive(Clone, Serialize)]
pub struct Place {
    file: String,
    pub(super) line: usize,
    #[serde(skip)]
    pub(super) excerpt: String,
    #[serde(skip)]
    path: PathBuf,
}

impl Place {
    pub(super) fn new(file: &SourceFile, line: usize, text: &str) -> Self {
        let excerpt = shorten(text.trim(), MAX_EXCERPT).replace('\t', " ");
        Self { file: file.label.clone(), line, excerpt, path: file.path.clone() }
    }
}

impl Finding {
    pub(crate) fn new(kind: &'static str, message: impl Into<String>) -> Self {
        Self { kind, message: message.into(), ..Self::default() }
    }

    pub(super) fn explained(explanation: Explanation) -> Self {
        let Explanation { cause, direction, .. } = &explanation;
        let ((reader, writer), difference) = (direction.arrange("new", "old"), cause.difference.as_ref());
        Self {
            kind: cause.kind,
            path: difference.map(|one| one.path.clone()),
            field: cause.field.clone(),
            message: difference.map_or_else(|| cause.sentence.clone(), |one| one.description(reader, writer)),

            explanation: Some(explanation),
            ..Self::default()
        }
    }

    /// Returns `None` if only the path tells where it is.
    pub(super) fn site(&self) -> Option<&Site> {
        Some(&self.explanation.as_ref()?.cause.site).filter(|site| **site != Site::default())
    }

    fn is_warning(&self) -> bool {
        self.explanation.as_ref().is_some_and(|one| one.cause.difference.is_none())
    }

    /// What the findings of one cause share. A definition of JSON Schema has another sentence at each use.
    fn identity(&self, source: &str) -> Option<(PathBuf, String, bool)> {
        let cause = &self.explanation.as_ref()?.cause;
        let what = if cause.site.owner.starts_with('#') { &cause.site.owner } else { &cause.sentence };
        Some((
            self.place.as_ref().map_or_else(|| source.into(), |place| place.path.clone()),
            what.clone(),
            self.is_warning(),
        ))
    }

    fn comparison(&self) -> String {
        let parts = [
            self.against.as_ref().map(|old| format!(", against {old}")),
            self.direction.map(|direction| format!(", {direction}")),
        ];
        parts.into_iter().flatten().collect()
    }

    fn head(&self, text: &str) -> String {
        format!("{}{text}", if self.is_warning() { "warning: " } else { "" })
    }

    /// The kind, the path and the comparison.
    fn code(&self) -> String {
        let parts = [
            Some(self.kind.to_owned()),
            self.path.as_ref().map(|path| format!(" at {path}")),
            self.field.as_ref().map(|field| format!(" ({field})")),
            Some(self.comparison()),
        ];
        parts.into_iter().flatten().chain(self.also.iter().map(|more| more.replacen(',', "; also", 1))).collect()
    }

    fn details(&self) -> Vec<String> {
        let mut all = self.explanation.as_ref().map_or_else(|| vec![self.message.clone()], Explanation::lines);
        all.extend(self.remedy.clone());
        if !self.reaches.is_empty() {
            all.push(format!("It also reaches {}.", Vec::from_iter(self.reaches.clone()).join(", ")));
        }
        all
    }

    fn lines(&self, mut details: Vec<String>, style: Style) -> Vec<String> {
        let head = if style.is_for_person() {
            details.push(self.code());
            // Only the sentence of an explanation names its field.
            let place = self.path.as_ref().filter(|_| self.explanation.is_none()).map(|path| format!("{path}: "));
            self.head(&(place.unwrap_or_default() + &details.remove(0)))
        } else {
            self.head(&self.code())
        };
        let mut all = vec![format!("  {}", style.paint(if self.is_warning() { YELLOW } else { RED }, &head))];
        all.extend(self.place.as_ref().map(|Place { file, line, excerpt, .. }| {
            format!("    {} {}", style.paint(CYAN, &format!("{file}:{line}:")), printable_line(excerpt))
        }));
        all.extend(details.iter().map(|line| format!("    {}", printable_line(&line.replace('\n', " ")))));
        all
    }

    fn annotation(&self, source: &str, details: &[String]) -> String {
        let escaped = |text: &str| text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
        let file = self.place.as_ref().map_or(source, |place| &place.file);
        let file = escaped(file.trim_start_matches("./")).replace(':', "%3A").replace(',', "%2C");
        let line = self.place.as_ref().map(|place| format!(",line={}", place.line)).unwrap_or_default();
        let text = details.iter().fold(self.head(&self.code()), |text, detail| format!("{text}\n  {detail}"));
        let severity = if self.is_warning() { "warning" } else { "error" };
        printable_line(&format!("::{severity} file={file}{line},title={}::{}", self.kind, escaped(&text))).into_owned()
    }
}

/// Returns the lines that stand below the name of the schema `source`, which are none if all its causes are shown elsewhere.
pub(crate) fn explained_lines<'a>(
    source: &str,
    findings: impl Iterator<Item = &'a Finding>,
    advice: &Advised,
    style: Style,
) -> Vec<String> {
    let (mut all, mut advice) = (Vec::new(), advice.lines());
    for finding in findings.filter(|one| !one.is_repeat) {
        let mut details = finding.details();
        if style == Style::Github {
            details.append(&mut advice);
            all.push(finding.annotation(source, &details));
        } else {
            all.extend(finding.lines(details, style));
        }
    }
    if !all.is_empty() {
        all.extend(advice.iter().map(|line| format!("  {}", printable_line(&line.replace('\t', "    ")))));
    }
    all
}

/// Leaves one finding of each cause to be printed, if possible that of the changed file. Each comes with the label of its schema.
pub(crate) fn merge_causes<'a>(findings: impl Iterator<Item = (&'a str, &'a mut Finding)>) {
    let mut causes = HashMap::<_, Vec<_>>::new();
    for (source, finding) in findings {
        if let Some(identity) = finding.identity(source) {
            causes.entry(identity).or_default().push((source, finding));
        }
    }
    for mut group in causes.into_values() {
        group.sort_by_key(|(_, one)| {
            (
                one.is_repeat,
                one.explanation.as_ref().map(|own| (own.cause.site.reference.is_some(), own.example.is_none())),
            )
        });
        let Some(((own, first), others)) = group.split_first_mut() else { continue };
        for (source, other) in others {
            other.is_repeat = true;
            if source != own {
                first.reaches.insert((*source).to_owned());
            } else if other.comparison() != first.comparison() {
                first.also.insert(other.comparison());
            }
        }
    }
}
