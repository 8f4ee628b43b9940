//! The flags that select the schema of a Kafka message, and the code that fetches it and builds its codec.

use crate::failure::{Exit, Failure};
use crate::review::hints::about_id;
use crate::subjects::{ProjectFlags, VersionName};
use clap::Args;
use std::sync::atomic::{AtomicBool, Ordering};

use registrar_api::SchemaString;
use registrar_client::{RegistryClient, Whole, calls};
use registrar_codecs::{Codec, Guid, SchemaId, SchemaKey, SchemaType};
use registrar_model::{Subject, VersionSpec};

/// Whether this process has already asked the registry why a schema id is unknown. It asks only about the first failed
/// id, because in messages without a prefix, each message may seem to have another id.
static HAS_SEARCHED: AtomicBool = AtomicBool::new(false);

#[derive(Clone, Debug, Default, Args)]
pub(crate) struct SchemaFlags {
    /// The subject of the schema; for an id also a context, such as :.staging:
    #[arg(long)]
    subject: Option<String>,
    /// Use this version of the subject: a number, or latest
    #[arg(long, requires = "subject", group = "schema", value_parser = version)]
    version: Option<String>,
    /// Use the schema with this id
    #[arg(long, group = "schema", value_parser = id)]
    id: Option<SchemaId>,
    /// Use the schema with this guid
    #[arg(long, group = "schema", value_parser = |text: &str| Guid::parse(text).ok_or("not a guid"))]
    guid: Option<Guid>,
    #[command(flatten)]
    project: ProjectFlags,
}

pub(crate) fn id(text: &str) -> Result<SchemaId, &'static str> {
    text.parse().ok().and_then(SchemaId::new).ok_or("not a schema id")
}

fn version(text: &str) -> Result<String, &'static str> {
    VersionSpec::parse(text).map(|_| text.to_owned()).ok_or("not a positive number or latest")
}

/// A schema with the codec that encodes and decodes its messages.
pub(crate) struct FetchedSchema {
    pub(crate) codec: Codec,
    pub(crate) schema_type: SchemaType,
    pub(crate) id: Option<SchemaId>,
    /// The schema's guid, or `None` if the schema is not registered or the registry has no guids.
    pub(crate) guid: Option<Guid>,
    /// A subject that has this schema, if the registry names one.
    pub(crate) subject: Option<Subject>,
    /// The rules of the schema's rule set that a serializer would run when it writes a message, such as field
    /// encryption, or why they cannot be read.
    pub(crate) rules: Result<registrar_model::WriteRules, String>,
}

impl FetchedSchema {
    pub(crate) fn unregistered(codec: Codec, schema_type: SchemaType) -> Self {
        Self {
            codec,
            schema_type,
            id: None,
            guid: None,
            subject: None,
            rules: Ok(registrar_model::WriteRules::default()),
        }
    }

    /// Fetches the references of a schema, and builds its codec.
    pub(super) async fn compile(
        client: &RegistryClient,
        response: Whole<SchemaString<'static>>,
        id: Option<SchemaId>,
    ) -> Result<Self, Failure> {
        let Whole { typed: found, json } = response;
        let subject = found.subject.as_deref().map(Subject::parse);
        let versions = client.referenced_versions(found.subject.as_deref(), &found).await?;
        let referenced: Vec<_> = versions.into_iter().map(registrar_formats::NamedText::from).collect();
        let language = &found.schema_type;
        let schema_type = SchemaType::parse(language).ok_or_else(|| format!("there is no codec for {language:?}"))?;
        let codec = Codec::new(schema_type, &found.schema, &referenced).map_err(super::unfit)?;
        let rules = registrar_http::write_rules_of(&json, referenced.iter().map(|one| &*one.text));
        Ok(Self { codec, subject, rules, schema_type, id, guid: found.guid.as_deref().and_then(Guid::parse) })
    }
}

/// Where a subject is looked for.
#[derive(Clone, Copy)]
pub(crate) enum Lookup {
    /// Only in the context that its name means.
    Exact,
    /// Wherever a consumer's request would find it.
    AsConsumer,
}

impl SchemaFlags {
    pub(crate) fn in_subject(subject: &str, version: Option<&str>) -> Self {
        Self {
            subject: Some(subject.to_owned()),
            version: version.map(str::to_owned),
            id: None,
            guid: None,
            project: ProjectFlags::default(),
        }
    }

    pub(super) fn has_subject(&self) -> bool {
        self.subject.is_some()
    }

    pub(crate) fn needs_resolving(&self) -> bool {
        self.subject.is_some() || self.project.environment.is_some()
    }

    /// Qualifies `--subject` with its context, and splits `SUBJECT@VERSION` into subject and version. Later requests
    /// must use the same `client`, because only that client remembers if the default context was chosen.
    pub(crate) async fn resolve(&mut self, client: &RegistryClient, lookup: Lookup) -> Result<(), Failure> {
        let resolver = self.project.resolver(client)?;
        if let Some(Ok(given)) = self.subject.as_deref().map(str::parse) {
            let flag = self.is_chosen().then_some(VersionName::Latest);
            let (subject, version) = match lookup {
                Lookup::Exact => resolver.versioned(&given, flag).await?,
                Lookup::AsConsumer => resolver.versioned_as_clients_send(&given, flag).await?,
            };
            self.subject = Some(subject.to_string());
            if flag.is_none() {
                self.version = version.map(|version| version.to_string());
            }
        } else if let Some(context) = resolver.of_environment() {
            self.subject = (!context.is_default()).then(|| context.qualified());
        }
        Ok(())
    }

    /// Whether `--version`, `--id` or `--guid` chooses the schema, in place of the one that a message names.
    pub(crate) fn is_chosen(&self) -> bool {
        self.version.is_some() || self.id.is_some() || self.guid.is_some()
    }

    /// Returns the id or guid by which to fetch a schema: that of the flags, or else `written`, which the message has.
    /// `None` means that a version of the subject is fetched.
    pub(crate) fn key(&self, written: Option<SchemaKey>) -> Option<SchemaKey> {
        if self.version.is_some() {
            return None;
        }
        self.id.map(SchemaKey::Id).or(self.guid.map(SchemaKey::Guid)).or(written)
    }

    pub(crate) async fn fetch(
        &self,
        client: &RegistryClient,
        key: Option<SchemaKey>,
    ) -> Result<FetchedSchema, Failure> {
        let (response, id) = match (key, self.subject.as_deref()) {
            (Some(SchemaKey::Id(id)), subject) => match client.schema_of_id(id, subject).await {
                Err(error) if !HAS_SEARCHED.swap(true, Ordering::Relaxed) => {
                    return Err(about_id(client, self.subject.clone(), id.get(), error).await);
                }
                found => (found?, Some(id)),
            },
            (Some(SchemaKey::Guid(guid)), _) => client.schema_of_guid(guid).await?,
            (None, Some(subject)) => {
                let call = calls::version(subject, self.version.as_deref().unwrap_or("latest"));
                let found = client.schema(call.read_as()).await?;
                let id = found.json["id"].as_i64().and_then(SchemaId::new);
                (found, id)
            }
            (None, None) => return Err(Exit::Usage.because("name the schema with --subject, --id or --guid")),
        };
        FetchedSchema::compile(client, response, id).await
    }
}
