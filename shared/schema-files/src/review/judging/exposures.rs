//! Gathers from the project all that makes a schema's fields sensitive, and asks `explain` which of
//! them are exposed.

use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use crate::review::history::contract::RuledSchema;
use crate::review::history::subject_state::StoredVersion;
use registrar_client::Failure;
use registrar_client::view::{ConfigRules, Rules};
use registrar_explain::exposure::{EarlierContract, Exposures, ForeignRules, Role, Sensitivity, Surroundings};
use registrar_explain::hazards::{Contract, Hazard, HazardKind, has_unselected_tag};
use registrar_explain::judge::Problem;
use registrar_model::Subject;

/// The metadata and rules that a registry has for the subject of a schema.
pub(crate) struct RegistryRules {
    /// The rules of the configuration that is in force for the subject.
    pub(crate) config: ConfigRules,
    /// The rules that a new version of the schema would get.
    pub(crate) expected: Rules,
    /// The rules of the subject's latest version. They are needed only if the schema may get no new version.
    pub(crate) latest: Option<Rules>,
}

/// What a push knows about a subject from the other files of its project.
#[derive(Clone, Default)]
pub(crate) struct Neighbourhood {
    /// Whether the subject carries records. Without it, the subject's name decides.
    pub(crate) role: Option<Role>,
    /// The rules that the imported files have under their own subjects.
    pub(crate) imports: Vec<ForeignRules>,
    /// The subjects with an equal schema that no file has any more, with their latest versions.
    pub(crate) left: Vec<(Subject, StoredVersion)>,
    /// The file that the push registers in the subject just before this one.
    pub(crate) predecessor: Option<LinkedSchema>,
    /// The problems that only the whole project shows.
    pub(crate) problems: Vec<Problem>,
    /// Whether the types that the schema has inside are sent as the references of the latest version.
    pub(crate) keeps_references: bool,
}

/// A schema with all rules that are declared for it or near it.
pub(crate) struct SchemaRules<'a> {
    pub(crate) schema: &'a LinkedSchema,
    pub(crate) settings: &'a Settings,
    pub(crate) role: Role,
    pub(crate) config: &'a ConfigRules,
    /// The rules that a new version would get.
    pub(crate) expected: &'a Rules,
    pub(crate) surroundings: Surroundings,
}

/// Returns whether a field of `file` or of its imports may have a tag. Most files have none, and need not be parsed again.
pub(crate) fn may_have_tags(file: &LinkedSchema, rules: &Rules) -> bool {
    let mentions_tags = |text: &str| text.contains("confluent:tags") || text.contains("field_meta");
    mentions_tags(&file.own.text)
        || file.imports.iter().any(|import| mentions_tags(&import.schema.text))
        || rules.metadata.as_ref().is_some_and(|metadata| !metadata.tags.is_empty())
}

/// Returns whether `file` has, or may have, a tagged field that none of the `rules` selects.
pub(crate) fn has_unselected_tag_in(file: &LinkedSchema, rules: &Rules) -> bool {
    let is_unselected = |schema| has_unselected_tag(Contract::new(&schema, &[]).with_rules(rules)).unwrap_or(true);
    // An invalid file has a report of its own.
    may_have_tags(file, rules) && file.parsed().is_ok_and(is_unselected)
}

impl SchemaRules<'_> {
    /// Adds `rules` of other files or environments, if they can select a field of this schema.
    pub(crate) fn add_foreign(&mut self, rules: &[ForeignRules]) {
        let has_tags = !rules.is_empty() && may_have_tags(self.schema, self.expected);
        self.surroundings.foreign.extend(rules.iter().filter(|rules| has_tags || rules.has_metadata_tags()).cloned());
    }

    /// Adds the rules of the project's other entries and environments, for a command that writes or predicts a write.
    pub(crate) fn add_project(&mut self) {
        let project = &self.settings.project_rules;
        self.add_foreign(&project.of_entries);
        self.add_foreign(&project.of_other_environments);
    }

    /// Returns the exposures that exist if the schema stays the latest version, with the rules `in_force`.
    pub(crate) fn find_standing(&self, in_force: &Rules) -> Result<Exposures, Failure> {
        self.find(Some(RuledSchema { schema: self.schema, rules: in_force }), in_force, &[])
    }

    /// Returns the exposures of the schema as the successor of `latest`. `earlier` has further versions, the newest
    /// first, each with its name.
    pub(crate) fn find_added(
        &self,
        latest: Option<RuledSchema<'_>>,
        earlier: &[(String, RuledSchema<'_>)],
    ) -> Result<Exposures, Failure> {
        self.find(latest, self.expected, earlier)
    }

    fn find(
        &self,
        latest: Option<RuledSchema<'_>>,
        in_force: &Rules,
        earlier: &[(String, RuledSchema<'_>)],
    ) -> Result<Exposures, Failure> {
        let Self { role, config, expected, surroundings, .. } = self;
        let own = &self.settings.own_rules()?;
        let sensitivity =
            Sensitivity { role: *role, own, layers: &self.settings.rule_layers, config, expected, surroundings };
        let needed = earlier.iter().rposition(|(_, version)| version.rules.has_encryption()).map_or(0, |last| last + 1);
        if needed == 0 && sensitivity.is_empty() {
            return Ok(Exposures::default());
        }

        // An invalid schema has a report of its own, and no record was written with one.
        let Ok(schema) = self.schema.parsed() else { return Ok(Exposures::default()) };
        let latest = latest.and_then(|latest| Some((latest.schema.parsed().ok()?, latest.rules)));
        let earlier = earlier[..needed].iter().filter_map(|(owner, version)| {
            Some(EarlierContract {
                owner: owner.clone(),
                schema: version.schema.parsed().ok()?,
                rules: version.rules.clone(),
            })
        });

        let latest = latest.as_ref().map(|(schema, rules)| Contract::new(schema, &[]).with_rules(rules));
        let found = sensitivity.find(latest, Contract::new(&schema, &[]).with_rules(in_force), earlier);
        Ok(found.unwrap_or_else(|why| {
            let message = format!("It is not known which fields stay plain text, because {why}.");
            Exposures {
                added: vec![Hazard::of_schema(HazardKind::EncryptionUnchecked, message)],
                ..Exposures::default()
            }
        }))
    }
}
