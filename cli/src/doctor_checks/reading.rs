//! The checks of `registrar doctor` that only read.

use super::causes::{FRONT_DECODES, FULL_DISK};
use super::probe::{DoctorClient, Permissions, millis};
use super::report::{CheckOutcome, DoctorReport, Problem};
use bytes::Bytes;
use http::{Response, Uri};
use registrar_access::Action;
use registrar_api::{ErrorCode, Explanation, Health};
use registrar_client::{Call, ErrorKind, RegistryClient, Symptom, calls};
use registrar_net::Proxies;
use registrar_text::printable_line;
use std::time::{Duration, Instant};

/// The actions about which `doctor` asks the registry to find out what the caller may do, each with its words for the
/// report. Each role, from viewer to administrator, has one action here that the lower roles lack.
const PERMISSIONS: [(Action, &str); 4] = [
    (Action::ReadSubject, "read"),
    (Action::RegisterSchema, "register"),
    (Action::UpdateConfig, "change settings"),
    (Action::ManageKeys, "manage keys"),
];

/// The made-up subject for which `doctor` asks about the caller's permissions. Usually only a role on the whole
/// registry or on the default context covers it.
const ANY_SUBJECT: &str = "registrar-doctor";

/// The principal of a request without credentials. A server whose authentication mode is report-only also uses it for a
/// request with wrong credentials.
pub(super) const ANONYMOUS: &str = "anonymous";

/// Returns a request that lists one subject. Every registry supports it, and it needs the storage and the credentials.
pub(super) fn cheapest() -> Call<Vec<String>> {
    calls::subjects().with("limit", 1)
}

/// Runs the checks that only read, and adds their outcomes to the report. If the URL lists several addresses,
/// `addresses` has a client for each. Returns `false` if the first request fails, so that no other check can run.
pub(super) async fn check(probe: &DoctorClient<'_>, addresses: &[RegistryClient], report: &mut DoctorReport) -> bool {
    let began = Instant::now();
    let response = match probe.respond(&cheapest()).await {
        Ok(response) => response,
        Err(problem) => {
            let is_tls = problem.kind == ErrorKind::NoResponse(Some(Symptom::Certificate));
            return report.add(if is_tls { "TLS" } else { "reachability" }, Err(problem));
        }
    };
    let first_latency = began.elapsed();

    let one_of = if addresses.is_empty() { "" } else { "one of " };
    report.note("reachability", CheckOutcome::Passed(format!("{one_of}{} responds", probe.urls())));
    report.note("TLS", tls(&probe.urls()));

    if let Err(problem) = probe.read(&cheapest(), &response) {
        let is_denied_by_registry = problem.error().is_denied() && problem.body.is_some();
        return report.add(if is_denied_by_registry { "credentials" } else { "registry" }, Err(problem));
    }
    report.add("registry", storage(probe).await);

    for address in addresses {
        report.add("address", check_single_address(&DoctorClient::new(address)).await);
    }
    report.add("credentials", credentials(probe).await);
    report.add("permissions", permissions(probe).await);
    report.add("paths", paths(probe).await);
    report.add("read latency", latency(probe, first_latency).await);
    true
}

/// Returns why a registrar takes no writes, if its response to `/ready` says so. Other products lack that route.
pub(crate) fn write_problem(ready: &Response<Bytes>) -> Option<String> {
    let health: Health<'_> = serde_json::from_slice(ready.body()).ok()?;
    Some(format!("the registry answers reads, but writes fail: {}", printable_line(&health.problem?)))
}

async fn storage(probe: &DoctorClient<'_>) -> Result<CheckOutcome, Problem> {
    match write_problem(&probe.respond(&calls::ready()).await?) {
        Some(problem) => Err(Problem::new(ErrorKind::Unavailable.because(problem), FULL_DISK)),
        None => Ok(CheckOutcome::Passed("it reads its storage".to_owned())),
    }
}

/// Checks one of the registry's several URLs by itself. A client skips a failing URL, so no other check would notice.
async fn check_single_address(probe: &DoctorClient<'_>) -> Result<CheckOutcome, Problem> {
    match probe.call(cheapest()).await {
        Ok(_) => Ok(CheckOutcome::Passed(format!("{} reads its storage", probe.urls()))),
        Err(problem) => Err(Problem { seen: format!("{}: {}", probe.urls(), problem.seen), ..problem }),
    }
}

