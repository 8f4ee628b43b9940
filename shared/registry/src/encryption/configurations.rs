//! Refuses a change of a configuration that ends an encryption: for later versions by its rules, or at once by its alias.

use super::has_running_rule;
use super::successors::ParsedVersion;
use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::settings::ScopeSettings;
use crate::{Registry, RegistryError};
use registrar_contracts::{ConfigRules, EncryptionChange, Rules};
use registrar_model::{Config, SchemaContent, Subject};

/// Returns what a version after `previous` is no longer given to encrypt, if the options in force change from `before` to
/// `after`. With `None`, that version is the first of its subject.
fn lost_by_rules(before: &Config, after: &Config, previous: Option<&Rules>) -> Vec<String> {
    let [before, after] = [before, after].map(|config| ConfigRules::of(config).inherited_after(previous));
    EncryptionChange::proven_losses(&before, &after)
}

/// Returns the subject whose versions the producers of `subject` get, if its own configuration is `config`.
fn served_subject(subject: &Subject, config: Option<&Config>) -> Subject {
    config.and_then(Config::alias).map_or_else(|| subject.clone(), |alias| subject.alias_target(alias))
}

impl Registry {
    /// Refuses to give the registry or a context the configuration `new`, if its new subjects would encrypt less.
    pub(crate) async fn refuse_plain_scope(&self, settings: &ScopeSettings, new: Option<&Config>) -> Result<(), Abort> {
        if self.may_end_encryption(settings.mode()) {
            return Ok(());
        }
        let lost = lost_by_rules(&settings.config_in_force(), &settings.in_force_with(new), None);
        if lost.is_empty() {
            return Ok(());
        }

        self.confirm_scope_unchanged(settings).await?;
        Err(RegistryError::ConfigEndsEncryption(self.shown_losses(&settings.subject(), lost)).into())
    }

    /// Refuses to give a subject the configuration `new`, if its producers or its next version would encrypt less.
    pub(crate) async fn refuse_plain_subject(&self, state: &SubjectState, new: Option<&Config>) -> Result<(), Abort> {
        if self.may_end_encryption(state.mode()) {
            return Ok(());
        }
        let old_target = served_subject(&state.subject, state.head.config.as_deref());
        let new_target = served_subject(&state.subject, new);
        let lost = if old_target != new_target {
            self.lost_by_alias(state, new, &old_target, &new_target).await?
        } else if new_target == state.subject {
            self.lost_in_next_version(state, new).await?
        } else {
            // The rules of an alias have no effect.
            None
        };

        let Some(lost) = lost else { return Ok(()) };
        self.confirm_unchanged(state).await?;
        Err(RegistryError::ConfigEndsEncryption(lost).into())
    }

    /// Returns what the subject's next version would no longer encrypt with the configuration `new`, or `None` if it
    /// loses nothing. It keeps the rules of the version before it.
    async fn lost_in_next_version(
        &self,
        state: &SubjectState,
        new: Option<&Config>,
    ) -> Result<Option<Vec<String>>, RegistryError> {
        let (before, after) = (state.config(&self.settings), state.in_force_with(new));
        if lost_by_rules(&before, &after, None).is_empty() {
            return Ok(None);
        }

        let previous = self.last_latest_content(state).await?;
        let previous = previous.map(|content| Rules { metadata: content.metadata, rule_set: content.rule_set });
        let lost = lost_by_rules(&before, &after, previous.as_ref());
        Ok((!lost.is_empty()).then(|| self.shown_losses(&state.subject, lost)))
    }

    /// Returns the fields that become plain text if the configuration `new` leads a subject's producers from `old_target`
    /// to `new_target`, or `None` if there are none.
    async fn lost_by_alias(
        &self,
        state: &SubjectState,
        new: Option<&Config>,
        old_target: &Subject,
        new_target: &Subject,
    ) -> Result<Option<Vec<String>>, RegistryError> {
        let Some(old) = self.latest_content(old_target).await?.filter(has_running_rule) else { return Ok(None) };
        let old = self.parsed(old_target, old).await?;
        if let Some(latest) = self.latest_content(new_target).await? {
            return Ok(self.fields_to_refuse(old_target, &old, &self.parsed(new_target, latest).await?));
        }

        // A producer registers its schema there, which then has only the rules of the configuration.
        let config = if *new_target == state.subject {
            state.in_force_with(new)
        } else {
            self.subject_state(new_target).await?.config(&self.settings)
        };
        let Rules { metadata, rule_set } = ConfigRules::of(&config).inherited_after(None);
        let content = SchemaContent { metadata, rule_set, ..old.content.clone() };
        Ok(self.fields_to_refuse(old_target, &old, &ParsedVersion { schema: old.schema.clone(), content }))
    }

    /// Returns the `lost` tags and paths, or none if the caller may not read `scope`.
    fn shown_losses(&self, scope: &Subject, lost: Vec<String>) -> Vec<String> {
        if self.sees_scope(scope) { lost } else { Vec::new() }
    }
}
