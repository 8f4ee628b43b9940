//! Protobuf, for any message of `prost-reflect`, generated or dynamic.

use crate::error::guarded;
use crate::producer::{Destination, Producer, Slot};
use crate::registry::FetchedSchema;
use crate::{Error, Options, Registry, Serialized, VersionChoice};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use prost_reflect::{DescriptorPool, DynamicMessage, FileDescriptor, ReflectMessage};
use quick_cache::sync::Cache;
use registrar_api::SchemaReference;
use registrar_client::{Transport, calls};
use registrar_codecs::{Frame, JsonOptions, SchemaId, SchemaKey, SchemaType};
use serde_json::Value;
use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

pub use crate::descriptors::load;
pub use prost_reflect;
pub use registrar_codecs::MapEntries;

/// A serializer of Protobuf messages for Kafka. One instance can write the message types of any `.proto` file.
pub struct ProtobufSerializer {
    producer: Producer,
    /// A cache of the registered schema to write with, for each subject and `.proto` file. Two descriptor pools may
    /// have different files of one name, so the key has the file's memory address. The entry holds the file, so that
    /// the address is not reused.
    cache: Cache<(Slot, usize), Arc<(Destination, FileDescriptor)>>,
}

impl ProtobufSerializer {
    /// Creates a serializer. It sends no request to the registry before the first message.
    pub fn new(registry: &Registry, options: Options) -> Self {
        Self { producer: Producer::new(registry, options, SchemaType::Protobuf), cache: registry.cache() }
    }

    /// Serializes `message` in the wire format, as the key or value of a Kafka record for `topic`. If the message's
    /// `.proto` file is registered or looked up, so are its imports, under subjects that are named after their paths.
    /// Built-in imports, such as Google's own files, are skipped.
    pub async fn serialize<M: ReflectMessage>(&self, topic: &str, message: &M) -> Result<Serialized, Error> {
        let descriptor = message.descriptor();
        let name = Some(descriptor.full_name());
        let key =
            (self.producer.slot(topic, name)?, std::ptr::from_ref(descriptor.parent_file_descriptor_proto()).addr());
        let fetch = async { Box::pin(self.prepare(&key.0.subject, descriptor.parent_file())).await };
        let found = self.cache.get_or_insert_async(&key, fetch).await?;
        let codec = &found.0.schema.codec;
        let payload = guarded(Error::Data, || Ok::<_, Error>(message.encode_to_vec()))?;
        let frame = Frame::bare(&payload, name);
        if self.producer.uses_latest()
            && codec
                .decode_text(frame, None, JsonOptions::default(), &mut Vec::new())
                .map_err(Error::data)?
                .unknown_fields
                > 0
        {
            return Err(Error::data("the message has fields that the latest version lacks"));
        }
        Ok(found.0.frame(codec.reframed(frame).map_err(Error::data)?))
    }

    async fn prepare(&self, subject: &str, file: FileDescriptor) -> Result<Arc<(Destination, FileDescriptor)>, Error> {
        let mut versions = HashMap::new();
        let mut open = if self.producer.uses_latest() { Vec::new() } else { imports(&file) };
        while let Some(next) = open.last().cloned() {
            match imports(&next).into_iter().find(|import| !versions.contains_key(import.name())) {
                Some(_) if open.len() > 2 * file.parent_pool().files().len() => {
                    return Err(Error::schema("the imports are circular"));
                }
                Some(import) => open.push(import),
                None if versions.contains_key(next.name()) => drop(open.pop()),
                None => {
                    let version = self.version_of_import(subject, next.name(), self.request(&next, &versions)).await?;
                    versions.insert(next.name().to_owned(), version);
                }
            }
        }
        Ok(Arc::new((self.producer.destination(subject, self.request(&file, &versions)).await?, file)))
    }

    fn request(&self, file: &FileDescriptor, versions: &HashMap<String, i32>) -> Value {
        let known = file.dependencies().filter_map(|import| versions.get_key_value(import.name()));
        let references: Vec<_> = known
            .map(|(name, &version)| SchemaReference { name: name.into(), subject: name.into(), version })
            .collect();
        self.producer.request(&STANDARD.encode(file.encode_to_vec()), &references)
    }

