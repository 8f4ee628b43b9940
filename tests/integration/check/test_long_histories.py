"""A transitive check of a long history: its verdicts are right, and it is charged only for the work that it does."""
import json
import random

import pytest

from support.registry import Registry, quoted
from support.schema_trees import said, write


def proto(text, **imports):
    lines = "".join(f'import "{name}.proto"; ' for name in imports)
    references = [{"name": f"{name}.proto", "subject": name, "version": version} for name, version in imports.items()]
    return {"schemaType": "PROTOBUF", "schema": f'syntax = "proto3"; {lines}{text}', "references": references}


def post(registry, subject, body, query=""):
    return registry.ask("POST", f"/subjects/{quoted(subject)}/versions{query}", body)


def store(registry, subject, body):
    assert post(registry, subject, body, "?force=true")[0] == 200


def library(messages, note=0):
    body = " ".join(f"message M{number} {{ string a_rather_long_name_of_a_field = 1; }}" for number in range(messages))
    return proto(f"package library; {body} message Note{note} {{}}")


@pytest.mark.parametrize("messages", [300, 9000])
@pytest.mark.parametrize("imported_version", [1, 2])
def test_a_shared_import_is_not_charged_as_parsed_for_each_version(serve, messages, imported_version):
    """The budget allows about five parses of the import. The new version may import another one than its history."""
    registry = Registry(serve(env={"REGISTRAR_MAX_CHECK_STEPS": str(messages * 150)}).url)
    for note in (1, 2):
        store(registry, "library", library(messages, note))
    for number in range(40):
        store(registry, "s", proto(f"message A {{ library.M0 m = 1; int32 n = 2; string note{number} = {10 + number}; }}", library=1))
    registry.do("PUT", "/config/s", {"compatibility": "FULL_TRANSITIVE"})

    assert post(registry, "s", proto("message A { library.M0 m = 1; int32 note0 = 10; }", library=imported_version))[0] == 409
    assert post(registry, "s", proto("message A { library.M0 m = 1; }", library=imported_version))[0] == 200


