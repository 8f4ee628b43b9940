//! The dry run of adding a content rule, which applies the rule to the latest versions of existing subjects.

use crate::protocol::{SubjectState, latest_live_version};
use crate::schema::ReferenceCache;
use crate::{ContentRuleError, Registry, RegistryError};
use registrar_content_rules::{ReviewedChange, RuleInput, Violation};
use registrar_model::{ContentRule, ContextName, SchemaContent, Subject};
use registrar_store::{FetchedItems, Key, StoreError};

/// What a rule says about the next version of a subject, if that is like its latest.
#[derive(Clone, Debug)]
pub struct RuleTrial {
    /// The subject.
    pub subject: Subject,
    /// The violations, or `None` if the latest version or one of its imports cannot be read.
    pub violations: Option<Vec<Violation>>,
}

impl Registry {
    /// Checks that `rule` could be added, and applies it to the latest versions of `subjects`. It leaves out the
    /// subjects that the caller may not read, that have no latest version, or to which the rule does not apply.
    pub async fn try_content_rule(
        &self,
        context: Option<&ContextName>,
        rule: &ContentRule,
        subjects: &[Subject],
    ) -> Result<Vec<RuleTrial>, RegistryError> {
        self.check_rule(context, rule).await?;
        if self.content_rules().await?.iter().any(|stored| stored.name == rule.name && stored != rule) {
            return Err(ContentRuleError::Exists(rule.name.as_str().to_owned()).into());
        }

        let readable: Vec<_> = subjects.iter().filter(|subject| self.sees(subject)).collect();
        let keys: Vec<_> = readable.iter().flat_map(|subject| SubjectState::keys(subject)).collect();
        let fetched = self.store.fetch_with_configs(keys).await?;
        let mut states = Vec::new();
        for subject in readable {
            states.push(SubjectState::read(subject, &fetched, &self.settings)?);
        }
        // No rule applies to an import, and an alias gets no versions.
        states.retain(|state| !state.mode().takes_ids() && state.head.alias().is_none());

        let key_of =
            |state: &SubjectState| Some(Key::Version(state.subject.clone(), latest_live_version(&state.head)?));
        let keys: Vec<_> = states.iter().filter_map(key_of).collect();
        let versions = self.store.fetch(keys).await?;
        let mut cache = ReferenceCache::default();
        let mut trials = Vec::new();
        for state in &states {
            let violations = match Box::pin(self.try_on_latest(rule, state, &versions, &mut cache)).await {
                Ok(None) => continue,
                Err(RegistryError::Forbidden(_) | RegistryError::Store(StoreError::Locked(_))) => None,
                violations => violations?,
            };
            trials.push(RuleTrial { subject: state.subject.clone(), violations });
        }
        Ok(trials)
    }

    /// Applies `rule` to the latest version of a subject, with the metadata and rules that a next version would inherit.
    /// Returns `None` if there is no such version, or if the rule does not apply to it.
    async fn try_on_latest(
        &self,
        rule: &ContentRule,
        state: &SubjectState,
        versions: &FetchedItems,
        cache: &mut ReferenceCache,
    ) -> Result<Option<Vec<Violation>>, RegistryError> {
        let subject = &state.subject;
        let Some(latest) = latest_live_version(&state.head) else { return Ok(None) };
        let Some(mut row) = versions.version(subject, latest)? else { return Ok(None) };
        self.fill_content(subject.context(), &mut row).await?;
        let Some(stored) = row.content else { return Ok(None) };
        if !rule.applies_to(subject, stored.schema_type) {
            return Ok(None);
        }

        let unparsed = self.stored_with(subject.context(), &stored, cache).await?;
        let schema = unparsed.shown_schema()?;
        let content = SchemaContent {
            metadata: state.contract().metadata(stored.metadata.as_ref()),
            rule_set: state.contract().rule_set(stored.rule_set.as_ref()),
            ..stored.clone()
        };
        let input = RuleInput {
            subject,
            owner: state.owner(),
            is_first_version: false,
            content: &content,
            schema: &schema,
            change: &ReviewedChange::default(),
            is_forced: false,
        };
        Ok(Some(self.apply_rules(std::slice::from_ref(rule), input, unparsed.form.bytes()).await))
    }
}
