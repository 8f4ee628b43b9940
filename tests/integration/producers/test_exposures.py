"""No write turns a sensitive field into plain text without an approval. Confluent's Python client writes the records."""
import json
import random
import re

import pytest

from support.browsing import Browser
from support.encrypting import ENCRYPT, FILES, KEK, RULES, STRING, TAGGED, produce_with_latest, record, toml
from support.registry import Registry, quoted, reference
from support.schema_trees import closed, said, write

TOPIC = "guests"
SUBJECT = "guests-value"
VALUE = {"passport": "the-secret-passport", "card": "the-secret-card"}
ENTRY = '[[subjects]]\nfiles = "guest.*"\ntopic = "guests"\n'
RULE_LINE = f"rules = {toml(RULES)}\n"
CEL = {"name": "check", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}
MASK = {"name": "mask", "kind": "TRANSFORM", "mode": "WRITE", "type": "CEL_FIELD", "tags": ["PII"], "expr": "'hidden'"}
OFFERED = re.compile(r'(?:--accept |change = ")([0-9a-f_]{10,})')


def text(language, tagged, notes=0):
    """Returns a schema with the fields of `VALUE`, of which those in `tagged` have the tag, and with further fields."""
    more = [f"note{number}" for number in range(notes)]
    if language == "AVRO":
        fields = {name: ("string", {"default": ""} | (TAGGED if name in tagged else {})) for name in [*VALUE, *more]}
        return json.dumps(record("hotel.Guest", **fields))
    if language == "JSON":
        return json.dumps(closed(**{name: STRING | (TAGGED if name in tagged else {}) for name in [*VALUE, *more]}))

    options = {name: ' [(confluent.field_meta).tags = "PII"]' if name in tagged else "" for name in [*VALUE, *more]}
    fields = "".join(f"string {name} = {number}{option}; " for number, (name, option) in enumerate(options.items(), 1))
    return f'syntax = "proto3"; package hotel; import "confluent/meta.proto"; message Guest {{ {fields}}}'


class Hotel:
    """One registry and one folder, with the ways to write to them."""

    def __init__(self, online, folder, language="AVRO", topic=TOPIC):
        self.run, self.folder, self.language, self.topic = online, folder, language, topic
        self.registry, self.file, self.subject = Registry(online.url), FILES[language], f"{topic}-value"

    def save(self, tagged, notes=0, project=None):
        write(self.folder, {self.file: text(self.language, tagged, notes)} | ({} if project is None else {"registrar.toml": project}))

    def body(self, tagged, notes=0, **members):
        return {"schemaType": self.language, "schema": text(self.language, tagged, notes), **members}

    def post(self, tagged, notes=0, subject=None, query="", **members):
        return self.registry.ask("POST", f"/subjects/{quoted(subject or self.subject)}/versions{query}", self.body(tagged, notes, **members))

    def start(self):
        """Version 1 is plain, and version 2 encrypts the passport."""
        assert self.post([])[0] == 200
        assert self.post(["passport"], ruleSet=RULES)[0] == 200

    def encrypted(self, topic=None):
        message = produce_with_latest(self.run.url, topic or self.topic, self.language, VALUE)
        return {name for name, value in VALUE.items() if value.encode() not in message}

    def leaks(self, topic=None):
        """Whether the topic's producer writes the passport as plain text. Without a subject, it writes nothing."""
        has_version = self.registry.ask("GET", f"/subjects/{topic or self.topic}-value/versions/latest")[0] == 200
        return has_version and "passport" not in self.encrypted(topic)

    def stored(self):
        subjects = self.registry.get("/subjects?subjectPrefix=:*:&deleted=true")
        paths = [path for name in map(quoted, subjects) for path in (f"/subjects/{name}/versions", f"/subjects/{name}/versions/latest", f"/config/{name}")]
        return [self.registry.ask("GET", path) for path in [*paths, "/config"]]

    def path(self, field):
        return f"object.{field}" if self.language == "JSON" else f"hotel.Guest.{field}" if self.language == "AVRO" else f"Guest.{field}"

    def form(self, address, action, fields, approval=None):
        """Posts a form of the page at `address`, and returns the approval that its answer offers, if any."""
        browser = Browser(self.run.url)
        button = next(one for one in browser.send("GET", address).buttons if one.method == "POST" and action in one.action)
        page = browser.send("POST", button.action, button.fields | fields | ({"accept": approval} if approval else {})).html
        offered = re.search(r'name="accept" value="([0-9a-f_]+)"', page)
        return offered and offered[1]


