//! The page that undeletes soft-deleted versions (`docs/guides/versions.md`).

use super::shown_state::ShownState;
use crate::address::PageName;
use crate::api::answers::Summary;
use crate::api::name_of;
use crate::error::PageError;
use crate::html::controls::{hidden, post};
use crate::html::notice::SuccessNotice;
use crate::html::{command, links};
use crate::page::{Page, PageResult};
use maud::html;
use registrar_access::{Action, Resource};
use registrar_api::ErrorCode;
use registrar_client::{Transport, UndeleteStopped, calls, deleted_with_subject, undelete_versions};
use registrar_explain::assess::find_returning_misreadings;
use registrar_explain::exposure::LatestChange;
use std::cmp::Reverse;
use std::collections::HashSet;

/// The most soft-deleted versions that the undelete form offers at once. Each is undeleted by a write of its own.
const AT_A_TIME: usize = 100;

/// Shows the form that undeletes a subject's soft-deleted versions, or only the one in the field `version`. `error`
/// says why a posted form was refused.
pub(crate) async fn show(page: &Page<'_>, error: Option<PageError>) -> PageResult {
    let summary = page.api.shown_subject(&page.fields.subject()?).await?;
    let subject = &summary.subject;
    let requested_version = page.fields.number::<u32>("version")?;
    page.require_permission(Action::UndeleteVersion, subject)?;

    let mut deleted_versions = summary.deleted_versions.clone();
    deleted_versions.retain(|version| requested_version.is_none_or(|requested| requested == *version));
    let title = format!("Undelete {subject}");
    if deleted_versions.is_empty() {
        let list = command::curl(page, &calls::versions(name_of(subject)).flag("deletedOnly", true));
        let next = html! {
            "Go back to "
            (links::subject(page, subject))
            ", or list its soft-deleted versions:"
        };
        return Ok(page.show_with(
            error.as_ref(),
            &title,
            &command::empty("There is nothing to undelete.", &html! { p { (next) } (list) }),
        ));
    }

    // The versions that were deleted with the whole subject are ticked and come first. A single version is ticked too.
    let deleted_together = page.api.call(deleted_with_subject(&name_of(subject))).await?.deleted_versions;
    let preselected = if deleted_versions.len() == 1 { &deleted_versions } else { &deleted_together };
    let chosen = chosen_versions(page);
    let ticked_versions: HashSet<_> = chosen.as_ref().unwrap_or(preselected).iter().copied().collect();
    let offers_force = error.as_ref().is_some_and(is_incompatibility)
        && page.may(Action::RegisterUnchecked, Resource::Subject(subject));
    deleted_versions.sort_by_key(|version| Reverse((ticked_versions.contains(version), *version)));

    let form = html! {
        (hidden("subject", subject))
        fieldset {
            legend { "Soft-deleted versions" }
            @for version in deleted_versions.iter().take(AT_A_TIME) {
                div.choice {
                    input
                        type="checkbox"
                        name="restored"
                        value=(version)
                        checked[ticked_versions.contains(version)]
                        aria-label={ "Undelete version " (version) };
                    (links::version(page, subject, *version))
                    @if !ticked_versions.contains(version) && !deleted_together.contains(version) { span.muted { "not deleted with the subject" } }
                }
            }
        }
        @if deleted_versions.len() > AT_A_TIME {
            p.muted { "The other versions are offered once these are undeleted." }
        }
        @if let Some(chosen) = chosen.as_ref().filter(|_| offers_force) {
            label.choice {
                input type="checkbox" name="force" value=(state_of(&summary, chosen).digest());
                span { "Undelete these versions although they are incompatible" }
            }
        }
        div.actions {
            button { "Undelete" }
            a.button.quiet href=(page.to_subject(subject)) { "Cancel" }
        }
    };

    Ok(page.show_with(error.as_ref(), &title, &html! {
        div.card.narrow {
            p {
                "A version keeps its number and id. It must be compatible with the live versions, by the level in force now. "
                "Versions that were deleted with their subject return as they were."
            }
            (post(page, PageName::Restore, &form))
        }
    }))
}

fn chosen_versions(page: &Page<'_>) -> Option<Vec<u32>> {
    let mut versions: Vec<u32> = page.fields.all("restored").map(|text| text.parse().ok()).collect::<Option<_>>()?;
    versions.sort_unstable();
    versions.dedup();
    (!versions.is_empty()).then_some(versions)
}

/// Returns the state for which alone the confirmation of an incompatibility holds.
fn state_of(summary: &Summary, chosen: &[u32]) -> ShownState {
    ShownState::of(&serde_json::json!([summary.versions, chosen]))
}

fn is_incompatibility(error: &PageError) -> bool {
    matches!(error.code.and_then(ErrorCode::from_number), Some(ErrorCode::Incompatible | ErrorCode::LegacyIncompatible))
}

/// Returns why the registry has refused to undelete a version, and what the visitor can do.
fn reason(error: &PageError) -> String {
    if is_incompatibility(error) {
        "It is incompatible with a live version. Leave it out, or have an operator confirm that on this page."
            .to_owned()
    } else if error.message.contains("No schema reference found") {
        "It refers to a version that is deleted. Undelete that first: the tab References names it.".to_owned()
    } else {
        error.clone().summarized().message
    }
}

/// Undeletes the versions that are ticked in the posted form, or none if one of them is refused.
pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let subject = page.fields.subject()?;
    let Some(versions) = chosen_versions(page) else {
        return show(page, Some(PageError::invalid("Choose at least one version."))).await;
    };

    let change = Box::pin(LatestChange::by_undelete(&page.api, &subject, &versions)).await?;
    // The versions that were deleted with their subject only restore its history as it was.
    let deleted_together = page.api.call(deleted_with_subject(&name_of(&subject))).await?.deleted_versions;
    let single: Vec<_> = versions.iter().copied().filter(|version| !deleted_together.contains(version)).collect();
    let misreadings = Box::pin(find_returning_misreadings(&page.api, &name_of(&subject), &single)).await?;
    let way_back = page.to_subject(&subject);
    if let Some(question) = super::exposure::unconfirmed_with(page, &change.exposures, misreadings, &way_back)? {
        return Ok(question);
    }

    let force = match page.fields.given("force") {
        Some(confirmed) => confirmed == state_of(&page.api.summary(&subject).await?, &versions).digest(),
        None => false,
    };
    let Err(UndeleteStopped { version, left, error }) =
        undelete_versions(&page.api, &name_of(&subject), &versions, force).await
    else {
        return Ok(SuccessNotice::Restored.at(page.to_subject(&subject)));
    };

    let before = if left.len() == versions.len() { "" } else { " The chosen versions before it are undeleted." };
    let message = if error.status.is_server_error() {
        // The write may have taken effect. An undelete of a live version changes nothing.
        format!("Undeleting version {version} has failed.{before} You can send the form again. {}", error.message)
    } else {
        let others = if before.is_empty() { " Nothing was written." } else { before };
        format!("Version {version} cannot be undeleted.{others} {}", reason(&error))
    };
    show(page, Some(PageError { message, ..error }.for_form()?)).await
}
