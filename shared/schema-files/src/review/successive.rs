//! Finds the losses and hazards of versions that come from no project's file, such as those of `apply` and `tag`.

use super::finding::Finding;
use super::hazards::{RuledSchema, check_lookups, compare, effective_rules, newly_encrypted, read_latest, rules_of};
use super::history::History;
use super::is_compatible;
use super::losses::find_losses;
use super::registered;
use super::unapplied_rules::{RegistryRules, UnappliedRules};
use super::verdict::Review;
use crate::files::text::LinkedSchema;
use registrar_api::SchemaString;
use registrar_client::view::ScopeConfig;
use registrar_client::{Failure, RegistryClient, Reporter, Silent};
use registrar_explain::hazards::{LatestChange, Rules, encryption_note};
use registrar_formats::NamedText;
use registrar_formats::review::Checks;
use registrar_formats::succession::{Availability, Reach, Role, VersionSelector};
use registrar_model::Level;
use registrar_text::name_some;
use serde_json::Value;
use std::rc::Rc;

/// Reviews several new versions of one subject in turn. Each is compared with the version before it, or with the last
/// one of its group if the subject has a `compatibilityGroup`.
pub struct SuccessiveVersions<'a> {
    client: &'a RegistryClient,
    subject: &'a str,
    config: ScopeConfig,
    /// The subject's latest registered version, if it has one, followed by the new ones. Each comes with its metadata
    /// and rules.
    versions: Vec<(LinkedSchema, Rules)>,
    /// Whether the subject had a version, which is then the first of `versions`.
    had_version: bool,
    /// The declared encryption rules that the last requested version would not apply.
    unapplied: UnappliedRules,
}

/// The new versions of a subject, with the version before them. They are kept to tell the user which fields become
/// encrypted.
#[derive(Default)]
pub struct AddedVersions {
    before: Option<(LinkedSchema, Rules)>,
    added: Vec<(LinkedSchema, Rules)>,
    unapplied: UnappliedRules,
}

impl AddedVersions {
    /// Reports each encryption rule that the last requested version or the subject's configuration declares, but that
    /// leaves a field as plain text.
    pub fn report_unapplied_rules(&self, reporter: &dyn Reporter) {
        self.unapplied.report(reporter);
    }

    /// Returns a note on what producers need for the fields that the last added version starts to encrypt. It assumes
    /// that the registry stores the rules as they were reviewed.
    pub fn encryption_note(&self) -> Result<Option<String>, Failure> {
        let Some((schema, rules)) = self.added.last() else { return Ok(None) };
        Ok(encryption_note(&self.newly_encrypted(schema, rules)?))
    }

    /// Returns a note on the fields that the last registered version starts to encrypt, and a warning if the registry
    /// lacks a rule for some. `stored` has the registered versions as lookups show them, or `null` for one not found.
    pub fn stored_encryption(&self, stored: &[Value]) -> Result<LatestChange, Failure> {
        let Some(((schema, expected), stored)) = self.added.iter().zip(stored).next_back() else {
            return Ok(LatestChange::default());
        };
        let encrypted = self.newly_encrypted(schema, &rules_of(stored, &schema.own.label)?)?;

        let mut plain = self.newly_encrypted(schema, expected)?;
        plain.retain(|field| !encrypted.contains(field));
        let warning = (!plain.is_empty()).then(|| {
            format!(
                "The registry shows no rule that encrypts {}, so producers can write plain text.",
                name_some(&plain)
            )
        });
        Ok(LatestChange { warning, note: encryption_note(&encrypted) })
    }

    fn newly_encrypted(&self, schema: &LinkedSchema, rules: &Rules) -> Result<Vec<String>, Failure> {
        let before = self.before.as_ref().map(|(schema, rules)| RuledSchema { schema, rules });
        newly_encrypted(before, RuledSchema { schema, rules })
    }
}

