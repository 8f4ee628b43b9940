//! `Registry`, the serializers' connection to a schema registry, which fetches a schema with all its references.

use crate::{Credentials, Error};
use quick_cache::sync::Cache;
use registrar_api::{SchemaReference, SchemaString};
use registrar_client::{ErrorKind, RegistryClient, Remote, Whole};
use registrar_codecs::{Codec, NamedText, SchemaKey};
use registrar_model::{Guid, RuleMode, SchemaType};
use registrar_net::{ClientOptions, HttpsClient, Trust};
use serde_json::Value;
use std::borrow::Borrow;
use std::hash::Hash;
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(30);
const RETRIES: u16 = 3;
const CACHED_SCHEMAS: usize = 1_000;

/// The connection to a Confluent-compatible schema registry, which serializers and deserializers use. It is cheap to
/// clone.
#[derive(Clone)]
pub struct Registry {
    client: Arc<dyn Borrow<RegistryClient> + Send + Sync>,
    capacity: usize,
}

impl Registry {
    /// Creates a connection to the registry at `urls`: one URL, or several with commas between them. No request is sent
    /// yet.
    pub fn connect(urls: &str, credentials: Option<Credentials>) -> Result<Self, Error> {
        let usage = |why: String| ErrorKind::Usage.because(why);
        let urls: Result<Vec<http::Uri>, _> = urls.split(',').map(|url| url.trim().parse()).collect();
        let urls = urls.map_err(|error| usage(format!("the URL of the registry is not valid: {error}")))?;
        let https = HttpsClient::new(ClientOptions::new(Trust::System, TIMEOUT));
        let remote = Remote::new(https, &urls, RETRIES, credentials, http::HeaderMap::new()).map_err(usage)?;
        Ok(Self::new(RegistryClient::Remote(remote.into())))
    }

    /// Creates a connection from an existing `client`, for example one with a client certificate, or the
    /// `LocalRegistry` of `registrar-local`.
    pub fn new(client: impl Borrow<RegistryClient> + Send + Sync + 'static) -> Self {
        Self { client: Arc::new(client), capacity: CACHED_SCHEMAS }
    }

    /// Sets how many schemas each serializer and deserializer caches. The default is 1,000.
    #[must_use]
    pub fn with_capacity(self, schemas: usize) -> Self {
        Self { capacity: schemas.max(1), ..self }
    }

    /// Returns the underlying client, for requests to the registry that the serializers do not make themselves.
    pub fn client(&self) -> &RegistryClient {
        (*self.client).borrow()
    }

    /// Creates an empty cache of schemas. If several tasks miss the same key, one fetches it and the others wait. A
    /// failure is not cached.
    pub(crate) fn cache<K: Eq + Hash, V>(&self) -> Cache<K, Arc<V>> {
        Cache::new(self.capacity)
    }

    /// Fetches the schema that a record's id or guid names, for deserializing. It fails if the schema is not of the
    /// given `format`, or has rules that a consumer would have to run.
    pub(crate) async fn to_read(&self, key: SchemaKey, format: SchemaType) -> Result<FetchedSchema, Error> {
        let found = match key {
            SchemaKey::Id(id) => self.client().schema_of_id(id, None).await?,
            SchemaKey::Guid(guid) => self.client().schema_of_guid(guid).await?.0,
        };
        refuse_rules(&found.json["ruleSet"], RuleMode::Write)?;
        self.complete(found, format).await
    }

    pub(crate) async fn complete(
        &self,
        found: Whole<SchemaString<'static>>,
        format: SchemaType,
    ) -> Result<FetchedSchema, Error> {
        let SchemaString { schema_type, schema, references, subject, guid, .. } = found.typed;
        match SchemaType::parse(&schema_type) {
            Some(found) if found == format => {}
            found => {
                return Err(
                    found.map_or_else(|| Error::schema(format!("the type {schema_type} is unknown")), Error::Format)
                );
            }
        }
        let linked = self.link(format, schema.into_owned(), subject.as_deref(), references).await?;
        Ok(FetchedSchema { guid: guid.as_deref().and_then(Guid::parse), ..linked })
    }

    /// Fetches the schemas that `text` refers to, and builds its codec.
    pub(crate) async fn link(
        &self,
        format: SchemaType,
        text: String,
        subject: Option<&str>,
        references: Vec<SchemaReference<'static>>,
    ) -> Result<FetchedSchema, Error> {
        let referenced = self.client().referenced_texts(subject, references).await?;
        Ok(FetchedSchema {
            codec: Codec::new(format, &text, &referenced).map_err(Error::schema)?,
            format,
            text,
            referenced,
            guid: None,
        })
    }
}

/// A schema with its codec, and with the texts of all the schemas that it refers to, as fetched from the registry.
#[cfg_attr(not(any(feature = "avro", feature = "protobuf")), expect(dead_code, reason = "JSON needs only the codec"))]
pub(crate) struct FetchedSchema {
    pub(crate) codec: Codec,
    pub(crate) guid: Option<Guid>,
    format: SchemaType,
    text: String,
    referenced: Vec<NamedText>,
}

#[cfg(any(feature = "avro", feature = "protobuf"))]
impl FetchedSchema {
    pub(crate) fn parsed(&self) -> Result<registrar_formats::Schema, Error> {
        registrar_formats::parse(self.format, &self.text, &self.referenced, registrar_formats::Strictness::Existing)
            .map_err(Error::schema)
    }
}

/// Fails if a schema's rule set has a rule that would have to run, since this crate runs none. A rule does not count if
/// it is disabled, if its mode is `other` (`READ` for a serializer, `WRITE` for a deserializer), or if the rule set's
/// `enableAt` is `NONE`. A rule of an unknown kind counts.
pub(crate) fn refuse_rules(rule_set: &Value, other: RuleMode) -> Result<(), Error> {
    let rules = rule_set.as_object().into_iter().flat_map(|lists| lists.values()).filter_map(Value::as_array).flatten();
    let active = rules.filter(|rule| rule["disabled"] != true && rule["mode"] != other.name());
    let names: Vec<_> = active.map(|rule| rule["name"].as_str().unwrap_or_default().to_owned()).collect();
    if names.is_empty() || rule_set["enableAt"] == "NONE" { Ok(()) } else { Err(Error::Rules(names)) }
}
