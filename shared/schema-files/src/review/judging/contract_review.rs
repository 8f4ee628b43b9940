//! Adds what a registry knows about a subject to the search for the exposures of its next version.

use super::exposures::{RegistryRules, SchemaRules, has_unselected_tag_in};
use super::subject_check::SubjectCheck;
use crate::files::text::LinkedSchema;
use crate::review::history::contract::RuledSchema;
use registrar_client::Failure;
use registrar_client::view::Rules;
use registrar_explain::exposure::{Exposures, Role, Surroundings, find_other_keks};
use registrar_explain::hazards::{Hazard, HazardKind};
use registrar_model::{Reference, Subject};

impl SubjectCheck<'_> {
    /// Returns the exposures of `new`, which follows the version `old`.
    pub(super) async fn find_exposures(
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
