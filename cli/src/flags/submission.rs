//! The flags and the code that `register` and `lookup` share, which send a schema file to a subject.

use crate::failure::{Exit, Failure};
use crate::output::{Output, facts, note};
use crate::review::hints;
use crate::sources::SourceFlags;
use crate::subjects::{SubjectArgument, SubjectResolver, no_effect, parse_reference};
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::RegistryClient;
use registrar_explain::missing::FailedLookup;
use registrar_schema_files::push::{self, GivenReference};
use serde_json::Value;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct Submission {
    /// Name of the subject
    #[arg(required_unless_present = "subject_flag")]
    subject: Option<SubjectArgument>,
    /// File of the schema, FILE#TYPE for one type of several, or - for stdin
    #[arg(required_unless_present = "file_flag")]
    file: Option<PathBuf>,
    /// Name of the subject, given as --subject as in other tools, in place of the positional argument
    #[arg(long = "subject", value_name = "SUBJECT", hide = true, conflicts_with = "subject", requires = "file_flag")]
    subject_flag: Option<SubjectArgument>,
    /// File of the schema, given as --schema as in other tools, in place of the positional argument
    #[arg(long = "schema", value_name = "FILE", hide = true, conflicts_with = "file")]
    file_flag: Option<PathBuf>,
    /// A registered schema that this one uses, in place of a local file; may be repeated
    #[arg(long = "reference", value_name = "NAME=SUBJECT[@VERSION]", value_parser = parse_reference)]
    references: Vec<GivenReference>,
    /// Use the normalized form of the schema
    #[arg(long)]
    normalize: bool,
    #[command(flatten)]
    sources: SourceFlags,
}

/// The request that sends a schema file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Route {
    Register,
    LookUp,
}

impl Submission {
    /// Runs `register` or `lookup`: it reads the schema file, sends it, and prints the id, version and guid. A failed
    /// lookup is explained.
    ///
    /// `send_request` gets the schema, the value of `--normalize` and the output format, and returns the response.
    pub(crate) async fn send(
        self,
        route: Route,
        send_request: impl AsyncFnOnce(&mut push::Submission<'_>, bool, Output) -> Result<Value, Failure>,
    ) -> Result<(), Failure> {
        let (Some(subject), Some(file)) = (self.subject.or(self.subject_flag), self.file.or(self.file_flag)) else {
            return Err(Exit::Usage.because("give a subject and a file"));
        };

        let search = self.sources.search(Some(&file), &[])?;
        let client = self.sources.server.open().await?;
        let resolver = SubjectResolver::new(&client, &search.project);
        let subject = match route {
            Route::Register => resolver.writing().literal(&subject)?.to_string(),
            Route::LookUp => resolver.subject(&subject).await?.to_string(),
        };
        let mut schema =
            push::Submission::new(&client, &search, &subject, &file, &self.references, &Terminal::Normal).await?;

        let response = match send_request(&mut schema, self.normalize, self.sources.server.output).await {
            Ok(response) => response,
            Err(error) => {
                if error.is_not_found()
                    && let Some(lookup) = hints::or_noted("the cause", schema.as_lookup(self.normalize).await)
                {
                    note_why_not_found(&client.uncounted(), &lookup).await;
                }
                return Err(error);
            }
        };

        if route == Route::Register {
            note_unexpected_registration(&client, &subject, &schema, &response).await;
        }
        self.sources.server.output.show(&response, &facts(&response, ["id", "version", "guid"]))
    }
}

/// Explains why the registry has not found the schema in its subject.
async fn note_why_not_found(client: &RegistryClient, lookup: &FailedLookup) {
    let advice = lookup.explain(client).await;
    for line in hints::advice_lines(client, "the cause", advice).await {
        note(&line);
    }
}

/// Warns if a registration has succeeded without doing what was meant. It may only have found an older version, or have
/// created a subject under a mistaken name or without the project's settings.
async fn note_unexpected_registration(
    client: &RegistryClient,
    subject: &str,
    schema: &push::Submission<'_>,
    response: &Value,
) {
    let Some(version) = response["version"].as_u64().and_then(|version| u32::try_from(version).ok()) else { return };
    no_effect::note_if_older(client, subject, version).await;
    if version != 1 {
        return;
    }

    no_effect::note_if_stray(client, subject).await;
    if schema.has_unsent_settings() {
        note("the level, policy, metadata and rules of registrar.toml are not set; only `registrar push` sets them");
    }
}
