//! Avro, for types with `serde` and `AvroSchema`, and for the generic `Value` of `apache-avro`.
//!
//! The codecs check each message and resolve it into the reader's schema, and `apache-avro` converts between bytes and
//! Rust values.

use crate::error::guarded;
use crate::producer::{Destination, Producer, Slot};
use crate::{Error, Options, Registry, Serialized};
use apache_avro::reader::datum::GenericDatumReader;
use apache_avro::types::Value;
use apache_avro::writer::datum::GenericDatumWriter;
use apache_avro::{AvroResult, AvroSchema, Schema};
use quick_cache::sync::Cache;
use registrar_codecs::{Codec, Frame, SchemaKey, SchemaType};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::sync::Arc;

pub use apache_avro;

/// Converts a parsed Avro schema to a `Schema` of the `apache-avro` crate, with the types of its references inlined. It
/// fails if the schema is not Avro, or if that crate refuses it.
pub fn load(schema: &registrar_formats::Schema) -> Result<Schema, Error> {
    let registrar_formats::Schema::Avro(schema) = schema else { return Err(Error::schema("it is not Avro")) };
    guarded(Error::Schema, || Schema::parse_str(&schema.resolved()))
}

fn text_of<T: AvroSchema>() -> Result<String, Error> {
    guarded(Error::Schema, || serde_json::to_string(&T::get_schema()))
}

fn written(write: impl FnOnce(&mut Vec<u8>) -> AvroResult<usize>) -> AvroResult<Vec<u8>> {
    let mut bytes = Vec::with_capacity(128);
    write(&mut bytes).map(|_| bytes)
}

/// An Avro schema in two forms: as a codec, which checks and resolves messages, and for `apache-avro`, which converts
/// between bytes and Rust values.
struct LoadedSchema {
    codec: Codec,
    prepared: Prepared,
}

/// A schema of `apache-avro` with its reader and writer. These borrow the schema, and walk all of it when they are
/// built, so they are built once and stored beside it.
#[ouroboros::self_referencing]
struct Prepared {
    schema: Schema,
    #[borrows(schema)]
    #[covariant]
    reader: GenericDatumReader<'this>,
    #[borrows(schema)]
    #[covariant]
    writer: GenericDatumWriter<'this>,
}

impl LoadedSchema {
    fn new(schema: Schema, codec: Codec) -> Result<Self, Error> {
        let prepare = || {
            Prepared::try_new(
                schema,
                |schema| GenericDatumReader::builder(schema).build(),
                |schema| GenericDatumWriter::builder(schema).build(),
            )
        };
        Ok(Self { codec, prepared: guarded(Error::Schema, prepare)? })
    }
}

