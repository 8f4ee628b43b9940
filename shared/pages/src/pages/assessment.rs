//! Finds all problems of a schema that is meant for a subject, for the pages that show them and the forms that write.

use super::difference;
use crate::api::answers::{Content, Summary};
use crate::comparison::{CheckRules, Comparison, ComparisonRequest};
use crate::error::PageError;
use crate::page::Page;
use registrar_client::view::ScopeConfig;
use registrar_explain::Version;
use registrar_explain::hazards::{
    Contract, Hazard, HazardKind, InheritedRules, Rules, find_hazards, find_newly_encrypted, find_unfindable,
};
use registrar_explain::judge::Problem;
use registrar_formats::succession::Reach;
use registrar_model::{Level, Metadata, Subject};
use serde_json::{Value, json};

/// A schema, with the subject that it is meant for.
#[derive(Clone, Copy)]
pub(super) struct Candidate<'a> {
    pub(super) subject: &'a Subject,
    /// The subject's versions, or `None` if it is new.
    pub(super) summary: Option<&'a Summary>,
    pub(super) content: &'a Content,
    pub(super) schema: &'a Version,
}

/// What a new version would do to its subject.
pub(super) struct Assessment {
    pub(super) level: Level,
    config: Value,
    /// The metadata that the version would be stored with.
    metadata: Option<Metadata>,
    pub(super) comparison: Comparison,
    pub(super) hazards: Vec<Hazard>,
    /// The full names of the fields whose encryption begins.
    pub(super) newly_encrypted: Vec<String>,
}

impl Assessment {
    /// Judges `new` against the versions of its subject, and against its tags and rules.
    pub(super) async fn of(page: &Page<'_>, new: Candidate<'_>) -> Result<Self, PageError> {
        let config = difference::config(page, new.subject).await?.unwrap_or_default();
        let level = difference::rules(page, &config).config.level.unwrap_or_else(|| level_in(new.summary));
        let (metadata, comparison, hazards, newly_encrypted) = Default::default();
        let mut assessment = Self { level, config, metadata, comparison, hazards, newly_encrypted };

        Box::pin(assessment.review_rules(page, new)).await?;
        assessment.comparison = match assessment.request(page, new) {
            Some(request) => Comparison::of(page, request, level, Reach::Records).await?,
            None => Comparison::of_first(page, new.schema, assessment.rules(page), level),
        };
        Ok(assessment)
    }

    pub(super) fn problems(&self) -> Vec<Problem> {
        self.comparison.problems.iter().cloned().chain(self.hazards.iter().cloned().map(Problem::from)).collect()
    }

    /// Returns the request that compares `new` with the subject's versions, or `None` if it has none.
    pub(super) fn request<'a>(&'a self, page: &Page<'_>, new: Candidate<'a>) -> Option<ComparisonRequest<'a>> {
        let summary = new.summary?;
        let previous_version = *summary.versions.last()?;
        let metadata = self.metadata.as_ref();
        Some(ComparisonRequest { schema: new.schema, metadata, summary, previous_version, rules: self.rules(page) })
    }

    /// Reserved fields are left to the registry's messages.
    fn rules(&self, page: &Page<'_>) -> CheckRules<'_> {
        CheckRules { validates_fields: false, ..difference::rules(page, &self.config) }
    }

    /// Finds the tags and rules that do not fit the schema, and the risks for its topic.
    async fn review_rules(&mut self, page: &Page<'_>, new: Candidate<'_>) -> Result<(), PageError> {
        let subject = new.subject;
        let config = &ScopeConfig::of(&self.config);
        let mut latest = None;
        if let Some(number) = new.summary.and_then(|summary| summary.latest_version) {
            let content = page.api.version(subject, number).await?.content;
            latest = Some((page.api.comparable(subject.context(), &content).await?, rules_of(&content)?));
        }

        let old_rules = latest.as_ref().map(|(_, rules)| rules);
        let new_rules = rules_of(new.content)?.effective(old_rules, config).map_err(PageError::unfit)?;
        let old = latest.as_ref().map(|(schema, rules)| Contract::from(schema).with_rules(rules));
        let contract = Contract::from(new.schema).with_rules(&new_rules);
        page.ui_request.admit(usize::MAX).await;
        self.hazards = find_hazards(Some(subject.name()), old, contract);
        self.newly_encrypted = find_newly_encrypted(old, contract);
        self.metadata.clone_from(&new_rules.metadata);

        let Some(old_rules) = old_rules else { return Ok(()) };
        let before = InheritedRules::new(old_rules, config).map_err(PageError::unfit)?;
        let after = InheritedRules::new(&new_rules, config).map_err(PageError::unfit)?.of_next_version(false);
        // A long history can exceed the limits of a page, which must not hide the other warnings.
        match Box::pin(find_unfindable(&page.api, subject, &before, &after, Some(&new.schema.schema))).await {
            Ok(hazard) => self.hazards.extend(hazard),
            Err(error) => self.hazards.push(Hazard::of_schema(HazardKind::RulesUnchecked, error.for_form()?.message)),
        }
        Ok(())
    }
}

/// Returns the problem of a schema that could not be assessed because of `error`.
pub(super) fn unjudged(error: &PageError, summary: Option<&Summary>) -> Problem {
    Problem::Unjudged(format!("The change is not judged: {}", error.message), level_in(summary))
}

fn level_in(summary: Option<&Summary>) -> Level {
    summary.and_then(|summary| Level::parse(summary.compatibility_level.as_deref()?)).unwrap_or(Level::Backward)
}

fn rules_of(content: &Content) -> Result<Rules, PageError> {
    Rules::from_json(&json!({"metadata": content.metadata, "ruleSet": content.rule_set})).map_err(PageError::unfit)
}
