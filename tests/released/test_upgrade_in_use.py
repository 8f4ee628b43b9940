"""A registry of the last release is upgraded by docs/operate/upgrade.md while a producer, an exporter and a project use it."""
import itertools
import json
import os
import subprocess
import threading

import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from released import contents
from released.archive import Recorder
from released.comparing import VARIES, differences
from released.entries import FILE as CHANGES
from serve.ports import reserved_address
from serve.process import binary, clean_env
from support.approving import STEPS, Project, entries
from support.made_up import MADE_UP_AWS
from support.registry import Registry, record, until
from support.tables import Tables

pytestmark = [pytest.mark.long, pytest.mark.needs("git-checkout")]

TOPIC = SerializationContext("orders", MessageField.VALUE)
ORDER = json.dumps(record("Order", "long"))
LISTS = ["/subjects?subjectPrefix=:*:&deleted=true", "/contexts", "/config", "/mode", "/x/keys", "/x/policy", "/exporters/copy"]


def client(url, key):
    return SchemaRegistryClient({"url": url, "basic.auth.user.info": ":".join(key.split("_")[1:])})


class Producer(threading.Thread):
    """Confluent's Python producer with its default settings, which writes until it is stopped."""

    def __init__(self, url, key):
        super().__init__(daemon=True)
        self.serialize, self.messages, self.is_stopped = AvroSerializer(client(url, key), ORDER), [], threading.Event()

    def run(self):
        for number in itertools.count():
            self.messages.append(self.serialize({"f0": number}, TOPIC))
            if self.is_stopped.wait(0.05):
                return


class Commands:
    """Runs `program` in one folder, with one key."""

    def __init__(self, program, folder, url, key=""):
        folder.mkdir(parents=True, exist_ok=True)
        self.program, self.folder, self.url, self.key = program, folder, url, key

    def __call__(self, *words):
        access = {"SCHEMA_REGISTRY_URL": self.url} | ({"REGISTRAR_API_KEY": self.key} if self.key else {})
        env = clean_env(MADE_UP_AWS | {"HOME": str(self.folder)} | access)
        return subprocess.run([self.program, *map(str, words)], cwd=self.folder, env=env, capture_output=True, text=True, timeout=300)

    def must(self, *words):
        done = self(*words)
        assert done.returncode == 0, (words, done.stdout + done.stderr)
        return done.stdout.strip()


def project_with_entries(run, name, change):
    """Returns a project in its own context that has pushed a change with the entries that it printed."""
    project = Project(run, run.folder, change["old"], f'context = "{name}"\n{change["settings"]}')
    project.write(change["new"])
    for step in STEPS:
        project.accept(entries(run(*step, "--verbose")))
    project.merge()
    assert project.entries
    return project


def answers(url, key):
    registry = Recorder(url, key)
    calls = [("GET", path, None) for path in LISTS]
    for version in registry.must(("GET", "/schemas?deleted=true&subjectPrefix=:*:", None)):
        calls += contents.reads_of(version)
    return {json.dumps(call): registry.ask(call) for call in calls}


@pytest.mark.parametrize("storage", ["folder", "table"])
def test_ids_and_answers_stay_and_an_unchanged_push_changes_nothing(storage, released_program, serve, dynamodb, tmp_path):
    address, destination = reserved_address(), serve(env={"REGISTRAR_ID_RANGE": "1000000000-2000000000"})
    url, settings = f"http://{address}", {"REGISTRAR_EXPORTER_DESTINATIONS": destination.url}
    place = ["--data", tmp_path / "data"] if storage == "folder" else Tables(dynamodb).flags(Tables(dynamodb).new())

    owner = Commands(released_program, tmp_path / "owner", url)
    owner.key = owner.must("keys", "create", *place, "--principal", "admin", "--role", "administrator")
    old = serve(*place, listen=address, env=settings, command=[released_program])
    writer = owner.must("keys", "create", "--principal", "producer", "--role", "developer=orders-*")
    reader = owner.must("keys", "create", "--principal", "consumer", "--role", "viewer=orders-*")
    registry = Registry(url, {"Authorization": f"Bearer {owner.key}"})
    registry.export(destination.url)

    producer = Producer(url, writer)
    producer.start()
    until(lambda: producer.messages)
    projects = []
    for number, change in enumerate(json.loads(CHANGES.read_text()).values()):
        run = Commands(released_program, tmp_path / f"project-{number}", url, owner.key)
        if projects:
            # Each project adds this rule.
            owner.must("rules", "delete", "evolution-lint")
        projects.append(project_with_entries(run, f"team{number}", change))
    registry.settle()
    before, versions = answers(url, owner.key), registry.versions()

    if storage == "folder":
        owner.must("backup", *place, tmp_path / "backup")
    assert old.stop() == 0
    serve(*place, listen=address, env=settings)
    assert registry.send("GET", "/ready").status == 200

    assert list(differences(before, answers(url, owner.key), VARIES)) == []
    for project in projects:
        project.run.program = os.path.abspath(binary())
        assert "changes: 0," in project.must("push").stdout
        project.must("check", "--git", "HEAD")
    assert registry.versions() == versions

    # The producer has written throughout, a restarted one gets the same id, and a new consumer reads all of it.
    assert producer.is_alive()
    producer.is_stopped.set()
    producer.join()
    assert AvroSerializer(client(url, writer), ORDER)({"f0": 0}, TOPIC) == producer.messages[0]
    read = AvroDeserializer(client(url, reader))
    assert [read(message, TOPIC)["f0"] for message in producer.messages] == list(range(len(producer.messages)))

    highest = max(version["id"] for (subject, _), version in versions.items() if not subject.startswith(":"))
    assert registry.register("after-value", record("After", "int"))["id"] == highest + 1
    registry.settle()
    assert {key: version["id"] for key, version in Registry(destination.url).versions().items()} == {
        key: version["id"] for key, version in registry.versions().items()}
