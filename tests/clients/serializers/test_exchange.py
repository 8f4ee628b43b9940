"""Records go both ways between the Rust serializers and Confluent's. Each reader raises the id of the order."""
import importlib
import json
import subprocess
import sys
from pathlib import Path

import pytest
from confluent_kafka import schema_registry
from confluent_kafka.schema_registry import avro, json_schema, protobuf
from confluent_kafka.serialization import MessageField, SerializationContext

from clients.java.jvm import java, output
from runner.rust import compiled
from serve.paths import ROOT
from serve.process import Serve

pytestmark = pytest.mark.needs("java-avro-7.9.5")

AVRO = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "note", "type": "string"}, {"name": "id", "type": "int"}]})
ORDER = {"id": 21, "note": "größe"}


@pytest.fixture
def url():
    with Serve("--in-memory", "--listen", "127.0.0.1:0") as server:
        yield server.url


@pytest.fixture(scope="module")
def order_class(tmp_path_factory):
    folder = tmp_path_factory.mktemp("proto")
    (folder / "money.proto").write_text('syntax = "proto3"; message Money { int32 cents = 1; }')
    (folder / "order.proto").write_text('syntax = "proto3"; import "money.proto"; import "google/protobuf/timestamp.proto"; message First {}'
                                        "message Order { int64 id = 1; string note = 2; map<string, Money> fees = 3; google.protobuf.Timestamp at = 4; }")
    subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "--python_out=.", "money.proto", "order.proto"], cwd=folder, check=True)
    with pytest.MonkeyPatch.context() as generated:
        generated.syspath_prepend(folder)
        return importlib.import_module("order_pb2").Order


def rust(url, language, *parts):
    command = [compiled()["registrar-serializers/exchange"][0], url, language, *(part.hex() for part in parts)]
    return [bytes.fromhex(part) for part in subprocess.check_output(command, text=True, timeout=60).split()]


@pytest.mark.parametrize("framing", ["prefix", "header"])
@pytest.mark.parametrize("language", ["avro", "json", "protobuf"])
def test_with_python(url, order_class, language, framing):
    client = schema_registry.SchemaRegistryClient({"url": url})
    conf = {"schema.id.serializer": getattr(schema_registry, f"{framing}_schema_id_serializer")}
    make, write, read = {
        "avro": lambda: (dict, avro.AvroSerializer(client, AVRO, conf=conf), avro.AvroDeserializer(client)),
        "json": lambda: (dict, json_schema.JSONSerializer('{"title": "Order"}', client, conf=conf),
                         json_schema.JSONDeserializer(None, schema_registry_client=client)),
        "protobuf": lambda: (lambda **members: order_class(fees={"a": {"cents": 5}}, **members), protobuf.ProtobufSerializer(order_class, client, conf),
                             protobuf.ProtobufDeserializer(order_class, schema_registry_client=client)),
    }[language]()
    headers = {}
    sent = write(make(**ORDER), SerializationContext("orders", MessageField.VALUE, headers))
    reply, *header = rust(url, language, sent, *headers.values())
    assert len(header) == (framing == "header")
    context = SerializationContext("replies", MessageField.VALUE, dict(zip(headers, header, strict=True)))
    assert read(reply, context) == make(**ORDER | {"id": 22})


def test_with_java(url):
    client, context = schema_registry.SchemaRegistryClient({"url": url}), SerializationContext("replies", MessageField.VALUE)
    [first] = rust(url, "avro", avro.AvroSerializer(client, AVRO)(ORDER, SerializationContext("orders", MessageField.VALUE)))
    reply = output(*java("avro-7.9.5", Path(__file__).with_name("Reply.java"), url, first.hex()))
    [last] = rust(url, "avro", bytes.fromhex(reply.decode()))
    assert avro.AvroDeserializer(client)(last, context) == ORDER | {"id": 24}


def test_the_guide_shows_the_examples_and_no_aws_crate_is_compiled():
    guide = (ROOT / "docs/guides/serializers.md").read_text()
    for name in ("producer", "consumer", "function"):
        code = (ROOT / f"shared/serializers/example/src/bin/{name}.rs").read_text()
        assert (code if name == "producer" else f"/{name}.rs)") in guide and code.count("\n") < 30
    tree = subprocess.check_output(["cargo", "tree", "--locked", "-p", "registrar-serializers", "-e", "normal"], cwd=ROOT, text=True)
    assert "apache-avro" in tree and "aws-" not in tree