/// A serializer that writes values of type `T` as Avro in Confluent's wire format, for the keys or values of Kafka
/// records.
pub struct AvroSerializer<T> {
    producer: Producer,
    text: String,
    name: Option<String>,
    write: fn(&GenericDatumWriter<'_>, &T) -> AvroResult<Vec<u8>>,
    cache: Cache<Slot, Arc<(LoadedSchema, Destination)>>,
}

impl<T: AvroSchema + Serialize> AvroSerializer<T> {
    /// Creates a serializer for the Rust type `T`, with the Avro schema that `T` provides through `AvroSchema`.
    pub fn new(registry: &Registry, options: Options) -> Result<Self, Error> {
        Self::of(registry, text_of::<T>()?, options, |writer, value| written(|out| writer.write_ser(out, value)))
    }
}

impl AvroSerializer<Value> {
    /// Creates a serializer for generic Avro values of the given `schema`, which may use the types that
    /// [`Options::references`] define.
    pub fn with_schema(registry: &Registry, schema: &str, options: Options) -> Result<Self, Error> {
        Self::of(registry, schema.to_owned(), options, |writer, value| {
            written(|out| writer.write_value_ref(out, value))
        })
    }
}

impl<T> AvroSerializer<T> {
    fn of(
        registry: &Registry,
        text: String,
        options: Options,
        write: fn(&GenericDatumWriter<'_>, &T) -> AvroResult<Vec<u8>>,
    ) -> Result<Self, Error> {
        let json: serde_json::Value = serde_json::from_str(&text).map_err(Error::schema)?;
        let name = json["name"].as_str().map(|name| match json["namespace"].as_str() {
            Some(namespace) if !namespace.is_empty() && !name.contains('.') => format!("{namespace}.{name}"),
            _ => name.to_owned(),
        });
        Ok(Self {
            producer: Producer::new(registry, options, SchemaType::Avro),
            text,
            name,
            write,
            cache: registry.cache(),
        })
    }

    /// Serializes `value` in the wire format, as the key or value of a Kafka record for `topic`.
    pub async fn serialize(&self, topic: &str, value: &T) -> Result<Serialized, Error> {
        let slot = self.producer.slot(topic, self.name.as_deref())?;
        let found =
            self.cache.get_or_insert_async(&slot, async { Box::pin(self.prepare(&slot.subject)).await }).await?;
        let (own, destination) = &*found;
        let bytes = guarded(Error::Data, || (self.write)(own.prepared.borrow_writer(), value))?;
        let registered = &destination.schema.codec;
        let datum = own.codec.avro_datum(Frame::datum(&bytes), registered).map_err(Error::data)?;
        Ok(destination.frame(registered.reframed(Frame::datum(&datum)).map_err(Error::data)?))
    }

    async fn prepare(&self, subject: &str) -> Result<Arc<(LoadedSchema, Destination)>, Error> {
        let references = self.producer.references();
        let request = self.producer.request(&self.text, &references);
        let own = self.producer.registry.link(SchemaType::Avro, self.text.clone(), Some(subject), references).await?;
        let own = LoadedSchema::new(load(&own.parsed()?)?, own.codec)?;
        Ok(Arc::new((own, self.producer.destination(subject, request).await?)))
    }
}

/// A deserializer that reads Avro keys or values of Kafka records into `T`. It fetches the schema that each record was
/// written with from the registry, and caches it.
pub struct AvroDeserializer<T> {
    registry: Registry,
    /// The reader's schema, or `None` if each record is read with the schema that it was written with.
    reader: Option<LoadedSchema>,
    read: fn(&GenericDatumReader<'_>, &[u8]) -> AvroResult<T>,
    cache: Cache<SchemaKey, Arc<LoadedSchema>>,
}

impl<T: AvroSchema + DeserializeOwned> AvroDeserializer<T> {
    /// Creates a deserializer for the Rust type `T`. Each record is resolved into the Avro schema of `T`, so that
    /// schema's aliases and defaults apply.
    pub fn new(registry: &Registry) -> Result<Self, Error> {
        let read = |reader: &GenericDatumReader<'_>, mut bytes: &[u8]| reader.read_deser(&mut bytes);
        Self { registry: registry.clone(), reader: None, read, cache: registry.cache() }.with_reader(&text_of::<T>()?)
    }
}

impl AvroDeserializer<Value> {
    /// Creates a deserializer that returns generic Avro values, each in the schema that its record was written with.
    pub fn generic(registry: &Registry) -> Self {
        Self {
            registry: registry.clone(),
            reader: None,
            read: |reader, mut bytes| reader.read_value(&mut bytes),
            cache: registry.cache(),
        }
    }
}

impl<T> AvroDeserializer<T> {
    /// Sets the reader's schema, into which each record is resolved.
    pub fn with_reader(self, schema: &str) -> Result<Self, Error> {
        let codec = Codec::new(SchemaType::Avro, schema, &[]).map_err(Error::schema)?;
        Ok(Self {
            reader: Some(LoadedSchema::new(guarded(Error::Schema, || Schema::parse_str(schema))?, codec)?),
            ..self
        })
    }

    /// Deserializes the key or value of a Kafka record. `header` is the value of the header that
    /// [`Role::header`](crate::Role::header) names, if the record has it.
    pub async fn deserialize(&self, bytes: &[u8], header: Option<&[u8]>) -> Result<T, Error> {
        let (key, frame) = Frame::read(bytes, header).map_err(Error::Frame)?;
        let writer = match self.cache.get(&key) {
            Some(writer) => writer,
            None => Box::pin(self.cache.get_or_insert_async(&key, self.fetch(key))).await?,
        };
        let reader = self.reader.as_ref().unwrap_or(&writer);
        let datum = writer.codec.avro_datum(frame, &reader.codec).map_err(Error::data)?;
        guarded(Error::Data, || (self.read)(reader.prepared.borrow_reader(), &datum))
    }

    async fn fetch(&self, key: SchemaKey) -> Result<Arc<LoadedSchema>, Error> {
        let found = self.registry.to_read(key, SchemaType::Avro).await?;
        // With a reader, the library never sees the writer's schema, so it need not be able to load it.
        let schema = if self.reader.is_some() { Schema::Null } else { load(&found.parsed()?)? };
        Ok(Arc::new(LoadedSchema::new(schema, found.codec)?))
    }
}