impl<'a> SuccessiveVersions<'a> {
    /// Starts a review by reading the subject's latest version and configuration, before anything is written. If
    /// `config` is given, it is used as the configuration, because the subject is about to get it.
    pub async fn read(client: &'a RegistryClient, subject: &'a str, config: Option<&Value>) -> Result<Self, Failure> {
        let config = match config {
            Some(config) => ScopeConfig::of(config),
            None => registered::config(client, subject).await?,
        };
        let versions = Vec::from_iter(read_latest(client, subject).await?);
        Ok(Self {
            client,
            subject,
            config,
            had_version: !versions.is_empty(),
            versions,
            unapplied: UnappliedRules::default(),
        })
    }

    /// Adds the version that a registration with this `body` would create to the review, and returns its warnings.
    /// Nothing is written to the registry. `referenced` has the texts of all schemas that it refers to.
    pub async fn add_request(&mut self, body: &Value, referenced: Vec<NamedText>) -> Result<Vec<Finding>, Failure> {
        let request: SchemaString<'static> = serde_json::from_value(body.clone()).map_err(|error| error.to_string())?;
        let text = registered::text_of(&request, self.subject.to_owned())?;
        let rules = effective_rules(body, self.latest().map(|latest| latest.rules), &self.config)?;
        let schema = LinkedSchema::with_registered(Rc::new(text), request.references, referenced);

        // Producers use the latest version, so the rules of an earlier request no longer matter.
        self.unapplied = UnappliedRules::default();
        let config = self.config.rules()?;
        let in_registry = RegistryRules { config, expected: rules.clone(), latest: None };
        self.unapplied.add_request(&schema, &rules_of(body, self.subject)?, &in_registry);

        self.add(schema, rules).await
    }

    /// Reads the version that has become the subject's latest in the registry, adds it to the review, and returns its
    /// warnings.
    pub async fn add_registered(&mut self) -> Result<Vec<Finding>, Failure> {
        let Some((schema, rules)) = read_latest(self.client, self.subject).await? else { return Ok(Vec::new()) };
        self.add(schema, rules).await
    }

    /// Ends the review, and returns the added versions, so that their encryption can be reported.
    pub fn finish(mut self) -> AddedVersions {
        let before = self.had_version.then(|| self.versions.remove(0));
        AddedVersions { before, added: self.versions, unapplied: self.unapplied }
    }

    fn latest(&self) -> Option<RuledSchema<'_>> {
        self.versions.last().map(|(schema, rules)| RuledSchema { schema, rules })
    }

    async fn add(&mut self, schema: LinkedSchema, rules: Rules) -> Result<Vec<Finding>, Failure> {
        let config = self.config.checks();
        let level = config.level.unwrap_or(Level::Backward);
        let mut selector = VersionSelector::new(level, config.group_of(rules.metadata.as_ref()), Reach::Verdict);
        let mut decides = |old: &Rules| selector.select(Availability::Live, old.metadata.as_ref()) == Role::Decides;

        let mut warnings = Vec::new();
        if let Some((latest, _)) = self.versions.iter().rfind(|(_, rules)| decides(rules)) {
            let review = Review { level: Some(level), policy: Some(config.policy), ..Review::new(&Silent) };
            let history = History::new(schema.clone(), vec![latest.clone()]);
            warnings = find_losses(&history, Checks::Losses, &review)?;
            if !is_compatible(&schema, latest, level, config.policy) {
                warnings
                    .extend(review.check_compatibility(&history)?.findings.iter().map(|cause| refusal(cause, level)));
            }
        }

        let new = RuledSchema { schema: &schema, rules: &rules };
        let mut hazards = compare(&[self.subject], self.latest(), new)?;
        if let Some(old) = self.latest() {
            hazards.extend(check_lookups(self.client, self.subject, &self.config, old.rules, new, false).await?);
        }
        warnings.extend(hazards.into_iter().map(Finding::hazard));
        self.versions.push((schema, rules));
        Ok(warnings)
    }
}

fn refusal(finding: &Finding, level: Level) -> Finding {
    let cause = finding.cause().map_or(&finding.message, |cause| &cause.sentence);
    let message = format!("The level {} refuses this version. {cause}", level.name());
    Finding { is_warning: true, ..Finding::new(finding.kind, message) }
}
