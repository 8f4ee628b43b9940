//! Reviews what a new version does to the tags and rules of its subject in a registry.

use super::exposures::{RegistryRules, SchemaRules, has_unselected_tag_in};
use super::hazards::{compare, newly_encrypted};
use super::subject_check::{Effect, SubjectCheck};
use crate::files::text::LinkedSchema;
use crate::review::history::contract::{RuledSchema, effective_rules};
use crate::review::history::subject_state::StoredVersion;
use registrar_client::view::{Rules, ScopeConfig};
use registrar_client::{Failure, RegistryClient};
use registrar_explain::exposure::{Exposures, Role, Surroundings, find_other_keks};
use registrar_explain::hazards::{Hazard, HazardKind, InheritedRules, find_unfindable, find_version_conflicts};
use registrar_model::{Reference, SchemaType, Subject};
use serde_json::json;

/// What a new version does to the tags and rules of a subject.
pub(crate) struct ContractReview {
    pub(crate) hazards: Vec<Hazard>,
    pub(crate) exposures: Exposures,
    /// The full names of the fields whose encryption begins.
    pub(crate) newly_encrypted: Vec<String>,
    /// The data contract rules of the subject's configuration in the registry, and those that the new version would
    /// get.
    pub(crate) in_registry: RegistryRules,
}

impl SubjectCheck<'_> {
    /// Compares the tags and rules that `new` would get with those of the version before it, and with those that are
    /// declared. Returns the risks, the exposures, and the newly encrypted fields.
    pub(super) async fn review_contract(&self, new: &LinkedSchema) -> Result<ContractReview, Failure> {
        let SubjectCheck { client, state, settings, .. } = self;
        let subject = &state.asked;
        let latest = state.latest(client).await?.map(StoredVersion::ruled);
        let config = state.config.as_ref().map_err(Failure::clone)?;
        let expected = effective_rules(&settings.complete(json!({})), latest.map(|latest| latest.rules), config)?;
        let in_registry = RegistryRules { config: config.rules()?, expected, latest: None };

        let ruled = RuledSchema { schema: new, rules: &in_registry.expected };
        let old = self.neighbourhood.predecessor.as_ref().map(|schema| RuledSchema { schema, ..ruled }).or(latest);
        let mut hazards = compare(&[subject], old, ruled)?;
        // The topic of a subject that this very command creates has no keys yet.
        if state.latest_number().is_none() {
            hazards.retain(|hazard| hazard.kind != HazardKind::KeyChanged);
        }

        if new.own.schema_type == SchemaType::Avro {
            hazards.extend(find_version_conflicts(*client, subject, &new.registered).await?);
        }
        if let Some(latest) = latest {
            let names_version = matches!(self.effect, Effect::AddsNumbered | Effect::Reverts(_));
            hazards.extend(check_lookups(client, subject, config, latest.rules, ruled, names_version).await?);
        }

        let mut exposures = Box::pin(self.find_exposures(new, old, &in_registry)).await?;
        hazards.append(&mut exposures.added);
        let newly_encrypted = newly_encrypted(latest, ruled)?;
        Ok(ContractReview { hazards, exposures, newly_encrypted, in_registry })
    }

    /// Returns the exposures of `new`, which follows the version `old`.
    async fn find_exposures(
        &self,
        new: &LinkedSchema,
        old: Option<RuledSchema<'_>>,
        in_registry: &RegistryRules,
    ) -> Result<Exposures, Failure> {
        let RegistryRules { config, expected, .. } = in_registry;
        let role = self.neighbourhood.role.unwrap_or_else(|| self.settings.role(&self.state.asked));
        if role == Role::OnlyImported {
            return Ok(Exposures::default());
        }

        let surroundings = Box::pin(self.read_surroundings(new, old.is_none(), expected)).await?;
        let mut rules = SchemaRules { schema: new, settings: &self.settings, role, config, expected, surroundings };
        rules.add_foreign(&self.neighbourhood.imports);
        rules.add_project();

        // Without a live version or an encryption, the versions are known only if the change concerns them.
        let versions = if old.is_none_or(|old| old.rules.has_encryption()) {
            Some(self.state.versions(self.client, self.state.level(&self.settings)).await?)
        } else {
            self.state.known_versions()
        };
        let own = versions
            .iter()
            .flat_map(|versions| &versions.read)
            .map(|version| (version.schema.own.label.clone(), version.ruled()));
        let left = self
            .neighbourhood
            .left
            .iter()
            .map(|(subject, latest)| (format!("the former subject {subject}"), latest.ruled()));
        let earlier: Vec<_> = own.chain(left).collect();
        let mut exposures = rules.find_added(old, &earlier)?;
        exposures.denied_scopes = rules.surroundings.denied_scopes;

        if let Some((label, why)) = versions.and_then(|versions| versions.left_out.as_ref())
            && earlier.iter().any(|(_, version)| version.rules.has_encryption())
        {
            let message =
                format!("It is not known whether a field returns that {label} or an older version encrypts: {why}");
            exposures.added.push(Hazard::of_schema(HazardKind::EncryptionUnchecked, message));
        }
        if self.settings.is_pulled && self.settings.rules.is_some() {
            let inherited = config.inherited_after(None);
            let in_target: Vec<_> = old.map(|old| old.rules).into_iter().chain([&inherited]).collect();
            exposures.added.extend(find_other_keks(expected, &in_target));
        }
        Ok(exposures)
    }

    async fn read_surroundings(
        &self,
        new: &LinkedSchema,
        is_first: bool,
        expected: &Rules,
    ) -> Result<Surroundings, Failure> {
        let subject = Subject::parse(&self.state.name());
        let mut surroundings = Surroundings::default();
        if has_unselected_tag_in(new, expected) {
            surroundings.read_scopes(self.client, subject.context()).await?;
        }
        let references: Vec<_> = new.registered.iter().cloned().map(Reference::from).collect();
        surroundings.read_imports(self.client, &subject, &references).await?;
        surroundings.read_keks(self.client, expected).await?;
        if is_first {
            surroundings.read_namesake(self.client, &subject).await?;
        }
        Ok(surroundings)
    }
}

/// Returns a warning (`Hazard`) if producers' lookups would stop finding existing versions once `new` is registered. A
/// lookup inherits the metadata and rules of the latest version, which are `old` until then.
async fn check_lookups(
    client: &RegistryClient,
    subject: &str,
    config: &ScopeConfig,
    old: &Rules,
    new: RuledSchema<'_>,
    names_version: bool,
) -> Result<Option<Hazard>, Failure> {
    if *old == Rules::default() {
        return Ok(None);
    }
    // An invalid schema has a report of its own.
    let Ok(schema) = new.schema.parsed() else { return Ok(None) };
    let inherited = |rules| InheritedRules::new(rules, config).map_err(|error| error.to_string());
    let before = inherited(old)?;
    let after = inherited(new.rules)?.of_next_version(names_version);
    Box::pin(find_unfindable(client, &Subject::parse(subject), &before, &after, Some(&schema))).await
}
