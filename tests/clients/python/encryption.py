"""Field encryption of the official Python client against `serve`, with its local KMS driver: `docs/guides/field-encryption.md`.

The client encrypts. The registry keeps the rule, the KEK and the wrapped DEKs; for a shared KEK it also makes and unwraps them.
"""
import base64
import functools
import json
import logging
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from confluent_kafka import __version__ as client_version
from confluent_kafka.schema_registry import Rule, RuleKind, RuleMode, RuleParams, RuleSet, Schema, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.confluent import meta_pb2
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.schema_registry.rule_registry import RuleRegistry
from confluent_kafka.schema_registry.rules.encryption.encrypt_executor import MILLIS_IN_DAY, Clock, FieldEncryptionExecutor
from confluent_kafka.schema_registry.rules.encryption.localkms.local_driver import LocalKmsDriver
from confluent_kafka.serialization import MessageField, SerializationContext, SerializationError
from google.protobuf.descriptor_pb2 import DescriptorProto, FieldDescriptorProto, FileDescriptorProto
from google.protobuf.descriptor_pool import Default
from google.protobuf.message_factory import GetMessageClass
from clients.empty_registry import empty_registry
from serve.checks import Checks
from serve.http_client import Http
from serve.process import Serve, binary
from tink._kms_clients import reset_kms_clients

checks = Checks()
KEKS = "/dek-registry/v1/keks"
SECRET, EMAIL = "only for this test", "ada@example.com"
VALUE = {"id": "order-1", "email": EMAIL}
LATEST = {"auto.register.schemas": False, "use.latest.version": True}
# A proxy's header names the principal, unless the argument is a URL with a key.
SETTINGS = {"REGISTRAR_PROXIES": "127.0.0.1", "REGISTRAR_LOCAL_KMS_SECRET": SECRET, "RUST_LOG": "trace", "REGISTRAR_REQUEST_LOG": "true",
            "REGISTRAR_GRANTS": '{"proxy:admin": ["administrator"]}'}
ADMINISTRATOR = {} if sys.argv[1:] else {"X-Forwarded-User": "admin"}


def protobuf_file():
    fields = [FieldDescriptorProto(name=name, number=number, type="TYPE_STRING", label="LABEL_OPTIONAL") for number, name in enumerate(VALUE, 1)]
    fields[1].options.Extensions[meta_pb2.field_meta].tags.append("PII")
    return FileDescriptorProto(name="order.proto", package="shop", syntax="proto3", dependency=[meta_pb2.DESCRIPTOR.name],
                               message_type=[DescriptorProto(name="Order", field=fields)])


PROTOBUF_FILE = protobuf_file().SerializeToString()
Order = GetMessageClass(Default().AddSerializedFile(PROTOBUF_FILE).message_types_by_name["Order"])
TAGGED = {"type": "string", "confluent:tags": ["PII"]}
TEXTS = {
    "AVRO": json.dumps({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}, {"name": "email", **TAGGED}]}),
    "JSON": json.dumps({"type": "object", "properties": {"id": {"type": "string"}, "email": TAGGED}}),
    "PROTOBUF": base64.b64encode(PROTOBUF_FILE).decode(),
}


class Later(Clock):
    def __init__(self, days):
        self.days = days

    def now(self):
        return super().now() + self.days * MILLIS_IN_DAY


