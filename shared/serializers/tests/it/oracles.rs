//! Whatever a library writes for a random schema and value, the codecs print as JSON that they encode to the same
//! value.

use apache_avro::reader::datum::GenericDatumReader;
use apache_avro::types::Value as Avro;
use apache_avro::writer::datum::GenericDatumWriter;
use fastrand::Rng;
use prost_reflect::prost::Message;
use prost_reflect::{DynamicMessage, Kind, MapKey, MessageDescriptor, Value as Proto};
use registrar_codecs::{AvroJson, Codec, Frame, JsonOptions, SchemaType};
use serde_json::{Value, json};
use std::fmt::Write;

fn through_json(codec: &Codec, bytes: &[u8]) -> Vec<u8> {
    let mut options = JsonOptions::default();
    options.avro_json = Some(AvroJson::Standard);
    let mut text = Vec::new();
    codec.decode_text(Frame::bare(bytes, None), None, options, &mut text).unwrap();
    codec.encode_text(&text, None, options).unwrap().payload
}

fn text(rng: &mut Rng) -> String {
    (0..rng.u8(..5)).map(|_| if rng.bool() { rng.char(..) } else { rng.char(..'\u{80}') }).collect()
}

fn double(rng: &mut Rng) -> f64 {
    f64::from_bits(rng.u64(..) & !(1 << 62))
}

fn float(rng: &mut Rng) -> f32 {
    f32::from_bits(rng.u32(..) & !(1 << 30))
}

fn avro_record(rng: &mut Rng, depth: u8) -> (Value, Avro) {
    let (fields, values): (Vec<_>, _) = (0..rng.u8(1..5))
        .map(|at| {
            let (schema, value) = avro(rng, depth + 1);
            let (schema, value) =
                if rng.bool() { (json!(["null", schema]), Avro::Union(1, value.into())) } else { (schema, value) };
            (json!({"name": format!("f{at}"), "type": schema}), (format!("f{at}"), value))
        })
        .unzip();
    (json!({"type": "record", "name": format!("R{}", rng.u64(..)), "fields": fields}), Avro::Record(values))
}

fn avro(rng: &mut Rng, depth: u8) -> (Value, Avro) {
    match rng.u8(..if depth > 3 { 7 } else { 10 }) {
        0 => (json!("boolean"), rng.bool().into()),
        1 => (json!("int"), (rng.i32(..) >> rng.u8(..32)).into()),
        2 => (json!("long"), (rng.i64(..) >> rng.u8(..64)).into()),
        3 => (json!("float"), float(rng).into()),
        4 => (json!("double"), double(rng).into()),
        5 => (json!("string"), text(rng).into()),
        6 => (json!("bytes"), Avro::Bytes(rng.u32(..).to_be_bytes().into())),
        7 => avro_record(rng, depth),
        kind => {
            let (schema, value) = avro(rng, depth + 1);
            let values = vec![value; rng.usize(..3)];
            if kind == 8 {
                return (json!({"type": "array", "items": schema}), Avro::Array(values));
            }
            (
                json!({"type": "map", "values": schema}),
                Avro::Map(values.into_iter().map(|value| (text(rng), value)).collect()),
            )
        }
    }
}

#[test]
fn the_avro_codec_agrees_with_apache_avro() {
    for seed in 0..500 {
        let (json, value) = avro_record(&mut Rng::with_seed(seed), 0);
        let schema = apache_avro::Schema::parse_str(&json.to_string()).unwrap();
        let bytes = GenericDatumWriter::builder(&schema).build().unwrap().write_value_to_vec(value.clone()).unwrap();
        let ours = through_json(&Codec::new(SchemaType::Avro, &json.to_string(), &[]).unwrap(), &bytes);
        assert_eq!(
            GenericDatumReader::builder(&schema).build().unwrap().read_value(&mut &ours[..]).unwrap(),
            value,
            "seed {seed}"
        );
    }
}

fn message(rng: &mut Rng, descriptor: &MessageDescriptor, depth: u8) -> DynamicMessage {
    let mut message = DynamicMessage::new(descriptor.clone());
    for field in descriptor.fields().take_while(|_| depth < 3) {
        let value = match field.kind() {
            Kind::Message(entry) if field.is_map() => Proto::Map(
                [(MapKey::String(text(rng)), single(rng, entry.map_entry_value_field().kind(), depth))].into(),
            ),
            kind if field.is_list() => {
                Proto::List((0..rng.u8(..3)).map(|_| single(rng, kind.clone(), depth)).collect())
            }
            kind => single(rng, kind, depth),
        };
        message.set_field(&field, value);
    }
    message
}

fn single(rng: &mut Rng, kind: Kind, depth: u8) -> Proto {
    match kind {
        Kind::Double => Proto::F64(double(rng)),
        Kind::Float => Proto::F32(float(rng)),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => Proto::I32(rng.i32(..) >> rng.u8(..32)),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => Proto::I64(rng.i64(..) >> rng.u8(..64)),
        Kind::Uint32 | Kind::Fixed32 => Proto::U32(rng.u32(..)),
        Kind::Uint64 | Kind::Fixed64 => Proto::U64(rng.u64(..)),
        Kind::Bool => Proto::Bool(rng.bool()),
        Kind::String => Proto::String(text(rng)),
        Kind::Bytes => Proto::Bytes(text(rng).into()),
        Kind::Enum(_) => Proto::EnumNumber(rng.i32(-1..3)),
        Kind::Message(descriptor) => Proto::Message(message(rng, &descriptor, depth + 1)),
    }
}

#[test]
fn the_protobuf_codec_agrees_with_prost_reflect() {
    let types: Vec<_> =
        "double float int32 sint32 sfixed32 int64 sint64 sfixed64 uint32 fixed32 uint64 fixed64 bool string bytes E M"
            .split(' ')
            .collect();
    for seed in 0..300 {
        let rng = &mut Rng::with_seed(seed);
        let mut text = "syntax = 'proto3'; enum E { A = 0; B = 1; } message M {".to_owned();
        for number in 1..rng.u32(2..8) {
            let form = rng.choice(["@", "optional @", "repeated @", "map<string, @>"]).unwrap();
            write!(text, "{} f_{number} = {};", form.replace('@', rng.choice(&types).unwrap()), number.pow(4)).unwrap();
        }
        text.push('}');
        let schema =
            registrar_formats::parse(SchemaType::Protobuf, &text, &[], registrar_formats::Strictness::Existing)
                .unwrap();
        let descriptor = registrar_serializers::protobuf::load(&[("m.proto".to_owned(), schema)])
            .unwrap()
            .get_message_by_name("M")
            .unwrap();
        let bytes = message(rng, &descriptor, 0).encode_to_vec();
        let ours = through_json(&Codec::new(SchemaType::Protobuf, &text, &[]).unwrap(), &bytes);
        assert_eq!(
            DynamicMessage::decode(descriptor, &ours[..]).unwrap().encode_to_vec(),
            bytes,
            "seed {seed}: {text}"
        );
    }
}
