"""The programs that fetch one schema with each client."""
import sys
from pathlib import Path

from clients.java.jvm import java
from serve.paths import TARGET

HERE = Path(__file__).resolve().parent
PYTHON, NODE = [sys.executable, HERE / "fetch.py"], ["node", HERE.parent / "node/fetch.mjs"]
# Each takes a URL and a setting, and fails unless it gets schema 1.
PROGRAMS = {
    "Java 7.9.5": java("avro-7.9.5", HERE / "Fetch.java"),
    "Java 7.7.0": java("rules-7.7.0", HERE / "Fetch.java"),
    "Flink": java("client", HERE / "FlinkFetch.java"),
    "confluent-kafka": [*PYTHON, "confluent"],
    "python-schema-registry-client": [*PYTHON, "community"],
    "@confluentinc/schemaregistry": [*NODE, "confluentinc"],
    "KafkaJS": [*NODE, "kafkajs"],
    "confluent-kafka-go": [TARGET / "clients-go-confluent", "fetch"],
    "franz-go": [TARGET / "clients-go-fetch"],
}


def is_fetch(request):
    return request.path.startswith("/schemas/ids/1")
