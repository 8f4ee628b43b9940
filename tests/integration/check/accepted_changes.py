#!/usr/bin/env python3
"""Holds the changes that the registry accepts against independent libraries.

    REGISTRAR_BIN=PROGRAM tests/.venv/bin/python accepted_changes.py [--seed N] [--pairs N] [--every N] [--only TEXT] [--keep FOLDER]

Each edit is made in a schema of our own or a real one. An accepted change is harmful if a valid record of the first version fails
or has another value under the last version; under FORWARD the two swap roles. It is harmless if the edit is meant to be safe and
no generated record contradicts that. The remaining changes are unproven and do not count.

The columns `check` to `REST` count warnings or findings about the last step, and `preset` counts refusals by evolution-lint. `misled`
counts harmful changes for which `check` recommends an order of upgrades that meets the harm. The exit status is 0 if `shortfalls`
finds nothing, such as a harmful change that `check` neither refuses nor calls undecided.
"""
import argparse
import collections
import contextlib
import copy
import io
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol, TypeVar

import fastavro
import jsonschema
import referencing
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf.message import DecodeError
from grpc_tools import protoc

from serve.http_client import Http
from serve.paths import SHARED
from serve.process import Serve, binary
from support.made_up import MADE_UP_AWS

REAL = SHARED / "real"
MAX_BYTES = 16_000
RECORDS = 80
NAMES = ["surcharge", "handover", "deposit", "clearance", "allowance", "turnaround"]
CHANNELS = ["check", "lint", "push", "register", "REST", "preset"]

T = TypeVar("T")
Files = dict[str, str]  # The texts of one version by path. Imports come first, and the subject's own file is the last.
Steps = Iterator[None]  # An edit changes a draft in place, and yields whenever the draft is a version.


class Unfit(Exception):
    """The schema has no place for the edit."""


class Draft(Protocol):
    def files(self) -> Files: ...

    def harm(self, writer: Path, reader: Path) -> str | None: ...


@dataclass(frozen=True)
class Kind:
    name: str
    edit: Callable[[Any], Steps]
    is_safe: bool = False
    is_reversible: bool = True  # Whether people also make the opposite edit, which is then tried under FORWARD.


def one(dice: random.Random, candidates: Iterable[T]) -> T:
    if not (found := list(candidates)):
        raise Unfit
    return dice.choice(found)


def objects(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict):
        yield value
    for child in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from objects(child)


def without(key: str, schema: Any) -> Any:
    return json.loads(json.dumps(schema), object_hook=lambda node: {name: part for name, part in node.items() if name != key})


def is_same(written: Any, read: Any) -> bool:
    """A text equals its UTF-8 bytes, and Python compares numbers of different types exactly."""
    left, right = (value.encode() if isinstance(value, str) else value for value in (written, read))
    return bool(left == right)


def first(found: Iterable[str | None]) -> str | None:
    return next(filter(None, found), None)


# Avro

OWN_AVRO = {"type": "record", "name": "Shipment", "namespace": "depot", "fields": [
    {"name": "id", "type": "long"}, {"name": "label", "type": "bytes"}, {"name": "note", "type": ["null", "string"], "default": None},
    {"name": "parcels", "type": {"type": "array", "items": {"type": "record", "name": "Parcel", "fields": [
        {"name": "grams", "type": "int"}, {"name": "code", "type": "string"}]}}},
    {"name": "sender", "default": None, "type": ["null", {"type": "record", "name": "Sender", "fields": [
        {"name": "city", "type": "string"}, {"name": "rating", "type": "float"}]}]}]}
AVRO_VALUES: dict[str, list[Any]] = {
    "null": [None], "boolean": [True, False], "int": [7, -3, 2**31 - 1], "long": [7, -3, 2**53 + 1], "float": [1.5, -0.25],
    "double": [0.1, 2.5], "string": ["A-17", "grün"], "bytes": [b"ok", b"\xff\x00"], "date": [20_000], "time-millis": [45_000_000],
    "time-micros": [45_000_000_000], "timestamp-millis": [1_750_000_000_123], "timestamp-micros": [1_750_000_000_123_456],
    "uuid": ["5b1f0c52-7a3e-4d19-9c60-2f8e4a7d1b03"]}


def avro_write(schema: Any, value: Any) -> io.BytesIO:
    stream = io.BytesIO()
    fastavro.schemaless_writer(stream, schema, value)
    return io.BytesIO(stream.getvalue())


