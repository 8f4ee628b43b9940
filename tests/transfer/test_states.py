"""The states of versions in an export, an import, a watch, `apply`, `verify` and `check`."""
import json
import threading
from pathlib import Path

import pytest
from registries import Command, Front, record, referrer, run

A, B, C = record("R", "a"), record("R", "a", "b"), record("R", "a", "b", "c")


@pytest.fixture
def stated(source):
    """A deprecated version, a disabled latest one with a referrer, and a disabled one that is soft-deleted."""
    for schema in (A, B, C):
        source.register("s", schema)
    source.register("user", **referrer("R", "s", 3))
    for path in ("1/deprecate", "2/disable", "3/disable"):
        source.must("POST", "/subjects/s/versions/" + path)
    source.must("DELETE", "/subjects/s/versions/2")
    return source


def states(registry):
    return [one.get("state") for one in registry.versions().values()]


@pytest.mark.parametrize("words", [["--from-bundle", "b"], ["--from-folder", "f"]])
def test_a_restore_keeps_states(stated, target, words):
    run("export", stated, "--bundle", "b", "--folder", "f")
    run("import", target, *words)
    assert states(target) == ["DEPRECATED", "DISABLED", "DISABLED", None] and target.versions() == stated.versions()
    assert target.get("/subjects/s/versions/latest").json["version"] == 1
    run("verify", target)


def follow(source, target, front, *rounds):
    """Each round is a list of changes of the source, which the watch sees at once. Returns the target's permanent deletes."""
    gate, changing = Front(source), threading.Lock()

    def wait_for_changes(call):
        with changing:
            return call.forward()

    gate.answer = wait_for_changes
    with Command("import", front, "--from", gate.url, "--watch", "0.01") as command:
        command.until(lambda: "following" in command.notes)
        for changes in rounds:
            with changing:
                for change in changes:
                    method, path = change.split()
                    source.must(method, "/subjects/" + path)
            command.until(lambda: target.versions() == source.versions())
        command.finish(source, target, 0)
    return [path for _, path, _ in front.writes if "permanent" in path]


@pytest.mark.parametrize("rounds", [
    [["POST s/versions/3/enable"], ["POST s/versions/1/disable"], ["POST s/versions/2/undelete"]],
    [["POST s/versions/2/undelete", "POST s/versions/2/enable"]],
    [["POST s/versions/2/undelete", "POST s/versions/2/deprecate", "DELETE s/versions/2"]],
    [["DELETE user", "DELETE s"], ["POST s/versions/3/undelete"], ["POST s/versions/3/enable", "POST user/versions/1/undelete"]],
])
def test_a_watch_follows_states_and_undeletes_without_taking_an_id_away(stated, start, rounds):
    target = start(REGISTRAR_ID_RANGE="1000-1999")
    assert follow(stated, target, Front(target), *rounds) == []


@pytest.mark.parametrize("is_killed", [True, False], ids=["kill -9", "lost answer"])
@pytest.mark.parametrize("last", ["/2/undelete", "/2/state", "/2"])
def test_an_undelete_is_finished_after_a_fault_at_each_of_its_writes(stated, start, last, is_killed):
    target, struck = start(REGISTRAR_ID_RANGE="1000-1999"), []
    front, words = Front(target), ("--from", stated.url, "--watch", "0.01")
    with Command("import", front, *words) as command:
        command.until(lambda: "following" in command.notes)
    stated.must("POST", "/subjects/s/versions/2/undelete")
    stated.must("POST", "/subjects/s/versions/2/deprecate")
    stated.must("DELETE", "/subjects/s/versions/2")

    def strike_once(call):
        answer = call.forward()
        if call.command == "GET" or not call.path.endswith(last) or struck:
            return answer
        struck.append(call.path)
        if is_killed:
            command.process.kill()
        raise ConnectionResetError

    front.answer = strike_once
    with Command("import", front, *words) as command:
        command.end(-9 if is_killed else 6)
    with Command("import", front, *words) as command:
        command.until(lambda: "following" in command.notes)
        command.finish(stated, target, 0)
    assert struck and target.everything() == stated.everything()
    assert not any("permanent" in path for _, path, _ in front.writes)


def test_a_version_that_another_writer_undeleted_is_reported_and_left(stated, start):
    target = start(REGISTRAR_ID_RANGE="1000-1999")
    with Command("import", target, "--from", stated.url, "--watch", "0.01") as command:
        command.until(lambda: "following" in command.notes)
        target.must("POST", "/subjects/s/versions/2/undelete")
        command.until(lambda: "not copied: s: version" in command.notes)
    assert not target.versions()["s", 2]["deleted"]


def test_a_target_without_undelete_gets_the_version_anew(source, start):
    for schema in (A, B):
        source.register("s", schema)
    source.must("DELETE", "/subjects/s/versions/1")
    target = start(REGISTRAR_ID_RANGE="1000-1999")
    unknown = 404, {"error_code": 404, "message": "HTTP 404 Not Found"}
    front = Front(target, lambda call: unknown if "/state" in call.path or "/undelete" in call.path else call.forward())
    assert follow(source, target, front, ["POST s/versions/1/undelete"]) == ["/subjects/s/versions/1?permanent=true"]


def test_apply_neither_registers_nor_enables_a_disabled_version(source, target):
    for schema in (A, B):
        source.register("s", schema)
    source.must("POST", "/subjects/s/versions/2/disable")
    run("export", source, "--folder", "f")
    run("apply", target, "f")
    assert target.get("/subjects/s/versions").json == [1]
    target.must("POST", "/subjects/s/versions/1/disable")
    assert run("apply", target, "f").answer["plan"] == [] and states(target) == ["DISABLED"]


def test_check_compares_with_the_latest_version_that_is_not_disabled(source):
    source.configure("s", compatibility="NONE")
    for schema in ('"int"', '"string"'):
        source.register("s", schema)
    source.must("POST", "/subjects/s/versions/2/disable")
    Path("new.avsc").write_text(json.dumps("long"))
    run("check", source, "new.avsc", "--subject", "s", "--level", "BACKWARD")
    run("check", source, "new.avsc", "--subject", "s", "--level", "BACKWARD_TRANSITIVE", status=3)
