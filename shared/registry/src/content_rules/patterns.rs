//! Refuses the subject patterns of a content rule that are sure to guard nothing. A pattern for future subjects passes.

use super::ContentRuleError;
use crate::{Registry, RegistryError};
use registrar_model::{ContentRule, ContextName, SubjectGlob};

impl Registry {
    /// Refuses a rule with a pattern that guards nothing, unless the stored rule of its name has that pattern too.
    pub(super) async fn check_patterns(&self, rule: &ContentRule) -> Result<(), RegistryError> {
        for glob in &rule.subjects {
            let Some(why) = self.find_mistake(glob).await? else { continue };
            let is_known = |stored: &ContentRule| stored.name == rule.name && stored.subjects.contains(glob);
            if !self.content_rules().await?.iter().any(is_known) {
                return Err(
                    ContentRuleError::Invalid(format!("the pattern {} matches no subject, {why}", glob.0)).into()
                );
            }
        }
        Ok(())
    }

    /// Returns the reason why a pattern matches no subject, with the pattern that was meant.
    async fn find_mistake(&self, glob: &SubjectGlob) -> Result<Option<String>, RegistryError> {
        if let Some((context, name)) = glob.qualified() {
            if context == ContextName::global().as_str() {
                return Ok(Some(format!("because {context} has none; :*:* matches those of all contexts")));
            }
            return Ok(name
                .is_empty()
                .then(|| format!("because it names a context; :{context}:* matches its subjects")));
        }

        if glob.0.starts_with(":.") {
            return Ok(Some(format!("because it names a context; {}:* matches its subjects", glob.0)));
        }

        // A pattern such as `:prod:*` or `.prod:*` is about names in the default context.
        let Some((context, name)) = glob.0.strip_prefix([':', '.']).and_then(|rest| rest.split_once(':')) else {
            return Ok(None);
        };
        let context = format!(".{context}");
        if !self.all_contexts().await?.iter().any(|existing| existing.as_str() == context) {
            return Ok(None);
        }

        let start = glob.0.split('*').next().unwrap_or_default();
        let entries = self.store.directory(&ContextName::default_context(), start).await?;
        if entries.iter().any(|entry| glob.matches(&entry.subject)) {
            return Ok(None);
        }
        let name = if name.is_empty() { "*" } else { name };
        Ok(Some(format!("because a context is written with a colon and a dot, as in :{context}:{name}")))
    }
}
