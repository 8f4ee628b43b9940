//! The code that the Avro, Protobuf and JSON serializers share: it finds the registered schema to write with, and adds
//! that schema's id or guid to each record.

use crate::registry::{FetchedSchema, refuse_rules};
use crate::{Error, Framing, Options, Registry, VersionChoice};
use registrar_api::SchemaReference;
use registrar_client::{Transport, calls};
use registrar_codecs::{Encoded, SchemaKey};
use registrar_model::{RuleMode, SchemaId, SchemaType};
use serde::Deserialize;
use serde_json::{Value, json};
use std::time::Instant;

const LATEST_SECONDS: u64 = 300;

/// A serialized key or value of a Kafka record, with the value of its schema header if one is needed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Serialized {
    /// The bytes to give to the Kafka client.
    pub bytes: Vec<u8>,
    /// The value of the Kafka header that identifies the schema, whose name is [`Role::header`](crate::Role::header).
    /// It is `None` unless the serializer uses [`Framing::Header`].
    pub header: Option<Vec<u8>>,
}

/// The registered schema that a serializer writes the records of one subject with, and the id or guid that they carry.
pub(crate) struct Destination {
    pub(crate) schema: FetchedSchema,
    key: SchemaKey,
}

impl Destination {
    pub(crate) fn frame(&self, encoded: Encoded) -> Serialized {
        match self.key {
            SchemaKey::Id(_) => Serialized { bytes: encoded.with_prefix(self.key), header: None },
            SchemaKey::Guid(_) => Serialized { header: Some(encoded.header(self.key)), bytes: encoded.payload },
        }
    }
}

/// The key of a serializer's schema cache: a subject and a period number. If the serializer uses the subject's latest
/// version, the number changes every five minutes, so that the version is fetched again.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Slot {
    pub(crate) subject: String,
    period: u64,
}

#[derive(Deserialize)]
struct Registered {
    id: i64,
}

pub(crate) struct Producer {
    pub(crate) registry: Registry,
    pub(crate) options: Options,
    format: SchemaType,
    began: Instant,
}

impl Producer {
    pub(crate) fn new(registry: &Registry, options: Options, format: SchemaType) -> Self {
        Self { registry: registry.clone(), options, format, began: Instant::now() }
    }

    pub(crate) fn uses_latest(&self) -> bool {
        self.options.version == VersionChoice::Latest
    }

    pub(crate) fn slot(&self, topic: &str, record: Option<&str>) -> Result<Slot, Error> {
        let period = if self.uses_latest() { self.began.elapsed().as_secs() / LATEST_SECONDS } else { 0 };
        Ok(Slot { subject: self.options.subject(topic, record)?, period })
    }

    #[cfg(any(feature = "avro", feature = "json"))]
    pub(crate) fn references(&self) -> Vec<SchemaReference<'static>> {
        let references = self.options.references.iter().cloned();
        references
            .map(|one| SchemaReference { name: one.name.into(), subject: one.subject.into(), version: one.version })
            .collect()
    }

    pub(crate) fn request(&self, text: &str, references: &[SchemaReference<'_>]) -> Value {
        json!({ "schemaType": self.format.name(), "schema": text, "references": references })
    }

    /// Registers or looks up the schema, or finds the latest version, and returns the version to write records with.
    /// The schema is read back by its id, since the registry may have added rules to it.
    pub(crate) async fn destination(&self, subject: &str, request: Value) -> Result<Destination, Error> {
        let call = match self.options.version {
            VersionChoice::Register => {
                calls::register(subject, request).flag("normalize", self.options.normalize).read_as()
            }
            VersionChoice::LookUp => {
                calls::look_up(subject, request).flag("normalize", self.options.normalize).read_as()
            }
            VersionChoice::Latest => calls::version(subject, "latest").read_as(),
        };
        let Registered { id } = self.registry.client().call(call).await?;
        let id = SchemaId::new(id).ok_or_else(|| Error::schema(format!("the registry has returned the id {id}")))?;
        let found = self.registry.client().schema_of_id(id, Some(subject)).await?;
        refuse_rules(&found.json["ruleSet"], RuleMode::Read)?;
        let schema = self.registry.complete(found, self.format).await?;
        let key = match self.options.framing {
            Framing::Prefix => SchemaKey::Id(id),
            Framing::Header => {
                SchemaKey::Guid(schema.guid.ok_or_else(|| Error::schema("the registry has no guids; use the prefix"))?)
            }
        };
        Ok(Destination { schema, key })
    }
}
