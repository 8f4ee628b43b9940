"""Every way of asking gives the same findings, a change answers only for the harm that it adds, and there is always a way forward."""
import html
import json
import os
import random
import re
import subprocess

import pytest

from support.histories import FILES, edited, history
from support.registry import Registry

SEEDS = range(100 if os.environ.get("REGISTRAR_LONG") == "1" else 6)
RULES = "/config/validation/rules"
STEPS = [("check", "--git", "HEAD"), ("lint", "--git", "HEAD"), ("push", "--dry-run")]
HINTS = {"NUMBER_NOT_RESERVED", "FIRST_MESSAGE_CHANGED"}


def commit(folder):
    for words in (["init"], ["add", "-A"], ["commit", "--allow-empty", "-m", "change"]):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *words], cwd=folder, check=True, capture_output=True)


def fill(registry, subject, versions, chance):
    """Registers a history with groups and withdrawn versions. Returns the versions that are left, by their numbers."""
    registry.do("PUT", f"/config/{subject}", {"compatibility": "BACKWARD", "compatibilityPolicy": "LENIENT", "compatibilityGroup": "major"})
    fates = ["stays"] + chance.choices(["stays", "deleted", "disabled", "other group"], [7, 1, 1, 1], k=len(versions) - 1)
    for number, (record, fate) in enumerate(zip(versions, fates, strict=True), 1):
        registry.do("POST", f"/subjects/{subject}/versions?force=true", request(record, number, "2" if fate == "other group" else "1"))
    for number, fate in enumerate(fates, 1):
        if fate == "deleted":
            registry.do("DELETE", f"/subjects/{subject}/versions/{number}")
        elif fate == "disabled":
            registry.do("POST", f"/subjects/{subject}/versions/{number}/disable", {})
    return {number: versions[number - 1] for number, fate in enumerate(fates, 1) if fate == "stays"}, {"deleted", "disabled"} & set(fates)


def request(record, revision, major="1"):
    return {"schemaType": record.language, "schema": record.text(revision), "metadata": {"properties": {"major": major}}}


def losses_in(findings):
    return {finding["cause"].rstrip(".") for finding in findings if "cause" in finding and finding["kind"] not in HINTS}


@pytest.mark.parametrize("language", FILES)
def test_all_callers_name_the_same_losses_and_pass_an_unused_field(online, tmp_path, language):
    registry = Registry(online.url)
    registry.do("POST", RULES, {"name": "losses", "rule_type": "Lint", "level": "WARN", "config": {"checks": ["data-loss"]}})
    registry.do("POST", RULES, {"preset": "evolution-lint", "level": "WARN"})
    file = FILES[language]
    seen = set()

    def ask(*words):
        [report] = json.loads(online(*words, "--json").stdout)
        return losses_in(report["findings"] + report.get("warnings", []))

    for seed in SEEDS:
        chance = random.Random(seed)
        subject = f"events{seed}"
        left, withdrawn = fill(registry, subject, history(language, chance), chance)
        latest = left[max(left)]
        (tmp_path / "registrar.toml").write_text(
            f'metadata.properties.major = 1\npolicy = "LENIENT"\nsubjects = [{{files = "{file}", subject = "{subject}"}}]')

        harmless = latest.with_unused_field()
        (tmp_path / file).write_text(harmless.text(20))
        assert registry.do("POST", f"/subjects/{subject}/validate", request(harmless, 20))["violations"] == [], seed
        assert online("lint", file, "--subject", subject).returncode == 0, seed

        for _ in range(4):
            new = edited(latest, chance)
            verdict = registry.do("POST", f"/subjects/{subject}/validate", request(new, 20))
            if not verdict["is_valid"]:
                continue
            messages = [violation["message"] for violation in verdict["violations"] if violation["rule"] == "losses"]
            expected = {message.split(" (data-loss")[0] for message in messages if "(data-loss" in message}
            seen |= expected

            (tmp_path / file).write_text(new.text(20))
            assert ask("lint", file, "--against", *(f"{subject}@{number}" for number in left)) == expected, seed
            # These callers also read the withdrawn versions.
            checked, linted = (ask(command, file, "--subject", subject) for command in ("check", "lint"))
            assert all(found >= expected if withdrawn else found == expected for found in (checked, linted)), seed

            [step] = json.loads(online("push", "--dry-run", "--json").stdout)["plan"]
            assert losses_in(step["findings"] + step.get("warnings", [])) == checked, seed
            draft = registry.do("POST", f"/subjects/{subject}/drafts", request(new, 20))["draft"]
            page = html.unescape(registry.page(f"draft?subject={subject}&draft={draft}"))
            assert all(sentence in page.partition("Values that are lost")[2] for sentence in expected), seed
    assert seen


