"""The commands and routes of the codecs against the official Python client: each side reads the bytes of the other."""
import datetime
import itertools
import json
import subprocess
import sys
from base64 import b64decode, b64encode
from decimal import Decimal
from pathlib import Path
from urllib.parse import urlsplit

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from confluent_kafka import __version__ as client_version
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry import header_schema_id_serializer, prefix_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import json_format, timestamp_pb2
from google.protobuf.descriptor_pb2 import DescriptorProto
from google.protobuf.descriptor_pool import DescriptorPool
from google.protobuf.message_factory import GetMessageClass
from protobuf import counts_entry, field, file
from clients.empty_registry import empty_registry
from serve.checks import Checks
from serve.http_client import Http
from serve.process import binary, clean_env

checks = Checks()
FRAMINGS = {"prefix": prefix_schema_id_serializer, "header": header_schema_id_serializer}
HEADER = "__value_schema_id"


def chained(client, language, *named):
    """Registers schemas of which each refers to the one before, and returns the last."""
    references = []
    for name, text in named:
        schema = Schema(json.dumps(text), language, references)
        client.register_schema(name, schema)
        references = [SchemaReference(name, name, 1)]
    return schema


def record(name, **fields):
    return name, {"type": "record", "name": name, "fields": [{"name": key, "type": of} for key, of in fields.items()]}


