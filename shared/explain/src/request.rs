//! `AdviceRequest`, the inputs of a compatibility check from which fixes are worked out. This file also finds the
//! settings, such as a weaker level, under which the schema would pass unchanged.

use crate::advice::{Advice, Suggestions};
use crate::explanation::{MAX_LINE_CHARS, Version};
use crate::fix::list_names;
use crate::fix_search::FixSearch;
use crate::rename::Rename;
use crate::renamed_properties::find_renamed_properties;
use registrar_access::Action;
use registrar_formats::advice::{Cause, Site};
use registrar_formats::{Policy, ProtobufRules};
use registrar_model::Level;
use registrar_text::{Command, shorten};
use std::collections::{HashMap, HashSet};

/// The inputs of one schema's compatibility check, from which edits and other advice are worked out.
pub struct AdviceRequest<'a> {
    /// The schema that is being checked.
    pub new: &'a Version,
    /// The text of the new schema, to which edits are applied.
    pub text: &'a str,
    /// Whether `text` is what the user wrote, and not a conversion from IDL or YAML.
    pub is_as_written: bool,
    /// All earlier versions that the compatibility level checks the new schema against, the newest first.
    pub earlier: &'a [Version],
    /// The compatibility level that the schema must pass.
    pub level: Level,
    /// The compatibility policy for JSON Schema, STRICT or LENIENT.
    pub policy: Policy,
    /// The rules by which Protobuf schemas are compared.
    pub protobuf: ProtobufRules,
    /// The renames that the user has confirmed with `--rename OLD=NEW`. An edit may add Avro aliases for them.
    pub renames: &'a [Rename],
    /// The incompatibilities and data losses that `accept` entries in `registrar.toml` approve. No edit should touch
    /// them.
    pub approved: &'a ApprovedCauses,
    /// Where the level and the policy are set, so that advice can say where to change them.
    pub situation: &'a SettingSources,
}

