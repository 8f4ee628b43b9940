"""A real Kafka broker on loopback, with confluent-kafka, kcat, Flink SQL and the console consumer as its clients."""
import json
import re
import shlex
import subprocess
from pathlib import Path

import pytest
from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient, SchemaRegistryError
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.descriptor_pb2 import DescriptorProto, FieldDescriptorProto, FileDescriptorProto
from google.protobuf.descriptor_pool import DescriptorPool
from google.protobuf.json_format import MessageToDict
from google.protobuf.message_factory import GetMessageClass

from clients.java.jvm import ANY_PORT, HERE, SECONDS, Http, Serve, java, output
from serve.paths import ROOT
from serve.process import binary

pytestmark = [pytest.mark.long, pytest.mark.needs("java-broker", "java-flink", "kcat")]

OLD, NEW = {"id": "größe"}, {"id": "2", "note": "new"}


def client_of(registry):
    return SchemaRegistryClient({"url": registry[0], "basic.auth.user.info": registry[1]})


def produce(broker, topic, records):
    producer, errors = Producer({"bootstrap.servers": broker}), []
    for key, value in records:
        producer.produce(topic, value, key, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(SECONDS) == 0 and not any(errors)


def consume(broker, topic, count):
    consumer = Consumer({"bootstrap.servers": broker, "group.id": topic, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    values = [message.value() for message in consumer.consume(count, SECONDS)]
    consumer.close()
    return values


def avro(client, types):
    fields = [{"name": name, "type": kind, **({"default": ""} if name == "note" else {})} for name, kind in types.items()]
    return AvroSerializer(client, json.dumps({"type": "record", "name": "Order", "fields": fields})), AvroDeserializer(client)


def json_schema(client, types):
    properties = {name: {"type": "string" if kind == "string" else "number"} for name, kind in types.items()}
    text = json.dumps({"title": "Order", "type": "object", "properties": properties, "additionalProperties": False})
    return JSONSerializer(text, client), JSONDeserializer(None, schema_registry_client=client)


def protobuf(client, types):
    fields = [FieldDescriptorProto(name=name, number=number, type=f"TYPE_{kind.upper()}", label="LABEL_OPTIONAL")
              for number, (name, kind) in enumerate(types.items(), 1)]
    file = FileDescriptorProto(name="order.proto", package="shop", syntax="proto3", message_type=[DescriptorProto(name="Order", field=fields)])
    order = GetMessageClass(DescriptorPool().AddSerializedFile(file.SerializeToString()).message_types_by_name["Order"])
    write, read = ProtobufSerializer(order, client), ProtobufDeserializer(order, schema_registry_client=client)
    return lambda value, context: write(order(**value), context), lambda data, context: MessageToDict(read(data, context))


@pytest.mark.parametrize("serde", [avro, json_schema, protobuf])
def test_a_topic_is_written_evolved_and_read(broker, registry, serde, tmp_path):
    topic = serde.__name__
    context = SerializationContext(topic, MessageField.VALUE)
    write_old, _ = serde(client_of(registry), {"id": "string"})
    # The consumer has a client of its own, so it must fetch the schemas.
    (write_new, _), (_, read) = (serde(client_of(registry), {"id": "string", "note": "string"}) for _ in range(2))
    produce(broker, topic, [(None, write_old(OLD, context)), (None, write_new(NEW, context))])
    with pytest.raises(SchemaRegistryError) as refusal:
        serde(client_of(registry), {"id": "double"})[0]({"id": 1.5}, context)
    assert refusal.value.http_status_code == 409 and client_of(registry).get_versions(f"{topic}-value") == [1, 2]
    assert [read(data, context) for data in consume(broker, topic, 2)] == [OLD, NEW]

    kcat = ["kcat", "-C", "-q", "-e", "-b", broker, "-t", topic]
    env = {"SCHEMA_REGISTRY_URL": registry[0], "SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO": registry[1]}
    for offset, value in enumerate([OLD, NEW]):
        message = output(*kcat, "-o", str(offset), "-c", "1", "-f", "%s")
        assert json.loads(output(Path(binary()).resolve(), "decode", input=message, env=env, cwd=tmp_path)) == value


def test_flink_sql_reads_and_writes_with_the_settings_of_the_guide(broker, registry):
    context = SerializationContext("raw", MessageField.VALUE)
    write, read = avro(client_of(registry), {"id": "string", "note": "string"})
    produce(broker, "raw", [(None, write(NEW, context))])
    shown = re.search(r"## Flink\n.*?```sql\n(.*?)```", (ROOT / "docs/guides/tools.md").read_text(), re.S)[1]
    settings = shown.replace("http://registrar:8081", registry[0]).replace("ID:SECRET", registry[1])
    kafka = (f"'connector' = 'kafka', 'properties.bootstrap.servers' = '{broker}', 'scan.startup.mode' = 'earliest-offset', "
             "'scan.bounded.mode' = 'latest-offset'")
    tables = [f"CREATE TABLE t_{topic} (id STRING, note STRING) WITH ('topic' = '{topic}', {kafka}, {settings})" for topic in ("raw", "loud")]
    output(*java("flink", HERE / "Sql.java", *tables, "INSERT INTO t_loud SELECT id, UPPER(note) FROM t_raw", heap="512m"))
    assert [read(data, SerializationContext("loud", MessageField.VALUE)) for data in consume(broker, "loud", 1)] == [NEW | {"note": "NEW"}]


def test_the_dump_command_of_the_guide_is_imported_with_its_stderr(broker, tmp_path):
    lines = (HERE / "schemas.dump").read_text().splitlines()
    records = [line.split("|", 1) for line in lines]
    produce(broker, "_schemas", [(key, None if value == "null" else value) for key, value in records])
    shown = re.search(r"^kafka-console-consumer (.*?) > schemas.dump", (ROOT / "docs/reference/import-sources.md").read_text(), re.S | re.M)[1]
    words = shlex.split(shown.replace("\\\n", "").replace("kafka:9092", broker))
    with (tmp_path / "schemas.dump").open("w") as dump:
        consumer = java("broker", "org.apache.kafka.tools.consumer.ConsoleConsumer", *words)
        subprocess.run(consumer, stdout=dump, stderr=subprocess.STDOUT, check=True, timeout=SECONDS)
    with Serve(*ANY_PORT) as server:
        output(Path(binary()).resolve(), "import", "--from-topic-dump", "schemas.dump", "--url", server.url, cwd=tmp_path, env={})
        found = {(one["subject"], one["version"], one["id"]) for one in Http(server.url).get("/schemas?deleted=true").json}
    versions = [json.loads(value) for key, value in records if '"SCHEMA"' in key and value != "null"]
    assert found == {(one["subject"], one["version"], one["id"]) for one in versions} and len(found) == 3
