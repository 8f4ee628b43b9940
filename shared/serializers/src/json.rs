//! JSON Schema, for any type with `serde`. Each message is validated by `jsonschema`, through the codecs.

use crate::producer::{Destination, Producer, Slot};
use crate::{Error, Options, Registry, Serialized};
use quick_cache::sync::Cache;
use registrar_codecs::{Codec, Frame, JsonOptions, SchemaKey, SchemaType};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::sync::Arc;

/// A serializer that validates values against one JSON Schema, and writes them in Confluent's wire format, for the keys
/// or values of Kafka records.
pub struct JsonSerializer {
    producer: Producer,
    request: Value,
    title: Option<String>,
    cache: Cache<Slot, Arc<Destination>>,
}

impl JsonSerializer {
    /// Creates a serializer for the JSON Schema text `schema`, whose `$ref`s may name [`Options::references`].
    pub fn new(registry: &Registry, schema: &str, options: Options) -> Result<Self, Error> {
        let title = serde_json::from_str::<Value>(schema).map_err(Error::schema)?["title"].as_str().map(str::to_owned);
        let producer = Producer::new(registry, options, SchemaType::Json);
        Ok(Self { request: producer.request(schema, &producer.references()), producer, title, cache: registry.cache() })
    }

    /// Serializes `value` in the wire format, as the key or value of a Kafka record for `topic`.
    pub async fn serialize<T: Serialize>(&self, topic: &str, value: &T) -> Result<Serialized, Error> {
        let slot = self.producer.slot(topic, self.title.as_deref())?;
        let fetch =
            async { Box::pin(self.producer.destination(&slot.subject, self.request.clone())).await.map(Arc::new) };
        let destination = self.cache.get_or_insert_async(&slot, fetch).await?;
        let text = serde_json::to_vec(value).map_err(Error::data)?;
        Ok(destination
            .frame(destination.schema.codec.encode_text(&text, None, JsonOptions::default()).map_err(Error::data)?))
    }
}

/// A deserializer for JSON keys or values of Kafka records. It fetches the JSON Schema that each record was written
/// with from the registry, and caches it.
pub struct JsonDeserializer {
    registry: Registry,
    cache: Cache<SchemaKey, Arc<Codec>>,
}

impl JsonDeserializer {
    /// Creates a deserializer. It sends no request to the registry before the first record.
    pub fn new(registry: &Registry) -> Self {
        Self { registry: registry.clone(), cache: registry.cache() }
    }

    /// Validates the key or value of a Kafka record against its schema, and deserializes it. `header` is the value of
    /// the header that [`Role::header`](crate::Role::header) names, if the record has it.
    pub async fn deserialize<T: DeserializeOwned>(&self, bytes: &[u8], header: Option<&[u8]>) -> Result<T, Error> {
        let (key, frame) = Frame::read(bytes, header).map_err(Error::Frame)?;
        let fetch =
            async { Box::pin(self.registry.to_read(key, SchemaType::Json)).await.map(|found| Arc::new(found.codec)) };
        let codec = self.cache.get_or_insert_async(&key, fetch).await?;
        let mut text = Vec::with_capacity(bytes.len());
        codec.decode_text(frame, None, JsonOptions::default(), &mut text).map_err(Error::data)?;
        serde_json::from_slice(&text).map_err(Error::data)
    }
}
