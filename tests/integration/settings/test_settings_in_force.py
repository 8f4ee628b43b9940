"""What `mode`, `config`, `rules list` and the web UI show predicts what a registration gets."""
import itertools
import json
import random
import re

import pytest

from serve.http_client import Http
from support.approving import insisting
from support.registry import Registry
from support.schema_trees import record, said, write

GLOBAL = ":.__GLOBAL:"
SCOPES = [GLOBAL, ":.:", ":.team:", ":.:a", ":.team:a"]
SUBJECTS = [":.:a", ":.:b", ":.team:a", ":.team:b"]
# The types that may follow a long.
PASSING = {"NONE": {"int", "double"}, "BACKWARD": {"double"}, "FORWARD": {"int"}, "FULL": set()}
PROJECT = 'environments.default.context = "."\nenvironments.team.context = "team"'


def register(http, subject, kind):
    return http.post(f"/subjects/{subject}/versions", {"schema": json.dumps(record("A", id=kind) | {"z": 1, "y": 1})})


def configure(http, chance):
    """Returns what each scope has got."""
    stored = {scope: {} for scope in SCOPES}
    for scope in chance.sample(SCOPES, 3):
        sent = dict(chance.sample([("compatibility", chance.choice(list(PASSING))), ("normalize", True)], chance.randint(1, 2)))
        assert http.put(f"/config/{scope}", sent).status == 200
        stored[scope] = sent
    for scope in chance.sample(SCOPES, 2):
        stored[scope]["mode"] = chance.choice(["READONLY", "READWRITE", "READWRITE"])
        assert http.put(f"/mode/{scope}", {"mode": stored[scope]["mode"]}).status == 200
    return stored


@pytest.mark.parametrize("seed", range(12))
def test_the_shown_settings_predict_a_registration(serve, registrar, tmp_path, seed):
    chance = random.Random(seed)
    url = serve().url
    http = Http(url)
    write(tmp_path, {"registrar.toml": PROJECT})
    for subject in SUBJECTS:
        assert register(http, subject, "long").status == 200
    pattern = chance.choice(["*", ":.team:*", ":.t*:*", ":*:*", ":.other:*"])
    said(registrar("rules", "add", "--preset", "documented", "--level", "warn", "--subject", pattern, "--url", url))
    stored = configure(http, chance)

    for subject in SUBJECTS:
        # Nothing is set for b, so its context must tell what it gets.
        scope = subject.removesuffix("b")
        results = [registrar(command, *([] if scope == ":.:" else [scope]), "--json", "--url", url) for command in ("mode", "config")]
        shown = json.loads(results[0].stdout) | json.loads(results[1].stdout)
        for name, value in shown.items():
            inherited = re.search(rf"\b{name}\b.* from (.*)", results[0].stderr + results[1].stderr)
            source = inherited[1] if inherited else scope
            defaults = {"mode": "READWRITE", "compatibility": "BACKWARD"} if source in ("the server's default", ":.:") else {}
            assert (defaults | stored.get(source, {}))[name.removesuffix("Level")] == value

        page = " ".join(re.sub("<[^>]*>", " ", http.get(f"/ui/settings?scope={scope}").body.decode()).split())
        on_page = re.search(r"From Mode (\w+).*?Compatibility level (\w+).*?Normalize (\w+)", page).groups()
        assert on_page == (shown["mode"], shown["compatibilityLevel"], json.dumps(shown.get("normalize", False)))

        rules = json.loads(registrar("rules", "list", "--json", "--env", "team" if "team" in scope else "default", "--url", url).stdout)
        kind = chance.choice(["int", "double"])
        response = register(http, subject, kind)
        assert response.status == (422 if shown["mode"] == "READONLY" else 200 if kind in PASSING[shown["compatibilityLevel"]] else 409)
        if response.status == 200:
            assert bool(response.json.get("warnings")) == bool(rules)
            last_property = list(json.loads(http.get(f"/subjects/{subject}/versions/2").json["schema"]))[-1]
            assert last_property == ("z" if shown.get("normalize") else "y")


def test_a_freeze_names_what_it_misses(online):
    for scope in (":.:", ":.team:a", ":.open:"):
        said(online("mode", scope, "--set", "READWRITE"))
    for context in (".closed", ".team"):
        said(online("contexts", "create", context))
    said(online("mode", ":.closed:", "--set", "READONLY"))
    said(online("config", ":.team:b", "--level", "FULL"))
    for scope, missed in ((GLOBAL, ":.:, :.open:, :.team:a"), (":.team:", ":.team:a")):
        assert re.search("stay writable .*removes: (.*)", said(online("mode", scope, "--set", "READONLY"), 1))[1] == missed
        assert Http(online.url).get(f"/mode/{scope}").json == {"mode": "READONLY"}


