//! Warns of pulled subjects whose level or policy differs from that of `registrar.toml`, which `check --git` uses.

use super::Pull;
use super::rules::Destination;
use crate::files::input::Syntax;
use crate::project::config::PROJECT_FILE;
use crate::project::config::PulledRules;
use crate::review::registered;
use registrar_model::{Level, Policy, SchemaType};
use registrar_text::name_some;
use std::collections::BTreeMap;

impl Pull<'_> {
    /// Warns of the pulled subjects whose compatibility level or policy in the registry differs from the one in
    /// `registrar.toml`. The pull does not write these settings into the rules, because `push` would then undo an
    /// administrator's later change.
    pub(super) async fn warn_of_other_levels(&self, destination: &Destination) {
        let mut subjects_by_setting = BTreeMap::<_, Vec<_>>::new();
        for (path, file) in self.files.iter().filter(|(_, file)| destination.is_pushed(&file.file)) {
            let settings = destination.search.project.settings(&destination.folder.join(path), &destination.folder);
            let is_json = Syntax::of(path).map(Syntax::language) == Some(SchemaType::Json);
            for subject in &file.subjects {
                let config = match registered::config(self.client, subject).await {
                    Ok(config) => config,
                    Err(why) => {
                        return self
                            .reporter
                            .warn(&format!("the levels of the subjects are not compared with {PROJECT_FILE}: {why}"));
                    }
                };

                if let Some(level) = config.checks().level
                    && level != settings.level.unwrap_or(Level::Backward)
                {
                    subjects_by_setting.entry(("level", level.name())).or_default().push(subject);
                }
                if let Some(policy) = config.policy()
                    && is_json
                    && policy != settings.policy.unwrap_or(Policy::Strict)
                {
                    subjects_by_setting.entry(("policy", policy.name())).or_default().push(subject);
                }
            }
        }

        let project = &destination.search.project;
        let place = if !project.exists() {
            ", once `init` has written"
        } else if PulledRules::parse(project.text()).is_some() {
            // `init` replaces the file of an earlier pull only if nobody has edited it.
            ", once `init` has completed"
        } else {
            " in"
        };
        for ((key, value), subjects) in subjects_by_setting {
            self.reporter.warn(&format!(
                "the registry has the {key} {value} for {}; for `check --git` to use it, add `{key} = \"{value}\"` to their rules{place} {PROJECT_FILE}",
                name_some(&subjects)
            ));
        }
    }
}