class Topic:
    """A topic whose schema has a rule that encrypts the field `email`. Each write and read has a new client, without a cache."""

    def __init__(self, registry, name, kind, kek, **params):
        self.registry, self.kind, self.context = registry, kind, SerializationContext(name, MessageField.VALUE)
        self.dek = "%s/%s/deks/%s-value" % (KEKS, kek, name)
        params = {"encrypt.kek.name": kek, "encrypt.kms.type": "local-kms", "encrypt.kms.key.id": kek} | {
            "encrypt." + key.replace("_", "."): value for key, value in params.items()}
        rule = Rule("encrypt", None, RuleKind.TRANSFORM, RuleMode.WRITEREAD, "ENCRYPT", ["PII"], RuleParams(params), None, None, None, False)
        registry.client("operator").register_schema(name + "-value", Schema(TEXTS[kind], kind, rule_set=RuleSet(None, [rule])))

    def write(self, role, secret=SECRET, days=0):
        client, more = self.registry.client(role), with_encryption(secret, days) | {"conf": dict(LATEST)}
        if self.kind == "PROTOBUF":
            return ProtobufSerializer(Order, client, **more)(Order(**VALUE), self.context)
        serializer = AvroSerializer(client, None, **more) if self.kind == "AVRO" else JSONSerializer(None, client, **more)
        return serializer(dict(VALUE), self.context)

    def read(self, data, role, secret=SECRET):
        """Returns the value, or `None` if the rule cannot decrypt it."""
        client, more = self.registry.client(role), with_encryption(secret)
        try:
            if self.kind == "PROTOBUF":
                order = ProtobufDeserializer(Order, schema_registry_client=client, **more)(data, self.context)
                return {"id": order.id, "email": order.email}
            if self.kind == "AVRO":
                return AvroDeserializer(client, **more)(data, self.context)
            return JSONDeserializer(None, schema_registry_client=client, **more)(data, self.context)
        except SerializationError:
            return None


def with_encryption(secret, days=0):
    rules = RuleRegistry()
    rules.register_executor(FieldEncryptionExecutor(Later(days)))
    # Tink keeps the first client of a key for the whole process, with its secret.
    reset_kms_clients()
    return {"rule_registry": rules, "rule_conf": {"secret": secret} if secret else {}}


class Registry:
    def __init__(self, server):
        self.url, self.http = re.sub("//.*@", "//", server.url), Http(server.url)
        self.keys = {role: self.post("/x/keys", {"principal": role, "roles": [role]}).json["key"] for role in ("viewer", "developer", "operator")}
        self.in_clear = []

    def client(self, role):
        return SchemaRegistryClient({"url": self.url, "basic.auth.user.info": ":".join(self.keys[role].split("_")[1:])})

    def get(self, path):
        return self.http.get(path, headers=ADMINISTRATOR)

    def post(self, path, body):
        return self.http.post(path, body, headers=ADMINISTRATOR)


def own_key(registry):
    """The clients have the secret, and the server is not asked to use it."""
    for kind in TEXTS:
        topic = Topic(registry, kind.lower(), kind, "own-" + kind)
        data = topic.write("operator")
        checks.true(b"order-1" in data and EMAIL.encode() not in data, kind + ": only the tagged field is encrypted", repr(data))
        checks.equal(topic.read(data, "viewer"), VALUE, kind + ": a viewer with the secret reads it")
        checks.equal([topic.read(data, "operator", secret) for secret in (None, "another")], [None, None],
                     kind + ": without the secret it stays closed, also for an operator")
        checks.equal(topic.read(topic.write("viewer"), "viewer"), VALUE, kind + ": a later producer uses the stored DEK")
        checks.equal(set(registry.get(topic.dek).json), {"kekName", "subject", "version", "algorithm", "encryptedKeyMaterial", "ts"},
                     kind + ": the registry has only the wrapped DEK")


def shared_key(registry):
    """The server makes the DEK. A client needs either the right `readKeyMaterial` or the secret."""
    registry.post(KEKS, {"name": "shared", "kmsType": "local-kms", "kmsKeyId": "shared", "shared": True})
    for kind, algorithm in zip(TEXTS, ("AES128_GCM", "AES256_GCM", "AES256_SIV")):
        topic = Topic(registry, "shared-" + kind.lower(), kind, "shared", dek_algorithm=algorithm)
        data, name = topic.write("operator", secret=None), "shared, %s, %s: " % (kind, algorithm)
        checks.true(EMAIL.encode() not in data, name + "the field is encrypted", repr(data))
        checks.equal([topic.read(data, role, secret=None) for role in ("operator", "developer", "viewer")], [VALUE, None, None],
                     name + "without the secret only an operator reads it")
        checks.equal(topic.read(data, "viewer"), VALUE, name + "the driver unwraps what the server has wrapped")
        before = registry.get(topic.dek + "?algorithm=" + algorithm).json
        after = registry.post(topic.dek + "?rewrap=true", {"algorithm": algorithm}).json
        checks.true(before["encryptedKeyMaterial"] != after["encryptedKeyMaterial"] and topic.read(data, "viewer") == VALUE,
                    name + "a rewrap keeps old records readable")
        registry.in_clear.append(after["keyMaterial"])


