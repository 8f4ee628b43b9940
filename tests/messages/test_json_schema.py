"""JSON messages in both directions: the verdicts are those of `jsonschema`, and each text stays as it is."""
import base64
import copy
import json
import random
from urllib.parse import urlencode

import jsonschema
import pytest
import referencing

from messages import extremes
from serve.http_client import Http

NUMBERS = [0, -1, 1.0, 0.1, 2**53 + 1, 2**63, -(2**63) - 1, 2**64, 31415926535897932384, 5e-324, 1.7976931348623157e308]
LEAVES = [None, True, False, [], {}, "aa", "x-a", "<ab>", " ", *NUMBERS, *extremes.TEXTS]
PATTERNS = [r"^(?!\s*$).+", r"^\<[a-z]+\>$", r"(?<=g)r", r"^(a)\1", "^[a-z]*$", r"^(?!x-)"]
NAMES = ["a", "b", "x-a", "é"]
DRAFTS = ["http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2019-09/schema", "https://json-schema.org/draft/2020-12/schema"]


def generated(rng, depth=0):
    def inner():
        return generated(rng, depth + 1)

    choices = [
        lambda: {"type": rng.sample(["null", "boolean", "integer", "number", "string", "array", "object"], 4)},
        lambda: {rng.choice(["minimum", "maximum", "exclusiveMinimum"]): rng.choice([0, 0.1, 2**53, 2**63 - 1, -(2**63), 2**64 - 1])},
        lambda: {"pattern": rng.choice(PATTERNS), "maxLength": rng.choice([2, 8, 500])},
        lambda: {"not": {"enum": rng.sample(["a", None, 1, 0.1, 2**53, [], {}], 3)}},
        lambda: {"properties": {name: inner() for name in NAMES[:2]}, "required": NAMES[:rng.randrange(2)], "additionalProperties": inner()},
        lambda: {"patternProperties": {rng.choice(PATTERNS): inner()}},
        lambda: {"items": inner(), "uniqueItems": rng.random() < 0.5},
        lambda: {rng.choice(["anyOf", "allOf", "oneOf"]): [inner(), inner()]},
    ]
    return rng.choice(choices[:4] if depth > 2 else choices[4:] if depth == 0 else choices)()


def value(rng, depth=0):
    kind = rng.randrange(3 if depth == 0 else 6) if depth < 3 else 2
    if kind == 0:
        return [value(rng, depth + 1) for _ in range(rng.randrange(3))]
    return {name: value(rng, depth + 1) for name in rng.sample(NAMES, rng.randrange(4))} if kind == 1 else rng.choice(LEAVES)


def changed(rng, original):
    """Returns a copy with another value at one place."""
    parent, key = (top := [copy.deepcopy(original)]), 0
    while isinstance(parent[key], dict | list) and parent[key] and rng.random() < 0.9:
        parent = parent[key]
        key = rng.choice(list(parent) if isinstance(parent, dict) else range(len(parent)))
    parent[key] = rng.choice(LEAVES)
    return top[0]


def compare(registry, schema, values):
    validator = jsonschema.validators.validator_for(schema, jsonschema.Draft7Validator)(schema, registry=referencing.Registry())
    schema_id, texts = registry.add(schema, "JSON"), [json.dumps(one, separators=(",", ":"), ensure_ascii=False).encode() for one in values]
    invalid = [number for number, one in enumerate(values, 1) if not validator.is_valid(one)]
    valid = [text for number, text in enumerate(texts, 1) if number not in invalid]
    refused, lines = registry.failed("encode", "--id", schema_id, "--framing", "bare", input=b"\n".join(texts))
    assert (refused, lines) == (invalid, [text.hex().encode() for text in valid])
    refused, lines = registry.failed("decode", input="\n".join(f"00{schema_id:08x}{text.hex()}" for text in texts))
    assert (refused, [json.loads(line, parse_float=str) for line in lines]) == (invalid, [json.loads(text, parse_float=str) for text in valid])
    return invalid


@pytest.mark.parametrize("seed", extremes.SEEDS)
def test_generated_schemas_agree_with_jsonschema(registry, seed):
    rng = random.Random(seed)
    compare(registry, {"$schema": DRAFTS[seed % 3]} | generated(rng), [value(rng) for _ in range(4 * extremes.VALUES)])


def test_real_schemas_agree_with_jsonschema(registry, real):
    paths = sorted((real / "schemastore/schemas").iterdir())
    assert len(paths) > 50
    for path in extremes.sample(paths, 6):
        print(path)
        rng, instance = random.Random(0), json.loads((real / "schemastore/valid" / path.name).read_text())
        assert 1 not in compare(registry, json.loads(path.read_text()), [instance, *(changed(rng, instance) for _ in range(extremes.VALUES))])


@pytest.mark.parametrize("keywords", [{"contentMediaType": "application/json"},
                                      *({"contentEncoding": name} for name in ["base64", "base64url", "base32", "base32hex", "base16"])])
def test_the_content_of_a_string_is_not_checked(registry, keywords):
    assert compare(registry, {"type": "string"} | keywords, ["QUJD\r\nRA==", "QQ", "", 1]) == [4]


def test_a_reference_resolves_beside_a_urn_id(registry):
    registry.add({"properties": {"zip": {"type": "string"}}}, "JSON", subject="address")
    schema_id = registry.add({"$id": "urn:shop:order", "properties": {"to": {"$ref": "address.json"}}}, "JSON", [("address.json", "address")])
    assert registry.failed("encode", "--id", schema_id, input='{"to": {"zip": "1"}} {"to": {"zip": 1}}')[0] == [2]


def test_the_routes_and_the_web_ui_keep_the_digits(registry):
    text, schema_id, http = b"[31415926535897932384,0.10000000000000000001]", registry.add({"type": "array"}, "JSON"), Http(registry.url)
    message = bytes.fromhex(f"00{schema_id:08x}") + text
    http.connection.request("POST", "/x/encode", b'{"id": %d, "value": %s}' % (schema_id, text), {"Content-Type": "application/json"})
    assert json.load(http.connection.getresponse())["message"] == base64.b64encode(message).decode()
    assert text in http.post("/x/decode", {"message": base64.b64encode(message).decode()}).body
    page = http.get("/ui/decode?" + urlencode({"message": message.hex()}), headers={"Accept": "text/html"}).body
    assert b"31415926535897932384" in page and b"0.10000000000000000001" in page


def test_the_routes_take_the_choices_of_the_commands(registry):
    schema_id = registry.add(["null", {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}, {"type": "int", "logicalType": "date"}])
    body = {"id": schema_id, "value": {"bytes": "09"}, "framing": "bare"}
    assert "'avroJson'" in registry.post("/x/encode", body).json["message"]
    assert registry.post("/x/encode", body | {"avroJson": "standard"}).json["message"] == "AgQwOQ=="
    assert registry.post("/x/decode", {"id": schema_id, "bare": True, "message": "AgQwOQ=="}).json["value"] == {"bytes": "123.45"}
    assert registry.post("/x/decode", {"id": schema_id, "bare": True, "message": "BAA=", "isoTimes": True}).json["value"] == {"int": "1970-01-01"}
    schema_id = registry.add('syntax = "proto3"; message Z { int32 a = 1; }', "PROTOBUF")
    answer = registry.post("/x/decode", {"id": schema_id, "bare": True, "message": "EAI=", "zeroValues": True}).json
    assert (answer["value"], answer["unknownFields"]) == ({"a": 0}, 1)
