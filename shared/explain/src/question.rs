//! A check that asks for advice, and the settings under which its schema would pass as it is.

use crate::advice::{Advice, Advised};
use crate::explanation::Version;
use crate::rename::Rename;
use crate::trial::Trial;
use registrar_access::Action;
use registrar_formats::{Policy, ProtobufRules, SchemaType};
use registrar_model::Level;
use registrar_text::Command;

/// A check of one schema.
pub struct Question<'a> {
    /// The new version.
    pub new: &'a Version,
    /// Its text.
    pub text: &'a str,
    /// Whether the user has written that text, and not IDL or YAML.
    pub is_as_written: bool,
    /// All versions that the level regards, the newest first.
    pub earlier: &'a [Version],
    /// The level.
    pub level: Level,
    /// The policy for JSON Schema.
    pub policy: Policy,
    /// The rules for Protobuf.
    pub protobuf: ProtobufRules,
    /// The renames that the user has named.
    pub renames: &'a [Rename],
    /// What the user can change besides the schema.
    pub situation: &'a Situation,
}

/// Where the settings of a check come from.
#[derive(Clone, Debug)]
pub struct Situation {
    /// Where the level is changed.
    pub level: SettingPlace,
    /// Where the policy is changed.
    pub policy: SettingPlace,
    /// The subject. `None` for a check without a registry.
    pub subject: Option<String>,
    /// The file, or a placeholder.
    pub file: String,
    /// The user's [`SOURCE_FLAGS`](crate::SOURCE_FLAGS).
    pub flags: Vec<String>,
}

/// The place that decides a setting. A change anywhere else would have no effect, or be undone.
#[derive(Clone, Debug)]
pub enum SettingPlace {
    /// The configuration of this subject.
    Subject(String),
    /// The flags of the command.
    Flag,
    /// This `registrar.toml`, in this line if it names the setting.
    Project(String, Option<usize>),
    /// The `subject.json` beside the file.
    Manifest,
}

impl Question<'_> {
    /// Returns the edits that pass, and for a refused schema also the ways out.
    pub fn advice(&self) -> Advised {
        let mut trial = Trial::new(self);
        let ways_out = if trial.passes(self.level, self.policy) { Vec::new() } else { self.ways_out(&mut trial) };
        Advised { edits: trial.edits(), ways_out, is_cut_short: trial.is_cut_short }
    }

    /// The same for a schema that is refused for a change in an import, which no edit of its own text cures.
    pub fn advice_without_edits(&self) -> Advised {
        Advised { ways_out: self.ways_out(&mut Trial::new(self)), ..Advised::default() }
    }

    /// Returns the strictest other level under which the change passes.
    fn other_level(&self, trial: &mut Trial<'_>) -> Level {
        let levels: &[Level] = if self.level.is_transitive() {
            &[Level::Full, Level::BackwardTransitive, Level::ForwardTransitive, Level::Backward, Level::Forward]
        } else {
            &[Level::Backward, Level::Forward]
        };
        levels
            .iter()
            .copied()
            .find(|&level| level != self.level && trial.passes(level, self.policy))
            .unwrap_or(Level::None)
    }

    fn ways_out(&self, trial: &mut Trial<'_>) -> Vec<Advice> {
        let mut all = Vec::new();
        if self.new.schema.schema_type() == SchemaType::Json && trial.passes(self.level, Policy::Lenient) {
            let purpose = "It would be accepted under the policy LENIENT".to_owned();
            all.push(self.situation.policy.change(
                purpose,
                ("policy", "LENIENT"),
                ["--set", "compatibilityPolicy=LENIENT"],
                "--lenient",
            ));
        }
        let level = self.other_level(trial);
        let name = level.name();
        let caveat = if level == Level::None { ", which checks nothing" } else { "" };
        let purpose = format!("It would be accepted at the level {name}{caveat}");
        all.push(self.situation.level.change(purpose, ("level", name), ["--level", name], &format!("--level {name}")));
        if level == Level::None
            && let Situation { subject: Some(subject), file, flags, .. } = self.situation
        {
            let command = Command::new("register", &["NEW-SUBJECT", file]).flags(flags);
            all.push(Advice::run(
                "A new topic can have it under a new subject",
                command,
                Action::RegisterSchema,
                subject,
            ));
        }
        all
    }
}

impl SettingPlace {
    /// Takes a setting as `registrar.toml`, the command `config` and the command `check` spell it.
    fn change(
        &self,
        purpose: String,
        setting: (&'static str, &'static str),
        of_config: [&str; 2],
        of_check: &str,
    ) -> Advice {
        match self {
            Self::Subject(subject) => {
                Advice::run(purpose, Command::new("config", &[subject]).flags(of_config), Action::UpdateConfig, subject)
            }
            Self::Flag => Advice::Note(format!("{purpose}; check with: {of_check}")),
            Self::Project(file, line) => Advice::Set { purpose, file: file.clone(), line: *line, setting },
            Self::Manifest => Advice::Note(format!(
                "{purpose}; set that as the compatibilityLevel in the subject.json of its folder."
            )),
        }
    }
}
