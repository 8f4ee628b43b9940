"""An import keeps the options that were in force at its source, by whichever rule that has inherited them."""
import hashlib
import json
import re
from urllib.parse import unquote

import pytest

from serve.stub import Response, forward
from support.inheritance import (
    GLOBAL,
    LEVEL,
    SUBJECTS,
    TOP,
    configure,
    draw_configs,
    expected_in_force,
    in_force,
    register_all,
    topic_dump,
)
from support.registry import Registry

SEEDS = [*range(4), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(4, 40))]
RULES = ["each", "nearest", "whole"]


def expected(configs, rule):
    return {subject: expected_in_force(configs, subject, rule) for subject in SUBJECTS}


def confluent(stub, filled, configs, rule):
    """Returns the URL of a registry with the versions of `filled`, which shows `configs` as Confluent does under `rule`."""
    def respond(request):
        path, _, query = request.path.partition("?")
        if path.startswith(("/x/", "/v1/", "/config/validation")):
            return Response('{"error_code": 404, "message": "HTTP 404 Not Found"}', 404)
        if not path.startswith("/config"):
            return forward(filled.url, request)
        scope = unquote(path.removeprefix("/config").removeprefix("/")) or TOP
        scope = scope if scope == TOP else scope.removeprefix(TOP)
        if "defaultToGlobal=true" in query:
            return Response(json.dumps(expected_in_force(configs, scope, rule)))
        if scope in (*configs, TOP, GLOBAL):
            return Response(json.dumps({LEVEL: "BACKWARD"} | configs.get(scope, {})))
        return Response('{"error_code": 40408, "message": "not configured"}', 404)

    return stub(respond).url


@pytest.mark.parametrize("rule", RULES)
@pytest.mark.parametrize("seed", SEEDS)
def test_a_running_confluent_and_its_exports_keep_their_options(serve, stub, registrar, seed, rule):
    configs, filled = draw_configs(seed), Registry(serve().url)
    register_all(filled)
    url = confluent(stub, filled, configs, rule)
    assert registrar("export", "--url", url, "--bundle", "all.jsonl", "--folder", "all").returncode == 0

    for source in (["--from", url], ["--from-bundle", "all.jsonl"], ["--from-folder", "all"]):
        target = Registry(serve().url)
        for _ in range(2):
            done = registrar("import", *source, "--url", target.url)
            assert done.returncode == 0 and "clients can switch" in done.stderr, done
            assert in_force(target) == expected(configs, rule), source


@pytest.mark.parametrize("rule", RULES)
@pytest.mark.parametrize("seed", SEEDS)
def test_a_dump_names_the_subjects_that_depend_on_the_rule_until_it_is_given(serve, registrar, tmp_path, seed, rule):
    configs, target = draw_configs(seed), Registry(serve().url)
    (tmp_path / "dump").write_text(topic_dump(configs))
    differing = {name for name in SUBJECTS if expected(configs, "each")[name] != expected(configs, "nearest")[name]}

    done = registrar("import", "--from-topic-dump", "dump", "--url", target.url, "--output", "json")
    assert set(json.loads(done.stdout).get("undecidedScopes", [])) & set(SUBJECTS) == differing, done
    if differing:
        assert done.returncode == 3 and "clients can switch" not in done.stderr, done
        assert differing <= set(re.split(r",? |\n", done.stderr)) and "--source-inherits nearest" in done.stderr, done

    done = registrar("import", "--from-topic-dump", "dump", "--url", target.url, "--source-inherits", rule)
    assert done.returncode == 0 and "clients can switch" in done.stderr, done
    assert in_force(target) == expected(configs, rule)

    # A backup of the copy keeps its opt-outs.
    restored = Registry(serve().url)
    assert registrar("export", "--url", target.url, "--bundle", "all.jsonl").returncode == 0
    assert registrar("import", "--from-bundle", "all.jsonl", "--url", restored.url).returncode == 0
    assert in_force(restored) == in_force(target)


