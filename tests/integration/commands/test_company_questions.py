"""The answers to a platform team's questions equal those of a plain model of a company with two environments.

The company is seen by an administrator, and by a team's key that may read only the team's subjects and the shared type.
"""
import json
import os
import random
import re
import subprocess
import time
from collections import Counter
from dataclasses import dataclass, replace

import pytest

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


def run(*words, env=None, cwd=None):
    line = [os.path.abspath(binary()), *map(str, words)]
    done = subprocess.run(line, env=clean_env(MADE_UP_AWS | (env or {})), cwd=cwd, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done


@dataclass
class Asker:
    url: str
    key: str
    subjects: list

    def command(self, *words, cwd=None):
        return run(*words, env={"SCHEMA_REGISTRY_URL": self.url, "REGISTRAR_API_KEY": self.key}, cwd=cwd)

    def json(self, *words):
        return json.loads(self.command(*words, "--json").stdout)

    def live(self, context=None):
        return [one for one in self.subjects if not one.is_deleted and context in (None, one.context)]


@pytest.fixture(scope="module")
def askers(tmp_path_factory):
    data = tmp_path_factory.mktemp("company") / "data"
    key = run("keys", "create", "--data", data, "--principal", "admin", "--role", "administrator").stdout.strip()
    with Serve("--listen", "127.0.0.1:0", "--data", str(data), env=MADE_UP_AWS) as server:
        registry = Registry(server.url, {"Authorization": f"Bearer {key}"})
        chance = random.Random(SEED)
        subjects = [subject for number in range(TOPICS) for subject in draw_topic(chance, number)]
        team_key = registry.do("POST", "/x/keys", {"principal": "orders", "roles": ["operator=:*:orders*", "viewer=:*:common.*"]})["key"]
        team = Registry(server.url, {"Authorization": f"Bearer {team_key}"})

        register_money(registry)
        for subject in subjects:
            register(team if is_written_by_team(subject) else registry, subject)
        own = [subject for subject in subjects if subject.name.startswith("orders")]
        yield {"administrator": Asker(server.url, key, subjects), "team": Asker(server.url, team_key, own)}


def is_written_by_team(subject):
    return subject.name.startswith("orders") and subject.context == STAGING


@pytest.fixture(params=["administrator", "team"])
def asker(askers, request):
    return askers[request.param]


def names(subjects):
    found = sorted(subject.qualified for subject in subjects)
    assert found, "the model has no such subject, so the test would prove nothing"
    return found


def test_subjects_without_an_owner(asker):
    assert sorted(asker.json("subjects", "--where", "-owner:*")) == names(one for one in asker.live() if not one.owner)
    assert sorted(asker.json("subjects", "--deleted", "--where", "-owner:*")) == names(one for one in asker.subjects if not one.owner)


def test_email_fields_without_their_tag(asker):
    expected = names(one for one in asker.live() if one.email == "not at all")
    found = asker.json("search", "field:email", "-tag:PII", "--latest-only", "--limit", 10_000)
    assert sorted(row["subject"] for row in found) == expected
    assert {match["path"] for row in found for match in row["matches"]} == {"Event.email"}

    unowned = names(one for one in asker.live() if one.email == "not at all" and not one.owner)
    assert sorted(asker.json("subjects", "--where", "field:email", "-tag:PII", "-owner:*")) == unowned


def test_details_show_owners_and_own_settings(asker):
    rows = [row for row in asker.json("subjects", "--details") if MONEY not in row["subject"]]
    expected = {one.qualified: ([one.owner] * bool(one.owner), bool(one.level), bool(one.mode)) for one in asker.live()}
    assert {row["subject"]: (row["owners"], row["ownLevel"], row["ownMode"]) for row in rows} == expected

    for setting, has_it in {"level": lambda one: one.level, "mode": lambda one: one.mode, "any": lambda one: one.level or one.mode}.items():
        assert sorted(asker.json("subjects", "--own", setting)) == names(filter(has_it, asker.live()))
    assert sorted(asker.json("subjects", "--mode", "readonly")) == names(one for one in asker.live() if one.mode == "READONLY")

    for one in asker.live()[:8]:
        summary = asker.json("summary", one.qualified)
        assert (summary.get("owners", []), "ownLevel" in summary, "ownMode" in summary) == expected[one.qualified]


def test_the_teams_that_a_shared_type_affects(asker):
    importers = [one for one in asker.live(PROD) if one.money]
    done = asker.command("referrers", PROD + MONEY, "--importers", "--json")
    assert {row["subject"]: row["owners"] for row in json.loads(done.stdout)} == {one.qualified: [one.owner] * bool(one.owner) for one in importers}

    counts = Counter((one.owner or "without an owner", one.money) for one in importers)
    expected = {(owner, str(counts[owner, "currency"]), str(counts[owner, "cents"])) for owner, _ in counts}
    assert set(re.findall(r"registrar: (.+): (\d+) current, (\d+) behind$", done.stderr, re.M)) == expected


def differences(staging, prod):
    """Returns the paths that `diff` must name for a subject."""
    if not (staging and prod):
        return {"(subject)"}
    paths = {"metadata owner": staging.owner != prod.owner, "rule positive": staging.has_rule != prod.has_rule,
             "(level)": (staging.level or "BACKWARD") != (prod.level or "BACKWARD"), "reference Money": staging.money != prod.money,
             "Event.email": (staging.email == "inline", bool(staging.email)) != (prod.email == "inline", bool(prod.email)),
             "**.email": (staging.email == "metadata") != (prod.email == "metadata")}
    return {path for path, differs in paths.items() if differs}


def test_staging_against_production(asker):
    staging, prod = ({one.name: one for one in asker.live(context)} for context in (STAGING, PROD))
    expected = {name: paths for name in staging | prod if (paths := differences(staging.get(name), prod.get(name)))}
    assert len(set().union(*expected.values())) > 4 and len(expected) < len(prod)

    found = {}
    for row in asker.json("diff", STAGING, PROD):
        # Another import changes the fields of Money too.
        if not row["path"].startswith(("Money", "Event.amount")):
            found.setdefault(row["subject"], set()).add(row["path"])
    assert found == expected

    entries = [line for line in asker.command("diff", STAGING, PROD).stdout.splitlines() if not line.startswith(" ")]
    assert [re.search(r"\S+-value", line)[0] for line in entries] == sorted(expected)


def event_count(subject):
    return 1 + subject.dropped_a_field + bool(subject.level) + bool(subject.mode) + subject.is_deleted


def test_the_week_of_one_team(asker):
    def subjects_of_events(*flags):
        return Counter(event["subject"] for event in asker.json("audit", "--limit", 100_000, *flags) if "event" in event["subject"])

    def expected(is_selected):
        return {one.qualified: event_count(one) for one in asker.subjects if is_selected(one)}

    yesterday, today = (time.strftime("%Y-%m-%d", time.gmtime(time.time() - back)) for back in (86_400, 0))
    assert subjects_of_events("--where", "owner:team-orders", "--from", yesterday, "--to", today) == expected(lambda one: one.owner == "team-orders")
    assert subjects_of_events("--subject", f"{PROD}orders.*") == expected(lambda one: one.context == PROD and one.name.startswith("orders"))
    assert subjects_of_events("--principal", "key:orders") == subjects_of_events("--principal", "orders") == expected(is_written_by_team)

    events = asker.json("audit", "--from", 0, "--limit", 100_000)
    middle = events[len(events) // 2]["time"]
    earlier = [event for event in events if event["time"] <= middle]
    assert asker.json("audit", "--from", 0, "--to", middle, "--limit", 100_000) == earlier
    assert asker.json("audit", "--to", middle, "--limit", 5) == earlier[::-1][:5]


def test_a_team_moves_into_git(asker, tmp_path):
    files = json.loads(asker.command("pull", f"{PROD}*", "--where", "owner:team-orders", "--json", cwd=tmp_path).stdout)
    sources = {source.partition("@")[0] for file in files for source in [file["source"], *file.get("furtherSources", [])]}
    assert sorted(source for source in sources if "event" in source) == names(one for one in asker.live(PROD) if one.owner == "team-orders")


def test_a_stricter_level_names_the_subjects_that_it_blocks(askers, asker):
    blocked = names(one for one in asker.live(PROD) if one.dropped_a_field and not one.level)
    dry_run = asker.json("config", PROD, "--level", "full_transitive", "--dry-run")
    assert (dry_run["violating"], dry_run["unchecked"]) == (blocked, [])

    administrator = askers["administrator"]
    if asker is not administrator:
        return
    registry = Registry(asker.url, {"Authorization": f"Bearer {asker.key}"})
    assert registry.ask("GET", f"/config/{PROD}")[0] == 404
    sentence = asker.command("config", PROD, "--level", "full_transitive", "--dry-run").stdout.splitlines()[-1]
    try:
        assert sentence in asker.command("config", PROD, "--level", "full_transitive").stderr and sentence.endswith(", ".join(blocked))
        verdicts = {one: registry.do("POST", f"/compatibility/subjects/{quoted(one.qualified)}/versions", one.body("Other words.")) for one in asker.live(PROD)}
        assert names(one for one, verdict in verdicts.items() if not verdict["is_compatible"]) == blocked
    finally:
        registry.do("DELETE", f"/config/{PROD}")
