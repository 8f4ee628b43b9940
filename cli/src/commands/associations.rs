//! `registrar associations`: lists, sets and deletes the links between topics and subjects.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::values::{name, without_nulls};
use crate::help::online;
use crate::subjects::{ProjectFlags, SubjectArgument};
use clap::{Args, Subcommand};
use registrar_client::Transport;
use registrar_client::calls::associations;
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar associations list --topic orders"]))]
pub(crate) struct Associations {
    #[command(subcommand)]
    command: AssociationsCommand,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Subcommand)]
enum AssociationsCommand {
    /// List associations: all, those of one topic, or those of one subject
    #[command(after_help = online(&["registrar associations list --topic orders"]))]
    List {
        /// Only topics with this name
        #[arg(long, value_name = "NAME", value_parser = name)]
        topic: Option<String>,
        /// Only topics of this namespace, which is usually the id of a Kafka cluster
        #[arg(long, value_parser = name)]
        namespace: Option<String>,
        /// Only the topic with this id
        #[arg(long, value_parser = name, conflicts_with_all = ["topic", "namespace"])]
        id: Option<String>,
        /// Only associations with this subject
        #[arg(long, conflicts_with_all = ["topic", "namespace", "id"])]
        subject: Option<SubjectArgument>,
    },
    /// Associate the keys or values of a topic with a subject
    #[command(after_help = online(&["registrar associations set 7f3a --topic orders --namespace cluster-1 --subject orders-value"]))]
    #[command(visible_alias = "create")]
    Set {
        /// Id of the topic
        #[arg(value_parser = name)]
        id: String,
        /// Name of the topic
        #[arg(long, value_name = "NAME")]
        topic: String,
        /// Namespace of the topic, which is usually the id of a Kafka cluster
        #[arg(long)]
        namespace: String,
        /// Name of the subject
        #[arg(long)]
        subject: SubjectArgument,
        /// The part of the records that the subject describes
        #[arg(long = "type", value_name = "PART", default_value = "value", value_parser = ["key", "value"])]
        part: String,
        /// A strong association owns its subject [default: chosen by the registry]
        #[arg(long, ignore_case = true, value_parser = ["strong", "weak"])]
        lifecycle: Option<String>,
    },
    /// Delete the associations of a topic
    #[command(after_help = online(&["registrar associations delete 7f3a --type key"]))]
    Delete {
        /// Id of the topic
        #[arg(value_parser = name)]
        id: String,
        /// Only the association of this part [default: both]
        #[arg(long = "type", value_name = "PART", value_parser = ["key", "value"])]
        part: Option<String>,
        /// Also delete the subjects of strong associations permanently
        #[arg(long, requires = "yes")]
        cascade: bool,
        /// Confirm --cascade
        #[arg(long, short)]
        yes: bool,
    },
}

impl Associations {
    /// Lists, sets or deletes the links between topics and subjects. After `set`, it lists those of the topic.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let output = self.server.output;

        let list_call = match self.command {
            AssociationsCommand::List { id: Some(id), .. } => associations::by_id(id),
            AssociationsCommand::List { subject: Some(subject), .. } => {
                associations::by_subject(self.project.resolver(&client)?.subject(&subject).await?)
            }
            AssociationsCommand::List { topic, namespace, .. } => {
                associations::by_name(namespace.as_deref().unwrap_or("-"), topic.as_deref().unwrap_or("-"))
            }
            AssociationsCommand::Set { id, topic, namespace, subject, part, lifecycle } => {
                let lifecycle = lifecycle.map(|word| word.to_uppercase());
                let subject = self.project.resolver(&client)?.managing().literal(&subject)?;
                let association =
                    without_nulls(json!({"subject": subject, "associationType": part, "lifecycle": lifecycle}));
                let body = json!({"resourceId": id, "resourceName": topic, "resourceNamespace": namespace, "associations": [association]});
                client.call(associations::set(&id, body)).await?;
                associations::by_id(id)
            }
            AssociationsCommand::Delete { id, part, cascade, .. } => {
                let call = associations::delete(&id).with_each("associationType", part);
                client.call(call.flag("cascadeLifecycle", cascade)).await?;
                return output.show(&json!({"resourceId": id, "deleted": true}), "deleted");
            }
        };

        let columns = [
            ("NAMESPACE", "resourceNamespace"),
            ("TOPIC", "resourceName"),
            ("ID", "resourceId"),
            ("TYPE", "associationType"),
            ("SUBJECT", "subject"),
            ("LIFECYCLE", "lifecycle"),
        ];
        output.rows(&client.list(list_call).await?, columns)
    }
}