def test_a_dump_that_only_a_newer_confluent_can_have_written_asks_nothing(serve, registrar, tmp_path):
    configs, target = {TOP: {LEVEL: "FULL_TRANSITIVE"}, "a": {"normalize": True}}, Registry(serve().url)
    (tmp_path / "dump").write_text(topic_dump(configs, ts=2, createTs=1))
    done = registrar("import", "--from-topic-dump", "dump", "--url", target.url)
    assert done.returncode == 0 and "clients can switch" in done.stderr, done
    assert in_force(target) == expected(configs, "each")


def test_a_producer_keeps_its_id_where_the_source_has_hidden_the_metadata(serve, registrar, tmp_path):
    configs, target = {TOP: {"defaultMetadata": {"properties": {"owner": "shop"}}}, "a": {LEVEL: "FULL"}}, Registry(serve().url)
    (tmp_path / "dump").write_text(topic_dump(configs))
    assert registrar("import", "--from-topic-dump", "dump", "--url", target.url, "--source-inherits", "nearest").returncode == 0
    assert target.register("a", "int")["id"] == 1
    assert target.get("/config/a?stored=true") == {LEVEL: "FULL", "notInherited": ["defaultMetadata"]}


def earlier_bundle(configs):
    """Returns the bundle that release 0.13.0 wrote for these configurations."""
    def checksum(text):
        return hashlib.sha256(text.encode()).hexdigest()

    text = '{"format":"registrar-bundle","version":1}\n'
    for scope, config in configs.items():
        record = json.dumps({"type": "setting", "kind": "config", "scope": scope, "value": {LEVEL: "BACKWARD"} | config})
        text += f'{{"sha256":"{checksum(record)}","record":{record}}}\n'
    return text + json.dumps({"records": len(configs), "sha256": checksum(text)}) + "\n"


@pytest.mark.parametrize("seed", SEEDS)
def test_an_export_of_an_earlier_release_keeps_its_options(serve, registrar, tmp_path, seed):
    configs, target = draw_configs(seed), Registry(serve().url)
    (tmp_path / "old.jsonl").write_text(earlier_bundle(configs))
    done = registrar("import", "--from-bundle", "old.jsonl", "--url", target.url)
    assert done.returncode == 0, done
    assert in_force(target) == expected(configs, "nearest")


@pytest.mark.parametrize(("own", "version"), [({LEVEL: "NONE"}, 1), ({"validateFields": True}, 3)])
def test_a_bundle_has_a_new_version_only_if_an_earlier_release_would_misread_it(serve, registrar, tmp_path, own, version):
    source = Registry(serve().url)
    configure(source, {TOP: {LEVEL: "FULL"}, "a": own})
    assert registrar("export", "--url", source.url, "--bundle", "all.jsonl").returncode == 0
    assert json.loads((tmp_path / "all.jsonl").read_text().splitlines()[0])["version"] == version


@pytest.mark.parametrize("seed", SEEDS)
def test_a_copy_between_registrars_goes_on_inheriting(serve, registrar, seed):
    configs, source, target = draw_configs(seed), Registry(serve().url), Registry(serve().url)
    configure(source, configs)
    register_all(source)
    assert in_force(source) == expected(configs, "each")
    done = registrar("import", "--from", source.url, "--url", target.url)
    assert done.returncode == 0, done

    for registry in (source, target):
        registry.do("PUT", "/config", {"compatibility": "FORWARD", "defaultMetadata": {"properties": {"owner": "later"}}})
    assert in_force(target) == in_force(source)


@pytest.mark.parametrize("own", [{LEVEL: "FULL"}, {"normalize": True}])
def test_a_top_level_that_only_repeats_global_options_is_copied(serve, registrar, own):
    source = Registry(serve().url)
    configure(source, {GLOBAL: {LEVEL: "FULL", "normalize": True}, TOP: own})
    assert registrar("export", "--url", source.url, "--bundle", "all.jsonl").returncode == 0

    for origin in (["--from", source.url], ["--from-bundle", "all.jsonl"]):
        target = Registry(serve().url)
        done = registrar("import", *origin, "--url", target.url)
        assert done.returncode == 0, done
        assert target.get("/config?stored=true") == own
