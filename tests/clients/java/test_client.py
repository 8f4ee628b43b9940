"""Confluent's own Java client and Avro serializer, against an open and a closed registry: `docs/guides/clients.md`."""
import subprocess

import pytest

from clients.java.jvm import ANY_PORT, HERE, Serve, closed_registry, java, output
from serve.process import binary

pytestmark = pytest.mark.needs("java-client", "java-avro-7.9.5")


def passed_checks(*words):
    ended = subprocess.run(java("client", HERE / "Client.java", *words), capture_output=True, text=True, timeout=300)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return sum(line.startswith("ok ") for line in ended.stdout.splitlines())


def test_without_credentials():
    with Serve(*ANY_PORT) as server:
        assert passed_checks(server.url) == 34


def test_with_an_api_key():
    with closed_registry("operator") as (url, user_info):
        assert passed_checks(url, user_info) == 38


def test_the_avro_serializer():
    with closed_registry("operator") as registry:
        assert output(*java("avro-7.9.5", HERE / "AvroSerdes.java", *registry)).splitlines()[-1] == b"16 passed, 0 failed"



def test_why_and_the_stack_trace_name_the_cure_for_java_strings():
    cure, schema = "avro.remove.java.properties=true", b'{"type": "record", "name": "Order", "fields": [{"name": "note", "type": "string"}]}'
    with Serve(*ANY_PORT, env={"REGISTRAR_COMPATIBILITY_ADVICE": "true"}) as server:
        output(binary(), "register", "orders-value", "-", "--type=avro", "--url", server.url, input=schema, env={})
        producer = java("avro-7.9.5", HERE / "Lookup.java", server.url)
        assert cure in subprocess.run(producer, capture_output=True, text=True, timeout=300).stderr
        assert cure.encode() in output(binary(), "why", "orders-value", "--url", server.url, env={})
        assert output(*producer, cure).splitlines()[-1] == b"[0, 0, 0, 0, 1, 2, 97]"
