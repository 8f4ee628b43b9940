"""Prints orders, as a consumer that is built with schemas/order.avsc sees them. Reads lines of hex digits from stdin, or reads Kafka."""
import argparse
import json
import os
import sys
from collections.abc import Iterator
from pathlib import Path

from confluent_kafka import Consumer, KafkaError
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext

TOPIC = "orders"
SCHEMA_FILE = Path(__file__).parent / "schemas" / "order.avsc"
TIMEOUT_SECONDS = 30


def messages_in_topic(broker: str) -> Iterator[bytes | None]:
    """Reads the topic from its beginning to its present end. It commits no offsets, so each run sees all orders."""
    consumer = Consumer({"bootstrap.servers": broker, "group.id": "shop", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False, "enable.partition.eof": True})
    consumer.subscribe([TOPIC])
    finished: set[int | None] = set()
    try:
        while not finished or len(finished) < len(consumer.assignment()):
            record = consumer.poll(TIMEOUT_SECONDS)
            if record is None:
                sys.exit(f"Kafka at {broker} did not respond within {TIMEOUT_SECONDS} seconds.")
            error = record.error()
            if error is None:
                yield record.value()
            elif error.code() == KafkaError._PARTITION_EOF:
                finished.add(record.partition())
            else:
                sys.exit(f"Kafka did not deliver the orders: {error}")
    finally:
        consumer.close()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--broker", metavar="HOST:PORT", help="read the topic orders of this Kafka cluster")
    arguments = parser.parse_args()

    settings = {"url": os.environ.get("SCHEMA_REGISTRY_URL", "http://127.0.0.1:8081")}
    if "REGISTRY_USER_INFO" in os.environ:
        settings["basic.auth.user.info"] = os.environ["REGISTRY_USER_INFO"]

    # The deserializer fetches the producer's schema by the id in each message, and converts the data to the schema of this consumer.
    deserializer = AvroDeserializer(SchemaRegistryClient(settings), SCHEMA_FILE.read_text())
    messages = messages_in_topic(arguments.broker) if arguments.broker else map(bytes.fromhex, sys.stdin)
    for message in messages:
        order = deserializer(message, SerializationContext(TOPIC, MessageField.VALUE))
        print(json.dumps(order, default=str))


if __name__ == "__main__":
    main()
