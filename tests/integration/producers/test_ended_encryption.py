"""No undelete, change of a configuration or pull ends an encryption unasked, and each printed way past the refusal works."""
import json
import random
import re
from dataclasses import replace

import pytest

from serve.stub import forward
from support.encrypting import ENCRYPT, RULES, SECRET, TAGGED, produce_with_latest, record, toml
from support.registry import Registry
from support.schema_trees import said, write

SUBJECT = "guests-value"
VERSIONS = f"/subjects/{SUBJECT}/versions"
GUEST = record("Guest", passport=("string", TAGGED))
ENTRY = '[[subjects]]\nfiles = "guest.avsc"\ntopic = "guests"\n'
CEL = {"name": "filled", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}
PAYLOAD = {"encodingRules": [{"name": "whole", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT_PAYLOAD", "params": ENCRYPT["params"]}]}


@pytest.fixture
def registry(online):
    """Has a subject whose version 1 is plain, and whose version 2 encrypts the passport."""
    registry = Registry(online.url)
    registry.register(SUBJECT, GUEST)
    registry.register(SUBJECT, GUEST, ruleSet=RULES)
    return registry


def leaks(url):
    return SECRET.encode() in produce_with_latest(url, "guests", "AVRO", {"passport": SECRET})


def add_plain_version(registry):
    registry.do("POST", f"{VERSIONS}?allowPlain=true", {"schema": json.dumps(GUEST | {"doc": "3"}), "ruleSet": {"domainRules": [CEL]}})


def assert_needs_flag(registry, method, path, body=None, named="Guest.passport"):
    status, answer = registry.ask(method, path, body)
    assert status == 409 and all(part in answer["message"] for part in ("ENCRYPTION_ENDS", named, "allowPlain=true")), answer
    assert registry.ask(method, path, body)[0] == 409
    registry.do(method, f"{path}{'&' if '?' in path else '?'}allowPlain=true", body)


def approve(online, *words):
    offered = re.search(r"--accept ([0-9a-f_]{10,})", said(online(*words), 3))
    said(online(*words, "--accept", offered[1]))


@pytest.mark.parametrize(("withdrawal", "method", "path", "body"), [
    (("DELETE", ""), "POST", "undelete", None), (("DELETE", ""), "POST", "undelete?force=true", None), (("POST", "/disable"), "POST", "enable", None),
    (("POST", "/disable"), "POST", "deprecate", None), (("POST", "/disable"), "PUT", "state", {"state": "ENABLED"})])
def test_a_newer_plain_version_returns_only_on_purpose(registry, withdrawal, method, path, body):
    add_plain_version(registry)
    registry.do(withdrawal[0], f"{VERSIONS}/3{withdrawal[1]}")
    assert not leaks(registry.url)
    assert_needs_flag(registry, method, f"{VERSIONS}/3/{path}", body)
    assert leaks(registry.url)


@pytest.mark.parametrize("way", ["request", "command"])
def test_an_older_plain_version_of_a_deleted_subject_returns_alone_only_on_purpose(online, registry, way):
    registry.do("DELETE", f"/subjects/{SUBJECT}")
    if way == "request":
        assert_needs_flag(registry, "POST", f"{VERSIONS}/1/undelete")
    else:
        approve(online, "undelete", f"{SUBJECT}@1")
    assert registry.get(VERSIONS) == [1]


def test_an_older_plain_version_of_a_disabled_subject_is_enabled_only_on_purpose(online, registry):
    for number in (1, 2):
        registry.do("POST", f"{VERSIONS}/{number}/disable")
    assert registry.ask("POST", f"{VERSIONS}/1/enable")[0] == 409
    approve(online, "state", f"{SUBJECT}@1", "--set", "enabled")


def test_a_version_from_before_the_subjects_return_is_compared_with_the_later_one(registry):
    registry.do("DELETE", f"{VERSIONS}/2?allowPlain=true")
    registry.do("DELETE", f"/subjects/{SUBJECT}")
    registry.register(SUBJECT, GUEST | {"doc": "3"}, ruleSet=RULES)
    registry.do("DELETE", f"{VERSIONS}/3")
    assert_needs_flag(registry, "POST", f"{VERSIONS}/1/undelete")


@pytest.mark.parametrize("way", ["request", "command"])
@pytest.mark.parametrize("withdrawal", [None, ("DELETE", ""), ("POST", "/disable")])
def test_a_whole_subject_returns_as_it_was(online, registry, way, withdrawal):
    if withdrawal:
        registry.do(withdrawal[0], f"{VERSIONS}/2{withdrawal[1]}?allowPlain=true")
    latest = registry.get(f"{VERSIONS}/latest")["version"]
    registry.do("DELETE", f"/subjects/{SUBJECT}")

    if way == "command":
        said(online("undelete", SUBJECT))
    else:
        for number in reversed(registry.get(f"/subjects/{SUBJECT}?deleted=true&deletedWithSubject=true")["deletedVersions"]):
            registry.do("POST", f"{VERSIONS}/{number}/undelete")
    assert registry.get(f"{VERSIONS}/latest")["version"] == latest


def withdraw(registry, step):
    """A step such as `delete 2`, `disable 2` or `delete` withdraws a version or the whole subject, with an approval."""
    verb, _, number = step.partition(" ")
    path = f"{VERSIONS}/{number}" if number else f"/subjects/{SUBJECT}"
    registry.do(*(("DELETE", f"{path}?allowPlain=true") if verb == "delete" else ("POST", f"{path}/disable?allowPlain=true")))


@pytest.mark.parametrize("steps", [
    "delete 3, delete", "disable 3, delete", "delete 1, delete 3, delete 2", "delete 1, delete 3, disable 2", "delete 1, disable 3, disable 2, delete"])
@pytest.mark.parametrize("way", ["registration", "request", "command"])
def test_a_plain_version_that_was_withdrawn_earlier_hides_no_encryption(online, registry, steps, way):
    add_plain_version(registry)
    for step in steps.split(", "):
        withdraw(registry, step)

    if way == "registration":
        assert_needs_flag(registry, "POST", VERSIONS, {"schema": json.dumps(GUEST | {"doc": "4"}), "ruleSet": {"domainRules": [CEL]}})
    elif way == "request":
        assert_needs_flag(registry, "POST", f"{VERSIONS}/1/undelete")
    else:
        approve(online, "undelete", f"{SUBJECT}@1")
    assert leaks(registry.url)


@pytest.mark.parametrize(("steps", "line"), [
    ("delete 3, delete", f"undelete {SUBJECT}@1"), ("delete 3, delete", f"undelete {SUBJECT}"),
    ("disable 1, disable 3, disable 2", f"state {SUBJECT}@1 --set enabled")])
def test_no_version_returns_through_a_server_that_does_not_name_the_last_latest_one(online, registry, stub, steps, line):
    def without_the_member(request):
        response = forward(online.url, request)
        return replace(response, body=response.body.replace(b'"lastLatestVersion"', b'"somethingElseHere"'))

    add_plain_version(registry)
    for step in steps.split(", "):
        withdraw(registry, step)

    assert "upgrade the server first" in said(online(*line.split(), "--url", stub(without_the_member).url), 7)
    assert registry.ask("GET", f"{VERSIONS}/latest")[0] == 404


@pytest.mark.parametrize("way", ["request", "command"])
def test_a_whole_subject_is_compared_with_a_version_that_came_after_its_delete(online, registry, way):
    for step in ("delete 2", "delete"):
        withdraw(registry, step)
    registry.register(SUBJECT, GUEST | {"doc": "3"}, ruleSet=RULES)
    withdraw(registry, "delete 3")

    if way == "request":
        assert_needs_flag(registry, "POST", f"{VERSIONS}/1/undelete")
    else:
        approve(online, "undelete", SUBJECT)
    assert registry.get(VERSIONS) == [1]


def test_the_newest_version_of_its_delete_stands_in_for_a_last_latest_one_that_is_gone(registry):
    add_plain_version(registry)
    for step in ("delete 3", "delete"):
        withdraw(registry, step)
    registry.register(SUBJECT, GUEST | {"doc": "4"}, ruleSet=RULES)
    withdraw(registry, "delete 4")
    registry.do("DELETE", f"{VERSIONS}/4?permanent=true")
    assert_needs_flag(registry, "POST", VERSIONS, {"schema": json.dumps(GUEST | {"doc": "5"})})


@pytest.mark.parametrize("seed", range(20))
def test_a_plain_version_is_refused_exactly_if_the_last_latest_one_has_encrypted(serve, seed):
    dice, registry = random.Random(seed), Registry(serve().url)
    encrypts = {number: dice.random() < 0.5 for number in range(1, 6)}

    def body(number, has_rule):
        return {"schema": json.dumps(GUEST | {"doc": str(number)}), "ruleSet": RULES if has_rule else {"domainRules": [CEL]}}

    for number, has_rule in encrypts.items():
        registry.do("POST", f"{VERSIONS}?allowPlain=true", body(number, has_rule))
    story, last = [], None
    while (answer := registry.ask("GET", f"{VERSIONS}/latest"))[0] == 200:
        last, version = answer[1]["version"], f"{VERSIONS}/{dice.choice(list(encrypts))}"
        story.append(dice.choice([*[("DELETE", version), ("POST", f"{version}/disable")] * 4, ("DELETE", f"/subjects/{SUBJECT}"),
                                  ("POST", f"{version}/undelete"), ("POST", f"{version}/enable")]))
        registry.ask(story[-1][0], f"{story[-1][1]}?allowPlain=true")

    assert registry.get(f"/subjects/{SUBJECT}?deleted=true&deletedWithSubject=true")["lastLatestVersion"] == last, story
    assert registry.ask("POST", VERSIONS, body(6, False))[0] == (409 if encrypts[last] else 200), (encrypts, story)


@pytest.mark.parametrize("scope", ["", "/:.team:", "/:.__GLOBAL:", "/new-value"])
@pytest.mark.parametrize(("method", "body"), [
    ("DELETE", None), ("PUT", {"defaultRuleSet": None}), ("PUT", {"defaultRuleSet": {"domainRules": [ENCRYPT | {"tags": ["HEALTH"]}]}}),
    ("PUT", {"overrideRuleSet": {"domainRules": [ENCRYPT | {"disabled": True}]}})])
def test_a_configuration_loses_its_encryption_only_on_purpose(serve, scope, method, body):
    registry = Registry(serve().url)
    registry.do("PUT", f"/config{scope}", {"defaultRuleSet": RULES})
    assert_needs_flag(registry, method, f"/config{scope}", body, named="the tag PII")


def test_a_change_of_a_configuration_that_ends_no_encryption_passes(registry):
    registry.do("PUT", f"/config/{SUBJECT}", {"defaultRuleSet": RULES})
    registry.do("DELETE", f"/config/{SUBJECT}")
    registry.do("PUT", "/config", {"defaultRuleSet": {"domainRules": [ENCRYPT | {"mode": "READ"}]}})
    registry.do("DELETE", "/config")

    registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    registry.do("PUT", "/config", {"compatibility": "FULL"})
    registry.do("PUT", "/config", {"defaultRuleSet": {"domainRules": [ENCRYPT | {"name": "renamed", "tags": ["PII", "HEALTH"]}]}})
    registry.do("PUT", "/config/:.__GLOBAL:", {"overrideRuleSet": {"domainRules": [ENCRYPT | {"tags": ["PII", "HEALTH"]}]}})
    registry.do("DELETE", "/config")


@pytest.mark.parametrize("target", ["plain-value", "missing-value"])
def test_an_alias_leads_to_plain_text_only_on_purpose(registry, target):
    registry.register("plain-value", GUEST)
    registry.register("vault-value", GUEST, ruleSet=RULES)
    registry.do("PUT", f"/config/{SUBJECT}", {"alias": "vault-value"})
    registry.do("DELETE", f"/config/{SUBJECT}")
    assert_needs_flag(registry, "PUT", f"/config/{SUBJECT}", {"alias": target})

    registry.do("PUT", "/config/plain-value", {"alias": "vault-value"})
    assert_needs_flag(registry, "DELETE", "/config/plain-value")


def test_exact_confluent_changes_any_configuration(serve):
    registry = Registry(serve(env={"REGISTRAR_EXACT_CONFLUENT": "true"}).url)
    registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    registry.do("DELETE", "/config")


@pytest.mark.parametrize("words", [("--reset",), ("--set", "defaultRuleSet=null")])
def test_an_approved_command_removes_the_rule(online, registry, words):
    registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    approve(online, "config", *words)
    assert "defaultRuleSet" not in registry.get("/config")


def start_project(folder, lines=""):
    write(folder, {"guest.avsc": record("Guest", passport="string"), "registrar.toml": ENTRY + lines})


@pytest.mark.parametrize("rules", [RULES, PAYLOAD])
@pytest.mark.parametrize("declared", [None, [CEL], [ENCRYPT | {"tags": ["HEALTH"]}]])
def test_a_pull_does_not_leave_the_encryption_behind(online, serve, tmp_path, rules, declared):
    Registry(online.url).register(SUBJECT, GUEST, ruleSet=rules, metadata={"properties": {"team": "desk"}})
    start_project(tmp_path, f"rules.domainRules = {toml(declared)}\n" if declared else "")
    before = (tmp_path / "guest.avsc").read_text()

    printed = said(online("pull", SUBJECT, "--replace"), 3)
    assert (tmp_path / "guest.avsc").read_text() == before
    write(tmp_path, {"registrar.toml": ENTRY + "\n".join(re.findall("`(.*?)`", printed.split("into the entry:")[1]))})
    said(online("pull", SUBJECT, "--replace"))

    production = Registry(serve().url)
    said(online("push", "--url", production.url))
    assert production.get(f"{VERSIONS}/latest")["ruleSet"] == Registry(online.url).get(f"{VERSIONS}/latest")["ruleSet"]


@pytest.mark.parametrize("lines", [
    "rules.domainRules = []\n", f"rules.domainRules = {toml([ENCRYPT | {'disabled': True}])}\n",
    f"rules.domainRules = {toml([ENCRYPT | {'name': 'renamed'}])}\n", f"[environments.production]\nrules = {toml(RULES)}\n"])
def test_a_pull_passes_if_the_project_has_decided_on_the_encryption(online, registry, tmp_path, lines):
    start_project(tmp_path, lines)
    said(online("pull", SUBJECT, "--replace"))


def test_a_pull_passes_if_the_configuration_has_the_rule_or_no_field_is_encrypted(online, registry, tmp_path):
    start_project(tmp_path)
    registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    said(online("pull", SUBJECT, "--replace"))

    registry.register("trips-value", record("Trip", city="string"), ruleSet={"domainRules": [ENCRYPT | {"name": "own", "tags": ["HEALTH"]}]})
    write(tmp_path, {"trip.avsc": record("Trip"), "registrar.toml": ENTRY + ENTRY.replace("guest", "trip")})
    said(online("pull", "trips-value", "--replace"))


def test_a_pull_that_changes_nothing_warns_and_one_outside_the_project_passes(online, registry, tmp_path):
    write(tmp_path / "project", {"guest.avsc": GUEST, "registrar.toml": ENTRY})
    assert "would have plain text" in said(online("pull", "guests-*", "--to", "project"))
    said(online("pull", SUBJECT, "--to", "project", "--replace"), 3)
    assert "plain text" not in said(online("pull", SUBJECT, "--to", "outside"))
