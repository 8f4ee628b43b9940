"""An import from a second registrar: what it keeps, what it refuses, and how it ends."""
import contextlib
import os
import pty
import re
import subprocess
from pathlib import Path

import pytest
from registries import STATE, Command, Front, binary, record, referrer, run

A, B, C = record("R", "a"), record("R", "a", "b"), record("R", "a", "b", "c")


def test_everything_is_kept_and_a_second_import_writes_nothing(rich, target):
    front = Front(target)
    assert run("import", front, "--from", rich.url, "--dry-run").answer["versions"] == len(rich.versions())
    assert front.writes == []
    run("import", front, "--from", rich.url)
    assert target.everything() == rich.everything()
    switched = [path for _, path, body in front.writes if body == {"mode": "IMPORT"}]
    assert switched and not any("?" in path or path.endswith(("%3A", ":", "/mode")) for path in switched)
    front.writes.clear()
    run("import", front, "--from", rich.url)
    assert front.writes == [] and not STATE.exists()
    assert target.register("new", record("New")) == 902
    run("verify", target)


def test_a_kill_after_each_write_loses_no_id_and_no_mode(rich, target):
    target.set_mode("gone", "READONLY")
    seen = []

    def kill_after_a_new_write(call):
        answer = call.forward()
        if call.command != "GET" and front.writes[-1] not in seen:
            seen.append(front.writes[-1])
            command.process.kill()
        return answer

    front = Front(target, kill_after_a_new_write)
    while (command := Command("import", front, "--from", rich.url, "--parallel", "1")).end(0, -9).process.returncode:
        pass
    assert len(seen) > 40
    assert target.everything() == {**rich.everything(), "/mode/gone": {"mode": "READONLY"}}
    assert target.get("/schemas/ids/901").status == 404 and target.mode("registrar-import-highest-id") is None
    assert target.register("new", record("New")) == 902
    print("\nproof: an import ends equal after kill -9 at each of its %d writes" % len(seen))


@pytest.mark.parametrize("last", ["PUT", "POST", "DELETE"])
def test_an_abandoned_import_leaves_no_placeholder(rich, target, last):
    placeholder = "registrar-import-highest-id"

    def kill_at_the_placeholder(call):
        answer = call.forward()
        if call.command == last and placeholder in call.path:
            command.process.kill()
        return answer

    front = Front(target, kill_at_the_placeholder)
    command = Command("import", front, "--from", rich.url)
    command.end(-9)
    front.answer = lambda call: call.forward()
    run("import", front, "--abandon")
    assert target.mode(placeholder) is None and target.get("/subjects/%s/versions?deleted=true" % placeholder).status == 404


def soft_deleted(registry, subject, schema):
    registry.register(subject, schema)
    registry.must("DELETE", "/subjects/" + subject)


def associate(registry, subject):
    registry.register(subject, A)
    registry.must("POST", "/associations", {"resourceName": "t", "resourceNamespace": "n", "resourceId": "r", "associations": [{"subject": subject}]})


CONFLICTS = {
    "an association": (lambda target: associate(target, "own"), "s", "associations"),
    "an id": (lambda target: target.register("own", '"int"'), "s", "id"),
    "a soft-deleted id": (lambda target: soft_deleted(target, "own", '"int"'), "s", "id"),
    "an id with other metadata": (lambda target: target.register("own", A, metadata={}), "s", "id"),
    "a guid": (lambda target: target.register(":.c:own", '{"type":"string","a":1}'), "j", "guid"),
    "a version": (lambda target: target.register("s", C), "s", "version"),
    "a soft-deleted version": (lambda target: soft_deleted(target, "s", A), "s", "version"),
    "a subject that would need force": (lambda target: (target.register("s", A), target.register("s", B), target.purge("/subjects/s/versions/1")),
                                        "s", "mode"),
    "an alias": (lambda target: target.configure("j", alias="own"), "j", "alias"),
    "a level": (lambda target: target.configure("s", compatibility="NONE"), "s", "config"),
    "a level for the target's own subjects": (lambda target: target.register("own", A), ":.:", "config"),
    "a mode": (lambda target: target.set_mode("s", "READWRITE"), "s", "mode"),
    "a read-only target": (lambda target: target.set_mode(":.:", "READONLY"), ":.:", "config"),
}


@pytest.mark.parametrize("name", CONFLICTS)
def test_the_preflight_stops_before_the_first_write(source, target, name):
    prepare, subject, kind = CONFLICTS[name]
    associate(source, "s")
    source.register("s", B)
    source.register("j", '{"type":"string","a":1}', schemaType="JSON")
    source.configure(":.:", compatibility="FULL")
    source.set_mode("s", "READONLY")
    prepare(target)
    front = Front(target)
    assert (subject, kind) in run("import", front, "--from", source.url, status=3).kinds("conflicts")
    assert front.writes == [] and not STATE.exists()


