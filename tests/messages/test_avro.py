"""Avro in both directions and both JSON forms, against fastavro."""
import datetime
import decimal
import io
import itertools
import json
import math
import random
import re
import struct

import fastavro
import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient, topic_subject_name_strategy
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from messages import extremes

PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "string", "bytes"]
NAMED = ("record", "error", "enum", "fixed")


def written(schema, value):
    out = io.BytesIO()
    fastavro.schemaless_writer(out, schema, value)
    return out.getvalue()


def record(name="R", **fields):
    """A field is its type, or a pair of its type and its other members."""
    pairs = {key: of if isinstance(of, tuple) else (of, {}) for key, of in fields.items()}
    return {"type": "record", "name": name, "fields": [{"name": key, "type": of, **more} for key, (of, more) in pairs.items()]}


def generated(rng, numbers, depth=0):
    kind = rng.choice(PRIMITIVES + ["decimal", "decimal", "fixed", "enum"] + ["record", "array", "map", "union", "union"] * (4 - depth))
    name = f"n{rng.randrange(2)}.T{next(numbers)}"
    if kind == "record" or depth == 0:
        fields = {f"f{at}": generated(rng, numbers, depth + 1) for at in range(rng.randrange(5) + 4 * (depth == 0))}
        return record(name, **fields, **({"next": ["null", name]} if rng.random() < 0.2 else {}))
    if kind == "union":
        branches = [generated(rng, numbers, depth + 1) for _ in range(rng.randint(1, 4))] + ["null"] * rng.randrange(2)
        distinct = {of if isinstance(of, str) else of.get("name", of["type"]): of for of in branches if not isinstance(of, list)}
        return list(distinct.values()) or ["int"]
    if kind == "decimal":
        precision = rng.choice([1, 2, 9, 18, 19, 20, 38, 76])
        base = rng.choice([{"type": "bytes"}, {"type": "fixed", "name": name, "size": precision // 2 + 1}])
        return base | {"logicalType": "decimal", "precision": precision, "scale": rng.randint(0, precision)}
    if kind in ("array", "map"):
        return {"type": kind, "items" if kind == "array" else "values": generated(rng, numbers, depth + 1)}
    more = {"fixed": {"size": rng.randrange(4)}, "enum": {"symbols": ["A", "B", "C"]}}
    return {"type": kind, "name": name, **more[kind]} if kind in more else kind


class Float(float):
    """Equal to the shortest text of the same float."""

    def __eq__(self, other):
        digits = next(count for count in range(1, 10) if self.rounds_to(float(f"{self:.{count}g}")))
        return isinstance(other, float) and self.rounds_to(other) and float(f"{other:.{digits}g}") == other

    def rounds_to(self, other):
        return abs(other) < 3.4028236e38 and struct.pack("f", other) == struct.pack("f", self)


class Values:
    """Makes each value three times: for fastavro, in the plain form and in the standard form."""

    def __init__(self, rng, schema):
        self.rng, self.named = rng, {}
        self.schema = fastavro.parse_schema(without_times(schema), self.named)

    def make(self, of, depth=0):
        of = self.named.get(of, of) if isinstance(of, str) else of
        if isinstance(of, list):
            return self.union(of, depth)
        kind, count = of if isinstance(of, str) else of["type"], self.rng.randrange(3) if depth < 5 else 0
        if kind == "array":
            items = [self.make(of["items"], depth + 1) for _ in range(count)]
            return [[item[form] for item in items] for form in range(3)]
        if kind in ("map", "record", "error"):
            keys = sorted(self.rng.sample(extremes.TEXTS, count), key=str.encode)
            types = dict.fromkeys(keys, of["values"]) if kind == "map" else {field["name"]: field["type"] for field in of["fields"]}
            members = {key: self.make(inner, depth + 1) for key, inner in types.items()}
            return [{key: member[form] for key, member in members.items()} for form in range(3)]
        return self.decimal(of) if "logicalType" in of else self.scalar(kind, of)

    def union(self, branches, depth):
        branch = "null" if depth > 5 and "null" in branches else self.rng.choice(branches)
        name = branch if isinstance(branch, str) else branch["name"] if branch["type"] in NAMED else branch["type"]
        native, plain, standard = self.make(branch, depth + 1)
        if name == "null":
            return None, None, None
        return (name, native), {name: plain} if len(branches) - branches.count("null") > 1 else plain, {name: standard}

    def decimal(self, of):
        most = 10 ** of["precision"] - 1
        number = self.rng.choice([0, most, -most, -1, max(-most, -128), min(most, 128), self.rng.randint(-most, most)])
        data = number.to_bytes(of.get("size") or (number + (number < 0)).bit_length() // 8 + 1, "big", signed=True)
        return data, format(decimal.Decimal(f"{number}e-{of.get('scale', 0)}"), "f"), data.decode("latin1")

    def scalar(self, kind, of):
        rng = self.rng
        if kind in ("bytes", "fixed"):
            data = rng.randbytes(of["size"]) if kind == "fixed" else extremes.binary(rng)
            return data, data.decode("latin1"), data.decode("latin1")
        if kind in ("float", "double"):
            number = extremes.floating(rng, kind[0])
            shown = json.dumps(number) if not math.isfinite(number) else Float(number) if kind == "float" else number
            return number, shown, shown
        if kind in ("int", "long"):
            return [extremes.integer(rng, 32 if kind == "int" else 64)] * 3
        return [rng.choice(of["symbols"] if kind == "enum" else {"null": [None], "boolean": [True, False], "string": extremes.TEXTS}[kind])] * 3


def without_times(schema):
    """fastavro makes Python's dates of them, which do not hold the extremes."""
    if isinstance(schema, list):
        return [without_times(part) for part in schema]
    if not isinstance(schema, dict):
        return schema
    return {key: without_times(part) for key, part in schema.items() if key != "logicalType" or part == "decimal"}


def compare(registry, schema, seed):
    values, schema_id = Values(random.Random(seed), schema), registry.add(schema)
    natives, plain, standard = zip(*(values.make(values.schema) for _ in range(extremes.VALUES)), strict=True)
    theirs = [written(values.schema, native) for native in natives]
    for form, expected in ("plain", plain), ("standard", standard):
        printed = registry.decode_bare(schema_id, theirs, "--avro-json", form)
        assert list(expected) == printed
        assert registry.encode_bare(schema_id, printed, "--avro-json", form) == theirs
    # Without a choice, no value gets other bytes.
    refused, lines = registry.failed("encode", "--id", schema_id, "--framing", "bare", input="\n".join(map(json.dumps, plain)))
    assert lines == [payload.hex().encode() for number, payload in enumerate(theirs, 1) if number not in refused]
    assert not refused or "decimal" in json.dumps(schema)


@pytest.mark.parametrize("seed", extremes.SEEDS)
def test_generated_schemas_agree_with_fastavro(registry, seed):
    compare(registry, generated(random.Random(seed), itertools.count()), seed)


def without_comments(text):
    return re.sub(r'("(?:[^"\\]|\\.)*")|//[^\n]*|/\*.*?\*/', lambda found: found[1] or "", text, flags=re.S)


def test_real_schemas_agree_with_fastavro(registry, real):
    paths = sorted([*real.glob("datagen/*.avro"), *real.glob("avro/schemas/*.avsc")])
    assert len(paths) > 40
    for path in extremes.sample(paths, 4):
        print(path)
        compare(registry, json.loads(without_comments(path.read_text())), 0)


def test_decimals_are_the_numbers_that_fastavro_reads(registry):
    schema = record(a={"type": "bytes", "logicalType": "decimal", "precision": 38, "scale": 18})
    texts = ["99999999999999.999", "1.000000000000000001", "-99999999999999999999.999999999999999999", "0E-8", "1.5e3", "-1e-18"]
    lines = registry.lines("encode", "--id", registry.add(schema), "--framing", "bare", input=" ".join(f'{{"a": {text}}}' for text in texts))
    assert [fastavro.schemaless_reader(io.BytesIO(bytes.fromhex(line)), schema)["a"] for line in lines] == list(map(decimal.Decimal, texts))


def test_a_decimal_that_is_the_whole_schema_has_no_length_as_with_confluents_client(registry):
    schema = {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}
    serializer = AvroSerializer(SchemaRegistryClient({"url": registry.url}), json.dumps(schema), conf={"subject.name.strategy": topic_subject_name_strategy})
    # The first byte of 513 could be the length of the second.
    message = serializer((513).to_bytes(2, "big"), SerializationContext("amounts", MessageField.VALUE))
    assert registry.decode(message.hex()) == ["5.13"]
    assert registry.lines("encode", "--subject", "amounts-value", input="5.13") == [message.hex()]
    file = io.BytesIO()
    fastavro.writer(file, schema, [decimal.Decimal("5.13"), decimal.Decimal("-0.01")])
    assert registry.decode(file.getvalue()) == ["5.13", "-0.01"]


@pytest.mark.parametrize(("branches", "text", "chosen"), [
    ([record("A", x="float"), record("B", x="double")], '{"x": 0.1}', "A"),
    ([record("A", x="float"), record("B", x="double")], '{"x": 1234567.891}', "B"),
    ([record("A", x="float"), record("B", x="double")], '{"x": 0.10000000000000000001}', "B"),
    ([record("A", x="float"), record("B", x="float"), record("C", y="double")], '{"x": 1234567.891}', "A"),
    (["null", "string", record("A", x="float"), record("B", x="double"), record("C", x="int"), record("D", x="long")], '{"x": 9007199254740993}', "D"),
    ([{"type": "map", "values": "float"}, record("B", x="int")], '{"x": 16777217}', "B"),
    ([record("A", x={"type": "array", "items": ["null", "float"]}), {"type": "map", "values": {"type": "array", "items": "double"}}],
     '{"x": [1, 1234567.891]}', "map"),
    # A default is no number of the message.
    ([record("A", x="int", y=("double", {"default": 0.1}), z=("float", {"default": 0.123456789})), record("B", x="int")], '{"x": 1}', "A"),
])
def test_an_object_takes_the_first_branch_that_keeps_its_numbers(registry, branches, text, chosen):
    schema_id = registry.add(record(before="int", u=branches, after="int"))
    plain, wrapped = (f'{{"before": 1, "u": {value}, "after": 2}}' for value in (text, f'{{"{chosen}": {text}}}'))
    assert registry.lines("encode", "--id", schema_id, input=plain) == registry.lines("encode", "--id", schema_id, input=wrapped)


def test_the_branches_of_nested_unions_are_not_weighed_again_at_each_level(registry):
    schema_id = registry.add(record("A", x="float", next=["null", "A", record("B", x="double", next=["null", "A", "B"])]))
    plain = wrapped = None
    for _ in range(25):
        plain, wrapped = {"x": 1234567.891, "next": plain}, {"B": {"x": 1234567.891, "next": wrapped}}
    ours, expected = registry.encode_bare(schema_id, [{"x": 1, "next": plain}, {"x": 1, "next": wrapped}])
    assert ours == expected


def test_the_json_that_fastavro_writes_is_read_with_the_flag_and_refused_without(registry):
    schema = record(amount=["null", {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}])
    value, text, schema_id = {"amount": decimal.Decimal("123.45")}, io.StringIO(), registry.add(schema)
    fastavro.json_writer(text, schema, [value])
    assert registry.encode_bare(schema_id, [json.loads(text.getvalue())], "--avro-json", "standard") == [written(schema, value)]
    assert "--avro-json standard" in registry.refusal("encode", "--id", schema_id, input=text.getvalue())


def test_times_are_those_of_fastavro(registry):
    names = ["date", "time-millis", "time-micros", "timestamp-millis", "timestamp-micros", "local-timestamp-millis", "local-timestamp-micros"]
    schema = record(**{f"f{at}": {"type": "int" if at < 2 else "long", "logicalType": name} for at, name in enumerate(names)})
    rng, rows = random.Random(0), []
    for days in [0, 3_652_058, 719_162, 730_178, 693_654, *(rng.randrange(3_652_059) for _ in range(2000))]:
        micros = datetime.datetime.min + datetime.timedelta(days, microseconds=rng.randrange(86_400_000_000))
        millis = micros.replace(microsecond=micros.microsecond // 1000 * 1000)
        row = [micros.date(), millis.time(), micros.time(), millis.replace(tzinfo=datetime.UTC), micros.replace(tzinfo=datetime.UTC), millis, micros]
        rows.append({f"f{at}": value for at, value in enumerate(row)})
    schema_id, parsed = registry.add(schema), fastavro.parse_schema(schema)
    ours = registry.encode_bare(schema_id, [{key: value.isoformat() for key, value in row.items()} for row in rows])
    assert [fastavro.schemaless_reader(io.BytesIO(payload), parsed) for payload in ours] == rows
    for row, printed in zip(rows, registry.decode_bare(schema_id, ours, "--iso-times"), strict=True):
        assert {key: type(row[key]).fromisoformat(text) for key, text in printed.items()} == row


def test_a_reader_gets_what_fastavro_resolves(registry, tmp_path):
    state = {"type": "enum", "name": "State", "symbols": ["A", "B", "C"]}
    writer = record("a.Old", gone={"type": "array", "items": "string"}, n="int", f="float", s="string", e=state, u=["null", "int"], was="long",
                    m={"type": "map", "values": record("In", x="int", y="int")})
    reader = record("New", m={"type": "map", "values": record("In", y="long")}, added=(["null", "int"], {"default": None}),
                    n=["null", "double"], f="double", s="string", e=state | {"symbols": ["C", "A"], "default": "A"}, u=["long", "null"],
                    now=("long", {"aliases": ["was"]})) | {"aliases": ["a.Old"]}
    values = [{"gone": ["x"], "n": -3, "f": 0.1, "s": "é", "e": e, "u": u, "was": 7, "m": {"k": {"x": 1, "y": 2}}} for e, u in [("B", None), ("C", 1)]]
    payloads, writer_id = [written(writer, value) for value in values], registry.add(writer)
    expected = [fastavro.schemaless_reader(io.BytesIO(payload), writer, reader) for payload in payloads]
    (tmp_path / "reader.avsc").write_text(json.dumps(reader))
    for source in tmp_path / "reader.avsc", f"id:{registry.add(reader, subject='reader')}", "subject:reader@1":
        assert registry.decode_bare(writer_id, payloads, "--reader", source) == expected
    strict = registry.add(record("a.Old", new="int"))
    assert "missing, at /new" in registry.refusal("decode", "--reader", f"id:{strict}", input=f"00{writer_id:08x}{payloads[0].hex()}")


def test_crossing_aliases_are_read_as_in_java(registry):
    """The expected values are those of Java's `GenericDatumReader`."""
    writer = record(a="int", b="int")
    a, b = ("int", {"aliases": ["b"]}), ("int", {"aliases": ["a"]})
    writer_id, payload = registry.add(writer), written(writer, {"a": 1, "b": 2})
    for reader, expected in [(record(a=a, b=b), {"a": 1, "b": 2}), (record(a=a, b="int"), {"a": 1, "b": 2}),
                             (record(a=a, b=b, c=("int", {"default": 0})), {"a": 1, "b": 2, "c": 0}), (record(b=b, a=a), {"b": 1, "a": 2})]:
        assert registry.decode_bare(writer_id, [payload], "--reader", f"id:{registry.add(reader)}") == [expected]
    clash = registry.add(record(a=a, b="long"))
    assert "stands for two" in registry.refusal("decode", "--reader", f"id:{clash}", input=f"00{writer_id:08x}{payload.hex()}")


def test_a_uuid_in_a_fixed_type_has_its_usual_text(registry):
    schema_id = registry.add(record(id=["null", {"type": "fixed", "name": "Id", "size": 16, "logicalType": "uuid"}]))
    text, raw = "00010203-0405-0607-0809-0a0b0c0d0e0f", bytes(range(16))
    assert registry.encode_bare(schema_id, [{"id": text}, {"id": raw.decode()}]) == [b"\x02" + raw] * 2
    assert registry.decode_bare(schema_id, [b"\x02" + raw]) == [{"id": text}]
    assert registry.decode_bare(schema_id, [b"\x02" + raw], "--avro-json", "standard") == [{"id": {"Id": raw.decode()}}]


def test_a_reader_with_another_scale_is_refused(registry):
    one, other = (registry.add({"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": scale}) for scale in (2, 3))
    assert "scale or unit differs" in registry.refusal("decode", "--reader", f"id:{other}", input=f"00{one:08x}0201")