/// The incompatibilities and data losses that a project's `accept` entries approve. Each is recorded for one earlier
/// version, which is counted back from 0 for the latest.
#[derive(Default)]
pub struct ApprovedCauses(HashMap<(usize, Site), HashSet<&'static str>>);

impl ApprovedCauses {
    /// Records that `cause` is approved against the earlier version with this `age`, which is 0 for the latest.
    pub fn insert(&mut self, age: usize, cause: &Cause) {
        self.0.entry((age, cause.site.clone())).or_default().insert(cause.kind);
    }

    /// Returns whether an `accept` entry approves `cause` against the version at `age`, which is 0 for the latest.
    pub fn contains(&self, age: usize, cause: &Cause) -> bool {
        self.0.get(&(age, cause.site.clone())).is_some_and(|kinds| kinds.contains(cause.kind))
    }

    /// Returns whether an `accept` entry approves any change of the type or field at `site`, against the version at
    /// `age`, which is 0 for the latest.
    pub fn has_site(&self, age: usize, site: &Site) -> bool {
        self.0.contains_key(&(age, site.clone()))
    }
}

/// Where the compatibility level and policy of a check are set, and the arguments with which suggested commands are
/// built.
#[derive(Clone, Debug)]
pub struct SettingSources {
    /// Where the user would change the compatibility level.
    pub level: SettingPlace,
    /// Where the user would change the JSON Schema policy.
    pub policy: SettingPlace,
    /// The subject that the schema is checked against, or `None` for a check without a registry.
    pub subject: Option<String>,
    /// The schema's file as suggested commands name it, or a placeholder if there is no file.
    pub file: String,
    /// The [`SOURCE_FLAGS`](crate::SOURCE_FLAGS) that the user has given, which suggested commands repeat.
    pub flags: Vec<String>,
}

/// The place from which a check takes its compatibility level or policy. The advice names it, because a change anywhere
/// else would have no effect, or be undone.
#[derive(Clone, Debug)]
pub enum SettingPlace {
    /// The setting is changed in the registry, in the configuration of the subject with this name.
    Subject(String),
    /// The setting is changed with a command-line flag of the check, such as `--level`.
    Flag,
    /// The setting is changed in the `registrar.toml` at this path. The number is the setting's line, if the file has
    /// the setting already.
    Project(String, Option<usize>),
    /// The setting is changed in the `[[subjects]]` rule of `registrar.toml` that matches the checked file. That rule
    /// may not exist yet.
    Rule {
        /// The path of the `registrar.toml` that has the rule, or would get it.
        project: String,
        /// A pattern for the rule's `files` that matches only the checked file.
        pattern: String,
    },
    /// The setting is changed in the `subject.json` that lies beside the checked schema file.
    Manifest,
}

impl AdviceRequest<'_> {
    /// Searches for edits with which the schema passes the compatibility check, and returns them as advice. A refused
    /// schema also gets alternatives, such as another level.
    pub fn advice(&self) -> Suggestions {
        let mut search = FixSearch::new(self);
        let advice = if search.passes(self.level, self.policy) {
            self.ways_past_losses(&mut search)
        } else {
            self.ways_out(&mut search)
        };
        let keeps_approved = !self.approved.0.is_empty();
        Suggestions { edits: search.edits(), is_cut_short: search.is_cut_short, keeps_approved, ..advice }
    }

    /// Returns only the alternatives to an edit, such as another level. This is for a schema that is refused for a
    /// change in an import, which no edit of its own text fixes.
    pub fn advice_without_edits(&self) -> Suggestions {
        self.ways_out(&mut FixSearch::new(self))
    }

    /// Returns the strictest compatibility level, other than the current one, under which the unedited schema passes.
    /// It tries a transitive level only if the current one is transitive, and falls back to NONE.
    fn strictest_passing_level(&self, search: &mut FixSearch<'_>) -> Level {
        let levels: &[Level] = if self.level.is_transitive() {
            &[Level::Full, Level::BackwardTransitive, Level::ForwardTransitive, Level::Backward, Level::Forward]
        } else {
            &[Level::Backward, Level::Forward]
        };
        let is_accepted = |&level: &Level| {
            level != self.level
                && search.passes(level, self.policy)
                && search.refusing_losses(&self.new.schema, level).is_empty()
        };
        levels.iter().copied().find(is_accepted).unwrap_or(Level::None)
    }

    /// Returns the alternatives to an automatic fix of a refused schema, the safest first: keep both names of a renamed
    /// property, use the policy LENIENT, use a new subject, or change the compatibility level.
    fn ways_out(&self, search: &mut FixSearch<'_>) -> Suggestions {
        let mut ways_out = Vec::new();
        let latest = self.earlier.first();
        let renamed_properties =
            latest.map(|old| find_renamed_properties(&self.new.schema, &old.schema)).unwrap_or_default();
        if !renamed_properties.is_empty() {
            ways_out.push(advise_both_names(&renamed_properties));
        }

        // LENIENT would hide a rename. It is offered once the old property is back.
        let is_fixed_by_lenient = renamed_properties.is_empty() && search.is_fixed_by_lenient();
        if is_fixed_by_lenient {
            ways_out.push(self.use_lenient());
        }

        let level = self.strictest_passing_level(search);
        let passes_only_unchecked = level == Level::None;
        if passes_only_unchecked && let SettingSources { subject: Some(subject), file, flags, .. } = self.situation {
            let command = Command::new("register", &["NEW-SUBJECT", file]).flags(flags);
            let advice =
                Advice::run("A new topic can use this schema as it is", command, Action::RegisterSchema, subject);
            ways_out.push(Advice::Fallback { advice: Box::new(advice), is_on_request: false });
        }

        // A project lets one break pass with `accept`. NONE would end the checks of all its subjects.
        let ends_project_checks = passes_only_unchecked && matches!(self.situation.level, SettingPlace::Project(..));
        if !ends_project_checks {
            // This advice is shown only on request where it is poor: NONE checks nothing, a transitive level was
            // chosen to protect old records, and a flag changes nothing in the registry.
            let is_on_request = passes_only_unchecked
                || self.level.is_transitive()
                || matches!(self.situation.level, SettingPlace::Flag);
            ways_out.push(Advice::Fallback { advice: Box::new(self.change_level(level)), is_on_request });
        }

        Suggestions { ways_out, is_fixed_by_lenient, renamed_properties, ..Suggestions::default() }
    }

    /// Returns the policy LENIENT as the alternative for a compatible JSON Schema whose losses all need undeclared
    /// properties, as when a record matches two open branches of a `oneOf`.
    fn ways_past_losses(&self, search: &mut FixSearch<'_>) -> Suggestions {
        let is_renamed = |old: &Version| !find_renamed_properties(&self.new.schema, &old.schema).is_empty();
        let is_fixed_by_lenient = search.is_fixed_by_lenient()
            && !search.refusing_losses(&self.new.schema, self.level).is_empty()
            && !self.earlier.first().is_some_and(is_renamed);
        if !is_fixed_by_lenient {
            return Suggestions::default();
        }
        Suggestions { ways_out: vec![self.use_lenient()], is_fixed_by_lenient, ..Suggestions::default() }
    }

    fn use_lenient(&self) -> Advice {
        self.situation.policy.change(
            "If producers write only declared properties, use the policy LENIENT".to_owned(),
            ("policy", "LENIENT"),
            ["--set", "compatibilityPolicy=LENIENT"],
            "--lenient",
        )
    }

    fn change_level(&self, level: Level) -> Advice {
        let name = level.name();
        let caveat = if level == Level::None {
            "checks nothing"
        } else if self.level.checks_backward() && !level.checks_backward() {
            "lets new consumers fail on old records"
        } else if self.level.checks_forward() && !level.checks_forward() {
            "lets old consumers fail on new records"
        } else {
            "checks only against the latest version"
        };
        let purpose = format!("It would be accepted at the level {name}, which {caveat}");
        self.situation.level.change(purpose, ("level", name), ["--level", name], &format!("--level {name}"))
    }
}

fn advise_both_names(renames: &[Rename]) -> Advice {
    let old = shorten(&list_names(renames.iter().map(|rename| rename.old.as_str())), MAX_LINE_CHARS);
    let new = shorten(&list_names(renames.iter().map(|rename| rename.new.as_str())), MAX_LINE_CHARS);
    Advice::Note(format!(
        "This seems to rename {old} to {new}, which old records lack. Keep {old} declared, add {new} as optional, and write both while consumers move."
    ))
}

impl SettingPlace {
    /// Returns the advice to change a setting in this place. `setting`, `of_config` and `of_check` give that change as
    /// `registrar.toml`, the command `config` and the command `check` spell it.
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
            Self::Rule { project, pattern } => {
                let (key, value) = setting;
                let pattern = serde_json::Value::from(pattern.as_str());
                Advice::Note(format!(
                    "{purpose}. If this file has no [[subjects]] entry in {project}, add one with files = {pattern}. In its entry, set: {key} = \"{value}\""
                ))
            }
            Self::Manifest => Advice::Note(format!(
                "{purpose}; set that as the compatibilityLevel in the subject.json of its folder."
            )),
        }
    }
}
