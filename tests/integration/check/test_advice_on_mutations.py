"""Schemas are mutated at random, at every level. All advice must work, and other libraries must read the same values after `--fix`.

With `-s` it prints the share of findings at a mutated declaration, and the share of refusals that have a proven edit.
"""
import collections
import io
import json
import os
import random
import re

import fastavro
import fastavro.utils
import jsonschema
import pytest
from google.protobuf import descriptor_pb2
from grpc_tools import protoc

from support.advice_following import follow, paste
from support.registry import Registry
from support.schema_trees import closed, record, said, without_comments, write

ROUNDS = 20 if os.environ.get("REGISTRAR_LONG") == "1" else 1
LEVELS = ["NONE", *(name + end for name in ("BACKWARD", "FORWARD", "FULL") for end in ("", "_TRANSITIVE"))]
TEXT = {"type": "string"}
OWN = {
    "avsc": json.dumps(record("shop.Order", id="int", note="string", buyer=["null", record("Buyer", email="string", age="int")])),
    "json": json.dumps(closed(id=TEXT, note=TEXT, buyer={"oneOf": [{"type": "null"}, closed(email=TEXT, town=TEXT)]})),
    "proto": 'syntax = "proto2";\nmessage Order {\n  required string id = 1;\n  optional string note = 2;\n  optional string town = 3;\n}',
}
REAL = {"avsc": "datagen/**/*.avro", "json": "schemastore/schemas/*.json", "proto": "googleapis/**/*.proto"}
PROTO_FIELD = re.compile(r"  (optional |required |)string (\w+) = (\d+);")


def objects(value):
    if isinstance(value, dict):
        yield value
    for child in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from objects(child)


def mutate_avro(text, fresh, dice):
    """Each mutation returns the new text, and what a line of the mutated declaration or of its container has."""
    schema = json.loads(text)
    places = [(owner, field) for owner in objects(schema) if owner.get("type") == "record" for field in owner["fields"]
              if not any("name" in one for one in objects(field["type"]))]
    owner, field = dice.choice(places)
    how = dice.choice(["add", "rename", "retype", "remove"])
    if how == "add":
        owner["fields"].append({"name": fresh, "type": "boolean"})
    elif how == "rename":
        field["name"] = fresh
    elif how == "retype":
        field.pop("default", None)
        field["type"] = "boolean"
    else:
        owner["fields"].remove(field)
    return json.dumps(schema, indent=1), ['"type": "boolean"'] if how == "retype" else [fresh, f'"name": "{owner["name"]}"']


def mutate_json(text, fresh, dice):
    schema = json.loads(text)
    owner, name = dice.choice([(owner, name) for owner in objects(schema) if owner.get("type") == "object"
                               for name, one in owner.get("properties", {}).items() if isinstance(one, dict) and one.get("type") == "string"])
    how = dice.choice(["add", "retype", "bound", "remove"])
    if how == "add":
        owner["properties"][fresh] = TEXT
        owner["required"] = [*owner.get("required", []), fresh]
    elif how == "remove":
        del owner["properties"][name]
    else:
        owner["properties"][name] |= {"type": "boolean"} if how == "retype" else {"maxLength": 3}
    marks = {"add": [fresh], "retype": [f'"{name}"', '"type": "boolean"'], "bound": ['"maxLength": 3'], "remove": ['"properties"']}
    return json.dumps(schema, indent=1), marks[how]


def mutate_protobuf(text, fresh, dice):
    lines = text.splitlines()
    at = dice.choice([at for at, line in enumerate(lines) if PROTO_FIELD.fullmatch(line)])
    name, label = PROTO_FIELD.fullmatch(lines[at])[2], "required " if '"proto2"' in text else ""
    owner = next(line for line in reversed(lines[:at]) if line.startswith("message "))
    lines[at], mark = dice.choice([("", owner), (lines[at].replace("string", "int64", 1), f"int64 {name} "),
                                   (f"{lines[at]}\n  {label}bool {fresh} = {dice.randrange(900, 9000)};", fresh)])
    return "\n".join(lines), [mark]


def assert_same_values(old, new, renames):
    if isinstance(old, dict):
        for name, value in old.items():
            if (new_name := name if name in new else renames.get(name)) in new:
                assert_same_values(value, new[new_name], renames)
        assert all(new[name] is None for name in new.keys() - old.keys() - set(renames.values()) if name == "fresh")
    elif isinstance(old, list):
        for pair in zip(old, new, strict=True):
            assert_same_values(*pair, renames)
    else:
        assert old == new


def confirm_avro(folder, renames):
    old, fixed = (json.loads((folder / name).read_text()) for name in ("old.avsc", "fixed.avsc"))
    # The library converts logical types to Python's, whose ranges are too small for its own random values.
    for one in [*objects(old), *objects(fixed)]:
        one.pop("logicalType", None)
    for value in fastavro.utils.generate_many(old, 3):
        data = io.BytesIO()
        fastavro.schemaless_writer(data, old, value)
        assert_same_values(*(fastavro.schemaless_reader(io.BytesIO(data.getvalue()), old, reader) for reader in (None, fixed)), renames)


