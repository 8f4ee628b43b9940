"""The plan of a change of many subjects binds what is written, and an interrupted run can go on."""
import json
import os
import re
import signal
import subprocess
import threading

import pytest

from serve.process import binary, clean_env
from serve.stub import Response, forward
from support.made_up import MADE_UP_AWS
from support.registry import Registry, quoted, record, reference
from support.schema_trees import said

NAMES = [f"app-{number:02}" for number in range(30)]
CHANGES = [["config", "--owner", "a"], ["mode", "--set", "READONLY"], ["state", "--set", "deprecated"], ["delete"], ["delete", "--permanent"]]


@pytest.fixture
def registry(online):
    registry = Registry(online.url)
    for name in [*NAMES, "other"]:
        registry.register(name, record("Event"))
    return registry


def last_id(text):
    return re.findall(r"--accept (\w+)", text)[-1]


def changed(registry):
    """Returns the subjects with an event besides their registration."""
    return sorted({event["subject"] for event in registry.get("/x/audit?limit=1000") if event["outcome"] != "registered"} - {""})


@pytest.mark.parametrize("change", CHANGES, ids=" ".join)
def test_only_the_id_of_the_present_plan_writes(online, registry, change):
    words = [*change, "--subject", "app-*"]
    first = last_id(said(online(*words), 3))
    registry.register("app-late", record("Event"))
    refusal = said(online(*words, "--accept", first), 3)
    assert "the plan has changed" in refusal and changed(registry) == []

    said(online(*words, "--accept", last_id(refusal)))
    assert changed(registry) == [*NAMES, "app-late"]
    said(online(*words, "--accept", last_id(refusal)))


def test_an_id_fits_no_other_change(online, registry):
    first = last_id(said(online("config", "--subject", "app-*", "--owner", "a"), 3))
    said(online("config", "--subject", "app-*", "--owner", "b", "--accept", first), 3)

    soft = last_id(said(online("delete", "--subject", "app-*"), 3))
    said(online("delete", "--subject", "app-*", "--permanent", "--accept", soft), 3)
    registry.register(NAMES[0], record("Event") | {"doc": "Newer."})
    said(online("delete", "--subject", "app-*", "--accept", soft), 3)
    assert changed(registry) == []


@pytest.mark.parametrize(("change", "between"), [
    ("config --level FULL", "config app-00 --level FULL_TRANSITIVE"),
    ("config --owner a", "config app-00 --owner b"),
    ("mode --set READONLY", "mode app-00 --set READONLY_OVERRIDE"),
    ("state --version 1 --set deprecated", "state app-00@1 --set disabled"),
    ("state --set deprecated --note mine", "state app-00@1 --set deprecated --note theirs"),
])
def test_an_id_overwrites_no_later_change(online, registry, change, between):
    words = [*change.split(), "--subject", "app-0*"]
    first = last_id(said(online(*words), 3))
    said(online(*between.split()))
    refusal = said(online(*words, "--accept", first), 3)
    assert "the plan has changed" in refusal and changed(registry) == ["app-00"]

    said(online(*words, "--accept", last_id(refusal)))
    assert changed(registry) == NAMES[:10]


@pytest.mark.parametrize(("flag", "value"), [("--prefix", "app-0"), ("--subject", "app-0*")])
def test_a_plan_says_that_it_leaves_out_other_contexts(online, registry, flag, value):
    registry.register(":.eu:other", record("Event"))
    assert "other contexts" not in said(online("delete", flag, value), 3)
    registry.register(":.eu:app-00", record("Event"))
    done = online("delete", flag, value)
    assert ":.eu:" not in done.stdout and "leaves out other contexts, as in :.eu:app-00" in done.stderr
    done = online("delete", flag, f":*:{value}")
    assert ":.eu:app-00" in done.stdout and "other contexts" not in done.stderr


def test_the_plan_of_a_freeze_says_that_new_subjects_pass(online, registry):
    assert "does not stop new subjects" in said(online("mode", "--prefix", "app-", "--set", "READONLY"), 3)
    assert "new subjects" not in said(online("mode", "--prefix", "app-", "--set", "READWRITE"), 3)


@pytest.mark.parametrize("command", ["config", "mode"])
def test_a_read_of_a_pattern_names_the_selection(online, registry, command):
    assert "write --subject 'app-*'" in said(online(command, "app-*"))


@pytest.mark.parametrize("change", CHANGES, ids=" ".join)
def test_a_run_that_loses_the_registry_says_what_is_left(registrar, registry, stub, change):
    is_down = [True]

    def answer(request):
        if is_down[0] and request.method != "GET" and "app-2" in request.path:
            return Response({"error_code": 50001, "message": "down"}, 503)
        return forward(registry.url, request)

    words = [*change, "--subject", "app-*", "--url", stub(answer).url]
    report = said(registrar(*words, "--accept", last_id(said(registrar(*words), 3))), 6)
    left = re.findall(r"left: (app-\d+)", report)
    assert left == sorted(set(NAMES) - set(changed(registry))) and 0 < len(left) < len(NAMES)

    is_down[0] = False
    said(registrar(*words, "--accept", last_id(report)))
    assert changed(registry) == NAMES


