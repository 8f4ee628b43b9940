"""Every command and form gives a change the same verdict, writes nothing that it refuses, and takes the same approval."""
import json
import re
from dataclasses import dataclass
from urllib.parse import urlencode

import pytest

from serve.http_client import Http
from support.browsing import Browser
from support.encrypting import ENCRYPT, RULES, TAGGED, project
from support.registry import Registry
from support.schema_trees import commit, said, write

SUBJECT = "tolls-value"
EXTENSIONS = {"AVRO": "avsc", "PROTOBUF": "proto", "JSON": "json"}
TAGGABLE = {"AVRO": "Toll.id=X", "PROTOBUF": "Toll.id=X", "JSON": "object.id=X"}


def avro(**fields):
    described = [{"name": name} | (kind if isinstance(kind, dict) and "default" in kind else {"type": kind}) for name, kind in fields.items()]
    return json.dumps({"type": "record", "name": "Toll", "fields": [{"name": "id", "type": "string"}, *described]})


def optional(kind, **more):
    return {"type": ["null", kind], "default": None, **more}


def decimal(scale):
    return {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": scale}


def proto(fields=""):
    return f'syntax = "proto3";\nimport "confluent/meta.proto";\nmessage Toll {{ string id = 1; {fields} }}\n'


def closed(**properties):
    return json.dumps({"type": "object", "properties": {"id": {"type": "string"}, **properties}, "additionalProperties": False})


TEXT = {"type": "string"}
SECRET = 'string pin = 2 [(confluent.field_meta).tags = "PII"];'
# The earlier versions, and then the new one.
REFUSED = {
    ("break", "AVRO"): [avro(fee="int"), avro(fee="string")],
    ("break", "PROTOBUF"): [proto("string fee = 2;"), proto("int64 fee = 2;")],
    ("break", "JSON"): [closed(fee=TEXT), closed(fee={"type": "integer"})],
    ("loss", "AVRO"): [avro(fee=decimal(2)), avro(fee=decimal(4))],
    ("loss", "PROTOBUF"): [proto("int64 fee = 2;"), proto("int32 fee = 2;")],
    ("loss", "JSON"): [closed(fee=TEXT), closed(fee=TEXT | {"format": "date"})],
    ("drift", "AVRO"): [avro(fee=optional(decimal(2))), avro(), avro(fee=optional(decimal(4)))],
    ("drift", "PROTOBUF"): [proto("int64 fee = 2;"), proto(), proto("int64 lane = 2;")],
    ("exposure", "AVRO"): [avro(pin=optional("string", **TAGGED)), avro(pin=optional("string"))],
    ("exposure", "PROTOBUF"): [proto(SECRET), proto("string pin = 2;")],
    ("exposure", "JSON"): [closed(pin=TEXT | TAGGED), closed(pin=TEXT)],
}
PASSED = {
    ("addition", "AVRO"): [avro(), avro(fee=optional("int"))],
    ("addition", "PROTOBUF"): [proto(), proto("int64 fee = 2;")],
    ("addition", "JSON"): [closed(), closed(fee=TEXT)],
    ("rename", "PROTOBUF"): [proto("int64 cost = 2;"), proto("int64 fee = 2;")],
    ("unreserved", "PROTOBUF"): [proto("int64 fee = 2;"), proto()],
}


@dataclass
class Attempt:
    is_refused: bool
    approval: str | None


class Change:
    """A subject and a Git repository with the same history, and an edited file. Each method is a way to send it."""

    def __init__(self, run, folder, kind, language, texts):
        self.run, self.folder, self.language, self.wire = run, folder, language, Http(run.url)
        *self.history, self.new = texts
        self.file = f"schemas/toll.{EXTENSIONS[language]}"
        self.rules = {"ruleSet": RULES} if kind == "exposure" else {}

        settings = project(ENCRYPT)["registrar.toml"] if self.rules else ""
        for text in self.history:
            commit(folder, {self.file: text, "registrar.toml": f'{settings}roots = ["schemas"]\n[[subjects]]\nfiles = "toll.*"\ntopics = ["tolls"]\n'})
        write(folder, {self.file: self.new})

    def prepare(self, way):
        for text in [self.new] * (way == "tag") + self.history:
            self.post("versions?force=true", text)
        if way.endswith("approve"):
            self.post("drafts", self.new)

    def post(self, route, text):
        answer = self.wire.post(f"/subjects/{SUBJECT}/{route}", {"schemaType": self.language, "schema": text} | self.rules)
        assert answer.status == 200, answer.body

    def stored(self):
        return [len(self.wire.get(f"/subjects/{SUBJECT}/{route}").json) for route in ("versions", "drafts")]

    def command(self, approval, *words):
        done = self.run(*words, *(["--accept", approval] if approval else []))
        assert done.returncode in (0, 3), done.stdout + done.stderr
        ids = set(re.findall(r"--accept ([0-9a-f_]+)", done.stdout + done.stderr))
        assert len(ids) <= 1, ids
        return Attempt(done.returncode == 3, min(ids, default=None))

    def form(self, approval, address, action, fields):
        browser = Browser(self.run.url)
        _, own_action, untouched = next(form for form in browser.send("GET", address).forms if {"draft", "loaded"} & form[2].keys())
        untouched.pop("approve", None)
        page = browser.send("POST", action or own_action, untouched | fields | ({"accept": approval} if approval else {})).html
        assert "notice good" not in page
        offered = re.search(r'name="accept" value="([0-9a-f_]+)"', page)
        # A form that has stored something redirects.
        return Attempt("<html" in page, offered and offered[1])

    def send(self, way, approval=None):
        typed = {"subject": SUBJECT, "language": self.language, "schema": self.new}
        if way == "apply":
            write(self.folder, {f"folder/{SUBJECT}/v9.{EXTENSIONS[self.language]}": self.new})
        if way == "ui approve":
            return self.form(approval, f"/ui/draft?subject={SUBJECT}&draft=1", None, {"approve": "true"})
        if way.startswith("ui"):
            return self.form(approval, "/ui/check", "/ui/register", typed | ({"draft": "true"} if way == "ui propose" else {}))
        words = {
            "check --git": ["HEAD"], "lint --git": ["HEAD"], "check": [self.file, "--subject", SUBJECT], "lint": [self.file, "--subject", SUBJECT],
            "push": [], "apply": ["folder"], "drafts approve": [SUBJECT, "1"], "tag": [SUBJECT, "--version", "1", "--add", TAGGABLE[self.language]],
        }
        return self.command(approval, *way.split(), *words.get(way, [SUBJECT, self.file]))


# How many versions and drafts each way adds.
READS, REGISTERS, PROPOSES, APPROVES = [0, 0], [1, 0], [0, 1], [1, -1]
WAYS = {
    "check --git": READS, "check": READS, "lint --git": READS, "lint": READS, "validate": READS,
    "register": REGISTERS, "push": REGISTERS, "apply": REGISTERS, "tag": REGISTERS, "ui register": REGISTERS,
    "drafts create": PROPOSES, "ui propose": PROPOSES, "drafts approve": APPROVES, "ui approve": APPROVES,
}


def added(before, after):
    return [new - old for old, new in zip(before, after, strict=True)]


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize(("kind", "language"), REFUSED)
def test_proven_harm_is_refused_until_its_own_id_is_given(online, tmp_path, kind, language, way):
    change = Change(online, tmp_path, kind, language, REFUSED[kind, language])
    change.prepare(way)
    before = change.stored()

    refusal = change.send(way)
    assert refusal.is_refused and refusal.approval
    assert change.send(way, "0123456789").is_refused
    assert change.stored() == before

    assert not change.send(way, refusal.approval).is_refused
    assert added(before, change.stored()) == WAYS[way]


@pytest.mark.parametrize("way", [way for way in WAYS if not way.startswith("lint")])
@pytest.mark.parametrize(("kind", "language"), PASSED)
def test_a_change_without_proven_harm_passes(online, tmp_path, kind, language, way):
    change = Change(online, tmp_path, kind, language, PASSED[kind, language])
    change.prepare(way)
    before = change.stored()

    # The copy of an old version brings back a number that its successor has dropped or renamed, which is drift.
    if way == "tag" and kind != "addition":
        said(online("delete", SUBJECT, "--version", "2"))
        before = change.stored()
    assert not change.send(way).is_refused
    assert added(before, change.stored()) == WAYS[way]


@pytest.mark.parametrize("way", [way for way in WAYS if "--git" not in way and way != "tag"])
def test_a_content_rule_that_allows_force_is_approved_in_the_same_way(online, tmp_path, way):
    change = Change(online, tmp_path, "unreserved", "PROTOBUF", PASSED["unreserved", "PROTOBUF"])
    change.prepare(way)
    said(online("rules", "add", "--preset", "evolution-lint"))
    before = change.stored()

    refusal = change.send(way)
    assert refusal.is_refused and change.stored() == before
    assert not change.send(way, refusal.approval).is_refused
    assert added(before, change.stored()) == WAYS[way]


@pytest.mark.parametrize("language", EXTENSIONS)
def test_the_id_of_a_pull_request_approves_the_same_change_everywhere(online, tmp_path, language):
    change = Change(online, tmp_path, "loss", language, REFUSED["loss", language])
    change.prepare("register")
    assert len({change.send(way).approval for way in ("check --git", "check", "validate", "register", "push", "apply")}) == 1


def test_an_approval_covers_no_further_harm_and_forces_nothing_that_the_registry_takes(online, tmp_path):
    change = Change(online, tmp_path, "loss", "JSON", REFUSED["loss", "JSON"])
    change.prepare("register")
    approval = change.send("register").approval

    write(tmp_path, {change.file: closed(id=TEXT | {"format": "uuid"}, fee=TEXT | {"format": "date"})})
    assert change.send("register", approval).is_refused
    write(tmp_path, {change.file: change.new})
    assert not change.send("register", approval).is_refused
    assert said(online("audit", "--subject", SUBJECT)).count("Unchecked") == len(change.history)


def test_a_forced_tag_holds_only_on_top_of_the_compared_version(online, tmp_path):
    change = Change(online, tmp_path, "break", "AVRO", REFUSED["break", "AVRO"])
    change.prepare("tag")
    assert change.wire.post(f"/subjects/{SUBJECT}/versions/1/tags?force=true&ifLatest=1", {}).status == 412


def test_a_form_with_more_losses_than_it_lists_says_so_and_confirms_only_its_own_text(online, tmp_path):
    old, new = (proto(" ".join(f"{kind} f{number} = {number};" for number in range(2, 152))) for kind in ("int64", "int32"))
    change = Change(online, tmp_path, "loss", "PROTOBUF", [old, new])
    change.prepare("ui register")
    approval = change.send("ui register").approval
    assert "of <code>150</code> losses" in Registry(online.url).page("check?" + urlencode({"subject": SUBJECT, "schema": new}))

    change.new = new.replace("string id", "string key")
    assert change.send("ui register", approval).is_refused
    change.new = new
    assert not change.send("ui register", approval).is_refused


def test_why_knows_a_registration_that_the_registry_has_refused(online, tmp_path):
    change = Change(online, tmp_path, "break", "AVRO", REFUSED["break", "AVRO"])
    change.prepare("register")
    assert change.send("register").is_refused
    assert "Toll.fee changes from int to string" in said(online("why", SUBJECT))
