"""Confluent's Python client judges what `push` says about a topic, when rules, files and tags move or are miswritten.

The invariant: a field that was meant to be secret and arrives as plain text is named in a warning or a refusal, and a
topic whose secrets all arrive encrypted gets no warning.
"""
import json
import random
import re

import pytest

from support.approving import approved, insisting
from support.browsing import Browser
from support.encrypting import ENCRYPT, KEK, RULES, SECRET, STRING, TAGGED, json_object, produce_with_latest, record, toml
from support.registry import Registry
from support.schema_trees import said, write

DRAFT = {"$schema": "https://json-schema.org/draft/2020-12/schema"}
SECRET_STRING = STRING | TAGGED


class Project:
    """A project with the topic `orders`. `value` is a record of that topic, with `SECRET` in the field `field`."""

    def __init__(self, online, folder, dice):
        self.online, self.folder, self.dice = online, folder, dice
        self.is_refused = False
        self.field = dice.choice(["email", "holder", "passport"])
        self.language, self.topic, self.context, self.value = "AVRO", "orders", "", {self.field: SECRET}

    def push(self, files, *entries, **top):
        settings = {"subjects": list(entries), "inline": False} | top
        write(self.folder, {name: json.dumps(schema) for name, schema in files.items()})
        write(self.folder, {"registrar.toml": "".join(f"{key} = {toml(value)}\n" for key, value in settings.items())})
        return self.online("push")

    def push_json(self, schema):
        self.language = "JSON"
        return self.push({"order.json": DRAFT | schema}, {"files": "order.json", "topic": "orders"}, rules=RULES)

    def order(self, **tags):
        return record("shop.Order", **{self.field: ("string", tags or TAGGED)})

    def is_plain(self):
        url = self.online.url + (self.context and f"/contexts/{self.context}")
        return SECRET.encode() in produce_with_latest(url, self.topic, self.language, self.value)


def rule_on_import(project, is_right):
    project.value = {"buyer": project.value}
    if project.dice.random() < 0.5:
        files = {"order.avsc": record("shop.Order", buyer="shop.Buyer"), "buyer.avsc": project.order() | {"name": "shop.Buyer"}}
    else:
        project.language = "JSON"
        files = {"order.json": json_object(buyer={"$ref": "buyer.json"}), "buyer.json": json_object(**{project.field: SECRET_STRING})}
    order, buyer = ({"files": name} for name in files)
    (order if is_right else buyer)["rules"] = RULES
    return project.push(files, order | {"topic": "orders"}, buyer | {"subject": "buyer"})


def path_on_import(project, is_right):
    project.value = {"buyer": project.value}
    files = {"order.avsc": record("shop.Order", buyer="shop.Buyer"), "buyer.avsc": record("shop.Buyer", **{project.field: "string"})}
    order, buyer = ({"files": name} for name in files)
    (order if is_right else buyer)["metadata"] = {"tags": {f"shop.Buyer.{project.field}": ["PII"]}}
    return project.push(files, order | {"topic": "orders"}, buyer | {"subject": "buyer"}, rules=RULES)


def rule_on_other_topic(project, is_right):
    files = {"order.avsc": project.order(), "bill.avsc": project.order() | {"name": "shop.Bill"}}
    own = {"rules": RULES} if is_right else {}
    return project.push(files, {"files": "order.avsc", "topic": "orders"} | own, {"files": "bill.avsc", "topic": "bills", "rules": RULES})


def renamed_topic(project, is_right):
    said(project.online("config", "orders-value", "--set", f"defaultRuleSet={json.dumps(RULES)}"))
    said(project.push({"order.avsc": project.order()}, {"files": "order.avsc", "topic": "orders"}))
    project.topic = "purchases"
    edited = project.order() | project.dice.choice([{}, {"doc": "edited"}])
    return project.push({"order.avsc": edited}, {"files": "order.avsc", "topic": "purchases"} | ({"rules": RULES} if is_right else {}))