@pytest.fixture
def hotel(online, tmp_path):
    return Hotel(online, tmp_path)


def draw_write(dice, hotel, notes):
    """Prepares a random write, and returns a function that sends it with an optional approval, and returns the offered one."""
    subject, tagged = hotel.subject, dice.choice([[], ["passport"], ["card"], list(VALUE)])
    numbers = hotel.registry.get(f"/subjects/{subject}/versions?deleted=true")
    number = str(dice.choice([numbers[-1], dice.choice(numbers)]))
    rules = dice.choice([None, None, RULES, {"domainRules": [CEL]}, {"domainRules": [ENCRYPT | {"disabled": True}]}, {"domainRules": []}])
    members = {"ruleSet": rules} if rules else {}
    hotel.save(tagged, notes, ENTRY.replace(TOPIC, hotel.topic) + (f"rules = {toml(rules)}\n" if rules else ""))

    def command(*words):
        def send(approval):
            done = hotel.run(*words, *(["--accept", approval] if approval else []))
            offered = OFFERED.search(done.stdout + done.stderr)
            return offered[1] if done.returncode == 3 and offered else None
        return send

    def request(approval):
        status, answer = hotel.post(tagged, notes, query="?allowPlain=true" if approval else dice.choice(["", "?force=true"]), **members)
        return "allowPlain" if status == 409 and "allowPlain" in answer["message"] else None

    way = dice.choice(["push", "register", "request", "apply", "tag", "draft", "delete", "undelete", "state", "alias", "form", "console", "return"])
    if way == "console":
        method, path = dice.choice([("DELETE", ""), ("POST", "/disable")])

        def click(approval):
            status, answer = hotel.registry.ask(method, f"/subjects/{subject}/versions/{number}{path}{'?allowPlain=true' if approval else ''}")
            return "allowPlain" if status == 409 and "allowPlain" in answer["message"] else None
        return way, click
    if way == "return":
        def delete_and_register(approval):
            live = hotel.registry.get(f"/subjects/{subject}/versions")
            hotel.registry.do("DELETE", f"/subjects/{subject}")
            refusal = request(approval)
            for version in reversed(live if refusal else []):
                hotel.registry.do("POST", f"/subjects/{subject}/versions/{version}/undelete?force=true")
        return way, delete_and_register
    if way == "apply":
        tree = f".trees/{hotel.topic}{notes}"
        write(hotel.folder, {f"{tree}/{subject}/v1.{hotel.file.split('.')[1]}": text(hotel.language, tagged, notes),
                             f"{tree}/{subject}/subject.json": {"versions": {"1": members}}})
        return way, command("apply", tree)
    if way == "draft":
        draft = hotel.registry.do("POST", f"/subjects/{subject}/drafts", hotel.body(tagged, notes, **members))["draft"]
        return way, command("drafts", "approve", subject, str(draft), *dice.choice([[], ["--force"]]))
    if way == "alias":
        hotel.post(tagged, subject=f"other{hotel.topic}{notes}-value", **members)
        return way, command("config", subject, "--set", f"alias=other{hotel.topic}{notes}-value")
    if way == "form":
        fields = {"confirmation": subject, "permanent": "false"}
        return way, lambda approval: hotel.form(f"/ui/delete?subject={subject}&version={number}", "delete", fields, approval)
    return way, {
        "push": command("push", hotel.file),
        "register": command("register", subject, hotel.file, *dice.choice([[], ["--force"]])),
        "request": request,
        "tag": command("tag", subject, "--version", number, dice.choice(["--add", "--remove"]), f"{hotel.path(dice.choice(list(VALUE)))}=PII"),
        "delete": command("delete", subject, "--version", number),
        "undelete": command("undelete", subject, "--version", number, "--force"),
        "state": command("state", subject, "--version", number, "--set", dice.choice(["disabled", "disabled", "enabled"])),
    }[way]


