"""Push, produce, evolve, push and consume, with Confluent's serializers. Select a language with `-k`.

A client runs in the folder of the schemas as `FORMAT URL STEP`. The steps `register` and `lookup` print a message in hex, with
auto-registration on and off. Any other step is such a message, which the client reads and prints.
"""
import json
import os
import re
import sys
from pathlib import Path

import pytest

from clients.java.jvm import ANY_PORT, TARGET, Http, Serve, java, output
from serve.process import binary
from support.schema_trees import protoc, record, write

HERE = Path(__file__).resolve().parent
LINE = """syntax = "proto3";
package shop;
import "shop/money.proto";
import "google/protobuf/timestamp.proto";
option java_package = "com.example";
option go_package = "example.com/shop";
enum Size { SMALL = 0; LARGE = 1; }
// One line of an order.
message Line {
  Money unit_price = 2;
  string Sku = 1;
  map<string, Size> sizes = 3;
  oneof to { string mail = 5; int32 box = 4; }
  google.protobuf.Timestamp at = 6 [deprecated = true];
  reserved 9, 7;
}
"""
MONEY = 'syntax = "proto3"; package shop; message Money { string currency = 2; int64 cents = 1; }'
# Go derives the schema from its struct, in this shape.
DOCUMENT = {"$ref": "#/$defs/Line", "$schema": "https://json-schema.org/draft/2020-12/schema", "$defs": {"Line": {
    "type": "object", "required": ["Sku"], "additionalProperties": False, "properties": {"Sku": {"type": "string"}}}}}
# The same, as Go exports it. Only this order of the members is found by a lookup.
EXPORTED = {"$schema": DOCUMENT["$schema"], "$ref": "#/$defs/Line", "$defs": {"Line": {
    "properties": {"Sku": {"type": "string"}}, "additionalProperties": False, "type": "object", "required": ["Sku"]}}}
FILES = {"avro": {"line.avsc": json.dumps(record("Line", Sku="string"))}, "json": {"line.json": json.dumps(DOCUMENT)},
         "protobuf": {"shop/line.proto": LINE, "shop/money.proto": MONEY}}
EDITS = {"avro": ("}]", '}, {"name": "note", "type": "int", "default": 0}]'),
         "json": ('"properties": {', '"properties": {"note": {"type": "integer"}, '), "protobuf": ("oneof", "int32 note = 8; oneof")}
CLIENTS = {
    **{f"python-{name}": [sys.executable, "-m", "clients.git_loop.client"] for name in FILES},
    **{f"golang-{name}": [TARGET / "clients-go-confluent", "loop"] for name in FILES},
    # Maven Central has no serializer of Confluent's for JSON Schema.
    "java-avro": java("rules-7.7.0", HERE / "AvroLoop.java"),
    "java-protobuf": java("protobuf-5.5.3", HERE / "ProtobufLoop.java"),
}
JAVA_AND_GO = [pytest.mark.long, pytest.mark.needs("java-rules-7.7.0", "java-protobuf-5.5.3", "go-confluent")]


@pytest.mark.parametrize("step", ["register", "lookup"])
@pytest.mark.parametrize("name", [pytest.param(name, marks=[] if name.startswith("python-") else JAVA_AND_GO) for name in CLIENTS])
def test_a_producer_does_not_block_a_push(tmp_path, name, step):
    language = name.split("-")[1]
    file, text = next(iter(FILES[language].items()))
    if (name, step) == ("golang-json", "lookup"):
        text = json.dumps(EXPORTED)
    if name == "java-protobuf":
        # Release 5.5 widens reserved ranges and drops options, which is more than a spelling. It also wants a subject for a well-known file.
        text = re.sub(r".*(reserved|go_package|google).*\n", "", text)
    write(tmp_path, {**FILES[language], file: text, "registrar.toml": 'roots = ["."]\n[[subjects]]\nfiles = "line.*"\ntopic = "lines"'})
    if language == "protobuf":
        protoc(tmp_path, "--include_imports", "--descriptor_set_out=descriptors", "--python_out=.")
    with Serve(*ANY_PORT, env={"REGISTRAR_OLD_CLIENTS": json.dumps(name == "java-protobuf")}) as server:

        def registrar(*words):
            return output(os.path.abspath(binary()), *words, "--url", server.url, cwd=tmp_path, env={}).decode()

        def client(word):
            return output(*CLIENTS[name], language, server.url, word, cwd=tmp_path).decode().strip()

        registrar("push")
        message = client(step)
        assert "changes: 0," in registrar("push")
        registrar("diff", "subject:lines-value", file, "--exit-code")
        registrar("check", file, "--subject", "lines-value")
        write(tmp_path, {file: text.replace(*EDITS[language])})
        assert "changes: 1," in registrar("push")
        assert "note" in Http(server.url).get("/subjects/lines-value/versions/latest").json["schema"]
        assert "kettle" in client(message)
