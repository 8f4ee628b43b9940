"""Fetches schema 1, with which Confluent's client reads a message: `fetch.py confluent|community URL [SETTING=NUMBER]`."""
import sys

client, url, *settings = sys.argv[1:]
if client == "confluent":
    from confluent_kafka.schema_registry import SchemaRegistryClient
    from confluent_kafka.schema_registry.avro import AvroDeserializer
    from confluent_kafka.serialization import SerializationContext
    numbers = {name: int(value) for name, value in (setting.split("=") for setting in settings)}
    deserializer = AvroDeserializer(SchemaRegistryClient({"url": url, **numbers}))
    assert deserializer(bytes([0, 0, 0, 0, 1, 2]), SerializationContext("orders", "value")) == {"id": 1}
else:
    from schema_registry.client import SchemaRegistryClient
    assert SchemaRegistryClient(url).get_by_id(1)
