//! Adds explanations and advice to a registry's refusal of a request. If fetching them fails, the command says so and
//! still reports the refusal.

use crate::failure::{Exit, Failure};
use crate::output::note;
use crate::terminal::Terminal;
use registrar_api::{ErrorCode, SchemaString};
use registrar_client::{ErrorKind, RegistryClient, Reporter};
use registrar_explain::{Advice, REGISTRY_FLAGS, affected, for_caller, missing};
use registrar_model::Subject;
use registrar_schema_files::review::{Finding, Review, SchemaReport, SchemaResult, Style, SubjectCheck};
use registrar_schema_files::{LinkedSchema, registered};

/// Unwraps the result of a request that only adds detail to a command's output. After an error, it prints that `what`
/// could not be found out, and returns the default value.
pub(crate) fn or_noted<T: Default>(what: &str, found: Result<T, Failure>) -> T {
    found.inspect_err(|why| note(&format!("{what} could not be found out: {why}"))).unwrap_or_default()
}

/// Formats advice as lines to print. Its suggested commands are adapted to the caller's permissions, and repeat the
/// flags that name the registry, such as `--url`. If `found` is an error, it prints that `what` could not be found out.
pub(crate) async fn advice_lines(
    client: &RegistryClient,
    what: &str,
    found: Result<Vec<Advice>, Failure>,
) -> Vec<String> {
    let mut advice = or_noted(what, found);
    or_noted("your permissions", for_caller(client, &Terminal::Normal.given_flags(&REGISTRY_FLAGS), &mut advice).await);
    advice.iter().map(Advice::line).collect()
}

/// Whether an error says that the registry has refused a schema as incompatible, or for breaking a content rule.
pub(crate) fn has_findings(error: &Failure) -> bool {
    use ErrorCode::{ContentRuleBroken, Incompatible, LegacyIncompatible};
    matches!(error.kind, ErrorKind::Refused { code: Some(Incompatible | LegacyIncompatible | ContentRuleBroken), .. })
}

/// Fetches the references of a schema that is meant for `subject` but is no version of it, such as a draft.
pub(crate) async fn linked(
    client: &RegistryClient,
    subject: &str,
    schema: SchemaString<'static>,
    label: String,
) -> Result<LinkedSchema, Failure> {
    registered::linked(client, SchemaString { subject: Some(subject.to_owned().into()), ..schema }, label).await
}

/// Returns the report that `registrar check` would make for a schema at the subject's compatibility level. If that
/// fails, it prints a note and returns `None`.
pub(crate) async fn compatibility_report(
    client: &RegistryClient,
    subject: &str,
    schema: Result<LinkedSchema, Failure>,
) -> Option<SchemaReport> {
    let review = Review::new(&Terminal::Normal);
    let report = async { SubjectCheck::new(client, subject, &review).check_compatibility(&schema?, None).await };
    or_noted("the causes", report.await.map(Some))
}

/// Returns a `warning:` line for each finding about a new version, such as data that it loses.
pub(crate) fn warning_lines(warnings: &[Finding]) -> Vec<String> {
    warnings.iter().map(|finding| format!("warning: {}", finding.summary())).collect()
}

/// Unwraps the warnings about a new version, such as data that it loses. If the search for them has failed, it prints a
/// note and returns none. Call it only after the registry has accepted the schema, or the note repeats the refusal.
pub(crate) fn accepted_warnings(warnings: Result<Vec<Finding>, Failure>) -> Vec<Finding> {
    or_noted("whether the schema loses data", warnings)
}

/// Prints the warnings about a new version, such as data that it loses, on stderr.
pub(crate) fn note_warnings(warnings: &[Finding]) {
    for line in warning_lines(warnings) {
        note(&line);
    }
}

/// Prints the report of a schema's check, with its problems and remedies, on stderr.
pub(crate) fn note_report(report: &SchemaReport) {
    Terminal::Normal.report(&report.lines(Style::of(&Terminal::Normal)));
}

/// Prints `report` if it finds a schema incompatible or in breach of content rules, and returns `refusal` with a short
/// message in place of the registry's long one. Without such a report, `refusal` is returned unchanged.
pub(crate) fn refused(report: Option<&SchemaReport>, refusal: Failure) -> Failure {
    let Some(report) = report else { return refusal };
    let why = match report.verdict {
        SchemaResult::Incompatible => "the schema is incompatible with an earlier version (409)",
        SchemaResult::Refused => "the schema breaks content rules (42261)",
        _ => return refusal,
    };
    note_report(report);
    refusal.kind.because(why)
}

pub(crate) async fn affected_by(client: &RegistryClient, subject: &str, schema: &LinkedSchema) -> Vec<String> {
    // The report of an invalid schema says so.
    let Ok(schema) = schema.parsed() else { return Vec::new() };
    or_noted("who is affected", affected::by_change(client, &Subject::parse(subject), &schema).await)
}

/// Prints the subjects that refer to a version of `subject`, or with `None` to any of its versions.
pub(crate) async fn name_referrers(
    client: &RegistryClient,
    subject: &str,
    version: Option<String>,
    with_deleted: bool,
) {
    for line in or_noted(
        "the referring subjects",
        affected::referrers(client, &Subject::parse(subject), version, with_deleted).await,
    ) {
        note(&line);
    }
}

/// Extends the error for a schema id that was not found with a hint at the cause. Other errors are left as they are.
pub(crate) async fn about_id(client: &RegistryClient, subject: Option<String>, id: u32, failure: Failure) -> Failure {
    if failure.exit() != Exit::NotFound {
        return failure;
    }
    match missing::unknown_id(client, Subject::parse(&subject.unwrap_or_default()).context(), id).await {
        Ok(hint) => failure.kind.because(format!("{failure}. {}", hint.trim_end_matches('.'))),
        Err(why) => failure.kind.because(format!("{failure}; the cause could not be found out: {why}")),
    }
}
