//! Saves the posted settings form, which has the configuration and the mode of one scope.

use crate::address::PageName;
use crate::error::PageError;
use crate::html::controls::{hidden, post, table};
use crate::html::notice::SuccessNotice;
use crate::html::{cut, links};
use crate::page::{Page, PageResult};
use crate::pages::in_force::{MEMBERS, MemberKind};
use crate::pages::mode::mode_in;
use crate::pages::shown_setting::ShownSetting;
use bytes::Bytes;
use http::Response;
use maud::html;
use registrar_client::calls::{self, Setting};
use registrar_client::view::NOT_INHERITED;
use registrar_explain::exposure::by_configuration;
use registrar_model::{Mode, Subject};
use serde_json::{Map, Value, json};

const LEVEL: &str = "compatibilityLevel";

/// What a form does to the configuration of its scope.
enum ConfigChange {
    /// These members of the request differ from the stored ones.
    Update(Map<String, Value>),
    /// The scope follows the one above it again.
    Remove,
}

/// Saves the parts of the form that differ from what is stored. It writes nothing if one of them has changed since the
/// form was shown.
pub(super) async fn save(page: &Page<'_>, scope: &Subject) -> PageResult {
    let way_back = page.to(PageName::Settings).with("scope", scope);
    let mode = changed_mode(page, scope).await?;
    let config = ShownSetting::read(page, Setting::Config, scope).await?;
    let change = config_change(page, &config)?;

    let stores = mode.is_some() || matches!(change, Some(ConfigChange::Update(_)));
    if stores && scope.name().contains('*') && crate::api::none_if_not_found(page.api.summary(scope).await)?.is_none() {
        return Err(PageError::unfit("No subject has this name, and a * is no pattern here, so nothing is saved."));
    }
    refuse_on_alias(page, scope, &config, change.as_ref(), mode.is_some())?;

    // A read-only mode would refuse the configuration, so the mode comes last.
    if let Some(change) = &change {
        config.require_posted(page)?;
        if page.fields.flag("inherit") && !page.fields.flag("confirmed") {
            return Ok(ask_before_removal(page, scope, &config, mode.as_ref()));
        }
        let update = if let ConfigChange::Update(update) = change { Some(update) } else { None };
        let exposures = Box::pin(by_configuration(&page.api, scope, update)).await?;
        if let Some(question) = crate::pages::exposure::unconfirmed(page, &exposures, &way_back)? {
            return Ok(question);
        }
        save_config(page, scope, &config, update).await?;
    }

    if let Some(mode) = mode {
        // Without `force`, IMPORT would delete soft-deleted versions permanently, and nobody would have confirmed that.
        let call = calls::set(Setting::Mode, scope, json!({ "mode": page.fields.given("mode") })).flag("force", true);
        mode.save(page, call).await.map_err(|error| if change.is_some() { only_half_saved(&error) } else { error })?;
    }
    Ok(SuccessNotice::Saved.at(way_back))
}

/// Shows the question that lists the options which a return to the inherited configuration removes. `mode` is the stored
/// mode, if the form has chosen another.
fn ask_before_removal(
    page: &Page<'_>,
    scope: &Subject,
    config: &ShownSetting,
    mode: Option<&ShownSetting>,
) -> Response<Bytes> {
    let options = MEMBERS.iter().filter_map(|(name, label, _)| {
        let value = config.stored.as_ref()?.get(name)?;
        Some([html! { (label) }, html! { code { (cut::line(&registrar_client::plain(value))) } }])
    });
    let form = html! {
        (hidden("scope", scope)) (hidden("inherit", &true)) (config.field())
        @if let Some(mode) = mode {
            (mode.field()) (hidden("mode", &page.fields.text("mode")))
            p { "The mode becomes " code { (page.fields.given("mode").unwrap_or("the inherited one")) } "." }
        }
        div.actions {
            button.danger name="confirmed" value="true" { "Remove these options" }
            a.button.quiet href=(page.to(PageName::Settings).with("scope", scope)) { "Cancel" }
        }
    };
    page.show("Return to the inherited configuration", &html! {
        p.lead { "This removes these options of " bdi { (links::scope_name(scope)) } ". Inherited values or the server's defaults take their place." }
        (table("Options that are removed", ["Option", "Value"], options))
        (post(page, PageName::Settings, &form))
    })
}

