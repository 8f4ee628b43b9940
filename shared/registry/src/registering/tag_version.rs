//! Registering a copy of a version with other tags, metadata or rules (rest-api.md §4.2, §6.6).

use super::prepared_schema::{PreparedSchema, stored_references};
use super::retry_state::RetryState;
use crate::retry::Abort;
use crate::schema::Normalize;
use crate::{RegisterOptions, Registered, Registry, RegistryError, SchemaRequest, TagRequest, VersionOptions};
use registrar_access::{Action, Resource};
use registrar_model::{RuleSet, SchemaContent, Subject, Version, VersionSpec};
use registrar_store::Head;

impl Registry {
    /// Registers a copy of a version with other tags, metadata or rules. Like [`Registry::register`], it starts again
    /// if another writer changes the subject before the commit.
    pub async fn tag_version(
        &self,
        subject: &Subject,
        version: VersionSpec,
        request: TagRequest,
    ) -> Result<Registered, RegistryError> {
        let registered = match self.check_name(subject) {
            Ok(()) => Box::pin(self.tag_named(subject, version, request)).await,
            Err(error) => Err(error),
        };
        match registered {
            Err(error) => Err(Box::pin(self.aliased_or(subject, error)).await),
            registered => registered,
        }
    }

    async fn tag_named(
        &self,
        subject: &Subject,
        version: VersionSpec,
        mut request: TagRequest,
    ) -> Result<Registered, RegistryError> {
        self.require_permission(Action::ReadSubject, Resource::Subject(subject))?;
        let retry_state = RetryState::new(self.lock(subject).await?);
        if self.settings.drop_rule_sets {
            request.rule_set = None;
        }
        let response = self
            .retry("tag a version", || Box::pin(self.try_tag_version(subject, version, &request, &retry_state)))
            .await;
        self.release_retry_state(&retry_state, response).await
    }

    async fn try_tag_version(
        &self,
        subject: &Subject,
        version: VersionSpec,
        request: &TagRequest,
        retry_state: &RetryState,
    ) -> Result<Registered, Abort> {
        let head = self.subject_state(subject).await?.head;
        self.check_alias(subject, &head)?;
        let base = self.version(subject, version, &VersionOptions::default()).await?.content;
        check_rules(request)?;
        let rule_set = self.rules_after(subject, &head, request).await?;
        let copy = copied(&base, request, rule_set);
        let mut incoming = self.incoming(subject, &copy).await?;
        if request.tags.has_edits() {
            incoming = incoming.tagged(&request.tags.edits())?;
        }
        let prepared = PreparedSchema { incoming, head_revision: Some(head.revision), normalize: Normalize::Never };
        let options =
            RegisterOptions { force: request.force, allow_plain: request.allow_plain, ..RegisterOptions::default() };
        Box::pin(self.register_prepared(subject, &prepared, &copy, &options, retry_state)).await
    }

    /// Returns the rule set of the new version: the one in the request, or the previous version's with the requested
    /// rules merged and removed. With `None`, the new version inherits the latest version's rule set.
    async fn rules_after(
        &self,
        subject: &Subject,
        head: &Head,
        request: &TagRequest,
    ) -> Result<Option<RuleSet>, RegistryError> {
        if request.rules_to_merge.is_none() && request.rules_to_remove.is_none() {
            return Ok(request.rule_set.clone());
        }
        let before = match request.new_version {
            0 => {
                let disabled = self.disabled_predecessor(subject, head).await?;
                Some(disabled.map_or(VersionSpec::Latest, |row| VersionSpec::Number(row.version)))
            }
            number => Version::new(i64::from(number) - 1).map(VersionSpec::Number),
        };
        let before = match before {
            Some(before) => match self.live_row(subject, before).await {
                Ok(row) => row.content.and_then(|content| content.rule_set),
                Err(RegistryError::SubjectNotFound(_) | RegistryError::VersionNotFound(_)) => None,
                Err(error) => return Err(error),
            },
            None => None,
        };
        let merged = match (before, &request.rules_to_merge) {
            (Some(before), Some(rules)) => Some(before.merged(rules)),
            (before, rules) => before.or_else(|| rules.clone()),
        };
        let removed = request.rules_to_remove.as_deref().unwrap_or_default();
        Ok(merged.map(|rules| rules.without(removed)))
    }
}

/// Refuses a request that has invalid rules, or both a whole rule set and rules to merge or remove.
fn check_rules(request: &TagRequest) -> Result<(), RegistryError> {
    if request.rule_set.is_some() && (request.rules_to_merge.is_some() || request.rules_to_remove.is_some()) {
        return Err(RegistryError::AmbiguousRuleSet);
    }
    for rules in [&request.rule_set, &request.rules_to_merge].into_iter().flatten() {
        rules.validate().map_err(RegistryError::InvalidRuleSet)?;
    }
    Ok(())
}

/// Builds the request that registers a copy of `base` as a new version. Its metadata always have the property
/// `confluent:version`, so that the registration sets that to the new version's number.
fn copied(base: &SchemaContent, request: &TagRequest, rule_set: Option<RuleSet>) -> SchemaRequest {
    let metadata = request.metadata.clone().or_else(|| base.metadata.clone()).unwrap_or_default();
    SchemaRequest {
        version: request.new_version,
        schema: Some(base.text.clone()),
        schema_type: Some(base.schema_type.name().to_owned()),
        references: stored_references(base),
        metadata: Some(metadata.with_version(i64::from(request.new_version))),
        rule_set,
        ..SchemaRequest::default()
    }
}