def new_context(project, is_right):
    entry = {"files": "order.avsc", "topic": "orders"}
    said(project.online("config", "--set", f"defaultRuleSet={json.dumps(RULES)}"))
    said(project.push({"order.avsc": project.order()}, entry))
    project.context = ".shop"
    # The topic has no records yet, so its move is approved.
    moved = project.push({}, entry | {"rules": RULES}, context="shop")
    return project.push({}, entry | ({"rules": RULES} if is_right else {}), context="shop", accept=[
        {"file": "order.avsc", "change": re.search(r"--accept (\w+)", said(moved, 3))[1], "reason": "No records"}])


def payment(project, tagged_kinds, kinds):
    def branch(kind):
        holder = SECRET_STRING if kind in tagged_kinds else STRING
        return json_object(kind={"const": kind}, **{project.field: holder}) | {"required": ["kind"]}

    return json_object(method={project.union: [branch(kind) for kind in kinds]})


def branch_loses_tag(project, is_right):
    project.union = project.dice.choice(["oneOf", "anyOf"])
    project.value = {"method": project.value | {"kind": "iban"}}
    kinds = ["card", "iban", "cash"]
    said(project.push_json(payment(project, {"card", "iban"}, kinds)))
    # Gaining the tag in another branch makes up for nothing, and another order loses nothing.
    tagged = {"card", "iban"} if is_right else project.dice.choice([{"card"}, {"card", "cash"}])
    done = project.push_json(payment(project, tagged, project.dice.sample(kinds, 3)))
    assert done.returncode == (0 if is_right else 3), done
    project.is_refused = not is_right
    return done


def skipped_keyword(project, is_right):
    own, base = json_object(**{project.field: SECRET_STRING}), json_object(id=STRING)
    reference = {"$ref": "#/$defs/base"}
    right = [{"allOf": [reference, own]}, {"allOf": [base]} | own, {"allOf": [base, {"oneOf": [own]}]}]
    wrong = [reference | own, {"allOf": [base], "oneOf": [own]}, {"oneOf": [base], "anyOf": [own]}, {"oneOf": [reference | own]},
             {"allOf": [base], "$ref": "#/$defs/own"}, base | {"dependentSchemas": {"id": own}}, base | {"dependencies": {"id": own}}]
    return project.push_json({"$defs": {"base": base, "own": own}} | project.dice.choice(right if is_right else wrong))


def miswritten_tag(project, is_right):
    keys = ["confluent:tag", "confluent.tags", "confluent_tags", "confluentTags", "conflunet:tags", "tags"]
    slips = [{"confluent:tags": "PII"}, {"confluent:tags": "SECRET, PII"}, *({key: ["PII"]} for key in keys)]
    order = project.order(**(TAGGED if is_right else project.dice.choice(slips)))
    order["fields"].append({"name": "pin", "type": "string", **TAGGED})
    project.value["pin"] = "1234"
    return project.push({"order.avsc": order}, {"files": "order.avsc", "topic": "orders"}, rules=RULES)


KINDS = [rule_on_import, path_on_import, rule_on_other_topic, renamed_topic, new_context, branch_loses_tag, skipped_keyword, miswritten_tag]


def objections(done):
    """The lines of a push other than the note that a field is now encrypted."""
    return [line for line in (done.stdout + done.stderr).splitlines() if "must now be encrypted" not in line]


@pytest.mark.parametrize("seed", [1, 2, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(3, 25))])
@pytest.mark.parametrize("is_right", [True, False])
@pytest.mark.parametrize("kind", KINDS)
def test_push_objects_exactly_if_the_topic_carries_plain_text(online, tmp_path, kind, is_right, seed):
    project = Project(online, tmp_path, random.Random(f"{kind.__name__} {seed}"))
    first = kind(project, is_right)
    # The next push, of unchanged files, says it again.
    second = online("push")

    # Only a tag under another key may be meant as a label, so that it is no reason to refuse.
    assert first.returncode == (0 if is_right else 3) or kind is miswritten_tag, first
    if first.returncode == 3 and not project.is_refused:
        approved(online, "push")
    assert project.is_plain() == (not is_right and not project.is_refused)
    for done in (first, second):
        lines = objections(done)
        if is_right:
            assert done.returncode == 0 and not any("warning" in line for line in lines), done
        else:
            assert any(re.search("plain text|ignores|no effect", line) and ("PII" in line or project.field in line) for line in lines), done


