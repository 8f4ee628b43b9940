"""The Python client of test_loop.py. It runs as a module, so it finds the generated classes in its working directory."""
import importlib
import sys
from pathlib import Path
from typing import Any

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.serialization import MessageField, SerializationContext


def serdes(language: str, client: SchemaRegistryClient, settings: dict[str, bool]) -> tuple[Any, Any, Any]:
    """Returns a record, a serializer and a deserializer. Each format takes long to import."""
    record = {"Sku": "kettle"}
    module = importlib.import_module("confluent_kafka.schema_registry." + language.replace("json", "json_schema"))
    if language == "avro":
        return record, module.AvroSerializer(client, Path("line.avsc").read_text(), conf=settings), module.AvroDeserializer(client)
    if language == "json":
        reader = module.JSONDeserializer(None, schema_registry_client=client)
        return record, module.JSONSerializer(Path("line.json").read_text(), client, conf=settings), reader
    line = importlib.import_module("shop.line_pb2").Line
    return line(**record), module.ProtobufSerializer(line, client, settings), module.ProtobufDeserializer(line, {}, client)


def main(language: str, url: str, step: str) -> None:
    settings = {"auto.register.schemas": False, "normalize.schemas": language == "protobuf"} if step == "lookup" else {}
    record, write, read = serdes(language, SchemaRegistryClient({"url": url}), settings)
    context = SerializationContext("lines", MessageField.VALUE)
    print(write(record, context).hex() if step in ("register", "lookup") else read(bytes.fromhex(step), context))


if __name__ == "__main__":
    main(*sys.argv[1:])
