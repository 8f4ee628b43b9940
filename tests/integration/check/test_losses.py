"""If a valid old record fails or is read as another value, the author of the change is told. A harmless change stays quiet."""
import copy
import itertools
import json
import os
import random
import subprocess
import sys
from pathlib import Path

import jsonschema
import pytest
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from support.schema_trees import write

LONG = os.environ.get("REGISTRAR_LONG") == "1"
DRAFTS = {4: "http://json-schema.org/draft-04/schema#", 7: "http://json-schema.org/draft-07/schema#",
          2020: "https://json-schema.org/draft/2020-12/schema"}
NAMES = ["a", "b", "x-c"]
SCALARS = [None, True, False, -1, 0, 1, 2, 3, 4, 6, -0.5, 0.5, 1.5, 2.5, "", "a", "b", "ab", "x-c", "abc", "2026-05-04", "10.0.0.1"]
TYPES = ["null", "boolean", "integer", "number", "string", "array", "object"]


def test_independent_libraries_confirm_what_every_command_says():
    size = ["--pairs", "630"] if LONG else ["--pairs", "189", "--every", "10"]
    command = [sys.executable, Path(__file__).with_name("accepted_changes.py"), *size]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def check_pairs(registrar, folder, ending, pairs):
    """Returns the report of each pair of an old and a new schema."""
    for side, name in enumerate(["old", "new"]):
        write(folder / name, {f"{index}.{ending}": pair[side] for index, pair in enumerate(pairs)})
    reports = json.loads(registrar("check", "new", "--against", "old", "--output=json").stdout)
    assert len(reports) == len(pairs)
    return sorted(reports, key=lambda report: int(Path(report["source"]).name.split(".")[0]))


def random_value(dice, depth=2):
    shape = dice.random() if depth else 0
    if shape < 0.6 - 0.25 * (depth == 2):
        return dice.choice(SCALARS)
    if shape < 0.7:
        return [random_value(dice, depth - 1) for _ in range(dice.randrange(4))]
    return {name: random_value(dice, depth - 1) for name in dice.sample([*NAMES, "other"], dice.randrange(4))}


def random_keywords(dice, draft, depth):
    def part():
        return random_schema(dice, draft, depth - 1)

    def names():
        return dice.sample(NAMES, dice.randint(1, 2))

    limit = dice.choice(["minimum", "maximum"])
    exclusive = "exclusive" + limit.title()
    choices = [
        lambda: {"type": dice.choice(TYPES)}, lambda: {"type": dice.sample(TYPES, 3)}, lambda: {"required": names()},
        lambda: {"enum": [random_value(dice, 1), *dice.sample(SCALARS, 2)]}, lambda: {"const": dice.choice(SCALARS)},
        lambda: {dice.choice(["min", "max"]) + dice.choice(["Length", "Items", "Properties"]): dice.randrange(3)},
        lambda: {limit: dice.randrange(3)}, lambda: {limit: 1, exclusive: True} if draft == 4 else {exclusive: dice.randrange(3)},
        lambda: {"multipleOf": dice.randint(1, 3)}, lambda: {"uniqueItems": True},
        lambda: {"pattern": dice.choice(["^a", "^ab", "^ab?", "c$"])}, lambda: {"format": dice.choice(["date", "ipv4"])},
        lambda: {"dependentRequired" if draft == 2020 else "dependencies": {dice.choice(NAMES): names()}},
        lambda: {dice.choice(["additionalProperties", "unevaluatedProperties", "unevaluatedItems"]): False}]
    applicators = [
        lambda: {"properties": {name: part() for name in names()}}, lambda: {"properties": {"a": {"$ref": "#/definitions/near"}}},
        lambda: {"properties": {name: part() for name in names()}, "additionalProperties": False},
        lambda: {"patternProperties": {dice.choice(["^x-", "^a", "c$"]): part()}},
        lambda: {dice.choice(["allOf", "anyOf", "oneOf"]): [part(), part()]}, lambda: {"oneOf": [part(), part(), part()]},
        lambda: {dice.choice(["not", "items", "contains", "propertyNames", "additionalProperties", "unevaluatedProperties"]): part()},
        lambda: {"if": part(), dice.choice(["then", "else"]): part()},
        lambda: {"contains": part(), dice.choice(["minContains", "maxContains"]): dice.randrange(3)},
        lambda: {"prefixItems": [part()]} if draft == 2020 else {"items": [part()], "additionalItems": part()},
        lambda: {"dependentSchemas" if draft == 2020 else "dependencies": {dice.choice(NAMES): part()}}]
    return dice.choice(applicators if depth and dice.random() < 0.6 else choices)()


class Subschema(dict):
    """Tells a schema from the other objects of a document."""


def random_schema(dice, draft, depth):
    return Subschema(item for _ in range(dice.randint(1, depth + 1)) for item in random_keywords(dice, draft, depth).items())


def subschemas(value):
    if isinstance(value, Subschema):
        yield value
    for child in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from subschemas(child)


def random_change(dice, draft):
    """The compatibility check does not look behind two references, so it accepts every such change."""
    old = random_schema(dice, draft, 2)
    new = copy.deepcopy(old)
    edited = dice.choice(list(subschemas(new)))
    if dice.random() < 0.6:
        del edited[dice.choice(list(edited))]
    if dice.random() < 0.6:
        edited.update(random_keywords(dice, draft, 1))
    return [{"$schema": DRAFTS[draft], "type": "object", "properties": {"value": {"$ref": "#/definitions/far"}},
             "definitions": {"far": {"$ref": "#/definitions/near"}, "near": schema}} for schema in (old, new)]


