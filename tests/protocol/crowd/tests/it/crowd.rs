//! The runs of `docs/internals/verification.md#contention`. Each prints its figures before it judges them. `tests/run rust -k contention` runs them.

#![expect(clippy::unwrap_used, clippy::print_stdout, reason = "a run prints its figures, and fails by panicking")]

use std::time::Duration;

use registrar_crowd::{Assumptions, Crowd, DEADLINE, Fleet, Report, Work};
use registrar_harness::schemas::{record, request};
use registrar_model::{ContextName, SchemaId};
use registrar_registry::{DeniedOperation, ReferenceRequest, RegistryError, SchemaRequest};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

const WRITERS: usize = 200;
/// Rates are multiples of this many registrations a second.
const RATE_STEP: u32 = 100;
/// The search for the highest rate stays below this rate.
const RATE_BOUND: u32 = 1_600;

/// Returns the number in an environment variable, or 1.
fn setting(name: &str) -> u32 {
    std::env::var(name).map_or(1, |text| text.parse().unwrap())
}

fn assumptions() -> Assumptions {
    Assumptions { cancelled_hold: std::env::var_os("REGISTRAR_CROWD_HOLD").is_some(), ..Assumptions::default() }
}

/// The usual burst would hide the limit of a partition from a short run.
fn with_short_burst() -> Assumptions {
    Assumptions { burst: Duration::from_millis(50), ..assumptions() }
}

fn seed() -> u64 {
    setting("REGISTRAR_CROWD_SEED").into()
}

