"""What each client does when the gateway refuses one fetch. The expected results are the table in docs/guides/clients.md."""
import re
import subprocess

import pytest

from clients.java.jvm import ANY_PORT, SECONDS
from clients.retries.fetchers import PROGRAMS, is_fetch
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve
from serve.stub import Response, Stub, forward

pytestmark = [
    pytest.mark.long,
    pytest.mark.needs("java-client", "java-avro-7.9.5", "java-rules-7.7.0", "node-clients", "go-client", "go-confluent"),
]

REFUSALS = {429: "Too Many Requests", 502: "The function failed or is throttled"}
# What a user will search the troubleshooting page for.
TEXTS = {("Java 7.7.0", 429): "InvalidConfigurationException", ("Java 7.7.0", 502): "SerializationException",
         ("Flink", 429): "Could not find schema with id", ("Flink", 502): "Could not find schema with id"}


def documented():
    """Returns the statuses that are retried and the setting, by client."""
    section = (ROOT / "docs/guides/clients.md").read_text().split("## Which clients retry\n")[1].split("\n## ")[0]
    _, *rows = re.findall(r"^\| (.*?) \| (.*?) \|(.*)\|$", section.replace("`", ""), re.M)
    return {client: (statuses, setting.strip()) for clients, statuses, setting in rows for client in clients.split(", ")}


@pytest.fixture(scope="module")
def registry():
    with Serve(*ANY_PORT) as server:
        schema = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}'
        assert Http(server.url).post("/subjects/orders-value/versions", {"schema": schema}).json["id"] == 1
        yield server.url


def fetch(registry, client, status, *settings):
    """The first fetch gets the gateway's refusal, if there is a status. Some deserializers ask for the topic's association before it."""
    refusals = [Response({"error_code": status, "message": REFUSALS[status]}, status, {"Content-Type": "application/json"})] if status else []
    with Stub(lambda request: refusals.pop() if refusals and is_fetch(request) else forward(registry, request)) as gateway:
        ended = subprocess.run([*PROGRAMS[client], gateway.url, *settings], capture_output=True, text=True, timeout=SECONDS)
    assert any(map(is_fetch, gateway.requests)), ended.stderr
    return ended


def test_the_table_has_exactly_these_clients():
    assert documented().keys() == PROGRAMS.keys()


@pytest.mark.parametrize("client", PROGRAMS)
def test_a_client_retries_as_documented(registry, client):
    retried, setting = documented()[client]
    for status in REFUSALS:
        ended = fetch(registry, client, status)
        assert (ended.returncode == 0) == (str(status) in retried), f"{status}: {ended.stderr}"
        if text := TEXTS.get((client, status)):
            assert text in ended.stderr
            assert text in (ROOT / "docs/guides/troubleshooting.md").read_text()
    if setting:
        assert fetch(registry, client, 502, f"{setting}=0").returncode != 0
    else:
        assert fetch(registry, client, None).returncode == 0
