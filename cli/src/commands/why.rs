//! `registrar why`: explains the registrations and lookups that were recently refused for a subject, with causes and
//! fixes, or lists those of all subjects.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::{Output, date_time, lines, note, write_out};
use crate::review::report::style_within;
use crate::review::{hints, unblock};
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, SubjectResolver, absent, rights};
use crate::terminal::Terminal;
use clap::Args;
use registrar_access::Action;
use registrar_api::{Refusals, RefusedRequest};
use registrar_client::{RegistryClient, calls};
use registrar_explain::exposure::encryption_reminder;
use registrar_explain::missing::{FailedLookup, refused_imports};
use registrar_model::{ContextName, SchemaType, Subject};
use registrar_schema_files::review::{Review, SchemaReport, Style};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar why", "registrar why orders-value", "registrar why orders-value --schema 5d41402a"]))]
pub(crate) struct Why {
    /// Name of the subject, as the client has sent it [default: list the refusals of all subjects]
    subject: Option<SubjectArgument>,
    /// Print only the schema of the request with this id
    #[arg(long, value_name = "ID", requires = "subject")]
    schema: Option<String>,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Why {
    /// Runs `registrar why`: prints the requests for a subject that the registry has recently refused, with their
    /// causes. Notes may follow on how to create the subject, on its encryption, and on refused requests for the
    /// subjects that it refers to.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let project = self.project.project()?;
        let resolver = SubjectResolver::new(&client, &project);
        let Some(given) = &self.subject else { return self.list_all(&client, resolver.chosen()).await };
        let candidate_names = resolver.as_clients_send(given).await?;
        let (subject, response) = first_with_refusals(&client, candidate_names).await?;

        if let Some(id) = &self.schema {
            return self.print_refused_schema(&subject, &response.refusals, id);
        }

        let mut json_entries = Vec::new();
        let mut text_lines = Vec::new();
        let review = Review::new(&Terminal::Normal);
        for refused in &response.refusals {
            text_lines.push(heading(refused));
            let (causes, report) =
                explain_refusal(&client, &subject, refused, &review, style_within(self.server.output)).await;
            text_lines.extend(causes.iter().map(|line| format!("  {line}")));

            let mut entry = json!(refused);
            entry["causes"] = causes.into();
            entry["explanation"] = json!(report);
            json_entries.push(entry);
        }

        let creation_steps = absent::steps(&client, project, &subject, &response.refusals).await;
        if json_entries.is_empty() {
            let hint = if creation_steps.is_empty() {
                "; give the name as the client has sent it, such as TOPIC-value"
            } else {
                ""
            };
            text_lines.push(format!("no refusal is known for {subject}{hint}"));
        }
        self.server.output.show(&json_entries.into(), &lines(text_lines))?;
        creation_steps.print();

        note_encryption_and_imports(&client, &Subject::parse(&subject)).await;
        note_if_incomplete(&response, !creation_steps.is_empty());
        Ok(())
    }

    /// Prints the recent refusals of all subjects, or of those in one `context`, the newest first.
    async fn list_all(&self, client: &RegistryClient, context: Option<&ContextName>) -> Result<(), Failure> {
        let mut response = client.extension(calls::all_refusals()).await?;
        if let Some(context) = context {
            response
                .refusals
                .retain(|refused| Subject::parse(refused.subject.as_deref().unwrap_or_default()).context() == context);
        }

        let columns = [
            ("LAST", "ts"),
            ("PRINCIPAL", "principal"),
            ("SUBJECT", "subject"),
            ("REQUEST", "operation"),
            ("ERROR", "errorCode"),
            ("COUNT", "count"),
            ("MESSAGE", "message"),
        ];
        self.server.output.rows(&response.refusals, columns)?;
        if response.partial {
            note("these are not all refusals; `registrar why SUBJECT` has those of one subject");
        } else if !response.refusals.is_empty() {
            note("`registrar why SUBJECT` explains the causes");
        }
        if hints::or_noted("your permissions", rights::is_limited(client, Action::RegisterSchema).await) {
            note(
                "this covers only the subjects in which you may register, and your own requests for those that you may read",
            );
        }
        note_if_incomplete(&response, false);
        Ok(())
    }

