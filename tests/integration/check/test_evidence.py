"""A guess does not refuse a change, and evidence does. An offered edit passes, and the approval of a revert works once."""
import json
import re

import pytest

from support.browsing import Browser
from support.registry import Registry
from support.schema_trees import commit, git, said, write

NO_ORDER = "No order of upgrades is safe"
MILLIS = {"type": "long", "logicalType": "timestamp-millis"}


def avro(**fields):
    members = [{"name": name, "type": ["null", kind], "default": None} for name, kind in fields.items()]
    return "avsc", json.dumps({"type": "record", "name": "Pay", "fields": members})


def required(**fields):
    return "avsc", json.dumps({"type": "record", "name": "Pay", "fields": [{"name": name, "type": kind} for name, kind in fields.items()]})


def proto(fields="", constants=""):
    return "proto", f'syntax = "proto3";\nmessage Pay {{ string id = 1; State state = 9; {fields} }}\nenum State {{ STATE_UNSET = 0; {constants} }}\n'


def library(**definitions):
    return "json", json.dumps({"$schema": "http://json-schema.org/draft-07/schema#", "definitions": definitions})


def document(**properties):
    return "json", json.dumps({"type": "object", "properties": {"id": {"type": "string"}, **properties}, "additionalProperties": False})


def decimal(scale):
    return {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": scale}


TEXT, NUMBER = {"type": "string"}, {"type": "integer"}
TO_TEXT, TO_NUMBER = {"$ref": "#/definitions/Text"}, {"$ref": "#/definitions/Number"}


def referring(**properties):
    return library(Text=TEXT, Word=TEXT, Number=NUMBER, A={"properties": properties, "additionalProperties": False})


# The old version, the new one, and the level.
PASSES = {
    "unrelated fields": (avro(fax="string", id="long"), avro(id="long", gift="string"), "FULL"),
    "a number gains a time type": (avro(at="long"), avro(at=MILLIS), "FULL"),
    "an int becomes a date": (avro(on="int"), avro(on={"type": "int", "logicalType": "date"}), "BACKWARD"),
    "a renamed constant": (proto(constants="STATE_CANCELED = 1;"), proto(constants="STATE_CANCELLED = 1;"), "FULL"),
    "a deprecated field keeps its sense": (proto("int64 fee = 2 [deprecated = true];"), proto("int64 fee_cents = 2;"), "FULL"),
    "a deprecated field stays so": (proto("int64 fee = 2 [deprecated = true];"), proto("int64 unused = 2 [deprecated = true];"), "FULL"),
    "a uuid that FORWARD allows": (avro(id="string"), avro(id={"type": "string", "logicalType": "uuid"}), "FORWARD"),
    "a format that FORWARD allows": (document(on=TEXT), document(on=TEXT | {"format": "date"}), "FORWARD"),
    "a definition gains a property": (library(A={"properties": {"a": TEXT}}), library(A={"properties": {"a": TEXT, "b": TEXT}}, B=TEXT), "BACKWARD"),
    "a reference to an equal definition": (referring(a=TO_TEXT), referring(a={"$ref": "#/definitions/Word"}), "FULL"),
}
# The old version, the new one, and words of the refusal.
REFUSED = {
    "similar names": (avro(giftMessage="string", id="long"), avro(id="long", gift_message="string"), "seems to replace giftMessage"),
    "the same position": (avro(id="long", fax="string"), avro(id="long", gift="string"), "seems to replace fax"),
    "a deprecated field": (proto("int64 fee = 2 [deprecated = true];"), proto("int64 retries = 2;"), "of the deprecated field fee"),
    "a deprecated constant": (proto(constants="STATE_PAID = 1 [deprecated = true];"), proto(constants="STATE_LOST = 1;"), "STATE_PAID is read as STATE_LOST"),
    "a changed definition": (library(Zip=TEXT), library(Zip=NUMBER), "The definition Zip"),
    "a property of a definition": (library(A={"properties": {"a": TEXT}}), library(A={"properties": {"a": NUMBER}}), "The definition A.a"),
    "a reference to another type": (referring(a=TO_TEXT), referring(a=TO_NUMBER), "The definition A.a"),
    "a removed property with a reference": (referring(a=TO_TEXT, b=TO_NUMBER), referring(a=TO_TEXT), "The definition A.b"),
    "a removed definition": (library(Zip=TEXT, Town=TEXT), library(Town=TEXT), "The definition Zip is removed"),
}


def check(registrar, folder, old, new, *flags):
    write(folder, {f"old.{old[0]}": old[1], f"new.{new[0]}": new[1]})
    return registrar("check", f"new.{new[0]}", "--against", f"old.{old[0]}", *flags)


def approval(output):
    return re.search(r"--accept (\w+)", output)[1]


def body(version):
    return {"schemaType": {"avsc": "AVRO", "proto": "PROTOBUF", "json": "JSON"}[version[0]], "schema": version[1]}


@pytest.mark.parametrize("case", PASSES)
def test_a_guess_neither_refuses_nor_changes_the_order(registrar, tmp_path, case):
    old, new, level = PASSES[case]
    assert NO_ORDER not in said(check(registrar, tmp_path, old, new, "--level", level, "--verbose"))


@pytest.mark.parametrize("case", REFUSED)
def test_evidence_refuses_until_it_is_approved(registrar, tmp_path, case):
    old, new, words = REFUSED[case]
    refusal = said(check(registrar, tmp_path, old, new), 3)
    assert words in refusal
    said(check(registrar, tmp_path, old, new, "--accept", approval(refusal)))


def test_lenient_is_named_if_only_records_of_two_open_branches_fail(registrar, tmp_path):
    def reply(**state):
        result = {"required": ["state"], "properties": {"state": {"type": "object", "properties": state, "additionalProperties": False}}}
        error = {"required": ["error"], "properties": {"error": TEXT}}
        return "json", json.dumps({"type": "object", "oneOf": [{"type": "object"} | branch for branch in (result, error)]})

    old, new = reply(a=NUMBER), reply(a=NUMBER, b=NUMBER)
    refusal = said(check(registrar, tmp_path, old, new), 3)
    assert "RECORD_REFUSED" in refusal and "--lenient" in refusal
    said(check(registrar, tmp_path, old, new, "--lenient"))


@pytest.mark.parametrize(("old", "new", "is_offered"), [
    (required(id="int"), required(id="int", note="string"), True),
    (required(id="int"), required(id="string"), True),
    (proto("string fee = 2;"), proto("int64 cents = 2;"), True),
    (proto("string fee = 2;"), proto("int64 fee = 2;"), False),
    (required(weight=["long", "string"]), required(weight=["float"]), False),
    (required(sum=decimal(2)), required(sum=decimal(4), note="string"), False),
    (required(kind={"type": "enum", "name": "K", "symbols": ["A", "B"]}), required(kind={"type": "enum", "name": "K", "symbols": ["A"]}), False),
], ids=range(7))
def test_an_offered_edit_passes(registrar, tmp_path, old, new, is_offered):
    [report] = json.loads(check(registrar, tmp_path, old, new, "--output", "json").stdout)
    assert ("fix" in report) == is_offered
    for edit in [report["fix"], *report.get("otherEdits", [])] if is_offered else []:
        said(check(registrar, tmp_path, old, (new[0], edit["schema"])))


@pytest.mark.parametrize(("deleted", "new", "status"), [
    (proto("int64 grams = 2;"), proto("int64 cents = 2;"), 3),
    (avro(id="long", sum=decimal(2)), avro(id="long", sum=decimal(4)), 3),
    (avro(id="long", sum="string"), avro(id="long", sum="long"), 0),
], ids=["number", "scale", "break"])
def test_a_misreading_of_a_deleted_version_refuses_and_a_break_does_not(online, tmp_path, deleted, new, status):
    registry = Registry(online.url)
    for version in proto() if new[0] == "proto" else avro(id="long"), deleted:
        registry.do("POST", "/subjects/s/versions", body(version))
    registry.do("DELETE", "/subjects/s/versions/2")
    write(tmp_path, {f"new.{new[0]}": new[1]})

    output = said(online("register", "s", f"new.{new[0]}"), status)
    if status:
        assert "subject:s@2" in output
        said(online("register", "s", f"new.{new[0]}", "--accept", approval(output)))
    assert registry.do("GET", "/subjects/s/versions") == [1, 3]


@pytest.mark.parametrize(("history", "deleted"), [
    ([avro(sum=decimal(2)), avro(sum=decimal(4))], 2),
    ([avro(sum=decimal(2)), avro(sum=decimal(4))], 1),
    ([proto("int64 grams = 2;"), proto(), proto("int64 cents = 2;")], 3),
    ([proto("int64 grams = 2;"), proto(), proto("int64 cents = 2;")], 1),
], ids=["newest", "oldest", "drift of the newest", "drift of the oldest"])
def test_undelete_asks_before_it_brings_a_misreading_back(online, history, deleted):
    registry = Registry(online.url)
    for version in history:
        registry.do("POST", "/subjects/s/versions?force=true", body(version))
    numbers = registry.do("GET", "/subjects/s/versions")

    # A whole subject returns as it was.
    registry.do("DELETE", "/subjects/s")
    said(online("undelete", "s"))

    registry.do("DELETE", f"/subjects/s/versions/{deleted}")
    refusal = said(online("undelete", f"s@{deleted}"), 3)
    browser = Browser(online.url)
    assert "comes back" in refusal and "comes back" in browser.press(browser.open("restore?subject=s"), "Undelete").text
    assert deleted not in registry.do("GET", "/subjects/s/versions")

    said(online("undelete", f"s@{deleted}", "--accept", approval(refusal)))
    assert registry.do("GET", "/subjects/s/versions") == numbers


def land(online, folder, version, *flags, status=0):
    commit(folder, {f"pay.{version[0]}": version[1], "registrar.toml": '[[subjects]]\nfiles = "pay.*"\ntopic = "pay"\n'})
    return said(online("push", *flags), status)


@pytest.mark.parametrize(("base", "of_main", "hotfix"), [
    (proto(), proto("int64 fee = 2;"), proto("int64 retries = 2;")),
    (avro(id="long"), avro(id="long", fee="long"), avro(retries="string", id="long")),
    (document(), document(fee=NUMBER), document(retries=NUMBER)),
], ids=["Protobuf", "Avro", "JSON"])
def test_a_push_from_an_old_branch_keeps_the_fields_that_it_never_had(online, tmp_path, base, of_main, hotfix):
    land(online, tmp_path, base)
    git(tmp_path, "branch", "release")
    land(online, tmp_path, of_main)

    git(tmp_path, "switch", "release")
    refusal = land(online, tmp_path, hotfix, status=3)
    assert "UNSEEN_FIELD" in refusal and "fee, which this branch has never had" in refusal
    said(online("push", "--dry-run", "--accept", approval(refusal)))
    for command in (("check", f"pay.{base[0]}", "--subject=pay-value"), ("register", "pay-value", f"pay.{base[0]}")):
        refusal = said(online(*command), 3)
        assert "UNSEEN_FIELD" in refusal and "If this is a rename" not in refusal, refusal
    said(online("check", f"pay.{base[0]}", "--subject=pay-value", "--accept", approval(refusal)))

    # Without a complete history, nothing is concluded.
    git(tmp_path, "clone", "--depth=1", "--branch=release", f"file://{tmp_path}", ".git/shallow-clone")
    assert "UNSEEN_FIELD" not in online("push", "--dry-run", "--project", ".git/shallow-clone/registrar.toml").stdout

    # A merge that keeps one side removes the field just as unseen.
    git(tmp_path, "merge", "--no-gpg-sign", "--strategy=ours", "-m", "Merge", "main")
    assert "UNSEEN_FIELD" in said(online("push"), 3)

    git(tmp_path, "switch", "main")
    git(tmp_path, "mv", f"pay.{base[0]}", f"pay.old.{base[0]}")
    git(tmp_path, "commit", "--no-gpg-sign", "-m", "Move")
    write(tmp_path, {f"pay.old.{base[0]}": hotfix[1]})
    assert "UNSEEN_FIELD" not in online("push", "--dry-run").stdout
    git(tmp_path, "commit", "--no-gpg-sign", "-am", "Remove the fee")
    assert "UNSEEN_FIELD" not in online("push", "--dry-run").stdout


def test_the_approval_of_a_revert_works_once_in_each_registry(online, serve, tmp_path):
    before, after = avro(id="long"), avro(id="long", note="string")
    production = ["--url", serve().url]
    for version in before, after:
        land(online, tmp_path, version)
        said(online("push", *production))

    refusal = land(online, tmp_path, before, status=3)
    assert "This is a revert" in refusal
    revert = ["--accept", approval(refusal)]
    said(online("push", *revert))
    said(online("push", *revert, *production))
    said(online("push", "--accept", approval(land(online, tmp_path, after, status=3))))

    repeated = land(online, tmp_path, before, *revert, status=3)
    assert "each approval works once" in repeated
    assert "note" in said(online("get", "pay-value"))
    said(online("push", "--accept", approval(repeated)))
    assert "note" not in said(online("get", "pay-value"))
