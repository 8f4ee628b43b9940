//! Asks the visitor to confirm a posted form that adds no version, but would expose a sensitive field.

use super::gate::{ACCEPT_FIELD, confirmation_box, posted_approvals};
use crate::error::PageError;
use crate::html::controls::{hidden, post};
use crate::html::cut;
use crate::page::Page;
use bytes::Bytes;
use http::{Response, StatusCode};
use maud::html;
use registrar_explain::exposure::missing_approval;
use registrar_explain::hazards::Hazard;

/// The most exposures that the page lists. Its box approves all of them, and it says how many there are.
const MOST_LISTED: usize = 50;

/// Returns the page that shows the `exposures` and repeats the form, or `None` if the form may take effect. `way_back`
/// is the address at which the visitor can leave it.
pub(super) fn unconfirmed(
    page: &Page<'_>,
    exposures: &[Hazard],
    way_back: &impl maud::Render,
) -> Result<Option<Response<Bytes>>, PageError> {
    let Some(id) = missing_approval(exposures, &posted_approvals(page)?) else { return Ok(None) };

    let form = html! {
        @for (name, value) in page.fields.pairs().filter(|(name, _)| !["token", ACCEPT_FIELD].contains(name)) {
            (hidden(name, &value))
        }
        (confirmation_box(&id))
        div.actions {
            button.danger { "Continue" }
            a.button.quiet href=(way_back) { "Cancel" }
        }
    };

    let error = PageError::new(StatusCode::CONFLICT, "Nothing is changed until you confirm the findings below.");
    Ok(Some(page.show_with(Some(&error), "Confirm plain text", &html! {
        div.card.narrow {
            @for exposure in exposures.iter().take(MOST_LISTED) { p.notice.bad { samp { (cut::line(&exposure.message)) } } }
            @if exposures.len() > MOST_LISTED { p { "These are the first " (MOST_LISTED) " of " (exposures.len()) " findings." } }
            (post(page, page.name, &form))
        }
    })))
}
