//! Renders `curl` commands to copy, and the placeholders for empty lists that offer one.

use super::code;
use crate::api::name_of;
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::{Call, calls};
use registrar_http::AccessMode;
use registrar_model::Subject;
use registrar_text::shell_quoted;
use serde_json::{Value, json};

const FIRST_SCHEMA: &str = r#"{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}"#;

/// Renders the `curl` command that sends this REST request, as a code block to copy.
pub(crate) fn curl(page: &Page<'_>, call: &Call<impl Sized>) -> Markup {
    // A colon needs no escape, and contexts are easier to read with it.
    curl_of(page, call.method.as_str(), &call.path.replace("%3A", ":"), call.body.as_ref())
}

/// Renders the `curl` command for a method, path and body, with placeholders for the credentials that the server needs.
pub(crate) fn curl_of(page: &Page<'_>, method: &str, route: &str, body: Option<&Value>) -> Markup {
    let url = page.site.api().map_or_else(
        || format!("\"$SCHEMA_REGISTRY_URL\"{}", shell_quoted(route)),
        |api| shell_quoted(&format!("{api}{route}")),
    );
    // Otherwise curl resolves the subjects `.` and `..`, and calls another route.
    let has_dots = route.split(['/', '?']).any(|segment| matches!(segment, "." | ".."));
    let url = if has_dots { format!("--path-as-is {url}") } else { url };
    let credentials = match page.ui_request.options().auth.mode {
        None | Some(AccessMode::Anonymous) => None,
        Some(AccessMode::Keys | AccessMode::ReportOnly) => Some("-H \"X-API-Key: $REGISTRAR_API_KEY\""),
        Some(AccessMode::Authorizer) => Some("-H \"Authorization: Bearer $TOKEN\""),
        Some(AccessMode::Iam) => Some(
            "--aws-sigv4 aws:amz -u \"$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY\" \
             -H \"X-Amz-Security-Token: $AWS_SESSION_TOKEN\"",
        ),
    };
    let mut lines = vec![if method == "GET" { format!("curl {url}") } else { format!("curl -X {method} {url}") }];
    lines.extend(credentials.map(str::to_owned));
    lines.extend(
        body.map(|body| format!("-H 'Content-Type: application/json' \\\n  -d {}", shell_quoted(&body.to_string()))),
    );
    code::plain("Command", &lines.join(" \\\n  "))
}

/// Renders a `command` below the words that `lead` to it.
pub(crate) fn suggestion(lead: &str, command: &Markup) -> Markup {
    html! { p { (lead) } (command) }
}

/// Suggests the `curl` command that registers a small example schema under `subject`, if the visitor may do that.
pub(crate) fn register(page: &Page<'_>, lead: &str, subject: &Subject) -> Markup {
    let call = calls::register(name_of(subject), json!({ "schema": FIRST_SCHEMA }));
    html! { @if page.may_register(subject) { (suggestion(lead, &curl(page, &call))) } }
}

/// Suggests registering an example schema under the subject `example-value` in the visitor's context, if they may do
/// that. No real subject is likely to have that name.
pub(crate) fn register_first(page: &Page<'_>, lead: &str) -> Markup {
    register(page, lead, &Subject::new(page.fields.context(), "example-value"))
}

/// Renders the empty state of a page: what is missing, and what the visitor can do next.
pub(crate) fn empty(what: &str, next: &Markup) -> Markup {
    html! {
        div.empty {
            p.lead { (what) }
            (next)
        }
    }
}
