//! `registrar drafts`: creates, reviews and approves drafts, which are schemas that wait for approval.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::AliasFlag;
use crate::flags::SchemaFile;
use crate::help::online;
use crate::output::{Output, lines, note};
use crate::review::hints;
use crate::subjects::producers::EarlierLatest;
use crate::subjects::{Intent, ProjectFlags, SubjectArgument, SubjectName, no_effect};
use crate::views::to_json;
use clap::{Args, Subcommand};
use registrar_client::calls::drafts;
use registrar_client::{RegistryClient, Transport};
use registrar_schema_files::Settings;
use registrar_schema_files::registered::cause_first;
use registrar_schema_files::review::{SchemaReport, find_subject_hazards};
use serde_json::{Value, json};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar drafts list orders-value"]))]
pub(crate) struct Drafts {
    #[command(subcommand)]
    command: DraftsCommand,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Subcommand)]
enum DraftsCommand {
    /// List the drafts that wait for approval
    #[command(after_help = online(&["registrar drafts list", "registrar drafts list orders-value"]))]
    List {
        /// Name of the subject [default: all subjects of all contexts]
        subject: Option<SubjectArgument>,
        /// Only subjects that start with this; :.team: is a context
        #[arg(long, conflicts_with = "subject")]
        prefix: Option<String>,
    },
    /// Store a schema as a draft
    #[command(after_help = online(&["registrar drafts create orders-value order.avsc"]))]
    Create {
        /// Name of the subject
        subject: SubjectArgument,
        #[command(flatten)]
        schema: SchemaFile,
    },
    /// Print a draft with its author and its schema, and what it would break
    #[command(after_help = online(&["registrar drafts get orders-value 1"]))]
    Get(DraftName),
    /// Approve and register a draft that someone else wrote
    #[command(after_help = online(&["registrar drafts approve orders-value 1"]))]
    Approve {
        #[command(flatten)]
        name: DraftName,
        /// Use the normalized form of the schema
        #[arg(long)]
        normalize: bool,
        /// Skip the compatibility check
        #[arg(long)]
        force: bool,
    },
    /// Delete a draft
    #[command(after_help = online(&["registrar drafts discard orders-value 1"]))]
    #[command(visible_alias = "delete")]
    Discard {
        #[command(flatten)]
        name: DraftName,
        #[command(flatten)]
        alias: AliasFlag,
    },
}

#[derive(Debug, Args)]
struct DraftName {
    /// Name of the subject
    subject: SubjectArgument,
    /// Number of the draft, as in the list
    draft: u32,
}

impl Drafts {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let output = self.server.output;
        let resolver = self.project.resolver(&client)?;

        match self.command {
            DraftsCommand::List { subject: None, prefix } => list_all(&client, resolver.prefix(prefix), output).await,
            DraftsCommand::List { subject: Some(subject), .. } => {
                let columns = [("DRAFT", "draft"), ("TYPE", "schemaType"), ("AUTHOR", "createdBy"), ("CREATED", "ts")];
                output.rows(
                    &client.extension(drafts::list(resolver.subject(&subject, Intent::Read).await?)).await?,
                    columns,
                )
            }
            DraftsCommand::Create { subject, schema } => {
                let (subject, body, mut schema) =
                    schema.request(&client, &self.project, &subject, Intent::SendFile).await?;
                let draft = client.extension(drafts::create(subject, body)).await.map_err(cause_first)?;
                hints::note_warnings(&hints::accepted_warnings(schema.warnings().await));
                output.members(&draft)
            }
            DraftsCommand::Get(DraftName { subject, draft }) => {
                let subject = resolver.subject(&subject, Intent::Read).await?;
                show_draft(&client, &subject, draft, output).await
            }
            DraftsCommand::Approve { name, normalize, force } => {
                let subject = resolver.subject(&name.subject, Intent::Change).await?;
                approve_draft(&client, &subject, name.draft, normalize, force, output).await
            }
            DraftsCommand::Discard { name: DraftName { subject, draft }, alias } => {
                let subject = resolver.subject(&subject, Intent::Change).await?;
                alias.check(&client, &subject).await?;
                client.extension(drafts::discard(&subject, draft)).await?;
                output.show(&json!({"subject": subject, "draft": draft}), &format!("discarded: draft {draft}"))
            }
        }
    }
}