@pytest.mark.parametrize("seed", [1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 31))])
@pytest.mark.parametrize("language", FILES)
def test_no_way_to_write_ends_an_encryption_without_approval(online, tmp_path, language, seed):
    dice, story, refusals = random.Random(f"{language} {seed}"), [], 0
    for round_ in range(4):
        hotel = Hotel(online, tmp_path, language, f"guests{round_}")
        hotel.registry.do("PUT", f"/config/{hotel.subject}", {"compatibility": "NONE"})
        hotel.start()
        for notes in range(1, 8):
            way, send = draw_write(dice, hotel, notes)
            before, stored = hotel.encrypted(), hotel.stored()
            approval = send(None)
            story.append((hotel.topic, notes, way, approval))
            if hotel.registry.ask("GET", f"/subjects/{hotel.subject}/versions/latest")[0] != 200:
                break
            assert hotel.encrypted() >= before, story
            # Python's serializer runs no rule with an id that it has looked up.
            python = Registry(hotel.run.url, {"Confluent-Client-Version": "python/2.17.0"})
            for tagged in ([], ["passport"]) if hotel.encrypted() else ():
                assert python.ask("POST", f"/subjects/{hotel.subject}", hotel.body(tagged))[0] != 200, story

            if approval:
                refusals += 1
                assert hotel.stored() == stored, story
                if dice.random() < 0.4:
                    assert send(approval) is None and hotel.stored() != stored, story
            if "alias" in hotel.registry.get(f"/config/{hotel.subject}"):
                break
    assert refusals, story


def register(hotel, *flags, subject=SUBJECT):
    return hotel.run("register", subject, hotel.file, *flags)


def lost_tag_in_register(hotel):
    hotel.start()
    hotel.save([], 1)
    return register(hotel, "--force")


def lost_tag_of_a_producer(hotel):
    hotel.start()
    hotel.post([], 1, query="?force=true")


def only_cel_rules_by_rest(hotel):
    hotel.start()
    hotel.post(["passport"], 1, ruleSet={"domainRules": [CEL]})


def rule_removed_by_the_tags_route(hotel):
    hotel.start()
    hotel.registry.ask("POST", f"/subjects/{SUBJECT}/versions/latest/tags", {"rulesToRemove": ["protect"]})


def old_draft_approved_by_rest(hotel):
    hotel.post([])
    hotel.registry.do("POST", f"/subjects/{SUBJECT}/drafts", hotel.body([], 1))
    hotel.post(["passport"], ruleSet=RULES)
    assert hotel.registry.ask("POST", f"/subjects/{SUBJECT}/drafts/1/approve")[0] == 409


def tag_of_an_old_version(hotel):
    hotel.start()
    return hotel.run("tag", f"{SUBJECT}@1", "--add", "hotel.Guest.card=PII")


def permanent_delete(hotel):
    hotel.start()
    return hotel.run("delete", SUBJECT, "--version", "latest", "--permanent", "--yes")


def disabled_version(hotel):
    hotel.start()
    return hotel.run("state", f"{SUBJECT}@2", "--set", "disabled")


def plain_version_undeleted(hotel):
    hotel.start()
    hotel.post([], 1, query="?allowPlain=true")
    hotel.registry.do("DELETE", f"/subjects/{SUBJECT}/versions/3")
    return hotel.run("undelete", f"{SUBJECT}@3")


def alias_removed(hotel):
    hotel.post([])
    hotel.post(["passport"], subject="vault-value", ruleSet=RULES)
    hotel.registry.do("PUT", f"/config/{SUBJECT}", {"alias": "vault-value"})
    return hotel.run("config", SUBJECT, "--reset")


