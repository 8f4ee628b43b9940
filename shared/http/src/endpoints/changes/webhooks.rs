//! The routes for the delivery state of webhooks and their undelivered changes (dead letters). No request can name a
//! webhook's URL: only the server's settings do.

use crate::Limits;
use crate::auth::sealing;
use crate::protocol::cursor;
use crate::protocol::parameters::{CURSOR, LIMIT};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use bytes::Bytes;
use registrar_access::{Action, Resource};
use registrar_api as api;
use registrar_api::ErrorCode::WebhookNotFound;
use registrar_delivery::{WebhookNotes, show_change};
use registrar_registry::WEBHOOK;
use registrar_settings::declared;
use registrar_store::FeedCursor;

const MAX_COUNTED_DEAD_LETTERS: usize = 1_000;

pub(crate) static LIST: Route = Route::get(
    "/x/webhooks",
    &list,
    RouteInfo {
        id: "listWebhooks",
        rule: AccessRule::Registry(Action::ReadAudit),
        group: "Changes",
        summary: "List the webhooks with their failures",
        activity: "listing webhooks",
        success: Success::json("Each webhook that a server has run, by name.", List(&Named(api::Webhook::NAME))),
    },
)
.no_store();

/// Handles `GET /x/webhooks`: lists each webhook with its state, its lag behind the feed, and the number of its dead
/// letters, which are the changes that it has failed to deliver. Of the first 1,000 dead letters, it counts those that
/// the caller may see.
async fn list(call: Call) -> HandlerResult {
    let store = call.registry().store();
    let progress_by_name = store.all_progress(WEBHOOK).await?;
    let mut webhooks = Vec::new();
    let feed = store.feed().await?;

    for (name, progress) in progress_by_name.into_iter().filter(|(_, progress)| progress.revision > 0) {
        let notes = WebhookNotes::of(&progress).map_err(RequestError::Internal)?;
        let state = match notes {
            WebhookNotes { is_unconfigured: true, .. } => "NOT_CONFIGURED",
            _ if !feed.is_on => "FEED_OFF",
            WebhookNotes { is_stopped: true, .. } => "STOPPED",
            WebhookNotes { attempts: 1.., .. } => "RETRYING",
            _ => "ACTIVE",
        };

        let mut letters = store.dead_letters(&name, 0, MAX_COUNTED_DEAD_LETTERS).await?;
        letters.retain_mut(|letter| call.registry().screen_change(&mut letter.entry.event.effect));

        webhooks.push(api::Webhook {
            dead_letters: letters.len(),
            name,
            destination: notes.destination,
            state: state.to_owned(),
            lag: FeedCursor::parse(&notes.cursor)
                .map_or(0, |cursor| feed.last.position.saturating_sub(cursor.position)),
            attempts: notes.attempts,
            next_attempt: notes.next_attempt,
            last_success: notes.last_success,
            last_failure: notes.last_failure,
            last_error: notes.last_error,
        });
    }
    json(&webhooks)
}

pub(crate) static FORGET: Route = Route::delete(
    "/x/webhooks/{webhook}",
    &forget,
    RouteInfo {
        id: "forgetWebhook",
        rule: AccessRule::Registry(Action::UpdateConfig),
        group: "Changes",
        summary: "Forget the progress and the dead letters of a webhook",
        activity: "forgetting a webhook",
        success: Success::nothing("They are removed."),
    },
)
.details("A webhook that is still in the settings begins again, with the next change.")
.errors(&[WebhookNotFound]);

async fn forget(call: Call) -> HandlerResult {
    call.registry().insist(Action::UpdateConfig, Resource::Registry)?;
    call.registry().forget_webhook(call.param("webhook")).await?;
    Ok(HandlerOutput::with(Bytes::new()))
}

pub(crate) static DEAD_LETTERS: Route = Route::get(
    "/x/webhooks/{webhook}/dead-letters",
    &dead_letters,
    RouteInfo {
        id: "listDeadLetters",
        rule: AccessRule::Registry(Action::ReadAudit),
        group: "Changes",
        summary: "List the changes that a webhook could not deliver",
        activity: "listing dead letters",
        success: Success::json("The dead letters, in the order of the feed.", List(&Named(api::DeadLetter::NAME))),
    },
)
.query(&[&LIMIT, &CURSOR])
.errors(&[WebhookNotFound])
.no_store();

async fn dead_letters(call: Call) -> HandlerResult {
    let name = call.param("webhook");
    let limit = call.page(Limits { default: 100, max: 1_000 })?.limit;
    let after = cursor::read(&call.query, sealing(call.caller.as_ref()), |text| text.parse().ok())?;
    call.registry().demand_webhook(name).await?;

    let mut letters = call.registry().store().dead_letters(name, after.unwrap_or(0), limit + 1).await?;
    let has_more = letters.len() > limit;
    letters.truncate(limit);
    let next = if has_more { letters.last().map(|last| last.entry.cursor.position.to_string()) } else { None };

    letters.retain_mut(|letter| call.registry().screen_change(&mut letter.entry.event.effect));
    let source = call.options().values.get(&declared::REGISTRAR_CHANGES_SOURCE);
    let shown = letters.into_iter().map(|letter| api::DeadLetter {
        change: show_change(&letter.entry, &source),
        error: letter.error,
        failed: letter.failed,
    });
    Ok(HandlerOutput { next, ..json(&shown.collect::<Vec<_>>())? })
}

pub(crate) static RESEND: Route = Route::post(
    "/x/webhooks/{webhook}/resend",
    &resend,
    RouteInfo {
        id: "resendWebhook",
        rule: AccessRule::Registry(Action::UpdateConfig),
        group: "Changes",
        summary: "Send the dead letters of a webhook again",
        activity: "asking a webhook to send again",
        success: Success::nothing("The request is noted, and the sender follows it in the background."),
    },
)
.details("It also ends a pause between attempts, and the stop after a response 410.")
.writes()
.errors(&[WebhookNotFound]);

async fn resend(call: Call) -> HandlerResult {
    call.registry().resend_webhook(call.param("webhook")).await?;
    Ok(HandlerOutput::with(Bytes::new()))
}