class AvroDraft:
    def __init__(self, schema: Any, dice: random.Random) -> None:
        self.schema, self.dice = copy.deepcopy(schema), dice
        self.fields = one(dice, (node for node in objects(self.schema) if node.get("type") == "record"))["fields"]
        self.name, self.new_name = dice.sample(NAMES, 2)

    def files(self) -> Files:
        return {"main.avsc": json.dumps(self.schema, indent=1)}

    def value(self, schema: Any, named: dict[str, Any], depth: int) -> Any:
        """Returns a value as it is on the wire, without its logical type."""
        if isinstance(schema, list):
            return self.value(self.dice.choice(schema), named, depth)
        node = named.get(schema, {"type": schema}) if isinstance(schema, str) else schema
        match node["type"]:
            case "record":
                return {field["name"]: self.value(field["type"], named, depth + 1) for field in node["fields"]}
            case "array":
                return [self.value(node["items"], named, depth)] if depth < 4 else []
            case "map":
                return {"key": self.value(node["values"], named, depth)}
            case "enum":
                return self.dice.choice(node["symbols"])
            case "bytes" if node.get("logicalType") == "decimal":
                return self.dice.randrange(10 ** node["precision"]).to_bytes(16, "big")
            case "fixed":
                return self.dice.randbytes(node["size"])
        return self.dice.choice(AVRO_VALUES.get(node.get("logicalType", "")) or AVRO_VALUES[node["type"]])

    def difference(self, written: Any, read: Any, name: str) -> str | None:
        """A field that the reader has dropped is no loss, but a renamed one must keep its value."""
        if isinstance(written, dict) and isinstance(read, dict):
            renames = {self.name: self.new_name, self.new_name: self.name}
            partners = ((key, key if key in read else renames.get(key)) for key in written)
            return first(self.difference(written[key], read[partner], key) for key, partner in partners if partner in read)
        if isinstance(written, list) and isinstance(read, list):
            return first(self.difference(left, right, name) for left, right in zip(written, read, strict=True))
        return None if is_same(written, read) else f"{name}: {written} is read as {read}"

    def harm(self, writer: Path, reader: Path) -> str | None:
        """fastavro applies the writer's logical types and Java the reader's. This does as Java: it resolves first and converts then."""
        named: dict[str, Any] = {}
        sides = [json.loads((folder / "main.avsc").read_text()) for folder in (writer, reader)]
        source, target = fastavro.parse_schema(sides[0], named), fastavro.parse_schema(sides[1])
        plain_source, plain_target = (fastavro.parse_schema(without("logicalType", side)) for side in sides)
        for _ in range(RECORDS):
            value = self.value(source, named, 0)
            written = fastavro.schemaless_reader(avro_write(plain_source, value), source, None)
            try:
                resolved = fastavro.schemaless_reader(avro_write(plain_source, value), plain_source, plain_target)
                read = fastavro.schemaless_reader(avro_write(plain_target, resolved), target, None)
            except (fastavro.read.SchemaResolutionError, ValueError, OverflowError) as error:
                return f"the reader fails: {error}"
            if found := self.difference(written, read, ""):
                return found
        return None


def avro_type(*choices: tuple[Any, Any]) -> Callable[[AvroDraft], Steps]:
    """Changes the type of a field, which is added first if the record has none of the old type."""
    def edit(draft: AvroDraft) -> Steps:
        old, new = draft.dice.choice(choices)
        shapes = ["%s"]
        if not any(field["type"] == old for field in draft.fields):
            draft.fields.append({"name": draft.name, "type": old})
            shapes += ['{"type": "array", "items": %s}'] + ([] if isinstance(new, list) else ['["null", %s]'])
        field, shape = one(draft.dice, (field for field in draft.fields if field["type"] == old)), draft.dice.choice(shapes)
        field.pop("default", None)
        for state in (old, new):
            field["type"] = json.loads(shape % json.dumps(state))
            yield
    return edit


def avro_field(*states: dict[str, Any] | None) -> Callable[[AvroDraft], Steps]:
    """Takes one field through the states. `None` leaves it out, and OLD and NEW stand for its two names."""
    def edit(draft: AvroDraft) -> Steps:
        others, at = list(draft.fields), draft.dice.randint(0, len(draft.fields))
        for state in states:
            text = json.dumps([{"name": "OLD", **state}] if state else []).replace("OLD", draft.name).replace("NEW", draft.new_name)
            draft.fields[:] = others[:at] + json.loads(text) + others[at:]
            yield
    return edit


def avro_reorder(draft: AvroDraft) -> Steps:
    yield
    draft.fields.append(draft.fields.pop(one(draft.dice, (at for at, f in enumerate(draft.fields[:-1]) if isinstance(f["type"], str)))))
    yield


def logical(base: str, name: str) -> dict[str, Any]:
    return {"type": base, "logicalType": name}


def decimal(precision: int, scale: int) -> dict[str, Any]:
    return {**logical("bytes", "decimal"), "precision": precision, "scale": scale}


def enum(*symbols: str) -> dict[str, Any]:
    return {"type": "enum", "name": "Lane", "symbols": list(symbols), "default": "OTHER"}


OPTIONAL: dict[str, Any] = {"type": ["null", "string"], "default": None}
RENAMED = {**OPTIONAL, "name": "NEW"}
MILLIS = logical("long", "timestamp-millis")
AVRO_KINDS = [
    Kind("decimal scale", avro_type((decimal(10, 2), decimal(12, 4)), (decimal(18, 3), decimal(18, 2)))),
    Kind("unit of time", avro_type((MILLIS, logical("long", "timestamp-micros")), (logical("int", "date"), MILLIS),
                                   (logical("int", "time-millis"), logical("long", "time-micros")))),
    Kind("string to decimal, or back", avro_type(("string", decimal(12, 2)), (decimal(12, 2), "string"))),
    Kind("string to uuid", avro_type(("string", logical("string", "uuid")))),
    Kind("integer to floating point", avro_type(("long", "float"), ("int", "float"), ("long", "double"))),
    Kind("decimal narrowed", avro_type((decimal(14, 2), decimal(9, 2)))),
    Kind("bytes to string", avro_type(("bytes", "string"))),
    Kind("symbol falls to the default", avro_type((enum("OTHER", "AIR", "SEA"), enum("OTHER", "AIR", "OCEAN"))), is_reversible=False),
    Kind("rename with a default", avro_field(OPTIONAL, RENAMED)),
    Kind("3 versions: default dropped", avro_field(None, {"type": "int", "default": 0}, {"type": "int"}), is_reversible=False),
    Kind("3 versions: alias dropped", avro_field(OPTIONAL, {**RENAMED, "aliases": ["OLD"]}, RENAMED), is_reversible=False),
    Kind("3 versions: back with another type", avro_field({"type": "long"}, None, OPTIONAL), is_reversible=False),
    Kind("field added or removed", avro_field(None, OPTIONAL), True),
    Kind("rename with an alias", avro_field(OPTIONAL, {**RENAMED, "aliases": ["OLD"]}), True, False),
    Kind("type widened", avro_type(("int", "long"), ("int", "double"), ("float", "double"), ("string", "bytes"),
                                   ("long", ["null", "long"]), (decimal(9, 2), decimal(14, 2))), True),
    Kind("symbols added or reordered", avro_type((enum("OTHER", "AIR", "SEA"), enum("SEA", "RAIL", "AIR", "OTHER"))), True, False),
    Kind("union reordered", avro_type((["string", "null"], ["null", "string"]), (["int", "string"], ["string", "int"])), True),
    Kind("fields reordered", avro_reorder, True),
    Kind("3 versions: added, then widened", avro_field(None, {"type": "int", "default": 0}, {"type": "long", "default": 0}), True, False),
]


