//! The page that lists the API keys, for administrators. They are changed only outside the web UI.

use crate::address::PageName;
use crate::api::ListPage;
use crate::html::controls::{cursor_pager, long_table};
use crate::html::time::{day, instant};
use crate::html::{code, cut};
use crate::page::{Page, PageResult};
use maud::html;
use registrar_api::Key;
use registrar_client::calls;

/// Shows one page of the API keys as a table.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let ListPage { items, next } =
        page.api.list::<Key<'_>>(calls::keys().with_each("cursor", page.fields.given("cursor"))).await?;

    let text = |text: &str| html! { samp { (cut::line(text)) } };
    let time_or_never =
        |millis: Option<u64>| millis.map_or_else(|| html! { "never" }, |at| html! { samp { (instant(at)) } });
    let row = |key: &Key<'_>| {
        [
            text(&key.principal),
            text(&key.id),
            text(&key.roles.join(", ")),
            text(&key.description),
            // Only the day of a use is recorded.
            key.last_used.map_or_else(|| time_or_never(None), |at| html! { time { (day(at)) } }),
            time_or_never(key.expires),
        ]
    };

    let headings = ["Principal", "Id", "Roles", "Description", "Last used", "Expires"];
    let table = long_table(
        page,
        "Keys",
        headings,
        items.len(),
        items.iter().map(row),
        "The command registrar keys list shows all.",
    );

    let content = html! {
        (table)
        (cursor_pager(page, page.to(PageName::Keys), next))
        p { "To create, rotate or revoke a key, see:" }
        (code::plain("Command", "registrar keys --help"))
    };
    Ok(page.show("API keys", &content))
}
