//! `WrittenStep`: a step of a push with what it has written, as a line of text and as JSON.

use super::judged::{Forcing, JudgedStep};
use super::status::FoundVersion;
use super::step::Action;
use crate::review::SchemaReport;
use registrar_client::Failure;
use registrar_model::{Level, Policy};
use registrar_text::printable_line;
use serde::{Serialize, Serializer};

/// A step at the end of a push.
pub struct WrittenStep {
    pub(super) judged: JudgedStep,
    pub(super) writes: Writes,
}

/// What a step has written, and what the registry has stored of that. The default is nothing.
#[derive(Default)]
pub(super) struct Writes {
    pub(super) has_settings: bool,
    pub(super) has_version: bool,
    pub(super) read_back: ReadBack,
    /// Phrases for the parts that the registry has accepted but not stored, such as "the metadata".
    pub(super) dropped: Vec<String>,
}

/// What is known about the rules that the registry has stored for a step.
#[derive(Default)]
pub(super) enum ReadBack {
    #[default]
    NotMade,
    /// The stored version has all encryption rules of the project, and starts to encrypt these fields.
    Confirmed(Vec<String>),
    /// The stored version lacks an encryption rule.
    LacksEncryption,
    Failed(Failure),
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct StepJson<'a> {
    subject: &'a str,
    file: &'a str,
    action: Action,
    level: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    accepted: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    restores: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    permitted_break: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    skips_earlier_majors: Option<bool>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    newly_encrypted: &'a [String],
    latest: Option<u32>,
    version: Option<u32>,
    id: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    owner: Option<&'a str>,
    written: bool,
    level_written: bool,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    affected: &'a [String],
    #[serde(flatten, serialize_with = "SchemaReport::serialize_findings")]
    report: &'a SchemaReport,
}

impl Serialize for WrittenStep {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { judged: step, writes } = self;
        let forcing = step.checks.forcing();
        let json = StepJson {
            subject: &step.subject,
            file: &step.file,
            action: step.action,
            level: step.level.map(Level::name),
            policy: step.policy.map(Policy::name),
            owner: step.owner.as_deref(),
            accepted: if let Some(Forcing::Approved { reason, .. }) = forcing { Some(reason) } else { None },
            restores: step.restores(),
            permitted_break: matches!(forcing, Some(Forcing::NewMajor)).then_some(true),
            skips_earlier_majors: matches!(forcing, Some(Forcing::WithinMajor)).then_some(true),
            newly_encrypted: match &writes.read_back {
                ReadBack::Confirmed(fields) => fields,
                _ => &step.checks.newly_encrypted,
            },
            latest: step.latest(),
            version: step.version(),
            id: step.found.map(|found| found.id),
            written: writes.has_version,
            level_written: writes.has_settings,
            affected: &step.report.affected,
            report: &step.report,
        };
        json.serialize(serializer)
    }
}

impl WrittenStep {
    /// Returns whether the registry has failed to store an encryption rule of this step. No further push can mend that.
    pub fn has_dropped_encryption(&self) -> bool {
        matches!(self.writes.read_back, ReadBack::LacksEncryption)
    }

    /// Returns a line that says which settings and which version this step has written, or `None` if it has written
    /// nothing.
    pub fn line(&self) -> Option<String> {
        let Self { judged: step, writes } = self;
        let numbers = step.found.map(|FoundVersion { version, id, .. }| format!("version {version}, id {id}"));
        let version = writes.has_version.then(|| numbers.unwrap_or_else(|| "a version".to_owned()));

        let mut parts = if writes.has_settings { step.setting_names().collect() } else { Vec::new() };
        parts.extend(version);
        (!parts.is_empty())
            .then(|| printable_line(&format!("wrote {}: {}", step.subject, parts.join(", "))).into_owned())
    }
}
