//! Prints the reports of schema checks in the chosen format, and sets the exit status.

use crate::failure::{Exit, Failure};
use crate::output::{Output, allows_colours, write_unescaped};
use crate::terminal::Terminal;
use clap::{Args, ColorChoice, ValueEnum};
use registrar_schema_files::Annotation;
use registrar_schema_files::review::annotation;
use registrar_schema_files::review::{SchemaReport, SchemaResult, Style};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::IsTerminal;

/// The most unchanged files that a report lists. More would bury the changed ones, so its last line only counts them.
const LISTED_UNCHANGED: usize = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum ReportFormat {
    Text,
    Github,
}

#[derive(Debug, Args)]
pub(crate) struct ReportFlags {
    /// Output format; github prints findings as GitHub Actions annotations
    #[arg(long, default_value = "text", conflicts_with = "output")]
    format: ReportFormat,
    #[arg(long, value_name = "WHEN", default_value = "auto")]
    #[arg(help = "When to use colours; auto uses them on a terminal unless NO_COLOR is set")]
    color: ColorChoice,
    /// Print only findings and warnings
    #[arg(long, short)]
    pub(crate) quiet: bool,
    /// Print every finding in full, and all remedies in place of the safest one
    #[arg(long, conflicts_with = "quiet")]
    verbose: bool,
}

pub(crate) fn is_coloured(choice: ColorChoice) -> bool {
    match choice {
        ColorChoice::Auto => std::io::stdout().is_terminal() && allows_colours(),
        choice => choice == ColorChoice::Always,
    }
}

/// Returns the style for a schema's report that another command, such as `validate`, prints within its own result. It
/// never has colours.
pub(crate) fn style_within(output: Output) -> Style {
    if output.is_for_person() { Style::Terminal { is_coloured: false } } else { Style::Plain }
}

/// Returns the line that counts the reports by verdict, such as `85 schemas: 1 compatible, 84 unchanged`.
fn total(reports: &[SchemaReport]) -> String {
    let mut counts = BTreeMap::<&str, usize>::new();
    for report in reports {
        *counts.entry(if report.is_unaffected() { "unchanged" } else { report.verdict.into() }).or_default() += 1;
    }
    let counts: Vec<_> = counts.iter().map(|(verdict, count)| format!("{count} {verdict}")).collect();
    format!("{} schemas: {}", reports.len(), counts.join(", "))
}

/// Prints lines that are safe for a terminal already, and keeps their colours.
pub(crate) fn print_lines(lines: impl IntoIterator<Item = String>) -> Result<(), Failure> {
    let text: String = lines.into_iter().map(|line| line + "\n").collect();
    write_unescaped(text.as_bytes())
}

impl ReportFlags {
    /// With `--format github`, prints warnings as annotations, since nobody opens the log of a job that has passed.
    pub(crate) fn annotate(&self, warnings: &[Annotation], output: Output) -> Result<(), Failure> {
        if self.style() != Style::Github || matches!(output, Output::Json) {
            return Ok(());
        }
        print_lines(warnings.iter().map(|one| annotation("warning", &one.file, one.line, one.kind, &one.message)))
    }

    pub(crate) fn style(&self) -> Style {
        match self.format {
            ReportFormat::Github => Style::Github,
            ReportFormat::Text if std::io::stdout().is_terminal() => {
                Style::Terminal { is_coloured: is_coloured(self.color) }
            }
            ReportFormat::Text if is_coloured(self.color) => Style::Coloured,
            ReportFormat::Text => Style::Plain,
        }
    }

    pub(crate) fn reporter(&self) -> &'static Terminal {
        if self.quiet {
            &Terminal::Quiet
        } else if self.verbose {
            &Terminal::Verbose
        } else {
            &Terminal::Normal
        }
    }

    /// Prints the reports of the checked schemas, and fails with the exit status 3 if any of them has a problem that is
    /// more than a warning.
    pub(crate) fn conclude(&self, reports: &[SchemaReport], output: Output) -> Result<(), Failure> {
        let shown = reports.iter().filter(|report| !self.quiet || report.all_findings().next().is_some());
        let lists_unchanged =
            self.verbose || reports.iter().filter(|report| report.is_unaffected()).count() <= LISTED_UNCHANGED;
        match output {
            Output::Json => output.show(&shown.map(|report| json!(report)).collect::<Value>(), "")?,
            Output::Table if reports.len() > 1 => {
                // A break in a shared file would otherwise be lost among the lines of its importers.
                let shown = shown.filter(|report| lists_unchanged || !report.is_unaffected());
                let (causes, others): (Vec<_>, Vec<_>) = shown.partition(|report| report.explains_others());
                let lines = causes.into_iter().chain(others).flat_map(|report| report.lines_among_many(self.style()));
                print_lines(lines.chain((!self.quiet).then(|| total(reports))))?;
            }
            Output::Table => print_lines(shown.flat_map(|report| report.lines(self.style())))?,
        }
        let has_more = !self.verbose
            && matches!(output, Output::Table)
            && reports
                .iter()
                .any(|report| report.verdict == SchemaResult::Incompatible && !report.advice.ways_out.is_empty());
        let hint = if has_more { "; --verbose shows all remedies" } else { "" };
        match reports.iter().filter(|report| !report.findings.is_empty()).count() {
            0 => Ok(()),
            failed => Err(Exit::Finding.because(format!("schemas with findings: {failed} of {}{hint}", reports.len()))),
        }
    }
}