def avro_bases() -> list[Any]:
    paths = sorted([*REAL.glob("datagen/*.avro"), *REAL.glob("avro/schemas/*.avsc")])
    found: list[Any] = [OWN_AVRO]
    for path in paths:
        with contextlib.suppress(ValueError):  # A few files have comments.
            schema = without("arg.properties", json.loads(path.read_text()))
            found.append(json.loads(json.dumps(schema), object_hook=lambda node: node["type"] if list(node) == ["type"] else node))
    return found


# Protobuf

OWN_PROTO = """syntax = "proto3";
package depot;
import "google/protobuf/timestamp.proto";
message Shipment {
  int64 id = 1;
  string origin = 2;
  string destination = 3;
  repeated Parcel parcels = 4;
  google.protobuf.Timestamp sent = 5;
}
message Parcel {
  int32 grams = 1;
  int32 millimetres = 2;
  bytes label = 3;
  map<string, string> marks = 4;
}
"""
OWN_PROTO2 = re.sub(r"(?m)^  (?!repeated|map)", "  optional ", OWN_PROTO.replace("proto3", "proto2"))
FIELD = descriptor_pb2.FieldDescriptorProto
# By the C++ type of a field: int32, int64, uint32, uint64, double, float, bool and string.
PROTO_VALUES: dict[int, list[Any]] = {1: [7, -3, 2**31 - 1], 2: [7, -3, 2**40], 3: [7, 2**32 - 1], 4: [7, 2**64 - 1], 5: [0.1, 2.5],
                                      6: [1.5, -0.25], 7: [True, False], 9: ["A-17", "grün"]}


def compiled(folder: Path) -> Any:
    built_in, result = Path(protoc.__file__).parent / "_proto", folder.with_suffix(".descriptors")
    if protoc.main(["protoc", f"-I{folder}", f"-I{built_in}", "--include_imports", f"-o{result}", "main.proto"]):
        sys.exit(f"protoc refuses {folder}")
    pool = descriptor_pool.DescriptorPool()
    for file in descriptor_pb2.FileDescriptorSet.FromString(result.read_bytes()).file:
        pool.Add(file)
    return pool.FindFileByName("main.proto")


def is_map(field: Any) -> bool:
    return bool(field.message_type and field.message_type.GetOptions().map_entry)


def values(message: Any, field: Any) -> list[Any]:
    """Returns what a program finds in a field. Zero stands for no value, and a map for the list of its entries."""
    value = getattr(message, field.name)
    if is_map(field):
        return [value.GetEntryClass()(key=key, value=value[key]) for key in sorted(value)]
    if field.is_repeated:
        return list(value)
    return [value] if (message.HasField(field.name) if field.message_type else value) else []


class ProtoDraft:
    def __init__(self, text: str, dice: random.Random) -> None:
        self.text, self.dice = text, dice
        self.imports: Files = {}
        self.message: str = one(dice, re.findall(r"(?m)^message (\w+) \{$", text))
        self.name, self.new_name = dice.sample(NAMES, 2)

    def files(self) -> Files:
        lines = "".join(f'\nimport "{path}";' for path in self.imports)
        return {**self.imports, "main.proto": re.sub(r"(?m)^package .*;", lambda found: found[0] + lines, self.text)}

    def scalar(self, field: Any) -> Any:
        if field.enum_type:
            return self.dice.choice([constant.number for constant in field.enum_type.values])
        return self.dice.choice(AVRO_VALUES["bytes"] if field.type == FIELD.TYPE_BYTES else PROTO_VALUES[field.cpp_type])

    def fill(self, message: Any, depth: int) -> None:
        message.SetInParent()
        for field in message.DESCRIPTOR.fields:
            if not field.is_required and (self.dice.random() < 0.3 or field.message_type and depth > 1):
                continue
            target = getattr(message, field.name)
            for _ in range(self.dice.randint(1, 3) if field.is_repeated else 1):
                if is_map(field):
                    key, value = field.message_type.fields
                    if not value.message_type:
                        target[self.scalar(key)] = self.scalar(value)
                elif field.message_type:
                    self.fill(target.add() if field.is_repeated else target, depth + 1)
                elif field.is_repeated:
                    target.append(self.scalar(field))
                else:
                    setattr(message, field.name, self.scalar(field))

    def difference(self, written: Any, read: Any) -> str | None:
        """A field is known by its name, or by the edit's rename. A field that the writer does not know must stay empty."""
        known, renames = written.DESCRIPTOR.fields_by_name, {self.name: self.new_name, self.new_name: self.name}
        for field in read.DESCRIPTOR.fields:
            source = known.get(field.name) or known.get(renames.get(field.name, ""))
            before, after = values(written, source) if source else [], values(read, field)
            if source and source.enum_type and field.enum_type:
                # An open enum keeps a number that it does not know, so that is no loss unless the name has another number.
                old, new = source.enum_type.values_by_number, field.enum_type.values_by_number
                names = {n: constant.name for n, constant in old.items() if constant.name not in field.enum_type.values_by_name}
                before, after = [old[n].name for n in before], [new[n].name if n in new else names.get(n, n) for n in after]
            if len(before) == len(after) and field.message_type:
                if found := first(map(self.difference, before, after)):
                    return found
            elif len(before) != len(after) or not all(map(is_same, before, after)):
                return f"{field.name}: {before} is read as {after}"
        return None

    def harm(self, writer: Path, reader: Path) -> str | None:
        """A consumer resolves a record's message index in the writer's schema, so messages are paired by name."""
        source, target = (message_factory.GetMessageClass(compiled(side).message_types_by_name[self.message]) for side in (writer, reader))
        for _ in range(RECORDS):
            self.fill(written := source(), 0)
            try:
                read = target.FromString(written.SerializeToString())
            except DecodeError as error:
                return f"the reader fails: {error}"
            if found := self.difference(written, read) if read.IsInitialized() else "a required field is missing":
                return found
        return None


