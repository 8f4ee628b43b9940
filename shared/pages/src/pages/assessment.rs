//! Finds all problems of a schema that is meant for a subject, for the pages that show them and the forms that write.

use super::difference;
use crate::api::answers::{Content, Summary};
use crate::comparison::{CheckRules, Comparison, ComparisonRequest};
use crate::error::PageError;
use crate::page::Page;
use registrar_client::view::{ConfigRules, ScopeConfig};
use registrar_explain::Version;
use registrar_explain::exposure::{
    Exposures, Role, Sensitivity, StandingExposure, Surroundings, read_earlier_contracts,
};
use registrar_explain::hazards::{
    Contract, Hazard, HazardKind, InheritedRules, Rules, find_hazards, find_newly_encrypted, find_unfindable,
    has_unselected_tag,
};
use registrar_explain::judge::{Overreach, Problem};
use registrar_formats::succession::Reach;
use registrar_model::{Level, Metadata, Subject};
use serde_json::{Value, json};

/// The most earlier versions, and the most imports, whose rules a page reads.
const MOST_READ: usize = 20;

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
    /// The references that the subject would lose.
    pub(super) overreach: Vec<Overreach>,
    /// The full names of the fields whose encryption begins.
    pub(super) newly_encrypted: Vec<String>,
}

impl Assessment {
    /// Judges `new` against the versions of its subject, and against its tags and rules.
    pub(super) async fn of(page: &Page<'_>, new: Candidate<'_>) -> Result<Self, PageError> {
        let config = difference::config(page, new.subject).await?.unwrap_or_default();
        let level = difference::rules(page, &config).config.level.unwrap_or_else(|| level_in(new.summary));
        let (metadata, comparison, hazards, overreach, newly_encrypted) = Default::default();
        let mut assessment = Self { level, config, metadata, comparison, hazards, overreach, newly_encrypted };

        Box::pin(assessment.review_rules(page, new)).await?;
        assessment.comparison = match assessment.request(page, new) {
            Some(request) => Comparison::of(page, request, level, Reach::Records).await?,
            None => Comparison::of_first(page, new.schema, assessment.rules(page), level),
        };
        Ok(assessment)
    }

    pub(super) fn problems(&self) -> Vec<Problem> {
        let hazards = self.hazards.iter().cloned().map(Problem::from);
        let overreach = self.overreach.iter().cloned().map(Problem::Target);
        self.comparison.problems.iter().cloned().chain(hazards).chain(overreach).collect()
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
            if !content.references.is_empty() {
                self.overreach = Overreach::references_lost(&content.schema, &new.content.schema);
            }
            latest = Some((page.api.comparable(subject.context(), &content).await?, rules_of(&content)?));
        }

        let old_rules = latest.as_ref().map(|(_, rules)| rules);
        let own = rules_of(new.content)?;
        let config_rules = config.parse_rules().map_err(PageError::unfit)?;
        let new_rules = config_rules.apply(&own, old_rules);
        let old = latest.as_ref().map(|(schema, rules)| Contract::from(schema).with_rules(rules));
        let contract = Contract::from(new.schema).with_rules(&new_rules);
        page.ui_request.admit(usize::MAX).await;
        self.hazards = find_hazards(Some(subject.name()), old, contract);
        self.newly_encrypted = find_newly_encrypted(old, contract);
        let exposures = Box::pin(find_exposures(page, new, [&own, &new_rules], &config_rules, old)).await?;
        self.hazards.extend(exposures);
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

/// Returns the exposures of `new` that its predecessor `old` does not show. It is sent with the rules `own`, and gets
/// those `expected`. An exposure that exists already is only a risk.
async fn find_exposures(
    page: &Page<'_>,
    new: Candidate<'_>,
    [own, expected]: [&Rules; 2],
    config: &ConfigRules,
    old: Option<Contract<'_>>,
) -> Result<Vec<Hazard>, PageError> {
    let contract = Contract::from(new.schema).with_rules(expected);
    let mut surroundings = Surroundings::default();
    if has_unselected_tag(contract).unwrap_or(true) {
        surroundings.read_scopes(&page.api, new.subject.context()).await?;
    }
    let references = &new.content.references[..new.content.references.len().min(MOST_READ)];
    surroundings.read_imports(&page.api, new.subject, references).await?;
    surroundings.read_keks(&page.api, expected).await?;
    if old.is_none() {
        surroundings.read_namesake(&page.api, new.subject).await?;
    }

    let mut numbers = Vec::new();
    if let Some(summary) = new.summary.filter(|_| old.is_none_or(|old| !old.client_encryption().is_empty())) {
        numbers.extend(summary.all_versions().into_iter().rev().take(MOST_READ));
    }
    let earlier = read_earlier_contracts(&page.api, new.subject, &numbers).await?;

    let role = Role::of_name(new.subject.name());
    let sensitivity = Sensitivity { role, own, layers: &[], config, expected, surroundings: &surroundings };
    let Exposures { added, standing, .. } = sensitivity.find(old, contract, earlier).map_err(PageError::unfit)?;
    let standing = standing.into_iter().map(|StandingExposure { description, reason, field }| {
        let message = format!("{field} is not encrypted by {description}, because {reason}.");
        Hazard::of_name(HazardKind::EncryptionAtRisk, field, message)
    });
    Ok(added.into_iter().chain(standing).collect())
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
