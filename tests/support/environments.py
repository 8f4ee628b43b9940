"""A seeded company with two environments, and a plain model of it. An administrator and a team's key ask about it."""
import contextlib
import json
import os
import random
import shutil
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path

from serve.process import Serve, binary, clean_env
from support.made_up import MADE_UP_AWS
from support.registry import Registry, quoted, reference

SEED = int(os.environ.get("REGISTRAR_SEED", "1"))
TOPICS = 1600 if os.environ.get("REGISTRAR_LONG") else 120
STAGING, PROD = ":.staging:", ":.prod:"
MONEY = "common.Money"
# The field of Money that each version adds. Staging has an earlier version too, so its numbers are one higher.
MONEY_FIELDS = {STAGING: ["draft", "cents", "currency"], PROD: ["cents", "currency"]}
RULES = {"domainRules": [{"name": "positive", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]}


@dataclass(frozen=True)
class Subject:
    context: str
    name: str
    owner: str | None
    # How the field `email` is tagged: "inline", "metadata" or "not at all". None if there is no such field.
    email: str | None
    # The field of the imported version of Money, or None.
    money: str | None
    has_rule: bool
    # Whether an earlier version had a field without a default, which violates FULL_TRANSITIVE.
    dropped_a_field: bool
    is_large: bool
    level: str | None
    mode: str | None
    is_deleted: bool = False

    @property
    def qualified(self):
        return self.context + self.name

    def body(self, doc, has_old_field=False):
        fields = [{"name": "phone", "type": "string", "default": "", "confluent:tags": ["PII"]}]
        fields += [{"name": "email", "type": "string"} | ({"confluent:tags": ["PII"]} if self.email == "inline" else {})] * bool(self.email)
        fields += [{"name": "amount", "type": "Money"}] * bool(self.money)
        fields += [{"name": "old", "type": "string"}] * has_old_field
        padding = random.Random(self.name).randbytes(4000).hex() if self.is_large else ""
        body = {"schema": json.dumps({"type": "record", "name": "Event", "doc": doc + padding, "fields": fields})}
        body["metadata"] = {"properties": {"owner": self.owner} if self.owner else {}, "tags": {"**.email": ["PII"]} if self.email == "metadata" else {}}
        body["references"] = [reference("Money", MONEY, MONEY_FIELDS[self.context].index(self.money) + 1)] if self.money else []
        return body | ({"ruleSet": RULES} if self.has_rule else {})


def draw_topic(chance, number):
    """Returns the subjects of one topic in the two environments."""
    team = chance.choice(["orders", "orders", "billing", "risk"])
    prod = Subject(
        PROD, f"{team}.event{number}-value", chance.choice([f"team-{team}", f"team-{team}", "team-data", None]),
        chance.choice([None, "inline", "metadata", "not at all"]), chance.choice([None, "cents", "currency"]), chance.random() < 0.2,
        chance.random() < 0.3, chance.random() < 0.1, chance.choice([None, None, None, "NONE"]), chance.choice([None] * 5 + ["READONLY", "READWRITE"]))
    edits = [{}, {"dropped_a_field": not prod.dropped_a_field}, {"level": "BACKWARD"}, {"owner": "team-new"}, {"has_rule": not prod.has_rule},
             {"email": "inline"}, {"money": "currency"}, {"is_deleted": True, "mode": None}]
    staging = replace(prod, context=STAGING, **chance.choice(edits))
    return chance.choices([[prod, staging], [prod], [replace(staging, is_deleted=False)]], [8, 1, 1])[0]


def register(registry, subject):
    path = quoted(subject.qualified)
    for has_old_field in [True] * subject.dropped_a_field + [False]:
        registry.do("POST", f"/subjects/{path}/versions", subject.body("An event.", has_old_field))
    if subject.level:
        registry.do("PUT", f"/config/{path}", {"compatibility": subject.level})
    if subject.mode:
        registry.do("PUT", f"/mode/{path}", {"mode": subject.mode})
    if subject.is_deleted:
        registry.do("DELETE", f"/subjects/{path}")


def register_money(registry):
    for context, fields in MONEY_FIELDS.items():
        for field in fields:
            schema = {"type": "record", "name": "Money", "fields": [{"name": field, "type": "string", "default": ""}]}
            registry.register(context + MONEY, schema, metadata={"properties": {"owner": "team-platform"}})


def run(*words, env=None, cwd=None, status=0):
    line = [os.path.abspath(binary()), *map(str, words)]
    done = subprocess.run(line, env=clean_env(MADE_UP_AWS | (env or {})), cwd=cwd, capture_output=True, text=True)
    assert done.returncode == status, done.stdout + done.stderr
    return done


@dataclass
class Asker:
    url: str
    key: str
    subjects: list

    def command(self, *words, cwd=None, status=0):
        return run(*words, env={"SCHEMA_REGISTRY_URL": self.url, "REGISTRAR_API_KEY": self.key}, cwd=cwd, status=status)

    def json(self, *words):
        return json.loads(self.command(*words, "--json").stdout)

    @property
    def registry(self):
        return Registry(self.url, {"Authorization": f"Bearer {self.key}"})

    def live(self, context=None):
        return [one for one in self.subjects if not one.is_deleted and context in (None, one.context)]


@dataclass
class Company:
    data: Path
    admin_key: str
    team_key: str
    subjects: list

    def copied(self, data):
        shutil.copytree(self.data, data)
        return replace(self, data=data)

    @contextlib.contextmanager
    def served(self, env=None):
        """Serves the company, and yields its two askers."""
        with Serve("--listen", "127.0.0.1:0", "--data", str(self.data), env=MADE_UP_AWS | (env or {})) as server:
            own = [subject for subject in self.subjects if subject.name.startswith("orders")]
            yield {"administrator": Asker(server.url, self.admin_key, self.subjects), "team": Asker(server.url, self.team_key, own)}


def make_company(data):
    """Fills the new folder `data` with the company."""
    def make_key(principal, *roles):
        return run("keys", "create", "--data", data, "--principal", principal, *(f"--role={role}" for role in roles)).stdout.strip()

    chance = random.Random(SEED)
    subjects = [subject for number in range(TOPICS) for subject in draw_topic(chance, number)]
    company = Company(data, make_key("admin", "administrator"), make_key("orders", "operator=:*:orders*", "viewer=:*:common.*"), subjects)
    with company.served() as askers:
        register_money(askers["administrator"].registry)
        for subject in subjects:
            register(askers["team" if is_written_by_team(subject) else "administrator"].registry, subject)
    return company


def is_written_by_team(subject):
    return subject.name.startswith("orders") and subject.context == STAGING


def names(subjects):
    found = sorted(subject.qualified for subject in subjects)
    assert found, "the model has no such subject, so the test would prove nothing"
    return found