async fn list_all(client: &RegistryClient, prefix: Option<String>, output: Output) -> Result<(), Failure> {
    let (all, _) = client.first(drafts::all().with_each("subjectPrefix", prefix), usize::MAX).await?;
    let probe = client.respond(&drafts::all().with("limit", 1)).await?;
    if let Some(warning) = drafts::warning(probe.headers()) {
        note(&format!("warning: {warning}"));
    }
    output.rows(
        &all,
        [
            ("SUBJECT", "subject"),
            ("DRAFT", "draft"),
            ("TYPE", "schemaType"),
            ("AUTHOR", "createdBy"),
            ("CREATED", "ts"),
        ],
    )
}

/// Prints a draft with its schema, and what registering it would break.
async fn show_draft(client: &RegistryClient, subject: &SubjectName, draft: u32, output: Output) -> Result<(), Failure> {
    let mut json = to_json(&client.extension(drafts::get(subject, draft)).await?)?;
    let report = review_draft(client, &subject.to_string(), &json).await;

    let schema = lines(json["schema"].as_str().unwrap_or_default().lines());
    let text = format!("{}\n\n{schema}", output.members_table(&json));
    json["explanation"] = json!(report);
    output.show(&json, &text)?;

    if matches!(output, Output::Table)
        && let Some(report) = &report
        && report.findings.len() + report.warnings.len() + report.affected.len() > 0
    {
        hints::note_report(report);
    }
    Ok(())
}

/// Registers a draft, and prints the new version with its warnings. A refusal is explained with its causes.
async fn approve_draft(
    client: &RegistryClient,
    subject: &SubjectName,
    draft_number: u32,
    normalize: bool,
    force: bool,
    output: Output,
) -> Result<(), Failure> {
    let call = drafts::approve(subject, draft_number).flag("normalize", normalize).flag("force", force);

    // Review the draft first: after the approval it is the latest version, and would be compared with itself.
    let report = match client.extension(drafts::get(subject, draft_number)).await {
        Ok(draft) => Ok(review_draft(client, &subject.to_string(), &json!(draft)).await),
        Err(failure) => Err(failure),
    };
    let earlier_latest = EarlierLatest::read(client, subject.as_str()).await;

    let version = match client.extension(call).await {
        Err(failure) if failure.exit() == Exit::Finding => {
            return Err(hints::refused(report.unwrap_or_default().as_ref(), failure));
        }
        approved => approved?,
    };

    let warnings = report.map(|report| report.unwrap_or_default().warnings);
    hints::note_warnings(&hints::accepted_warnings(warnings));
    version.warnings.iter().for_each(|warning| note(&format!("warning: {warning}")));
    if let Some(line) = earlier_latest.compare(client).await.note {
        note(&line);
    }
    if let Some(number) = version.version {
        no_effect::note_if_older(client, subject.as_str(), number).await;
    }
    output.members(&version)
}

/// Finds what a draft would break in its subject, and who is affected. Returns `None` if it cannot be checked.
async fn review_draft(client: &RegistryClient, subject: &str, draft: &Value) -> Option<SchemaReport> {
    let schema = async {
        let schema = serde_json::from_value(draft.clone()).map_err(|error| error.to_string())?;
        hints::linked(client, subject, schema, format!("draft {}", draft["draft"])).await
    }
    .await;
    let mut report = hints::compatibility_report(client, subject, schema.clone()).await?;
    let schema = schema.ok()?;
    let hazards = find_subject_hazards(client, subject, &schema, &Settings::of_request(draft)).await;
    report.warnings.extend(hints::or_noted("whether its tags and rules fit", hazards));
    Some(SchemaReport { affected: hints::affected_by(client, subject, &schema).await, ..report })
}
