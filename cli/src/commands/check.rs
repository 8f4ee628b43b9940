//! `registrar check`.

use crate::failure::{Exit, Failure};
use crate::flags::{in_effect, level_parser};
use crate::help::online;
use crate::output::{note, plain};
use crate::review::history::HistoryFlags;
use crate::review::report::{Finding, ReportFormat, SchemaReport, conclude};
use crate::review::verdict::CheckRules;
use crate::sources::{LinkedSchema, SchemaSource, SubjectName};
use clap::Args;
use http::StatusCode;
use registrar_api::CompatibilityCheckResponse;
use registrar_client::calls::{self, Setting};
use registrar_client::{RegistryClient, Transport, is_unknown_route};
use registrar_model::{Level, Policy};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar check order.avsc --subject orders-value", "registrar check schemas --git origin/main --level FULL"]))]
pub(crate) struct Check {
    /// Judge here, at this level [default: BACKWARD; with --subject the registry judges]
    #[arg(long, ignore_case = true, value_parser = level_parser())]
    level: Option<Level>,
    /// Judge JSON Schema here, by the LENIENT policy
    #[arg(long)]
    lenient: bool,
    /// With github, findings are annotations of a workflow run
    #[arg(long, default_value = "text", conflicts_with = "output")]
    format: ReportFormat,
    #[command(flatten)]
    history: HistoryFlags,
}

impl Check {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        if !self.history.names_earlier_versions() {
            return Err(Exit::Usage.because("name the earlier versions with --against, --git or --subject"));
        }
        let reports = if let Some(subject) = &self.history.subject {
            vec![self.against_subject(subject).await?]
        } else {
            let rules = self.rules(Level::Backward, Policy::Strict);
            self.history
                .load(rules.depth())
                .await?
                .iter()
                .map(|history| rules.judge(history))
                .collect::<Result<_, _>>()?
        };
        conclude(&reports, self.format, self.history.sources.server.output)
    }

    fn rules(&self, level: Level, policy: Policy) -> CheckRules {
        CheckRules { level: self.level.unwrap_or(level), policy: if self.lenient { Policy::Lenient } else { policy } }
    }

    /// The registry gives the verdict, since it may have rules of its own. It stops at the first incompatible version, so the
    /// explanation is made here.
    async fn against_subject(&self, subject: &SubjectName) -> Result<SchemaReport, Failure> {
        let client = self.history.sources.server.open().await?;
        let new = self.history.sources.load_one(&self.history.source).await?;
        let is_registered = matches!(self.history.source, SchemaSource::Subject(..) | SchemaSource::Id(_));
        if self.level.is_some() || self.lenient || is_registered {
            return self.judge_here(&client, subject, new).await;
        }
        let source = new.own.label.clone();
        let call = calls::check_compatibility(subject, new.own.request(&self.history.references));
        let response = client.respond(&call).await?;
        let answer = match client.read(&call, &response) {
            Err(_) if is_unknown_route(&response) => {
                note("the registry cannot check against a whole subject, so the verdict is made here");
                return self.judge_here(&client, subject, new).await;
            }
            Err(failure) if failure.exit == Exit::NotFound => return self.judge_here(&client, subject, new).await,
            Err(failure) if response.status() == StatusCode::UNPROCESSABLE_ENTITY => {
                return Ok(SchemaReport::invalid(&source, &failure));
            }
            answer => answer?,
        };
        let official = report_of(&answer, source);
        match self.judge_here(&client, subject, new).await {
            Ok(own) if own.findings.is_empty() == official.findings.is_empty() => return Ok(own),
            Ok(own) => {
                note(&format!("the registry's verdict counts; by the level alone the schema is {}", own.verdict));
            }
            Err(failure) => note(&format!("the verdict cannot be explained: {failure}")),
        }
        Ok(official)
    }

    async fn judge_here(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        new: LinkedSchema,
    ) -> Result<SchemaReport, Failure> {
        let config = in_effect(client, Setting::Config, Some(subject)).await?;
        let level = config["compatibilityLevel"].as_str().or(config["compatibility"].as_str()).and_then(Level::parse);
        let policy = config["compatibilityPolicy"].as_str().and_then(Policy::parse).unwrap_or(Policy::Strict);
        let rules = self.rules(level.or(self.level).ok_or("the registry names no known level; give --level")?, policy);
        rules.judge(&self.history.in_subject(client, subject, new, rules.depth()).await?)
    }
}

fn report_of(answer: &CompatibilityCheckResponse<'_>, source: String) -> SchemaReport {
    if answer.is_compatible {
        return SchemaReport { source, verdict: "compatible", ..SchemaReport::default() };
    }
    let findings =
        vec![Finding { kind: "REFUSED_BY_REGISTRY", message: plain(&json!(answer.messages)), ..Finding::default() }];
    SchemaReport { source, verdict: "incompatible", findings, ..SchemaReport::default() }
}
