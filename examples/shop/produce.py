"""Serializes one order with schemas/order.avsc. Prints the message as a line of hex digits, or sends it to Kafka."""
import argparse
import json
import os
import sys
from decimal import Decimal
from pathlib import Path

from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.serialization import MessageField, SerializationContext

TOPIC = "orders"
SCHEMA_FILE = Path(__file__).parent / "schemas" / "order.avsc"


def serialize(order: dict[str, object], auto_register: bool) -> bytes | None:
    settings = {"url": os.environ.get("SCHEMA_REGISTRY_URL", "http://127.0.0.1:8081")}
    if "REGISTRY_USER_INFO" in os.environ:
        settings["basic.auth.user.info"] = os.environ["REGISTRY_USER_INFO"]

    # The serializer asks the registry for the id of the schema, and writes that id in front of the data.
    serializer = AvroSerializer(SchemaRegistryClient(settings), SCHEMA_FILE.read_text(), conf={"auto.register.schemas": auto_register})
    return serializer(order, SerializationContext(TOPIC, MessageField.VALUE))


def send(message: bytes, broker: str) -> None:
    errors = []
    producer = Producer({"bootstrap.servers": broker, "message.timeout.ms": 10_000})
    producer.produce(TOPIC, message, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if errors[0] is not None:
        sys.exit(f"Kafka did not take the order: {errors[0]}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("order", help='the order as JSON, such as {"id": 1, "email": "ann@example.com", "total": 12.50}')
    parser.add_argument("--broker", metavar="HOST:PORT", help="send the message to the topic orders of this Kafka cluster")
    parser.add_argument("--no-auto-register", action="store_true", help="only look the schema up, and fail if it is not registered")
    arguments = parser.parse_args()

    try:
        message = serialize(json.loads(arguments.order, parse_float=Decimal), auto_register=not arguments.no_auto_register)
    except SchemaRegistryError as error:
        sys.exit(f"The registry refused the schema: {error}")

    if message is None:
        sys.exit("The order must be a JSON object.")
    if arguments.broker:
        send(message, arguments.broker)
    else:
        print(message.hex())


if __name__ == "__main__":
    main()
