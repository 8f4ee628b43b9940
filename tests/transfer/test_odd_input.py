"""Schemas and files that are odd, and must neither stop an import nor cost a producer its id."""
import csv
import json
import subprocess
from pathlib import Path

import pytest
from dumps import dump, schema, stored
from registries import Front, binary, record, referrer, run

PROTO2 = 'syntax = "proto2";\nmessage M {\n  %s\n}\n'


@pytest.mark.parametrize("way", ["URL", "bundle", "folder", "dump"])
def test_a_normalized_protobuf_text_keeps_its_guid_and_its_producer(source, target, way):
    bodies = ["optional int32 a = 1 [default = 3, deprecated = true];", 'repeated int32 a = 1 [json_name = "A", packed = false];']
    bodies += ["optional int32 a = 1; oneof empty {}"] * (way != "dump")
    texts = {f"s{number}": PROTO2 % body for number, body in enumerate(bodies)}
    ids = {name: source.register(name, text, "?normalize=true", schemaType="PROTOBUF") for name, text in texts.items()}
    run("export", source, "--bundle", "bundle", "--folder", "folder")
    dump(stored(name, one["id"], one["schema"], schemaType="PROTOBUF") for (name, _), one in source.versions().items())
    flag = {"URL": "--from", "dump": "--from-topic-dump"}.get(way, "--from-" + way)
    run("import", target, flag, source.url if way == "URL" else way)
    assert target.versions() == source.versions()
    assert {name: target.register(name, text, "?normalize=true", schemaType="PROTOBUF") for name, text in texts.items()} == ids
    run("verify", target)


@pytest.mark.parametrize("kind, sent, kept", [
    ("AVRO", *(json.dumps({"type": "record", "name": "A", "namespace": "n", "fields": [], "aliases": [name]}) for name in (".G", "G"))),
    ("PROTOBUF", PROTO2 % r'reserved "a\\b";', PROTO2 % r'reserved "a\b";'),
])
def test_a_producer_finds_the_text_that_confluent_has_made_of_its_schema(target, kind, sent, kept):
    dump([stored("s", 7, kept, schemaType=kind)])
    run("import", target, "--from-topic-dump", "dump")
    assert [target.must("POST", "/subjects/s" + end, {"schemaType": kind, "schema": sent})["id"] for end in ("", "/versions")] == [7, 7]


@pytest.mark.parametrize("half", ["\ud83d", "\\ud83d", "\\udc00"])
def test_half_a_surrogate_pair_becomes_a_question_mark(target, half):
    text = '{"type":"record","name":"S","doc":"%s 😀","fields":[]}'
    dump([schema("fine", 1, 1), stored("cut", 2, text % half)], "kcat -J")
    assert "cut version 1 has half a surrogate pair" in run("import", target, "--from-topic-dump", "dump").notes
    assert target.must("GET", "/schemas/ids/2")["schema"] == text % "?" and len(target.versions()) == 2


def test_half_a_surrogate_pair_in_an_answer_keeps_the_guid(source, target):
    source.register("cut", '{"type":"record","name":"S","doc":"cut?","fields":[]}')

    def answer(call):
        status, body = call.forward()
        return status, json.dumps(body).replace("cut?", "cut\\ud83d").encode()

    assert "cut version 1 has half" in run("import", target, "--from", Front(source, answer).url).notes
    assert target.versions() == source.versions()


def test_a_text_that_is_unreadable_or_refused_stops_only_its_subject(start):
    target = start(REGISTRAR_MAX_SCHEMA_BYTES="2000")
    user = stored("user", 3, '["null","R"]', references=referrer("R", "broken")["references"])
    dump([schema("fine", 1, 1), stored("broken", 2, "{"), user, stored("large", 4, record("L" * 3000))])
    ended = run("import", target, "--from-topic-dump", "dump", status=3)
    assert {("broken", "text"), ("large", "text")} <= ended.kinds("differences") and list(target.versions()) == [("fine", 1)]
    assert [target.mode(name) for name in ("fine", "large")] == [None, None] and target.register("new", '"int"') == 100_004


