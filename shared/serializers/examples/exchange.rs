//! The Rust side of `tests/clients/serializers`: `exchange URL FORMAT MESSAGE [HEADER]`, both in hex.
//!
//! It reads an order, raises its id, and prints it as a record of the topic `replies`, framed as it came.

use apache_avro::AvroSchema;
use registrar_codecs::hex;
use registrar_serializers::avro::{AvroDeserializer, AvroSerializer};
use registrar_serializers::json::{JsonDeserializer, JsonSerializer};
use registrar_serializers::protobuf::{ProtobufDeserializer, ProtobufSerializer};
use registrar_serializers::{Framing, Options, Registry};
use serde::{Deserialize, Serialize};
use std::io::Write;

#[derive(AvroSchema, Serialize, Deserialize)]
struct Order {
    id: i64,
    note: Option<String>,
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<_> = std::env::args().collect();
    let [_, url, format, message, header @ ..] = &arguments[..] else {
        return Err("give URL, format and message".into());
    };
    let registry = Registry::connect(url, None)?;
    let message = hex::parse(message)?;
    let header = header.first().map(|header| hex::parse(header)).transpose()?;
    let options =
        Options { framing: if header.is_some() { Framing::Header } else { Framing::Prefix }, ..Options::default() };
    let raised = |order: Order| Order { id: order.id + 1, ..order };
    let reply = match format.as_str() {
        "avro" => {
            let order = AvroDeserializer::new(&registry)?.deserialize(&message, header.as_deref()).await?;
            AvroSerializer::new(&registry, options)?.serialize("replies", &raised(order)).await?
        }
        "json" => {
            let order = JsonDeserializer::new(&registry).deserialize(&message, header.as_deref()).await?;
            JsonSerializer::new(&registry, r#"{"type":"object","required":["id"]}"#, options)?
                .serialize("replies", &raised(order))
                .await?
        }
        _ => {
            let mut order =
                ProtobufDeserializer::new(&registry).deserialize_dynamic(&message, header.as_deref()).await?;
            *order.get_field_by_name_mut("id").and_then(|id| id.as_i64_mut()).ok_or("no id")? += 1;
            ProtobufSerializer::new(&registry, options).serialize("replies", &order).await?
        }
    };
    Ok(writeln!(std::io::stdout(), "{} {}", hex::print(&reply.bytes), hex::print(&reply.header.unwrap_or_default()))?)
}