def confirm_json(folder, _):
    """JSON is read as it is written, so a fix may only let more messages through."""
    new, fixed = (json.loads((folder / name).read_text()) for name in ("new.json", "fixed.json"))
    jsonschema.validators.validator_for(fixed).check_schema(fixed)
    for before, after in zip(objects(new), objects(fixed), strict=True):
        if isinstance(before.get("required"), list):
            assert set(after.pop("required", [])) <= set(before.pop("required"))
    assert new == fixed


def confirm_protobuf(folder, _):
    """A value is read by the number, type and name that protoc gives its field."""
    def fields(name):
        assert protoc.main(["protoc", f"-I{folder}", f"-o{folder}/set.pb", name]) == 0
        [file] = descriptor_pb2.FileDescriptorSet.FromString((folder / "set.pb").read_bytes()).file
        return [(message.name, one.number, one.name, one.type, one.type_name) for message in file.message_type for one in message.field]

    assert fields("fixed.proto") == fields("new.proto")


LANGUAGES = {"avsc": ("AVRO", mutate_avro, confirm_avro), "json": ("JSON", mutate_json, confirm_json), "proto": ("PROTOBUF", mutate_protobuf, confirm_protobuf)}


def history(texts, mutate, dice):
    """Returns three versions, and the marks of both mutations."""
    while True:
        first = dice.choice(texts)
        try:
            second, marks = mutate(first, "earlier", dice) if dice.random() < 0.3 else (first, [])
            third, more = mutate(second, "fresh", dice)
        except IndexError:  # The schema has no place for a mutation.
            continue
        return [first, second, third], marks + more


def follow_all(online, folder, subject, ending, report):
    check = ["check", f"--subject={subject}", f"--url={online.url}"]
    for edit in filter(None, [report.get("fix"), *report.get("otherEdits", [])]):
        body = {"schemaType": LANGUAGES[ending][0], "schema": edit["schema"]}
        assert Registry(online.url).do("POST", f"/subjects/{subject}/validate", body)["is_valid"], edit
    objection = report.get("fix", {"loses": "no fix"})["loses"] or ""
    renames = re.findall(r"--rename (\S+)=(\S+)", objection)
    if renames or not objection:
        write(folder, {f"fixed.{ending}": (folder / f"new.{ending}").read_text()})
        said(paste(f"registrar {' '.join(check)} fixed.{ending} --fix {objection.partition('give ')[2]}", folder))
        assert (folder / f"fixed.{ending}").read_text() == report["fix"]["schema"]
        LANGUAGES[ending][2](folder, {old: new.split(".")[-1] for old, new in renames})
    for step in report.get("steps", []):
        Registry(online.url).do("PUT", f"/config/{subject}", {"compatibility": report["level"], "compatibilityPolicy": "STRICT"})
        follow(step.replace("NEW-SUBJECT", f"{subject}-new"), folder)
        said(online("check", f"new.{ending}", "--subject", f"{subject}-new" if "NEW-SUBJECT" in step else subject))


@pytest.mark.parametrize("origin", ["own", "real"])
@pytest.mark.parametrize("ending", LANGUAGES)
def test_all_advice_can_be_followed(online, request, tmp_path, ending, origin):
    texts = [OWN[ending]]
    if origin == "real":
        texts = [file.read_text() for file in sorted((request.getfixturevalue("shared") / "real").glob(REAL[ending]))]
        texts = [text for text in texts if len(text) < 20_000 and not re.search(r'\nimport |"\$ref": *"[^#]', text)]
        texts = [without_comments(text) if ending == "avsc" else text for text in texts]
    registry, dice, counts = Registry(online.url), random.Random(ending + origin), collections.Counter()
    for number, level in enumerate(LEVELS * ROUNDS):
        subject = f"s{number}"
        (*earlier, new), marks = history(texts, LANGUAGES[ending][1], dice)
        registry.do("PUT", f"/config/{subject}", {"compatibility": "NONE"})
        for text in earlier:
            registry.do("POST", f"/subjects/{subject}/versions", {"schemaType": LANGUAGES[ending][0], "schema": text})
        registry.do("PUT", f"/config/{subject}", {"compatibility": level})
        write(tmp_path, {f"old.{ending}": earlier[-1], f"new.{ending}": new})
        [report] = json.loads(online("check", f"new.{ending}", f"--subject={subject}", f"--url={online.url}", "--output=json").stdout)
        follow_all(online, tmp_path, subject, ending, report)
        if report["verdict"] == "incompatible":
            assert "fix" in report or report["steps"], report
            lines = [new.splitlines()[one["line"] - 1] for one in report["findings"]]
            counts.update(findings=len(lines), at_their_line=sum(any(mark in line for mark in marks) for line in lines), refusals=1,
                          with_fix=int("fix" in report), with_any_edit=int("fix" in report or "otherEdits" in report))
    print(ending, origin, dict(counts))
    assert counts["refusals"] and counts["at_their_line"] >= 0.95 * counts["findings"], counts
