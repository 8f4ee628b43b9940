"""`why` leads on for a schema that only a producer has, and names no dangerous setting without its danger."""
import base64
import json
import re
import shlex

import pytest
from google.protobuf.descriptor_pb2 import FileDescriptorProto

from support.registry import Registry, quoted
from support.schema_trees import record, said, write

LONG, STRING = 3, 9
TIMESTAMP = "google/protobuf/timestamp.proto"


def avro(**fields):
    return {"schema": json.dumps(record("Trip", **fields))}


def descriptor(*types):
    """A file with an import, as Python's serializer sends it."""
    fields = [{"name": f"f{number}", "number": number, "type": kind, "label": 1} for number, kind in enumerate(types, 2)]
    fields.insert(0, {"name": "stop", "number": 1, "type": 11, "type_name": ".Stop", "label": 1})
    file = FileDescriptorProto(name="trip.proto", syntax="proto3", dependency=["stop.proto"], message_type=[{"name": "Trip", "field": fields}])
    return {"schemaType": "PROTOBUF", "schema": base64.b64encode(file.SerializeToString()).decode(),
            "references": [{"name": "stop.proto", "subject": "stop.proto", "version": 1}]}


@pytest.mark.parametrize(("old", "new", "route", "code"), [
    (avro(id="int"), avro(id="int", city="string"), "/versions", 40901),
    (descriptor(STRING), descriptor(LONG), "/versions?normalize=true", 40901),
    (descriptor(STRING, STRING), descriptor(STRING), "/versions", 42261),
    (None, descriptor(STRING), "", 40401),
    (None, {"schemaType": "JSON", "schema": '{"type": "object"}'}, "?normalize=true", 40401),
    (avro(id="int"), avro(id="long"), "", 40403),
])
def test_the_same_request_passes_after_the_printed_commands(online, tmp_path, old, new, route, code):
    registry = Registry(online.url)
    registry.do("POST", "/subjects/stop.proto/versions", {"schemaType": "PROTOBUF", "schema": 'syntax = "proto3"; message Stop {}'})
    if code == 42261:
        said(online("rules", "add", "--preset", "evolution-lint"))
    if old:
        registry.do("POST", "/subjects/s/versions", old)
    assert registry.ask("POST", f"/subjects/s{route}", new)[1]["error_code"] == code

    advice = said(online("why", "s"))
    (*save, _, file), register = map(shlex.split, re.findall("run: registrar (.*)", advice))
    assert ("--force" in register) == route.startswith("/versions")
    if "city" in new["schema"]:
        assert advice.index("To fix this") < advice.index("force")
    write(tmp_path, {file: online(*save).stdout})
    said(online(*register))
    assert registry.ask("POST", f"/subjects/s{route}", new)[0] == 200
    assert "run:" not in said(online("why", "s"))


@pytest.mark.parametrize(("attributes", "words"), [
    ({"doc": "In cents"}, "differs in the doc"),
    ({"order": "ignore"}, 'attribute "order"'),
    ({"type": {"type": "string", "avro.java.string": "String"}}, "avro.java.string"),
])
@pytest.mark.parametrize("is_latest", [True, False])
def test_another_spelling_leads_to_the_file_and_to_no_setting(online, attributes, words, is_latest):
    registry = Registry(online.url)
    registry.register("s", record("Trip") | {"fields": [{"name": "fare", "type": "string"} | attributes]})
    if not is_latest:
        registry.register("s", record("Trip"))
    assert registry.ask("POST", "/subjects/s", avro(fare="string"))[0] == 404

    advice = said(online("why", "s"))
    assert words in advice and "from the pushed file" in advice
    assert not re.search(r"use\.latest|use\.schema|another order|run:", advice)


def test_a_union_is_advised_with_its_danger_and_the_alternative(online, tmp_path):
    write(tmp_path, {"all.avsc": [record("Trip"), record("Stop")], "registrar.toml": 'subjects = [{files = "all.avsc", topic = "t"}]'})
    pushed = said(online("push"))
    assert Registry(online.url).ask("POST", "/subjects/t-value", avro())[0] == 404
    for advice in pushed, said(online("why", "t-value")):
        assert re.search("topic-record.*use.latest.version=true.*wrong fields", advice)