def test_references_and_aliases_follow_a_mapping_and_the_target_keeps_its_own(source, target):
    source.register("old-base", A)
    source.register("user", **referrer("R", "old-base"))
    source.register("tmp-1", B)
    source.configure("nickname", alias="old-base")
    source.set_mode(":.:", "IMPORT")
    soft_deleted(target, "user", '"int"')
    before = target.everything()
    Path("skipped").write_text("tmp-*\n")
    run("import", target, "--from", source.url, "--map-context", ".=.in", "--rename", "old-*=new-*", "--skip-file", "skipped")
    assert before.items() <= target.everything().items()
    assert {key: one["id"] for key, one in target.versions().items()} == {("user", 1): 1, (":.in:new-base", 1): 1, (":.in:user", 1): 2}
    assert target.must("GET", "/subjects/:.in:nickname/versions/1/referencedby") == [2]
    assert target.register(":.in:next", C) == 4


@pytest.mark.parametrize("words, status, text", [
    (["--skip", "base"], 1, "which is skipped"),
    (["--map-context", ".c=."], 3, "has id 1, which is another schema"),
    (["--rename", "a*=b"], 2, "OLD=NEW"),
    (["--public-key", "key"], 2, "cannot be used with"),
])
def test_a_mapping_that_would_lose_something_is_refused(source, target, words, status, text):
    source.register("base", A)
    source.register("user", **referrer("R", "base"))
    source.register(":.c:other", B)
    ended = run("import", target, "--from", source.url, *words, status=status)
    assert text in ended.notes + str(ended.answer) and target.versions() == {}


@pytest.mark.parametrize("resumes", [True, False])
def test_after_a_failure_only_partly_copied_subjects_stay_in_import(source, target, resumes):
    for subject, schema in (("whole", A), ("half", A), ("half", B)):
        source.register(subject, schema)
    front = Front(target, lambda call: (503, {}) if (call.body or {}).get("version") == 2 else call.forward())
    run("import", front, "--from", source.url, status=6)
    assert (target.mode("whole"), target.mode("half")) == (None, "IMPORT")
    assert "is unfinished" in run("import", source, "--abandon", status=1).notes
    front.answer = lambda call: call.forward()
    run("import", front, *(["--from", source.url] if resumes else ["--abandon"]))
    assert target.mode("half") is None and (target.versions() == source.versions()) == resumes


@pytest.mark.parametrize("taken", ["b", "own"])
def test_a_writer_that_takes_a_subject_or_an_id_after_the_preflight_keeps_it(source, target, taken):
    source.register("a", A)
    source.register("b", B)

    def race(call):
        if (call.command, call.path) == ("PUT", "/mode/a"):
            soft_deleted(target, taken, C)
        return call.forward()

    run("import", Front(target, race), "--from", source.url, "--parallel", "1", status=1)
    assert {key: one["schema"] for key, one in target.versions().items()} == {(taken, 1): C}
    assert (target.mode("a"), target.mode("b")) == (None, None)


@pytest.mark.parametrize("change", [{"id": 9}, {"version": 9}, {"schema": B}, {"metadata": {}}, None])
def test_the_report_finds_a_target_that_acknowledges_one_thing_and_stores_another(source, target, change):
    source.register("s", A)

    def lie(call):
        if (call.command, call.path) != ("POST", "/subjects/s/versions"):
            return call.forward()
        if change:
            call.body.update(change)
            call.forward()
        return 200, {"id": 1}

    assert run("import", Front(target, lie), "--from", source.url, status=3).answer["counts"]["versions"] == {"source": 1, "equal": 0}


def test_the_source_gets_only_its_own_credentials(source, target):
    sent = set()
    front = Front(source, lambda call: sent.add(call.headers["Authorization"]) or call.forward())
    run("import", Front(target), "--from", front.url, env={"REGISTRAR_API_KEY": "t", "SOURCE_SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO": "a:b"})
    assert sent == {"Basic YTpi"} and front.writes == []


def test_a_terminal_shows_rate_and_time_left(rich, target):
    ours, theirs = pty.openpty()
    with subprocess.Popen([binary(), "import", "--from", rich.url, "--url", target.url], stdout=theirs, stderr=theirs, env={"TERM": "xterm"}):
        os.close(theirs)
        shown = b""
        with contextlib.suppress(OSError):
            while more := os.read(ours, 4096):
                shown += more
    assert re.search(r"copying .* \d+/12, [\d,.]+/s, \w+ left", shown.decode())
