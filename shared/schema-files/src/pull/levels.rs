//! Reads the levels and policies of the pulled subjects, so that `check --git`, which asks no registry, can use them.

use super::Pull;
use super::destination::Destination;
use crate::files::input::Syntax;
use crate::project::config::{PROJECT_FILE, PulledChecks};
use crate::review::{count_and_name, registered};
use registrar_model::{Level, Policy, SchemaType};
use std::collections::BTreeMap;
use std::path::Path;

/// Returns the weakest level that makes the checks of all `levels`. A file must pass those of each of its subjects.
fn level_for_all(levels: &[Level]) -> Option<Level> {
    // The list has each level before those that make its checks too.
    Level::ALL.iter().copied().find(|candidate| levels.iter().all(|level| candidate.checks_all_of(*level)))
}

fn is_json_schema(path: &Path) -> bool {
    Syntax::of(path).map(Syntax::language) == Some(SchemaType::Json)
}

impl Pull<'_> {
    /// Records the level and policy in force for each file that a push would read. If a configuration cannot be read,
    /// it warns, and records none.
    pub(super) async fn read_checks(&mut self, destination: &Destination) {
        let pushed = self.files.values().filter(|file| destination.is_pushed(&file.file));
        let read = async |subject: &String| Ok((subject.clone(), registered::config(self.client, subject).await?));
        let configs: BTreeMap<_, _> =
            match self.workers().each("levels", pushed.flat_map(|file| &file.subjects), read).await {
                Ok(configs) => configs.into_iter().collect(),
                Err(why) => {
                    let warning = format!("the levels of the subjects are not compared with {PROJECT_FILE}: {why}");
                    return self.reporter.warn(&warning);
                }
            };

        self.owners = configs
            .iter()
            .filter_map(|(subject, config)| Some((subject.clone(), config.owner()?.to_owned())))
            .collect();

        for (path, file) in &mut self.files {
            let checks: Vec<_> =
                file.subjects.iter().filter_map(|subject| Some(configs.get(subject)?.checks())).collect();
            if checks.is_empty() {
                continue;
            }

            let levels: Vec<_> = checks.iter().map(|checks| checks.level.unwrap_or(Level::Backward)).collect();
            let is_lenient = is_json_schema(path) && checks.iter().all(|checks| checks.policy == Policy::Lenient);
            file.checks = Some(PulledChecks {
                level: level_for_all(&levels).filter(|level| *level != Level::Backward),
                policy: is_lenient.then_some(Policy::Lenient),
            });
        }
    }

    /// Warns of the pulled subjects whose level or policy differs from the one that `registrar.toml` gives their file.
    /// That happens where an author has edited that file, since a pull changes none of an author's rules.
    pub(super) fn warn_of_other_levels(&self, destination: &Destination) {
        let mut subjects_by_setting = BTreeMap::<_, Vec<_>>::new();
        for (path, file) in &self.files {
            let Some(checks) = file.checks else { continue };
            let settings = destination.search.project.settings(&destination.folder.join(path), &destination.folder);

            let level = checks.level.unwrap_or(Level::Backward);
            if level != settings.assumed_level() {
                let key =
                    if settings.level.is_none() && settings.pulled_level.is_some() { "pulled_level" } else { "level" };
                subjects_by_setting.entry(("level", level.name(), key)).or_default().extend(&file.subjects);
            }
            let policy = checks.policy.unwrap_or(Policy::Strict);
            if is_json_schema(path) && policy != settings.assumed_policy() {
                let key = if settings.policy.is_none() && settings.pulled_policy.is_some() {
                    "pulled_policy"
                } else {
                    "policy"
                };
                subjects_by_setting.entry(("policy", policy.name(), key)).or_default().extend(&file.subjects);
            }
        }

        for ((setting, value, key), subjects) in subjects_by_setting {
            let verb = if key == setting { "add" } else { "write" };
            let place = if key == setting { "to" } else { "into" };
            self.reporter.warn(&format!(
                "the registry has the {setting} {value} for {}; for `check --git` to use it, {verb} `{key} = \"{value}\"` {place} their entries in {PROJECT_FILE}",
                count_and_name(&subjects, "subjects", self.reporter)
            ));
        }
    }
}
