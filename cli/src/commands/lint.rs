//! `registrar lint`: finds mistakes in schemas that a compatibility check lets through.

use crate::failure::Failure;
use crate::flags::level_parser;
use crate::help::online;
use crate::review::history::HistoryFlags;
use crate::review::report::ReportFlags;
use crate::subjects::{Intent, SubjectArgument, SubjectResolver, no_effect};
use clap::Args;
use clap::builder::PossibleValuesParser;
use registrar_formats::review::{DATA_LOSS_RULE, LintRule};
use registrar_model::{Level, Policy};
use registrar_schema_files::LinkedSchema;
use registrar_schema_files::push::GivenReference;
use registrar_schema_files::review::{Linter, Purpose, Review, SchemaReport};
use strum::VariantNames;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar lint order.proto --git origin/main"]))]
pub(crate) struct Lint {
    /// Do not report this rule; may be repeated
    #[arg(long, value_name = "RULE", value_parser = PossibleValuesParser::new([LintRule::VARIANTS, &[DATA_LOSS_RULE]].concat()))]
    allow: Vec<String>,
    /// Do not report this type or field, such as Order.note; may be repeated
    #[arg(long, value_name = "PATH")]
    ignore: Vec<String>,
    /// With a level that checks forward, also find what old consumers lose [default: the level in registrar.toml or of the subject, or BACKWARD]
    #[arg(long, ignore_case = true, value_parser = level_parser())]
    level: Option<Level>,
    /// Also find the losses that the LENIENT policy lets through in JSON Schema
    #[arg(long)]
    lenient: bool,
    #[command(flatten)]
    report: ReportFlags,
    #[command(flatten)]
    history: HistoryFlags,
}

impl Lint {
    /// Lints one schema against a subject of the registry, or files against their earlier versions, and prints the
    /// reports.
    pub(crate) async fn run(mut self) -> Result<(), Failure> {
        self.history.take_leading_subject();
        let review = Review {
            level: self.level,
            policy: self.lenient.then_some(Policy::Lenient),
            ..Review::new(self.report.reporter())
        };
        let linter = Linter {
            review: &review,
            allowed_rules: &self.allow,
            ignored_paths: &self.ignore,
            has_revision: self.history.names_revision(),
            reports_only_new: self.history.uses_git(),
        };

        let mut reports = if let Some(subject) = &self.history.subject {
            vec![self.against_subject(subject, &linter).await?]
        } else {
            let histories = self.history.compare(Purpose::Lint, review.reporter).await?;
            for history in histories.all.iter().filter(|history| !history.is_unchanged) {
                warn_if_rust_fails(&history.new, &review);
            }
            self.report.annotate(&histories.annotations, self.history.sources.server.output)?;
            linter.lint_files(histories)?
        };

        SchemaReport::merge_causes(&mut reports);
        self.report.conclude(&reports, self.history.sources.server.output)
    }

    async fn against_subject(&self, subject: &SubjectArgument, linter: &Linter<'_>) -> Result<SchemaReport, Failure> {
        let HistoryFlags { sources, references, .. } = &self.history;
        let source = self.history.only_source()?;
        let project = sources.search(source.path(), &[])?.project;
        let new = sources.load_one(source).await?;
        let client = sources.server.open().await?.uncounted().with_reference_cache();
        let subject = SubjectResolver::new(&client, &project).subject(subject, Intent::CompareFile).await?.to_string();
        no_effect::note_if_mistaken(&client, &subject, "the schema is compared with nothing").await;

        let new = GivenReference::link(&client, &subject, references, new).await?;
        warn_if_rust_fails(&new, linter.review);
        let settings = project.settings_of(&new.own);
        linter.lint_against_subject(&client, &subject, new, settings).await
    }
}

fn warn_if_rust_fails(new: &LinkedSchema, review: &Review) {
    // An invalid schema has a report of its own.
    if let Ok(schema) = new.parsed()
        && let Some(why) = why_rust_fails(&schema)
        && new.validated().is_ok()
    {
        review.reporter.warn(&format!("{}: consumers in Rust will fail, because {why}", new.own.label));
    }
}

/// Returns why Rust's usual Avro or Protobuf library cannot load a schema, which the registry may well accept.
fn why_rust_fails(schema: &registrar_formats::Schema) -> Option<String> {
    use registrar_formats::Schema::{Avro, Protobuf};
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
