"""A consumer starts with two URLs while the table behind the first is down: docs/guides/clients.md, "Several URLs".

Both registrars use one table of moto, so replication is not tested. The message comes from no broker.
"""
import subprocess
import uuid

import pytest

from clients.java.jvm import SECONDS
from clients.retries.fetchers import PROGRAMS, is_fetch
from serve.http_client import Http
from serve.paths import ROOT
from serve.ports import reserved_address
from serve.stub import Response, forward

pytestmark = [
    pytest.mark.long,
    pytest.mark.needs("java-client", "java-avro-7.9.5", "java-rules-7.7.0", "node-clients", "go-client", "go-confluent"),
]

ORDER = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}'
TABLE_ERROR = Response({"__type": "com.amazonaws.dynamodb.v20120810#InternalServerError"}, 500, {"Content-Type": "application/x-amz-json-1.0"})
MOVE_ON, STAY = ["Java 7.9.5", "confluent-kafka", "confluent-kafka-go"], ["Java 7.7.0", "Flink"]


@pytest.fixture
def regions(dynamodb, serve, stub):
    """Two fronts that record requests: of a registrar with a dead table and an empty cache, and of a healthy replica."""
    flags = ["--table", f"regions-{uuid.uuid4().hex}", "--endpoint"]
    # The clients' record has the id 1.
    writer = serve(*flags, dynamodb, "--create-table", env={"REGISTRAR_EXACT_CONFLUENT": "true"})
    assert Http(writer.url).post("/subjects/orders-value/versions", {"schema": ORDER}).json["id"] == 1
    table = stub(lambda request: forward(dynamodb, request))
    first = serve(*flags, table.url)
    second = serve(*flags, dynamodb, env={"REGISTRAR_REPLICA": "true"})
    table.answer = lambda _: TABLE_ERROR
    return stub(lambda request: forward(first.url, request)), stub(lambda request: forward(second.url, request))


def consume(client, *urls):
    return subprocess.run([*PROGRAMS[client], ",".join(urls)], capture_output=True, text=True, timeout=SECONDS)


def was_asked(region):
    return any(map(is_fetch, region.requests))


def consume_from_the_first(client, first, second):
    """Java's clients begin at a random URL, and a run that never meets the outage shows nothing."""
    for _ in range(30):
        second.requests.clear()
        ended = consume(client, first.url, second.url)
        if was_asked(first):
            return ended
        assert ended.returncode == 0, ended.stderr
    pytest.fail("the client never asked the first registrar")


@pytest.mark.parametrize("client", MOVE_ON)
def test_a_new_consumer_reads_its_message_through_the_second_region(regions, client):
    first, second = regions
    ended = consume_from_the_first(client, first, second)
    assert ended.returncode == 0, ended.stderr
    assert was_asked(second)


@pytest.mark.parametrize("client", STAY)
def test_an_older_client_moves_on_only_when_the_connection_fails(regions, client):
    first, second = regions
    assert consume_from_the_first(client, first, second).returncode != 0
    assert not was_asked(second)
    # With so many closed ports, a client that begins at a random URL almost surely meets one.
    ended = consume(client, *[f"http://{reserved_address()}"] * 100, second.url)
    assert ended.returncode == 0, ended.stderr


def test_the_manual_names_these_clients():
    section = (ROOT / "docs/guides/clients.md").read_text().replace("`", "").split("## Several URLs\n")[1]
    assert f"| {', '.join(MOVE_ON)} | yes" in section
    assert f"| {', '.join(STAY)} | **no**" in section
