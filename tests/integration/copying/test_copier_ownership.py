"""Without `--delete-missing`, a watch or exporter permanently deletes only the versions that it wrote, and changes no subject that it
knows to be taken over."""
import json
import random
from dataclasses import replace

import pytest

from serve.stub import Response, forward
from support.copying import TARGET_IDS, Pair, schema
from support.registry import Registry, until

SUBJECTS = ["a", "b", "c", ":.eu:d", ":.eu:e"]
STATE = "registrar-import.json"


@pytest.fixture
def pair(tmp_path, serve, stub, registrar):
    made = []

    def make(feed=True, subjects="ab"):
        made.append(Pair(tmp_path, serve, stub, registrar, feed))
        for name in subjects:
            made[-1].source.register(name, schema(name))
        return made[-1]

    yield make
    for one in made:
        one.kill()


def imported(both, *flags):
    return both.registrar("import", "--from", both.source_url, "--url", both.target_url, *flags)


def state_of(registry, subject):
    versions = {key: one for key, one in registry.versions().items() if key[0] == subject}
    return versions, registry.ask("GET", f"/config/{subject}"), registry.ask("GET", f"/mode/{subject}")


class Journey:
    """The model knows only what the users did. The copier is at rest between the steps, so each step has one result."""

    def __init__(self, both, copier, seed):
        self.both, self.copier, self.dice, self.steps = both, copier, random.Random(seed), []
        # The versions that the present copier did not write, and the state of each subject that it knows to be taken over.
        self.found, self.taken = {}, {}

    def note_found(self):
        self.found |= {(subject, one["id"]): one["schema"] for (subject, _), one in self.both.target.versions().items()}

    def check(self):
        target = self.both.target
        for (subject, number), text in self.found.items():
            assert target.ask("GET", f"/schemas/ids/{number}?subject={subject}")[1].get("schema") == text, (subject, number, self.steps)
        for subject, state in self.taken.items():
            assert state_of(target, subject) == state, (subject, self.steps)

    def change_source(self):
        source, subject = self.both.source, self.dice.choice([*SUBJECTS, *self.taken])
        versions = list(state_of(source, subject)[0].values())
        kind = self.dice.choice(["add", "add", "soft", "again", "purge", "level"]) if versions else "add"
        self.steps.append(f"{kind} {subject}")
        if kind == "add":
            source.register(subject, schema(len(self.steps)))
        elif kind == "level":
            source.do("PUT", f"/config/{subject}", {"compatibility": self.dice.choice(["FULL", "NONE", "FORWARD"])})
        else:
            one = self.dice.choice(versions)
            path = f"/subjects/{subject}/versions/{one['version']}"
            source.ask("DELETE", path)
            if kind == "again":
                source.register(subject, json.loads(one["schema"]))
            elif kind == "purge":
                source.do("DELETE", path + "?permanent=true")

    def take_over(self, by_reset=False):
        target = self.both.target
        subject = self.dice.choice(sorted({subject for subject, _ in target.versions()}))
        self.steps.append(subject)
        # An exporter knows of a takeover only by the mode in force, which a wider IMPORT changes for a subject without its own.
        if by_reset and self.copier == "watch" and target.ask("GET", f"/mode/{subject}")[1].get("mode") == "IMPORT":
            target.do("DELETE", f"/mode/{subject}")
        else:
            target.do("PUT", f"/mode/{subject}", {"mode": "READWRITE"})
        if target.get(f"/mode/{subject}?defaultToGlobal=true")["mode"] == "IMPORT" or not (self.both.folder / STATE).exists():
            target.do("PUT", f"/mode/{subject}", {"mode": "READWRITE"})

        if self.dice.random() < 0.3:
            target.register(subject, schema(f"own {len(self.steps)}"))
        self.taken[subject] = state_of(target, subject)

    def take_over_by_reset(self):
        self.take_over(by_reset=True)

    def widen(self):
        self.both.target.do("PUT", f"/mode/{self.dice.choice([':.:', ':.eu:', ':.__GLOBAL:'])}?force=true", {"mode": "IMPORT"})

    def lose_state(self):
        if self.copier == "watch":
            (self.both.folder / STATE).unlink(missing_ok=True)
        else:
            self.both.source.do("DELETE", "/exporters/copy")
        self.note_found()
        self.taken = {subject: state for subject, state in self.taken.items() if state[2][0] == 200}

    def stop_cleanly(self):
        if self.copier == "watch":
            self.both.watch()
            assert self.both.stop() in (0, 3), self.both.log()
        else:
            self.both.source.do("PUT", "/exporters/copy/reset")

    def kill_at_a_write(self):
        if self.copier == "exporter":
            self.both.start_source(self.both.data)
            return
        writes = iter(range(self.dice.randrange(4), -1000, -1))

        def kill(request):
            if request.method != "GET" and next(writes) == 0:
                self.both.process.kill()

        self.both.target_filter = kill
        self.both.watch()
        self.both.kill()
        self.both.target_filter = lambda _: None

    def copy(self):
        source = self.both.source
        if self.copier == "watch":
            self.both.watch()
            assert self.both.process.poll() in (None, 3), self.both.log()
            self.both.kill()
        else:
            if source.ask("PUT", "/exporters/copy/resume")[0] == 404:
                source.export(self.both.target_url)
            source.get("/x/changes?after=now")
            until(lambda: (status := source.status())["state"] == "PAUSED" or (status["state"], status.get("lag")) == ("RUNNING", 0))
            source.do("PUT", "/exporters/copy/pause")
        self.check()


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 30))])
@pytest.mark.parametrize(("copier", "feed"), [("watch", True), ("watch", False), ("exporter", True)])
def test_a_journey_loses_nothing_that_was_found_or_taken_over(pair, copier, feed, seed):
    both = pair(feed, ["stays", "a", ":.eu:d"])
    journey = Journey(both, copier, seed)
    assert imported(both).returncode == 0
    journey.note_found()
    if copier == "exporter":
        for subject in both.copied():
            both.target.do("PUT", f"/mode/{subject}?force=true", {"mode": "IMPORT"})
    for subject in SUBJECTS:
        both.source.register(subject, schema("later " + subject))
    journey.copy()
    assert both.target.versions() == both.source.versions()

    events = ["take_over", "take_over_by_reset", "widen", "lose_state", "stop_cleanly", "kill_at_a_write"]
    for event in journey.dice.sample(events, journey.dice.randint(3, 6)):
        for _ in range(journey.dice.randrange(4)):
            journey.change_source()
        journey.steps.append(event)
        getattr(journey, event)()
        journey.copy()

    for query in "", "?permanent=true":
        journey.steps.append("clean up" + query)
        for subject in SUBJECTS:
            both.source.ask("DELETE", f"/subjects/{subject}{query}")
        journey.copy()


