"""A project, the settings that registrar advises for it, and what becomes of its records when its schema changes."""
import re

import pytest

from clients.advice.applications import ClientError
from support.schema_trees import said, write

SUBJECT = "payments-value"
FIELDS = ["batch", "card", "payee"]
CHANGES = {
    "append": ["batch", "card", "payee", "note"],
    "insert": ["batch", "note", "card", "payee"],
    "remove": ["card", "payee"],
    "reorder": ["batch", "payee", "card"],
}
SECRET = b"the card"
ENCRYPT = """
[[rules.domainRules]]
name = "hide"
kind = "TRANSFORM"
mode = "WRITEREAD"
type = "ENCRYPT"
tags = ["PII"]
params = {"encrypt.kek.name" = "main"}
"""
LOOK_UP = {"auto.register.schemas": "false"}
LATEST = LOOK_UP | {"use.latest.version": "true"}
# A producer that is deployed before the push fails loudly.
SAFE = {"first": "right", "early": "not found", "restarted": "right", "upgraded": "right"}
# Python writes Avro by name, and leaves out the fields that the latest version lacks.
PYTHON_WITH_LATEST = {
    "append": SAFE | {"early": "dropped"},
    "insert": SAFE | {"early": "dropped"},
    "remove": SAFE | {"early": "throws", "restarted": "dropped"},
    "reorder": SAFE | {"early": "right"},
}
# The sample has the change that no type or count of fields reveals.
each_change = pytest.mark.parametrize("change", [pytest.param(name, marks=[] if name == "reorder" else pytest.mark.long) for name in CHANGES])


def settings_in(advice):
    return dict(re.findall(r"\b((?:[a-z]+\.)+[a-z]+)=(true|false|\d+)", advice))


def avro(names, **of_card):
    optional = {"type": ["null", "string"], "default": None}
    fields = [{"name": name, "type": "string"} | {"card": of_card, "note": optional}.get(name, {}) for name in names]
    return {"paid.avsc": {"type": "record", "name": "Paid", "namespace": "firm", "fields": fields}}


def tagged(names):
    return avro(names, **{"confluent:tags": ["PII"]})


def rule(files="paid.*", more=""):
    return {"registrar.toml": f'roots = ["."]\n[[subjects]]\nfiles = "{files}"\ntopic = "payments"\n{more}\n'}


class Project:
    def __init__(self, folder, url, registrar):
        self.folder = folder
        self.url = url
        self.registrar = registrar

    def attempt(self, *words, **options):
        return self.registrar(*words, env={"SCHEMA_REGISTRY_URL": self.url}, **options)

    def run(self, *words, status=0, **options):
        return said(self.attempt(*words, **options), status)

    def push(self, files):
        write(self.folder, files)
        return self.run("push")

    def init(self, files):
        write(self.folder, files)
        return self.run("init")

    def why(self, producer, settings):
        """Returns the advice for a producer that must fail."""
        with pytest.raises(ClientError):
            producer.write(self.url, settings)
        return self.run("why", SUBJECT)

    def produce(self, producer, settings):
        """Returns the record, or the kind of the failure."""
        try:
            return producer.write(self.url, settings)
        except ClientError as error:
            print(error)
            return "not found" if re.search(r"\b4040[13]\b", str(error)) else "throws"

    def fate(self, record, producer, consumer=None, is_secret=False):
        """Reads a record as it was written, and also with the schema of `consumer`."""
        if isinstance(record, str):
            return record
        if is_secret and SECRET in record:
            return "plain text"

        try:
            fate = compare(producer.read(self.url, record), producer.values)
            if fate != "right" or not consumer:
                return fate
            return compare(consumer.read(self.url, record, as_own=True), producer.values.keys() & consumer.values.keys())
        except ClientError as error:
            print(error)
            return "unreadable"

    def roll_out(self, build, settings, files, new_settings=None, reads_as_own=True, is_secret=False):
        """Changes the pushed files, and returns the fate of each record when the topic is read from its beginning.

        The new build runs once before the push. `new_settings` returns what it gets after the push, if its settings change.
        """
        old = build(self.folder)
        write(self.folder, files)
        new = build(self.folder)

        topic = {"first": (self.produce(old, settings), old), "early": (self.produce(new, settings), new)}
        self.run("push")
        topic["restarted"] = (self.produce(old, settings), old)
        topic["upgraded"] = (self.produce(new, new_settings() if new_settings else settings), new)

        return {step: self.fate(*written, new if reads_as_own else None, is_secret) for step, written in topic.items()}


def compare(read, names):
    if any(value not in (None, f"the {name}") for name, value in read.items()):
        return "wrong values"
    return "right" if all(read.get(name) for name in names) else "dropped"
