"""Applications with Confluent's serializers, each built from one version of the schema Paid.

Each writes "the NAME" into its field NAME. Every call makes a new serializer with an empty cache, as a restart does. `read` uses the
record's schema, or with `as_own` the application's. Settings are given as registrar prints them.
"""
import contextlib
import functools
import json
import os
import subprocess
from pathlib import Path

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, topic_record_subject_name_strategy
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.schema_registry.rule_registry import RuleRegistry
from confluent_kafka.schema_registry.rules.encryption.encrypt_executor import FieldEncryptionExecutor
from confluent_kafka.schema_registry.rules.encryption.localkms.local_driver import LocalKmsDriver
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.descriptor_pb2 import FileDescriptorSet
from google.protobuf.json_format import MessageToDict
from google.protobuf.message_factory import GetMessages

from clients.java.jvm import JARS, java
from support.schema_trees import protoc

HERE = Path(__file__).resolve().parent
TOPIC = SerializationContext("payments", MessageField.VALUE)
TOPIC_RECORD = {"value.subject.name.strategy": "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"}
KMS_SECRET = "only for this test"
JAVA_EXECUTOR = {"rule.executors": "hide", "rule.executors.hide.param.secret": KMS_SECRET,
                 "rule.executors.hide.class": "io.confluent.kafka.schemaregistry.encryption.FieldEncryptionExecutor"}
LocalKmsDriver.register()


class ClientError(Exception):
    """The client has failed loudly."""


def values_of(names):
    return {name: f"the {name}" for name in names}


def avro_values(text):
    return values_of(field["name"] for field in json.loads(text)["fields"])


def called(serde, argument):
    try:
        return serde(argument, TOPIC)
    except Exception as error:
        raise ClientError(f"{type(error).__name__}: {error}") from error


def python_options(url, settings):
    conf = {name: json.loads(value) for name, value in settings.items() if name not in TOPIC_RECORD}
    if TOPIC_RECORD.items() <= settings.items():
        conf["subject.name.strategy"] = topic_record_subject_name_strategy

    rules = RuleRegistry()
    rules.register_executor(FieldEncryptionExecutor())
    return {"schema_registry_client": SchemaRegistryClient({"url": url}), "conf": conf, "rule_registry": rules,
            "rule_conf": {"secret": KMS_SECRET}}


class PythonAvro:
    def __init__(self, folder):
        self.text = (folder / "paid.avsc").read_text()
        self.values = avro_values(self.text)

    def write(self, url, settings):
        return called(AvroSerializer(schema_str=self.text, **python_options(url, settings)), dict(self.values))

    def read(self, url, record, as_own=False):
        return called(AvroDeserializer(schema_str=self.text if as_own else None, **python_options(url, {})), record)


class PythonJson:
    def __init__(self, folder, references=()):
        self.schema = Schema((folder / "paid.json").read_text(), "JSON", [SchemaReference(**one) for one in references])
        self.values = values_of(json.loads(self.schema.schema_str)["properties"])

    def write(self, url, settings):
        return called(JSONSerializer(self.schema, **python_options(url, settings)), dict(self.values))

    def read(self, url, record, as_own=False):
        return called(JSONDeserializer(self.schema if as_own else None, **python_options(url, {})), record)


class PythonProtobuf:
    """Its deserializer always reads into its own class."""

    def __init__(self, folder):
        protoc(folder, "--include_imports", "--descriptor_set_out=descriptors")
        files = FileDescriptorSet.FromString((folder / "descriptors").read_bytes()).file
        # Two versions of a generated module cannot share a process. Such a module has this descriptor without the JSON names.
        for field in (field for file in files for message in file.message_type for field in message.field):
            field.ClearField("json_name")

        self.message = GetMessages(files)["firm.Paid"]
        self.values = values_of(field.name for field in self.message.DESCRIPTOR.fields if not field.message_type)

    def write(self, url, settings):
        return called(ProtobufSerializer(self.message, **python_options(url, settings)), self.message(**self.values))

    def read(self, url, record, as_own=False):
        return MessageToDict(called(ProtobufDeserializer(self.message, **python_options(url, {})), record))


def ask(process, *words):
    print(*words, sep="\t", file=process.stdin, flush=True)
    line = process.stdout.readline()
    assert line, f"{process.args} has ended"
    return line.strip()


class JavaAvro:
    def __init__(self, process, text, executor):
        self.process = process
        self.values = avro_values(text)
        self.executor = executor

    def call(self, action, record, url, settings):
        settings = {"schema.registry.url": url} | self.executor | settings
        line = ask(self.process, action, record.hex(), *(f"{name}={value}" for name, value in settings.items()))
        if line.startswith("failed"):
            raise ClientError(line)
        return line

    def write(self, url, settings):
        return bytes.fromhex(self.call("write", b"", url, settings))

    def read(self, url, record, as_own=False):
        return json.loads(self.call("read", record, url, {"specific.avro.reader": as_own}))


class JavaBuilds(contextlib.ExitStack):
    """Each version of the class is built once, and has a JVM of its own, which ends with its stdin."""

    def __init__(self, folder):
        super().__init__()
        self.folder = folder
        self.built = {}

    def start(self, command):
        return self.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))

    @functools.cached_property
    def builder(self):
        return self.start(java("generator", HERE / "Build.java", HERE / "Application.java", heap="512m"))

    def build(self, folder, strings="CharSequence", encrypts=False):
        key = ((folder / "paid.avsc").read_text(), strings, encrypts)
        if key not in self.built:
            self.built[key] = self.build_anew(*key)
        return self.built[key]

    def build_anew(self, text, strings, encrypts):
        classes = self.folder / str(len(self.built))
        classes.mkdir()
        (classes / "paid.avsc").write_text(text)

        # Only the older jar has the executor for encryption.
        jars = "rules-7.7.0" if encrypts else "avro-7.9.5"
        (jar,) = (JARS / jars).glob("*.jar")
        assert ask(self.builder, classes, strings, jar) == "0"

        process = self.start(java(jars, "-cp", f"{classes}{os.pathsep}{jar}", "Application"))
        return JavaAvro(process, text, JAVA_EXECUTOR if encrypts else {})
