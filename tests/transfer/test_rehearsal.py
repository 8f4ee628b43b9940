"""A migration that is rehearsed first: import, change the source, freeze it, import again, switch, and register."""
import os
import random
import re
import shlex
import subprocess

import pytest
from registries import STATE, Command, Front, record, referrer, run

from serve.http_client import segment
from serve.process import binary, clean_env

A, B, C = record("R", "a"), record("R", "a", "b"), record("R", "a", "b", "c")
CONTEXTS = ["", ":.eu:", ":.us:"]
KEKS = "/dek-registry/v1/keks"
JOURNEYS = 60 if os.environ.get("REGISTRAR_LONG") == "1" else 6


def follow(notes):
    """Runs each printed command, confirms its question, and returns the exit statuses."""
    commands = [shlex.split(line) for line in re.findall("run: registrar (.*)", notes)]
    commands = [[binary(), *words, *["--yes"] * (words[0] == "delete")] for words in commands]
    return [subprocess.run(command, env=clean_env(), capture_output=True).returncode for command in commands]


def meaning(registry, context, schema_id):
    found = registry.get(f"/schemas/ids/{schema_id}" + (f"?subject={context}" if context else ""))
    return (found.json["schema"], found.json.get("references")) if found.status == 200 else None


class Teams:
    """Changes a source at random, and remembers every id that it has given out."""

    def __init__(self, source, seed):
        self.source, self.dice, self.ids, self.deks, self.count = source, random.Random(seed), set(), [], 0
        source.configure(":.__GLOBAL:", compatibility="NONE")
        source.must("POST", KEKS, {"name": "main", "kmsType": "local-kms", "kmsKeyId": "main"})

    def register(self, context, name, **members):
        self.ids.add((context, self.source.register(context + name, **members)))

    def work(self, steps):
        for change in self.dice.choices(["version", "referrer", "delete", "erase", "state", "key"], [6, 2, 2, 1, 1, 1], k=steps):
            self.count += 1
            context, name = self.dice.choice(CONTEXTS), self.dice.choice("st")
            path = f"/subjects/{segment(context + name)}/versions"
            live = self.source.get(path)
            if change == "version" or live.status != 200:
                self.register(context, name, schema=record("R", f"f{self.count}"))
                continue
            version = self.dice.choice(live.json)
            if change == "referrer":
                self.register(context, f"user{self.count}", **referrer("R", name, version))
            elif change == "state":
                run("state", self.source, f"{context}{name}@{version}", "--set", "deprecated")
            elif change == "key":
                self.deks.append(f"{KEKS}/main/deks/{context}key{self.count}")
                self.source.must("POST", self.deks[-1], {"encryptedKeyMaterial": f"{self.count:04}"})
            elif not self.source.must("GET", f"{path}/{version}/referencedby"):
                self.source.must("DELETE", f"{path}/{version}")
                if change == "erase":
                    self.source.must("DELETE", f"{path}/{version}?permanent=true")


def import_until_done(source, front, fatal_write):
    """Repeats the import and follows its advice. One run is killed at that write, if it makes so many."""
    def kill(call):
        if len(front.writes) == fatal_write:
            command.process.kill()
        return call.forward()

    flags, is_killed = [], False
    for _ in range(8):
        front.writes.clear()
        front.answer = (lambda call: call.forward()) if is_killed else kill
        with Command("import", front, "--from", source.url, *flags) as command:
            status = command.end(0, 3, -9).process.returncode
        if status == 0:
            return command
        is_killed |= status == -9
        if status == 3:
            assert command.answer["conflicts"] and front.writes == [] and "cannot switch" in command.notes
            flags += [word for line in re.findall("add: (--keep-mode .*)", command.notes) for word in shlex.split(line)]
            follow(re.sub(".*run: registrar mode.*", "", command.notes))
    pytest.fail(f"the advice leads nowhere: {command.answer} {command.notes}")


@pytest.mark.parametrize("seed", range(JOURNEYS))
def test_each_id_of_the_source_means_the_same_after_the_switch(source, target, seed):
    teams, front = Teams(source, seed), Front(target)
    for steps in 14, 8:
        teams.work(steps)
        import_until_done(source, front, teams.dice.randint(1, 8))
    if seed % 2:
        target.register("s", record("R", "trial"))
    teams.work(8)
    source.set_mode(teams.dice.choice([":.__GLOBAL:", ":.:", ":.eu:"]), "READONLY")

    last = import_until_done(source, front, teams.dice.randint(1, 8))
    assert "clients can switch" in last.notes and not any(follow(last.notes)) and not STATE.exists()
    assert {key: one for key, one in target.versions().items() if key[0] not in last.answer["onlyOnTarget"]} == source.versions()
    for context in CONTEXTS:
        for name in "s", "t", "new":
            assert (context, target.register(context + name, record("R", f"after_{name}"))) not in teams.ids
    for context, schema_id in teams.ids:
        assert meaning(source, context, schema_id) in (None, meaning(target, context, schema_id))
    for dek in teams.deks:
        assert target.must("GET", dek)["encryptedKeyMaterial"] == source.must("GET", dek)["encryptedKeyMaterial"]


