//! The losses and hazards of versions that come from no project's file, as those of `apply` and `tag`.

use super::finding::Finding;
use super::hazards::{RuledSchema, compare, effective_rules, read_latest};
use super::losses::find_losses;
use super::subject::level_in;
use super::verdict::Review;
use crate::registered;
use crate::text::LinkedSchema;
use registrar_api::SchemaString;
use registrar_client::{Error, RegistryClient, Silent};
use registrar_explain::hazards::Rules;
use registrar_formats::NamedText;
use registrar_model::{Level, Policy};
use serde_json::Value;
use std::rc::Rc;

/// Compares each new version of a subject with the one before it.
pub struct SuccessiveVersions<'a> {
    client: &'a RegistryClient,
    subject: &'a str,
    config: Value,
    latest: Option<(LinkedSchema, Rules)>,
}

impl<'a> SuccessiveVersions<'a> {
    /// Reads the subject before anything is written. `config` is the configuration that it is about to get, if any.
    pub async fn read(client: &'a RegistryClient, subject: &'a str, config: Option<&Value>) -> Result<Self, Error> {
        let config = match config {
            Some(config) => config.clone(),
            None => registered::config(client, subject).await?,
        };
        Ok(Self { client, subject, config, latest: read_latest(client, subject).await? })
    }

    /// Returns the warnings of a registration with this body. `referenced` has the texts of all that it refers to.
    pub fn add_request(&mut self, body: &Value, referenced: Vec<NamedText>) -> Result<Vec<Finding>, Error> {
        let request: SchemaString<'static> = serde_json::from_value(body.clone()).map_err(|error| error.to_string())?;
        let text = registered::text_of(&request, self.subject.to_owned())?;
        let rules = effective_rules(body, self.latest(), &self.config)?;
        self.add(LinkedSchema::with_registered(Rc::new(text), request.references, referenced), rules)
    }

    /// Returns the warnings of the version that has become the latest in the registry.
    pub async fn add_registered(&mut self) -> Result<Vec<Finding>, Error> {
        let Some((schema, rules)) = read_latest(self.client, self.subject).await? else { return Ok(Vec::new()) };
        self.add(schema, rules)
    }

    fn latest(&self) -> Option<RuledSchema<'_>> {
        self.latest.as_ref().map(|(schema, rules)| RuledSchema { schema, rules })
    }

    fn add(&mut self, schema: LinkedSchema, rules: Rules) -> Result<Vec<Finding>, Error> {
        let mut warnings = Vec::new();
        if let Some((latest, _)) = &self.latest {
            let level = level_in(&self.config).unwrap_or(Level::Backward);
            let policy = self.config["compatibilityPolicy"].as_str().and_then(Policy::parse).unwrap_or(Policy::Strict);
            warnings = find_losses(&schema, std::slice::from_ref(latest), level, policy, &Review::new(&Silent))?;
        }
        let hazards = compare(&[self.subject], self.latest(), RuledSchema { schema: &schema, rules: &rules })?;
        warnings.extend(hazards.into_iter().map(Finding::hazard));
        self.latest = Some((schema, rules));
        Ok(warnings)
    }
}
