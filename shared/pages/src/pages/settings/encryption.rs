//! The warnings of the settings form if a saved configuration or alias lets producers write plain text.

use crate::api::none_if_denied;
use crate::error::PageError;
use crate::html::cut;
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::Transport;
use registrar_client::view::{self, EncryptionChange, Rules};
use registrar_explain::hazards::ProducersRules;
use registrar_model::Subject;

/// The encryption of a scope before its configuration is saved.
pub(super) struct Earlier {
    /// The metadata and rules that a new subject inherited there.
    inherited: Rules,
    /// For a subject, the rules that its producers got.
    of_producers: Option<ProducersRules>,
}

impl Earlier {
    pub(super) async fn read(page: &Page<'_>, scope: &Subject) -> Result<Self, PageError> {
        let of_producers = if scope.is_context() { None } else { Some(ProducersRules::read(&page.api, scope).await?) };
        Ok(Self { inherited: inherited_rules(page, scope).await?, of_producers })
    }

    /// Reads the scope again, and renders what is no longer encrypted. Returns `None` if all is as before.
    pub(super) async fn warnings(&self, page: &Page<'_>, scope: &Subject) -> Result<Option<Markup>, PageError> {
        let mut warnings = Vec::new();
        if self.inherited.has_encryption() {
            let change = EncryptionChange::between(&self.inherited, &inherited_rules(page, scope).await?);
            warnings = change.warnings("the configuration");
        }
        if let Some(rules) = self.of_producers.as_ref().filter(|_| warnings.is_empty()) {
            warnings.extend(rules.warn_of_alias(&page.api, scope).await?);
        }

        Ok((!warnings.is_empty()).then(|| {
            html! { @for warning in &warnings { p.notice.warn role="alert" { "Saved, but " bdi { (cut::line(warning)) } "." } } }
        }))
    }
}

async fn inherited_rules(page: &Page<'_>, scope: &Subject) -> Result<Rules, PageError> {
    let config = none_if_denied(page.api.call(view::config_in_force(scope)).await)?;
    Ok(config.and_then(|config| config.parse_rules().ok()).unwrap_or_default().inherited_after(None))
}
