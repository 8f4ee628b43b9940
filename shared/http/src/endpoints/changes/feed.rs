//! The routes that read the change feed, and turn it on or off.

use crate::protocol::parameters::{LIMIT, Parameter, integer, text};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use crate::{Limits, RouteSet};
use registrar_access::{Action, Resource};
use registrar_api as api;
use registrar_api::ErrorCode::{CursorGone, Denied, FeedOff};
use registrar_delivery::show_change;
use registrar_registry::RegistryError;
use registrar_settings::declared;
use registrar_store::{FeedCursor, FeedError, FeedPage};
use std::time::Duration;

/// The longest wait of a long poll, in seconds. It is below the time limits of the usual clients and proxies.
const LONGEST_WAIT: u64 = 20;
/// How often a long poll reads the feed again, to find the changes that other processes have made.
const POLL: Duration = Duration::from_secs(1);
/// The most transactions that one read of the change feed spends on giving new changes their positions in the feed.
/// Background work numbers the rest.
const MAX_NUMBERING_ROUNDS: usize = 25;

static AFTER: Parameter =
    text("after", "The `cursor` of an earlier response, or `now`. If absent, the feed begins at its oldest change.");
static WAIT: Parameter = integer(
    "wait",
    0,
    "How many seconds the server may hold the request until there is a change; more than 20 count as 20. A Lambda function responds at once.",
);

pub(crate) static LIST: Route = Route::get(
    "/x/changes",
    &list,
    RouteInfo {
        id: "listChanges",
        rule: AccessRule::EachFound(Action::ReadSubject),
        group: "Changes",
        summary: "Read the feed of changes",
        activity: "reading the feed",
        success: Success::json("The next changes that the caller may read.", Named(api::Changes::NAME)),
    },
)
.details(
    "Each change comes at least once, and in order within its subject. A page looks at 100 changes, or up to 1,000.",
)
.query(&[&AFTER, &LIMIT, &WAIT])
.errors(&[FeedOff, CursorGone])
.no_store();

/// Handles `GET /x/changes`: returns a page of the changes after a cursor. With `wait`, it is a long poll.
async fn list(call: Call) -> HandlerResult {
    let options = call.options();
    let store = call.registry().store();
    if options.replica {
        return Err(RequestError::NoFeedOfReplica);
    }

    let limit = call.page(Limits { default: 100, max: 1_000 })?.limit;
    let requested_seconds = u64::try_from(call.query.integer(&WAIT, 0)?)
        .map_err(|_| RequestError::BadRequest("Query parameter 'wait' is negative".to_owned()))?;
    let cursor_text = call.query.first(&AFTER).filter(|cursor_text| !cursor_text.is_empty());
    let invalid_cursor =
        || RequestError::BadRequest("Query parameter 'after' is neither a cursor of the feed nor now".to_owned());
    let mut after = match cursor_text {
        None | Some("now") => None,
        Some(cursor_text) => Some(FeedCursor::parse(cursor_text).ok_or_else(invalid_cursor)?),
    };

    // A change appears in the feed only once it is numbered, so a process that may write does that first.
    if options.access == RouteSet::All && !options.feed.is_read_only {
        store.number_changes(options.values.get(&declared::REGISTRAR_CHANGES_DAYS), MAX_NUMBERING_ROUNDS).await?;
    }
    if cursor_text == Some("now") {
        let head = store.feed().await?;
        if !head.is_on {
            return Err(RegistryError::from(FeedError::Off).into());
        }
        after = Some(head.last);
    }

    let half_of_time_limit = (options.request_seconds.saturating_add(options.work_seconds)) / 2;
    let wait_seconds =
        if options.feed.holds_requests { requested_seconds.min(LONGEST_WAIT).min(half_of_time_limit) } else { 0 };
    let FeedPage { changes, cursor, latest } = next_page(&call, after, limit, wait_seconds).await?;

    let source = options.values.get(&declared::REGISTRAR_CHANGES_SOURCE);
    let changes = changes.iter().map(|entry| show_change(entry, &source)).collect();
    json(&api::Changes { changes, cursor: cursor.to_string(), position: cursor.position, latest })
}

/// Reads a page of the change feed, and waits up to `seconds` while the page is empty and at the end of the feed.
/// After a wait, an authenticated request fails with `WaitEnded`, so that it is authorized and run again.
async fn next_page(
    call: &Call,
    mut after: Option<FeedCursor>,
    limit: usize,
    seconds: u64,
) -> Result<FeedPage, RequestError> {
    let store = call.registry().store();
    let began = call.now();
    let mut waited_at = None;
    loop {
        let notified = store.notifier().listen();
        let page = call.registry().changes(after, limit).await?;
        // A clock that is set back ends the wait, too.
        let left = Duration::from_millis((seconds * 1_000).saturating_sub(call.now().abs_diff(began)));
        if !page.changes.is_empty()
            || page.cursor.position < page.latest
            || left.is_zero()
            || store.notifier().is_closing()
        {
            return match waited_at {
                Some(cursor) if call.caller.is_some() => {
                    Err(RequestError::WaitEnded(format!("after={cursor}&limit={limit}")))
                }
                _ => Ok(page),
            };
        }
        after = Some(page.cursor);
        waited_at = after;
        store.wait_for(notified, left.min(POLL)).await;
    }
}

pub(crate) static SWITCH: Route = Route::put(
    "/x/changes",
    &switch,
    RouteInfo {
        id: "switchChanges",
        rule: AccessRule::Registry(Action::UpdateConfig),
        group: "Changes",
        summary: "Turn the feed of changes on or off",
        activity: "switching the feed",
        success: Success::json("The new state.", Named(api::FeedSwitch::NAME)),
    },
)
.details("The state is stored, and applies to every writer. Turning the feed off invalidates all cursors.")
.named_body(api::FeedSwitch::NAME, r#"{"enabled":true}"#)
.errors(&[Denied]);

async fn switch(call: Call) -> HandlerResult {
    let switch: api::FeedSwitch = call.read_own("switchChanges.request")?;
    if !switch.enabled {
        // It pauses every exporter, and webhooks lose changes for good.
        call.registry().insist(Action::UpdateConfig, Resource::Registry)?;
    }
    call.registry().switch_feed(switch.enabled).await?;
    json(&switch)
}
