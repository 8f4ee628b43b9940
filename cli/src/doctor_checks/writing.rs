//! The checks of `doctor --write`, which register schemas in a temporary context that is removed afterwards.

use super::causes::FRONT_DECODES;
use super::probe::{DoctorClient, millis};
use super::report::{CheckOutcome, DoctorReport, Problem};
use super::scratch::{COMMON, ScratchContext, ScratchKey, TWO_DOCS, TWO_VERSIONS};
use super::{OptionalChecks, encodings, feed, formats, invalidation, lists, lookups, refusals, web_ui};
use futures_util::future::join_all;
use registrar_api::ErrorCode;
use registrar_client::{ErrorKind, calls};
use registrar_server::Signals;
use std::collections::BTreeSet;
use std::time::Instant;

/// The length of the random text in the large test schema. Even compressed, that schema exceeds one DynamoDB item, but
/// in base64 it still fits through a load balancer.
const LARGE_BYTES: usize = 650_000;
pub(super) const OVER_LIMIT: &str = "a content rule or a size limit of the registry refuses it";
const WRITERS: usize = 8;
/// How many different schemas the concurrency check registers at the same time. They are few, since each causes an
/// event for webhooks.
const CONCURRENT_VERSIONS: usize = 4;
const ROUNDS: usize = 3;
pub(super) const TWO_REGISTRIES: &str = "the gateway or the region: a cache, a replica or a second registry serves some of the requests, or \
     REGISTRAR_MAX_STALENESS_SECONDS allows old responses";
pub(super) const FRONT_RECODES: &str = "the gateway: it changes bodies; a REST API needs the binary media type */*";

/// Runs the checks that write, in a scratch context. It removes that context afterwards, even after Ctrl-C.
pub(super) async fn check(probe: &DoctorClient<'_>, extras: &OptionalChecks, report: &mut DoctorReport) {
    let scratch = match ScratchContext::prepare(probe).await {
        Ok(scratch) => scratch,
        Err(problem) => {
            report.note("writes", CheckOutcome::Failed(problem));
            return;
        }
    };

    // Listen for signals now. The future below may first be polled when a write is already on its way.
    let signals = Signals::new();
    let interrupted = async {
        match signals {
            Ok(mut signals) => signals.wait().await,
            // The default action of a signal then stays, which is to end the process.
            Err(_) => std::future::pending().await,
        }
        // The registry finishes a write even if its client has gone, and might do so after the clean-up.
        probe.wait_for_writes().await;
    };

    let is_complete = tokio::select! {
        () = Box::pin(scratch.check_all(extras, report)) => true,
        () = interrupted => false,
    };
    if !is_complete {
        let problem = Problem {
            kind: ErrorKind::Other,
            ..Problem::wrong("the checks are incomplete", "a signal has ended them")
        };
        report.note("writes", CheckOutcome::Failed(problem));
    }

    report.add("clean-up", scratch.remove().await);
}

/// Whether the registry itself has refused a schema for its size or for a content rule. The operator has chosen such a
/// limit, and the refusal shows that the whole request has arrived.
pub(super) fn is_chosen_limit(problem: &Problem) -> bool {
    matches!(problem.code(), Some(ErrorCode::SchemaTooLarge | ErrorCode::ContentRuleBroken))
}

