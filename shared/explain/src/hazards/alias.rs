//! Warns if a changed alias leads the producers of a subject to one that encrypts less.

use super::{RuledVersion, Rules};
use crate::registry::{Registry, visible};
use registrar_client::view::{self, EncryptionChange, ScopeConfig};
use registrar_model::Subject;
use registrar_text::name_some;

/// The metadata and rules that the producers of a subject get under its name, which may be an alias.
pub struct ProducersRules(Rules);

impl ProducersRules {
    /// Reads the rules of the latest version that the name leads to, or else those that a first version would inherit.
    /// What the caller may not read counts as no rules.
    pub async fn read<R: Registry>(registry: &R, subject: &Subject) -> Result<Self, R::Error> {
        // The web UI's requests do not follow an alias, because it shows the versions that an alias hides.
        let mut config = visible(registry, view::config_in_force(subject)).await?;
        let target = config.as_ref().and_then(|config| config.alias_target(&subject.to_string()));
        if let Some(latest) = RuledVersion::latest(registry, target.as_ref().unwrap_or(subject)).await? {
            return Ok(Self(latest.rules));
        }

        if let Some(target) = &target {
            config = visible(registry, view::config_in_force(target)).await?;
        }
        let rules = config.as_ref().map(ScopeConfig::parse_rules).and_then(Result::ok);
        Ok(Self(rules.unwrap_or_default().inherited_after(None)))
    }

    /// Reads the rules again after the alias of `subject` has changed, and returns a warning if they encrypt less.
    pub async fn warn_of_alias<R: Registry>(
        &self,
        registry: &R,
        subject: &Subject,
    ) -> Result<Option<String>, R::Error> {
        if !self.0.has_encryption() {
            return Ok(None);
        }

        let after = Self::read(registry, subject).await?.0;
        if EncryptionChange::keeps_everything(&self.0, &after) {
            return Ok(None);
        }

        let change = EncryptionChange::between(&self.0, &after);
        let rules = change.ended_rules.iter().map(|name| format!("the ENCRYPT rule {name}"));
        let lost: Vec<_> =
            rules.chain(change.lost_selections.iter().map(|part| format!("the encryption of {part}"))).collect();
        Ok(change.is_narrower().then(|| {
            format!(
                "{subject} now leads to a subject without {}, so its producers can write plain text; register a version with \
                 the rule and its tags there, or restore the former alias",
                name_some(&lost)
            )
        }))
    }
}
