"""Settings that the import does not know or the target refuses, and references without a number. Each is named, and stops nothing else."""
import hashlib
import json
from pathlib import Path

import pytest
from associations import associate, associated
from dumps import dump, key, schema, stored
from registries import STATE, Command, Front, record, referrer, run

A = record("R", "a")
UNKNOWN = "unknown members of configurations"
LATER = {"laterFeature": "a secret", "unset": None}
REFUSAL = 422, {"error_code": 42299, "message": "not here"}


def names_unknown(ended, *scopes):
    named = [line.split()[4] for line in ended.notes.splitlines() if '["laterFeature"]' in line]
    return sorted(named) == sorted(scopes) and ended.answer["notCopied"].get(UNKNOWN, 0) == len(scopes) and "a secret" not in ended.notes


@pytest.fixture
def newer(source):
    """Its configurations have a member that registrar lacks."""
    for name in ("s", "t", ":.c:s"):
        source.register(name, A)
    for scope in ("s", ":.c:"):
        source.configure(scope, compatibility="FULL")

    def answer(call):
        status, body = call.forward()
        is_config = call.path.startswith("/config") and "GLOBAL" not in call.path and "compatibilityLevel" in body
        return status, body | LATER if is_config else body

    return Front(source, answer)


@pytest.mark.parametrize("words, scopes", [([], [":.:", ":.c:", "s"]), (["--skip", "s"], [":.:", ":.c:"]), (["--only", "s"], ["s"])])
def test_unknown_members_of_a_registry_are_named(newer, target, words, scopes):
    assert names_unknown(run("import", target, "--from", newer.url, *words), *scopes)


def test_an_export_names_unknown_members(newer):
    assert names_unknown(run("export", newer, "--bundle", "bundle"), ":.:", ":.c:", "s")


def test_unknown_members_of_a_dump_count_only_in_the_last_record(target):
    level = {"compatibilityLevel": "FULL"}
    dump([schema("s", 1, 1), *((key("CONFIG", scope), {"subject": scope, **level, **LATER}) for scope in (None, "s", "replaced", "removed")),
          (key("CONFIG", "replaced"), level), (key("CONFIG", "removed"), None)])
    assert names_unknown(run("import", target, "--from-topic-dump", "dump"), ":.:", "s")
    assert target.must("GET", "/config/s") == level


def test_unknown_members_of_a_bundle_are_named(target):
    def checksum(text):
        return hashlib.sha256(text.encode()).hexdigest()

    setting = json.dumps({"type": "setting", "kind": "config", "scope": "s", "value": {"compatibilityLevel": "FULL", **LATER}})
    body = '{"format":"registrar-bundle","version":1}\n' + f'{{"sha256":"{checksum(setting)}","record":{setting}}}\n'
    Path("bundle").write_text(body + json.dumps({"records": 1, "sha256": checksum(body)}) + "\n")
    assert names_unknown(run("import", target, "--from-bundle", "bundle"), "s")


def test_a_reference_to_the_latest_version_is_named_and_stops_only_its_subject(target):
    user = referrer("R1", "fine", -1)
    dump([schema("fine", 1, 1), stored("user", 2, user["schema"], references=user["references"])])
    differences = str(run("import", target, "--from-topic-dump", "dump", status=3).answer["differences"])
    assert "refers to fine version -1, which means the latest" in differences and "version 0" not in differences
    assert list(target.versions()) == [("fine", 1)]


def refusing(target, is_refused, refusal=REFUSAL):
    return Front(target, lambda call: refusal if call.command != "GET" and is_refused(call) else call.forward())


@pytest.mark.parametrize("is_refused, kinds", [
    (lambda call: call.path == "/config/s", {("s", "config"), ("s", "mode")}),
    (lambda call: (call.body or {}).get("resourceId") == "first", {("s", "associations"), ("s", "mode")}),
    (lambda call: call.body == {"mode": "READONLY"}, {("s", "mode")}),
    (lambda call: call.path == "/contexts", {(":.empty:", "context")}),
], ids=["config", "association", "mode", "context"])
def test_a_refused_setting_is_a_difference_that_a_second_import_removes(source, target, is_refused, kinds):
    for name in ("s", "t"):
        source.register(name, A)
        source.configure(name, compatibility="FULL")
    for topic in ("first", "second"):
        associate(source, topic, subject="s")
    source.must("POST", "/contexts", {"name": ".empty"})
    source.set_mode("s", "READONLY")
    ended = run("import", refusing(target, is_refused), "--from", source.url, status=3)
    assert ended.kinds("differences") == kinds and "not here" in str(ended.answer) and ended.answer["written"] == 2
    assert target.must("GET", "/config/t") == {"compatibilityLevel": "FULL"} and "second" in associated(target)
    assert target.mode("t") is None and not STATE.exists()
    run("import", target, "--from", source.url)
    assert target.everything() == source.everything()


def test_a_missing_permission_for_a_setting_ends_the_import(source, target):
    source.register("s", A)
    source.configure("s", compatibility="FULL")
    denied = {"/config/s"}
    denying = refusing(target, lambda call: call.path in denied, (403, {"error_code": 40301, "message": "not allowed"}))
    assert "not allowed" in run("import", denying, "--from", source.url, status=5).notes
    denied.clear()
    run("import", denying, "--from", source.url)
    assert target.everything() == source.everything()


def test_a_watch_goes_on_beside_a_refused_setting(source, start):
    target = start(REGISTRAR_ID_RANGE="1000-1999")
    source.register("s", A)
    source.configure("s", compatibility="FULL")
    with Command("import", refusing(target, lambda call: call.path == "/config/s"), "--from", source.url, "--watch", "600",
                 "--keep-mode", ":.__GLOBAL:") as watch:
        watch.until(lambda: "following" in watch.notes)
        assert watch.finish(source, target, 3).kinds("differences") == {("s", "config")}
    assert watch.notes.count("not here") == 1 and "changes copied" not in watch.notes and target.versions() == source.versions()
