//! `registrar drafts`: creates, reviews and approves drafts, which are schemas that wait for approval.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::{AcceptFlag, AliasFlag, SchemaFile};
use crate::help::online;
use crate::output::{Output, lines, note};
use crate::review::draft_base::DraftBase;
use crate::review::hints;
use crate::review::writing::{clear_objections, cleared_or_refused, note_passed};
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, SubjectResolver, no_effect};
use crate::terminal::Terminal;
use crate::views::to_json;
use clap::{Args, Subcommand};
use registrar_client::calls::drafts;
use registrar_client::{RegistryClient, Transport};
use registrar_explain::hazards::encryption_note;
use registrar_explain::judge::Approvals;
use registrar_schema_files::Project;
use registrar_schema_files::registered::cause_first;
use registrar_schema_files::review::{Outcome, Request, Review, SchemaReport, StoredSubject};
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
        #[command(flatten)]
        accept: AcceptFlag,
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
        #[command(flatten)]
        accept: AcceptFlag,
        /// Approve all breaks and losses unseen; a break needs the permission registerUnchecked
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
        let project = self.project.project()?;
        let resolver = SubjectResolver::new(&client, &project);

        match self.command {
            DraftsCommand::List { subject: None, prefix } => list_all(&client, resolver.prefix(prefix), output).await,
            DraftsCommand::List { subject: Some(subject), .. } => {
                let columns = [("DRAFT", "draft"), ("TYPE", "schemaType"), ("AUTHOR", "createdBy"), ("CREATED", "ts")];
                output.rows(&client.extension(drafts::list(resolver.subject(&subject).await?)).await?, columns)
            }
            DraftsCommand::Create { subject, schema, accept } => {
                let (subject, body, mut schema) = schema.request(&client, &self.project, &subject).await?;
                let outcome = Box::pin(schema.judge(false, &accept.approvals())).await?.outcome;
                let call =
                    cleared_or_refused(&outcome, output)?.proposal(&subject, schema.judged_body().unwrap_or(body));
                let draft = client.extension(call).await.map_err(cause_first)?;
                note_passed(&outcome.report, []);
                output.members(&draft)
            }
            DraftsCommand::Get(DraftName { subject, draft }) => {
                let subject = resolver.subject(&subject).await?;
                show_draft(&client, &project, &subject, draft, output).await
            }
            DraftsCommand::Approve { name, normalize, accept, force } => {
                let subject = resolver.writing().literal(&name.subject)?;
                approve_draft(&client, &project, &subject, name.draft, normalize, accept.approvals_with(force), output)
                    .await
            }
            DraftsCommand::Discard { name: DraftName { subject, draft }, alias } => {
                let subject = resolver.managing().literal(&subject)?;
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
async fn show_draft(
    client: &RegistryClient,
    project: &Project,
    subject: &SubjectName,
    draft: u32,
    output: Output,
) -> Result<(), Failure> {
    let mut json = to_json(&client.extension(drafts::get(subject, draft)).await?)?;
    let state = StoredSubject::read(client, subject.as_str()).await;
    let report = explain_draft(client, project, &state, request_of(subject.as_str(), &json, false)).await.map(Some);
    let report = hints::or_noted("what the draft would break", report);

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
    let noted = Box::pin(note_base(client, &state, &request_of(subject.as_str(), &json, false), draft)).await;
    hints::or_noted("how the draft differs from the latest version", noted);
    Ok(())
}

/// Prints what a draft would drop, and what it would change if its subject has changed since it was written.
async fn note_base(
    client: &RegistryClient,
    state: &StoredSubject,
    draft: &Request<'_>,
    number: u32,
) -> Result<(), Failure> {
    let Some(base) = DraftBase::of(client, state, draft) else { return Ok(()) };
    base.note_dropped().await?;

    let objections = base.objections(number, &Approvals::default()).await?;
    objections.findings.iter().for_each(|finding| note(&finding.message));
    if let Some(id) = objections.missing_approval {
        note(&format!("If that is intended, approve the draft with --accept {id}"));
    }
    Ok(())
}

/// Judges and registers a draft, and prints the new version with its warnings.
async fn approve_draft(
    client: &RegistryClient,
    project: &Project,
    subject: &SubjectName,
    draft_number: u32,
    normalize: bool,
    approvals: Approvals,
    output: Output,
) -> Result<(), Failure> {
    let draft = to_json(&client.extension(drafts::get(subject, draft_number)).await?)?;
    let request = request_of(subject.as_str(), &draft, normalize);
    let state = StoredSubject::read(client, subject.as_str()).await;
    let outcome = judge_draft(client, project, &state, &request, approvals.clone()).await?;
    let cleared = cleared_or_refused(&outcome, output)?;

    if let Some(base) = DraftBase::of(client, &state, &request) {
        base.note_dropped().await?;
        clear_objections(&Box::pin(base.objections(draft_number, &approvals)).await?, output)?;
    }

    let compared = state.latest_response.is_ok().then(|| state.latest_number().unwrap_or_default());
    let call = cleared.draft_approval(subject.as_str(), draft_number).flag("normalize", normalize);
    let version = client.extension(call.with_each("ifLatest", compared)).await?;

    note_passed(&outcome.report, version.warnings.iter().map(AsRef::as_ref));
    if let Some(line) = encryption_note(&outcome.newly_encrypted) {
        note(&line);
    }
    if let Some(number) = version.version {
        no_effect::note_if_older(client, subject.as_str(), number).await;
    }
    output.members(&version)
}

fn request_of<'a>(subject: &'a str, draft: &'a Value, normalize: bool) -> Request<'a> {
    Request { subject, label: format!("draft {}", draft["draft"]), body: draft, normalize }
}

async fn judge_draft(
    client: &RegistryClient,
    project: &Project,
    state: &StoredSubject,
    draft: &Request<'_>,
    approvals: Approvals,
) -> Result<Outcome, Failure> {
    Box::pin(draft.decide(client, state, &Review { approvals, ..Review::new(&Terminal::Normal) }, project)).await
}

/// Finds what a draft would break in its subject, and who is affected.
async fn explain_draft(
    client: &RegistryClient,
    project: &Project,
    state: &StoredSubject,
    request: Request<'_>,
) -> Result<SchemaReport, Failure> {
    let report = judge_draft(client, project, state, &request, Approvals::default()).await?.report;
    let affected = hints::affected_by(client, request.subject, &request.linked(client).await?, &report).await;
    Ok(SchemaReport { affected, ..report })
}