def default_rule_reset(hotel):
    hotel.registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    done = hotel.run("config", "--reset")
    hotel.post(["passport"])
    return done


def default_rule_narrowed(hotel):
    hotel.registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    done = hotel.run("config", "--set", f"defaultRuleSet={json.dumps({'domainRules': [ENCRYPT | {'tags': ['HEALTH']}]})}")
    hotel.post(["passport"])
    return done


def default_rule_removed_by_apply(hotel):
    hotel.registry.do("PUT", f"/config/{SUBJECT}", {"defaultRuleSet": RULES})
    write(hotel.folder, {f"tree/{SUBJECT}/v1.avsc": text("AVRO", ["passport"]), f"tree/{SUBJECT}/subject.json": {"settings": {"config": {"compatibilityLevel": "FULL"}}}})
    return hotel.run("apply", "tree")


def subject_configured_without_the_default(hotel):
    hotel.registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    hotel.registry.do("PUT", f"/config/{SUBJECT}?allowPlain=true", {"defaultRuleSet": {"domainRules": [CEL]}})
    hotel.save(["passport"])
    return register(hotel)


def subject_deleted_and_registered(hotel):
    hotel.start()
    hotel.registry.do("DELETE", f"/subjects/{SUBJECT}")
    hotel.save(["passport"], 1)
    return register(hotel)


def field_returns_without_its_tag(hotel):
    hotel.start()
    hotel.registry.register(SUBJECT, record("hotel.Guest", card=("string", {"default": ""})))
    hotel.save([], 1)
    done = register(hotel)
    hotel.post(["passport"], 2)
    return done


def rule_only_in_another_entry(hotel):
    hotel.save(["passport"], project=ENTRY + f'[[subjects]]\nfiles = "staff.avsc"\ntopic = "staff"\n{RULE_LINE}')
    write(hotel.folder, {"staff.avsc": record("hotel.Staff", pin=("string", TAGGED))})
    return hotel.run("push")


def rule_only_in_staging(hotel):
    hotel.save(["passport"], project=f'{ENTRY}[environments.staging]\ncontext = "staging"\n{RULE_LINE}[environments.production]\n')
    return hotel.run("push", "--env", "production")


def list_replaced_by_an_entry(hotel):
    hotel.save(["passport"], project=f"{RULE_LINE}{ENTRY}rules.domainRules = {toml([CEL])}\n")
    return hotel.run("push")


def rule_of_the_wrong_kind(hotel):
    hotel.save(["passport"], project=f"rules.domainRules = {toml([ENCRYPT | {'kind': 'CONDITION'}])}\n{ENTRY}")
    return hotel.run("push")


def missing_kek_that_fails_open(hotel):
    rule = ENCRYPT | {"params": {"encrypt.kek.name": "absent"}, "onFailure": "NONE,NONE"}
    hotel.save(["passport"], project=f"rules.domainRules = {toml([rule])}\n{ENTRY}")
    return hotel.run("push")


def tag_inside_the_type(hotel):
    write(hotel.folder, {"registrar.toml": RULE_LINE + ENTRY, hotel.file: record("hotel.Guest", passport=STRING | TAGGED, card="string")})
    return hotel.run("push")


def file_leaves_its_topic(hotel):
    hotel.post([], subject="visitors-value", ruleSet=RULES, metadata={"tags": {"hotel.Guest.passport": ["PII"]}})
    hotel.save([], project=ENTRY)
    return hotel.run("push")


def rule_only_in_the_import(hotel):
    hotel.registry.register("hotel.Paper", record("hotel.Paper", passport=("string", TAGGED)), ruleSet=RULES)
    write(hotel.folder, {hotel.file: record("hotel.Guest", paper="hotel.Paper")})
    return register(hotel, "--reference", "hotel.Paper=hotel.Paper")


def register_in_a_project_with_the_rule(hotel):
    hotel.save(["passport"], project=RULE_LINE + ENTRY)
    said(register(hotel))


