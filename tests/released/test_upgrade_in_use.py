"""A registry of the last release is upgraded by docs/operate/upgrade.md while producers, exporters and projects use it."""
import json
import os

import pytest

from released import behaviour, contents
from released.archive import Recorder
from released.comparing import VARIES, differences
from released.users import Commands, Producer, projects_with_entries
from serve.ports import reserved_address
from serve.process import binary
from support.encrypting import RULES, SECRET, TAGGED, record
from support.registry import Registry, until
from support.tables import Tables

pytestmark = [pytest.mark.long, pytest.mark.needs("git-checkout")]

GUEST = record("Guest", number="long", passport=("string", TAGGED))
KEK = {"name": "main", "kmsType": "local-kms", "kmsKeyId": "main"}
OLD_SETTING = {"REGISTRAR_INHERIT_CONFIG": "true"}
LISTS = ["/contexts", "/config", "/mode", "/mode/frozen", "/x/keys", "/x/policy", "/exporters/copy",
         "/config/validation/rules", f"{contents.KEKS}/main", f"{contents.KEKS}/main/deks/guests-value"]


def with_key(url, key):
    return Registry(url, {"Authorization": f"Bearer {key}"})


def calls_that_read(registry):
    """The subjects of `behaviour` are left to its trials."""
    calls = [("GET", path, None) for path in LISTS]
    for (subject, _), version in registry.versions().items():
        if not subject.endswith(behaviour.STAGES):
            calls += contents.reads_of(version)
    return calls


def answers(url, key, calls):
    return {json.dumps(call): Recorder(url, key).ask(call) for call in calls}


def access(url, keys):
    requests = [("GET", "/subjects/guests-value/versions/1"), ("GET", "/subjects/frozen/versions/1"), ("GET", "/x/keys")]
    return {name: [with_key(url, key).send(*request).status for request in requests] for name, key in keys.items()}


def make_keys(owner):
    roles = {"producer": "developer=guests-*", "other": "developer=visits-*", "consumer": "viewer=guests-*", "former": "administrator"}
    keys = {name: owner.must("keys", "create", "--principal", name, "--role", role) for name, role in roles.items()}
    owner.must("keys", "revoke", keys["former"].split("_")[1])
    return keys


def start_producers(registry, keys):
    """Starts one that encrypts, and one with the default settings."""
    registry.do("POST", contents.KEKS, KEK)
    registry.register("guests-value", GUEST, ruleSet=RULES)
    plain = record("Visit", number="long", passport="string")
    producers = Producer(registry.url, keys["producer"], "guests"), Producer(registry.url, keys["other"], "visits", plain)
    for producer in producers:
        producer.start()
    until(lambda: all(producer.messages for producer in producers))
    return producers


@pytest.mark.parametrize("old_setting", [{}, OLD_SETTING], ids=["default", "inheriting"])
@pytest.mark.parametrize("storage", ["folder", "table"])
def test_ids_and_settings_stay_and_an_unchanged_push_changes_nothing(storage, old_setting, released_program, serve, dynamodb, tmp_path):
    address, destination = reserved_address(), serve(env={"REGISTRAR_ID_RANGE": "1000000000-2000000000"})
    url, settings = f"http://{address}", {"REGISTRAR_EXPORTER_DESTINATIONS": destination.url}
    place = ["--data", tmp_path / "data"] if storage == "folder" else Tables(dynamodb).flags(Tables(dynamodb).new())

    owner = Commands(released_program, tmp_path / "owner", url)
    owner.key = owner.must("keys", "create", *place, "--principal", "admin", "--role", "administrator")
    old = serve(*place, listen=address, env=settings | old_setting, command=[released_program])
    registry, keys = with_key(url, owner.key), make_keys(owner)
    behaviour.configure(registry)
    registry.register("frozen", "int")
    registry.do("PUT", "/mode/frozen", {"mode": "READONLY"})
    exported = ["guests-*", "visits-*", "later-*", ":.team0:*"]
    registry.export(destination.url, config={"registrar.copy.deks": "true"}, subjects=exported)
    encrypting, plain = start_producers(registry, keys)
    projects = list(projects_with_entries(owner))
    registry.settle()

    outcomes, options, statuses = behaviour.outcomes(registry, "before"), behaviour.options(registry), access(url, keys)
    assert statuses == {"producer": [200, 403, 403], "other": [403] * 3, "consumer": [200, 403, 403], "former": [401] * 3}
    calls = calls_that_read(registry)
    before, versions = answers(url, owner.key, calls), registry.versions()

    if storage == "folder":
        owner.must("backup", *place, tmp_path / "backup")
    assert old.stop() == 0
    new = serve(*place, listen=address, env=settings | old_setting)
    assert registry.send("GET", "/ready").status == 200
    assert registry.get("/v1/metadata/version")["version"] == new.version
    assert list(differences(before, answers(url, owner.key, calls), VARIES)) == []
    assert (registry.versions(), behaviour.options(registry), access(url, keys)) == (versions, options, statuses)
    assert behaviour.outcomes(registry, "during") == outcomes

    owner.program = os.path.abspath(binary())
    if storage == "table":
        # A server that has not been replaced yet still shares the table, and answers alike.
        last = serve(*place, env=settings | old_setting, command=[released_program])
        assert (with_key(last.url, owner.key).versions(), behaviour.options(with_key(last.url, owner.key))) == (registry.versions(), options)
        assert last.stop() == 0
        assert "has layout 4 now" in owner.must("upgrade", *place)
        assert new.stop() == 0
        new = serve(*place, listen=address, env=settings | old_setting)
    # By now the data has recorded the old setting.
    assert new.stop() == 0
    serve(*place, listen=address, env=settings)

    versions = registry.versions()
    for project in projects:
        project.run.program = owner.program
        assert "changes: 0," in project.must("push").stdout
        project.must("check", "--git", "HEAD")
    assert (registry.versions(), behaviour.options(registry), access(url, keys)) == (versions, options, statuses)
    assert list(differences(before, answers(url, owner.key, calls), VARIES)) == []
    assert behaviour.outcomes(registry, "after") == outcomes
    assert registry.ask("POST", "/subjects/frozen/versions", {"schema": '"long"'})[1]["error_code"] == 42205

    # The producers have written throughout, restarted ones get the same ids, and new consumers read all of it.
    for producer, key in ((encrypting, keys["consumer"]), (plain, keys["other"])):
        producer.restart()
        assert len({message[:5] for message in producer.messages}) == 1
        assert producer.is_read_from(url, key)
    assert not any(SECRET.encode() in message for message in encrypting.messages)

    highest = max(version["id"] for (subject, _), version in registry.versions().items() if not subject.startswith(":"))
    assert registry.register("later-value", record("Later", number="int"))["id"] == highest + 1
    registry.settle()
    prefixes = tuple(pattern.removesuffix("*") for pattern in exported)
    assert {key: version["id"] for key, version in Registry(destination.url).versions().items()} == {
        key: version["id"] for key, version in registry.versions().items() if key[0].startswith(prefixes)}
    assert encrypting.is_read_from(destination.url)
