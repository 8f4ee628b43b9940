//! Judges the schemas that the command line of `check` or `lint` names.

use super::hints::affected_by;
use super::history::HistoryFlags;
use crate::failure::Failure;
use crate::sources::SchemaSource;
use crate::subjects::{SubjectArgument, SubjectResolver, no_effect};
use registrar_formats::Schema;
use registrar_schema_files::push::{GivenReference, Submission};
use registrar_schema_files::review::{Opinion, Review, SchemaReport, StoredSubject, SubjectCheck};
use registrar_schema_files::{Annotation, LinkedSchema};

/// Returns a report for each schema, and the warnings about the project of `registrar.toml` as a whole.
pub(crate) async fn reports(
    flags: &HistoryFlags,
    review: &Review,
) -> Result<(Vec<SchemaReport>, Vec<Annotation>), Failure> {
    if let Some(subject) = &flags.subject {
        return Ok((vec![Box::pin(against_subject(flags, subject, review)).await?], Vec::new()));
    }

    let histories = flags.compare(review).await?;
    for history in histories.all.iter().filter(|history| !history.is_unchanged) {
        warn_if_rust_fails(&history.new, review);
    }

    let refused = flags.refusals(&histories, review.reporter)?;
    let mut reports = review.check_all(&histories)?;
    reports.retain(|report| !report.findings.is_empty() || refused.iter().all(|other| other.source != report.source));
    SchemaReport::note_acceptances(&reports, review.reporter);
    Ok((reports.into_iter().chain(refused).chain(histories.unchecked).collect(), histories.annotations))
}

async fn against_subject(
    flags: &HistoryFlags,
    subject: &SubjectArgument,
    review: &Review,
) -> Result<SchemaReport, Failure> {
    let HistoryFlags { sources, references, .. } = flags;
    let source = flags.only_source()?;
    let client = sources.server.open().await?.uncounted().with_reference_cache();
    let search = sources.search(source.path(), &[])?;
    let name = SubjectResolver::new(&client, &search.project).writing().subject(subject).await?;
    let subject = &name.to_string();

    let (new, mut report) = if let SchemaSource::Path(path) = source {
        let submission = Submission::new(&client, &search, subject, path, references, review.reporter).await?;
        if !flags.new_subject && !submission.is_declared() {
            no_effect::refuse_missing(&client, subject).await?;
        }
        (submission.linked().await?, submission.check(review).await?)
    } else {
        if !flags.new_subject {
            no_effect::refuse_missing(&client, subject).await?;
        }
        let new = GivenReference::link(&client, subject, references, sources.load_one(source).await?).await?;
        let state = StoredSubject::read(&client, subject).await;
        let check = SubjectCheck::new(&client, &state, review).with_settings(search.project.settings_of(&new.own));
        let outcome = check.decide(&new, Opinion::Unknown).await?;
        outcome.report_standing_exposures(review.reporter);
        (new, outcome.report)
    };

    warn_if_rust_fails(&new, review);
    report.affected = affected_by(&client, subject, &new, &report).await;
    Ok(report)
}

fn warn_if_rust_fails(new: &LinkedSchema, review: &Review) {
    // An invalid schema has a report of its own.
    if review.lint.is_some()
        && let Ok(schema) = new.parsed()
        && let Some(why) = why_rust_fails(&schema)
        && new.validated().is_ok()
    {
        review.reporter.warn(&format!("{}: consumers in Rust will fail, because {why}", new.own.label));
    }
}

/// Returns why Rust's usual Avro or Protobuf library cannot load a schema, which the registry may well accept.
fn why_rust_fails(schema: &Schema) -> Option<String> {
    use Schema::{Avro, Protobuf};
    let (library, error) = match schema {
        Avro(_) => ("apache-avro", registrar_serializers::avro::load(schema).err()?),
        Protobuf(file) if file.text().starts_with("edition") => {
            return Some("prost-reflect has no editions".to_owned());
        }
        // Each import is judged as a file of its own.
        Protobuf(file) => (
            "prost-reflect",
            registrar_serializers::protobuf::load(&[("default.proto".to_owned(), Protobuf(file.stand_alone()))])
                .err()?,
        ),
        _ => return None,
    };
    Some(format!("{library} cannot load the schema: {error}"))
}
