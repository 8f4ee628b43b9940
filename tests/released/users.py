"""Those who use a registry during an upgrade: Confluent's Python clients, and projects with `accept` entries."""
import itertools
import json
import subprocess
import threading

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.rule_registry import RuleRegistry
from confluent_kafka.schema_registry.rules.encryption.encrypt_executor import FieldEncryptionExecutor
from confluent_kafka.serialization import MessageField, SerializationContext

from released.entries import FILE as CHANGES
from serve.process import clean_env
from support.approving import STEPS, Project, entries
from support.encrypting import SECRET
from support.made_up import MADE_UP_AWS

LATEST = {"auto.register.schemas": False, "use.latest.version": True}


def client(url, key=None):
    return SchemaRegistryClient({"url": url} | ({"basic.auth.user.info": ":".join(key.split("_")[1:])} if key else {}))


def encryption():
    """An executor keeps its first client and the keys that it has read, so no two clients share one."""
    rules = RuleRegistry()
    rules.register_executor(FieldEncryptionExecutor())
    return {"rule_registry": rules, "rule_conf": {"secret": "test"}}


def guest(number):
    return {"number": number, "passport": SECRET}


class Producer(threading.Thread):
    """Writes guests to a topic until it is stopped. It registers its `schema`, and without one it uses the latest version."""

    def __init__(self, url, key, topic, schema=None):
        super().__init__(daemon=True)
        self.url, self.key, self.schema = url, key, schema and json.dumps(schema)
        self.topic, self.messages, self.is_stopped = SerializationContext(topic, MessageField.VALUE), [], threading.Event()

    def serializer(self):
        return AvroSerializer(client(self.url, self.key), self.schema, conf=None if self.schema else LATEST, **encryption())

    def run(self):
        serialize = self.serializer()
        for number in itertools.count():
            self.messages.append(serialize(guest(number), self.topic))
            if self.is_stopped.wait(0.2):
                return

    def restart(self):
        """Stops it, and writes one more record with empty caches."""
        assert self.is_alive()
        self.is_stopped.set()
        self.join()
        self.messages.append(self.serializer()(guest(len(self.messages)), self.topic))

    def is_read_from(self, url, key=None):
        """Returns whether a new consumer gets every record back."""
        read = AvroDeserializer(client(url, key), **encryption())
        return [read(message, self.topic) for message in self.messages] == list(map(guest, range(len(self.messages))))


class Commands:
    """Runs `program` in one folder, with one key."""

    def __init__(self, program, folder, url="", key=""):
        folder.mkdir(parents=True, exist_ok=True)
        self.program, self.folder, self.url, self.key = program, folder, url, key

    def __call__(self, *words):
        access = {name: value for name, value in {"SCHEMA_REGISTRY_URL": self.url, "REGISTRAR_API_KEY": self.key}.items() if value}
        env = clean_env(MADE_UP_AWS | {"HOME": str(self.folder)} | access)
        return subprocess.run([self.program, *map(str, words)], cwd=self.folder, env=env, capture_output=True, text=True, timeout=300)

    def must(self, *words):
        done = self(*words)
        assert done.returncode == 0, (words, done.stdout + done.stderr)
        return done.stdout.strip()


def projects_with_entries(owner):
    """Yields a project for each change of entries.json. It has a context of its own, and has pushed with the entries that it printed."""
    for number, change in enumerate(json.loads(CHANGES.read_text()).values()):
        if number:
            # Each project adds this rule.
            owner.must("rules", "delete", "evolution-lint")
        run = Commands(owner.program, owner.folder.with_name(f"project-{number}"), owner.url, owner.key)
        project = Project(run, run.folder, change["old"], f'context = "team{number}"\n{change["settings"]}')
        project.write(change["new"])
        for step in STEPS:
            project.accept(entries(run(*step, "--verbose")))
        project.merge()
        assert project.entries
        yield project
