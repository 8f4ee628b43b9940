//! The trait through which this crate queries a schema registry, for the command line and the web UI alike, with
//! helpers for common requests.

use registrar_api::SchemaString;
use registrar_client::view::{Absence, Rules};
use registrar_client::{Call, Failure, RegistryClient, Transport, calls};
use registrar_formats::{Schema, SchemaType, Strictness, parse};
use registrar_model::{ContextName, Subject, VersionState};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// A connection to a schema registry that sends REST requests, and can also parse a schema with its references. The
/// command line and the web UI each have one, with their own limits.
pub trait RegistryAccess: Transport<Error: Send> {
    /// The number of referring versions after which a sentence about them stops counting, and says "at least".
    const MAX_COUNTED_REFERRERS: usize = usize::MAX;

    /// Fetches the references of a schema of `subject`, and parses it.
    fn parse(
        &self,
        subject: &Subject,
        schema: SchemaString<'static>,
    ) -> impl Future<Output = Result<Schema, Self::Error>> + Send;

    /// Returns the error for something in a response that cannot be read or analysed.
    fn unusable(&self, why: &str) -> Self::Error;

    /// Returns the error for a response that lacks `member`, which a registrar of this release would send.
    fn outdated(&self, member: &str) -> Self::Error;
}

impl RegistryAccess for RegistryClient {
    async fn parse(&self, subject: &Subject, schema: SchemaString<'static>) -> Result<Schema, Failure> {
        let schema_type = SchemaType::parse(&schema.schema_type).ok_or("a schema has an unknown type")?;
        let references = self.referenced_texts(Some(&subject.to_string()), schema.references).await?;
        Ok(parse(schema_type, &schema.schema, &references, Strictness::Existing).map_err(|error| error.to_string())?)
    }

    fn unusable(&self, why: &str) -> Failure {
        format!("the tags and rules cannot be read: {why}").into()
    }

    fn outdated(&self, member: &str) -> Failure {
        Failure::of_old_server(member)
    }
}

/// A stored version with its metadata and rules.
#[derive(Deserialize)]
#[serde(try_from = "Value")]
pub(crate) struct RuledVersion {
    pub(crate) number: u32,
    pub(crate) text: SchemaString<'static>,
    pub(crate) rules: Rules,
    pub(crate) is_disabled: bool,
}

impl TryFrom<Value> for RuledVersion {
    type Error = serde_json::Error;

    fn try_from(json: Value) -> Result<Self, Self::Error> {
        let number = u32::deserialize(&json["version"])?;
        let rules = Rules::from_json(&json)?;
        let is_disabled = json["state"] == VersionState::Disabled.name();
        Ok(Self { number, rules, is_disabled, text: serde_json::from_value(json)? })
    }
}

impl RuledVersion {
    /// Reads the latest version of a subject with its metadata and rules. Returns `None` if the caller can read no such
    /// version.
    pub(crate) async fn latest<R: RegistryAccess>(registry: &R, subject: &Subject) -> Result<Option<Self>, R::Error> {
        Self::read(registry, subject, "latest").await
    }

    /// Reads the latest version that a subject has itself. Only the list of schemas shows that of an alias.
    pub(crate) async fn behind_alias<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
    ) -> Result<Option<Self>, R::Error> {
        // A name sorts before all others that begin with it.
        let call = calls::schemas().with("subjectPrefix", subject).flag("latestOnly", true).with("limit", 1);
        let listed: Option<Vec<Self>> = visible(registry, call.read_as()).await?;
        Ok(listed.into_iter().flatten().find(|version| version.is_of(subject)))
    }

    /// Returns whether this version belongs to `subject`, as far as the registry has said.
    pub(crate) fn is_of(&self, subject: &Subject) -> bool {
        self.text.subject.as_deref().is_none_or(|name| Subject::parse(name) == *subject)
    }

    /// Reads a version with its rules. Returns `None` if it is missing, hidden from the caller, or disabled.
    pub(crate) async fn read<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        version: &str,
    ) -> Result<Option<Self>, R::Error> {
        visible(registry, calls::version(subject, version).read_as()).await
    }

    /// Reads a version with its rules, also if it is soft-deleted or disabled.
    pub(crate) async fn read_even_withdrawn<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        version: &str,
    ) -> Result<Option<Self>, R::Error> {
        visible(registry, calls::version(subject, version).flag("deleted", true).read_as()).await
    }

    /// Reads the newest version before this one that clients can get.
    pub(crate) async fn predecessor<R: RegistryAccess>(
        &self,
        registry: &R,
        subject: &Subject,
    ) -> Result<Option<Self>, R::Error> {
        let mut numbers = visible(registry, calls::versions(subject)).await?.unwrap_or_default();
        numbers.retain(|&number| number < self.number);
        numbers.sort_unstable();
        while let Some(number) = numbers.pop() {
            if let Some(found) = Self::read(registry, subject, &number.to_string()).await? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }
}

/// Sends a request, and returns its result. Returns `None` if the registry lacks the resource, does not support the
/// request, denies it to the caller, or rejects it as invalid.
pub(crate) async fn visible<R: RegistryAccess, T: DeserializeOwned>(
    registry: &R,
    call: Call<T>,
) -> Result<Option<T>, R::Error> {
    let response = registry.respond(&call).await?;
    if Absence::hides(&response) { Ok(None) } else { registry.read(&call, &response).map(Some) }
}

/// Returns a context's name as a query parameter has it, such as `:.shop:`, or `:.:` for the default context.
pub(crate) fn scope(context: &ContextName) -> String {
    format!(":{}:", context.as_str())
}

/// Returns the subject and number of each version that has the schema `id` in `context`, as far as the caller may read
/// them. `with_deleted` includes soft-deleted versions.
pub(crate) async fn users_of<R: RegistryAccess>(
    registry: &R,
    context: &ContextName,
    id: u32,
    with_deleted: bool,
) -> Result<Vec<(Subject, u32)>, R::Error> {
    let call = calls::versions_of_id(id)
        .with_each("subject", (!context.is_default()).then(|| scope(context)))
        .flag("deleted", with_deleted);
    let users =
        visible(registry, call).await?.into_iter().flatten().map(|one| (Subject::parse(&one.subject), one.version));
    Ok(users.filter(|(subject, _)| subject.context() == context).collect())
}
