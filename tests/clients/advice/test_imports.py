"""The advice for Protobuf and JSON Schema, whose files have imports, with Confluent's Python client."""
import json
import re
from functools import partial

import pytest

from clients.advice.applications import PythonJson, PythonProtobuf
from clients.advice.rollout import CHANGES, FIELDS, LATEST, LOOK_UP, SAFE, SUBJECT, each_change, rule, settings_in
from support.schema_trees import closed

NUMBERS = {"batch": 1, "card": 2, "payee": 3, "note": 4}
NORMALIZED = LOOK_UP | {"normalize.schemas": "true"}
OWNED_IMPORT = rule(more='[[subjects]]\nfiles = "money.proto"\nmetadata.properties.owner = "accounts"')


def protobuf(names, before="", of_money=""):
    fields = "".join(f"string {name} = {NUMBERS[name]};" for name in names)
    head = 'syntax = "proto3"; package firm;'
    return {"money.proto": f"{head} message Money {{ int64 cents = 1; {of_money} }}",
            "paid.proto": f"""{head} import "money.proto"; import "google/protobuf/timestamp.proto"; message Sent {{}} {before}
                              message Paid {{ {fields} Money sum = 8; google.protobuf.Timestamp at = 9; }}"""}


def json_schema(names):
    return {"text.json": {"$schema": closed()["$schema"], "type": "string"},
            "paid.json": closed(**{name: {"$ref": "text.json"} for name in names}) | {"title": "Paid"}}


def roll_out_json(project, build, settings, files, change):
    """A closed object can lose a property only if the consumers keep the old schema."""
    if change == "remove":
        project.run("config", SUBJECT, "--level", "forward")
    return project.roll_out(build, settings, files(CHANGES[change]), reads_as_own=change != "remove")


def safe_for(change):
    """In Protobuf, the order of the fields is only a spelling."""
    return SAFE | {"early": "right"} if change == "reorder" else SAFE


@each_change
def test_the_settings_of_init_are_safe_for_protobuf(project, change):
    settings = settings_in(project.init(protobuf(FIELDS)))
    project.push(rule())

    assert project.roll_out(PythonProtobuf, settings, protobuf(CHANGES[change])) == safe_for(change)


@pytest.mark.long
@each_change
@pytest.mark.parametrize("wrong", [LOOK_UP, NORMALIZED | {"skip.known.types": "false"}], ids=["normalization", "built-in import"])
def test_the_settings_of_why_are_safe_for_protobuf(project, wrong, change):
    project.push(protobuf(FIELDS) | rule())
    advice = project.why(PythonProtobuf(project.folder), wrong)

    assert project.roll_out(PythonProtobuf, wrong | settings_in(advice), protobuf(CHANGES[change])) == safe_for(change)


@pytest.mark.long
@each_change
def test_an_import_that_gets_an_owner_together_with_a_field_is_found(project, change):
    with_currency = partial(protobuf, of_money="string currency = 2;")
    project.push(protobuf(FIELDS) | rule())
    project.push(with_currency(FIELDS) | OWNED_IMPORT)

    assert project.roll_out(PythonProtobuf, NORMALIZED, with_currency(CHANGES[change])) == safe_for(change)


@pytest.mark.long
def test_the_latest_version_mislabels_a_message_as_announced(project):
    project.push(protobuf(FIELDS) | rule())
    old = PythonProtobuf(project.folder)
    advice = project.push(OWNED_IMPORT)
    project.push(protobuf(FIELDS, before="message Refunded { string reason = 1; }"))
    record = project.produce(old, NORMALIZED | settings_in(advice))

    assert "firm.Refunded" in project.run("decode", "--format=hex", "--output=json", input=record.hex())
    assert "mislabel" in advice


@each_change
def test_json_with_the_references_that_why_prints_is_safe(project, change):
    project.push(json_schema(FIELDS) | rule())
    advice = project.why(PythonJson(project.folder), LOOK_UP)
    build = partial(PythonJson, references=json.loads(re.search(r"\[\{.*\}\]", advice)[0]))

    assert roll_out_json(project, build, LOOK_UP, json_schema, change) == SAFE


@pytest.mark.long
@each_change
def test_turning_normalization_off_as_why_says_is_safe(project, change):
    def strings(names):
        return {"paid.json": closed(**{name: {"type": "string"} for name in names}) | {"title": "Paid"}}

    project.push(strings(FIELDS) | rule())
    settings = NORMALIZED | settings_in(project.why(PythonJson(project.folder), NORMALIZED))

    assert roll_out_json(project, PythonJson, settings, strings, change) == SAFE


@pytest.mark.long
@pytest.mark.parametrize("file", ["paid.json", "all.json"])
def test_json_with_the_latest_version_fails_after_a_push_as_announced(project, file):
    union = {"all.json": {"$schema": closed()["$schema"], "oneOf": [{"$ref": "paid.json"}, {"$ref": "text.json"}]}}
    project.push(json_schema(FIELDS) | union | rule(file))
    project.run("config", "--level", "forward")
    references = [{"name": "text.json", "subject": "text.json", "version": 1}] if file == "all.json" else []
    build = partial(PythonJson, references=references)
    advice = project.why(build(project.folder), LOOK_UP)
    fates = project.roll_out(build, LATEST, json_schema(CHANGES["remove"]), reads_as_own=False)

    assert fates == SAFE | {"early": "right", "restarted": "throws"}
    assert "use.latest.version=true" in advice and "fail" in advice