def avro(client, conf):
    """Yields serializer, deserializer, the client's value, our JSON, and the message type."""
    schema = chained(
        client, "AVRO",
        record("money.Price", amount={"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}),
        record("shop.Item", price="money.Price"),
        record("shop.Order", id="long", paid="boolean", weight="float", rate="double", note=["null", "string"], code=["int", "string"],
               raw="bytes", hash={"type": "fixed", "name": "Hash", "size": 2}, day={"type": "int", "logicalType": "date"},
               state={"type": "enum", "name": "State", "symbols": ["NEW", "SENT"]}, counts={"type": "map", "values": "int"},
               items={"type": "array", "items": "shop.Item"}))
    same = {"id": 2**63 - 1, "paid": True, "weight": 1.5, "rate": 0.1, "note": "größer 😀", "state": "SENT", "counts": {"a": -1}}
    native = {"code": "x", "raw": b"\0\x9b", "hash": b"\xffa", "day": datetime.date(1970, 1, 3), "items": [{"price": {"amount": Decimal("-12.50")}}]}
    ours = {"code": {"string": "x"}, "raw": "\0\x9b", "hash": "ÿa", "day": 2, "items": [{"price": {"amount": "-12.50"}}]}
    yield AvroSerializer(client, schema, conf=conf), AvroDeserializer(client), same | native, same | ours, None
    yield AvroSerializer(client, '"bytes"', conf=conf), AvroDeserializer(client), b"no length", "no length", None


def json_schema(client, conf):
    schema = chained(client, "JSON", ("price.json", {"type": "number"}), ("item.json", {"properties": {"price": {"$ref": "price.json"}}}),
                     ("order.json", {"title": "Order", "properties": {"items": {"items": {"$ref": "item.json"}}}}))
    value = {"note": "größer 😀", "items": [{"price": 12.5}]}
    compact = lambda value: json.dumps(value, separators=(",", ":"), ensure_ascii=False)
    yield JSONSerializer(schema, client, conf=conf, json_encode=compact), JSONDeserializer(None, schema_registry_client=client), value, value, None


def protobuf(client, conf):
    pool = DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    pool.Add(file("price.proto", [], DescriptorProto(name="Price", field=[field("cents", 1, "sint32")])))
    pool.Add(file("item.proto", ["price.proto"], DescriptorProto(name="Item", field=[field("price", 1, ".shop.Price")])))
    note = DescriptorProto(name="Note", field=[field("text", 1, "string")])
    order = DescriptorProto(name="Order", nested_type=[counts_entry(), note], field=[
        field("order_id", 1, "int64"), field("items", 2, ".shop.Item", repeated=True), field("placed", 3, ".google.protobuf.Timestamp"),
        field("counts", 4, ".shop.Order.CountsEntry", repeated=True), field("raw", 5, "bytes"), field("sizes", 6, "int32", repeated=True)])
    pool.Add(file("order.proto", ["item.proto", "google/protobuf/timestamp.proto"], DescriptorProto(name="Ping"), order))
    full = {"order_id": str(2**63 - 1), "items": [{"price": {"cents": -5}}], "placed": "2020-01-02T03:04:05Z", "counts": {"a": 1},
            "raw": "AP8=", "sizes": [1, -1]}
    for name, value in ("shop.Ping", {}), ("shop.Order", full), ("shop.Order.Note", {"text": "größer"}):
        of = GetMessageClass(pool.FindMessageTypeByName(name))
        yield ProtobufSerializer(of, client, conf), ProtobufDeserializer(of), json_format.ParseDict(value, of()), value, name


class Commands:
    def __init__(self, url):
        # The commands take no key in a URL.
        parts = urlsplit(url)
        self.url = parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl()
        self.key = {"REGISTRAR_API_KEY": "rk_%s_%s" % (parts.username, parts.password)} if parts.username else {}

    def run(self, command, stdin, **flags):
        flags = ["--%s=%s" % (name.replace("_", "-"), value) for name, value in flags.items() if value]
        line = [binary(), command, "--url", self.url, "--output", "json", *flags]
        return json.loads(subprocess.run(line, input=stdin, stdout=subprocess.PIPE, env=clean_env(self.key), timeout=60, check=True).stdout)

    def decode(self, subject, message, header):
        return self.run("decode", message, subject=subject, format=header and "raw", header=header and header.hex())

    def encode(self, subject, value, message_type, framing):
        made = self.run("encode", json.dumps(value).encode(), subject=subject, message_type=message_type, framing=framing)
        return bytes.fromhex(made["message"]), bytes.fromhex(made["header"] or "")


class Routes(Http):
    def run(self, route, subject, **body):
        answer = self.post("/x/%s?subject=%s" % (route, subject), body)
        assert answer.status == 200, answer
        return answer.json

    def decode(self, subject, message, header):
        return self.run("decode", subject, message=b64encode(message).decode(), header=b64encode(header).decode() or None)

    def encode(self, subject, value, message_type, framing):
        made = self.run("encode", subject, value=value, messageType=message_type, framing=framing)
        return b64decode(made["message"]), b64decode(made.get("header", ""))


def compare(url, context, language, framing):
    client = SchemaRegistryClient({"url": url if context == "." else url + "/contexts/" + context})
    for number, (write, read, native, value, message_type) in enumerate(language(client, {"schema.id.serializer": FRAMINGS[framing]})):
        topic, headers = "%s%d" % (language.__name__, number), []
        theirs = write(native, SerializationContext(topic, MessageField.VALUE, headers)), dict(headers).get(HEADER, b"")
        subject = ":%s:%s-value" % (context, topic)
        for ours in Commands(url), Routes(url):
            what = "%s, %s, %s: " % (subject, framing, type(ours).__name__)
            decoded = ours.decode(subject, *theirs)
            checks.equal((decoded["value"], decoded.get("messageType")), (value, message_type), what + "reads the client's bytes")
            message, header = ours.encode(subject, value, message_type, framing)
            checks.equal((message, header), theirs, what + "writes the client's bytes")
            received = SerializationContext(topic, MessageField.VALUE, [(HEADER, header)] if header else [])
            checks.equal(read(message, received), native, what + "the client reads them")


def main():
    with empty_registry(checks, REGISTRAR_CODECS="true") as server:
        # The default context comes last, so that a reference cannot resolve there by mistake.
        for case in itertools.product((".shop", "."), (avro, json_schema, protobuf), FRAMINGS):
            checks.run(lambda: compare(server.url, *case))
    checks.finish("messages, confluent-kafka %s" % client_version)


if __name__ == "__main__":
    main()