    /// Prints the schema that the refused request with this id has sent.
    fn print_refused_schema(&self, subject: &str, refusals: &[RefusedRequest], id: &str) -> Result<(), Failure> {
        let schema = refusals.iter().find(|refused| refused.id == id).and_then(RefusedRequest::schema);
        let schema = schema
            .ok_or_else(|| Exit::NotFound.because(format!("no schema is kept of a request {id} for {subject}")))?;

        // With a final line feed, a descriptor would be no base64 any more.
        let is_descriptor =
            schema.schema_type == SchemaType::Protobuf.name() && !schema.schema.contains(char::is_whitespace);
        if is_descriptor && matches!(self.server.output, Output::Table) && !self.server.output.is_for_person() {
            return write_out(schema.schema.as_bytes());
        }
        super::get::show_text(self.server.output, &json!(schema), &schema.schema)
    }
}

/// Reads the refused requests of the subject `first`, and returns its name with them. It takes the subject `second`
/// instead if only that one has refused requests, or if only its list can be read.
async fn first_with_refusals(
    client: &RegistryClient,
    (first, second): (SubjectName, Option<SubjectName>),
) -> Result<(String, Refusals), Failure> {
    let found = client.extension(calls::refusals(&first)).await;
    if found.as_ref().map_or(true, |found| found.refusals.is_empty())
        && let Some(second) = second
        // The caller's grant may cover only one of the contexts.
        && let Ok(other) = client.extension(calls::refusals(&second)).await
        && (found.is_err() || !other.refusals.is_empty())
    {
        note(&format!(
            "these are the requests for {second}; a client of {first} needs that context at the end of its registry URL, after /contexts/"
        ));
        return Ok((second.to_string(), other));
    }
    Ok((first.to_string(), found?))
}

async fn explain_refusal(
    client: &RegistryClient,
    subject: &str,
    refused: &RefusedRequest,
    review: &Review,
    style: Style,
) -> (Vec<String>, Option<SchemaReport>) {
    if refused.is_fetch() {
        return (vec![refused.message.clone()], None);
    }
    let Some(lookup) = FailedLookup::of(&Subject::parse(subject), refused) else {
        return (vec![refused.message.clone(), "Its schema is not kept.".to_owned()], None);
    };
    if refused.is_miss() {
        let explained = Box::pin(unblock::explain_miss(client, subject, refused, &lookup, review, style)).await;
        return hints::or_noted("a cause", explained);
    }

    let explained = Box::pin(unblock::explain(client, subject, refused, &lookup, review, style)).await.map(Some);
    let (lines, report) = hints::or_noted("the causes", explained).unzip();
    // Neither an edit nor force helps a producer that has the wrong subject or setting.
    if let Some(mistake) = hints::or_noted("a cause", lookup.misdirected(client).await) {
        return (vec![mistake.line()], report);
    }
    let other = hints::or_noted("its other subjects", lookup.also_registered(client).await);
    (other.into_iter().chain(lines.unwrap_or_else(|| vec![refused.message.clone()])).collect(), report)
}

/// Returns the line that introduces a refused request.
fn heading(refused: &RefusedRequest) -> String {
    let RefusedRequest { id, operation, principal, error_code, count, .. } = refused;
    let time = date_time(refused.ts).unwrap_or_default();
    format!("{id}: {operation} by {principal}, error {error_code}, count {count}, last at {time}")
}

/// Prints a reminder if the subject encrypts fields. It also prints advice if the registry has refused requests for a
/// subject that this subject's latest version refers to.
async fn note_encryption_and_imports(client: &RegistryClient, subject: &Subject) {
    let encryption = encryption_reminder(client, subject).await;
    if let Some(reminder) = hints::or_noted("whether the subject encrypts", encryption) {
        note(&reminder);
    }

    let imports = refused_imports(client, subject).await;
    for line in hints::advice_lines(client, "the imports", imports).await {
        note(&line);
    }
}

/// Prints a note that the server's list of refused requests may be incomplete, if several processes serve the registry,
/// or if the list is empty and no other advice explains that. Each process remembers only the refusals since its own
/// start. There is no note if refusals are stored in the table.
fn note_if_incomplete(response: &Refusals, has_creation_advice: bool) {
    if response.stored {
        return;
    }
    if !response.alone {
        note(
            "this is what one process has seen since its start; several servers need REGISTRAR_STORE_REFUSALS=true, and a stack needs StoreRefusals",
        );
    } else if response.refusals.is_empty() && !has_creation_advice {
        note("the server knows only the refusals since its start");
    }
}