    /// Returns the version number of an imported file, after registering it if the options say so.
    /// Most registries respond to a registration without the version, so it is looked up.
    async fn version_of_import(&self, user: &str, path: &str, request: Value) -> Result<i32, Error> {
        let subject = registrar_model::Subject::new(registrar_model::Subject::parse(user).context().clone(), path);
        let Options { normalize, version, .. } = self.producer.options;
        let client = self.producer.registry.client();
        if version == VersionChoice::Register {
            client
                .call(calls::register(&subject, request.clone()).flag("normalize", normalize).read_as::<Value>())
                .await?;
        }
        Ok(client
            .call(calls::look_up(&subject, request).flag("normalize", normalize).whole())
            .await?
            .typed
            .version
            .cast_signed())
    }
}

/// Returns a file's imports without the built-in ones, such as Google's own files, which every registry knows.
fn imports(file: &FileDescriptor) -> Vec<FileDescriptor> {
    file.dependencies().filter(|import| registrar_formats::protobuf::built_in_text(import.name()).is_none()).collect()
}

struct WriterSchema {
    schema: FetchedSchema,
    pool: OnceLock<Result<DescriptorPool, Error>>,
}

impl WriterSchema {
    fn pool(&self) -> Result<DescriptorPool, Error> {
        self.pool.get_or_init(|| load(&[("default.proto".to_owned(), self.schema.parsed()?)])).clone()
    }
}

/// A deserializer for Protobuf keys or values of Kafka records. It fetches the schema that each record was written with
/// from the registry, and caches it.
pub struct ProtobufDeserializer {
    registry: Registry,
    map_entries: Option<MapEntries>,
    cache: Cache<SchemaKey, Arc<WriterSchema>>,
}

impl ProtobufDeserializer {
    /// Creates a deserializer. It sends no request to the registry before the first record.
    pub fn new(registry: &Registry) -> Self {
        Self { registry: registry.clone(), map_entries: None, cache: registry.cache() }
    }

    /// Sets whether producers count the entry messages of maps in a record's message indexes. Without this setting, an
    /// index with two meanings is refused.
    #[must_use]
    pub fn with_map_entries(self, map_entries: MapEntries) -> Self {
        Self { map_entries: Some(map_entries), ..self }
    }

    /// Deserializes a record's key or value into a generated type, and fails if it was written as another message.
    /// `header` is the value of the header that [`Role::header`](crate::Role::header) names, if the record has it.
    pub async fn deserialize<M: ReflectMessage + Default>(
        &self,
        bytes: &[u8],
        header: Option<&[u8]>,
    ) -> Result<M, Error> {
        let (key, frame) = Frame::read(bytes, header).map_err(Error::Frame)?;
        let written = self.written(key).await?;
        let (name, payload) = written.schema.codec.protobuf_payload(frame, self.map_entries).map_err(Error::data)?;
        let mut message = M::default();
        if message.descriptor().full_name() != name {
            return Err(Error::data(format!("the record is a {name}, not a {}", message.descriptor().full_name())));
        }
        guarded(Error::Data, || message.merge(payload))?;
        Ok(message)
    }

    /// Deserializes a record's key or value into a `DynamicMessage` of the type that it was written as, so that no
    /// generated Rust type is needed.
    pub async fn deserialize_dynamic(&self, bytes: &[u8], header: Option<&[u8]>) -> Result<DynamicMessage, Error> {
        let (key, frame) = Frame::read(bytes, header).map_err(Error::Frame)?;
        let written = self.written(key).await?;
        let (name, payload) = written.schema.codec.protobuf_payload(frame, self.map_entries).map_err(Error::data)?;
        let descriptor = written
            .pool()?
            .get_message_by_name(name)
            .ok_or_else(|| Error::schema(format!("it has no message {name}")))?;
        guarded(Error::Data, || DynamicMessage::decode(descriptor, payload))
    }

    /// Returns the descriptors of the `.proto` file that has this schema id, and of all files that it imports.
    pub async fn descriptor_pool(&self, id: SchemaId) -> Result<DescriptorPool, Error> {
        self.written(SchemaKey::Id(id)).await?.pool()
    }

    async fn written(&self, key: SchemaKey) -> Result<Arc<WriterSchema>, Error> {
        let fetch = async {
            let schema = Box::pin(self.registry.to_read(key, SchemaType::Protobuf)).await?;
            Ok(Arc::new(WriterSchema { schema, pool: OnceLock::new() }))
        };
        self.cache.get_or_insert_async(&key, fetch).await
    }
}
