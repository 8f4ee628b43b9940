//! `JudgedStep`: a step of a push with the result of its checks, and the lines that report it.

use super::step::{Action, Purpose, Step};
use crate::review::{Style, explained_lines};
use registrar_explain::assess::Obstacle;
use registrar_explain::exposure::{Exposures, ForeignRules};
use registrar_explain::judge::Cleared;
use registrar_text::printable_line;
use std::ops::Deref;

/// A step whose checks are made. If it is refused, its report says why.
pub struct JudgedStep {
    pub(super) step: Step,
    /// The rules that the imported files have under their own subjects.
    pub(super) imported_rules: Vec<ForeignRules>,
    pub(super) checks: Checks,
}

/// What the checks of a step have found beside its report. A step that adds no version has the default.
#[derive(Default)]
pub(super) struct Checks {
    /// The permission to write the version, if it has passed the gate.
    pub(super) clearance: Option<Clearance>,
    /// The exposed fields that do not refuse the new version.
    pub(super) exposures: Option<Exposures>,
    /// The fields that the new version starts to encrypt.
    pub(super) newly_encrypted: Vec<String>,
    /// The warnings that the registry has returned for the dry run.
    pub(super) expected_warnings: Vec<String>,
}

/// The permission to write a version, with the reason why it is forced if it is.
pub(super) struct Clearance {
    pub(super) cleared: Cleared,
    pub(super) forcing: Option<Forcing>,
}

/// Why a version is forced past the registry's own checks.
pub(super) enum Forcing {
    /// The registry would refuse the version for `obstacle`, and an approval with this `reason` covers that.
    Approved { obstacle: Obstacle, reason: String },
    /// The file starts a new major version, which may break compatibility.
    NewMajor,
    /// A transitive level would compare the file with earlier major versions.
    WithinMajor,
}

impl Checks {
    pub(super) fn forcing(&self) -> Option<&Forcing> {
        self.clearance.as_ref()?.forcing.as_ref()
    }

    pub(super) fn is_forced(&self) -> bool {
        self.clearance.as_ref().is_some_and(|clearance| clearance.cleared.is_forced())
    }
}

impl Deref for JudgedStep {
    type Target = Step;

    fn deref(&self) -> &Step {
        &self.step
    }
}

impl JudgedStep {
    /// Returns whether the step is not forced, restores no older text, and has no equivalent version from a producer.
    pub fn is_routine(&self) -> bool {
        !self.checks.is_forced() && matches!(self.purpose, Purpose::Edit | Purpose::Inline(_))
    }

    /// Returns the step's lines in the printed plan: one for each thing that it does, followed by its findings. There
    /// are none for an unchanged file without findings or new settings.
    pub fn planned(&self, style: Style) -> Vec<String> {
        let Step { subject, file, .. } = &self.step;
        let action = self.describe_action(style);
        let settings = if self.is_change() { self.setting_names().collect() } else { Vec::new() };
        let settings = settings.into_iter().map(|setting| format!("set the {setting}"));
        let restores = self.restores().map(|version| format!("the text of version {version} becomes the latest again"));
        let accepted = match self.checks.forcing() {
            Some(Forcing::Approved { obstacle, reason }) => Some(format!("{obstacle}, and accepted: {reason}")),
            _ => None,
        };

        // GitHub would obey the name of a subject that starts with `::`.
        let prefix = if style == Style::Github { "subject " } else { "" };
        let headings = settings
            .chain(action)
            .chain(restores)
            .chain(accepted)
            .map(|line| printable_line(&format!("{prefix}{subject}: {line}")).into_owned());

        let users = self.report.affected.iter().map(|line| format!("  {}", printable_line(line)));
        headings
            .chain(explained_lines(file, self.report.all_findings(), &self.report.advice, style))
            .chain(users)
            .collect()
    }

    /// Returns the words for this step's action in the printed plan, such as "create from order.avsc". Returns `None`
    /// for an unchanged file.
    fn describe_action(&self, style: Style) -> Option<String> {
        let Step { subject, file, .. } = &self.step;
        let version = self.version().unwrap_or_default();
        let latest = self.latest().unwrap_or_default();

        let from =
            if style.is_for_person() && file.ends_with(subject) { String::new() } else { format!(" from {file}") };
        match self.action {
            Action::Create => Some(format!("create{from}")),
            Action::Update => Some(format!("update{from}{}", self.describe_purpose())),
            Action::Unchanged => None,
            Action::Older => Some(format!("{file} equals version {version}, but the latest stays {latest}")),
            Action::Refused if from.is_empty() => Some("refused".to_owned()),
            Action::Refused => Some(format!("refused: {file}")),
        }
    }

    fn describe_purpose(&self) -> &'static str {
        match (self.checks.forcing(), self.purpose) {
            (Some(Forcing::NewMajor), _) => ", as a break that its version number permits",
            (Some(Forcing::WithinMajor), _) => ", compared only within its major version",
            (_, Purpose::Inline(_)) => ", with its types inline",
            (_, Purpose::OwnSpelling(_)) => ", so that a lookup finds it",
            (_, Purpose::Edit | Purpose::Restore(_)) => "",
        }
    }
}
