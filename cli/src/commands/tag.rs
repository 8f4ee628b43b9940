//! `registrar tag`: a new version that differs from an existing one only in its tags.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::values::pair;
use crate::help::online;
use crate::output::facts;
use crate::output::note;
use crate::review::hints;
use crate::subjects::{Intent, ProjectFlags, SubjectArgument, VersionName};
use clap::Args;
use registrar_client::{Transport, calls};
use registrar_explain::hazards::HazardKind;
use registrar_sources::review::SuccessiveVersions;
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&[
    "registrar tag orders-value --add Order.email=PII --remove Order.id=PII",
    "registrar tag users-value --add object.address.object.street=PII",
]))]
pub(crate) struct Tag {
    /// Name of the subject, or SUBJECT@VERSION
    subject: SubjectArgument,
    /// A number, or latest [default: latest]
    #[arg(long)]
    version: Option<VersionName>,
    /// Give the field at this path a tag; may be repeated. In JSON Schema, write `object.` before each property
    #[arg(long, value_name = "PATH=TAG", value_parser = pair, required_unless_present = "remove")]
    add: Vec<(String, String)>,
    /// Take a tag from the field at this path; may be repeated
    #[arg(long, value_name = "PATH=TAG", value_parser = pair)]
    remove: Vec<(String, String)>,
    /// The paths name records or messages, and not fields
    #[arg(long)]
    records: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Tag {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let kind = if self.records { "sr_record" } else { "sr_field" };
        let entry = |(path, tag): &(String, String)| json!({"schemaEntity": {"entityPath": path, "entityType": kind}, "tags": [tag]});
        let [add, remove] = [&self.add, &self.remove].map(|pairs| pairs.iter().map(entry).collect::<Vec<_>>());

        let client = self.server.open().await?.uncounted();
        let (subject, version) =
            self.project.resolver(&client)?.versioned(&self.subject, self.version, Intent::Change).await?;
        let version = version.unwrap_or_default();
        let name = subject.to_string();

        let before = SuccessiveVersions::read(&client, &name, None).await;
        let untagged = client.typed().call_uncounted(calls::version(&subject, version)).await;
        // The registry would take a version that the subject lacks from another context.
        let untagged = match untagged {
            Err(error) if error.is_not_found() && client.keeps_to_default_context() => return Err(error.into()),
            other => other,
        };

        let call = calls::tag(&subject, version, json!({"tagsToAdd": add, "tagsToRemove": remove}));
        let version = subject.or_suggest(&client, client.call(call.whole()).await).await?.json;

        let review = async {
            let mut versions = before?;
            let warnings = versions.add_registered().await?;
            if let Some(line) = versions.finish().encryption_note()? {
                note(&line);
            }
            Ok(warnings)
        };
        let mut warnings = hints::accepted_warnings(review.await);
        if !self.remove.is_empty() {
            warnings.retain(|warning| warning.kind != HazardKind::TagDropped.name());
        }
        hints::note_warnings(&warnings);

        if untagged.is_ok_and(|old| version["schema"] == *old.schema) {
            note(
                "no tag has changed, because the schema had the added ones and lacked the removed ones; check their spelling",
            );
        }
        self.server.output.show(&version, &facts(&version, ["id", "version", "guid"]))
    }
}
