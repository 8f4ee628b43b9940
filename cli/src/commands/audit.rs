//! `registrar audit`: lists the audit events, which say who changed what.

use crate::client::ClientFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::note;
use crate::subjects::{ProjectFlags, SubjectArgument, WhereFlag, no_effect, rights};
use clap::Args;
use registrar_access::Action;
use registrar_api::AuditEvent;
use registrar_browse::{ListPart, read_list};
use registrar_client::calls::access;
use registrar_client::{Call, RegistryClient};
use registrar_http::DAY_MILLIS;
use registrar_model::{ChangeKind, Subject, SubjectGlob, SubjectPrefix};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use time::{Date, Month};

/// The most events of one response.
const PAGE: usize = 1_000;

type Event = AuditEvent<'static>;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar audit --subject orders-value", "registrar audit --where owner:payments --from 2026-01-26 --to 2026-01-31", "registrar audit --from 2026-01-31 --limit 10000 --output json"]))]
pub(crate) struct Audit {
    /// Only the events of this subject, of the subjects that match a pattern with `*`, or of the settings of a context such as :.team:
    #[arg(long)]
    subject: Option<String>,
    #[command(flatten)]
    terms: WhereFlag,
    /// Only the events of this principal, such as key:ci; without its source, as in ci, of any principal with that name
    #[arg(long, value_name = "NAME")]
    principal: Option<String>,
    /// List forward from this day in UTC, or from these milliseconds since 1970 [default: backward from now]
    #[arg(long, value_name = "YYYY-MM-DD", value_parser = |text: &str| millis(text, 0))]
    from: Option<u64>,
    /// End with this day in UTC, or with these milliseconds since 1970
    #[arg(long, value_name = "YYYY-MM-DD", value_parser = |text: &str| millis(text, DAY_MILLIS - 1))]
    to: Option<u64>,
    /// Print at most this many
    #[arg(long, value_name = "COUNT", default_value = "100")]
    limit: NonZeroUsize,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    flags: ClientFlags,
}

impl Audit {
    /// Prints the audit events: the newest first, or with `--from` the oldest first.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        if self.from.zip(self.to).is_some_and(|(from, to)| from > to) {
            return Err(Exit::Usage.because("--to is before --from"));
        }
        let client = self.flags.open().await?;
        let resolver = self.project.resolver(&client)?;
        let given: Option<SubjectArgument> = self.subject.as_deref().and_then(|name| name.parse().ok());
        let (subject, glob) = match &given {
            Some(given) if given.has_star() => (None, Some(SubjectGlob(resolver.literal(given)?.to_string()))),
            Some(given) => (Some(resolver.subject(given).await?), None),
            None => (None, None),
        };
        // A context as the filter would select only the events of its own settings.
        if given.is_none() && !self.terms.is_given() && resolver.chosen().is_some() {
            note("without --subject, these are the events of all contexts");
        }

        let prefix = if given.is_some() { Some(":*:".to_owned()) } else { resolver.prefix(None) };
        let selected = self.terms.by_latest_or_highest(&client, prefix.as_deref()).await?;
        let scope = SubjectPrefix::parse(prefix.as_deref().unwrap_or(":*:"));
        let terms = self.terms.parsed()?.filter(|terms| !terms.needs_text());
        let unjudged_purges = RefCell::new(BTreeSet::new());
        let passed_over = RefCell::new(BTreeSet::new());
        let is_wanted = |event: &Event| {
            let subject = Subject::parse(&event.subject);
            let fits_pattern = glob.as_ref().is_none_or(|glob| !subject.is_context() && glob.matches(&subject));
            if !fits_pattern || !self.principal.as_deref().is_none_or(|name| event.is_by(name)) {
                return false;
            }
            if selected.contains(&subject) {
                return true;
            }

            // A subject that is deleted permanently, or that has another owner now, is judged by what its event names.
            let is_in_scope = !subject.is_context() && scope.names(&subject);
            let owners: Vec<&str> = event.owner.as_deref().into_iter().chain(new_owner(event)).collect();
            let verdict =
                terms.as_ref().filter(|_| !owners.is_empty()).map(|terms| terms.admits(subject.name(), &owners));
            if is_in_scope && verdict.is_none() && event.outcome == ChangeKind::SubjectDeletedPermanently.name() {
                unjudged_purges.borrow_mut().insert(event.subject.to_string());
            }
            passed_over.borrow_mut().insert(subject);
            is_in_scope && verdict == Some(true)
        };
        let call = access::audit().with_each("subject", subject.as_ref());
        let is_filtered = glob.is_some() || self.terms.is_given() || self.principal.is_some();
        let page_size = if is_filtered { PAGE } else { self.limit.get().min(PAGE) };
        let (events, has_more) = self.read_events(&client, call.with("limit", page_size), is_wanted).await?;

        if events.is_empty() {
            if let Some(subject) = subject {
                no_effect::note_if_mistaken(&client, subject.as_str(), "it has no events").await;
            } else if let Some(glob) = &glob {
                no_effect::note_if_unmatched(&client, &glob.0).await;
            }
        }

        let columns = [
            ("TIME", "time"),
            ("PRINCIPAL", "principal"),
            ("OUTCOME", "outcome"),
            ("SUBJECT", "subject"),
            ("VERSION", "version"),
            ("ID", "id"),
            ("DETAIL", "detail"),
            ("OWNER", "owner"),
        ];
        self.flags.server.output.rows(&events, columns)?;
        if has_more {
            note("there may be more events; raise --limit to see them");
        }
        selected.note_unjudged(passed_over.into_inner());
        note_unjudged_purges(unjudged_purges.into_inner());
        if given.is_none() || glob.is_some() {
            rights::note_if_limited(&client, Action::ReadAudit).await;
        }
        Ok(())
    }

    /// Reads the pages of `list` in the chosen period until it has as many wanted events as the limit. Also returns
    /// whether more may follow.
    async fn read_events(
        &self,
        client: &RegistryClient,
        list: Call<Vec<Event>>,
        is_wanted: impl Fn(&Event) -> bool,
    ) -> Result<(Vec<Event>, bool), Failure> {
        // Without --from, the list goes back in time from --to.
        let list = list.with_each("from", self.from.or(self.to)).flag("newestFirst", self.from.is_none());
        let is_too_late = |event: &Event| self.to.is_some_and(|to| event.time > to);
        let limit = self.limit.get();

        let mut events = Vec::new();
        let mut cursor = None;
        loop {
            let ListPart { items, next } = read_list(client, list.clone(), cursor.as_deref(), |_, _| true).await?;
            let is_last = next.is_none() || items.last().is_some_and(is_too_late);
            events.extend(items.into_iter().filter(|event| !is_too_late(event) && is_wanted(event)));
            if is_last || events.len() >= limit {
                let has_more = !is_last || events.len() > limit;
                events.truncate(limit);
                return Ok((events, has_more));
            }
            if next == cursor {
                return Err("the pagination of /x/audit does not advance".into());
            }
            cursor = next;
        }
    }
}