@pytest.mark.parametrize("seed", range(12 if LONG else 1))
@pytest.mark.parametrize("draft", DRAFTS)
def test_a_validator_refuses_no_old_record_after_a_quiet_change(registrar, tmp_path, draft, seed):
    dice = random.Random(f"{draft} {seed}")
    pairs = [random_change(dice, draft) for _ in range(100 if LONG else 40)]
    records = [{"value": value} for value in SCALARS + [random_value(dice) for _ in range(400 if LONG else 150)]]
    formats = None if draft == 2020 else jsonschema.FormatChecker(["date", "ipv4"])
    warned = confirmed = 0
    for pair, report in zip(pairs, check_pairs(registrar, tmp_path, "schema.json", pairs), strict=True):
        old, new = (jsonschema.validators.validator_for(schema)(schema, format_checker=formats) for schema in pair)
        refused = next((record for record in records if not new.is_valid(record) and old.is_valid(record)), None)
        assert report["verdict"] in ("compatible", "refused", "incompatible"), report
        # A finding that declares all old records valid is no warning, so the validator has to agree with it.
        losses = [one for one in report["findings"] if "Every old record stays valid" not in one["cause"]]
        has_warning = bool(losses or report.get("warnings"))
        assert has_warning or not refused, (refused, pair)
        # An order that the registry's rules allow too is named first.
        is_only_refused = report["findings"] and not has_warning
        safe_orders = ("any", "consumers-first", *(["producers-first"] if is_only_refused else []))
        assert has_warning != (report.get("upgrade") in safe_orders), report
        warned += has_warning
        confirmed += bool(refused)
    # Random records miss some of the values that show a loss.
    assert confirmed >= warned / 2 > 0


INTEGERS = {"bool": [True], "int32": [-2**31, 2**31 - 1], "uint32": [2**32 - 1], "int64": [-2**63, 2**63 - 1], "uint64": [2**64 - 1]}
INTEGERS |= {name + bits: INTEGERS[like + bits] for name, like in [("sint", "int"), ("sfixed", "int"), ("fixed", "uint")]
             for bits in ("32", "64")}


def message_class(scalar):
    field = {"name": "a", "number": 1, "type": f"TYPE_{scalar.upper()}"}
    pool = descriptor_pool.DescriptorPool()
    pool.Add(descriptor_pb2.FileDescriptorProto(name="m.proto", syntax="proto3", message_type=[{"name": "M", "field": [field]}]))
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("M"))


@pytest.mark.parametrize("shape", ["%s a = 1;", "repeated %s a = 1;", "map<%s, bool> a = 1;", "map<bool, %s> a = 1;",
                                   "oneof o { %s a = 1; }"])
def test_a_pair_of_protobuf_integers_is_flagged_exactly_if_the_library_reads_another_value(registrar, tmp_path, shape):
    classes = {scalar: message_class(scalar) for scalar in INTEGERS}
    pairs = list(itertools.permutations(INTEGERS, 2))
    texts = [[f'syntax = "proto3"; package p{index}; message M {{ {shape % scalar} }}' for scalar in pair]
             for index, pair in enumerate(pairs)]
    for (old, new), report in zip(pairs, check_pairs(registrar, tmp_path, "proto", texts), strict=True):
        is_harmful = any(classes[new].FromString(classes[old](a=value).SerializeToString()).a != value for value in INTEGERS[old])
        assert bool(report["findings"] or report.get("warnings")) == is_harmful, (old, new, report)


@pytest.mark.parametrize(("ending", "old", "new", "level", "order", "kinds"), [
    ("proto", "enum E { Z = 0; }", "enum E { Z = 0; A = 1; }", "FULL", "consumers-first", ["UNKNOWN_SYMBOL"]),
    ("proto", "enum E { Z = 0; }", "enum E { Z = 0; A = 1; }", "BACKWARD", "consumers-first", []),
    ("proto", "message M { required int32 a = 1; }", "message M { optional int32 a = 1; }", "BACKWARD", "consumers-first", []),
    ("json", {"type": "string", "enum": ["a"]}, {"anyOf": [{"type": "string", "enum": ["a"]}, {"type": "null"}]},
     "BACKWARD", "consumers-first", []),
    ("json", *({"type": "object", "propertyNames": {"pattern": pattern}} for pattern in ("^[a-z]+$", r"^\w+$")),
     "BACKWARD", "consumers-first", []),
    ("json", *({"type": "object", "propertyNames": {"pattern": pattern}} for pattern in ("^[a-z]+$", r"^(?!_)\w+$")),
     "BACKWARD", None, ["UNDECIDED"])])
def test_the_order_of_upgrades_agrees_with_the_warnings(registrar, tmp_path, ending, old, new, level, order, kinds):
    write(tmp_path, {f"old.{ending}": old, f"new.{ending}": new})
    [report] = json.loads(registrar("check", f"new.{ending}", "--against", f"old.{ending}", "--level", level, "--output=json").stdout)
    assert (report.get("upgrade"), [warning["kind"] for warning in report.get("warnings", [])]) == (order, kinds)