fn tls(urls: &str) -> CheckOutcome {
    let plain: Vec<Uri> =
        urls.split(',').filter(|url| !url.starts_with("https:")).filter_map(|url| url.parse().ok()).collect();
    if plain.is_empty() {
        CheckOutcome::Passed("the certificate is valid for this name".to_owned())
    } else if plain.iter().all(|url| Proxies::default().stays_local(url)) {
        CheckOutcome::LeftOut("the URL has plain HTTP, on this machine".to_owned())
    } else {
        CheckOutcome::Warning("the URL has plain HTTP, so credentials and schemas travel unencrypted".to_owned())
    }
}

async fn credentials(probe: &DoctorClient<'_>) -> Result<CheckOutcome, Problem> {
    Ok(match probe.permissions(Action::ReadServer, "").await? {
        Permissions::Unknown => CheckOutcome::Passed(
            "the registry accepts the request; it is not a registrar, so it names no principal".to_owned(),
        ),
        Permissions::Unchecked => CheckOutcome::Warning(
            "none are needed, so everybody who reaches the URL can change the registry".to_owned(),
        ),
        Permissions::Judged(verdict) if verdict.principal == ANONYMOUS => CheckOutcome::Warning(
            "they are missing or wrong, but the request was served; see REGISTRAR_ACCESS and REGISTRAR_ANONYMOUS_READ"
                .to_owned(),
        ),
        Permissions::Judged(verdict) if verdict.reasons.iter().any(|reason| reason == Explanation::REPORT_ONLY) => {
            CheckOutcome::Warning(format!(
                "the principal is {}, but access is report-only, so everybody who reaches the URL can change schemas",
                verdict.principal
            ))
        }
        Permissions::Judged(verdict) => CheckOutcome::Passed(format!("the principal is {}", verdict.principal)),
    })
}

async fn permissions(probe: &DoctorClient<'_>) -> Result<CheckOutcome, Problem> {
    let mut roles = Vec::new();
    let mut allowed = Vec::new();
    for (action, words) in PERMISSIONS {
        let Permissions::Judged(verdict) = probe.permissions(action, ANY_SUBJECT).await? else {
            return Ok(CheckOutcome::LeftOut("only a registrar that requires authentication explains them".to_owned()));
        };
        if verdict.principal == ANONYMOUS && verdict.roles.is_empty() {
            return Ok(CheckOutcome::LeftOut("they need valid credentials".to_owned()));
        }
        allowed.extend(verdict.allowed.then_some(words));
        roles = verdict.roles;
    }
    let roles = if roles.is_empty() { String::new() } else { format!("; its roles are {}", roles.join(", ")) };
    Ok(match (allowed.is_empty(), roles.is_empty()) {
        (true, true) => {
            CheckOutcome::Warning("the principal has no role; `registrar policy grant` gives it one".to_owned())
        }
        (true, false) => {
            CheckOutcome::Passed(format!("the principal has permissions on a part of the registry{roles}"))
        }
        (false, _) => CheckOutcome::Passed(format!("the principal may {}{roles}", allowed.join(", "))),
    })
}

/// Checks that percent-encoded paths reach the registry unchanged, by asking for a missing subject with `/` and `%` in
/// its name. A gateway that decodes the name reaches another route, or another subject.
async fn paths(probe: &DoctorClient<'_>) -> Result<CheckOutcome, Problem> {
    let name = format!("doctor-{:08x}/a b%2F+\u{e9}.proto", fastrand::u32(..));
    match probe.call(calls::versions(&name)).await {
        Err(problem) if problem.code() == Some(ErrorCode::SubjectNotFound) && problem.quotes(&name) => {
            Ok(CheckOutcome::Passed("a subject with /, %, + and a space arrives unchanged".to_owned()))
        }
        Err(problem) if problem.code() == Some(ErrorCode::SubjectNotFound) && !problem.quotes("doctor-") => {
            Ok(CheckOutcome::LeftOut("the registry's errors do not name the subject".to_owned()))
        }
        Err(problem) if problem.code() == Some(ErrorCode::Forbidden) => {
            Ok(CheckOutcome::LeftOut("it needs the permission to read every subject".to_owned()))
        }
        Err(problem) if problem.error().is_transient() => Err(problem),
        Err(problem) => Err(Problem::wrong(format!("for the subject {name}: {}", problem.seen), FRONT_DECODES)),
        Ok(_) => Err(Problem::wrong(format!("the subject {name} seems to exist"), FRONT_DECODES)),
    }
}

async fn latency(probe: &DoctorClient<'_>, first: Duration) -> Result<CheckOutcome, Problem> {
    let warm = probe.median(cheapest()).await?;
    Ok(CheckOutcome::Passed(format!(
        "{} for the first request, with connection and any cold start; then {}",
        millis(first),
        millis(warm)
    )))
}
