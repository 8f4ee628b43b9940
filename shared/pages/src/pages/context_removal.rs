//! The page that deletes a context without subjects, together with its settings and drafts. The API leaves those, and a
//! new context of that name would inherit them.

use super::shown_state::ShownState;
use super::{exposure, in_force};
use crate::address::PageName;
use crate::api::answers::Draft;
use crate::api::name_of;
use crate::error::PageError;
use crate::html::controls::{count_of, hidden, post};
use crate::html::cut::TruncatedList;
use crate::html::links;
use crate::html::notice::SuccessNotice;
use crate::page::{Page, PageResult};
use http::StatusCode;
use maud::html;
use registrar_access::{Action, Resource};
use registrar_client::calls::{self, Setting};
use registrar_client::{Transport, next_query};
use registrar_explain::exposure::by_configuration;
use registrar_model::{ContextName, Subject};
use std::collections::BTreeSet;

/// What is stored in a context that has no versions.
#[derive(Default)]
struct Remains {
    /// The context itself and its subjects, as far as they have a mode or a configuration.
    scopes: BTreeSet<Subject>,
    /// The subjects that have drafts.
    drafted: BTreeSet<Subject>,
}

/// Whether a context has no subjects that the visitor may read, not even soft-deleted ones.
pub(super) async fn is_empty(page: &Page<'_>, context: &ContextName) -> Result<bool, PageError> {
    let prefix = Subject::new(context.clone(), "");
    let subjects = calls::subjects().with("subjectPrefix", prefix).flag("deleted", true).with("limit", 1);
    Ok(page.api.call(subjects).await?.is_empty())
}

/// Returns the context that the request names, if the visitor may delete it now.
async fn deletable_context(page: &Page<'_>) -> Result<ContextName, PageError> {
    let context =
        ContextName::parse_lenient(page.fields.text("name")).filter(|name| !name.is_default() && !name.is_global());
    let context = context.ok_or_else(|| PageError::invalid("Name a context other than the default one."))?;
    if !page.may_change(Action::ChangeContext, Resource::Context(&context)) {
        return Err(PageError::forbidden(format!("You may not delete the context {}.", context.as_str())));
    }
    if !is_empty(page, &context).await? {
        return Err(PageError::unfit(format!(
            "The context {} has subjects. Delete them permanently first.",
            context.as_str()
        )));
    }
    Ok(context)
}

impl Remains {
    /// Reads the registry's inventory, which is the only list of the subjects that have nothing but settings.
    async fn read(page: &Page<'_>, context: &ContextName) -> Result<Self, PageError> {
        let within = |names: &[String]| -> Vec<Subject> {
            names.iter().map(|name| Subject::parse(name)).filter(|scope| scope.context() == context).collect()
        };

        let mut remains = Self::default();
        let mut call = calls::inventory();
        while !page.ui_request.is_short_of_time() {
            let response = page.api.respond(&call).await?;
            let inventory = page.api.read(&call, &response)?;
            remains.scopes.extend(within(&inventory.settings));
            remains.drafted.extend(within(&inventory.drafts));

            let Some(query) = next_query(response.headers()) else { return remains.if_known(page, context).await };
            call.path = format!("{}?{query}", calls::inventory().path);
        }
        let message =
            "The registry is too large to find all settings of this context from a page. Nothing was deleted.";
        Err(PageError::new(StatusCode::UNPROCESSABLE_ENTITY, message))
    }

    /// Fails if nothing is stored in the context, and it is not listed either.
    async fn if_known(self, page: &Page<'_>, context: &ContextName) -> Result<Self, PageError> {
        let is_empty = self.scopes.is_empty() && self.drafted.is_empty();
        if is_empty && !page.api.call(calls::contexts()).await?.iter().any(|name| name == context.as_str()) {
            return Err(PageError::new(StatusCode::NOT_FOUND, format!("There is no context {}.", context.as_str())));
        }
        Ok(self)
    }

    fn state(&self) -> ShownState {
        let names = |scopes: &BTreeSet<Subject>| scopes.iter().map(Subject::to_string).collect::<Vec<_>>();
        ShownState::of(&serde_json::json!([names(&self.scopes), names(&self.drafted)]))
    }

    /// Removes everything. The modes go first, because a read-only one refuses all else.
    async fn remove(&self, page: &Page<'_>) -> Result<(), PageError> {
        for setting in [Setting::Mode, Setting::Config] {
            for scope in &self.scopes {
                if in_force::stored(page, setting, scope).await?.is_some() {
                    page.api
                        .change(calls::reset(setting, scope).allowing_plain_text(setting == Setting::Config))
                        .await?;
                }
            }
        }

        for subject in &self.drafted {
            let drafts: Vec<Draft> = page.api.fetch(calls::drafts::list(name_of(subject))).await?;
            for draft in drafts {
                let number = draft.draft.try_into().map_err(PageError::unfit)?;
                page.api.change(calls::drafts::discard(name_of(subject), number)).await?;
            }
        }
        Ok(())
    }
}

/// Asks the visitor to confirm the deletion, and lists what goes with the context. `error` says why a posted form was
/// refused.
pub(crate) async fn show(page: &Page<'_>, error: Option<PageError>) -> PageResult {
    let context = deletable_context(page).await?;
    let remains = Remains::read(page, &context).await?;
    let Remains { scopes, drafted } = &remains;
    let settings = scopes.iter().map(|scope| html! { li { "the settings of " (links::scope(page, scope)) } });
    let settings = TruncatedList::of(page, scopes.len(), settings);

    let form = html! {
        (hidden("name", &context.as_str()))
        (remains.state().field())
        div.actions {
            button.danger name="delete" value="true" { "Delete the context" }
            a.button.quiet href=(page.to(PageName::Contexts)) { "Cancel" }
        }
    };
    let question = html! {
        div.card.narrow {
            p.lead { "This deletes the context " bdi { (context.as_str()) } ". It cannot be undone." }
            @if scopes.is_empty() && drafted.is_empty() { p { "It has no subjects, settings or drafts." } } @else {
                p { "It has no subjects. These are deleted with it:" }
                ul {
                    (settings)
                    @if !drafted.is_empty() { li { "the drafts of " (count_of(drafted.len(), "subject")) } }
                }
                (settings.note("scopes", "The others are deleted too."))
            }
            (post(page, PageName::Contexts, &form))
        }
    };
    Ok(page.show_with(error.as_ref(), "Delete a context", &question))
}

pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let context = deletable_context(page).await?;
    let remains = Remains::read(page, &context).await?;
    if let Err(error) = remains.state().require_posted(page, "The context") {
        return show(page, Some(error)).await;
    }
    let contexts_page = page.to(PageName::Contexts);

    let mut exposures = Vec::new();
    for scope in &remains.scopes {
        exposures.extend(Box::pin(by_configuration(&page.api, scope, None)).await?);
    }
    if let Some(question) = exposure::unconfirmed(page, &exposures, &contexts_page)? {
        return Ok(question);
    }

    // The registry refuses this if the context has a subject that is new or hidden, which then keeps its settings.
    let deleted = match page.api.change(calls::delete_context(context.as_str())).await {
        Ok(()) => remains.remove(page).await.map_err(|error| PageError {
            message: format!("The context is deleted, but not all its settings and drafts. {}", error.message),
            ..error
        }),
        refused => refused,
    };
    match deleted {
        Ok(()) => Ok(SuccessNotice::DeletedPermanently.at(contexts_page)),
        Err(error) => show(page, Some(error.for_form()?)).await,
    }
}