def draft_in_a_project_with_the_rule(hotel):
    hotel.save(["passport"], project=RULE_LINE + ENTRY)
    said(hotel.run("drafts", "create", SUBJECT, hotel.file))
    said(hotel.run("drafts", "approve", SUBJECT, "1"))


def promotion_of_a_pull(hotel):
    hotel.registry.do("PUT", "/config/:.staging:", {"defaultRuleSet": RULES})
    hotel.post(["passport"], subject=f":.staging:{SUBJECT}")
    said(hotel.run("pull", f":.staging:{SUBJECT}"))
    write(hotel.folder, {"registrar.toml": (hotel.folder / "registrar.toml").read_text() + '[environments.production]\ncontext = "."\n'})
    said(hotel.run("push", "--env", "production"))


def misspelt_member_in_apply(hotel):
    write(hotel.folder, {f"tree/{SUBJECT}/v1.avsc": text("AVRO", ["passport"]), f"tree/{SUBJECT}/subject.json": {"versions": {"1": {"ruleSet": {"domain_rules": [ENCRYPT]}}}}})
    assert hotel.run("apply", "tree").returncode != 0


def misspelt_tag(hotel):
    write(hotel.folder, {"registrar.toml": RULE_LINE + ENTRY, hotel.file: text("AVRO", ["passport"]).replace("PII", "PPI")})
    said(hotel.run("push"))


def new_topic_of_a_producer(hotel):
    hotel.post(["passport"], subject="visitors-value", ruleSet=RULES)
    hotel.post(["passport"])


CAUGHT = [
    lost_tag_in_register, lost_tag_of_a_producer, only_cel_rules_by_rest, rule_removed_by_the_tags_route, old_draft_approved_by_rest,
    tag_of_an_old_version, permanent_delete, disabled_version, plain_version_undeleted, alias_removed, default_rule_reset,
    default_rule_narrowed, default_rule_removed_by_apply, subject_configured_without_the_default, subject_deleted_and_registered,
    field_returns_without_its_tag, rule_only_in_another_entry, rule_only_in_staging, list_replaced_by_an_entry, rule_of_the_wrong_kind,
    missing_kek_that_fails_open, tag_inside_the_type, file_leaves_its_topic, rule_only_in_the_import, register_in_a_project_with_the_rule,
    draft_in_a_project_with_the_rule, promotion_of_a_pull, misspelt_member_in_apply,
]
# The guide names these two under "What no registry can see".
UNSEEN = [misspelt_tag, new_topic_of_a_producer]


@pytest.mark.parametrize("slip", CAUGHT + UNSEEN)
def test_a_slip_gives_plain_text_only_if_no_registry_can_see_it(hotel, slip):
    refused = slip(hotel)
    assert hotel.leaks() == (slip in UNSEEN)
    if refused is not None:
        approval = OFFERED.search(said(refused, 3))[1]
        said(hotel.run(*refused.args[1:], "--accept", approval))


def test_the_server_names_the_field_and_only_allow_plain_passes(hotel):
    hotel.start()
    status, answer = hotel.post([], 1, query="?force=true")
    assert status == 409 and "hotel.Guest.passport" in answer["message"]
    assert hotel.post([])[1]["version"] == 1

    explained = said(hotel.run("why", SUBJECT))
    assert "hotel.Guest.passport was encrypted" in explained and "--force" not in explained

    broken = {"schema": json.dumps(record("hotel.Guest", passport="long"))}
    assert hotel.registry.ask("POST", f"/subjects/{SUBJECT}/versions?allowPlain=true", broken)[0] == 409
    hotel.registry.do("PUT", f"/mode/{SUBJECT}?force=true", {"mode": "IMPORT"})
    assert hotel.post([], 1, id=77, version=3)[0] == 200