def test_the_limit_is_reached_at_the_same_version_whatever_is_cached(serve):
    verdicts = []
    for cache_bytes in ("0", "50000000"):
        registry = Registry(serve(env={"REGISTRAR_MAX_CHECK_STEPS": "3000", "REGISTRAR_SCHEMA_CACHE_BYTES": cache_bytes}).url)
        for note in (1, 2):
            store(registry, "library", library(20, note))
        registry.do("PUT", "/config/s", {"compatibility": "BACKWARD_TRANSITIVE"})
        edit, statuses = proto("message A { library.M0 m = 1; }", library=1), []
        for number in range(40):
            store(registry, "s", proto(f"message A {{ library.M0 m = 1; string n = {2 + number}; }}", library=1 + number // 9 % 2))
            statuses += [registry.ask("POST", "/compatibility/subjects/s/versions", edit)[0] for _ in range(3)]
        verdicts.append(statuses)
    assert verdicts[0] == verdicts[1] == sorted(verdicts[0]) and set(verdicts[0]) == {200, 422}


def test_two_maps_with_one_spelling_hide_no_break(online):
    registry = Registry(online.url)
    for version, kind in enumerate(["int32", "string"], 1):
        store(registry, "stock", proto(f"package stock; message Item {{ {kind} count = 1; }} message Shelf {{ map<string, Item> items = 1; }}"))
        store(registry, "shop", proto("package shop; message Item { stock.Shelf shelf = 1; }", stock=version))
        status, _ = post(registry, "orders", proto("package shop; message Order { map<string, Item> items = 1; }", shop=version))
        assert status == (200 if version == 1 else 409)


def test_an_unchanged_import_is_not_compared(online):
    registry = Registry(online.url)
    for members in ("", "string decimal = 2;"):
        store(registry, "money", proto(f"message Money {{ oneof amount {{ int64 cents = 1; {members} }} }}"))
    store(registry, "coupon", proto("message Coupon { Money value = 1; }", money=1))
    store(registry, "payment", proto("message Payment { Money paid = 1; }", money=2))
    store(registry, "orders", proto("message Order { Payment payment = 1; }", payment=1))
    assert post(registry, "orders", proto("message Order { Payment payment = 1; Coupon coupon = 2; }", coupon=1, payment=1))[0] == 200


def avro(dice, padding):
    """A record whose documentation and properties look like parts of a schema, so that only a true reading tells them apart."""
    decoy = {"doc": '"type":"int"}],\\', "extra": {"type": "long", "fields": [{"name": "a"}], "default": 1}}
    types = ["int", "long", ["null", "int"], {"type": "array", "items": "int"} | decoy, {"type": "map", "values": "long"},
             {"type": "enum", "name": "E", "symbols": dice.sample("ABC", dice.choice([2, 3, 3]))} | dice.choice([{}, decoy]),
             {"type": "fixed", "name": "F", "size": dice.choice([1, 1, 2])}]
    fields = [{"name": "a", "type": dice.choice(types[:2] * 3 + types[1:3]), "order": "ignore"} | decoy,
              {"name": "b", "type": ["null", *types[3:]], "default": None},
              {"name": dice.choice("cccd"), "type": "int"} | dice.choice([{}, {"default": 0}, {"default": 0}, {"aliases": ["c", "e"]}])]
    return {"type": "record", "name": "A", "fields": fields, "samples": padding}


@pytest.mark.parametrize("level", ["BACKWARD_TRANSITIVE", "FORWARD_TRANSITIVE"])
def test_a_long_avro_text_gets_the_verdict_of_a_short_one(online, level):
    registry, verdicts = Registry(online.url), {}
    for subject, padding in [("short", []), ("long", ['"]}' + "x" * 100] * 400)]:
        for seed in range(40):
            dice, name = random.Random(seed), f"{subject}{seed}"
            older, new = avro(dice, padding), avro(dice, padding)
            for schema in (older, new | {"doc": "the latest"}):
                store(registry, name, {"schema": json.dumps(schema)})
            registry.do("PUT", f"/config/{name}", {"compatibility": level})
            # The second text is another request, and meets what the first has left in the schema cache.
            answer, again = (registry.do("POST", f"/compatibility/subjects/{name}/versions?verbose=true", {"schema": text})
                             for text in (json.dumps(new), json.dumps(new, indent=1)))
            assert answer == again
            verdicts.setdefault(subject, []).append((answer["is_compatible"], len(answer["messages"])))
    assert verdicts["long"] == verdicts["short"] and {is_compatible for is_compatible, _ in verdicts["long"]} == {True, False}


PROTO2 = 'syntax = "proto2"; '
ENUM = "message A { optional E e = 1; } enum E { %s }"


@pytest.mark.parametrize(("old", "new", "line"), [
    ("message A {} message B {}", "message B {} message A {}", "~ (file) (first message): A -> B"),
    ("message A {}", "message B {} message A {}", "~ (file) (first message): A -> B"),
    ("message A {} message B {} message C {}", "message A {} message C {} message B {}", "~ (file) (order of messages): A, B, C -> A, C, B"),
    ("message A { message B {} message C {} }", "message A { message C {} message B {} }", "~ A (order of messages): B, C -> C, B"),
    (ENUM % "X = 1; Y = 2;", ENUM % "Y = 2; X = 1;", "~ E (first constant): X -> Y"),
    (ENUM % "X = 1; Y = 2; Z = 3;", ENUM % "X = 1; Z = 3; Y = 2;", None),
    ("message A { optional int32 a = 1; optional int32 b = 2; }", "message A { optional int32 b = 2; optional int32 a = 1; }", None)])
def test_diff_shows_the_changes_of_order_that_alter_records(online, tmp_path, old, new, line):
    write(tmp_path, {"old.proto": PROTO2 + old, "new.proto": PROTO2 + new})
    for text in (old, new):
        store(Registry(online.url), "s", {"schemaType": "PROTOBUF", "schema": PROTO2 + text})
    for sides in [("old.proto", "new.proto"), ("s@1", "s@2")]:
        lines = online("diff", *sides).stdout.splitlines()
        assert line in lines if line else not lines

    write(tmp_path, {"registrar.toml": 'normalize = true\n[[subjects]]\nfiles = "new.proto"\ntopic = "pushed"\n', "old.proto": None})
    said(online("push"))
    assert not said(online("diff", "new.proto", "--subject", "pushed-value", "--exit-code"))