@pytest.fixture
def rehearsed(start, source):
    """A target that lacks the second version of two subjects."""
    target = start(REGISTRAR_ID_RANGE="1000-1999")
    for subject in "s", ":.eu:s", "quiet":
        source.register(subject, A)
    run("import", target, "--from", source.url)
    for subject in "s", ":.eu:s":
        source.register(subject, B)
    return target


def test_the_same_command_adds_later_versions(source, rehearsed):
    assert run("import", rehearsed, "--from", source.url).notes.endswith("clients can switch\n")
    assert rehearsed.everything() == source.everything()


def test_a_watch_follows_an_earlier_import(source, rehearsed):
    source.configure("quiet", compatibility="NONE")
    with Command("import", rehearsed, "--from", source.url, "--watch", "0.01") as command:
        command.until(lambda: "following" in command.notes)
        source.register("quiet", C)
        source.must("DELETE", "/subjects/quiet/versions/1")
        command.until(lambda: rehearsed.versions() == source.versions())
        command.finish(source, rehearsed, 0)
    assert rehearsed.everything() == source.everything()


@pytest.mark.parametrize("flags", [[], ["--dry-run"], ["--watch"]])
def test_a_soft_delete_is_copied_only_by_the_printed_command(source, rehearsed, flags):
    source.must("DELETE", "/subjects/:.eu:s/versions/1")
    before = rehearsed.everything()
    refused = run("import", rehearsed, "--from", source.url, *flags, status=3)
    assert rehearsed.everything() == before
    assert follow(refused.notes) == [0] and rehearsed.everything() == source.everything()


@pytest.mark.parametrize(("change", "flags"), [
    (lambda source, target: source.must("DELETE", "/subjects/s/versions/1"), {"--only"}),
    (lambda source, target: source.purge("/subjects/s/versions/1"), {"--permanent", "--skip"}),
    (lambda source, target: target.register("quiet", C), {"--permanent", "--skip"}),
    (lambda source, target: target.configure("s", compatibility="NONE"), {"--reset", "--keep-config"}),
    (lambda source, target: (target.set_mode("s", "READWRITE"), source.set_mode("s", "READONLY")), {"--keep-mode"}),
])
def test_a_conflict_names_only_its_remedies(source, rehearsed, change, flags):
    change(source, rehearsed)
    notes = run("import", rehearsed, "--from", source.url, status=3).notes
    assert set(re.findall(r"--(?:only|permanent|skip|reset|keep-\w+|rename|map-context)", notes)) == flags
    assert ("registered on the target, or permanently deleted in the source" in notes) == ("--permanent" in flags)


@pytest.mark.parametrize("dry_run", [[], ["--dry-run"]])
@pytest.mark.parametrize(("flags", "contexts"), [("--only *", [".eu"]), ("--only :.eu:*", ["."]), ("--skip :.eu:*", [".eu"]), ("--only :*:*", [])])
def test_the_contexts_that_are_left_out_are_named(source, rehearsed, flags, contexts, dry_run):
    done = run("import", rehearsed, "--from", source.url, *flags.split(), *dry_run)
    assert done.answer["leftOutContexts"] == re.findall(r"leaves out the contexts :(\S+):", done.notes) == contexts
    assert "clients can switch" not in done.notes


@pytest.mark.parametrize("scope", [":.__GLOBAL:", ":.:", ":.eu:", "s"])
def test_a_copied_freeze_is_named_with_the_command_that_ends_it(source, rehearsed, scope):
    source.set_mode(scope, "READONLY")
    for flags in ["--dry-run"], []:
        done = run("import", rehearsed, "--from", source.url, *flags)
        assert done.answer["closedScopes"] == {scope: "READONLY"}
    if scope in (":.:", ":.eu:"):
        warnings = [check["check"] for check in run("doctor", rehearsed, "--write").answer if check["status"] == "warning"]
        assert ("mode" in warnings) == (scope == ":.:")

    assert follow(done.notes) == [0]
    for subject in "s", ":.eu:s":
        rehearsed.register(subject, C)
