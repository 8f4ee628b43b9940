//! Adds explanations and advice to a registry's refusal of a request. If fetching them fails, the command says so and
//! still reports the refusal.

use crate::failure::{Exit, Failure};
use crate::output::note;
use crate::terminal::Terminal;
use registrar_api::SchemaString;
use registrar_client::{RegistryClient, Reporter};
use registrar_explain::{Advice, REGISTRY_FLAGS, affected, for_caller, missing};
use registrar_model::Subject;
use registrar_schema_files::review::{SchemaReport, Style};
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

/// Fetches the references of a schema that is meant for `subject` but is no version of it, such as a draft.
pub(crate) async fn linked(
    client: &RegistryClient,
    subject: &str,
    schema: SchemaString<'static>,
    label: String,
) -> Result<LinkedSchema, Failure> {
    registered::linked(client, SchemaString { subject: Some(subject.to_owned().into()), ..schema }, label).await
}

/// Prints the report of a schema's check, with its problems and remedies, on stderr.
pub(crate) fn note_report(report: &SchemaReport) {
    Terminal::Normal.report(&report.lines(Style::of(&Terminal::Normal)));
}

/// Returns sentences on who is affected if `schema`, which has this `report`, becomes a version of `subject`.
pub(crate) async fn affected_by(
    client: &RegistryClient,
    subject: &str,
    schema: &LinkedSchema,
    report: &SchemaReport,
) -> Vec<String> {
    // The report of an invalid schema says so.
    let Ok(schema) = schema.parsed() else { return Vec::new() };
    or_noted(
        "who is affected",
        affected::by_change(client, &Subject::parse(subject), &schema, &report.harmed_versions()).await,
    )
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
