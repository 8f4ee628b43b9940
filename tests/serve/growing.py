"""Schemas that the registry accepts, and whose pages, examples or codecs could grow much faster than their text."""
import json
from collections.abc import Callable, Iterable
from typing import Any

Body = dict[str, Any]
DRAFT_2020 = "https://json-schema.org/draft/2020-12/schema"


def avro(fields: Iterable[Body], name: str = "R", **more: object) -> Body:
    return {"schema": json.dumps({"type": "record", "name": name, "fields": list(fields)}), **more}


def ints(count: int, letter: str = "f") -> list[Body]:
    return [{"name": f"{letter}{n}", "type": "int"} for n in range(count)]


def json_schema(schema: Body) -> Body:
    return {"schemaType": "JSON", "schema": json.dumps(schema, separators=(",", ":"))}


def strings(count: int, letter: str = "p") -> Body:
    return {"type": "object", "properties": {f"{letter}{n}": {"type": "string"} for n in range(count)}}


def protobuf(text: str) -> Body:
    return {"schemaType": "PROTOBUF", "schema": 'syntax = "proto3"; ' + text}


def members(count: int, kind: str = "int32") -> str:
    return "".join(f"{kind} f{n} = {n + 1};" for n in range(count))


def patterns(texts: Iterable[str]) -> Body:
    return json_schema({"type": "object", "properties": {f"p{n}": {"type": "string", "pattern": text} for n, text in enumerate(texts)}})


def letters(count: int) -> list[str]:
    return [r"^\p{Lu}[\p{L} ]{1," + f"{120 + n % 50}}}x{{0,{n // 50}}}$" for n in range(count)]


def nested(levels: int, core: Any, wrap: Callable[[Any], Any]) -> Any:
    for _ in range(levels):
        core = wrap(core)
    return core


def diamonds(levels: int, keyword: str) -> Body:
    """Each level includes the next one twice, and `keyword` asks what all of them have evaluated."""
    links: Body = {f"d{n}": {"allOf": [{"$ref": f"#/$defs/d{n + 1}"}] * 2} for n in range(levels)}
    return json_schema({"$schema": DRAFT_2020, "$defs": links | {f"d{levels}": strings(1)}, "$ref": "#/$defs/d0", keyword: False})


def scopes(levels: int) -> Body:
    """Each level reaches the next one through either of two resources, so the paths to the last one all differ."""
    def resource(name: str, level: int) -> Body:
        following = {side: {"$ref": f"{side}{level + 1}"} for side in "ab" if level < levels}
        return {"$id": name, "$dynamicAnchor": name, "properties": following}
    resources = {f"{side}{n}": resource(f"{side}{n}", n) for n in range(levels + 1) for side in "ab"}
    return json_schema({"$schema": DRAFT_2020, "$id": "https://example.com/root", "$defs": resources, "$ref": "a0"})


def inner_targets(levels: int) -> Body:
    """A reference to each level above many properties."""
    tower = nested(levels, strings(4000), lambda inner: {"items": inner})
    return json_schema({"definitions": {"t": tower}, "anyOf": [{"$ref": "#/definitions/t" + "/items" * n} for n in range(levels)]})


def long_key(letter: str, length: int, count: int) -> Body:
    return json_schema({"type": "object", "properties": {"k" * length: strings(count, letter)}})


def long_field(letter: str) -> Body:
    return avro([{"name": "k" * 200_000, "type": {"type": "record", "name": "Inner", "fields": ints(9000, letter)}}])


def attributes(value: int) -> Body:
    return avro([{"name": "k" * 200_000, "type": "int", **{f"a{n}": value for n in range(20_000)}}])


# The versions of each subject, which follow each other under the level NONE.
SUBJECTS: dict[str, Callable[[], list[Body]]] = {
    "letters": lambda: [patterns(letters(50))],
    "more-letters": lambda: [patterns(letters(350))],
    "letters-in-names": lambda: [json_schema({"patternProperties": {text: {} for text in letters(350)}})],
    "many-name-patterns": lambda: [json_schema({"patternProperties": {f"[ab]*a[ab]{{15}}c{n}": {} for n in range(5000)}})],
    "many-classes": lambda: [patterns([r"\p{L}" * 100_000])],
    "many-groups": lambda: [json_schema({"patternProperties": {"(a*)" * 10_000: {}}, "required": ["a" * 2000]})],
    "repeated-repeats": lambda: [patterns(f"((a{{100}}){{100}}){{{n}}}" for n in range(10, 400))],
    "control-escapes": lambda: [patterns([r"\cA" * 100_000])],
    "long-key": lambda: [long_key(letter, 10_000, 1000) for letter in "ab"],
    "longer-key": lambda: [long_key(letter, 400_000, 7000) for letter in "ab"],
    "long-id": lambda: [json_schema({"$id": "https://example.com/" + "k" * 1900, **strings(7000)})],
    "diamond-properties": lambda: [diamonds(40, "unevaluatedProperties")],
    "diamond-items": lambda: [diamonds(40, "unevaluatedItems")],
    "dynamic-scopes": lambda: [scopes(30)],
    "fewer-scopes": lambda: [scopes(11)],
    "inner-targets": lambda: [inner_targets(100)],
    "nested-unevaluated": lambda: [json_schema({"$schema": DRAFT_2020, **nested(
        30, strings(1), lambda inner: {"allOf": [inner], "unevaluatedProperties": False})})],
    "renamed-fields": lambda: [avro(ints(2500, letter)) for letter in "ab"],
    "many-fields": lambda: [avro(ints(35_000, letter)) for letter in "ab"],
    "long-field": lambda: [long_field(letter) for letter in "ab"],
    "long-new-name": lambda: [avro(ints(20_000)), avro([], "k" * 400_000)],
    "many-attributes": lambda: [attributes(value) for value in (1, 2)],
    "long-namespace": lambda: [avro([{"name": "e", "type": {"type": "fixed", "name": "E", "size": 1}},
                                     *({"name": f"f{n}", "type": "E"} for n in range(15_000))], "n." * 490 + "R")],
    "escaped-text": lambda: [json_schema({"description": letter * 2_000_000}) for letter in '"&'],
    "deep-text": lambda: [json_schema({"const": nested(40, [value] * 110_000, lambda inner: [inner])}) for value in (1, 2)],
    "big-metadata": lambda: [avro(ints(1), metadata={"properties": {f"k{n}": "<&>" * 1000 for n in range(1000)}}),
                             *(avro(ints(count)) for count in range(2, 12))],
    "many-symbols": lambda: [{"schema": json.dumps({"type": "enum", "name": "E", "symbols": [f"{letter}{n}" for n in range(110_000)]})}
                             for letter in "ab"],
    "long-message": lambda: [protobuf(f"message {'M' * 400} {{ {members(18_000, kind)} }}") for kind in ("int32", "string")],
    "long-package": lambda: [protobuf(f"package {'p' * 800}; enum E {{ {members(18_000, '').replace('= 1;', '= 0;')} }} message M {{}}")],
    "many-members": lambda: [protobuf(f"message M {{ {members(18_000, kind)} }}") for kind in ("int32", "string")],
}
