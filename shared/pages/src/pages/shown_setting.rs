//! Saves a settings form only if the stored setting is still the one that the form showed, so that it cannot undo
//! somebody else's change.

use crate::api::none_if_not_found;
use crate::error::PageError;
use crate::html::controls::hidden;
use crate::page::Page;
use http::StatusCode;
use maud::Markup;
use registrar_client::calls::Setting;
use registrar_client::{Call, calls};
use registrar_model::Subject;
use serde_json::Value;

/// The configuration or mode that is set at exactly one scope, with the `ETag` by which a form detects later changes.
pub(crate) struct ShownSetting {
    pub(crate) stored: Option<Value>,
    /// The name of the hidden form field that carries the tag.
    field_name: &'static str,
    /// The `ETag` without quotes. It is empty if nothing is set.
    tag: String,
}

impl ShownSetting {
    pub(crate) async fn read(page: &Page<'_>, setting: Setting, scope: &Subject) -> Result<Self, PageError> {
        let (stored, tag) =
            none_if_not_found(page.api.tagged(calls::setting(setting, scope).flag("stored", true)).await)?.unzip();
        let field_name = if matches!(setting, Setting::Mode) { "shownMode" } else { "shown" };
        Ok(Self { stored, field_name, tag: tag.unwrap_or_default().replace('"', "") })
    }

    pub(crate) fn field(&self) -> Markup {
        hidden(self.field_name, &self.tag)
    }

    /// Whether the stored setting is still the one that the posted form was showing.
    pub(crate) fn is_posted(&self, page: &Page<'_>) -> bool {
        page.fields.text(self.field_name) == self.tag
    }

    /// Fails unless the stored setting is still the one that the posted form was showing.
    pub(crate) fn require_posted(&self, page: &Page<'_>) -> Result<(), PageError> {
        if self.is_posted(page) { Ok(()) } else { Err(outdated()) }
    }

    /// Sends the request that writes this setting, on condition that it is unchanged since it was read. The registry
    /// checks that in its transaction, and a mismatch gives a 409 error.
    pub(crate) async fn save(&self, page: &Page<'_>, call: Call<impl Sized>) -> Result<(), PageError> {
        let tag = (!self.tag.is_empty()).then(|| format!("\"{}\"", self.tag));
        let saved = page.api.change_if(tag.as_deref(), call).await;
        saved.map_err(|error| if error.status == StatusCode::PRECONDITION_FAILED { outdated() } else { error })
    }
}

fn outdated() -> PageError {
    let message =
        "Somebody has changed this setting since you opened the page. Nothing was saved; this is the new one.";
    PageError::new(StatusCode::CONFLICT, message)
}