@pytest.mark.parametrize("advice", [{"domainRules": [ENCRYPT | {"disabled": True}]}, {"domainRules": []}])
def test_the_rule_of_a_former_subject_can_be_dropped_on_purpose(online, tmp_path, advice):
    project = Project(online, tmp_path, random.Random(1))
    assert "The rule protect of the former subject orders-value" in said(renamed_topic(project, False), 3)
    text = said(project.push({}, {"files": "order.avsc", "topic": "purchases", "rules": advice}))
    assert "drops it on purpose" in text and "warning" not in text


@pytest.mark.parametrize("seed", [1, 2])
def test_an_import_that_is_pushed_alone_needs_no_rule(online, tmp_path, seed):
    project = Project(online, tmp_path, random.Random(seed))
    said(rule_on_import(project, True))
    assert "plain text" not in said(online("push", next(tmp_path.glob("buyer.*")).name))


def test_a_topic_that_is_pushed_alone_misses_the_rule_of_another(online, tmp_path):
    said(rule_on_other_topic(Project(online, tmp_path, random.Random(1)), False), 3)
    approved(online, "push", "order.avsc")
    assert "in order.avsc as plain text" in said(online("push", "order.avsc"))


def test_another_environment_s_rule_makes_its_tag_sensitive_unless_that_is_opted_out(online, tmp_path):
    project = Project(online, tmp_path, random.Random(1))
    environments = {"live": {"rules": RULES}, "test": {"context": "test"}, "dev": {"context": "dev", "rules": {"domainRules": []}}}
    said(project.push({"order.avsc": project.order()}, {"files": "order.avsc", "topic": "orders"}, environments=environments), 3)
    said(online("push", "--env", "live"))
    assert "of the environment live" in said(online("push", "--env", "test"), 3)
    assert "warning" not in said(online("push", "--env", "dev"))


def test_an_environment_s_context_misses_the_rule_of_the_default_context(online, tmp_path):
    project = Project(online, tmp_path, random.Random(1))
    said(online("config", "--set", f"defaultRuleSet={json.dumps(RULES)}"))
    said(project.push({"order.avsc": project.order()}, {"files": "order.avsc", "topic": "orders"}, environments={"live": {"context": "live"}}))
    assert "The rule protect of the default context's orders-value leaves" in said(online("push", "--env", "live"), 3)


def test_a_field_is_announced_as_encrypted_only_for_the_branches_that_tag_it(online, tmp_path):
    project = Project(online, tmp_path, random.Random(1))
    project.union, kinds, name = "oneOf", ["card", "iban"], f"$.method.{project.field}"
    assert f"{name} (only in the branches that tag it) must now" in said(project.push_json(payment(project, {"card"}, kinds)))
    assert f"{name} must now" in said(project.push_json(payment(project, set(kinds), kinds)))


def test_correcting_the_case_of_a_tag_loses_none(online, tmp_path):
    project = Project(online, tmp_path, random.Random(1))

    def push(tag):
        return project.push({"order.avsc": project.order(**{"confluent:tags": [tag]})}, {"files": "order.avsc", "topic": "orders"}, rules=RULES)

    assert "change its tag pii to PII" in said(push("pii"), 3)
    approved(online, "push")
    assert "warning" not in said(push("PII"))


def test_a_rule_of_the_project_with_a_misspelt_type_gets_a_warning(online, tmp_path):
    project = Project(online, tmp_path, random.Random(1))
    rules = {"domainRules": [ENCRYPT | {"type": "ENCRYPTION"}]}
    assert "its type is neither ENCRYPT nor" in said(project.push({"order.avsc": project.order()}, {"files": "order.avsc"}, rules=rules))


def save_settings(url, scope, **values):
    browser = Browser(url)
    save = next(button for button in browser.open(f"settings?scope={scope}").buttons if "defaultRuleSet" in button.fields)
    page = browser.send("POST", save.action, save.fields | values)
    # A page that asks for a confirmation repeats the form.
    for approval in re.findall(r'name="accept" value="([0-9a-f_]+)"', page.html):
        save = next(button for button in page.buttons if "defaultRuleSet" in button.fields)
        browser.submit(save, accept=approval)
    return page.html