# A selection leaves out the subjects that are aliases.
@pytest.mark.parametrize(("option", "selection"), [
    ("alias", ["orders"]),
    *itertools.product(["aliasForDeks", "compatibilityGroup", "owner"], [["orders"], ["--subject", "orders"]])])
def test_null_removes_an_option_whose_value_is_a_text(online, option, selection):
    registry = Registry(online.url)
    for subject in ("orders", "other"):
        registry.register(subject, "long")
    registry.do("PUT", "/config/orders", {"compatibility": "FULL", option: "other"})

    insisting(online, "config", *selection, "--set", f"{option}=null")
    assert registry.get("/config/orders") == {"compatibilityLevel": "FULL"}


def test_freezing_an_alias_is_refused_and_names_its_target(online):
    said(online("config", "old", "--set", "alias=new"))
    assert "old is an alias of new" in said(online("mode", "old", "--set", "READONLY"), 3)
    said(online("mode", ":.:new", "--set", "READONLY"))
    assert Http(online.url).get("/mode/new").json == {"mode": "READONLY"}


@pytest.mark.parametrize(("pattern", "meant"), [(":prod:*", ":.prod:*"), (".prod:pay-*", ":.prod:pay-*"), (":.prod:", ":.prod:*"), (":.__GLOBAL:*", ":*:*")])
def test_a_rule_for_a_misspelled_context_is_refused(online, pattern, meant):
    assert register(Http(online.url), ":.prod:pay-value", "long").status == 200
    assert meant in said(online("rules", "add", "one", "--preset", "documented", "--subject", pattern), 1)
    assert Http(online.url).get("/config/validation/rules").json == []


def test_a_rule_passes_if_its_pattern_can_match_or_is_not_new(online, serve):
    add = ["rules", "add", "--preset", "documented", "--subject"]
    said(online(*add, ":prod:*", "early"))
    for subject in ":.prod:pay-value", ":.team:a", ":team:a":
        assert register(Http(online.url), subject, "long").status == 200
    said(online(*add, ":team:*", "literal"))
    said(online("rules", "set", "early", "--subject", ":prod:*", "--subject", "future-*"))

    copy = serve().url
    said(online("import", "--from", online.url, "--url", copy))
    assert Http(copy).get("/config/validation/rules").json == Http(online.url).get("/config/validation/rules").json


def test_a_rule_names_what_it_misses(online):
    for subject in ("a-value", ":.team:b-value"):
        assert register(Http(online.url), subject, "long").status == 200
    assert ":.team:b-value" in online("rules", "add", "one", "--preset", "documented", "--subject", "*-value").stderr
    done = online("rules", "set", "one", "--subject", "*-value", "--subject", ":.team:*")
    assert done.stderr == "registrar: *-value matches 1 subject; :.team:* matches 1 subject\n"


def test_a_refused_option_changes_nothing(online):
    assert "no option steward" in said(online("config", "a", "--set", "steward=x", "--level", "FULL"), 2)
    assert Http(online.url).get("/config/a").status == 404


def test_only_a_change_without_a_chosen_context_names_the_other_contexts(online, tmp_path):
    write(tmp_path, {"registrar.toml": PROJECT})
    assert register(Http(online.url), ":.team:a", "long").status == 200
    lines = ["config", "config --level FULL --env default", "config --level FULL"]
    assert ["leaves out .team" in said(online(*line.split())) for line in lines] == [False, False, True]


def test_a_server_that_ignores_its_keys_says_so(serve, registrar, tmp_path):
    def log_of_a_start():
        with (tmp_path / "log").open("w") as log:
            serve("--data", tmp_path / "data", "--access", "anonymous", log=log).stop()
        return (tmp_path / "log").read_text()

    assert "API keys" not in log_of_a_start()
    said(registrar("keys", "create", "--data", "data", "--principal", "admin", "--role", "administrator"))
    assert re.search("API keys .* are ignored.* remove REGISTRAR_ACCESS", log_of_a_start())


def test_a_global_level_says_that_it_misses_the_default_context(online):
    assert "keeps the level" not in said(online("config", ":.__GLOBAL:", "--level", "FORWARD"))
    said(online("config", "--set", "normalize=true"))
    assert "keeps the level" not in said(online("config", ":.__GLOBAL:", "--level", "NONE"))

    said(online("config", "--level", "FORWARD"))
    assert "the default context keeps the level FORWARD" in said(online("config", ":.__GLOBAL:", "--level", "FULL"))


def test_the_count_of_a_rules_subjects_mentions_its_schema_types(online):
    Registry(online.url).do("POST", "/subjects/bills-value/versions", {"schemaType": "JSON", "schema": "{}"})
    done = online("rules", "add", "small", "--type", "MaxSize", "--config", '{"max_bytes": 9999}', "--schema-type", "avro", "--subject", "*-value")
    assert done.stderr == "registrar: *-value matches 1 subject; the rule checks only schemas of the type AVRO\n"
