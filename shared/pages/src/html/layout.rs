//! Renders the layout that all pages share, with the title and the main menu.

use super::controls::post;
use super::cut;
use super::notice::{SuccessNotice, error_notice};
use crate::address::PageName;
use crate::assets::{ICON, SCRIPTS, STYLE};
use crate::error::PageError;
use crate::page::Page;
use crate::pages::sign_in;
use crate::site::Site;
use http::StatusCode;
use maud::{DOCTYPE, Markup, html};
use registrar_access::{Action, Resource};
use registrar_http::UiPermissions;
use registrar_model::Subject;

/// Renders a whole page around its content. Above the content stands the error, or else the notice of success that the
/// query parameter `done` names.
pub(crate) fn of_page(page: &Page<'_>, title: &str, error: Option<&PageError>, content: &Markup) -> Markup {
    with_toolbar(page, title, &Markup::default(), error, content)
}

/// Renders a whole page as [`of_page`] does, with a `toolbar` beside its title.
pub(crate) fn with_toolbar(
    page: &Page<'_>,
    title: &str,
    toolbar: &Markup,
    error: Option<&PageError>,
    content: &Markup,
) -> Markup {
    let context = page.fields.context();
    let header = html! {
        a.brand href=(page.to_here(PageName::Subjects)) {
            img src=(ICON.address(page.site)) alt="";
            "registrar"
        }
        @if !context.is_default() {
            a.badge.context href=(page.to_here(PageName::Contexts)) {
                "Context "
                bdi { (context.as_str()) }
            }
        }
        (account(page))
        @if page.ui_permissions.is_some() { (navigation(page)) }
    };

    let main = html! {
        div.title {
            h1 { bdi { (cut::breakable(title)) } }
            (toolbar)
        }
        @if let Some(error) = error {
            (error_notice(page, error))
        } @else if let Ok(done) = page.fields.text("done").parse::<SuccessNotice>() {
            (done)
        }
        (content)
    };

    document(page.site, title, &header, &main)
}

pub(crate) fn of_refusal(site: &Site, error: &PageError, way_out: &Markup) -> Markup {
    let header = html! {
        a.brand href=(site.address(PageName::Subjects)) {
            img src=(ICON.address(site)) alt="";
            "registrar"
        }
    };
    let main = html! {
        h1 { (title_of(error)) }
        div.notice.bad role="alert" {
            samp { (cut::line(&error.message)) }
        }
        (way_out)
    };
    document(site, title_of(error), &header, &main)
}

pub(crate) fn title_of(error: &PageError) -> &'static str {
    match error.status {
        StatusCode::NOT_FOUND => "Not found",
        StatusCode::FORBIDDEN => "Not allowed",
        status if status.is_server_error() => "Try again later",
        _ => "This did not work",
    }
}

fn document(site: &Site, title: &str, header: &Markup, main: &Markup) -> Markup {
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                meta name="robots" content="noindex";
                title { (title) " · registrar" }
                link rel="icon" href=(ICON.address(site));
                link rel="stylesheet" href=(STYLE.address(site));
                @for script in &SCRIPTS { script src=(script.address(site)) defer {} }
            }
            body {
                a.skip href="#main" { "Skip to the content" }
                header {
                    div.bar { (header) }
                }
                main #main tabindex="-1" { (main) }
                footer data-scripted hidden {
                    label.choice {
                        input #shortcuts type="checkbox" checked;
                        span {
                            "Keys: "
                            kbd { "/" }
                            " searches, "
                            kbd { "j" }
                            " and "
                            kbd { "k" }
                            " move through a list"
                        }
                    }
                }
            }
        }
    }
}

fn account(page: &Page<'_>) -> Markup {
    html! {
        div.account {
            @if let Some(principal) = page.principal() {
                bdi.principal { (principal) }
                (post(page, PageName::SignOut, &html! { button.quiet { "Sign out" } }))
            } @else if page.ui_request.options().auth.is_open() {
                span.muted { "No authentication" }
            } @else if page.ui_permissions.is_some() && page.name != PageName::SignIn {
                a href=(sign_in::address(page)) { "Sign in" }
            }
        }
    }
}

/// Renders the main menu of the web UI. Entries that the visitor lacks the permission for, such as Audit, are left out.
fn navigation(page: &Page<'_>) -> Markup {
    let context = page.fields.context();
    let reads_ids = page.may_look_up(&context);
    let scope = Subject::new(context, "");
    let has_destinations = !page.ui_request.settings().exporter_destinations.is_empty();

    let main_entries = [
        (PageName::Subjects, "Subjects", true),
        (PageName::Check, "Check", true),
        (PageName::Drafts, "Drafts", true),
        (PageName::Lookup, "Look up", reads_ids),
        (PageName::Decode, "Decode", true),
    ];
    let minor_entries = [
        (PageName::Contexts, "Contexts", true),
        (PageName::Settings, "Settings", page.may(Action::ReadConfig, Resource::of_scope(&scope))),
        (PageName::Webhooks, "Webhooks", page.may(Action::ReadAudit, Resource::Registry)),
        (PageName::Exporters, "Exporters", has_destinations && page.may(Action::ManageExporters, Resource::Registry)),
        (PageName::Keys, "Keys", page.principal().is_some() && page.may(Action::ManageKeys, Resource::Registry)),
        (PageName::Statistics, "Statistics", page.may(Action::ReadAudit, Resource::Registry)),
        (PageName::Audit, "Audit", page.ui_permissions.as_ref().is_some_and(UiPermissions::may_audit)),
        (PageName::Api, "API", page.may(Action::ReadServer, Resource::Registry)),
    ];

    let links = |entries: &[(PageName, &str, bool)]| {
        html! {
            @for &(name, label, _) in entries.iter().filter(|(.., is_offered)| *is_offered) {
                a href=(page.to_here(name)) aria-current=[aria_current(name, page.name)] { (label) }
            }
        }
    };
    html! { nav aria-label="Main" { (links(&main_entries)) div.minor { (links(&minor_entries)) } } }
}

/// Returns the `aria-current` value of a menu entry: `page` if it is the shown page, `true` if the shown page belongs
/// to its section, and otherwise `None`.
fn aria_current(entry: PageName, shown_page: PageName) -> Option<&'static str> {
    if entry != section_of(shown_page) {
        return None;
    }
    Some(if entry == shown_page { "page" } else { "true" })
}

/// Returns the entry of the main menu to which a page belongs. For example, the page of a version belongs to Subjects.
fn section_of(page: PageName) -> PageName {
    match page {
        PageName::Subject
        | PageName::Version
        | PageName::Difference
        | PageName::Field
        | PageName::State
        | PageName::Delete
        | PageName::Restore
        | PageName::Refusals => PageName::Subjects,
        PageName::Register => PageName::Check,
        PageName::Draft => PageName::Drafts,
        PageName::Versions => PageName::Statistics,
        other => other,
    }
}
