//! The schema of a record whose topic is known. Each context counts its ids from 1, so an id alone can name an unrelated schema.

use super::schemas::{FetchedSchema, SchemaFlags};
use crate::failure::{Exit, Failure};
use crate::output::note;
use registrar_client::{RegistryClient, Transport, calls};
use registrar_codecs::{SchemaId, SchemaKey};
use registrar_model::Subject;

/// Fetches the schema of an id as a consumer of the topic does. `part` is `key` or `value`.
pub(super) async fn fetch_for_topic(
    client: &RegistryClient,
    topic: &str,
    part: &str,
    id: SchemaId,
) -> Result<FetchedSchema, Failure> {
    let subject = format!("{topic}-{part}");
    let schema = match client.typed().schema_of_id(id, Some(&subject)).await.map_err(Failure::from) {
        Ok(response) => FetchedSchema::compile(client, response, Some(id)).await?,
        // Under the other naming strategies, the topic has no such subject.
        Err(failure) if matches!(failure.exit, Exit::NotFound | Exit::Denied) => {
            SchemaFlags::default().fetch(client, Some(SchemaKey::Id(id))).await?
        }
        Err(failure) => return Err(failure),
    };
    match &schema.subject {
        Some(owner) if owner.name() != subject => check_other_owner(client, &subject, owner, id).await?,
        Some(owner) if !owner.context().is_default() => {
            note(&format!("the id {} of the topic {topic} is read from {owner}", id.get()));
        }
        _ => {}
    }
    Ok(schema)
}

/// Judges an id that belongs to `owner`, and not to the subject of its topic.
async fn check_other_owner(
    client: &RegistryClient,
    subject: &str,
    owner: &Subject,
    id: SchemaId,
) -> Result<(), Failure> {
    // A registry looks for a subject in the other contexts too.
    let expected = match client.typed().call(calls::version(subject, "latest")).await.map_err(Failure::from) {
        Ok(latest) => Subject::parse(&latest.subject),
        Err(failure) if matches!(failure.exit, Exit::NotFound | Exit::Denied) => return Ok(()),
        Err(failure) => return Err(failure),
    };
    let id = id.get();
    if expected.context() != owner.context() {
        return Err(Exit::NotFound.because(format!(
            "the topic's subject {expected} has no id {id}; it may have been deleted permanently. The id {id} of {owner} is in \
             another context; to use it all the same, give --subject :{}:",
            owner.context().as_str()
        )));
    }
    if expected != *owner {
        note(&format!("warning: the id {id} belongs to {owner}, and not to the topic's subject {expected}"));
    }
    Ok(())
}