def accept_what_is_printed(online, tmp_path, project):
    entries = {entry for step in STEPS[:2] for entry in re.findall(r'\{file = [^}]*\}', online(*step).stdout)}
    reasoned = [entry.replace('reason = ""', 'reason = "intended"') for entry in entries]
    (tmp_path / "registrar.toml").write_text(f"accept = [{', '.join(reasoned)}]\n{project}")
    return entries


def assert_all_pass(online):
    for step in [*STEPS, ("push",)]:
        done = online(*step)
        assert done.returncode == 0, (step, done.stdout, done.stderr)


@pytest.mark.parametrize("seed", SEEDS[:len(SEEDS) // 5])
@pytest.mark.parametrize("language", FILES)
def test_each_change_passes_after_the_printed_fix_or_entry(online, tmp_path, language, seed):
    project = 'policy = "LENIENT"'
    online("rules", "add", "--preset", "evolution-lint")
    (tmp_path / "registrar.toml").write_text(project)
    commit(tmp_path)
    for revision, record in enumerate(history(language, random.Random(seed))):
        (tmp_path / FILES[language]).write_text(record.text(revision))
        renames = re.findall(r"--rename \S+", online(*STEPS[0]).stdout)
        online(*STEPS[0], "--fix", *" ".join(renames).split())
        accept_what_is_printed(online, tmp_path, project)
        assert_all_pass(online)
        commit(tmp_path)


def proto(body):
    return f'syntax = "proto3";\n{body}\n'


@pytest.mark.parametrize("guarded", ["*", "*-value"])
def test_the_entry_for_a_loss_covers_the_importers_but_not_their_own_losses(online, tmp_path, guarded):
    project = 'subjects = [{files = "order.proto", topic = "orders"}]'
    order = proto('import "money.proto"; message Order { Money total = 1; int64 id = 2; }')
    for name, text in {"registrar.toml": project, "money.proto": proto("message Money { int64 cents = 1; }"), "order.proto": order}.items():
        (tmp_path / name).write_text(text)
    online("rules", "add", "--preset", "evolution-lint", "--subject", guarded)
    commit(tmp_path)
    assert_all_pass(online)

    (tmp_path / "money.proto").write_text(proto("message Money { int32 cents = 1; }"))
    refused = online("push")
    assert refused.returncode == 3 and "change = " in refused.stdout
    assert len(accept_what_is_printed(online, tmp_path, project)) == 1
    (tmp_path / "order.proto").write_text(order.replace("int64", "int32"))
    assert online("push").returncode == 3
    (tmp_path / "order.proto").write_text(order)
    assert_all_pass(online)


@pytest.mark.parametrize(("name", "field", "rename"), [("Berth", "shipName", "ship=shipName"), ("Dock", "ship", "Berth=Dock")])
def test_a_required_field_stays_old_after_a_rename(online, tmp_path, name, field, rename):
    def write(name, field):
        (tmp_path / "a.avsc").write_text(json.dumps({"type": "record", "name": name, "fields": [{"name": field, "type": "string"}]}))

    write("Berth", "ship")
    commit(tmp_path)
    write(name, field)
    assert online(*STEPS[1]).returncode == 3
    online(*STEPS[0], "--fix", "--rename", rename)
    assert_all_pass(online)


@pytest.mark.parametrize(("names", "proposed"), [("nickname id postcode", ["zip=M.postcode"]), ("id nickname postcode", [])])
def test_a_rename_is_proposed_only_if_one_pairing_is_the_best(online, tmp_path, names, proposed):
    for file, fields in (("old.avsc", "id zip"), ("new.avsc", names)):
        fields = [{"name": name, "type": "string"} for name in fields.split()]
        (tmp_path / file).write_text(json.dumps({"type": "record", "name": "M", "fields": fields}))
    assert re.findall(r"--rename (\S+)", online("check", "new.avsc", "--against", "old.avsc").stdout) == proposed
