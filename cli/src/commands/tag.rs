//! `registrar tag`: registers a copy of a version with tags added or removed.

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
use registrar_schema_files::review::SuccessiveVersions;
use serde_json::{Value, json};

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
    /// Registers a copy of a version with tags added or removed, and warns of the effects, such as on encryption.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let tags_to_add = self.tag_entries(&self.add);
        let tags_to_remove = self.tag_entries(&self.remove);

        let client = self.server.open().await?.uncounted();
        let (subject, version) =
            self.project.resolver(&client)?.versioned(&self.subject, self.version, Intent::Change).await?;
        let version = version.unwrap_or_default();
        let name = subject.to_string();

        // These two reads are made before the change, for the warnings below.
        let earlier_versions = SuccessiveVersions::read(&client, &name, None).await;
        let old_version = client.call_uncounted(calls::version(&subject, version)).await;
        // The registry would take a version that the subject lacks from another context.
        let old_version = match old_version {
            Err(error) if error.is_not_found() && client.keeps_to_default_context() => return Err(error),
            result => result,
        };

        let call = calls::tag(&subject, version, json!({"tagsToAdd": tags_to_add, "tagsToRemove": tags_to_remove}));
        let new_version = subject.or_suggest(&client, client.call(call.whole()).await).await?.json;

        let find_warnings = async {
            let mut versions = earlier_versions?;
            let warnings = versions.add_registered().await?;
            if let Some(line) = versions.finish().encryption_note()? {
                note(&line);
            }
            Ok(warnings)
        };
        let mut warnings = hints::accepted_warnings(find_warnings.await);
        // With `--remove`, a dropped tag is intended.
        if !self.remove.is_empty() {
            warnings.retain(|warning| warning.kind != HazardKind::TagDropped.name());
        }
        hints::note_warnings(&warnings);

        if old_version.is_ok_and(|old| new_version["schema"] == *old.schema) {
            note(
                "no tag has changed, because the schema had the added ones and lacked the removed ones; check their spelling",
            );
        }
        self.server.output.show(&new_version, &facts(&new_version, ["id", "version", "guid"]))
    }

    /// Turns `PATH=TAG` pairs into the JSON items of a request's `tagsToAdd` or `tagsToRemove`.
    fn tag_entries(&self, pairs: &[(String, String)]) -> Vec<Value> {
        let entity_type = if self.records { "sr_record" } else { "sr_field" };
        let mut entries = Vec::new();
        for (path, tag) in pairs {
            entries.push(json!({"schemaEntity": {"entityPath": path, "entityType": entity_type}, "tags": [tag]}));
        }
        entries
    }
}
