//! Serializes a `SchemaReport` as JSON, alone or as a part of a step of `push`.

use super::{Finding, SchemaReport, SchemaResult};
use registrar_explain::{Suggestions, UpgradeOrder};
use registrar_model::Level;
use serde::{Serialize, Serializer};

#[derive(Serialize)]
struct ReportJson<'a> {
    source: &'a str,
    verdict: SchemaResult,
    level: Option<&'a str>,
    upgrade: Option<UpgradeOrder>,
    #[serde(flatten)]
    findings: FindingsJson<'a>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    affected: &'a [String],
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct FindingsJson<'a> {
    findings: &'a [Finding],
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<&'a Finding>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    accepted_findings: &'a [Finding],
    #[serde(flatten)]
    advice: &'a Suggestions,
}

impl SchemaReport {
    /// Returns the findings, warnings and advice as JSON shows them. A warning that only a digest in an `accept` entry
    /// approves is also listed in `warnings`, where scripts from before `acceptedFindings` look for it.
    fn findings_json(&self) -> FindingsJson<'_> {
        let approved = self.accepted.iter().filter(|finding| finding.is_warning && finding.is_approved_by_texts);
        let warnings = approved.chain(&self.warnings).collect();
        FindingsJson { findings: &self.findings, warnings, accepted_findings: &self.accepted, advice: &self.advice }
    }

    pub(crate) fn serialize_findings<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.findings_json().serialize(serializer)
    }
}

impl Serialize for SchemaReport {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { ref source, verdict, level, upgrade, ref affected, .. } = *self;
        let level = level.map(Level::name);
        ReportJson { source, verdict, level, upgrade, findings: self.findings_json(), affected }.serialize(serializer)
    }
}
