//! Records go through the serializers and come back.

use apache_avro::AvroSchema;
use apache_avro::types::Value;
use bytes::Bytes;
use futures_util::future::{BoxFuture, try_join_all};
use prost_reflect::{DynamicMessage, ReflectMessage, prost_types};
use registrar_local::{LocalRegistry, RegistryClient, Transport, calls, json};
use registrar_serializers::avro::{AvroDeserializer, AvroSerializer};
use registrar_serializers::client::InProcess;
use registrar_serializers::json::{JsonDeserializer, JsonSerializer};
use registrar_serializers::protobuf::{MapEntries, ProtobufDeserializer, ProtobufSerializer};
use registrar_serializers::{
    Error, Framing, NameStrategy, Options, Reference, Registry, Role, SchemaId, VersionChoice,
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

#[derive(AvroSchema, Serialize, Deserialize, Debug, PartialEq)]
#[avro(namespace = "shop")]
struct Order {
    #[serde(alias = "number")]
    id: i64,
    #[avro(default = "null")]
    note: Option<String>,
}

const ORDER: Order = Order { id: 21, note: None };
const OLD_ORDER: &str = r#"{"type":"record","name":"shop.Order","fields":[{"name":"number","type":"int"}]}"#;

fn local() -> Registry {
    Registry::new(LocalRegistry::in_memory().unwrap())
}

async fn register(registry: &Registry, subject: &str, body: serde_json::Value) {
    registry.client().call(calls::register(subject, body).whole()).await.unwrap();
}

#[tokio::test]
async fn each_strategy_names_its_subject_and_both_framings_are_read() {
    let registry = local();
    for (names, role, framing) in [
        (NameStrategy::Topic, Role::Key, Framing::Prefix),
        (NameStrategy::Topic, Role::Value, Framing::Header),
        (NameStrategy::Record, Role::Value, Framing::Prefix),
        (NameStrategy::TopicRecord, Role::Value, Framing::Header),
    ] {
        let serializer =
            AvroSerializer::new(&registry, Options { role, names, framing, ..Options::default() }).unwrap();
        let record = tokio::spawn(async move { serializer.serialize("t", &ORDER).await }).await.unwrap().unwrap();
        assert_eq!(record.header.is_some(), framing == Framing::Header);
        assert_eq!(
            AvroDeserializer::new(&registry).unwrap().deserialize(&record.bytes, record.header.as_deref()).await,
            Ok(ORDER)
        );
    }
    assert_eq!(
        registry.client().call(calls::subjects()).await.unwrap(),
        ["shop.Order", "t-key", "t-shop.Order", "t-value"]
    );
}

#[tokio::test]
async fn an_old_record_is_read_into_the_new_type_and_written_as_the_latest_version() {
    let registry = local();
    let old = async |version| {
        let serializer = AvroSerializer::with_schema(&registry, OLD_ORDER, Options { version, ..Options::default() })?;
        serializer.serialize("t", &Value::Record(vec![("number".to_owned(), Value::Int(21))])).await
    };
    assert!(matches!(old(VersionChoice::LookUp).await, Err(Error::Registry(error)) if error.is_not_found()));
    let record = old(VersionChoice::Register).await.unwrap();
    assert_eq!(AvroDeserializer::new(&registry).unwrap().deserialize(&record.bytes, None).await, Ok(ORDER));
    let new = AvroSerializer::new(&registry, Options::default()).unwrap().serialize("t", &ORDER).await.unwrap();
    assert_eq!(old(VersionChoice::LookUp).await, Ok(record));
    assert_eq!(old(VersionChoice::Latest).await, Ok(new));
}

#[tokio::test]
async fn references_are_followed_and_json_is_validated() {
    let registry = local();
    let referring = |name: &str| Options {
        references: vec![Reference { name: name.into(), subject: name.into(), version: 1 }],
        ..Options::default()
    };
    register(&registry, "Size", json!({"schema": r#"{"type":"enum","name":"Size","symbols":["S","M"]}"#})).await;
    let sizes = Value::Array(vec![Value::Enum(1, "M".to_owned())]);
    let serializer =
        AvroSerializer::with_schema(&registry, r#"{"type":"array","items":"Size"}"#, referring("Size")).unwrap();
    let record = serializer.serialize("a", &sizes).await.unwrap();
    assert_eq!(AvroDeserializer::generic(&registry).deserialize(&record.bytes, None).await, Ok(sizes));

    let deserializer = JsonDeserializer::new(&registry);
    assert!(matches!(deserializer.deserialize::<Order>(&record.bytes, None).await, Err(Error::Format(_))));
    register(&registry, "id.json", json!({"schemaType": "JSON", "schema": r#"{"minimum":1}"#})).await;
    let serializer =
        JsonSerializer::new(&registry, r#"{"properties":{"id":{"$ref":"id.json"}}}"#, referring("id.json")).unwrap();
    assert!(matches!(serializer.serialize("j", &Order { id: 0, note: None }).await, Err(Error::Data(_))));
    assert_eq!(
        deserializer.deserialize(&serializer.serialize("j", &ORDER).await.unwrap().bytes, None).await,
        Ok(ORDER)
    );
}

#[tokio::test]
async fn a_protobuf_file_is_registered_with_its_imports() {
    let (first, second) = (local(), local());
    register(
        &first,
        "m",
        json!({"schemaType": "PROTOBUF", "schema": "syntax = 'proto3'; message Money { int32 cents = 1; }"}),
    )
    .await;
    let text = "syntax = 'proto3'; import 'money.proto'; message T { map<string, Money> by_name = 1; message A {} message B { int32 n = 1; } }";
    register(&first, "t", json!({"schemaType": "PROTOBUF", "schema": text, "references": [{"name": "money.proto", "subject": "m", "version": 1}]})).await;
    let pool = ProtobufDeserializer::new(&first).descriptor_pool(SchemaId::new(2).unwrap()).await.unwrap();
    assert!(pool.get_message_by_name("T.ByNameEntry").unwrap().is_map_entry());
    let message = DynamicMessage::decode(pool.get_message_by_name("T.B").unwrap(), &[8, 7][..]).unwrap();
    let serializer = ProtobufSerializer::new(&second, Options::default());
    let record = tokio::spawn(async move { serializer.serialize("t", &message).await }).await.unwrap().unwrap();
    assert_eq!(second.client().call(calls::subjects()).await.unwrap(), ["money.proto", "t-value"]);
    let read = ProtobufDeserializer::new(&second).deserialize_dynamic(&record.bytes, None).await.unwrap();
    assert_eq!(read.get_field_by_name("n").unwrap().as_i32(), Some(7));

    // The text does not say where the map stood among the nested messages, so the indexes 0 and 1 have two meanings.
    let bytes = [0, 0, 0, 0, 2, 4, 0, 2, 8, 7];
    assert!(matches!(ProtobufDeserializer::new(&first).deserialize_dynamic(&bytes, None).await, Err(Error::Data(_))));
    for (entries, name) in [(MapEntries::Counted, "T.A"), (MapEntries::Skipped, "T.B")] {
        let read = ProtobufDeserializer::new(&first).with_map_entries(entries).deserialize_dynamic(&bytes, None).await;
        assert_eq!(read.unwrap().descriptor().full_name(), name);
    }
}

#[tokio::test]
async fn a_generated_message_is_read_only_as_its_own_type() {
    let registry = local();
    let time = prost_types::Timestamp { seconds: 5, nanos: 1 };
    let record = ProtobufSerializer::new(&registry, Options::default()).serialize("t", &time).await.unwrap();
    let deserializer = ProtobufDeserializer::new(&registry);
    assert_eq!(deserializer.deserialize(&record.bytes, None).await, Ok(time));
    assert!(matches!(
        deserializer.deserialize::<prost_types::Duration>(&record.bytes, None).await,
        Err(Error::Data(_))
    ));
}

#[tokio::test]
async fn a_rule_that_the_registry_adds_is_refused_both_ways() {
    let registry = local();
    let rules = json!({"overrideRuleSet": {"domainRules": [{"name": "hide", "type": "ENCRYPT", "mode": "WRITEREAD"}]}});
    registry.client().call(calls::set(calls::Setting::Config, "", rules)).await.unwrap();
    let refusal = Error::Rules(vec!["hide".to_owned()]);
    assert_eq!(
        AvroSerializer::new(&registry, Options::default()).unwrap().serialize("t", &ORDER).await,
        Err(refusal.clone())
    );
    assert_eq!(AvroDeserializer::generic(&registry).deserialize(&[0, 0, 0, 0, 1, 42, 0], None).await, Err(refusal));
}

/// Has a `long` for every id, and counts its requests.
struct Counting(Arc<AtomicUsize>);

impl InProcess for Counting {
    fn answer(&self, _: http::Request<Bytes>) -> BoxFuture<'_, http::Response<Bytes>> {
        self.0.fetch_add(1, Ordering::Relaxed);
        Box::pin(async {
            tokio::task::yield_now().await;
            http::Response::new(r#"{"schema":"\"long\""}"#.into())
        })
    }
}

#[tokio::test]
async fn concurrent_misses_make_one_request_and_the_cache_is_bounded() {
    let requests = Arc::new(AtomicUsize::new(0));
    let registry =
        Registry::new(RegistryClient::InProcess(Box::new(Counting(Arc::clone(&requests))))).with_capacity(10);
    let deserializer = Arc::new(AvroDeserializer::<i64>::new(&registry).unwrap());
    let read = |id: u8| {
        let deserializer = Arc::clone(&deserializer);
        tokio::spawn(async move { assert_eq!(deserializer.deserialize(&[0, 0, 0, 0, id, 42], None).await, Ok(21)) })
    };
    try_join_all((0..1_000).map(|_| read(1))).await.unwrap();
    assert_eq!(requests.swap(0, Ordering::Relaxed), 1);
    for id in (2..102).chain(2..102) {
        read(id).await.unwrap();
    }
    assert!(requests.load(Ordering::Relaxed) >= 190);
}

#[tokio::test]
async fn deep_endless_and_cut_messages_are_errors() {
    let registry = local();
    let list = r#"{"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]}"#;
    for (subject, schema) in [("a", list), ("b", r#"{"type":"array","items":"null"}"#), ("c", r#""string""#)] {
        register(&registry, subject, json!({ "schema": schema })).await;
    }
    let huge = [0xfe, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f];
    let deserializer = AvroDeserializer::generic(&registry);
    for (id, body) in [(1, &vec![2; 1 << 20][..]), (1, &[]), (1, &[0, 0]), (2, &huge), (3, &huge), (3, &[2, 0xff])] {
        assert!(matches!(
            deserializer.deserialize(&[&[0, 0, 0, 0, id], body].concat(), None).await,
            Err(Error::Data(_))
        ));
    }
    assert!(matches!(deserializer.deserialize(b"{}", None).await, Err(Error::Frame(_))));
}
