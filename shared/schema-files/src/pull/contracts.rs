//! Makes sure that the metadata and rules of the pulled subjects reach the project, so that a promotion carries them.

use super::destination::Destination;
use super::{Pull, PulledFile};
use crate::project::config::contract::ContractTables;
use crate::project::config::settings::Settings;
use crate::project::config::{PROJECT_FILE, toml_text};
use crate::review::{count_and_name, registered};
use registrar_client::view::{EncryptionChange, Rules, ScopeConfig};
use registrar_client::{ErrorKind, Failure};
use registrar_explain::hazards::{Contract, HazardKind, find_hazards};
use registrar_text::name_some;

/// Returns the names of the fields that `old` encrypts, and that `new` has as plain text.
pub(super) fn ended_fields(old: Contract<'_>, new: Contract<'_>) -> Vec<String> {
    let hazards = find_hazards(None, Some(old), new).into_iter();
    hazards.filter(|hazard| hazard.kind == HazardKind::EncryptionEnds).map(|hazard| hazard.name).collect()
}

/// A pulled subject whose encryption a push of the project would not carry to another context or registry.
pub(super) struct UnrecordedEncryption<'a> {
    pub(super) file: &'a PulledFile,
    subject: &'a str,
    contract: &'a ContractTables,
    fields: Vec<String>,
}

impl UnrecordedEncryption<'_> {
    fn describe(&self) -> String {
        format!(
            "{} encrypts {}, but {PROJECT_FILE} does not, so a push of {} to another context or registry would have plain text",
            self.subject,
            name_some(&self.fields),
            self.file.file
        )
    }

    /// Returns the refusal of the pull, with the settings that the project lacks.
    pub(super) fn refusal(&self) -> Failure {
        let tables = [("metadata", &self.contract.metadata), ("rules", &self.contract.rules)];
        let settings = tables
            .into_iter()
            .filter_map(|(name, table)| Some(format!("`{name} = {}`", toml_text::inline(&table.clone()?.into()))));
        ErrorKind::Conflict.because(format!(
            "{}; nothing is written. To do without encryption, give the file's entry `rules.domainRules = []`, and only to read \
             the file, pull it to a folder outside the project. To keep the encryption, merge this into the entry: {}",
            self.describe(),
            settings.collect::<Vec<_>>().join(" and ")
        ))
    }

    /// Returns the warning of a pull that changes nothing about the file.
    pub(super) fn warning(&self) -> String {
        format!("{}; a pull with --replace prints what to add", self.describe())
    }
}

impl Pull<'_> {
    /// Returns whether a selected subject has metadata or rules, which a promotion must carry.
    pub(super) fn has_contracts(&self) -> bool {
        self.contracts.values().any(|contract| !contract.is_empty())
    }

    /// Returns the selected subjects that the project pushes, but without the encryption of the pulled version.
    pub(super) async fn find_unrecorded_encryption(
        &self,
        destination: &Destination,
    ) -> Result<Vec<UnrecordedEncryption<'_>>, Failure> {
        let project = &destination.search.project;
        let mut unrecorded = Vec::new();
        for (path, file) in &self.files {
            let selected = file.subjects.iter().filter_map(|subject| self.contracts.get_key_value(subject));
            for (subject, contract) in selected {
                let Some(pulled) = contract.parsed().filter(Rules::has_encryption) else { continue };
                let settings = project.settings(&destination.folder.join(path), &destination.folder);
                let is_pushed =
                    project.exists() && destination.is_pushed(&file.file) && destination.keeps_subjects(file);
                if !is_pushed || !settings.is_own() {
                    continue;
                }

                let fields = self.plain_fields(subject, &pulled, &settings.for_subject(subject)).await?;
                if !fields.is_empty() {
                    unrecorded.push(UnrecordedEncryption { file, subject, contract, fields });
                }
            }
        }
        Ok(unrecorded)
    }

    /// Returns the fields that the `pulled` rules of a subject encrypt, and the `declared` ones do not. There are none if
    /// the project opts out of encryption, or leaves it to another environment or to the registry's configuration.
    async fn plain_fields(&self, subject: &str, pulled: &Rules, declared: &Settings) -> Result<Vec<String>, Failure> {
        let own = declared.own_rules()?;
        let covers = |rules: &Rules| EncryptionChange::proven_losses(pulled, rules).is_empty();
        let of_other_environments = &declared.project_rules.of_other_environments;
        if declared.opts_out_of_encryption()
            || covers(&own)
            || of_other_environments.iter().any(|other| covers(&other.rules))
        {
            return Ok(Vec::new());
        }

        // A configuration that cannot be read shows no rule on which the project could rely.
        let config = ScopeConfig::read(self.client, subject).await.and_then(|config| config.rules());
        let promoted = config.unwrap_or_default().apply(&own, None);
        let mut fields = Vec::new();
        for asked in self.asked.iter().filter(|asked| asked.own.subject == subject) {
            let schema = registered::numbered(self.client, subject, asked.own.version).await?.parsed()?;
            let contract = Contract::new(&schema, &[]);
            fields.extend(ended_fields(contract.with_rules(pulled), contract.with_rules(&promoted)));
        }
        Ok(fields)
    }

    /// Warns of the subjects whose metadata or rules the project does not declare. That happens where an author has
    /// edited `registrar.toml`, since a pull changes none of an author's entries.
    pub(super) fn warn_of_unrecorded_contracts(&self, destination: &Destination) {
        let mut unrecorded = Vec::new();
        for (path, file) in &self.files {
            for (subject, pulled) in file.subjects.iter().filter_map(|subject| self.contracts.get_key_value(subject)) {
                if pulled.is_empty() {
                    continue;
                }
                let settings = destination.search.project.settings(&destination.folder.join(path), &destination.folder);
                let declared = settings.for_subject(subject);
                let lacks_metadata = pulled.metadata.is_some() && declared.metadata.is_none();
                if declared.is_own() && (lacks_metadata || (pulled.rules.is_some() && declared.rules.is_none())) {
                    unrecorded.push(subject);
                }
            }
        }

        if !unrecorded.is_empty() {
            self.reporter.warn(&format!(
                "the metadata and rules of {} are not in {PROJECT_FILE}: new versions of these subjects inherit them, but a push to another context or registry has none; to get entries that have them, pull with a pattern into an empty folder",
                count_and_name(&unrecorded, "subjects", self.reporter)
            ));
        }
    }
}