def test_the_indented_records_of_rpk_are_read(target):
    records = [{"key": json.dumps(name), "value": json.dumps(value), "offset": at} for at, (name, value) in
               enumerate([schema("a", 1, 1), schema("b", 1, 2)])]
    text = "".join(json.dumps(one, indent=2) + "\n" for one in records)
    Path("dump").write_text(text.removesuffix("}\n"))
    assert "cut off" in run("import", target, "--from-topic-dump", "dump", status=1).notes
    Path("dump").write_text(text)
    run("import", target, "--from-topic-dump", "dump")
    assert len(target.versions()) == 2


def test_a_dump_with_an_encrypting_rule_is_a_difference_until_the_target_has_the_kek(target):
    rule = {"name": "e", "kind": "TRANSFORM", "type": "ENCRYPT", "mode": "WRITEREAD", "params": {"encrypt.kek.name": "k"}}
    dump([stored("s", 1, record("R"), ruleSet={"domainRules": [rule]})])
    assert run("import", target, "--from-topic-dump", "dump", status=3).kinds("differences") == {("s", "kek")}
    target.must("POST", "/dek-registry/v1/keks", {"name": "k", "kmsType": "local-kms", "kmsKeyId": "id"})
    run("import", target, "--from-topic-dump", "dump")


@pytest.mark.parametrize("text, encoding", [
    ("a\r\nb\r\nmisspelt\r\n", "utf-8-sig"), ("a\nb\nmisspelt", "utf-16"), ('# old\n a  # gone\n\n"b"\nmisspelt\n', "utf-8"),
    ('[\n  "a",\n  "b",\n  "misspelt"\n]\n', "utf-8"),
])
def test_a_skip_list_is_read_as_it_is_saved(target, text, encoding):
    dump([schema("a", 1, 1), schema("b", 1, 2), schema("c", 1, 3)])
    Path("skip").write_bytes(text.encode(encoding))
    ended = run("import", target, "--from-topic-dump", "dump", "--skip-file", "skip")
    assert list(target.versions()) == [("c", 1)] and ended.answer["notCopied"] == {"skipped subjects": 2}
    assert ended.notes.count("matches no subject") == 1 and "`misspelt`" in ended.notes


def test_a_bundle_passes_through_a_pipe_that_changes_its_line_ends(source, target):
    source.register("s", record("R"))
    bundle = subprocess.run([binary(), "export", "--bundle", "-", "--url", source.url], capture_output=True, check=True, env={}).stdout
    assert not Path("-").exists() and bundle.startswith(b'{"format":"registrar-bundle","version":1}\n')
    subprocess.run([binary(), "import", "--from-bundle", "-", "--url", target.url], input=bundle.replace(b"\n", b"\r\n"), check=True, env={})
    assert target.versions() == source.versions()


def test_glue_subjects_get_a_suffix_and_stay_text_in_a_spreadsheet(target):
    names = ["orders", "=SUM(A1)"]

    def glue(call):
        name = call.body.get("SchemaId", {}).get("SchemaName")
        return 200, {
            "ListSchemas": {"Schemas": [{"SchemaName": one} for one in names]},
            "GetSchema": {"Compatibility": "FULL_ALL", "DataFormat": "AVRO", "SchemaCheckpoint": 2 if name == "orders" else 1},
            "ListSchemaVersions": {"Schemas": [{"VersionNumber": 2, "Status": "AVAILABLE", "SchemaVersionId": "uuid"}]},
            "GetSchemaVersion": {"SchemaDefinition": '"int"'},
        }[call.headers["X-Amz-Target"].removeprefix("AWSGlue.")]

    env = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": "eu-west-1", "AWS_EC2_METADATA_DISABLED": "true",
           "AWS_ENDPOINT_URL_GLUE": Front(None, glue).url}
    ended = run("import", target, "--from-glue", "shop", "--id-table", "ids.csv", "--glue-suffix", "-value", env=env)
    assert target.must("GET", "/subjects") == ["=SUM(A1)-value", "orders-value"]
    assert [row["subject"] for row in csv.DictReader(Path("ids.csv").read_text().splitlines())][0] == "'=SUM(A1)-value"
    assert "=SUM(A1)-value has an apostrophe" in ended.notes and ended.answer["notCopied"] == {"checkpoints": 1}