def test_a_signal_ends_the_run_and_its_id_finishes_the_rest(registrar, registry, stub):
    is_writing, may_answer = threading.Event(), threading.Event()

    def answer(request):
        if request.method == "PUT":
            is_writing.set()
            may_answer.wait()
        return forward(registry.url, request)

    words = ["mode", "--subject", "app-*", "--set", "READONLY", "--url", stub(answer).url]
    words += ["--accept", last_id(said(registrar(*words), 3))]
    with subprocess.Popen([os.path.abspath(binary()), *words], env=clean_env(MADE_UP_AWS), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as run:
        try:
            assert is_writing.wait(60)
            run.send_signal(signal.SIGINT)
            assert "waiting for the running requests" in run.stderr.readline()
        finally:
            may_answer.set()
        report = run.stderr.read()
    left = re.findall(r"left: (app-\d+)", report)
    assert run.returncode == 1 and left and left == sorted(set(NAMES) - set(changed(registry)))

    assert last_id(said(registrar(*words), 3)) == last_id(report)
    said(registrar(*words[:-1], last_id(report)))
    assert changed(registry) == NAMES


def test_importers_are_deleted_first_and_an_import_of_others_stays(online, registry):
    for name, imported in ("app-a", NAMES[0]), ("kept", NAMES[1]):
        registry.register(name, record("Outer", "Event"), references=[reference("Event", imported)])
    registry.do("PUT", f"/config/{NAMES[2]}", {"alias": "other"})
    plan = said(online("delete", "--subject", "app-*", "--permanent"), 3)
    assert re.findall(r"(\S+) +stays: (.*)", plan) == [(NAMES[1], "it is imported by kept"), (NAMES[2], "it is an alias")]

    said(online("delete", "--subject", "app-*", "--permanent", "--accept", last_id(plan)), 1)
    assert registry.get("/subjects?deleted=true") == [NAMES[1], NAMES[2], "kept", "other"]


def test_deprecating_all_versions_leaves_a_disabled_one(online, registry):
    registry.register(NAMES[0], record("Event") | {"doc": "Newer."})
    registry.do("POST", f"/subjects/{NAMES[0]}/versions/2/disable", {})
    words = ["state", "--subject", NAMES[0], "--set", "deprecated", "--note", "Gone soon"]
    said(online(*words, "--accept", last_id(said(online(*words), 3))))
    rows = json.loads(online("versions", NAMES[0], "--details", "--json").stdout)
    assert [(row["state"], row["note"]) for row in rows] == [("DEPRECATED", "Gone soon"), ("DISABLED", None)]


def test_a_plan_names_the_owners_that_it_replaces(online, registry):
    registry.register("team-a", record("Event"), metadata={"properties": {"owner": "old"}})
    for name in "team-b", "team-c":
        registry.register(name, record("Event"))
    registry.do("PUT", "/config/team-b", {"owner": "own"})
    plan = json.loads(online("config", "--subject", "team-*", "--owner", "new", "--dry-run", "--json").stdout)["plan"]
    assert [step["detail"] for step in plan] == ["owner old (inherited or from metadata) to new", "owner own to new", "owner unset to new"]


def test_a_reset_names_every_option_that_it_removes(online, registry):
    for name in NAMES[:2]:
        registry.do("PUT", f"/config/{name}", {"compatibility": "NONE", "owner": "a"})
    assert "also removed owner" in said(online("config", NAMES[0], "--reset"))
    plan = said(online("config", "--if-level", "none", "--reset"), 3)
    assert "owner a" in plan and "compatibilityLevel NONE" in plan

    registry.do("PUT", f"/config/{NAMES[1]}", {"normalize": True})
    said(online("config", "--if-level", "none", "--reset", "--accept", last_id(plan)), 3)


@pytest.mark.parametrize("change", [["config", "--level", "FULL"], ["config", "--level", "FULL", "--dry-run"], ["mode", "--set", "IMPORT"], ["delete"]], ids=" ".join)
@pytest.mark.parametrize("pattern", ["app-*", ":.:app-*"])
def test_a_pattern_is_no_name(online, registry, change, pattern):
    assert "--subject '" in said(online(*change, pattern), 4)
    assert changed(registry) == []


def test_a_subject_with_a_star_in_its_name_can_be_configured(online, registry):
    registry.register("a*", record("Event"))
    said(online("config", "a*", "--level", "FULL"))
    assert registry.get(f"/config/{quoted('a*')}")["compatibilityLevel"] == "FULL"