def proto_lines(*choices: tuple[str, ...], is_proto2: bool = False) -> Callable[[ProtoDraft], Steps]:
    """Takes some lines of a message through the states of one choice. OLD and NEW stand for the two names of a field."""
    def edit(draft: ProtoDraft) -> Steps:
        if is_proto2:
            draft.text, draft.message = OWN_PROTO2, draft.dice.choice(["Shipment", "Parcel"])
        text = draft.text
        end = text.index("\n}", text.index(f"\nmessage {draft.message} {{"))
        for state in draft.dice.choice(choices):
            draft.text = f"{text[:end]}\n  {state.replace('OLD', draft.name).replace('NEW', draft.new_name)}{text[end:]}"
            yield
    return edit


def proto_type(*choices: tuple[str, str]) -> Callable[[ProtoDraft], Steps]:
    return proto_lines(*(tuple(f"{name} OLD = 90;" for name in choice) for choice in choices))


def proto_import(*choices: tuple[str, str], new_path: str = "fee.proto") -> Callable[[ProtoDraft], Steps]:
    def edit(draft: ProtoDraft) -> Steps:
        next(proto_lines((".tariff.Fee OLD = 90;",))(draft))
        for path, body in zip(("fee.proto", new_path), draft.dice.choice(choices), strict=True):
            draft.imports = {path: f'syntax = "proto3";\npackage tariff;\nmessage Fee {{ {body} }}\n'}
            yield
    return edit


def proto_swap(draft: ProtoDraft) -> Steps:
    start = draft.text.index(f"\nmessage {draft.message} {{")
    fields = list(re.compile(r"(?m)^  ([a-z]\w+) \w+ = (\d+)").finditer(draft.text, start, draft.text.index("\n}", start)))
    a, b = one(draft.dice, ((a, b) for a in fields for b in fields if a.start() < b.start() and a[1] == b[1]))
    yield
    draft.text = draft.text[:a.start(2)] + b[2] + draft.text[a.end(2):b.start(2)] + a[2] + draft.text[b.end(2):]
    yield


def proto_reorder(draft: ProtoDraft) -> Steps:
    block = one(draft.dice, re.findall(r"(?ms)^message \w+ \{$.*?^\}\n", draft.text)[:-1])
    yield
    draft.text = draft.text.replace(block, "") + block
    yield


def lane(constants: str, label: str = "") -> str:
    return f"enum Lane {{ LANE_UNSET = 0; {constants} }} {label}Lane OLD = 90;"


LANES = "AIR = 1; SEA = 2;"
TWO_ENUMS = f"enum Lane {{ LANE_UNSET = 0; {LANES} }} enum Route {{ ROUTE_UNSET = 0; BY_SEA = 1; BY_AIR = 2; }} %s OLD = 90;"
FEE = "int64 net = 1; int64 tax = 2;"
WORSE_FEES = [(FEE, "int32 net = 1; int64 tax = 2;"), (FEE, "int64 tax = 1; int64 net = 2;")]
PROTO_KINDS = [
    Kind("numbers swapped", proto_swap),
    Kind("field renumbered", proto_lines(("string OLD = 90;", "string inserted = 90; string OLD = 91;"))),
    Kind("integer narrowed", proto_type(("int64", "int32"), ("int32", "uint32"), ("uint64", "int64"), ("int32", "bool"),
                                        ("map<string, int64>", "map<string, int32>"))),
    Kind("bytes to string", proto_type(("bytes", "string"))),
    Kind("repeated to single", proto_type(("repeated string", "string"), ("repeated int32", "int32"))),
    Kind("constants renumbered", proto_lines((lane(LANES), lane("AIR = 1; RAIL = 2; SEA = 3;")))),
    Kind("field gets another enum", proto_lines((TWO_ENUMS % "Lane", TWO_ENUMS % "Route"))),
    Kind("proto2: constant removed", proto_lines((lane(LANES, "optional "), lane("AIR = 1; reserved 2;", "optional ")), is_proto2=True),
         is_reversible=False),
    Kind("proto2: default or required", proto_lines(("optional int32 OLD = 90 [default = 3];", "optional int32 OLD = 90 [default = 5];"),
                                                    ("optional string OLD = 90;", "required string OLD = 90;"), is_proto2=True)),
    Kind("loss within an import", proto_import(*WORSE_FEES)),
    Kind("import replaced, with a loss", proto_import(*WORSE_FEES, new_path="fees.proto")),
    Kind("3 versions: number reused", proto_lines(("int64 OLD = 90;", "", "int64 unrelated = 90;"),
                                                  ("bytes OLD = 90;", "", "string unrelated = 90;")), is_reversible=False),
    Kind("3 versions: reserved number reused", proto_lines(("string OLD = 90;", "reserved 90;", "string unrelated = 90;"),
                                                           (lane(LANES), lane("AIR = 1; reserved 2;"), lane("AIR = 1; RAIL = 2;"))),
         is_reversible=False),
    Kind("3 versions: back with another type", proto_lines(("int64 OLD = 90;", "", "string OLD = 90;")), is_reversible=False),
    # This harms no stored record, but it is not safe: a producer with use.latest.version may write its old message index.
    Kind("messages reordered", proto_reorder),
    Kind("field or constant added", proto_lines(("", "string OLD = 90;"), (lane(LANES), lane(LANES + " RAIL = 3;"))), True, False),
    Kind("removed and reserved", proto_lines(("string OLD = 90;", "reserved 90;"), (lane(LANES), lane("AIR = 1; reserved 2;"))),
         True, False),
    Kind("field renamed", proto_lines(("string OLD = 90;", "string NEW = 90;")), True),
    Kind("type widened", proto_type(("int32", "int64"), ("uint32", "int64"), ("string", "bytes"), ("string", "repeated string"),
                                    ("int32", "optional int32")), True, False),
    Kind("one field into a new oneof", proto_lines(("string OLD = 90;", "oneof way { string OLD = 90; int32 unrelated = 91; }")),
         True, False),
    Kind("import gains a field", proto_import((FEE, FEE + " string unit = 3;")), True, False),
    Kind("3 versions: reserved, next number", proto_lines(("int64 OLD = 90;", "reserved 90;", "reserved 90; int64 unrelated = 91;")),
         True, False),
]


