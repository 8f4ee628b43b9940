"""`import --watch`, while source and target are written to."""
import pytest
from registries import Command, Front, record, referrer, run

A, B, C = record("R", "a"), record("R", "a", "b"), record("R", "a", "b", "c")


@pytest.fixture
def target(start, source):
    source.register("s", A)
    return start(REGISTRAR_ID_RANGE="1000-1999")


def watch(source, target, *flags):
    command = Command("import", target, "--from", source.url, "--watch", "0.01", *flags)
    command.until(lambda: "following" in command.notes)
    return command


@pytest.mark.parametrize("env", [{}, {"REGISTRAR_ID_RANGE": "2-99"}])
def test_it_refuses_without_a_range_above_the_source(start, source, env):
    source.register("s", A)
    front = Front(start(**env))
    assert "REGISTRAR_ID_RANGE" in run("import", front, "--from", source.url, "--watch", status=2).notes and front.writes == []


def test_it_stops_when_the_source_reaches_the_range(source, target):
    with watch(source, target) as command:
        source.set_mode("far", "IMPORT")
        source.register("far", B, id=1000)
        assert "the source is at 1000" in command.end(2).notes


def test_only_the_first_and_the_last_round_scan_the_tables(source, target):
    paths = []

    def note(call):
        paths.append(call.path)
        return call.forward()

    def scans():
        return sum(path.startswith("/x/inventory") for path in paths)

    with watch(Front(source, note), Front(target, note)) as command:
        at_first = scans()
        source.register("s", B)
        source.configure("only-settings", compatibility="NONE")
        command.until(lambda: target.versions() == source.versions())
        assert scans() == at_first > 0
        command.finish(source, target, 0)
    assert target.must("GET", "/config/only-settings") == {"compatibilityLevel": "NONE"}


def test_it_follows_every_change_also_after_a_kill(source, target):
    source.must("PUT", "/x/changes", {"enabled": True})
    changes = [
        lambda: source.register("s", B),
        lambda: source.register("user", **referrer("R", "s", 2)),
        lambda: source.configure("user", compatibility="NONE"),
        lambda: source.configure("user", compatibility="FULL"),
        lambda: source.must("DELETE", "/config/user"),
        lambda: source.must("DELETE", "/subjects/s/versions/1"),
        lambda: source.register("s", A),
        lambda: source.configure("user", compatibility="NONE"),
    ]
    with watch(source, target) as command:
        assert "another import" in run("import", target, "--from", source.url, status=1).notes
        for change in changes:
            change()
            command.until(lambda: target.versions() == source.versions() and target.get("/config/user").json == source.get("/config/user").json)
    source.purge("/subjects/user")
    source.register("user", '"int"')
    with watch(source, target) as command:
        source.register("s", C)
        command.finish(source, target, 0)
    assert target.everything() == source.everything()
    assert target.register("own", '"long"') == 1000


@pytest.mark.parametrize("intrude", [
    lambda target: target.register("s", C, id=500, version=2),
    lambda target: target.register("s", C, id=500, version=1),
    lambda target: (target.set_mode("s", "READWRITE"), target.register("s", C)),
    lambda target: target.must("DELETE", "/subjects/s"),
    lambda target: target.purge("/subjects/s"),
])
def test_a_subject_that_another_writer_changed_is_reported_and_left(source, target, intrude):
    with watch(source, target) as command:
        intrude(target)
        theirs = target.versions()
        command.until(lambda: "not copied: s: version" in command.notes)
        source.register("s", B)
        source.register("user", **referrer("R", "s", 2))
        source.register("free", '"int"')
        assert {("s", "version"), ("user", "reference")} <= command.finish(source, target, 3).kinds("differences")
    assert target.versions() == {**theirs, ("free", 1): source.versions()["free", 1]}


def test_a_version_that_the_target_refers_to_is_not_deleted(source, target):
    source.must("PUT", "/x/changes", {"enabled": True})
    with watch(source, target, "--keep-mode", ":.__GLOBAL:") as command:
        target.register("own", **referrer("R", "s"))
        source.purge("/subjects/s")
        source.register("free", B)
        assert command.finish(source, target, 3).kinds("differences") == {("s", "reference")}
    assert target.must("GET", "/subjects") == ["free", "own", "s"]


def test_a_source_that_fails_or_is_empty_deletes_nothing(source, target):
    front = Front(source)
    with watch(front, target) as command:
        front.answer = lambda call: (403, {})
        command.until(lambda: "403 Forbidden" in command.notes)
        front.answer = lambda call: (200, []) if call.path.startswith("/subjects?") else (404, {})
        command.until(lambda: "not deleted: s: missing" in command.notes)
    assert target.versions() == source.versions()


@pytest.mark.parametrize("frozen, writable", [([], ":.:, :.eu:"), ([":.:"], ":.eu:"), ([":.__GLOBAL:"], "own"), ([":.:", ":.eu:"], "own")])
def test_a_signal_pauses_it_until_the_whole_source_is_frozen(source, target, frozen, writable):
    source.register(":.eu:s", A)
    if writable == "own":
        source.register("own", A)
        source.set_mode("own", "READWRITE")
    with watch(source, target) as command:
        for scope in frozen:
            source.set_mode(scope, "READONLY")
        command.process.terminate()
        assert "still takes new schemas in %s, so" % writable in command.end(1).notes and "clients can switch" not in command.notes
    assert target.mode(":.eu:s") == "IMPORT"

    for scope in frozen:
        source.must("DELETE", "/mode/" + scope)
    with watch(source, target) as command:
        source.register(":.eu:s", B)
        command.until(lambda: target.versions() == source.versions())
        for scope in ":.:", ":.eu:", "own":
            source.set_mode(scope, "READONLY")
        command.process.terminate()
        assert "can switch" in command.end(0).notes


def test_the_import_that_a_paused_watch_prints_finishes_the_migration(source, target):
    with watch(source, target) as command:
        command.process.terminate()
        words = command.end(1).notes.rpartition("run: registrar import ")[2].split()
    source.register("s", B)
    assert "--watch" not in words and words[words.index("--url") + 1] == target.url
    del words[words.index("--url"):words.index("--url") + 2], words[words.index("--retries"):words.index("--retries") + 2]
    assert "clients can switch" in run("import", target, *words).notes
    assert target.everything() == source.everything()
