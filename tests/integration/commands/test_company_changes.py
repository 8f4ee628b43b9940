"""A platform team's changes of many subjects, and its questions about applications, agree with the plain model of a company.

Each task takes at most three commands. An administrator and a team's key each do it in a new copy of the company.
"""
import json
from collections import Counter

import pytest

from support.browsing import Browser
from support.environments import MONEY, PROD, STAGING, make_company, names
from support.registry import Registry, quoted, record, until

LIMITED = "this covers only the subjects that you may read"


@pytest.fixture(params=["administrator", "team"])
def who(request):
    return request.param


@pytest.fixture(scope="module")
def company(tmp_path_factory):
    return make_company(tmp_path_factory.mktemp("company") / "data")


@pytest.fixture
def askers(company, tmp_path):
    with company.copied(tmp_path / "data").served({"REGISTRAR_USAGE": "true"}) as both:
        yield both


@pytest.fixture
def asker(askers, who):
    return askers[who]


@pytest.fixture
def admin(askers):
    return askers["administrator"]


def carry_out(asker, *words, status=0):
    """Runs a change in two commands, and returns the subjects that its plan changes and those that stay."""
    plan = json.loads(asker.command(*words, "--json", status=3).stdout)
    done = json.loads(asker.command(*words, "--json", "--accept", plan["accept"], status=status).stdout)
    changed, staying = (sorted(step["subject"] for step in plan["plan"] if step["action"] == action) for action in ("change", "stays"))
    assert sorted(step["subject"] for step in done["plan"] if step["written"]) == changed
    return changed, staying


def unfrozen(subjects):
    return [one for one in subjects if one.mode != "READONLY"]


def frozen(subjects):
    return sorted(one.qualified for one in subjects if one.mode == "READONLY")


def test_subjects_are_counted_by_owner(asker, who):
    done = asker.command("subjects", "--group-by", "owner", "--json")
    assert {row["owner"]: row["subjects"] for row in json.loads(done.stdout)} == Counter(one.owner for one in asker.live()) + Counter({"team-platform": 2})
    assert (LIMITED in done.stderr) == (who == "team")


def test_a_team_is_renamed_without_a_new_version(asker, admin):
    before = admin.registry.get("/schemas?subjectPrefix=:*:&deleted=true")
    owned = [one for one in asker.live() if one.owner == "team-data"]
    rename = ["config", "--where", "owner:team-data", "--owner", "team-lake"]
    assert carry_out(asker, *rename, status=1 if frozen(owned) else 0) == (names(unfrozen(owned)), frozen(owned))

    assert admin.registry.get("/schemas?subjectPrefix=:*:&deleted=true") == before
    assert sorted(admin.json("subjects", "--where", "owner:team-lake")) == names(unfrozen(owned))
    others = {one.qualified for one in admin.live() if one.owner == "team-data"} - set(names(unfrozen(owned)))
    assert set(admin.json("subjects", "--where", "owner:team-data")) == others


def test_the_level_none_is_removed_and_other_options_stay(asker, admin):
    lax = [one for one in asker.live() if one.level == "NONE"]
    kept = quoted(unfrozen(lax)[0].qualified)
    admin.registry.do("PUT", f"/config/{kept}", {"normalize": True})
    reset = ["config", "--if-level", "none", "--own", "level", "--set", "compatibility=null"]
    assert carry_out(asker, *reset, status=1 if frozen(lax) else 0) == (names(unfrozen(lax)), frozen(lax))
    assert sorted(asker.json("subjects", "--level", "none")) == frozen(lax)
    assert admin.registry.get(f"/config/{kept}?stored=true") == {"normalize": True}


def test_an_application_is_deleted_by_a_pattern(asker, admin):
    dead = [one for one in asker.live(PROD) if one.name.startswith("orders.event1")]
    assert carry_out(asker, "delete", "--subject", f"{PROD}orders.event1*", status=1 if frozen(dead) else 0) == (names(unfrozen(dead)), frozen(dead))
    expected = {one.qualified for one in admin.live()} - set(names(unfrozen(dead)))
    assert {name for name in admin.json("subjects") if MONEY not in name} == expected


def test_a_context_is_removed_as_far_as_the_key_may(asker, admin, who):
    for one in admin.live(STAGING):
        if one.mode:
            admin.registry.do("DELETE", f"/mode/{quoted(one.qualified)}")
    doomed = names(one for one in asker.subjects if one.context == STAGING)
    purge = ["delete", "--prefix", STAGING, "--permanent"]
    if who == "team":
        assert carry_out(asker, *purge, status=1) == (doomed, [STAGING + MONEY])
    else:
        assert carry_out(asker, *purge) == (sorted([*doomed, STAGING + MONEY]), [])
        asker.command("contexts", "delete", ".staging")
        assert ".staging" not in asker.json("contexts")

    purged = {event["subject"] for event in asker.json("audit", "--where", "owner:team-orders", "--limit", 100_000) if "Permanently" in event["outcome"]}
    assert sorted(purged) == names(one for one in asker.subjects if one.context == STAGING and one.owner == "team-orders")