def test_a_lookup_of_a_built_in_import_names_the_setting(online):
    registry = Registry(online.url)
    trip = f'syntax = "proto3"; import "{TIMESTAMP}"; message Trip {{ google.protobuf.Timestamp at = 1; }}'
    said(online("register", "s", "-", "--type=protobuf", input=trip))
    assert "skip.known.types" not in said(online("why", "s"))

    sent = {"schemaType": "PROTOBUF", "schema": 'syntax = "proto3"; package google.protobuf; message Timestamp {}'}
    assert registry.ask("POST", f"/subjects/{quoted(TIMESTAMP)}", sent)[0] == 404
    for subject in "s", TIMESTAMP:
        advice = said(online("why", subject))
        assert "skip.known.types=true" in advice and "registrar register" not in advice


def test_an_internal_topic_of_kafka_streams_needs_auto_registration(online):
    registry = Registry(online.url)
    registry.register("Trip", record("Trip"))
    assert registry.ask("POST", "/subjects/app-trips-changelog-value", avro())[0] == 404
    advice = said(online("why", "app-trips-changelog-value"))
    assert "leave auto.register.schemas on" in advice and "strategy" not in advice


@pytest.mark.parametrize("zone", [{"type": "integer"}, {"type": "string"}, {"type": ["null", "string"], "maxLength": 2}])
def test_lenient_is_not_advised_for_a_narrowed_property_in_a_derived_class(registrar, tmp_path, zone):
    def derived(zone):
        parts = {"Id": {"type": "string"}}, {"Zone": zone}
        return {"allOf": [{"type": "object", "additionalProperties": False, "properties": part} for part in parts]}

    write(tmp_path, {"old.json": derived({"type": ["null", "string"]}), "new.json": derived(zone)})
    assert "--lenient" not in said(registrar("check", "new.json", "--against", "old.json"), 3)


@pytest.mark.parametrize("obstacle", ["incompatible", "content rule", "read-only"])
def test_a_failed_lookup_gets_no_command_that_the_registry_refuses(online, tmp_path, obstacle):
    registry = Registry(online.url)
    registry.do("POST", "/subjects/s/versions", avro(id="int"))
    sent = {"schema": json.dumps(record("row", id="int"))} if obstacle == "incompatible" else avro(id="long")
    if obstacle == "content rule":
        said(online("rules", "add", "--preset", "evolution-lint"))
        sent = avro(id="float")
    if obstacle == "read-only":
        registry.do("PUT", "/mode/s", {"mode": "READONLY"})
    assert registry.ask("POST", "/subjects/s", sent)[0] == 404

    advice = said(online("why", "s"))
    if obstacle == "read-only":
        assert "allows no registration" in advice and "run:" not in advice
        return

    assert "would refuse to register" in advice
    (*save, _, file), register = map(shlex.split, re.findall("run: registrar ((?:why|register) .*)", advice))
    write(tmp_path, {file: online(*save).stdout})
    said(online(*register))
    assert registry.ask("POST", "/subjects/s", sent)[0] == 200


@pytest.mark.parametrize(("kind", "is_refused"), [("boolean", True), ("long", False)])
def test_a_registration_is_advised_only_if_it_works(online, tmp_path, kind, is_refused):
    registry = Registry(online.url)
    registry.register("s", record("Trip", id="int"))
    write(tmp_path, {"new.avsc": record("Trip", id=kind)})

    looked_up, page = said(online("lookup", "s", "new.avsc"), 4), registry.page("refusals?subject=s")
    for advice in looked_up, page, said(online("why", "s")):
        assert f"from int to {kind}" in advice
        assert ("register the producer" in advice) != is_refused
        assert ("would refuse to register" in advice) == is_refused
    assert ("registrar why s" in page) == is_refused
    assert (online("register", "s", "new.avsc").returncode != 0) == is_refused

    if is_refused:
        [command] = re.findall("run: registrar (.*)", looked_up)
        assert "--force" in said(online(*shlex.split(command)))


@pytest.mark.parametrize("stored", [None, ("other", ("id", "fare")), ("s", ("fare", "id"))])
def test_a_lookup_in_a_read_only_registry_advises_no_registration(online, tmp_path, stored):
    registry = Registry(online.url)
    if stored:
        subject, names = stored
        registry.register(subject, record("Trip", **dict.fromkeys(names, "int")))
    registry.do("PUT", "/mode", {"mode": "READONLY"})
    write(tmp_path, {"new.avsc": record("Trip", id="int", fare="int")})

    advice = said(online("lookup", "s", "new.avsc"), 4)
    assert "would refuse to register" in advice
    assert not re.search("registrar register|or register|push again", advice)
