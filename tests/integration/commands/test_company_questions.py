"""The answers to a platform team's questions equal those of a plain model of a company with two environments.

The company is seen by an administrator, and by a team's key that may read only the team's subjects and the shared type.
"""
import json
import re
import time
from collections import Counter

import pytest

from support.environments import MONEY, PROD, STAGING, is_written_by_team, make_company, names
from support.registry import Registry, quoted


@pytest.fixture(scope="module")
def askers(tmp_path_factory):
    with make_company(tmp_path_factory.mktemp("company") / "data").served() as both:
        yield both


@pytest.fixture(params=["administrator", "team"])
def asker(askers, request):
    return askers[request.param]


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