def test_a_watch_deletes_what_it_wrote_and_the_flag_deletes_what_it_found(pair):
    both = pair()
    imported(both)
    both.source.register("c", schema("c"))
    both.watch()
    assert "conflict" not in both.log() and "taken over" not in both.log()
    for name in "bc":
        both.purge(f"/subjects/{name}")
    assert both.stop() == 3 and both.copied() == ["a", "b"] and "this watch wrote it" in both.log(), both.log()

    planned = imported(both, "--delete-missing", "--dry-run")
    assert "1 deletes" in planned.stdout and "stays" not in planned.stderr
    both.watch("--delete-missing")
    assert both.stop() == 0 and both.copied() == ["a"], both.log()


@pytest.mark.parametrize("take_over", [("PUT", "/mode/b", {"mode": "READWRITE"}), ("DELETE", "/mode/b")])
def test_the_flag_reaches_neither_a_takeover_nor_what_was_not_reported(pair, take_over):
    both = pair(False, "abcd")
    both.watch()
    both.kill()
    both.target.do(*take_over)
    both.target.register("b", schema("own"))
    for name in "bc":
        both.purge(f"/subjects/{name}")
    both.watch()
    assert both.stop() == 3
    both.purge("/subjects/d")

    for _ in range(2):
        assert imported(both, "--delete-missing").returncode == 3
    assert both.copied() == ["a", "b", "d"] and both.target.get("/subjects/b/versions") == [1, 2]


