#!/usr/bin/env python3
"""Compares the processor time of `registrar encode` and `decode` (REGISTRAR_BIN) with a loop over each format's Python library.

Both sides read lines of hex or JSON from a file and write the other to a file; their outputs must agree. A target that is not met
does not fail the run. Much system time means that messages map memory or are written one by one.
"""
import argparse
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from serve.http_client import Http
from serve.process import Serve, binary, clean_env

FIELDS = {"id": "int", "customer": "string", "total": "double", "paid": "boolean"}
AVRO = {"type": "record", "name": "Order", "fields": [{"name": name, "type": of} for name, of in FIELDS.items()]}
PROTOBUF = 'syntax = "proto3"; message Order { int32 id = 1; string customer = 2; double total = 3; bool paid = 4; }'
JSON_TYPES = {"id": "integer", "customer": "string", "total": "number", "paid": "boolean"}
JSON = {"type": "object", "properties": {name: {"type": of} for name, of in JSON_TYPES.items()}, "required": list(FIELDS)}
# The text of each schema, and the most time that registrar may take, as a part of Python's.
FORMATS = {"AVRO": (json.dumps(AVRO), 0.2), "PROTOBUF": (PROTOBUF, 1.0), "JSON": (json.dumps(JSON), 1.0)}

Codec = tuple[Callable[[Any], bytes], Callable[[bytes], Any]]


def avro() -> Codec:
    import io

    import fastavro

    schema = fastavro.parse_schema(AVRO)

    def encode(value: Any) -> bytes:
        out = io.BytesIO()
        fastavro.schemaless_writer(out, schema, value)
        return out.getvalue()

    return encode, lambda payload: fastavro.schemaless_reader(io.BytesIO(payload), schema, None)


def protobuf() -> Codec:
    from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

    file = descriptor_pb2.FileDescriptorProto(name="order.proto", syntax="proto3")
    message = file.message_type.add(name="Order")
    for number, (name, of) in enumerate(zip(FIELDS, ["INT32", "STRING", "DOUBLE", "BOOL"], strict=True), 1):
        message.field.add(name=name, number=number, type=f"TYPE_{of}")
    order = message_factory.GetMessageClass(descriptor_pool.Default().AddSerializedFile(file.SerializeToString()).message_types_by_name["Order"])
    return (lambda value: b"\0" + json_format.ParseDict(value, order()).SerializeToString(),
            lambda payload: json_format.MessageToDict(order.FromString(payload[1:])))


def json_schema() -> Codec:
    import jsonschema

    validator = jsonschema.Draft7Validator(JSON)

    def checked(value: Any) -> Any:
        validator.validate(value)
        return value

    return lambda value: json.dumps(checked(value), separators=(",", ":")).encode(), lambda payload: checked(json.loads(payload))


def loop(language: str, verb: str, schema_id: int) -> None:
    encode, decode = {"AVRO": avro, "PROTOBUF": protobuf, "JSON": json_schema}[language]()
    prefix = f"00{schema_id:08x}"
    for line in sys.stdin:
        print(prefix + encode(json.loads(line)).hex() if verb == "encode" else json.dumps(decode(bytes.fromhex(line)[5:])))


def measured(command: list[str], source: Path, target: Path) -> tuple[float, float]:
    """Returns the processor time of the fastest of three runs, and the part of it that is system time."""
    runs = []
    for _ in range(3):
        with source.open() as stdin, target.open("w") as stdout:
            process = subprocess.Popen(command, stdin=stdin, stdout=stdout, env=clean_env({"PYTHONUNBUFFERED": ""}))
            _, status, used = os.wait4(process.pid, 0)
        if status:
            sys.exit(f"{' '.join(command)} has failed")
        runs.append((used.ru_utime + used.ru_stime, used.ru_stime))
    return min(runs)


def compare(url: str, language: str, folder: Path) -> None:
    schema, target = FORMATS[language]
    schema_id = str(Http(url).post(f"/subjects/{language}/versions", {"schema": schema, "schemaType": language}).json["id"])
    source = folder / "values"
    for verb, flags in ("encode", ["--id", schema_id]), ("decode", []):
        outputs = folder / verb, folder / "python"
        ours, system = measured([binary(), verb, "--url", url, *flags], source, outputs[0])
        theirs, _ = measured([sys.executable, __file__, "--loop", language, verb, schema_id], source, outputs[1])
        if len({path.read_text().replace(" ", "") for path in outputs}) != 1:
            sys.exit(f"{language}, {verb}: the outputs differ")
        verdict = "met" if ours <= target * theirs else "missed"
        print(f"| {language} | {verb} | {ours:.2f} | {system:.2f} | {theirs:.2f} | {ours / theirs:.2f} | {target}, {verdict} |", flush=True)
        source = outputs[0]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, default=300_000)
    parser.add_argument("--loop", nargs=3, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.loop:
        loop(arguments.loop[0], arguments.loop[1], int(arguments.loop[2]))
        return
    print("| Format | Command | registrar, s | of which system | Python, s | Ratio | Target |\n|---|---|---:|---:|---:|---:|---|")
    with tempfile.TemporaryDirectory() as folder, Serve("--listen", "127.0.0.1:0", "--in-memory") as server:
        values = ({"id": n, "customer": f"customer-{n % 1000}", "total": n % 5000 + 0.99, "paid": True} for n in range(1, arguments.records + 1))
        Path(folder, "values").write_text("".join(json.dumps(value) + "\n" for value in values))
        for language in FORMATS:
            compare(server.url, language, Path(folder))


if __name__ == "__main__":
    main()