/// Fails if the form would give an alias a mode or a configuration, because only those of its target count.
fn refuse_on_alias(
    page: &Page<'_>,
    scope: &Subject,
    config: &ShownSetting,
    change: Option<&ConfigChange>,
    is_mode_changed: bool,
) -> Result<(), PageError> {
    let mut members = match change {
        Some(ConfigChange::Remove) => return Ok(()),
        Some(ConfigChange::Update(members)) => members.clone(),
        None => Map::new(),
    };
    if is_mode_changed {
        members.insert("mode".to_owned(), page.fields.given("mode").into());
    }

    let present = super::missed::alias_target(scope, config);
    let Some(target) = registrar_client::coverage::target_that_overrides(scope, present, &members.into()) else {
        return Ok(());
    };
    Err(PageError::unfit(format!(
        "Nothing is saved. This name is an alias of {target}, and only the settings of that subject count."
    )))
}

fn only_half_saved(error: &PageError) -> PageError {
    let cause = error.message.replace(" Nothing was saved; this is the new one.", "");
    PageError { message: format!("The configuration is saved, but the mode is not. {cause}"), ..*error }
}

/// Returns the stored mode if the form has another one.
async fn changed_mode(page: &Page<'_>, scope: &Subject) -> Result<Option<ShownSetting>, PageError> {
    if !page.fields.has("mode") {
        return Ok(None);
    }
    let mode = ShownSetting::read(page, Setting::Mode, scope).await?;
    if mode.stored.as_ref().and_then(mode_in).map(Mode::name) == page.fields.given("mode") {
        return Ok(None);
    }
    mode.require_posted(page)?;
    Ok(Some(mode))
}

/// Returns how the form changes the stored configuration, or `None` if it does not. Only the members that differ are
/// sent, because setting an alias needs a permission on its target.
fn config_change(page: &Page<'_>, config: &ShownSetting) -> Result<Option<ConfigChange>, PageError> {
    let stored = config.stored.clone().unwrap_or_default();
    let removal = config.stored.is_some().then_some(ConfigChange::Remove);
    if page.fields.flag("inherit") {
        return Ok(removal);
    }
    if !MEMBERS.iter().any(|(name, ..)| page.fields.has(name)) {
        return Ok(None);
    }

    let mut posted = posted_config(page, &stored)?;
    if posted.values().all(Value::is_null) && stored[NOT_INHERITED].is_null() {
        return Ok(removal);
    }

    posted.retain(|name, value| *value != stored[name]);
    if let Some(level) = posted.remove(LEVEL) {
        posted.insert("compatibility".to_owned(), level);
    }
    Ok((!posted.is_empty()).then_some(ConfigChange::Update(posted)))
}

/// Returns each member of a configuration as the form has it. One that is not set is null.
fn posted_config(page: &Page<'_>, stored: &Value) -> Result<Map<String, Value>, PageError> {
    let mut posted = Map::new();
    for (name, label, kind) in MEMBERS {
        let value = match (page.fields.text(name), kind) {
            (text, _) if text.trim().is_empty() => Value::Null,
            (text, MemberKind::Switch | MemberKind::Json) => page.json_member(name, label, text)?,
            (text, _) if stored[name] == text => text.into(),
            (text, _) => text.trim().into(),
        };
        posted.insert(name.to_owned(), value);
    }
    Ok(posted)
}

/// Writes the members in `update`, or with `None` removes the configuration.
async fn save_config(
    page: &Page<'_>,
    scope: &Subject,
    config: &ShownSetting,
    update: Option<&Map<String, Value>>,
) -> Result<(), PageError> {
    let Some(update) = update.cloned() else {
        return config.save(page, calls::reset(Setting::Config, scope).allowing_plain_text(true)).await;
    };
    config.save(page, calls::set(Setting::Config, scope, update.into()).allowing_plain_text(true)).await
}