def test_a_finished_watch_adopts_nothing_until_its_state_file_is_removed(pair):
    both = pair()
    both.watch()
    assert both.stop() == 0
    both.source.register("a", schema("second"))
    assert imported(both).returncode == 0
    assert both.registrar("import", "--from", both.target_url, "--url", both.source_url).returncode == 0
    assert both.registrar("import", "--abandon", "--url", both.target_url).returncode == 0

    both.source.register("a", schema("third"))
    both.watch("--keep-mode", ":.:")
    assert both.stop() == 3 and f"remove {STATE}" in both.log() and both.target.get("/subjects/a/versions") == [1, 2], both.log()
    (both.folder / STATE).unlink()
    both.watch()
    assert both.stop() == 0 and both.target.versions() == both.source.versions(), both.log()


def test_a_finished_watch_does_not_block_an_emptied_target(pair):
    both = pair()
    both.watch()
    assert both.stop() == 0
    for path in "a", "b", "a?permanent=true", "b?permanent=true":
        both.target.do("DELETE", "/subjects/" + path)
    both.watch()
    assert both.stop() == 0 and both.target.versions() == both.source.versions(), both.log()


def test_a_taken_subject_gets_no_mode_of_the_source_until_it_is_handed_back(pair):
    both = pair()
    both.watch()
    both.target.do("DELETE", "/mode/a")
    both.source.do("PUT", "/mode/a", {"mode": "READONLY"})
    assert both.stop() == 3 and both.target.ask("GET", "/mode/a")[0] == 404 and "--set IMPORT --force" in both.log(), both.log()

    both.source.do("DELETE", "/mode/a")
    both.source.register("a", schema("second"))
    assert both.registrar("mode", "a", "--set", "IMPORT", "--force", "--url", both.target.url).returncode == 0
    both.watch()
    assert both.stop() == 0 and both.target.versions() == both.source.versions(), both.log()


def test_a_context_that_is_taken_over_holds_up_no_other_subject(pair):
    both = pair(True, ["a", ":.eu:b"])
    both.target.do("PUT", "/mode/:.__GLOBAL:", {"mode": "IMPORT"})
    both.watch()
    both.source.register("a", schema("second"))
    until(lambda: "changes copied" in both.log(), both.log)
    both.target.do("PUT", "/mode/:.eu:", {"mode": "READWRITE"})
    both.purge("/subjects/:.eu:b")
    both.source.register("c", schema("c"))
    until(lambda: "c" in both.copied(), both.log)
    both.watch()
    assert both.stop() == 3 and both.target.get("/subjects/:.eu:b/versions") == [1], both.log()


def rewrite_state_as_released(both, has_finished):
    state = json.loads((both.folder / STATE).read_text())
    released = {name: state[name] for name in ("target", "job", "oldModes", "expected", "source")}
    (both.folder / STATE).write_text(json.dumps(released | {"placeholders": ["registrar-import-highest-id"] * has_finished}))


@pytest.mark.parametrize("has_finished", [False, True])
def test_the_versions_of_a_released_state_file_count_as_found(pair, has_finished):
    both = pair()
    both.watch()
    both.stop() if has_finished else both.kill()
    rewrite_state_as_released(both, has_finished)

    both.purge("/subjects/b")
    if not has_finished:
        both.watch()
        assert both.stop() == 3 and both.copied() == ["a", "b"] and both.target.ask("GET", "/mode/a")[0] == 404, both.log()
    assert imported(both, "--delete-missing").returncode == 0 and both.copied() == ["a"]


@pytest.mark.parametrize("is_killed", [True, False])
def test_an_upgraded_watch_goes_on_beside_a_subject_that_its_team_has_changed(pair, is_killed):
    """Follows "Upgrade a running watch" of the manual. Release 0.9.0 removes the state file of a watch that finishes."""
    both = pair()
    both.watch()
    both.target.do("PUT", "/mode/a", {"mode": "READWRITE"})
    both.target.register("a", schema("own"))
    both.target.do("DELETE", "/subjects/a/versions/1")
    taken = state_of(both.target, "a")

    if is_killed:
        both.kill()
        rewrite_state_as_released(both, has_finished=False)
        both.watch()
    else:
        both.stop()
        (both.folder / STATE).unlink()
        both.watch("--skip", "a", "--keep-mode", ":.__GLOBAL:")

    for subject in "ab":
        both.source.register(subject, schema("second"))
    until(lambda: both.target.get("/subjects/b/versions") == [1, 2], both.log)
    assert both.stop() == (3 if is_killed else 0) and state_of(both.target, "a") == taken, both.log()