def test_a_roll_out_needs_an_approval_only_for_a_new_plain_field(hotel):
    entries = ENTRY + '[[subjects]]\nfiles = "staff.avsc"\ntopic = "staff"\n'
    hotel.save(["passport"], project=entries)
    write(hotel.folder, {"staff.avsc": record("hotel.Staff", pin=("string", TAGGED))})
    assert "ncrypt" not in said(hotel.run("push"))

    hotel.save(["passport"], 1, entries + RULE_LINE)
    assert "leaves hotel.Guest.passport in guest.avsc as plain text" in said(hotel.run("push"))
    hotel.save(list(VALUE), 1)
    assert "leaves hotel.Guest.card as plain text" in said(hotel.run("push"), 3)


@pytest.mark.parametrize("opt_out", [[], [ENCRYPT | {"disabled": True}]])
def test_an_opt_out_writes_no_version_and_ends_no_encryption(hotel, opt_out):
    hotel.save(["passport"], project=ENTRY)
    said(hotel.run("push"))
    project = f"{ENTRY}[environments.live]\ncontext = 'live'\n{RULE_LINE}[environments.dev]\nrules.domainRules = {toml(opt_out)}\n"
    hotel.save(["passport"], project=project)
    assert "changes: 0" in said(hotel.run("push", "--env", "dev"))
    hotel.save(list(VALUE), 1)
    assert "on purpose" in said(hotel.run("push", "--env", "dev"))

    hotel.post(list(VALUE), 2, ruleSet=RULES)
    hotel.save(list(VALUE), 2)
    said(hotel.run("push", "--env", "dev"), 3)


def test_a_masked_field_and_a_namesake_of_an_imports_path_are_not_refused(hotel):
    hotel.save(["passport"], project=f"{RULE_LINE}{ENTRY}rules.domainRules = {toml([MASK])}\n")
    assert "a CEL rule rewrites it" in said(hotel.run("push"))

    contract = {"ruleSet": RULES, "metadata": {"tags": {"**.name": ["PII"]}}}
    hotel.registry.register("hotel.Person", record("hotel.Person", name="string"), **contract)
    write(hotel.folder, {"registrar.toml": "", "room.avsc": record("hotel.Room", name="string", guest="hotel.Person")})
    refused = said(hotel.run("register", "rooms-value", "room.avsc", "--reference", "hotel.Person=hotel.Person"), 3)
    assert "hotel.Person.name" in refused and "hotel.Room.name" not in refused


def test_an_import_with_a_new_tag_is_pushed_only_with_its_importers(hotel):
    write(hotel.folder, {"registrar.toml": f"inline = false\n{ENTRY}{RULE_LINE}", hotel.file: record("hotel.Guest", paper="hotel.Paper"),
                         "paper.avsc": record("hotel.Paper", passport=("string", TAGGED), card="string")})
    said(hotel.run("push"))
    write(hotel.folder, {"paper.avsc": record("hotel.Paper", passport=("string", TAGGED), card=("string", TAGGED))})
    assert "hotel.Paper.card stays plain text in guests-value" in said(hotel.run("push", "paper.avsc"), 3)
    said(hotel.run("push", "paper.avsc", hotel.file))
    assert hotel.registry.get(f"/subjects/{SUBJECT}/versions/latest")["references"] == [reference("hotel.Paper", "hotel.Paper", 2)]


def test_a_new_subject_in_a_context_continues_its_namesake(hotel):
    hotel.start()
    hotel.save([])
    assert "the default context's guests-value" in said(register(hotel, subject=f":.team:{SUBJECT}"), 3)


def test_a_pull_keeps_secrets_out_of_the_project_and_in_the_subject(hotel):
    metadata = {"properties": {"owner": "desk", "token": "s3cret"}, "sensitive": ["token"]}
    hotel.post([], ruleSet=RULES, metadata=metadata)
    said(hotel.run("tag", SUBJECT, "--add", "hotel.Guest.passport=PII"))
    said(hotel.run("pull", "guests-*"))
    project = (hotel.folder / "registrar.toml").read_text()
    assert "protect" in project and "desk" in project and "s3cret" not in project and "confluent:version" not in project
    assert "changes: 0" in said(hotel.run("push"))
    said(hotel.run("pull", "guests-*", "--replace"))
    assert (hotel.folder / "registrar.toml").read_text() == project

    write(hotel.folder, {"registrar.toml": project.replace("desk", "lobby")})
    said(hotel.run("push"))
    assert hotel.registry.get(f"/subjects/{SUBJECT}/versions/latest")["metadata"]["properties"] == {"owner": "lobby", "token": "s3cret"}