def test_a_deprecation_reaches_its_importers(asker, admin, tmp_path):
    admin.command("state", f"{PROD}{MONEY}@1", "--set", "deprecated", "--note", "use version 2 before 2027-04-01")
    (project := tmp_path / "project").mkdir()
    asker.command("pull", f"{PROD}orders.*", cwd=project)
    said = asker.command("push", "--dry-run", "--verbose", cwd=project).stderr
    [warning] = [line for line in said.splitlines() if "which is deprecated: use version 2 before 2027-04-01" in line]
    behind = [one for one in asker.live(PROD) if one.name.startswith("orders") and one.money == "cents"]
    assert sorted(one.qualified for one in asker.live(PROD) if one.qualified in warning) == names(behind)

    browser = Browser(asker.url)
    browser.sign_in(asker.key)
    page = browser.send("GET", f"/ui/subject?subject={quoted(behind[0].qualified)}").text
    assert "which is deprecated" in page and "use version 2 before 2027-04-01" in page


def test_a_promotion_keeps_references(asker, admin, tmp_path):
    importers = [one for one in asker.live(PROD) if one.name.startswith("orders") and one.money]
    for version in 1, 2:
        admin.registry.register(":.trial:" + MONEY, json.loads(admin.registry.get(f"/subjects/{PROD}{MONEY}/versions/{version}")["schema"]))
    (project := tmp_path / "project").mkdir()
    asker.command("pull", f"{PROD}orders.*", cwd=project)
    (project / "registrar.toml").write_text((project / "registrar.toml").read_text().replace('context = "prod"', 'context = "trial"'))
    asker.command("push", cwd=project)
    assert {one.money for one in importers} == {"cents", "currency"}
    for one in importers:
        promoted = admin.registry.get(f"/subjects/{quoted(':.trial:' + one.name)}/versions/latest")
        assert promoted["references"] == one.body("")["references"]


def test_an_owner_is_required_of_new_subjects_only(asker, admin, who):
    if who == "team":
        asker.command("rules", "add", "--preset", "owned", "--dry-run", status=5)
    refused = admin.json("rules", "add", "--preset", "owned", "--dry-run")
    assert sorted(row["subject"] for row in refused) == names(one for one in admin.live() if not one.owner)
    assert admin.json("rules", "add", "--preset", "owned-new-subjects", "--dry-run") == []
    admin.command("rules", "add", "--preset", "owned-new-subjects")

    old = next(one for one in unfrozen(asker.live()) if not one.owner)
    asker.registry.do("POST", f"/subjects/{quoted(old.qualified)}/versions", old.body("Other words."))
    assert asker.registry.ask("POST", "/subjects/orders.new-value/versions", {"schema": '"int"'})[0] == 422
    asker.command("config", "orders.new-value", "--owner", "team-orders")
    asker.registry.register("orders.new-value", record("New"))


def test_an_application_is_asked_about(asker, admin, who):
    key = admin.registry.do("POST", "/x/keys", {"principal": "checkout", "roles": ["viewer"]})["key"]
    application = Registry(admin.url, {"Authorization": f"Bearer {key}"})
    used = admin.live(PROD)[:12]
    for one in used:
        application.get(f"/subjects/{quoted(one.qualified)}/versions/1")
        assert application.ask("POST", f"/subjects/{quoted(one.qualified)}", {"schema": '"boolean"'})[0] == 404
    until(lambda: len(admin.json("usage", "--principal", "checkout")["uses"]) == len(used))

    visible = [one for one in used if one in asker.subjects]
    assert (len(visible) < len(used)) == (who == "team")
    uses = asker.json("usage", "--principal", "key:checkout")["uses"]
    assert sorted((use["subject"], use["versions"][0]["latestVersion"]) for use in uses) == sorted((one.qualified, 1 + one.dropped_a_field) for one in visible)
    assert sorted(row["subject"] for row in asker.json("why") if row["principal"] == "key:checkout") == names(visible)


def test_the_rights_of_keys_are_reviewed(asker, admin, who):
    admin.command("policy", "grant", "key:orders", "viewer=billing*")
    admin.command("policy", "grant", "group:key:auditors", "operator")
    assert "grants this key: operator" in admin.command("keys", "create", "--principal", "ann", "--group", "auditors").stderr
    if who == "team":
        asker.command("keys", "list", status=5)
    assert {key["principal"]: key["grants"] for key in admin.json("keys", "list")} == {"admin": [], "orders": ["viewer=billing*"], "ann": ["operator"]}
