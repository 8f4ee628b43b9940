"""Schemas with tags, data contract rules that encrypt them, and Confluent's Python producer, which runs those rules."""
import base64
import copy
import json

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.confluent import meta_pb2
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.schema_registry.rule_registry import RuleRegistry
from confluent_kafka.schema_registry.rules.cel.cel_executor import CelExecutor
from confluent_kafka.schema_registry.rules.encryption.encrypt_executor import FieldEncryptionExecutor
from confluent_kafka.schema_registry.rules.encryption.localkms.local_driver import LocalKmsDriver
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2
from google.protobuf.descriptor_pool import DescriptorPool
from google.protobuf.message_factory import GetMessageClass

from support.registry import Registry

LocalKmsDriver.register()

SECRET = "X1234567-passport"
FILES = {"AVRO": "guest.avsc", "JSON": "guest.json", "PROTOBUF": "guest.proto"}
KEK = {"encrypt.kek.name": "main", "encrypt.kms.type": "local-kms", "encrypt.kms.key.id": "main"}
ENCRYPT = {"name": "protect", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT", "tags": ["PII"], "params": KEK}
TAGGED = {"confluent:tags": ["PII"]}
STRING = {"type": "string"}
RULES = {"domainRules": [ENCRYPT]}
BEGINS = "must now be encrypted"


def record(name, /, **fields):
    """A field is its type, or a tuple of its type and further members."""
    members = [{"type": given[0], **given[1]} if isinstance(given, tuple) else {"type": given} for given in fields.values()]
    return {"type": "record", "name": name, "fields": [{"name": field, **more} for field, more in zip(fields, members, strict=True)]}


CARD = record("Card", pin=("string", TAGGED))


def toml(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(key)} = {toml(item)}" for key, item in value.items()) + "}"
    return "[" + ", ".join(map(toml, value)) + "]" if isinstance(value, list) else json.dumps(value)


def project(*rules):
    return {"registrar.toml": f"rules.domainRules = {toml(list(rules))}\n"}


def write_project(folder, topic, body, **entry):
    name = FILES[body.get("schemaType", "AVRO")]
    settings = {"subjects": [{"files": name, "topic": topic, **entry}], "metadata": body.get("metadata"), "rules": body.get("ruleSet")}
    (folder / "registrar.toml").write_text("".join(f"{key} = {toml(value)}\n" for key, value in settings.items() if value))
    (folder / name).write_text(body["schema"])


def produce(url, topic, body, value):
    """Makes the contract the latest version whatever it does, and returns the bytes that the producer then writes."""
    Registry(url).do("POST", f"/subjects/{topic}-value/versions?force=true&allowPlain=true", body)
    return produce_with_latest(url, topic, body.get("schemaType", "AVRO"), value)


def produce_with_latest(url, topic, language, value):
    """Returns the bytes that a newly started producer writes with the latest version of a topic's subject."""
    # The producer encrypts in place.
    value = copy.deepcopy(value)
    registry = Registry(url)
    rules = RuleRegistry()
    rules.register_executor(FieldEncryptionExecutor())
    rules.register_executor(CelExecutor())
    options = {"conf": {"auto.register.schemas": False, "use.latest.version": True}, "rule_registry": rules, "rule_conf": {"secret": "test"}}
    client, context = SchemaRegistryClient({"url": url}), SerializationContext(topic, MessageField.VALUE)
    if language == "JSON":
        return JSONSerializer(None, client, **options)(value, context)
    if language != "PROTOBUF":
        return AvroSerializer(client, None, **options)(value, context)
    pool = DescriptorPool()
    own = base64.b64decode(registry.get(f"/subjects/{topic}-value/versions/latest?format=serialized")["schema"])
    for file in (descriptor_pb2.DESCRIPTOR.serialized_pb, meta_pb2.DESCRIPTOR.serialized_pb, own):
        pool.AddSerializedFile(file)
    message = GetMessageClass(pool.FindMessageTypeByName("hotel.Guest"))
    return ProtobufSerializer(message, client, **options)(message(**value), context)


def contract(schema, language="AVRO"):
    return {"schemaType": language, "schema": json.dumps(schema), "ruleSet": {"domainRules": [ENCRYPT]}}


def json_object(**properties):
    return {"type": "object", "properties": properties}
