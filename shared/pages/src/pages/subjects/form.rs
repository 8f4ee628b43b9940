//! The search box of the page Subjects, with its filters.

use crate::address::PageName;
use crate::html::controls::{check_box, folded_filters, hidden, select};
use crate::html::links;
use crate::page::Page;
use maud::{Markup, html};
use registrar_model::{Level, SchemaType};

const BY: [(&str, &str); 7] = [
    ("", "Anything"),
    ("name", "Start of the name"),
    ("record", "Record"),
    ("field", "Field"),
    ("doc", "Documentation"),
    ("tag", "Tag"),
    ("owner", "Owner"),
];
const STATES: [(&str, &str); 6] = [
    ("", "Not deleted"),
    ("enabled", "Enabled"),
    ("deprecated", "Deprecated"),
    ("disabled", "Disabled"),
    ("deleted", "Soft-deleted"),
    ("all", "All"),
];
const OWN_SETTINGS: [(&str, &str); 4] =
    [("", "Own or inherited"), ("any", "Own level or mode"), ("level", "Own level"), ("mode", "Own mode")];
/// The query parameters that links set, and that stay when the form is sent.
const KEPT: [&str; 3] = ["group", "sort", "descending"];
const FILTERS: [&str; 7] = ["by", "state", "level", "own", "type", "hideInternal", "older"];

/// Renders the form. `contexts` are the names that its menu of contexts offers.
pub(super) fn of(page: &Page<'_>, contexts: &[String]) -> Markup {
    let fields = &page.fields;
    let active_count = FILTERS.iter().filter(|name| fields.given(name).is_some()).count();
    html! {
        form.filters role="search" action=(page.to(PageName::Subjects)) data-live {
            div.field.grow {
                label for="q" { "Search" }
                input
                    #q
                    type="search"
                    name="q"
                    value=(fields.text("q"))
                    placeholder="orders, field:email, an id or guid"
                    autocomplete="off"
                    autocapitalize="none"
                    spellcheck="false";
            }
            button { "Search" }
            @for name in KEPT {
                @if let Some(value) = fields.given(name) { (hidden(name, &value)) }
            }
            (folded_filters(active_count + usize::from(!fields.means_all_contexts()), &filters(page, contexts)))
        }
    }
}

fn filters(page: &Page<'_>, contexts: &[String]) -> Markup {
    let fields = &page.fields;
    let has_search = page.ui_request.settings().search;
    let search_kinds = BY.into_iter().filter(|(by, _)| has_search || matches!(*by, "" | "name"));

    let context = fields.context();
    let chosen_context = if fields.means_all_contexts() { "*" } else { context.as_str() };
    let context_options = contexts.iter().map(|name| (name.as_str(), if name == "." { "Default" } else { name }));
    let levels = Level::ALL.iter().map(|level| (level.name(), level.name()));
    let types = SchemaType::ALL.iter().map(|schema_type| (schema_type.name(), links::language(*schema_type)));

    html! {
        (select("In", "by", fields.text("by"), search_kinds))
        (select("Context", "context", chosen_context, context_options.chain([("*", "All contexts")])))
        (select("State", "state", fields.text("state"), STATES))
        (select("Level", "level", fields.text("level"), [("", "All")].into_iter().chain(levels)))
        (select("Settings", "own", fields.text("own"), OWN_SETTINGS))
        (select("Type", "type", fields.text("type"), [("", "All")].into_iter().chain(types)))
        div.choices {
            (check_box("Hide Kafka Streams' internal subjects", "hideInternal", fields.flag("hideInternal")))
            @if has_search { (check_box("Older versions, too", "older", fields.flag("older"))) }
        }
    }
}