/// Returns a registry with the subjects `target-0`, `target-1` and so on.
async fn with_targets(targets: usize) -> Crowd {
    let crowd = Crowd::new(seed(), assumptions()).await;
    for target in 0..targets {
        let text = format!(r#"{{"type":"record","name":"T{target}","fields":[]}}"#);
        crowd.given(format!("target-{target}"), request(text)).await;
    }
    crowd
}

/// Returns a record that refers to this version of every target, one for each number. All are compatible with each other.
fn referrer(number: usize, targets: usize, version: i32) -> SchemaRequest {
    let fields: Vec<_> = (0..targets).map(|target| format!(r#"{{"name":"f{target}","type":"T{target}"}}"#)).collect();
    let text = format!(r#"{{"type":"record","name":"Holder","doc":"{number}","fields":[{}]}}"#, fields.join(","));
    let references = (0..targets).map(|target| ReferenceRequest {
        name: Some(format!("T{target}")),
        subject: Some(format!("target-{target}")),
        version: Some(version),
    });
    SchemaRequest { references: references.collect(), ..request(text) }
}

/// Starts all writers at once, each as a process with a subject of its own. All must succeed.
async fn at_once(name: &str, crowd: &Crowd, schema: impl Fn(usize) -> SchemaRequest) {
    let writers = (0..WRITERS).map(|number| crowd.process().register(crowd.new_subject("s-"), schema(number)));
    let report = crowd.report(name, writers.collect::<JoinSet<_>>().join_all().await).await;
    println!("{}\n{report}", Report::HEADING);
    report.assert_all_succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_new_content_is_registered_in_200_subjects() {
    at_once("one new content", &with_targets(0).await, |_| request(r#""string""#)).await;
}

#[tokio::test(start_paused = true)]
async fn an_existing_content_is_registered_in_200_subjects() {
    let crowd = with_targets(0).await;
    crowd.given("first".to_owned(), request(r#""string""#)).await;
    at_once("one existing content", &crowd, |_| request(r#""string""#)).await;
}

#[tokio::test(start_paused = true)]
async fn one_target_gets_200_referrers() {
    at_once("referrers of 1 target", &with_targets(1).await, |number| referrer(number, 1, 1)).await;
}

#[tokio::test(start_paused = true)]
async fn the_latest_version_gets_200_referrers() {
    at_once("referrers of version −1", &with_targets(1).await, |number| referrer(number, 1, -1)).await;
}

#[tokio::test(start_paused = true)]
async fn five_targets_get_200_referrers() {
    at_once("referrers of 5 targets", &with_targets(5).await, |number| referrer(number, 5, 1)).await;
}

#[tokio::test(start_paused = true)]
async fn sixty_targets_get_200_referrers() {
    at_once("referrers of 60 targets", &with_targets(60).await, |number| referrer(number, 60, 1)).await;
}

#[tokio::test(start_paused = true)]
async fn unrelated_schemas_are_registered_in_200_subjects() {
    at_once("unrelated schemas", &with_targets(0).await, |number| request(record(number))).await;
}

#[tokio::test(start_paused = true)]
async fn two_hundred_subjects_are_deleted_beside_a_change_of_keys() {
    let crowd = with_targets(WRITERS).await;
    let mut writers: JoinSet<_> =
        (0..WRITERS).map(|target| crowd.process().delete(format!("target-{target}"))).collect();
    writers.spawn(crowd.process().create_key());
    let report = crowd.report("deletes and a new key", writers.join_all().await).await;
    println!("{}\n{report}", Report::HEADING);
    report.assert_all_succeeded();
}

/// Returns whether all requests succeed, and the answers in the second half of the load reach 95% of the rate.
async fn is_sustained(context: &str, prefix: &str, rate: u32) -> bool {
    let crowd = Crowd::new(seed(), with_short_burst()).await;
    let seconds = setting("REGISTRAR_CROWD_SECONDS");
    let (began, length) = (Instant::now(), Duration::from_secs(seconds.into()));
    let answers = crowd.at_rate(rate, prefix, || began.elapsed() < length).await;
    let second_half = began + length / 2..began + length;
    let answered = answers.iter().filter(|answer| second_half.contains(&(answer.began + answer.took))).count();
    let reached = u32::try_from(answered).unwrap() * 2 / seconds;
    let report = crowd.report(&format!("{context}, {rate}/s sent, {reached}/s answered"), answers).await;
    println!("{report}");
    report.assert_sound();
    report.errors().count() == 0 && reached * 100 >= rate * 95
}

/// Finds the highest sustained rate by bisection.
async fn highest_rate(context: &str, prefix: &str) -> u32 {
    println!("{}", Report::HEADING);
    let (mut sustained, mut too_high) = (0, RATE_BOUND);
    while too_high - sustained > RATE_STEP {
        let rate = sustained.midpoint(too_high);
        if is_sustained(context, prefix, rate).await {
            sustained = rate;
        } else {
            too_high = rate;
        }
    }
    println!("proof: crowd: {sustained} new schemas a second are sustained in the model, {context}");
    sustained
}

#[tokio::test(start_paused = true)]
async fn the_default_context_sustains_a_rate_of_300_a_second() {
    assert!(highest_rate("default context", "s-").await >= 300);
}

#[tokio::test(start_paused = true)]
async fn a_named_context_sustains_a_rate_of_300_a_second() {
    assert!(highest_rate("named context", ":.named:s-").await >= 300);
}

#[tokio::test(start_paused = true)]
async fn readonly_commits_under_300_registrations_a_second() {
    println!("{}", Report::HEADING);
    let mut switches = Vec::new();
    for seed in seed()..seed() + 5 {
        let crowd = Crowd::new(seed, assumptions()).await;
        let operator = crowd.process();
        let switch = tokio::spawn(async {
            // By then the load is steady.
            sleep(Duration::from_millis(300)).await;
            operator.set_mode("READONLY").await
        });
        let answers = crowd.at_rate(300, "s-", || !switch.is_finished()).await;
        let switch = switch.await.unwrap();
        let outcome = if switch.error.is_none() { "committed" } else { "failed" };
        let name = format!("READONLY, seed {seed}: {outcome} after {} ms", switch.took.as_millis());
        let report = crowd.report(&name, answers).await;
        println!("{report}");
        report.assert_sound();
        for error in report.errors() {
            assert!(matches!(error, RegistryError::Denied(DeniedOperation::ReadOnly(_))), "{error:?}");
        }
        switches.push(switch);
    }
    for switch in switches {
        assert!(switch.error.is_none() && switch.took <= DEADLINE, "{switch:?}");
    }
}

/// Registers schemas in one subject. The clients share the processes, and each sends its schemas one after the other.
async fn in_one_subject(name: &str, crowd: &Crowd, processes: usize, clients: usize, schemas: &[SchemaRequest]) {
    let processes: Vec<_> = (0..processes).map(|_| crowd.process()).collect();
    let mut running = JoinSet::new();
    for (schemas, process) in schemas.chunks(schemas.len() / clients).zip(processes.into_iter().cycle()) {
        let schemas = schemas.to_vec();
        running.spawn(async move {
            let mut answers = Vec::new();
            for schema in schemas {
                answers.push(process.clone().register("s".to_owned(), schema).await);
            }
            answers
        });
    }
    let report = crowd.report(name, running.join_all().await.into_iter().flatten().collect()).await;
    println!("{}\n{report}", Report::HEADING);
    report.assert_all_succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_lost_race_draws_no_second_id() {
    let crowd = with_targets(0).await;
    let schemas: Vec<_> = (0..96).map(|number| request(record(number))).collect();
    in_one_subject("96 schemas in one subject", &crowd, 12, 48, &schemas).await;
    let highest = crowd.audit().store().last_id(&ContextName::default_context()).await.unwrap();
    let highest = highest.map_or(0, SchemaId::get);
    println!("highest id drawn: {highest}");
    assert_eq!(highest, 96);
}

#[tokio::test(start_paused = true)]
async fn a_lost_race_leaves_no_referrer_item() {
    let crowd = with_targets(1).await;
    let schemas: Vec<_> = (0..40).map(|number| referrer(number, 1, 1)).collect();
    in_one_subject("40 referrers in one subject", &crowd, 8, 8, &schemas).await;
    let left = crowd.audit().items().await.keys().filter(|(_, sk)| sk.starts_with("R#")).count();
    println!("referrer items left: {left}");
    assert!(left <= 40, "{left} referrer items");
}

async fn with_one_key(rate: u32, length: Duration) -> Report {
    let crowd = Crowd::new(seed(), with_short_burst()).await;
    let report = crowd.report(&format!("one key, {rate} reads/s"), crowd.read_with_one_key(rate, length).await).await;
    println!("{}\n{report}", Report::HEADING);
    report.assert_all_succeeded();
    report
}

#[tokio::test(start_paused = true)]
async fn one_key_serves_3000_requests_a_second() {
    let report = with_one_key(3_000, Duration::from_secs(setting("REGISTRAR_CROWD_SECONDS").into())).await;
    let (throttled, median) = (report.throttled(), report.latency(50));
    println!(
        "proof: crowd: 3000 requests a second with one key, median {median:?}, {} kinds of item throttled",
        throttled.len()
    );
    assert_eq!(throttled, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn one_key_is_throttled_beyond_the_rate_of_its_copies() {
    assert!(with_one_key(16_000, Duration::from_millis(250)).await.throttled().contains(&"KEY"));
}

/// Throttling by the table may cost time, but fails no request. `REGISTRAR_CROWD_FLEETS` multiplies the clients, of which Lambda may then
/// refuse some.
async fn serve_fleet(work: Work, clients: u32, within: Duration, kilobytes: usize) {
    let times = setting("REGISTRAR_CROWD_FLEETS");
    let report = Box::pin(Fleet { work, clients: clients * times, within, kilobytes }.run(seed(), assumptions())).await;
    println!("{report}");
    report.served.assert_all_succeeded();
    if times == 1 {
        assert_eq!(report.refused, 0);
        if kilobytes == 1 && work != Work::RegisterNewSchema {
            assert!(report.served.latency(99) <= Duration::from_secs(1));
        }
    }
}

/// 3,000 clients start within a minute. `REGISTRAR_CROWD_START_SECONDS` says how much of that minute is run.
async fn start_fleet(kilobytes: usize) {
    let seconds = setting("REGISTRAR_CROWD_START_SECONDS");
    serve_fleet(Work::Start, 50 * seconds, Duration::from_secs(seconds.into()), kilobytes).await;
}

#[tokio::test(start_paused = true)]
async fn a_fleet_fetches_a_new_id_of_1_kb() {
    serve_fleet(Work::FetchNewId, 1_000, Duration::from_millis(500), 1).await;
}

#[tokio::test(start_paused = true)]
async fn a_fleet_fetches_a_new_id_of_100_kb() {
    serve_fleet(Work::FetchNewId, 1_000, Duration::from_millis(500), 100).await;
}

#[tokio::test(start_paused = true)]
async fn a_fleet_registers_a_new_schema_of_1_kb() {
    serve_fleet(Work::RegisterNewSchema, 1_000, Duration::from_millis(500), 1).await;
}

#[tokio::test(start_paused = true)]
async fn a_fleet_registers_a_new_schema_of_100_kb() {
    serve_fleet(Work::RegisterNewSchema, 1_000, Duration::from_millis(500), 100).await;
}

#[tokio::test(start_paused = true)]
async fn a_fleet_starts_with_schemas_of_1_kb() {
    start_fleet(1).await;
}

#[tokio::test(start_paused = true)]
async fn a_fleet_starts_with_schemas_of_100_kb() {
    start_fleet(100).await;
}