def proto_bases() -> list[Any]:
    texts = (re.sub(r"(?m)^\s*//.*\n", "", path.read_text()) for path in sorted(REAL.rglob("*.proto")))
    needs_others = re.compile('(?m)^extend|^import "(?!google/protobuf/)')
    return [OWN_PROTO, *(text for text in texts if len(text) < MAX_BYTES and not needs_others.search(text))]


# JSON Schema

DRAFT_7, DRAFT_2020 = "http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2020-12/schema"
TEXT, WHOLE = {"type": "string"}, {"type": "integer"}
OWN_JSON = {"$schema": DRAFT_7, "type": "object", "required": ["id"], "additionalProperties": False,
            "properties": {"id": WHOLE, "contact": {"type": "string", "maxLength": 80}, "sender": {"$ref": "#/definitions/sender"},
                           "parcels": {"type": "array", "items": {"type": "object", "properties": {"grams": WHOLE, "code": TEXT}}}},
            "definitions": {"sender": {"type": "object", "properties": {"city": TEXT, "since": TEXT}, "required": ["city"]}}}
OWN_RECORD = {"id": 1, "contact": "desk 4", "sender": {"city": "Graz", "since": "May"}, "parcels": [{"grams": 5, "code": "A"}]}
JSON_VALUES: list[Any] = [None, True, 0, 7, -3, 2.5, "", "air", "sea", "A-17", "2026-05-04", "10.0.0.1", [], ["air"], ["sea", 7], {},
                          {"lane": "air"}, {"lane": "sea"}, {"lane": "air", "port": "Graz"}, {"port": "Graz"}, {"x-a": "b"}, {"X A": 7}]
# These need no further package, so that the result is the same everywhere.
FORMATS = jsonschema.FormatChecker(["date", "email", "ipv4"])


def validator(schema: Any) -> Any:
    """The empty registry fetches nothing. After draft 7, `format` is only a note."""
    kind = jsonschema.validators.validator_for(schema, default=jsonschema.Draft7Validator)
    return kind(schema, registry=referencing.Registry(), format_checker=None if schema["$schema"] == DRAFT_2020 else FORMATS)


class JsonDraft:
    """`node` is an object's schema, and `part` is the object in a valid record."""

    def __init__(self, base: tuple[Any, Any], dice: random.Random) -> None:
        self.schema, self.record = json.loads(json.dumps(base))
        if base[0] is OWN_JSON:
            self.schema["$schema"] = dice.choice([DRAFT_7, DRAFT_2020])
        self.node, self.part = one(dice, self.places(self.schema, self.record))
        self.dice, self.name = dice, dice.choice(NAMES)

    def places(self, node: Any, part: Any) -> Iterator[tuple[Any, Any]]:
        if not isinstance(node, dict):
            return
        if "$ref" in node:
            yield from self.places(self.schema.get("definitions", {}).get(node["$ref"].removeprefix("#/definitions/")), part)
        elif isinstance(part, list) and part:
            yield from self.places(node.get("items"), part[0])
        elif isinstance(part, dict) and "properties" in node:
            yield node, part
            for name in part:
                yield from self.places(node["properties"].get(name), part[name])

    def existing(self, fits: Callable[[str, dict[str, Any]], bool]) -> Any:
        self.name = one(self.dice, (name for name, node in self.node["properties"].items() if isinstance(node, dict) and fits(name, node)))
        return self.node["properties"][self.name]

    def files(self) -> Files:
        return {"main.schema.json": json.dumps(self.schema, indent=1)}

    def harm(self, writer: Path, reader: Path) -> str | None:
        source, target = (validator(json.loads((folder / "main.schema.json").read_text())) for folder in (writer, reader))
        for member in [{}, *({self.name: value} for value in JSON_VALUES)]:
            self.part.pop(self.name, None)
            self.part.update(member)
            if (error := next(target.iter_errors(self.record), None)) and source.is_valid(self.record):
                return f"{member} fails: {error.message}"
        return None


