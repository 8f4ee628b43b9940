"""Confluent's Java serializers with rules and field encryption, and for Protobuf. The latter's client is an old one."""
import json
import subprocess

import pytest

from clients.java.jvm import ANY_PORT, HERE, SECONDS, Serve, closed_registry, java, output
from serve.process import binary

pytestmark = [pytest.mark.long, pytest.mark.needs("java-rules-7.7.0", "java-protobuf-5.5.3")]


@pytest.mark.parametrize("old_clients", ["false", "true"])
def test_avro_with_rules_and_field_encryption(old_clients):
    with closed_registry("operator", REGISTRAR_OLD_CLIENTS=old_clients) as registry:
        assert output(*java("rules-7.7.0", HERE / "AvroSerdes.java", *registry, heap="512m")).splitlines()[-1] == b"20 passed, 0 failed"


def test_an_old_client_fails_by_default():
    with Serve(*ANY_PORT) as server:
        ended = subprocess.run(java("protobuf-5.5.3", HERE / "ProtobufSerdes.java", server.url), capture_output=True, text=True, timeout=SECONDS)
    assert ended.returncode != 0 and "UnrecognizedPropertyException" in ended.stderr


def test_protobuf_with_the_setting_for_old_clients():
    with Serve(*ANY_PORT, env={"REGISTRAR_OLD_CLIENTS": "true"}) as server:
        messages = output(*java("protobuf-5.5.3", HERE / "ProtobufSerdes.java", server.url))
        decoded = output(binary(), "decode", "--url", server.url, "--format", "hex", input=messages, env={})
    order = {"total": {"cents": "5"}, "counts": {"a": 1}, "box": 7}
    assert [json.loads(line) for line in decoded.splitlines()] == [
        order, order, {"why": "late"}, {"sku": "x"}, {"note": "rush"}, {"note": "rush"},
        {"name": "a", "methods": [{"name": "m"}]}, {"name": "f"}, {"k": True}]
