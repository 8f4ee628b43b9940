//! A piece of advice as data, and the one function that prints it.

use crate::explanation::MAX_LINE_CHARS;
use crate::fix::{Fix, Objection};
use crate::registry::{Registry, visible};
use registrar_access::{Action, Grant};
use registrar_api::{ErrorCode, Explanation, Validation};
use registrar_client::{Call, calls};
use registrar_formats::review::Cause;
use registrar_model::Subject;
use registrar_text::{Command, shell_word, shorten};
use serde::Serialize;
use serde::ser::SerializeMap;

/// The flags that choose a registry. A printed command repeats them, so that it reaches the same one.
pub const REGISTRY_FLAGS: [&str; 3] = ["--url", "--profile", "--ca-file"];
/// The flags without which a printed command would read a file differently.
pub const SOURCE_FLAGS: [&str; 6] = ["--type", "--include", "-I", "--reference", "--config", "--env"];
const MAX_DIFF_LINES: usize = 200;

/// Something to do, or to know.
#[derive(Clone, Debug)]
pub enum Advice {
    /// An edit that has passed the whole check, in one sentence.
    Accepted(String),
    /// A command.
    Run {
        /// What it achieves, as the beginning of a sentence.
        purpose: String,
        /// The command.
        command: Command,
        /// The permission that it needs.
        needs: (Action, Subject),
        /// Whether the registry has said that the caller lacks the permission.
        is_denied: bool,
    },
    /// A setting of a configuration file.
    Set {
        /// What it achieves, as the beginning of a sentence.
        purpose: String,
        /// The file.
        file: String,
        /// The line that has the setting now, if any.
        line: Option<usize>,
        /// The key and its value.
        setting: (&'static str, &'static str),
    },
    /// A whole sentence.
    Note(String),
}

impl Advice {
    /// Returns a command that takes an action on a subject.
    pub fn run(purpose: impl Into<String>, command: Command, action: Action, subject: &str) -> Self {
        Self::Run { purpose: purpose.into(), command, needs: (action, Subject::parse(subject)), is_denied: false }
    }

    /// Returns the advice for people. A command ends its line, so that it can be copied.
    pub fn line(&self) -> String {
        match self {
            Self::Accepted(what) => format!("This would be accepted: {}.", shorten(what, MAX_LINE_CHARS)),
            Self::Run { purpose, command, is_denied: false, .. } => format!("{purpose}; run: {command}"),
            Self::Run { purpose, command, needs: (action, subject), .. } => {
                let grant = Grant::needed_for(*action, subject);
                format!(
                    "{purpose}; you lack the permission {}, so ask someone with the role {grant} to run: {command}",
                    action.name()
                )
            }
            Self::Set { purpose, file, line: Some(line), setting: (key, value) } => {
                format!("{purpose}; in line {line} of {file}, set: {key} = \"{value}\"")
            }
            Self::Set { purpose, file, line: None, setting: (key, value) } => {
                format!("{purpose}; at the top of {file}, add: {key} = \"{value}\"")
            }
            Self::Note(sentence) => sentence.clone(),
        }
    }
}

fn edit_lines(fix: &Fix) -> Vec<String> {
    let mut all = vec![match &fix.objection {
        None => "This edit passes, and check --fix applies it:".to_owned(),
        Some(Objection::Guess(renames)) => {
            let flags: Vec<_> =
                renames.iter().map(|one| format!("--rename {}", shell_word(&one.to_string()))).collect();
            format!(
                "This edit passes, but the rename is a guess. If it is right, check --fix {} applies it:",
                flags.join(" ")
            )
        }
        Some(other) => format!(
            "This edit passes, but check --fix does not apply it, because {}:",
            shorten(&other.to_string(), MAX_LINE_CHARS)
        ),
    }];
    all.extend(fix.shown.lines().take(MAX_DIFF_LINES).map(|line| format!("  {}", shorten(line, MAX_LINE_CHARS))));
    if fix.shown.lines().count() > MAX_DIFF_LINES {
        all.push("  ...".to_owned());
    }
    if fix.shown != fix.diff {
        all.push("Long lines are broken here; --output json has the exact diff.".to_owned());
    }
    all
}

