//! Fetches the schema of a Kafka record through its topic's subject. Each context counts its ids from 1, so an id alone
//! can name an unrelated schema.

use super::schemas::{FetchedSchema, SchemaFlags};
use crate::failure::{Exit, Failure};
use crate::output::note;
use registrar_client::{RegistryClient, Transport, calls};
use registrar_codecs::{Guid, SchemaId, SchemaKey};
use registrar_model::Subject;

/// Fetches the schema of an id under the subject `TOPIC-key` or `TOPIC-value`, as a consumer of the topic does. `part`
/// is `key` or `value`. If that is not found or is denied, it fetches the id without a subject.
pub(super) async fn fetch_for_topic(
    client: &RegistryClient,
    topic: &str,
    part: &str,
    id: SchemaId,
) -> Result<FetchedSchema, Failure> {
    let subject = format!("{topic}-{part}");
    let schema = match client.schema_of_id(id, Some(&subject)).await {
        Ok(response) => FetchedSchema::compile(client, response, Some(id)).await?,
        // Under the other naming strategies, the topic has no such subject.
        Err(failure) if matches!(failure.exit(), Exit::NotFound | Exit::Denied) => {
            SchemaFlags::default().fetch(client, Some(SchemaKey::Id(id))).await?
        }
        Err(failure) => return Err(failure),
    };
    match &schema.subject {
        Some(owner) if owner.name() != subject => check_other_owner(client, topic, &subject, owner, id).await?,
        Some(owner) if !owner.context().is_default() => {
            note(&format!("the id {} of the topic {topic} is read from {owner}", id.get()));
            if let Err(why) = warn_of_other_contexts(client, owner, &schema, id).await {
                note(&format!("the other contexts are not searched for it: {why}"));
            }
        }
        _ => {}
    }
    Ok(schema)
}

/// Warns if the topic's subject in another context has a different schema under the same id. A record does not name its
/// context, so the registry has taken the first one that has the topic's subject.
async fn warn_of_other_contexts(
    client: &RegistryClient,
    owner: &Subject,
    schema: &FetchedSchema,
    id: SchemaId,
) -> Result<(), Failure> {
    for name in client.list(calls::subjects().with("subjectPrefix", format!(":*:{}", owner.name()))).await? {
        let other = Subject::parse(&name);
        if other.name() != owner.name() || other == *owner {
            continue;
        }
        let rival = match client.schema_of_id(id, Some(&name)).await {
            Err(error) if error.is_not_found() => continue,
            response => response?.typed,
        };
        let is_same_schema = schema.guid.is_some() && rival.guid.as_deref().and_then(Guid::parse) == schema.guid;
        if rival.subject.as_deref() == Some(name.as_str()) && !is_same_schema {
            note(&format!(
                "warning: {other} has the id {} too; to read the records with its schema, give --subject :{}:",
                id.get(),
                other.context().as_str()
            ));
        }
    }
    Ok(())
}

/// Whether a subject is named after a topic other than `topic`. The topic is the part before the last hyphen, as in
/// `TOPIC-value` and `TOPIC-RECORD`. A subject `RECORD` has none, since the name of a record has no hyphen.
fn is_of_other_topic(subject: &Subject, topic: &str) -> bool {
    subject.name().rsplit_once('-').is_some_and(|(prefix, _)| prefix != topic)
}

/// Checks a record whose schema id belongs to the subject `owner`, and not to its topic's subject `subject`. It fails
/// if the two are in different contexts: each context counts its own ids, so the schema may be unrelated. If they share
/// a context, or the topic has no subject, it warns at most.
async fn check_other_owner(
    client: &RegistryClient,
    topic: &str,
    subject: &str,
    owner: &Subject,
    id: SchemaId,
) -> Result<(), Failure> {
    // A registry looks for a subject in the other contexts too.
    let topic_subject = match client.call(calls::version(subject, "latest")).await {
        Ok(latest) => Subject::parse(&latest.subject),
        Err(failure) if matches!(failure.exit(), Exit::NotFound | Exit::Denied) => {
            if is_of_other_topic(owner, topic) {
                note(&format!(
                    "warning: the id {} belongs to {owner}, and the topic's subject {subject} is not found",
                    id.get()
                ));
            }
            return Ok(());
        }
        Err(failure) => return Err(failure),
    };

    let id = id.get();
    if topic_subject.context() != owner.context() {
        return Err(Exit::NotFound.because(format!(
            "the topic's subject {topic_subject} has no id {id}; it may have been deleted permanently. The id {id} of {owner} is in \
             another context; to use it all the same, give --subject :{}:",
            owner.context().as_str()
        )));
    }
    if topic_subject != *owner {
        note(&format!("warning: the id {id} belongs to {owner}, and not to the topic's subject {topic_subject}"));
    }
    Ok(())
}