@pytest.mark.parametrize(("rule", "warning"), [
    (ENCRYPT | {"name": "renamed"}, None), (ENCRYPT | {"name": "renamed", "tags": ["PII", "MORE"]}, None),
    (ENCRYPT | {"name": "other", "tags": ["OTHER"]}, "no longer applies the ENCRYPT rule protect"),
    (ENCRYPT | {"tags": ["OTHER"]}, "no longer applies the encryption of the tag PII")])
def test_config_the_settings_form_and_apply_judge_a_new_rule_set_alike(online, tmp_path, rule, warning):
    registry, rule_set = Registry(online.url), json.dumps({"domainRules": [rule]})
    registry.register("s", record("A"))

    def restored():
        registry.do("PUT", "/config/s?allowPlain=true", {"defaultRuleSet": RULES})

    restored()
    by_command = insisting(online, "config", "s", "--set", f"defaultRuleSet={rule_set}")
    said(online("export", "--folder", "folder"))
    restored()
    by_form = save_settings(online.url, "s", defaultRuleSet=rule_set)
    assert rule["name"] in json.dumps(registry.get("/config/s"))
    for text in (by_command, by_form):
        assert warning in text if warning else "no longer" not in text

    restored()
    assert online("apply", "folder").returncode == (3 if warning else 0)


@pytest.mark.parametrize("is_target_encrypted", [True, False])
def test_an_alias_to_a_subject_without_the_rule_needs_an_approval(online, is_target_encrypted):
    registry, schema = Registry(online.url), record("A", email=("string", TAGGED))
    for subject in ("by-command", "by-form"):
        registry.register(subject, schema, ruleSet=RULES)
    registry.register("target", schema, **({"ruleSet": RULES} if is_target_encrypted else {}))

    for text in (insisting(online, "config", "by-command", "--set", "alias=target"), save_settings(online.url, "by-form", alias="target")):
        assert ("leads to target and does not encrypt A.email" in text) != is_target_encrypted


@pytest.mark.parametrize("tag", ["PII", "OTHER"])
def test_an_alias_may_lead_to_a_rule_with_another_name_and_key(online, tag):
    registry, schema = Registry(online.url), record("A", email=("string", TAGGED))
    for subject in ("by-command", "by-form"):
        registry.register(subject, schema, ruleSet=RULES)
    rule = ENCRYPT | {"name": "ours", "tags": [tag], "params": KEK | {"encrypt.kek.name": "team"}}
    registry.register("target", schema, ruleSet={"domainRules": [rule]})

    for text in (insisting(online, "config", "by-command", "--set", "alias=target"), save_settings(online.url, "by-form", alias="target")):
        assert ("leads to target and does not encrypt A.email" in text) == (tag == "OTHER")


@pytest.mark.parametrize("removal", [("--reset",), ("--set", "alias="), ("--set", "alias=null")])
@pytest.mark.parametrize("is_own_encrypted", [True, False])
@pytest.mark.parametrize("context", ["", ":.team:"])
def test_the_removal_of_an_alias_is_judged_by_the_versions_that_it_hid(online, removal, is_own_encrypted, context):
    registry, schema, name = Registry(online.url), record("A", email=("string", TAGGED)), f"{context}old"
    registry.register(name, schema, **({"ruleSet": RULES} if is_own_encrypted else {}))
    registry.register(f"{context}old-target", schema, ruleSet=RULES)
    said(online("config", name, "--set", "alias=old-target"))

    printed = said(online("config", name, *removal), 0 if is_own_encrypted else 3)
    assert ("is then no alias and does not encrypt A.email" in printed) != is_own_encrypted
    assert registry.get(f"/subjects/{name}/versions/latest")["subject"] == (name if is_own_encrypted else f"{context}old-target")


def test_an_alias_without_versions_is_removed_as_the_refusal_advises(online):
    registry, schema = Registry(online.url), record("A", email=("string", TAGGED))
    registry.register("old-target", schema, ruleSet=RULES)
    said(online("config", "old", "--set", "alias=old-target"))
    assert "as its defaultRuleSet in the same change" in said(online("config", "old", "--reset"), 3)

    said(online("config", "old", "--set", "alias=null", "--set", f"defaultRuleSet={json.dumps(RULES)}"))
    registry.register("old", schema)
    assert registry.get("/subjects/old/versions/latest")["ruleSet"] == registry.get("/subjects/old-target/versions/latest")["ruleSet"]