impl ScratchContext<'_> {
    /// Runs the checks of `doctor --write`, and adds their outcomes to the report. If the first check cannot register
    /// its schemas, the others are left out.
    async fn check_all(&self, extras: &OptionalChecks, report: &mut DoctorReport) {
        if !report.add("write latency", self.latency().await) {
            report.note("the other checks", CheckOutcome::left_out("they need a registration that succeeds"));
            return;
        }

        // Read the cursor after the first write: the write function of a new stack turns the feed on when it starts.
        let feed_cursor = feed::end(self.probe).await;

        report.add("read-your-writes", self.read_your_writes().await);
        report.add("encoded subjects", self.encoded_subjects().await);
        report.add("large schema", self.large_schema().await);
        report.add("gzip", encodings::check(self).await);
        report.add("concurrency", self.concurrency().await);
        report.add("lookup", lookups::check_lookup(self).await);
        report.add("compatibility", lookups::check_compatibility(self).await);
        formats::check(self, report).await;
        report.add("deletion", invalidation::check_deletion(self).await);

        if self.is_registrar() {
            Box::pin(self.check_extensions(extras, report)).await;
        } else {
            report.note(
                "extensions",
                CheckOutcome::left_out("only a registrar has the search, codecs, refusals, web UI and API keys"),
            );
        }

        match feed_cursor {
            Ok(Some(feed_cursor)) => {
                feed::check(self.probe, feed_cursor, &self.named(TWO_VERSIONS), extras.patience, report).await;
            }
            Ok(None) => report.note("feed", CheckOutcome::left_out("it is off (REGISTRAR_CHANGES; on AWS, Changes)")),
            Err(problem) if problem.error().is_denied() => {
                report.note("feed", CheckOutcome::left_out("the principal may not read it"));
            }
            Err(problem) => report.note("feed", CheckOutcome::Failed(problem)),
        }

        // This runs before the clean-up, so that there are schemas to list.
        if let Some(idle) = &extras.idle {
            report.add("idle", idle.check(self.probe).await);
        } else {
            report.note(
                "idle",
                CheckOutcome::left_out("--idle 75 checks a read after idle connections have been closed"),
            );
        }
    }

    /// Checks what registrar adds to Confluent's API.
    async fn check_extensions(&self, extras: &OptionalChecks, report: &mut DoctorReport) {
        report.add("lists", lists::check(self).await);
        report.add("codecs", formats::check_codecs(self).await);
        report.add("refusals", refusals::check(self, extras.patience).await);
        let key = self.create_key().await.unwrap_or_else(|problem| {
            report.note("API key", CheckOutcome::Failed(problem));
            ScratchKey::Unavailable("it needs a temporary API key, whose creation has failed")
        });
        web_ui::check(self, &key, report).await;
        report.add("revocation", invalidation::check_revocation(self, &key, &extras.destination).await);
    }

    async fn latency(&self) -> Result<CheckOutcome, Problem> {
        let mut times = Vec::new();
        for round in 0..=ROUNDS {
            let began = Instant::now();
            self.register("latency", &format!("latency {round}")).await?;
            times.push(began.elapsed());
        }
        times[1..].sort();
        let first = millis(times[0]);
        let warm = millis(times[1 + ROUNDS / 2]);
        Ok(CheckOutcome::Passed(format!("{first} for the first registration, with any cold start; then {warm}")))
    }

    async fn read_your_writes(&self) -> Result<CheckOutcome, Problem> {
        for doc in TWO_DOCS {
            let id = self.register(TWO_VERSIONS, doc).await?;
            if let Err(problem) = self.read_back(TWO_VERSIONS, id, doc, TWO_REGISTRIES).await {
                return self.judge_outdated(problem).await;
            }
        }
        Ok(CheckOutcome::Passed("each new version was read at once".to_owned()))
    }

    async fn encoded_subjects(&self) -> Result<CheckOutcome, Problem> {
        for name in ["acme/orders/v1/order.proto", "a b+c&d=e?f#g 100%2F gr\u{f6}\u{df}e"] {
            let id = match self.register(name, name).await {
                Err(problem) if problem.code() == Some(ErrorCode::InvalidSubject) => {
                    return Ok(CheckOutcome::LeftOut("the registry accepts only strict subject names".to_owned()));
                }
                Err(problem) if !problem.error().is_transient() => Err(Problem::wrong(problem.seen, FRONT_DECODES)),
                other => other,
            };
            self.read_back(name, id?, name, FRONT_DECODES).await?;
        }
        Ok(CheckOutcome::Passed("subjects with /, %, ?, # and letters beyond ASCII are stored unchanged".to_owned()))
    }

    async fn large_schema(&self) -> Result<CheckOutcome, Problem> {
        let doc: String = std::iter::repeat_with(fastrand::alphanumeric).take(LARGE_BYTES).collect();
        let id = match self.register("large", &doc).await {
            Err(problem) if is_chosen_limit(&problem) => return Ok(CheckOutcome::left_out(OVER_LIMIT)),
            registered => registered?,
        };
        self.read_back("large", id, &doc, FRONT_RECODES).await?;
        Ok(CheckOutcome::Passed(format!("{} KB were registered and read back", LARGE_BYTES / 1_000)))
    }

    /// Checks concurrent registrations. Writers of one schema must all get the same id, and writers of different
    /// schemas must each get a version and an id of their own.
    async fn concurrency(&self) -> Result<CheckOutcome, Problem> {
        let docs: Vec<_> = (0..CONCURRENT_VERSIONS).map(|writer| format!("writer {writer}")).collect();
        // Every request ends before the next step, so that none of them can follow the clean-up.
        let ids = |results: Vec<Result<u32, Problem>>| results.into_iter().collect::<Result<BTreeSet<_>, _>>();
        let same = ids(join_all((0..WRITERS).map(|_| self.register(COMMON, COMMON))).await)?.len();
        let different = ids(join_all(docs.iter().map(|doc| self.register("different", doc))).await)?.len();
        let versions = self.probe.call(calls::versions(self.named("different"))).await?.len();
        if (same, different, versions) != (1, CONCURRENT_VERSIONS, CONCURRENT_VERSIONS) {
            let seen = format!(
                "{WRITERS} writers of one schema got {same} ids; of {CONCURRENT_VERSIONS} schemas, {different} ids and {versions} versions"
            );
            return Err(Problem::wrong(seen, TWO_REGISTRIES));
        }
        Ok(CheckOutcome::Passed(format!(
            "{WRITERS} writers got one id for one schema, and {CONCURRENT_VERSIONS} writers of different schemas a version each"
        )))
    }
}