def rotation_and_deletes(registry):
    registry.post(KEKS, {"name": "rotated", "kmsType": "local-kms", "kmsKeyId": "rotated"})
    topic = Topic(registry, "rotated", "AVRO", "rotated", dek_expiry_days="1")
    records = [topic.write("developer", days=days) for days in (0, 0, 2)]
    checks.equal(registry.get(topic.dek + "/versions").json, [1, 2], "an expired DEK gets a next version, from a developer")
    registry.http.delete(topic.dek + "/versions/1", headers=ADMINISTRATOR)
    checks.equal([topic.read(data, "viewer") for data in records], [VALUE] * 3, "a soft-deleted version still decrypts")
    registry.http.delete(topic.dek + "/versions/1?permanent=true", headers=ADMINISTRATOR)
    checks.equal([topic.read(data, "viewer") for data in records], [None, None, VALUE], "a permanent delete closes its records")


def after_a_move(registry):
    """A complete backup goes into another server, where the old API keys and the moved DEKs must read the old records."""
    topics = [Topic(registry, "moved-" + kind.lower(), kind, "moved") for kind in TEXTS]
    records = [topic.write("operator") for topic in topics]
    with Serve("--listen", "127.0.0.1:0", "--in-memory", env=SETTINGS) as server:
        keys = [Http(url).post("/x/keys", {"principal": "mover", "roles": ["administrator"]}, headers=ADMINISTRATOR).json["key"]
                for url in (registry.url, server.url)]
        bundle = subprocess.check_output([binary(), "export", "--complete", "--bundle", "-", "--url", registry.url],
                                         env={"REGISTRAR_API_KEY": keys[0]})
        with tempfile.TemporaryDirectory() as work:
            subprocess.run([binary(), "import", "--complete", "--from-bundle", "-", "--url", server.url, "--state", work + "/state"],
                           input=bundle, env={"REGISTRAR_API_KEY": keys[1]}, check=True, stdout=subprocess.DEVNULL)
        checks.equal([key for key in registry.in_clear if key.encode() in bundle], [], "the bundle has no DEK in clear")
        old, registry.url = registry.url, server.url
        checks.equal([topic.read(data, "viewer") for topic, data in zip(topics, records)], [VALUE] * 3,
                     "fields that were encrypted before a move are read after it")
        registry.url = old


def without_shared_keys():
    """The checks for the registry of the argument. A function has no local KMS, so tests/front/keks.py has its shared KEKs."""
    with empty_registry(checks) as server:
        registry = Registry(server)
        checks.run(lambda: own_key(registry), lambda: rotation_and_deletes(registry))


def with_serve():
    with tempfile.TemporaryDirectory() as work, tempfile.TemporaryFile() as log:
        with Serve("--listen", "127.0.0.1:0", "--data", work, env=SETTINGS, log=log) as server:
            registry = Registry(server)
            for step in (own_key, shared_key, rotation_and_deletes, after_a_move):
                checks.run(functools.wraps(step)(functools.partial(step, registry)))
            events = registry.get("/x/audit?limit=1000").body
            checks.equal(server.stop(), 0, "the server stops cleanly")
        log.seek(0)
        kept = log.read() + events + b"".join(path.read_bytes() for path in Path(work).rglob("*") if path.is_file())
    secrets = [SECRET.encode()] + [form for key in registry.in_clear for form in (key.encode(), base64.b64decode(key)[2:])]
    checks.true(b"a DEK is unwrapped" in kept and b"dekRewrapped" in kept and len(secrets) == 7, "log, events and data are read")
    checks.equal([secret for secret in secrets if secret in kept], [], "none of them has the secret or a DEK in clear")


def main():
    print("confluent-kafka[encryption] %s" % client_version)
    # The client logs each key that it cannot unwrap.
    logging.disable(logging.WARNING)
    LocalKmsDriver.register()
    checks.run(without_shared_keys if sys.argv[1:] else with_serve)
    checks.finish("confluent-kafka[encryption]")


if __name__ == "__main__":
    main()
