"""Everyday steps of a team that must neither read the wrong context, nor end a guard, nor bury the cause of a refusal."""
import json
import re
import shlex
from urllib.parse import urlencode

import pytest

from support.registry import Registry
from support.schema_trees import record, said, write


def test_decode_and_referrers_keep_to_the_default_context(online, tmp_path):
    write(tmp_path, {"registrar.toml": '[environments.production]\n[environments.staging]\ncontext = "staging"'})
    registry = Registry(online.url)
    registry.register(":.staging:trips-value", record("Trip", seats="int"))
    registry.register(":.staging:days-value", ["null", "Trip"], references=[{"name": "Trip", "subject": "trips-value", "version": 1}])
    line = json.dumps({"topic": "trips", "partition": 0, "offset": 1, "key": None, "payload": "\0\0\0\0\1\2"})

    for command, found in (["decode", "--format", "json"], "seats"), (["referrers", "trips-value"], "days-value"):
        assert found in said(online(*command, "--env", "staging", input=line))
        for choice in ["--env", "production"], ["--url", f"{online.url}/contexts/:.:"]:
            done = online(*command, *choice, input=line)
            assert (done.returncode, done.stdout) == (4, ""), done


def test_a_denial_names_the_context_in_which_the_caller_may_do_it(serve, registrar, tmp_path):
    key = registrar("keys", "create", "--data", "data", "--principal", "team", "--role", "operator=:.pay:*").stdout.strip()
    team = Registry(serve("--data", tmp_path / "data").url, {"X-API-Key": key})
    for method, path, body in ("POST", "/subjects/s/versions", {"schema": '"int"'}), ("PUT", "/config", {"compatibility": "FULL"}):
        status, denial = team.ask(method, path, body)
        assert status == 403
        team.do(method, re.search(r"/contexts/\S+", denial["message"])[0] + path, body)
    assert "/contexts/" not in team.ask("GET", "/x/keys")[1]["message"]


def test_guarding_a_second_subject_keeps_the_guard_of_the_first(online):
    add = ["rules", "add", "--preset", "evolution-lint", "--subject"]
    said(online(*add, "a-value"))
    assert "another name" in said(online(*add, "b-*", "--level", "warn"), 3)
    advised = re.search("run: registrar (.*)", said(online(*add, "b-*"), 3))[1]
    assert "warning" not in said(online(*shlex.split(advised)))

    registry = Registry(online.url)
    for subject in "a-value", "b-value":
        registry.register(subject, record("Toll", fee="long"))
        assert registry.ask("POST", f"/subjects/{subject}/versions", {"schema": json.dumps(record("Toll", fee="float"))})[0] == 422
    assert "no longer covers a-value;" in said(online("rules", "set", "evolution-lint", *add[2:], "b-*"))


@pytest.mark.parametrize("ids", ["--old=first", "--first-id=100"])
def test_a_restore_leaves_an_audit_event(serve, registrar, tmp_path, ids):
    server = serve("--data", tmp_path / "first")
    Registry(server.url).register("s", "int")
    said(registrar("backup", "--data=first", "monday"))
    Registry(server.url).register("s", "long")
    server.stop()

    said(registrar("restore", "monday", "--data=second", ids))
    events = Registry(serve("--data", tmp_path / "second").url).get("/x/audit")
    assert [event["outcome"] for event in events] == ["registered", "idsReserved"] and "restored" in events[1]["detail"]


NOTES = {f"note_{number}": "string" for number in range(2, 42)}
PROTO_NOTES = "".join(f"string {name} = {name[5:]};\n" for name in NOTES)
JSON_NOTES = {name: {"type": kind} for name, kind in NOTES.items()}


@pytest.mark.parametrize(("ending", "text"), [
    ("proto", f'syntax = "proto3";\nmessage Bill {{\nMoney sum = 1;\n{PROTO_NOTES}}}'),
    ("avsc", json.dumps(record("Bill", sum="Money", **NOTES), indent=1)),
    ("avsc", json.dumps(record("Bill", sum="long", **NOTES), indent=1)),
    ("avsc", json.dumps({"type": "record", "fields": record("Bill", **NOTES)["fields"]}, indent=1)),
    ("json", json.dumps({"type": "object", "properties": {"sum": {"$ref": "money.json"}} | JSON_NOTES}, indent=1)),
], ids=["import", "type", "incompatible", "no name", "reference"])
def test_no_refusal_repeats_the_schema(online, tmp_path, ending, text):
    registry = Registry(online.url)
    registry.register("s", record("Bill", **NOTES))
    file = f"folder/s/v2.{ending}"
    write(tmp_path, {file: text})
    language = {"proto": "PROTOBUF", "avsc": "AVRO", "json": "JSON"}[ending]

    page = registry.page("check?" + urlencode({"subject": "s", "language": language, "schema": text}))
    assert "It would be refused" in page
    printed = {"page": re.sub(r"(?s)<textarea.*?</textarea>|unchanged lines.*?</details>|<[^>]*>", " ", page)}
    for command in ["register", "s", file], ["validate", "s", file], ["lookup", "s", file], ["apply", "folder"], ["why", "s"]:
        done = online(*command)
        assert done.returncode != 0 or command[0] == "why"
        printed[command[0]] = done.stdout + done.stderr
    assert not {where: words for where, words in printed.items() if "note_20" in words and "note_40" in words}