/// Adds the caller's [`REGISTRY_FLAGS`] to each command, and marks those that the caller may not run.
pub async fn for_caller<R: Registry>(registry: &R, flags: &[String], advice: &mut [Advice]) -> Result<(), R::Error> {
    for one in advice {
        let Advice::Run { command, needs: (action, subject), is_denied, .. } = one else { continue };
        *command = command.clone().flags(flags);
        let verdict = visible(registry, calls::explain(action.name()).with("resource", &*subject)).await?;
        *is_denied = verdict
            .is_some_and(|found| !found.allowed && found.reasons.iter().all(|why| why != Explanation::REPORT_ONLY));
    }
    Ok(())
}

/// All advice on one schema.
#[derive(Clone, Debug, Default)]
pub struct Advised {
    /// The edits that pass, the best first.
    pub edits: Vec<Fix>,
    /// What lets a refused schema pass as it is.
    pub ways_out: Vec<Advice>,
    /// Whether the search for edits has ended at its limit.
    pub is_cut_short: bool,
}

impl Advised {
    /// Returns the best edit of the file that keeps the author's change.
    pub fn fix(&self) -> Option<&Fix> {
        self.edits.iter().find(|one| one.is_of_file && one.objection != Some(Objection::TakesBack))
    }

    /// Returns a sentence on what the best edit does about a cause.
    pub fn remedy(&self, cause: &Cause) -> Option<String> {
        let cures = &self.edits.first()?.cures;
        let (_, what) = cures.iter().find(|(site, _)| *site == cause.site)?;
        let others = if cures.iter().any(|(_, other)| other != what) { ", together with the other edits" } else { "" };
        Some(Advice::Accepted(format!("{what}{others}")).line())
    }

    /// Keeps the edits that the registry accepts, by its content rules too. `dry_run` is the call that validates the schema as it is.
    pub async fn confirm<R: Registry>(&mut self, registry: &R, dry_run: &Call<Validation>) -> Result<(), R::Error> {
        for fix in std::mem::take(&mut self.edits) {
            let mut call = dry_run.clone();
            call.body.get_or_insert_default()["schema"] = fix.schema.as_str().into();
            // Other registries have no dry run, and a read-only subject says nothing about the text.
            let verdict = visible(registry, call).await?;
            if verdict.is_none_or(|found| found.is_valid || found.error_code == Some(ErrorCode::Denied.number())) {
                self.edits.push(fix);
            }
        }
        Ok(())
    }

    /// The ways out matter only if no harmless edit passes.
    fn steps(&self) -> Vec<String> {
        if self.edits.first().is_some_and(|fix| fix.objection.is_none()) {
            return Vec::new();
        }
        self.ways_out.iter().map(Advice::line).collect()
    }

    /// Returns the advice for people.
    pub fn lines(&self) -> Vec<String> {
        self.fix().into_iter().flat_map(edit_lines).chain(self.alternatives()).collect()
    }

    /// Returns the lines on all but [`Advised::fix`].
    pub fn alternatives(&self) -> Vec<String> {
        let mut all: Vec<_> = self
            .edits
            .iter()
            .skip(1)
            .map(|other| Advice::Accepted(format!("in place of that, {}", other.summary())))
            .collect();
        if !self.ways_out.is_empty() && self.edits.iter().all(|one| one.objection == Some(Objection::TakesBack)) {
            all.push(Advice::Note("No edit was found that keeps this change and passes.".to_owned()));
        }
        all.iter().map(Advice::line).chain(self.steps()).collect()
    }
}

impl Serialize for Advised {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut members = serializer.serialize_map(None)?;
        if let Some(fix) = self.fix() {
            members.serialize_entry("fix", fix)?;
        }
        let others: Vec<_> = self
            .edits
            .iter()
            .filter(|one| one.is_of_file && self.fix().is_none_or(|fix| fix.schema != one.schema))
            .collect();
        if !others.is_empty() {
            members.serialize_entry("otherEdits", &others)?;
        }
        let steps = self.steps();
        if !steps.is_empty() {
            members.serialize_entry("steps", &steps)?;
        }
        members.end()
    }
}
