//! Protobuf and its JSON mapping, by `prost-reflect`.

mod bounded;
mod example;
mod indexes;

use crate::Decoded;
use crate::error::{CodecError, Result};
use crate::example::fullest;
use crate::frame::{Encoded, Frame, MessageType};
use crate::limits::{Tally, check_length};
use prost_reflect::prost::Message;
use prost_reflect::prost_types::FileDescriptorProto;
use prost_reflect::{DescriptorPool, DynamicMessage, FileDescriptor, MessageDescriptor, SerializeOptions};
use registrar_formats::protobuf::ProtobufSchema;
use serde_json::Value;

pub(crate) struct ProtobufCodec(FileDescriptor);

impl ProtobufCodec {
    pub(crate) fn new(schema: &ProtobufSchema) -> Result<Self> {
        let read = |bytes: &Vec<u8>| FileDescriptorProto::decode(&bytes[..]).map_err(CodecError::of_schema);
        let files = schema.file_descriptors().iter().map(read).collect::<Result<Vec<_>>>()?;
        let name = files.first().map(|file| file.name().to_owned());
        let mut pool = DescriptorPool::new();
        pool.add_file_descriptor_protos(files.into_iter().rev()).map_err(CodecError::of_schema)?;
        name.and_then(|name| pool.get_file_by_name(&name))
            .map(Self)
            .ok_or_else(|| CodecError::of_schema("it has no file"))
    }

    pub(crate) fn encode(&self, value: &Value, message_type: Option<&str>) -> Result<Encoded> {
        let descriptor = self.named(message_type)?;
        let indexes = indexes::write(&descriptor);
        let message = read_message(descriptor.clone(), value)?;
        // The library takes a rounded number for an integer. As a text, only a field with a floating point accepts it.
        let quoted = with_large_doubles_quoted(value);
        if quoted != *value {
            read_message(descriptor, &quoted)?;
        }
        bounded::check(&message, &mut Tally::default(), 0)?;
        Ok(Encoded { payload: message.encode_to_vec(), indexes })
    }

    pub(crate) fn decode(&self, Frame { mut body, message_type }: Frame<'_>) -> Result<Decoded> {
        let descriptor = match message_type {
            MessageType::IndexesInBody => indexes::read(&self.0, &mut body),
            MessageType::Indexes(mut bytes) => indexes::read(&self.0, &mut bytes),
            MessageType::Named(name) => self.named(name),
        }?;
        check_length(body)?;
        let message_type = Some(descriptor.full_name().to_owned());
        let message = bounded::decode(descriptor, body, &mut Tally::default(), 0)?;
        let options = SerializeOptions::new().use_proto_field_name(true);
        let value = message.serialize_with_options(serde_json::value::Serializer, &options).map_err(CodecError::new)?;
        Ok(Decoded { value, message_type })
    }

    /// Returns the fullest example of the first message that `accept` takes.
    pub(crate) fn example(&self, accept: impl Fn(Value) -> Result<Value>) -> Result<Value> {
        fullest(|budget| accept(example::of(&self.named(None)?, budget)?))
    }

    /// Finds a message of the file itself: indexes cannot name an imported one.
    fn named(&self, name: Option<&str>) -> Result<MessageDescriptor> {
        let Self(file) = self;
        let Some(name) = name else {
            return file.messages().next().ok_or_else(|| CodecError::of_schema("it has no message"));
        };
        let find =
            |name: &str| file.parent_pool().get_message_by_name(name).filter(|found| found.parent_file() == *file);
        find(name).or_else(|| find(&format!("{}.{name}", file.package_name()))).ok_or_else(|| {
            let known: Vec<_> = file.messages().map(|message| message.name().to_owned()).collect();
            CodecError::new(format_args!("the schema has no message {name:?}; it has {}", known.join(", ")))
        })
    }
}

fn read_message(descriptor: MessageDescriptor, value: &Value) -> Result<DynamicMessage> {
    let mut track = serde_path_to_error::Track::new();
    let read = DynamicMessage::deserialize(descriptor, serde_path_to_error::Deserializer::new(value, &mut track));
    read.map_err(|error| located(&error, &track.path()))
}

/// From 2^53 on, a double may differ from the whole number that was written.
fn with_large_doubles_quoted(value: &Value) -> Value {
    match value {
        Value::Array(items) => items.iter().map(with_large_doubles_quoted).collect(),
        Value::Object(members) => members.iter().map(|(name, one)| (name, with_large_doubles_quoted(one))).collect(),
        _ if value.is_f64() && value.as_f64().is_some_and(|double| double.abs() >= 2_f64.powi(53)) => {
            value.to_string().into()
        }
        _ => value.clone(),
    }
}

fn located(error: &serde_json::Error, path: &serde_path_to_error::Path) -> CodecError {
    path.iter()
        .rev()
        .fold(CodecError::new(error), |error, part| error.within(part.to_string().trim_matches(['[', ']'])))
}
