//! `registrar lint`.

use crate::failure::Failure;
use crate::help::online;
use crate::review::history::HistoryFlags;
use crate::review::report::ReportFlags;
use clap::Args;
use clap::builder::PossibleValuesParser;
use registrar_client::Reporter;
use registrar_formats::review::{LintRule, lint, resolved_outline};
use registrar_sources::LinkedSchema;
use registrar_sources::review::{Finding, Histories, History, Purpose, SchemaReport, Verdict};
use std::collections::HashSet;
use strum::VariantNames;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar lint order.proto --git origin/main"]))]
pub(crate) struct Lint {
    /// Do not report this rule; may be repeated
    #[arg(long, value_name = "RULE", value_parser = PossibleValuesParser::new(LintRule::VARIANTS))]
    allow: Vec<String>,
    /// Do not report this type or field, such as Order.note; may be repeated
    #[arg(long, value_name = "PATH")]
    ignore: Vec<String>,
    #[command(flatten)]
    report: ReportFlags,
    #[command(flatten)]
    history: HistoryFlags,
}

impl Lint {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let Histories { all: histories, unchecked } = match &self.history.subject {
            Some(subject) => {
                Histories { all: vec![self.history.all_versions_of(subject).await?], unchecked: Vec::new() }
            }
            None => self.history.compare(Purpose::Lint, self.report.reporter()).await?,
        };
        let mut reports = histories.into_iter().map(|history| self.judge(history)).collect::<Result<Vec<_>, _>>()?;
        reports.extend(unchecked);
        self.report.conclude(&reports, self.history.sources.server.output)
    }

    fn judge(
        &self,
        History { new, mut earlier, is_unchanged, settings, .. }: History,
    ) -> Result<SchemaReport, Failure> {
        if is_unchanged {
            // A changed import may have taken a type away.
            if !earlier.iter().all(|old| old.has_texts_of(&new))
                && let Err(error) = new.validated()
            {
                return Ok(SchemaReport::invalid(&new.own, &error));
            }
            return Ok(SchemaReport {
                source: new.own.label.clone(),
                verdict: Verdict::Clean,
                is_unedited: true,
                ..SchemaReport::default()
            });
        }
        let outlined = match new.validated().and_then(|schema| Ok(resolved_outline(&schema)?)) {
            Ok(outlined) => outlined,
            Err(error) => return Ok(SchemaReport::invalid(&new.own, &error)),
        };
        if let Some(why) = why_rust_fails(&new.parsed()?) {
            self.report.reporter().warn(&format!("{}: consumers in Rust will fail, because {why}", new.own.label));
        }
        // A version that is registered or committed already is not its own predecessor.
        earlier.pop_back_if(|last| last.has_texts_of(&new));
        let outline = |one: &LinkedSchema| resolved_outline(&one.parsed()?).map_err(|error| one.invalid(&error));
        let outlines = earlier.iter().map(outline).collect::<Result<Vec<_>, _>>()?;
        let mut lints = lint(&outlines, &outlined);
        lints.extend(new.ineffective_attributes());
        if self.history.uses_git()
            && !lints.is_empty()
            && let Some((base, before)) = outlines.split_last()
        {
            let in_text = earlier.back().into_iter().flat_map(LinkedSchema::ineffective_attributes);
            let known: HashSet<_> =
                lint(before, base).into_iter().chain(in_text).map(|one| (one.path, one.message)).collect();
            lints.retain(|one| !known.contains(&(one.path.clone(), one.message.clone())));
        }
        let is_accepted = settings.acceptance(earlier.back(), &new).is_some();
        let lints =
            lints.into_iter().filter(|one| !is_accepted && !self.ignore.contains(&one.path) && !settings.exempts(one));
        let findings = lints.map(|one| Finding {
            kind: one.rule.into(),
            path: Some(one.path),
            against: one.earlier.map(|index| earlier[index].own.label.clone()),
            message: one.message,
            ..Finding::default()
        });
        let findings: Vec<_> = findings.filter(|one| !self.allow.iter().any(|rule| rule == one.kind)).collect();
        let verdict = if findings.is_empty() { Verdict::Clean } else { Verdict::Flawed };
        Ok(SchemaReport { source: new.own.label.clone(), verdict, findings, ..SchemaReport::default() }
            .located_in(&new))
    }
}

/// The registry accepts some schemas that the libraries of Rust programs cannot load.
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
