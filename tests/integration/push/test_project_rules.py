"""Every rule of registrar.toml has an effect or is reported, and the correction in the warning works."""
import json
import random
import re

import pytest

from support.schema_trees import commit, record, said, write

FILES = {"shop/order.avsc": record("Order"), "shop/refund.avsc": record("Refund"), "depot/crate.avsc": record("Crate"),
         "depot/events.avdl": '@namespace("depot") protocol P { enum Size { S } record Parcel { Size size; } }'}
PATTERNS = ["order.avsc", "/shop/order.avsc", "shop", "*.avsc", "depot/*", "events.avdl", "events.avdl#Parcel", "*.avdl#depot.Size",
            "events.avdl#Box", "old/order.avsc", "*.proto", "crate.avsc#Crate"]


def project(rules):
    """The first rule is in line 2."""
    return {"registrar.toml": "subjects = [\n" + "".join(f"{rule},\n" for rule in rules) + "]\n"}


def planned(online, *flags):
    done = online("push", "--dry-run", "--json", *flags)
    said(done)
    return {step["subject"] for step in json.loads(done.stdout)["plan"]}, done.stderr


def test_exactly_the_rules_without_an_effect_are_reported(online, tmp_path):
    for seed in range(25):
        patterns = dict(enumerate(random.Random(seed).choices(PATTERNS, k=5), start=2))
        write(tmp_path, FILES | project(f'{{files = "{files}", topic = "{line}-{{name}}"}}' for line, files in patterns.items()))
        subjects, warnings = planned(online)
        idle = [str(line) for line in patterns if not any(subject.startswith(f"{line}-") for subject in subjects)]
        assert re.findall(r"warning: registrar.toml:(\d+):", warnings) == idle, patterns


@pytest.mark.parametrize(("rules", "wanted"), [
    (['files = "order.avsc", topic = "a"', 'files = "/shop/order.avsc", topics = ["b", "c"]'], "a-value b-value c-value"),
    (['files = "order.avsc", topic = "a"', 'files = "order.avsc", topic = "b", key = true'], "a-value b-key"),
    (['files = "order.avsc", metadata.properties."a.b" = "c"', 'files = "order.avsc", topic = "b"'], "b-value"),
    (['files = "*.avsc", subject = "{stem}"', 'files = "order.avsc", topic = "b"'], "order refund b-value"),
    (['files = "/old/order.avsc", topic = "a"'], "a-value"),
    (['files = "Ordre.avsc", topic = "a"'], "a-value"),
    (['files = "old/*.avdl#Parcel", topic = "a"'], "a-value"),
    (['files = "events.avdl#Parcle", topic = "a"'], "a-value depot.Size"),
])
@pytest.mark.parametrize("heading", [None, "[[subjects]]", '[[environments."a b".subjects]]'])
def test_the_corrected_rule_can_be_pasted_and_gives_all_subjects(online, tmp_path, rules, wanted, heading):
    def plan(text):
        write(tmp_path, FILES | {"registrar.toml": text if heading else f"subjects = [\n{text}\n]"})
        return planned(online, *(["--env", "a b"] if heading and "a b" in heading else []))

    rules = [heading + "\n" + re.sub(r", (?=[a-z])", "\n", rule) if heading else f"{{{rule}}}" for rule in rules]
    warnings = plan(("\n" if heading else ",\n").join(rules))[1]
    advice, corrected = re.search(r"warning: (.*?):( \{files.*|(?:\n  .*)+)", warnings).groups()

    subjects, warnings = plan(f"{corrected}\n{rules[0]}" if "add above" in advice else corrected)
    assert subjects >= set(wanted.split()) and "warning" not in warnings


def test_an_environment_overrides_a_rule_without_a_warning(online, tmp_path):
    rule = 'subjects = [{files = "order.avsc", topic = "%s"}]\n'
    write(tmp_path, FILES | {"registrar.toml": rule % "a" + "[environments.test]\n" + rule % "b"})
    subjects, warnings = planned(online, "--env", "test")
    assert "b-value" in subjects and "warning" not in warnings


def test_a_rule_selects_records_from_a_list_of_types(online, tmp_path):
    rules = (f'{{files = "all.avsc#{name}", topic = "{name}"}}' for name in "AB")
    write(tmp_path, {"all.avsc": [record("A"), record("B")]} | project(rules))
    said(online("push"))
    assert [json.loads(online("get", f"{name}-value").stdout)["name"] for name in "AB"] == ["A", "B"]


def test_a_moved_file_and_its_rule_are_annotated(online, tmp_path):
    commit(tmp_path, FILES | project(['{files = "shop/order.avsc", topic = "orders"}']))
    (tmp_path / "shop").rename(tmp_path / "store")
    for command in (["push", "--dry-run"], ["lint", "--git", "main"], ["check", "--git", "main"]):
        report = said(online(*command, "--format", "github"), 0 if "push" in command else 3)
        assert "::warning file=registrar.toml,line=2,title=UNUSED_RULE::" in report
    assert re.findall("::error file=(.*?),.*SUBJECT_LOST.*orders-value", report) == ["store/order.avsc"]

    write(tmp_path, project(['{files = "store/order.avsc", topic = "orders"}']))
    assert "warning" not in said(online("check", "--git", "main"))


def test_the_kind_and_mode_of_a_rule_may_be_in_lower_case(online, tmp_path):
    rule = '{name = "r", kind = "condition", mode = "write", type = "CEL", expr = "true"}'
    write(tmp_path, {"a.avsc": record("A"), "registrar.toml": f"rules.domainRules = [{rule}]"})
    said(online("push"))
    assert json.loads(online("get", "A", "--json").stdout)["ruleSet"]["domainRules"][0]["mode"] == "WRITE"
