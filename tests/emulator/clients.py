"""What every deployment must serve: confluent-kafka in each format, names that need encoding, and the sign-in to the web UI."""
import gzip
import json
import re
from urllib.parse import urlencode, urlsplit

from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.descriptor_pb2 import DescriptorProto, FieldDescriptorProto, FileDescriptorProto
from google.protobuf.message_factory import GetMessages

from serve.http_client import MEDIA_TYPE, Http

AVRO = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]})
JSON = json.dumps({"title": "Order", "type": "object", "properties": {"id": {"type": "integer"}}})
ID = FieldDescriptorProto(name="id", number=1, type="TYPE_INT64", label="LABEL_OPTIONAL")
PROTOBUF = FileDescriptorProto(name="order.proto", syntax="proto3", message_type=[DescriptorProto(name="Order", field=[ID])])
Order = GetMessages([PROTOBUF])["Order"]
NAMES = ["a/b", "a/versions/1", "50%25 ?é", ":.team:orders"]
THREE_TYPES = f"{MEDIA_TYPE}, application/vnd.schemaregistry+json, application/json"
# `Accept` and `Accept-Encoding`, from tests/spec/wire-traffic.md.
HEADER_PAIRS = {
    "confluent-kafka-go": (None, "gzip"),
    "franz-go": (MEDIA_TYPE, "gzip"),
    "Python, GET": (THREE_TYPES, "gzip, deflate, zstd"),
    "Python, POST": ("*/*", "gzip, deflate, zstd"),
    "Java": ("text/html, image/gif, image/jpeg, */*; q=0.2", None),
    "@confluentinc/schemaregistry": ("application/json, text/plain, */*", "gzip, compress, deflate, br"),
    "KafkaJS": (None, None),
    ".NET": (THREE_TYPES, None),
    "avro_turf": ("*/*", None),
    "libserdes": (MEDIA_TYPE, None),
}


def client(url, key=None):
    credentials = {"basic.auth.user.info": ":".join(key.split("_")[1:])} if key else {}
    return SchemaRegistryClient({"url": url, "timeout": 120} | credentials)


def check_formats(url, key):
    """Producer and consumer have a client each, so that the consumer fetches the schema."""
    producer, consumer = client(url, key), client(url, key)
    for topic, value, serializer, deserializer in [
        ("avro", {"id": 7}, AvroSerializer(producer, AVRO), AvroDeserializer(consumer)),
        ("json", {"id": 7}, JSONSerializer(JSON, producer), JSONDeserializer(None, schema_registry_client=consumer)),
        ("protobuf", Order(id=7), ProtobufSerializer(Order, producer), ProtobufDeserializer(Order, schema_registry_client=consumer)),
    ]:
        context = SerializationContext(topic, MessageField.VALUE)
        message = serializer(value, context)
        assert deserializer(message, context) == value
        latest = consumer.get_latest_version(topic + "-value")
        assert (latest.schema_id, latest.schema.schema_type) == (int.from_bytes(message[1:5]), topic.upper())


def check_import(url, key):
    """The serializer registers an imported file under its path, which has a slash."""
    money = FileDescriptorProto(name="common/money.proto", syntax="proto3", message_type=[DescriptorProto(name="Money", field=[ID])])
    total = FieldDescriptorProto(name="total", number=1, type="TYPE_MESSAGE", type_name=".Money", label="LABEL_OPTIONAL")
    file = FileDescriptorProto(name="bill.proto", syntax="proto3", dependency=[money.name],
                               message_type=[DescriptorProto(name="Bill", field=[total])])
    bill, context = GetMessages([money, file])["Bill"], SerializationContext("bills", MessageField.VALUE)
    message = ProtobufSerializer(bill, client(url, key))(bill(total={"id": 7}), context)
    assert ProtobufDeserializer(bill, schema_registry_client=client(url, key))(message, context).total.id == 7
    assert [reference.subject for reference in client(url, key).get_latest_version("bills-value").schema.references] == [money.name]


def check_names(url, key, names=NAMES):
    registry = client(url, key)
    registry.register_schema("a", Schema('"int"', "AVRO"))
    for name in names:
        registry.register_schema(name, Schema('"long"', "AVRO"))
        assert client(url, key).get_version(name, 1).subject == name
        assert registry.delete_subject(name) == [1]
    assert registry.get_versions("a") == [1]


def check_gzip(url, headers):
    api, schema = Http(url), json.dumps({"type": "fixed", "name": "Large", "size": 1, "doc": "x" * 20_000}, separators=(",", ":"))
    assert api.post("/subjects/large/versions", {"schema": schema}, headers=headers).status == 200
    for name, (accept, encodings) in HEADER_PAIRS.items():
        answer = api.get("/subjects/large/versions/1", headers=headers | {"Accept": accept, "Accept-Encoding": encodings})
        is_compressed = answer.headers.get("content-encoding") == "gzip"
        version = json.loads(gzip.decompress(answer.body) if is_compressed else answer.body)
        assert json.loads(version["schema"]) == json.loads(schema), name
        # Without `Accept`, it depends on the front.
        assert not accept or is_compressed == bool(encodings), name


def signed_in_page(url, key, scheme):
    """Signs in as a browser does that has reached the web UI by `scheme`, and returns the list of subjects."""
    pages, cookies = Http(url + "/ui"), {}

    def send(method, path, body=None, **headers):
        headers |= {"Accept": "text/html,*/*;q=0.8", "Accept-Encoding": "gzip, deflate, br", "Cookie": "; ".join(cookies.values())}
        pages.connection.request(method, pages.prefix + path, body, headers)
        answer = pages.connection.getresponse()
        cookies.update((cookie.split("=")[0], cookie.split(";")[0]) for cookie in answer.headers.get_all("set-cookie", []))
        page = gzip.decompress(answer.read()) if answer.headers.get("content-encoding") == "gzip" else answer.read()
        return answer.status, answer.headers.get("location"), page.decode()

    status, _, page = send("GET", "/subjects")
    assert status == 303, page
    form = send("GET", "/sign-in")[2]
    stylesheet = re.search(r'href="([^"]+\.css[^"]*)"', form)[1]
    assert stylesheet.startswith(pages.prefix) and send("GET", stylesheet.removeprefix(pages.prefix))[0] == 200
    _, key_id, secret = key.split("_", 2)
    filled = urlencode({"token": re.search(r'name="token" value="([^"]+)"', form)[1], "key": key_id, "secret": secret})
    origin = f"{scheme}://{urlsplit(url).netloc}"
    status, location, page = send("POST", "/sign-in", filled, Origin=origin, **{"Content-Type": "application/x-www-form-urlencoded"})
    assert (status, urlsplit(location or "").path) == (303, pages.prefix + "/subjects"), page
    status, _, page = send("GET", "/subjects")
    assert status == 200
    return page
