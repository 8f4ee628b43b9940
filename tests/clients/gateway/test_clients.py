"""The checks of each client, through SAM's own gateway and the real functions. A client gets the URL and a key, and sends its own headers."""
import json
import subprocess
import sys

import certifi
import pytest

from clients.closed.programs import PROGRAMS
from clients.java.jvm import SECONDS, java
from emulator.clients import check_gzip
from serve.http_client import Http
from serve.paths import ROOT, TARGET

CLIENTS = ROOT / "tests/clients"
GO = TARGET / "clients-go-confluent"
# These register a schema, and read it with a new client: tests/clients/closed/run.py.
ATTEMPTS = PROGRAMS | {
    "confluent-kafka-go": [GO, "attempts"],
    "community": [sys.executable, CLIENTS / "closed/attempts.py", "community"],
    "java": java("rules-7.7.0", CLIENTS / "gateway/Attempts.java"),
}


def long(*values):
    return [pytest.param(value, marks=pytest.mark.long) for value in values]


def passed(*command, **options):
    ended = subprocess.run(command, capture_output=True, encoding="utf-8", timeout=SECONDS, **options)
    assert ended.returncode == 0, "\n".join(line[:300] for line in (ended.stdout + ended.stderr).splitlines() if not line.startswith("ok "))
    return ended


def round_trips(client, registry, schemas):
    """Returns, for each subject and schema, the schema that the client has read back, or the status of the refusal."""
    # The programs want a CA certificate, which plain HTTP does not use.
    attempts = [vars(registry) | {"ca": certifi.where(), "subject": subject, "schema": schema} for subject, schema in schemas]
    return passed(*ATTEMPTS[client], input=json.dumps(attempts)).stdout.splitlines()


def record(size, field_type="long"):
    """Returns a schema of at least `size` bytes, as it is stored."""
    fields = [{"name": f"field_{number}", "type": field_type, "doc": "Größe in €. " * 4} for number in range(size // 100)]
    return json.dumps({"type": "record", "name": "Large", "fields": fields}, ensure_ascii=False, separators=(",", ":"))


def test_a_key_is_required_and_each_pair_of_headers_gets_a_readable_response(registry):
    assert Http(registry.url).get("/subjects").status == 401
    check_gzip(registry.url_with_key, {})


@pytest.mark.parametrize("client", ["confluent-kafka-go", "confluent-kafka", *long("community", "confluentinc", "kafkajs", "go", "java", "rust", "curl")])
def test_schemas_of_5_and_100_kb_and_a_long_refusal_arrive(registry, client):
    schemas = [("medium", record(5_000)), ("large", record(100_000))]
    *read, refusal = round_trips(client, registry, [*schemas, ("medium", record(5_000, "string"))])

    assert refusal == "409"
    assert [json.loads(text) for text in read] == [json.loads(text) for _, text in schemas]


def test_the_checks_of_confluent_kafka_go(registry):
    assert passed(GO, registry.url_with_key).stderr == "32 passed, 0 failed\n"


def test_confluent_kafka_go_registers_and_reads_real_schemas(shared, registry):
    schemas = [(file.stem, file.read_text()) for file in sorted((shared / "real/datagen").glob("*.avro"))]
    read = round_trips("confluent-kafka-go", registry, schemas)

    stored = {subject: Http(registry.url_with_key).get(f"/subjects/{subject}/versions/1").json["schema"] for subject, _ in schemas}
    wrong = {subject: text[:100] for subject, text in zip(stored, read, strict=True) if text != stored[subject]}
    assert (len(stored), len(wrong)) == (38, 0), wrong


@pytest.mark.parametrize("script", ["confluent", "protobuf", "json_schema", "rules", "encryption", *long("messages", "community")])
def test_the_checks_of_python(registry, script):
    passed(sys.executable, CLIENTS / f"python/{script}.py", registry.url_with_key)


@pytest.mark.long
@pytest.mark.parametrize("script", ["kafkajs", "confluentinc", "rules"])
def test_the_checks_of_node(registry, script):
    passed("node", CLIENTS / f"node/{script}.js", registry.url_with_key)


@pytest.mark.long
@pytest.mark.parametrize(("jars", "source"), [("client", "Client"), ("avro-7.9.5", "AvroSerdes"), ("rules-7.7.0", "AvroSerdes")])
def test_the_checks_of_java(registry, jars, source):
    passed(*java(jars, CLIENTS / f"java/{source}.java", registry.url, registry.user_info, heap="512m"))


@pytest.mark.long
def test_the_checks_of_rust(registry):
    passed(TARGET / "clients-rust/debug/registrar-client-tests", registry.url_with_key)