def json_property(*choices: tuple[Any, ...], dialect: str | None = None) -> Callable[[JsonDraft], Steps]:
    """Takes one property through the states of one choice. `None` leaves it out, and `definitions` go to the top."""
    def edit(draft: JsonDraft) -> Steps:
        if dialect not in (None, draft.schema["$schema"]):
            raise Unfit
        for state in json.loads(json.dumps(draft.dice.choice(choices))):
            draft.node["properties"].pop(draft.name, None)
            if state:
                draft.node["properties"][draft.name] = state
                for name, definition in state.pop("definitions", {}).items():
                    draft.schema.setdefault("definitions", {})[name] = definition
            yield
    return edit


def json_format(draft: JsonDraft) -> Steps:
    node = draft.existing(lambda _, node: draft.schema["$schema"] == DRAFT_7 and node.get("type") == "string"
                          and not node.keys() & {"format", "enum", "const", "pattern", "$ref"})
    yield
    node["format"] = draft.dice.choice(sorted(FORMATS.checkers))
    yield


def json_required(draft: JsonDraft) -> Steps:
    node = draft.existing(lambda name, node: name not in draft.node.get("required", []) and ("default" in node or node == TEXT))
    yield
    node.setdefault("default", "unknown")
    draft.node.setdefault("required", []).append(draft.name)
    yield


def json_optional(draft: JsonDraft) -> Steps:
    draft.existing(lambda name, _: name in draft.node.get("required", []))
    yield
    draft.node["required"].remove(draft.name)
    yield


def json_extract(draft: JsonDraft) -> Steps:
    node = draft.existing(lambda _, node: "type" in node)
    yield
    draft.schema.setdefault("definitions", {})["extracted"] = node
    draft.node["properties"][draft.name] = {"$ref": "#/definitions/extracted"}
    yield


def leg(**keywords: Any) -> dict[str, Any]:
    return {"type": "object", "properties": {"lane": TEXT, "port": TEXT}, **keywords}


def when(lanes: list[str], then: Any) -> dict[str, Any]:
    return {**leg(then=then), "if": {"properties": {"lane": {"enum": lanes}}, "required": ["lane"]}}


def behind(target: Any, name: str) -> dict[str, Any]:
    return {"$ref": f"#/definitions/{name}", "definitions": {"near": target, "far": {"$ref": "#/definitions/near"}}}


def extending(*required: str) -> dict[str, Any]:
    return {"allOf": [{"$ref": "#/definitions/leg"}, {"type": "object", "required": required}], "definitions": {"leg": leg()}}


def patterned(value: Any) -> dict[str, Any]:
    return {"type": "object", "patternProperties": {"^x-": value}, "additionalProperties": False}


def containing(*lanes: str) -> dict[str, Any]:
    return {"type": "array", "contains": {"enum": lanes}}


def reverse(choices: list[tuple[Any, Any]]) -> list[tuple[Any, Any]]:
    return [(new, old) for old, new in choices]


PORT, MAP = {"required": ["port"]}, {"type": "object", "additionalProperties": WHOLE}
CONDITIONS = [(when(["sea"], PORT), when(["sea", "air"], PORT)), (when(["sea"], {"required": ["lane"]}), when(["sea"], PORT))]
PATTERNS = [(patterned({"type": ["string", "integer"]}), patterned(WHOLE)), (patterned(TEXT), patterned({**TEXT, "minLength": 2}))]
KEYS = [(MAP, {**MAP, "propertyNames": {"pattern": "^[a-z]+$"}}), (MAP, {**MAP, "propertyNames": {"enum": ["net", "tax"]}})]
CONTAINS = [(containing("air", "sea"), containing("sea")), ({"type": "array"}, containing("sea"))]
NARROWED = [({"type": "number"}, WHOLE), ({"enum": ["air", "sea"]}, {"enum": ["sea"]}), (leg(), leg(**PORT))]
FAR = [(behind(old, "far"), behind(new, "far")) for old, new in NARROWED]
BRANCHES = [leg(required=["lane"]), TEXT]
JSON_KINDS = [
    Kind("format added", json_format),
    Kind("format changed", json_property(({**TEXT, "format": "ipv4"}, {**TEXT, "format": "email"}), dialect=DRAFT_7)),
    Kind("required, with a default", json_required),
    Kind("required, declared elsewhere", json_property((extending("lane"), extending("lane", "port")), (MAP, {**MAP, **PORT}))),
    Kind("if/then added", json_property((leg(), when(["sea"], PORT)))),
    Kind("if/then tightened", json_property(*CONDITIONS)),
    Kind("patternProperties tightened", json_property(*PATTERNS, (patterned(TEXT), patterned(WHOLE)))),
    Kind("propertyNames added", json_property(*KEYS)),
    Kind("contains tightened", json_property(*CONTAINS)),
    Kind("oneOf gains an overlapping branch", json_property(({"oneOf": BRANCHES}, {"oneOf": [*BRANCHES, leg(**PORT)]}),
                                                            (WHOLE, {"oneOf": [WHOLE, {"type": "number"}]}))),
    Kind("type added to properties", json_property(({"properties": leg()["properties"]}, leg()))),
    Kind("const added or changed", json_property(({"const": "air"}, {"const": "sea"}), (TEXT, {**TEXT, "const": "sea"}))),
    Kind("unevaluatedProperties added", json_property((leg(), leg(unevaluatedProperties=False)), dialect=DRAFT_2020)),
    Kind("narrowed behind one $ref", json_property(*((behind(old, "near"), behind(new, "near")) for old, new in NARROWED))),
    Kind("narrowed behind two $refs", json_property(*FAR)),
    Kind("property added", json_property((None, TEXT)), True),
    Kind("no longer required", json_optional, True),
    Kind("type or enum widened", json_property(*reverse(NARROWED + FAR)), True),
    Kind("unchecked keyword loosened", json_property(*reverse(CONDITIONS + PATTERNS + KEYS + CONTAINS),
                                                     ({**TEXT, "format": "date"}, TEXT)), True),
    Kind("oneOf gains a distinct branch", json_property(({"oneOf": BRANCHES}, {"oneOf": [*BRANCHES, {"type": "null"}]}), (
        {"oneOf": [leg(properties={"lane": {"const": name}}, required=["lane"]) for name in ("air", "sea")]},
        {"oneOf": [leg(properties={"lane": {"const": name}}, required=["lane"]) for name in ("air", "sea", "rail")]})), True),
    Kind("definition extracted", json_extract, True),
    Kind("description changed", json_property((when(["sea"], PORT), when(["sea"], {**PORT, "description": "A ship needs a port."}))), True),
]


