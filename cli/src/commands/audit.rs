//! `registrar audit`: lists the audit events, which say who changed what.

use crate::client::ClientFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::note;
use crate::subjects::{ProjectFlags, no_effect};
use clap::Args;
use registrar_client::calls::access;
use std::num::NonZeroUsize;
use time::{Date, Month};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar audit --subject orders-value", "registrar audit --from 2026-01-31 --limit 10000 --output json"]))]
pub(crate) struct Audit {
    /// Only the events of this subject, or of the settings of a context such as :.team:, without those of its subjects
    #[arg(long)]
    subject: Option<String>,
    /// List forward from this day in UTC, or from these milliseconds since 1970 [default: backward from now]
    #[arg(long, value_name = "YYYY-MM-DD", value_parser = millis)]
    from: Option<u64>,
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
        let client = self.flags.open().await?;
        let resolver = self.project.resolver(&client)?;
        let subject = match self.subject.and_then(|name| name.parse().ok()) {
            Some(given) => Some(resolver.subject(&given).await?),
            None => None,
        };
        // A context as the filter would select only the events of its own settings.
        if subject.is_none() && resolver.chosen().is_some() {
            note("without --subject, these are the events of all contexts");
        }

        let call = access::audit().with_each("subject", subject.as_ref()).with_each("from", self.from);
        let call = call.flag("newestFirst", self.from.is_none());
        let (events, has_more) = client.first(call, self.limit.get()).await?;
        if events.is_empty()
            && let Some(subject) = subject
        {
            no_effect::note_if_mistaken(&client, subject.as_str(), "it has no events").await;
        }

        let columns = [
            ("TIME", "time"),
            ("PRINCIPAL", "principal"),
            ("OUTCOME", "outcome"),
            ("SUBJECT", "subject"),
            ("VERSION", "version"),
            ("ID", "id"),
            ("DETAIL", "detail"),
        ];
        self.flags.server.output.rows(&events, columns)?;
        if has_more {
            note("there may be more events; raise --limit to see them");
        }
        Ok(())
    }
}

fn millis(text: &str) -> Result<u64, &'static str> {
    // A number as short as a year is more likely a mistyped day than a moment of 1970.
    let number = text.parse().ok().filter(|&millis| millis == 0 || millis > 99_999_999);
    number.or_else(|| start_of_day(text)).ok_or("not a day such as 2026-01-31, nor milliseconds since 1970")
}

fn start_of_day(text: &str) -> Option<u64> {
    let [year, month, day] = text.split('-').collect::<Vec<_>>()[..] else { return None };
    let month = Month::try_from(month.parse::<u8>().ok()?).ok()?;
    let day = Date::from_calendar_date(year.parse().ok()?, month, day.parse().ok()?).ok()?;
    u64::try_from(day.midnight().assume_utc().unix_timestamp()).ok()?.checked_mul(1_000)
}