def test_after_an_early_switch_the_others_can_follow_and_no_delete_is_advised(pair):
    both = pair()
    both.watch()
    both.target.do("PUT", "/mode/a", {"mode": "READWRITE"})
    both.target.register("a", schema("own"))
    assert both.stop() == 3 and "not taken over can switch" in both.log(), both.log()

    both.source.register("b", schema("second"))
    refused = imported(both)
    assert refused.returncode == 3 and "--skip" in refused.stderr and "--permanent" not in refused.stderr
    assert imported(both, "--skip", "a").returncode == 0 and both.target.get("/subjects/b/versions") == [1, 2]


def test_a_watch_under_a_wider_mode_releases_its_subjects_too(pair):
    both = pair()
    both.target.do("PUT", "/mode", {"mode": "IMPORT"})
    both.watch()
    assert both.stop() == 0
    both.purge("/subjects/b")
    both.watch()
    assert both.stop() == 3 and both.target.get("/subjects") == ["a", "b"], both.log()


def test_an_abandoned_watch_remembers_a_takeover(pair):
    both = pair(False)
    both.watch()
    both.target.do("DELETE", "/mode/a")
    until(lambda: "taken over" in both.log(), both.log)
    both.kill()
    assert both.registrar("import", "--abandon", "--url", both.target_url).returncode == 0
    both.watch()
    assert both.target.ask("GET", "/mode/a")[0] == 404


@pytest.mark.parametrize("is_killed", [False, True])
def test_an_interrupted_adoption_goes_on_after_a_restart(pair, is_killed):
    both = pair(True, "abc")
    assert imported(both).returncode == 0

    def interrupt(request):
        if request.method != "PUT" or not request.path.startswith("/mode/b"):
            return None
        if is_killed:
            both.process.kill()
        return Response({"error_code": 500, "message": "down"}, 500)

    both.target_filter = interrupt
    both.watch()
    assert both.process.poll() not in (None, 0), both.log()

    both.target_filter = lambda _: None
    both.source.register("b", schema("second"))
    both.watch()
    assert both.stop() == 0 and "taken over" not in both.log(), both.log()
    assert both.target.versions() == both.source.versions()
    assert [both.target.ask("GET", f"/mode/{name}")[0] for name in "abc"] == [404] * 3


@pytest.mark.parametrize("failing", ["PUT /mode/b", "POST /subjects/a"])
def test_a_takeover_counts_once_its_subject_was_switched(pair, failing):
    both = pair()
    assert imported(both).returncode == 0
    both.source.register("a", schema("second"))
    both.target_filter = lambda request: Response("down", 500) if f"{request.method} {request.path}".startswith(failing) else None
    both.watch("--parallel", "1")
    assert both.process.poll() == 6, both.log()

    both.target_filter = lambda _: None
    both.target.do("DELETE", "/mode/a")
    both.watch()
    assert both.stop() == 3 and both.target.get("/subjects/a/versions") == [1], both.log()


def test_a_key_that_sees_none_of_its_subjects_does_not_erase_a_finished_watch(pair, serve, registrar):
    both = pair()
    admin, team = (registrar("keys", "create", "--data", "closed", "--principal", role[:5], "--role", role).stdout.strip()
                   for role in ("administrator", "operator=:.team:*"))
    target = Registry(serve("--data", both.folder / "closed", env=TARGET_IDS).url, {"Authorization": f"Bearer {admin}"})

    def use_key(key):
        both.target_filter = lambda request: forward(target.url, replace(request, headers={**request.headers, "Authorization": f"Bearer {key}"}))

    use_key(admin)
    both.watch()
    assert both.stop() == 0, both.log()

    use_key(team)
    imported(both, "--map-context", ".=.team")
    assert ":.team:a" in target.get("/subjects")

    use_key(admin)
    both.watch()
    assert "an earlier watch has finished" in both.log() and target.ask("GET", "/mode/a")[0] == 404, both.log()
