//! What `check` and `lint` found, for people, for scripts and for GitHub.

use crate::failure::{Exit, Failure};
use crate::output::{Output, lines};
use clap::ValueEnum;
use serde::Serialize;
use serde_json::json;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReportFormat {
    Text,
    Github,
}

#[derive(Default, Serialize)]
pub(crate) struct SchemaReport {
    pub(crate) source: String,
    pub(crate) verdict: &'static str,
    pub(crate) level: Option<&'static str>,
    pub(crate) upgrade: Option<UpgradeOrder>,
    pub(crate) findings: Vec<Finding>,
}

#[derive(Default, Serialize)]
pub(crate) struct Finding {
    pub(crate) kind: &'static str,
    pub(crate) path: Option<String>,
    pub(crate) field: Option<String>,
    pub(crate) against: Option<String>,
    pub(crate) direction: Option<&'static str>,
    pub(crate) message: String,
    pub(crate) remedy: Option<String>,
}

#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum UpgradeOrder {
    Any,
    ConsumersFirst,
    ProducersFirst,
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

impl Finding {
    fn lines(&self) -> Vec<String> {
        let parts = [
            Some(self.kind.to_owned()),
            self.path.as_ref().map(|path| format!(" at {path}")),
            self.field.as_ref().map(|field| format!(" ({field})")),
            self.against.as_ref().map(|old| format!(", against {old}")),
            self.direction.map(|direction| format!(", {direction}")),
        ];
        let details = std::iter::once(&self.message).chain(&self.remedy).map(|line| format!("  {line}"));
        std::iter::once(parts.into_iter().flatten().collect()).chain(details).collect()
    }
}

impl SchemaReport {
    pub(crate) fn invalid(source: &str, why: &impl ToString) -> Self {
        let findings = vec![Finding { kind: "INVALID_SCHEMA", message: why.to_string(), ..Finding::default() }];
        Self { source: source.to_owned(), verdict: "invalid", findings, ..Self::default() }
    }

    fn lines(&self, format: ReportFormat) -> Vec<String> {
        let level = self.level.map(|level| format!(" ({level})")).unwrap_or_default();
        // GitHub would obey the name of a file that starts with `::`.
        let start = if format == ReportFormat::Github { "checked " } else { "" };
        let mut all = vec![format!("{start}{}: {}{level}", self.source, self.verdict)];
        for finding in &self.findings {
            match format {
                ReportFormat::Text => all.extend(finding.lines().iter().map(|line| format!("  {line}"))),
                ReportFormat::Github => all.push(self.annotation(finding)),
            }
        }
        all.extend(self.upgrade.map(|order| format!("  {}", order.sentence())));
        all
    }

    fn annotation(&self, finding: &Finding) -> String {
        let escaped = |text: &str| text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
        let file = escaped(self.source.trim_start_matches("./")).replace(':', "%3A").replace(',', "%2C");
        format!("::error file={file},title={}::{}", finding.kind, escaped(&finding.lines().join("\n")))
    }
}

/// Prints the reports, and fails if one has a finding.
pub(crate) fn conclude(reports: &[SchemaReport], format: ReportFormat, output: Output) -> Result<(), Failure> {
    output.show(&json!(reports), &lines(reports.iter().flat_map(|report| report.lines(format))))?;
    match reports.iter().filter(|report| !report.findings.is_empty()).count() {
        0 => Ok(()),
        failed => Err(Exit::Finding.because(format!("schemas with findings: {failed} of {}", reports.len()))),
    }
}