def test_the_subjects_of_one_pulled_file_keep_their_own_contracts(online, tmp_path):
    hotel = Hotel(online, tmp_path, "PROTOBUF")
    hotel.post(["passport"], subject=f":.staging:{SUBJECT}", query="?normalize=true", ruleSet=RULES)
    hotel.post(["passport"], subject=":.staging:guest.proto", query="?normalize=true")
    said(online("pull", ":.staging:*"))
    assert "changes: 0" in said(online("push"))

    write(tmp_path, {"registrar.toml": (tmp_path / "registrar.toml").read_text() + '[environments.production]\ncontext = "."\n'})
    said(online("push", "--env", "production"))
    assert hotel.encrypted() == {"passport"}
    assert "ruleSet" not in hotel.registry.get("/subjects/guest.proto/versions/latest")


@pytest.mark.parametrize("of_target", [{"params": KEK | {"encrypt.kek.name": "live"}}, {"tags": ["HEALTH", "PII"]}])
def test_a_pulled_rule_does_not_beat_the_targets(hotel, of_target):
    schema = record("hotel.Guest", passport=("string", TAGGED), card=("string", {"confluent:tags": ["HEALTH"]}))
    hotel.registry.register(f":.staging:{SUBJECT}", schema, ruleSet=RULES)
    hotel.registry.do("PUT", "/config", {"defaultRuleSet": {"domainRules": [ENCRYPT | of_target]}})
    said(hotel.run("pull", ":.staging:*"))
    write(hotel.folder, {"registrar.toml": (hotel.folder / "registrar.toml").read_text() + '[environments.production]\ncontext = "."\n'})

    approval = OFFERED.search(said(hotel.run("push", "--env", "production"), 3))[1]
    said(hotel.run("push", "--env", "production", "--accept", approval))


def test_an_unchanged_file_does_not_undo_a_tag(hotel):
    hotel.post([], metadata={"properties": {"owner": "desk"}})
    hotel.save([], project=ENTRY)
    said(hotel.run("tag", SUBJECT, "--add", "hotel.Guest.card=CONTACT"))
    assert "equals version 1" in said(hotel.run("push"), 3)


@pytest.mark.parametrize("language", FILES)
def test_a_push_leads_back_to_the_encryption_that_a_later_version_has_ended(online, tmp_path, language):
    hotel = Hotel(online, tmp_path, language)
    hotel.save(["passport"], project=RULE_LINE + ENTRY)
    said(hotel.run("push"))
    assert hotel.post([], query="?allowPlain=true")[0] == 200

    assert "passport, so producers will write plain text" in said(hotel.run("push", "--allow-older"), 3)
    refusal = said(hotel.run("push"), 3)
    assert "passport, so producers will write plain text" in refusal and "pull" not in refusal
    assert hotel.leaks()

    said(hotel.run("push", "--accept", OFFERED.search(refusal)[1]))
    assert not hotel.leaks()


def test_the_forms_ask_before_they_expose_a_field(hotel):
    hotel.start()
    hotel.registry.do("PUT", "/config", {"defaultRuleSet": RULES})
    forms = [(f"/ui/state?subject={SUBJECT}&version=2&state=DISABLED", "state", {}), ("/ui/settings", "settings", {"defaultRuleSet": ""})]
    for address, action, fields in forms:
        stored = hotel.stored()
        approval = hotel.form(address, action, fields)
        assert approval and hotel.stored() == stored, address
        assert hotel.form(address, action, fields, approval) is None and hotel.stored() != stored, address