def json_bases() -> list[Any]:
    found = [(OWN_JSON, OWN_RECORD)]
    for path in sorted(REAL.glob("schemastore/schemas/*.json")):
        text, record = path.read_text(), (REAL / "schemastore/valid" / path.name).read_text()
        if len(text + record) < MAX_BYTES and DRAFT_7 in text and not re.search(r'"\$ref": *"[^#]', text):
            found.append((json.loads(text), json.loads(record)))
    return [(schema, record) for schema, record in found if validator(schema).is_valid(record)]


# The program

@dataclass(frozen=True)
class Change:
    schema_type: str
    level: str
    versions: list[Files]
    folder: Path

    def write(self) -> list[Path]:
        """Returns the subject's file of each version."""
        paths = []
        for number, files in enumerate(self.versions, 1):
            (folder := self.folder / f"v{number}").mkdir(parents=True)
            for name, text in files.items():
                (folder / name).write_text(text)
            paths.append(folder / list(files)[-1])
        return paths


class Channels:
    """Each way in which a change reaches a registry of its own."""

    def __init__(self, home: Path, cleanup: contextlib.ExitStack) -> None:
        self.program = os.path.abspath(binary())
        # By default, the server itself refuses some of the changes that the commands are to be tested with.
        variables = MADE_UP_AWS | {"REGISTRAR_EXACT_CONFLUENT": "true"}
        self.url = cleanup.enter_context(Serve("--in-memory", "--listen", "127.0.0.1:0", env=variables)).url
        self.environment = MADE_UP_AWS | {"PATH": os.environ["PATH"], "HOME": str(home), "SCHEMA_REGISTRY_URL": self.url}
        self.run(home, "rules", "add", "--preset", "evolution-lint", "--subject", "preset-*")

    def run(self, folder: Path, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([self.program, *arguments], cwd=folder, env=self.environment, capture_output=True, text=True, timeout=60)
        if done.returncode not in (0, 3):
            sys.exit(f"{arguments} ended with status {done.returncode}: {done.stderr}")
        return done

    def call(self, method: str, path: str, body: Any) -> tuple[int, set[str]]:
        """Returns the status and the warnings. The shared client would keep only one of several `Warning` headers."""
        with contextlib.closing(Http(self.url).connection) as connection:
            connection.request(method, path, json.dumps(body), {"Content-Type": "application/json"})
            response = connection.getresponse()
            return response.status, {*response.headers.get_all("Warning", []), *json.load(response).get("warnings", [])}

    def post(self, change: Change, prefix: str) -> set[str] | None:
        """Registers all versions as a producer does. Returns the new warnings of the last, or `None` if one is refused."""
        seen: list[set[str]] = []
        for files in change.versions:
            references: list[Any] = []
            seen.append(set())
            for name, text in files.items():
                subject = f"{prefix}-{change.folder.name}-{name}"
                self.call("PUT", f"/config/{subject}", {"compatibility": change.level})
                body = {"schemaType": change.schema_type, "schema": text, "references": references}
                status, warnings = self.call("POST", f"/subjects/{subject}/versions", body)
                if status != 200:
                    return None
                references.append({"name": name, "subject": subject, "version": sum(name in v for v in change.versions[:len(seen)])})
                seen[-1] |= warnings
        return seen[-1] - seen[-2]

    def warns(self, change: Change, paths: list[Path], *command: str) -> bool:
        """Runs a writing command for each version, in a context of its own."""
        context, seen = f"{command[0]}{change.folder.name}", []
        self.call("PUT", f"/config/:.{context}:", {"compatibility": change.level})
        for path in paths:
            (project := path.parent / "registrar.toml").write_text(f'context = "{context}"\nlevel = "{change.level}"\n')
            done = self.run(path.parent, *command)
            project.unlink()
            seen.append({line for line in (done.stdout + done.stderr).splitlines() if "warning" in line.lower() or done.returncode})
        return bool(seen[-1] - seen[-2])

    def report(self, command: str, paths: list[Path], *flags: str) -> Any:
        earlier: list[str | Path] = ["--against", *paths[:-1]] if paths[1:] else []
        return json.loads(self.run(paths[0].parent.parent, command, paths[-1], *earlier, *flags, "--output", "json").stdout)[0]

    def flags(self, change: Change, paths: list[Path], is_harmful: bool) -> dict[str, bool] | None:
        """Returns `None` if the registry refuses the change."""
        if (warnings := self.post(change, "rest")) is None:
            return None
        check = self.report("check", paths, "--level", change.level)
        if check["verdict"] not in ("compatible", "refused"):
            sys.exit(f"the server accepts {change.folder}, but check says {check}")
        before, after = ({(f["kind"], f["path"]) for f in self.report("lint", part, "--level", change.level)["findings"]}
                         for part in (paths[-2:-1], paths))
        found = check["findings"] + check.get("warnings", [])
        # Under FORWARD, a warning about old records is no false alarm, because they stay in the topic.
        has_warning = any(is_harmful or change.level == "BACKWARD" or w.get("direction") != "backward" for w in found)
        if found and not has_warning:
            return {}
        return {"check": has_warning, "lint": bool(after - before), "push": self.warns(change, paths, "push"),
                "register": self.warns(change, paths, "register", "main", paths[0].name), "REST": bool(warnings),
                "passed": not check["findings"] and all(one["kind"] != "UNDECIDED" for one in found),
                "preset": self.post(change, "preset") is None,
                "misled": check.get("upgrade") in ("any", "consumers-first" if change.level == "BACKWARD" else "producers-first")}


LANGUAGES: dict[str, tuple[Callable[[Any, random.Random], Draft], Callable[[], list[Any]], list[Kind]]] = {
    "AVRO": (AvroDraft, avro_bases, AVRO_KINDS),
    "PROTOBUF": (ProtoDraft, proto_bases, PROTO_KINDS),
    "JSON": (JsonDraft, json_bases, JSON_KINDS),
}


def edited(schema_type: str, kind: Kind, bases: list[Any], dice: random.Random) -> tuple[Draft, list[Files]]:
    """Every edit fits the first base, which is our own."""
    while True:
        with contextlib.suppress(Unfit):
            draft = LANGUAGES[schema_type][0](bases[0] if dice.random() < 0.25 else dice.choice(bases), dice)
            return draft, [draft.files() for _ in kind.edit(draft)]


def print_table(counts: dict[tuple[str, str], collections.Counter[str]]) -> None:
    columns = ["made", "accepted", "unproven", "harmful", *CHANNELS, "misled", "harmless"]
    for schema_type in dict.fromkeys(key[0] for key in counts):
        rows = {name: count for (owner, name), count in counts.items() if owner == schema_type}
        print(f"{schema_type:35}", *columns, " false alarms")
        for name, count in {**rows, "all": sum(rows.values(), collections.Counter[str]())}.items():
            alarms = ", ".join(f"{channel} {count['false ' + channel]}" for channel in CHANNELS if count["false " + channel])
            print(f"{name:35}", *(f"{count[column] or '.':>{len(column)}}" for column in columns), "", alarms)
        print()


def shortfalls(counts: dict[tuple[str, str], collections.Counter[str]]) -> Iterator[str]:
    """The server compares with the latest version only. `lint` has further rules, which also object to some harmless changes."""
    for (schema_type, name), count in counts.items():
        channels = [channel for channel in CHANNELS if channel != "REST"] if name.startswith("3 versions") else CHANNELS
        yield from (f"{channel} misses {schema_type} {name}" for channel in channels if count[channel] < count["harmful"])
        alarms = [channel for channel in CHANNELS if channel != "lint" and count[f"false {channel}"]]
        yield from (f"{channel} flags the harmless {schema_type} {name}" for channel in alarms)
        if count["passed"]:
            yield f"check passes the harmful {schema_type} {name}"
        if count["misled"]:
            yield f"check recommends an unsafe order for {schema_type} {name}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--pairs", type=int, default=620, help="the number of changes, which the kinds share evenly")
    parser.add_argument("--every", type=int, default=1, help="take every Nth of these changes")
    parser.add_argument("--only", default="", help="take the kinds whose format or name contains this text")
    parser.add_argument("--keep", type=Path, help="leave the schemas in this new folder, and print a line for each accepted change")
    arguments = parser.parse_args()
    kinds = [(name, kind) for name, language in LANGUAGES.items() for kind in language[2] if arguments.only in f"{name} {kind.name}"]
    if not kinds:
        parser.error("no kind has that name")
    if not REAL.is_dir():
        print("The folder of real schemas is missing, so only our own are edited.")
    bases = {name: language[1]() for name, language in LANGUAGES.items()}
    counts: dict[tuple[str, str], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    with tempfile.TemporaryDirectory() as home, contextlib.ExitStack() as cleanup:
        channels = Channels(Path(home), cleanup)
        for number in range(0, arguments.pairs, arguments.every):
            turn, (schema_type, kind) = number // len(kinds), kinds[number % len(kinds)]
            dice = random.Random(f"{arguments.seed} {schema_type} {kind.name} {turn}")
            draft, versions = edited(schema_type, kind, bases[schema_type], dice)
            level, way = ("FORWARD", -1) if kind.is_reversible and turn % 5 == 2 else ("BACKWARD", 1)
            change = Change(schema_type, level, versions[::way], (arguments.keep or Path(home)).resolve() / str(number))
            paths, count = change.write(), counts[schema_type, kind.name]
            count["made"] += 1
            writer, reader = (paths[0].parent, paths[-1].parent)[::way]
            harm = draft.harm(writer, reader)
            if (flags := channels.flags(change, paths, bool(harm))) is None:
                continue
            if harm and (false := draft.harm(writer, writer)):
                sys.exit(f"the judge finds harm in {kind.name} without a change: {false}")
            verdict = "harmful" if harm else "harmless" if kind.is_safe else "unproven"
            raised = [name for name, is_raised in flags.items() if is_raised and (harm or kind.is_safe and name in CHANNELS)]
            count.update(["accepted", verdict, *(name if harm else f"false {name}" for name in raised)])
            if arguments.keep:
                print(number, schema_type, level, kind.name, verdict, " ".join(raised), " ".join((harm or "").split())[:160], sep=" | ")
    print_table(counts)
    total = sum(counts.values(), collections.Counter[str]())
    print(f"check flags {total['check']} of {total['harmful']} harmful changes, "
          f"and {total['false check']} of {total['harmless']} harmless ones")
    problems = list(shortfalls(counts))
    print(*problems, sep="\n")
    return int(not total["accepted"] or bool(problems))


if __name__ == "__main__":
    sys.exit(main())