/// Returns the owner that a change of a configuration has set. Only the event's detail names it, as `owner OLD to NEW`.
fn new_owner(event: &Event) -> Option<&str> {
    let detail = event.detail.as_deref().filter(|_| event.outcome == ChangeKind::ConfigChanged.name())?;
    let change = detail.split("; ").find_map(|clause| clause.strip_prefix("owner "))?;
    // A name may contain " to ", so the old one is not found by splitting.
    let mut old_names = event.owner.as_deref().into_iter().chain(["unset"]);
    old_names.find_map(|old| change.strip_prefix(old)?.strip_prefix(" to ")).filter(|new| *new != "unset")
}

/// Names the permanently deleted subjects whose events `--where` has left out without judging them.
fn note_unjudged_purges(subjects: BTreeSet<String>) {
    if !subjects.is_empty() {
        note(&format!(
            "--where judges a permanently deleted subject only by the owner in its events, and leaves out: {}",
            registrar_text::name_some(&Vec::from_iter(subjects))
        ));
    }
}

/// Parses milliseconds since 1970, or a day. Of a day, it takes the moment that is `into_day` milliseconds after its start.
fn millis(text: &str, into_day: u64) -> Result<u64, &'static str> {
    // A number as short as a year is more likely a mistyped day than a moment of 1970.
    let number = text.parse().ok().filter(|&millis| millis == 0 || millis > 99_999_999);
    number
        .or_else(|| Some(start_of_day(text)? + into_day))
        .ok_or("not a day such as 2026-01-31, nor milliseconds since 1970")
}

fn start_of_day(text: &str) -> Option<u64> {
    let [year, month, day] = text.split('-').collect::<Vec<_>>()[..] else { return None };
    let month = Month::try_from(month.parse::<u8>().ok()?).ok()?;
    let day = Date::from_calendar_date(year.parse().ok()?, month, day.parse().ok()?).ok()?;
    u64::try_from(day.midnight().assume_utc().unix_timestamp()).ok()?.checked_mul(1_000)
}
