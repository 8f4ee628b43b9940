"""Each cell of the table in docs/guides/evolve.md is the verdict of `registrar check`."""
import json
import re

import pytest

from serve.paths import ROOT

# A field in Avro and in Protobuf, and the keywords that declare it in JSON Schema.
ABSENT = ([], "", {})
OPTIONAL = ([{"type": "int", "default": 0}], "optional int32 f = 1;", {"properties": {"f": {"type": "integer"}}})


def required(avro, protobuf, schema):
    return [{"type": avro}], f"required {protobuf} f = 1;", {"properties": {"f": schema}, "required": ["f"]}


def enum(*symbols):
    avro, protobuf, schema = required({"type": "enum", "name": "E", "symbols": symbols}, "E", {"enum": symbols})
    values = "".join(f"{symbol} = {number};" for number, symbol in enumerate(symbols))
    return avro, f"{protobuf} enum E {{ {values} }}", schema


INTEGER = required("int", "int32", {"type": "integer"})
CHANGES = {
    "add an optional field": (ABSENT, OPTIONAL),
    "remove an optional field": (OPTIONAL, ABSENT),
    "add a required field": (ABSENT, INTEGER),
    "remove a required field": (INTEGER, ABSENT),
    "widen an integer": (INTEGER, required("long", "int64", {"type": "number"})),
    "turn an integer into a string": (INTEGER, required("string", "string", {"type": "string"})),
    "add an enum value": (enum("A"), enum("A", "B")),
}
COLUMNS = [("avsc",), ("proto",), ("json",), ("json",), ("json", "--lenient")]
LEVEL_BY_STATUSES = {(0, 0): "FULL", (0, 3): "BACKWARD", (3, 0): "FORWARD", (3, 3): "NONE"}
ROWS = dict(re.findall(r"^\| ([a-z ]+) \| (.*) \|$", (ROOT / "docs/guides/evolve.md").read_text(), re.M))


def texts_by_column(avro, protobuf, keywords):
    record = {"type": "record", "name": "R", "fields": [{"name": "f", **field} for field in avro]}
    schemas = [json.dumps({"type": "object", **keywords, **more}) for more in ({"additionalProperties": False}, {}, {})]
    return [json.dumps(record), f'syntax = "proto2"; message R {{ {protobuf} }}', *schemas]


@pytest.mark.parametrize("change", sorted({*CHANGES, *ROWS}))
def test_the_guide_names_the_strictest_level_that_accepts_a_change(change, registrar, tmp_path):
    levels = []
    for (extension, *flags), before, after in zip(COLUMNS, *(texts_by_column(*field) for field in CHANGES[change]), strict=True):
        old, new = tmp_path / f"old.{extension}", tmp_path / f"new.{extension}"
        old.write_text(before)
        new.write_text(after)
        checks = [registrar("check", new, "--against", old, "--level", level, *flags) for level in ("backward", "forward")]
        assert all(re.search(r"(compatible|refused) \(", check.stdout) for check in checks), checks
        levels.append(LEVEL_BY_STATUSES[tuple(3 * (": incompatible" in check.stdout) for check in checks)])
    assert " | ".join(levels) == ROWS[change]
