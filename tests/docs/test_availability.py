"""What Confluent's Python client does while its registry is down: docs/operate/availability.md."""
import time

import httpx2
import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from serve.http_client import Http
from serve.process import Serve

ORDERS = SerializationContext("orders", MessageField.VALUE)
BILLS = SerializationContext("bills", MessageField.VALUE)
ANY_PORT = ("--in-memory", "--listen", "127.0.0.1:0")


def client(url):
    return SchemaRegistryClient({"url": url, "max.retries": 0})


def test_clients_go_on_only_with_the_schemas_that_they_have_used():
    with Serve(*ANY_PORT) as server:
        url, producer = server.url, client(server.url)
        write, read = AvroSerializer(producer, '"long"'), AvroDeserializer(client(url))
        order = write(1, ORDERS)
        bill = AvroSerializer(client(url), '"string"')("new", BILLS)
        assert read(order, ORDERS) == 1

    assert read(write(2, ORDERS), ORDERS) == 2

    with pytest.raises(httpx2.ConnectError):
        AvroSerializer(producer, '"int"')(3, ORDERS)
    with pytest.raises(httpx2.ConnectError):
        read(bill, BILLS)
    with pytest.raises(httpx2.ConnectError):
        AvroSerializer(client(url), '"long"')(3, ORDERS)
    with pytest.raises(httpx2.ConnectError):
        AvroDeserializer(client(url))(order, ORDERS)


def test_a_standby_serves_new_consumers_but_takes_no_new_schema_before_the_switch(serve):
    standby = serve()
    with Serve(*ANY_PORT, env={"REGISTRAR_EXPORTER_DESTINATIONS": standby.url}) as main:
        order = AvroSerializer(client(main.url), '"int"')(1, ORDERS)
        exporter = {"name": "standby", "contextType": "NONE", "config": {"schema.registry.url": standby.url}}
        assert Http(main.url).post("/exporters", exporter).status == 200
        deadline = time.monotonic() + 120
        while not Http(standby.url).get("/subjects").json and time.monotonic() < deadline:
            time.sleep(0.1)

    assert AvroDeserializer(client(standby.url))(order, ORDERS) == 1
    assert Http(standby.url).post("/subjects/orders-value/versions", {"schema": '"long"'}).json["error_code"] == 42205
